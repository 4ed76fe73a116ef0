"""The page of a bloc's round: progress, slate, ballots and papers.

The pages of scores are in ``scores.py``.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from starlette.responses import Response

from api.pages.base.act_forms import (
    ActForm,
    FileField,
    Offer,
    Offers,
    build_forms,
    do_act,
    offer_unit_choice,
    takes_papers_of,
)
from api.pages.base.case_page import ProgressStep, Tab, mark_steps
from api.pages.base.context import AnyDay, PageContext, SignedIn
from api.pages.base.formatting import Options
from api.pages.base.grouping import group_by
from api.pages.rounds.aims import list_unit_aims, registering
from api.pages.rounds.ballots import (
    assess_vote_secrecy,
    may_break_tie,
    offer_second_ballot,
    tie_offer,
)
from api.services.papers.of_meetings import RoundPaper, round_papers
from api.services.queries.explanations import find_rulebook
from api.services.queries.open_awards import may_propose
from api.web.routing import page_router
from suyton.adapters.persistence.nomination_queries import NominationFilter
from suyton.adapters.persistence.transactions import read_all
from suyton.domain.audit import SealedEntry
from suyton.domain.authority import Role, bloc_year_scope
from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import Ballot, Meeting, PaperPart, Tally
from suyton.domain.ballot.ballot import parts as paper_parts
from suyton.domain.ballot.published import Revealing
from suyton.domain.ballot.ties import is_due
from suyton.domain.nomination import incidents
from suyton.domain.nomination.explanation import vote_rules
from suyton.domain.nomination.limits import ExplanationLine
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.procedure import may_take_back
from suyton.domain.round import requests as of_round
from suyton.domain.round import score_table
from suyton.domain.round.ballot import Hindrance, hindrance, preview_bloc_ballot
from suyton.domain.round.bloc_round import (
    PROCEDURE,
    BlocRound,
    RoundAct,
    RoundStage,
    scopes,
)
from suyton.domain.round.plan import list_target_awards
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.round.scores import may_check
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.sitting.minutes import minutes_of_round
from suyton.domain.units.kinds import is_for

router = page_router("/rounds")

OFFERED = tuple(
    one
    for one in of_round.REQUESTS
    if one
    not in {of_round.LaunchYear, of_round.OpenRound, of_round.AdoptScores, of_round.AssignChecks}
)
"""The acts whose forms are on the round's page; the others have pages of their own."""


def own_units(ctx: PageContext, round_: BlocRound) -> tuple[str, ...]:
    """List the member units of which the user is an officer."""
    held = ctx.acting_person.scopes(Role.UNIT_OFFICER, ctx.now)
    return tuple(line.unit_id for line in round_.scores if line.unit_id in held)


def open_acts(ctx: PageContext, round_: BlocRound, unit_id: str = "") -> tuple[RoundAct, ...]:
    """List the acts that the user may perform on the round now, on behalf of ``unit_id``."""
    return PROCEDURE.open_acts(round_.stage, ctx.acting_person, scopes(round_, unit_id), ctx.now)


def rulebook_of(ctx: PageContext, case: BlocRound | Nomination) -> Rulebook | None:
    """Return the case's rulebook, or None if its rule pack is no longer available."""
    return find_rulebook(ctx.container.rulebooks, case)


# --- tabs ---


@router.get("/{round_id}")
def show_round(round_id: str, ctx: AnyDay) -> Response:
    """Show a round: its plan while the year is only launched, afterwards its slate."""
    round_ = ctx.find_round(round_id)
    if round_.stage is RoundStage.LAUNCHED:
        return _plan(ctx, round_)
    return render_round_tab(ctx, round_, "round/slate.html")


@router.get("/{round_id}/plan")
def show_plan(round_id: str, ctx: AnyDay) -> Response:
    """Show the bloc's plan, and each unit's registered aims and results."""
    round_ = ctx.find_round(round_id)
    if round_.plan is None:
        return ctx.go_on(f"/rounds/{round_id}{ctx.past_day_query}")
    return _plan(ctx, round_)


def _plan(ctx: PageContext, round_: BlocRound) -> Response:
    units = tuple(line.unit_id for line in round_.scores)
    filters = NominationFilter(
        year=round_.year, unit_ids=units, visible_to=ctx.visibility, on=ctx.on
    )
    cases = read_all(partial(ctx.records.lines, filters))
    own = (one for one in cases if one.honoured_name == one.unit_name)
    made = {line.unit_id: line.registration for line in round_.scores}
    return render_round_tab(ctx, round_, "round/plan.html", aims=list_unit_aims(made, own))


@router.get("/{round_id}/ballots")
def list_round_ballots(round_id: str, ctx: AnyDay) -> Response:
    """List the round's ballots, with the result of the latest."""
    round_ = ctx.find_round(round_id)
    minutes = minutes_of_round(round_, rulebook_of(ctx, round_))
    return render_round_tab(ctx, round_, "round/ballots.html", minutes=minutes)


@router.get("/{round_id}/papers")
def list_round_papers(round_id: str, ctx: AnyDay) -> Response:
    """List the round's uploaded minutes and the papers that can be rendered."""
    round_ = ctx.find_round(round_id)
    # Papers are rendered from the current state, so none is offered for a past day.
    kinds = () if ctx.on else round_papers(round_)
    return render_round_tab(ctx, round_, "round/papers.html", drawn_kinds=kinds)


@router.get("/{round_id}/history")
def show_round_history(round_id: str, ctx: AnyDay) -> Response:
    """Show the round's audit log."""
    return render_round_tab(ctx, ctx.find_round(round_id), "round/history.html")


def build_round_header(ctx: PageContext, round_: BlocRound) -> dict[str, Any]:
    """Return the template variables that all pages of the round share."""
    records = ctx.records
    entries, held = records.chain(round_.chain), records.ballots(round_.chain)
    return {
        "round": round_,
        "entries": entries,
        "ballots": held,
        "steps": progress_steps(ctx, round_, entries),
        "tabs": tabs(ctx, round_, len(held), len(entries)),
        "acts": open_acts(ctx, round_),
    }


def render_round_tab(ctx: PageContext, round_: BlocRound, template: str, **facts: Any) -> Response:
    """Render one tab of the round's page, with the forms of its open acts."""
    records, head, units = ctx.records, build_round_header(ctx, round_), own_units(ctx, round_)
    filters = NominationFilter(round_id=round_.id, on=ctx.on)
    nominations = tuple(read_all(partial(records.nominations, filters)))
    afresh = [one for one in nominations if one.stage is NominationStage.AWAITING_FRESH_BALLOT]
    acts = tuple(one for one in head["acts"] if _is_act_applicable(one, round_, afresh))
    forms = _forms(ctx, round_, acts, units, afresh)
    cases = [round_.chain, *([f"ballot:{round_.ballot_id}"] if round_.ballot_id else [])]
    cases += [one.chain for one in afresh]
    near = () if ctx.on else ctx.tasks_near(*cases)
    mine = {task.act for task in near if task.subject == round_.chain}
    if RoundAct.OPEN_BALLOT in acts and any(one.act == FRESH for one in near):
        mine = {RoundAct.OPEN_BALLOT}  # the report comes after it
    first = next((one for one in forms if one.name in mine), None)
    return ctx.page(
        template,
        **head,
        **facts,
        slate=slate_parts(ctx, round_, nominations),
        first=first,
        forms=[one for one in forms if one is not first],
        ways_on=list(_list_round_links(ctx, round_, acts, units)),
        review=_preview_ballot(ctx, round_, acts, nominations),
        secrecy=_secrecy(ctx, round_, acts, nominations),
        awaited=[one for case in cases for one in records.awaited(case) if one not in near],
    )


FRESH = NominationAct.PLACE_ON_FRESH_BALLOT


def _is_act_applicable(act: RoundAct, round_: BlocRound, afresh: Collection[Nomination]) -> bool:
    """Return whether an act that the stage allows has anything to apply to."""
    if act is RoundAct.OPEN_BALLOT:
        return round_.stage is RoundStage.ADOPTED or bool(afresh)
    if act is RoundAct.REPORT and round_.stage is RoundStage.TIED:
        return round_.second is not None and bool(round_.second.void)
    return True


def tabs(ctx: PageContext, round_: BlocRound, ballots_held: int, acts_done: int) -> list[Tab]:
    here = f"/rounds/{round_.id}"
    scored = sum(line.self_score is not None for line in round_.scores)
    history = Tab(f"{here}/history", ctx.say("page.history.title"), str(acts_done))
    if round_.stage is RoundStage.LAUNCHED:
        return [Tab(here, ctx.say("page.plan.title")), history]
    return [
        Tab(here, ctx.say("page.round.tab.slate")),
        *([Tab(f"{here}/plan", ctx.say("page.plan.title"))] if round_.plan else []),
        Tab(f"{here}/scores", ctx.say("page.round.scores"), f"{scored}/{len(round_.scores)}"),
        Tab(f"{here}/ballots", ctx.say("page.round.tab.ballots"), str(ballots_held or "")),
        Tab(f"{here}/papers", ctx.say("page.round.tab.papers"), str(len(round_.minutes) or "")),
        history,
    ]


# --- progress steps ---

_NOW = {
    RoundStage.LAUNCHED: 0,
    RoundStage.ADOPTED: 4,
    RoundStage.BALLOTING: 4,
    RoundStage.TIED: 4,
    RoundStage.COUNTED: 5,
    RoundStage.REPORTED: 6,
}
"""The progress step of each stage; for the scoring stage see :func:`_scoring_step`."""


def progress_steps(
    ctx: PageContext, round_: BlocRound, entries: Iterable[SealedEntry]
) -> list[ProgressStep]:
    """Build the six steps: covenant, self-scores, cross-checks, conference, ballot, report."""
    last = {sealed.entry.tag: ctx.due(sealed.entry.at).day for sealed in entries}
    lines, every = round_.scores, len(round_.scores)
    own = sum(line.self_score is not None for line in lines)
    checked = sum(line.cross_score is not None for line in lines)
    registered = sum(line.registration is not None for line in lines)
    until = ctx.distance(round_.scores_due_at)
    now = _NOW.get(round_.stage, _scoring_step(own, checked, every))
    is_late = round_.stage is RoundStage.SCORING and round_.scores_due_at < ctx.moment
    texts = (
        (
            "table",
            last.get("bloc:year:launched")
            or last.get("bloc:score_table:adopted")
            or ctx.say("page.round.way.one_total"),
            ctx.say("page.round.way.registered", count=registered, of=every),
        ),
        ("own", f"{own}/{every}", f"{own}/{every}, {until}"),
        ("cross", f"{checked}/{every}", f"{checked}/{every}, {until}"),
        ("conference", last.get("bloc:score:adopted", ""), ctx.say("page.round.way.to_adopt")),
        ("ballot", last.get("bloc:ballot:counted", ""), _of_ballot(ctx, round_)),
        ("report", last.get("bloc:round:reported", ""), ctx.say("page.round.way.to_report")),
    )
    steps = ((ctx.term("round_step", name), done, awaited) for name, done, awaited in texts)
    return list(mark_steps(steps, now, is_late=is_late))


def _scoring_step(own: int, checked: int, every: int) -> int:
    if own < every:
        return 1
    return 2 if checked < every else 3


def _of_ballot(ctx: PageContext, round_: BlocRound) -> str:
    if round_.stage is RoundStage.BALLOTING and round_.ballot_closes_at is not None:
        return ctx.say("page.round.way.open_until", until=round_.ballot_closes_at)
    is_tied = round_.stage is RoundStage.TIED
    return ctx.say("page.round.way.tied" if is_tied else "page.round.way.to_open")


# --- the slate ---


@dataclass(frozen=True)
class SlateLine:
    """A unit with one of its nominations, or with none."""

    unit: ScoreLine
    place: int
    """The rank by adopted scores, or else by the scores so far; 0 if unranked."""
    nomination: Nomination | None = None
    hindrance: Hindrance | None = None


@dataclass(frozen=True)
class SlatePart:
    """The candidates for one award, or without ``award`` those not on the ballot paper."""

    lines: tuple[SlateLine, ...]
    award: AwardRule | None = None

    @property
    def most(self) -> int | None:
        """The maximum number of winners, or None if there is no quota."""
        return self.award.bloc_ballot.quota if self.award else None


def slate_parts(
    ctx: PageContext, round_: BlocRound, nominations: Sequence[Nomination]
) -> list[SlatePart]:
    """Group the candidates by award, followed by everyone else.

    Before the ballot, return the slate as it would be if the ballot opened now.
    """
    rulebook, places = rulebook_of(ctx, round_), score_table.ranks(round_.scores)

    def line(unit_id: str, one: Nomination | None = None) -> SlateLine:
        stopped = hindrance(round_, one, rulebook) if one and rulebook else None
        return SlateLine(round_.line(unit_id), places.get(unit_id, 0), one, stopped)

    proposed = {one.unit_id for one in nominations}
    lines = [
        *(line(one.unit_id, one) for one in nominations),
        *(line(one.unit_id) for one in round_.scores if one.unit_id not in proposed),
    ]
    lines.sort(key=lambda one: one.place or len(places) + 1)
    drawn_up = {candidate.nomination_id for candidate in round_.slate}

    def stands(one: SlateLine) -> bool:
        if one.nomination is None:
            return False
        if round_.stage is RoundStage.SCORING:  # who leads is not known yet
            return one.hindrance is not Hindrance.NOT_BEFORE_BLOC
        if round_.stage is RoundStage.ADOPTED:
            return one.hindrance is None
        return one.nomination.id in drawn_up

    on_paper = group_by(
        filter(stands, lines), lambda one: one.nomination and one.nomination.award_id
    )
    awards = rulebook.awards if rulebook else ()
    parts = [SlatePart(on_paper[award.id], award) for award in awards if award.id in on_paper]
    others = tuple(one for one in lines if not stands(one))
    return [*parts, *([SlatePart(others)] if others else [])]


# --- available acts ---


@dataclass(frozen=True)
class BallotPreview:
    """A preview of the ballot that would be opened."""

    ballot: Ballot
    needed: Tally
    silent: tuple[str, ...]
    """Units that have no officer to cast their vote."""
    on_ties: tuple[ExplanationLine, ...]
    """How a tie for the last place is resolved, for each award that can have one."""

    @property
    def most(self) -> int:
        """The maximum number of winners across all awards."""
        stand = ((len(part.candidates), part.rule.quota) for part in self.parts)
        return sum(count if quota is None else min(count, quota) for count, quota in stand)

    @property
    def parts(self) -> tuple[PaperPart, ...]:
        return paper_parts(self.ballot.slate, self.ballot.rules)


def _preview_ballot(
    ctx: PageContext,
    round_: BlocRound,
    acts: tuple[RoundAct, ...],
    nominations: Sequence[Nomination],
) -> BallotPreview | None:
    """Build the ballot preview, or return None if the user may not open a ballot."""
    rulebook = rulebook_of(ctx, round_)
    if RoundAct.OPEN_BALLOT not in acts or rulebook is None:
        return None
    ballot, needed = preview_bloc_ballot(round_, nominations, rulebook, ctx.now)
    served = ctx.container.database.accounts.staffed_scopes(
        Role.UNIT_OFFICER, [one.id for one in ballot.roll], ctx.now
    )
    silent = tuple(one.name for one in ballot.roll if one.id not in served)
    return BallotPreview(ballot, needed, silent, tuple(_list_tie_rules(ballot, rulebook)))


def _list_tie_rules(ballot: Ballot, rulebook: Rulebook) -> Iterator[ExplanationLine]:
    """Yield the tie rule of each award that has more candidates than its quota."""
    for part in paper_parts(ballot.slate, ballot.rules):
        if part.rule.quota is not None and part.rule.quota < len(part.candidates):
            yield vote_rules(part.rule, rulebook.award(part.award_id).candidates)[-1]


@dataclass(frozen=True)
class RoundLink:
    """A link to a page where the user can act on the round."""

    address: str
    words: str
    is_awaited: bool = False


def _list_round_links(
    ctx: PageContext, round_: BlocRound, acts: tuple[RoundAct, ...], units: tuple[str, ...]
) -> Iterator[RoundLink]:
    """Yield links to the pages where the user can act next, in the order of the year."""
    here, act = f"/rounds/{round_.id}", partial(ctx.term, "act")
    if round_.stage is RoundStage.BALLOTING and not ctx.on:
        yield RoundLink(f"/ballots/{round_.ballot_id}", ctx.say("page.round.to_ballot"), True)
    if round_.stage is RoundStage.SCORING and round_.table is not None:
        for line in round_.scores:
            sheet = f"{here}/sheets/{line.unit_id}"
            if line.unit_id in units:
                yield RoundLink(sheet, act("submit_self_sheet"), line.self_score is None)
            if line.checker in units and line.is_to_check:
                yield RoundLink(sheet, ctx.say("page.round.check", unit=line.unit_name), True)
    if RoundAct.ADOPT_SCORES in acts:
        is_ready = all(line.latest is not None for line in round_.scores)
        yield RoundLink(f"{here}/scores#decide", act("adopt_scores"), is_ready)
    if RoundAct.ADOPT_SCORE_TABLE in acts:
        edits = round_.table is not None
        table = ctx.say("page.round.edit_table") if edits else act("adopt_score_table")
        yield RoundLink(f"{here}/score-table", table)
    if RoundAct.ASSIGN_CHECKS in acts:
        yield RoundLink(f"{here}/checks", act("assign_checks"))
    if any(may_propose(round_, unit) and ctx.names.is_active(unit) for unit in units):
        yield RoundLink(f"{here}/proposal", act("propose"))


def _secrecy(
    ctx: PageContext,
    round_: BlocRound,
    acts: tuple[RoundAct, ...],
    nominations: Iterable[Nomination],
) -> Revealing | None:
    """Build the secrecy warning shown before a ballot; None if the user may not open one."""
    if not {RoundAct.OPEN_BALLOT, RoundAct.HOLD_SECOND_BALLOT} & {*acts}:
        return None
    open_cases = [one for one in nominations if not one.is_closed]
    return assess_vote_secrecy(ctx, open_cases, len(round_.scores), lambda award: award.bloc_ballot)


def checkers(ctx: PageContext, round_: BlocRound, units: tuple[str, ...]) -> list[str]:
    """List the units for which the user may cross-check; a leader acts for their own unit."""
    leading = {
        Role.BLOC_LEADER: round_.leader_unit_id,
        Role.BLOC_DEPUTY: round_.deputy_unit_id,
    }
    where = bloc_year_scope(round_.bloc_id, round_.year)
    led = (unit for role, unit in leading.items() if ctx.actor.holds(role, where, ctx.now))
    speaking = dict.fromkeys((*units, *led))
    return [u for u in speaking if RoundAct.CROSS_CHECK_SCORE in open_acts(ctx, round_, u)]


def _explain_repeat_ballot(
    ctx: PageContext, round_: BlocRound, afresh: Iterable[Nomination]
) -> Iterator[str]:
    """Yield the reasons why the bloc has to hold another ballot."""
    if round_.second is not None and round_.second.void:
        yield ctx.retold(round_.second.void)
    elif round_.stage is RoundStage.ADOPTED and round_.ballots_held:
        missed = round_.tally and incidents.quorum_missed(round_.tally)
        yield ctx.retold(missed or incidents.UNCOUNTED)
    if names := "; ".join(one.title for one in afresh):
        yield ctx.say("page.round.afresh", names=names)


def _forms(
    ctx: PageContext,
    round_: BlocRound,
    acts: tuple[RoundAct, ...],
    own: tuple[str, ...],
    afresh: Sequence[Nomination],
) -> list[ActForm]:
    """Build the user's forms. Scoring by table and adopting scores have their own pages."""
    say = ctx.say
    registering = [u for u in own if RoundAct.REGISTER in open_acts(ctx, round_, u)]
    scoring = [u for u in own if RoundAct.SUBMIT_SELF_SCORE in open_acts(ctx, round_, u)]
    checking = checkers(ctx, round_, own)
    tied = ties.open_ties(round_.tally)
    met = round_.meeting or Meeting()
    unsettled = {
        RoundStage.ADOPTED: "page.round.report_without_ballot",
        RoundStage.TIED: "page.round.report_while_tied",
    }.get(round_.stage)
    written = {one: f"/rounds/{round_.id}/papers/{one}" for one in round_papers(round_)}
    offers: Offers = {
        of_round.Register: _to_register(ctx, round_, registering),
        of_round.ReviewYear: Offer(papers=[FileField("minutes")]),
        of_round.SubmitSelfScore: offer_unit_choice(ctx.names.to_choose(scoring), "unit_id"),
        of_round.CrossCheckScore: _checks(ctx, round_, checking),
        of_round.DisputeCheck: _to_dispute(ctx, round_, scoring),
        of_round.ExtendScoring: Offer(defaults={"until": round_.scores_due_at}),
        of_round.OpenBallot: Offer(
            defaults={"place": met.place, "tellers": "\n".join(met.tellers)},
            lead=[*_explain_repeat_ballot(ctx, round_, afresh)],
            reveals=True,
        ),
        of_round.ExtendBallot: Offer(defaults={"until": round_.ballot_closes_at}),
        of_round.ReportRound: Offer(
            required={"remark": unsettled is not None},
            papers=[
                FileField(
                    "conference_minutes",
                    needed=unsettled is None,
                    draft=written.get(RoundPaper.BLOC_MINUTES, ""),
                ),
                FileField("ballot_minutes", draft=written.get(RoundPaper.VOTE_COUNT_RECORD, "")),
            ],
            lead=[say(unsettled)] if unsettled else [],
        ),
        of_round.BreakTie: tie_offer(ctx, tied),
        of_round.HoldSecondBallot: offer_second_ballot(ctx, tied, round_.second),
    }
    without: set[type[of_round.OnRound]] = set()
    if not may_take_back(round_, ctx.acting_person, ctx.now):
        without.add(of_round.TakeBackRoundAct)
    if round_.table is not None:
        without |= {of_round.SubmitSelfScore, of_round.CrossCheckScore}
    if not may_break_tie(round_.tally, ctx.records):
        without.add(of_round.BreakTie)
    if not is_due(round_.tally):
        without.add(of_round.HoldSecondBallot)
    by_units = {RoundAct.REGISTER, RoundAct.SUBMIT_SELF_SCORE, RoundAct.CROSS_CHECK_SCORE}
    open_now = {*by_units, RoundAct.DISPUTE_CHECK, *acts}
    offered = [one for one in OFFERED if one.act in open_now and one not in without]
    return build_forms(ctx, offered, offers)


def _checks(ctx: PageContext, round_: BlocRound, checking: Sequence[str]) -> Offer:
    """Describe the cross-check form, preselecting the unit if there is only one."""
    units = _to_check(ctx, round_, checking)
    offer = offer_unit_choice(ctx.names.to_choose(checking), "by_unit_id", unit_id=units)
    settled = {"unit_id": units[0][0]} if len(units) == 1 else {}
    return replace(offer, defaults={**offer.defaults, **settled})


def _to_dispute(ctx: PageContext, round_: BlocRound, units: Sequence[str]) -> Offer:
    """Describe the dispute form, for units whose cross-check differs from their self-score."""
    lines = [line for line in map(round_.line, units) if line.is_checked_otherwise]
    changed = (one for line in lines for one in score_table.changed_criteria(round_.table, line))
    criteria = [(one.code, f"{one.code}. {one.name}") for one in dict.fromkeys(changed)]
    whose = ctx.names.to_choose([line.unit_id for line in lines])
    offer = offer_unit_choice(whose, "unit_id", criterion=criteria)
    return offer if criteria else replace(offer, hidden=[*offer.hidden, "criterion"])


def _to_register(ctx: PageContext, round_: BlocRound, units: Sequence[str]) -> Offer:
    """Describe the form that registers aims; a reason is required after the deadline."""
    rulebook = rulebook_of(ctx, round_)
    made = {line.unit_id: line.registration for line in round_.scores}
    kinds = [ctx.names.histories.of(unit_id).kind for unit_id in units]
    awards = map(rulebook.award, list_target_awards(rulebook)) if rulebook else ()
    fitting = (one.id for one in awards if any(is_for(one, kind) for kind in kinds))
    offer = registering(ctx, units, fitting, made)
    until = round_.registrations_due_at
    return replace(offer, required={"reason": until is not None and until < ctx.now})


def _to_check(ctx: PageContext, round_: BlocRound, checking: Collection[str]) -> Options:
    """List the units that ``checking`` may cross-check, with self-scores, awaited ones first."""
    lines = [
        line
        for line in round_.scores
        if line.self_score is not None and any(may_check(line, unit) for unit in checking)
    ]
    lines.sort(key=lambda line: (not line.is_to_check, line.checker not in checking))
    scored = partial(ctx.say, "page.round.scored")
    return [
        (line.unit_id, scored(unit=ctx.names.unit(line.unit_id), score=line.self_score))
        for line in lines
    ]


@router.post("/{round_id}/acts/{name}")
@takes_papers_of(OFFERED)
async def do_round_act(round_id: str, name: str, ctx: SignedIn) -> Response:
    """Handle a form submitted from the round's page."""
    again = partial(show_round, round_id, ctx)
    return await do_act(ctx, f"round:{round_id}", OFFERED, name, again)
