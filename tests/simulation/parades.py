"""Openings that lead one nominee's cases to every stage, disturb them there, and then press each of them on.

No step is aimed at a known fault. The seed chooses the awards and the order of the disturbances.
"""

from collections.abc import Sequence

from tests.simulation.director import Director, id_of
from tests.simulation.moves import NEXT_ACTS
from tests.simulation.people import (
    ABOVE,
    BIRTHS,
    FIGHTER,
    FLAG,
    LETTER,
    MERIT,
    NAMES,
    OWN_AWARD,
    OWN_BLOC_AWARD,
    OWN_TITLE,
    WORKPLACES,
)
from tests.simulation.world import MEMBERS, UNITS

HOME = UNITS[2]
SUCCESSOR = UNITS[0]
# Two records of one person, which nobody has joined yet.
PERSON = f"{HOME}-0"
TWIN = f"{HOME}-twin"
_DETAILS = {PERSON: {"birth": BIRTHS[0], "address": WORKPLACES[1]}, TWIN: {"address": WORKPLACES[2]}}

_DRAFTED = ("pass_appraisal", "draft")
_CANCELLED = (*_DRAFTED, "issue_on_paper", "cancel", "issue_on_paper")
_WAYS = (
    ((), None),
    (("return_for_supplement",), None),
    (("refuse",), None),
    (("withdraw",), None),
    (("pass_appraisal",), None),
    (_DRAFTED, None),
    ((*_DRAFTED, "sign", "number"), None),  # first, since a title that is reduced for a signed one gets no number
    ((*_DRAFTED, "sign"), None),
    ((*_DRAFTED, "issue_on_paper"), None),
    (_CANCELLED, None),
    ((*_CANCELLED, "record_recovery"), None),
    ((), LETTER),
    ((*_DRAFTED, "issue_on_paper"), ABOVE),
    ((*_DRAFTED, "issue_on_paper", "record_higher_decision"), ABOVE),
)
"""The acts that lead to each stage, with the award if the stage needs a certain one."""
_CONTESTED = (OWN_AWARD, MERIT, MERIT, MERIT, OWN_TITLE, OWN_TITLE)
"""The awards of the six cases from ``awaiting_decision`` to ``in_recovery``, which get a rival each."""


async def _create_awards(d: Director, *award_ids: str) -> None:
    for award_id in award_ids:
        await d.do("province.set_award", creates=award_id)


async def _propose(d: Director, record_id: str, award: str, kind: str = "sudden", **given) -> str:
    named = {"subject_id": record_id, "subject_name": NAMES[0], **_DETAILS[record_id]}
    return await d.propose(HOME, award, kind, **named, **given)


async def on_the_way_to_a_decision(d: Director) -> None:
    """A person has a case at every stage outside bloc and council. Most have a rival on a second record.

    The last are pressed on after the person was disciplined. Then the cancelled awards are to be restored,
    and each case that is still refused follows the advice.
    """
    await _create_awards(d, OWN_AWARD, OWN_TITLE)
    cases = []
    rivals = []
    contested = dict(zip(range(4, 10), d.rng.sample(_CONTESTED, len(_CONTESTED)), strict=True))
    for number, (acts, award) in enumerate(_WAYS):
        award = award or contested.get(number) or d.rng.choice((MERIT, OWN_TITLE))
        deed = {"achievement": f"Cứu người lần {number + 1}"}
        chain = case = await _propose(d, PERSON, award, **deed)
        for act in acts:
            chain = await d.advance(case, chain, act, **({"granted": False} if "higher" in act else {}))
        cases.append(case)
        if number in contested:
            is_same_deed = award == MERIT or number == 9
            rival = await _propose(d, TWIN, award, **(deed if is_same_deed else {"achievement": f"Hiến máu {number}"}))
            rivals.append(await d.do("nomination.pass_appraisal", rival))
    newest = await _disturb(d, cases, [(PERSON, TWIN)])
    await _press_on(d, [*cases[1:], *rivals[1:]])
    await d.do(
        "fact.declare", newest, by="so-noi-vu", kind="discipline", content={"level": "warning", "since": d.day(0)}
    )
    await d.do("fact.confirm", newest, by="so-noi-vu-2", fact_id=d.find_declared("discipline"))
    await _press_on(d, [cases[0], rivals[0]])
    for chain, state in list(d.states.items()):
        if chain.startswith("decision:") and (state.kind, state.stage) == ("cancel", "issued"):
            await d.attempt("decision.annul_entry", chain)
    await _press_on(d, [*cases, *rivals], follows_advice=True)


async def in_bloc_and_council(d: Director) -> None:
    """A person has a case at every stage of the council, and their unit at every stage of the bloc."""
    await _create_awards(d, OWN_BLOC_AWARD)
    await d.set_rule("opinions", "Ban Thường vụ", FIGHTER)
    at_council = [await _propose(d, PERSON, FIGHTER, "merit", year=year) for year in (2025, 2026)]
    at_council += [await _propose(d, TWIN, FIGHTER, "merit", year=year) for year in (2025, 2026)]
    for case in at_council:
        await d.do("nomination.pass_appraisal", case)
    for case, is_elected in zip(at_council, (True, False), strict=False):
        await _count_on_paper(d, await d.convene(case), {case: is_elected}, len(MEMBERS))
    await d.convene(at_council[2])
    voting, counted, scoring = [await d.do("round.open_round", year=year) for year in (2024, 2025, 2026)]
    for year in (voting, counted):
        for unit in UNITS:
            await d.do("round.submit_self_score", year, by=unit)
        await d.do("round.adopt_scores", year)
    claims = ((counted, FLAG), (counted, MERIT), (counted, OWN_BLOC_AWARD), (voting, FLAG), (scoring, FLAG))
    wins, loses, complains, *others = [
        await d.propose(HOME, award_id, "merit", round_id=id_of(year)) for year, award_id in claims
    ]
    await d.do("round.open_ballot", voting)
    await _count_on_paper(d, counted, {wins: True, loses: False, complains: False}, len(UNITS))
    await d.do("nomination.complain", complains)
    await d.do("nomination.answer_complaint", complains, upheld=True)
    duplicate = {"subject_kind": "collective", "subject_id": f"{HOME}-office", "subject_name": "Văn phòng Sở"}
    await d.propose(HOME, LETTER, **duplicate, post="")
    cases = [*at_council, wins, loses, complains, *others]
    await _disturb(d, cases, [(PERSON, TWIN), (HOME, duplicate["subject_id"])])
    await d.attempt("round.report_round", counted)
    await _press_on(d, cases)


async def _count_on_paper(d: Director, body: str, is_elected: dict[str, bool], voters: int) -> None:
    noun = body.partition(":")[0]
    votes = [
        {"nomination_id": id_of(chain), "yes": voters * yes, "no": voters * (not yes)}
        for chain, yes in is_elected.items()
    ]
    await d.do(f"{noun}.enter_paper_count", body, by="so-noi-vu", votes=votes)
    await d.do(f"{noun}.confirm_paper_count", body, by="so-noi-vu-2")


async def _disturb(d: Director, cases: Sequence[str], duplicates: Sequence[tuple[str, str]]) -> str:
    """Do each disturbance, and return the chain of the person's newest record. The records end up joined."""

    async def join() -> list[str]:
        return [await d.do("record.join", f"subject:{record_id}", earlier_id=other) for record_id, other in duplicates]

    async def import_lists() -> None:
        pasted = d.write_list([record_id for record_id, _ in duplicates], 2020, rating="excellent")
        await d.do("history_import.undo_history_import", await d.do("history_import.import_history", pasted=pasted))
        own = [d.states[chain] for chain in cases]
        await d.attempt("fact.declare", f"subject:{PERSON}", kind="honour", content={"award_id": MERIT, "year": 2021})
        for about in (own[::2], own[1::2]):
            await d.attempt("history_import.import_history", cases[0], about=about)

    async def change_rules() -> None:
        for award_id in sorted({d.states[chain].award_id for chain in cases}):
            await d.do("province.set_allowance", award_id=award_id, number=d.rng.choice((2, 20)), if_exceeded="refuse")

    async def merge() -> None:
        await d.do("unit.merge", f"unit:{HOME}", successor_id=SUCCESSOR)

    for later in await join():
        await d.do("record.part", later)
    await join()
    newest = await d.do("record.carry", f"subject:{PERSON}", unit_id=UNITS[1])
    for disturbance in d.rng.sample((import_lists, change_rules, merge), 3):
        await disturbance()
    return newest


async def _press_on(d: Director, cases: Sequence[str], *, follows_advice: bool = False) -> None:
    """Take each case towards its award until it is refused."""
    for case in d.rng.sample(list(cases), len(cases)):
        while act := NEXT_ACTS.get(stage := d.find_stage(case)):
            await d.advance(case, f"decision:{d.states[case].decision_id}", act, may_be_refused=True)
            if d.find_stage(case) == stage:
                if follows_advice:
                    await d.follow_advice()
                break


PARADES = (on_the_way_to_a_decision, in_bloc_and_council)
