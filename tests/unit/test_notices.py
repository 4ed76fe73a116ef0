"""Every notice is sent with all that its sentence needs, and every sentence is sent."""

import asyncio
import re
from collections.abc import Awaitable
from dataclasses import fields, replace
from functools import partial
from typing import Any

import pytest
from temporalio import workflow

from activities.register import RegisterActivities
from api.schemas.examples import EXEMPLAR, MOVEMENT
from suyton.domain.authority import PROCESS, PaperAssignment, Role
from suyton.domain.ballot.ballot import LineResult, Tally, TallyLine, Turnout, Voter
from suyton.domain.decision.assignment import ENDED, ENTERED, revoke_assignment
from suyton.domain.decision.decision import PROCEDURE, DecisionStage, strike_nomination
from suyton.domain.decision.requests import REQUESTS as ON_DECISIONS
from suyton.domain.errors import BallotKeyMissing, PaperUnreadable, TooManyVotes
from suyton.domain.exemplar.exemplar import ExemplarAct, Uptake, UptakeStanding
from suyton.domain.exemplar.following import step_by_process
from suyton.domain.nomination.incidents import Complaint, Consultation
from suyton.domain.nomination.nomination import NominationAct, NominationStage
from suyton.domain.nomination.requests import REQUESTS as ON_NOMINATIONS
from suyton.domain.nomination.requests import Consult
from suyton.domain.person import Person, PersonStage
from suyton.domain.procedure import Act, LastAct, Step
from suyton.domain.request import Request
from suyton.domain.round.score_table import ScoreTable
from suyton.domain.sitting.requests import Cancel
from suyton.domain.sitting.state import Opinion, SittingStage
from suyton.persistence import assignments
from suyton.persistence.exemplars import list_notices, list_reminders
from suyton.persistence.laid_drafts import make_print_notice, make_return_notice
from suyton.persistence.member_notices import list_member_notices
from suyton.persistence.movements import invitations
from suyton.persistence.signer_notices import list_signer_notices
from suyton.persistence.substitute_notices import list_absence_notices, make_acted_for_notice
from suyton.persistence.undo_notices import make_undo_notice
from suyton.ports import Notice
from suyton.wording import LANGUAGES, Wording
from tests.unit.domain import cases
from tests.unit.domain.cases import (
    NOW,
    OTHER_UNIT,
    UNIT,
    assignment,
    bloc_round,
    decision,
    line,
    nomination,
    rulebook,
    sitting,
    someone,
)
from workflows import notices
from workflows.notices import DecisionNotices, NominationNotices, RoundNotices, SittingNotices

WORDING = Wording.load()
SOMETHING = "so-y-te"
ASKED = Consultation(SOMETHING, "cong-an-tinh", "Công an tỉnh", "Có vi phạm không?", NOW, NOW)
CASE = replace(
    nomination(NominationStage.IN_APPRAISAL),
    reason="Lý do",
    due_at=NOW,
    decision_number="1/QĐ",
    consultations=(ASKED,),
    complaint=Complaint("Sai", NOW, answer="Đúng"),
)
REFUSALS = (
    BallotKeyMissing(ballot="b", folder="keys"),
    PaperUnreadable(ballot="b", papers=2),
    TooManyVotes(ballot="b"),
)


def tally(result: LineResult) -> Tally:
    return Tally("b", 4, 3, 2, True, (TallyLine("n", "A", "flag", 2, 1, 0, 2, result),))


def some(request: type[Request[Any]]) -> Request[Any]:
    """A request with something in every field."""
    given = {one.name: SOMETHING for one in fields(request) if one.name != "actor"}
    return request(someone(Role.UNIT_OFFICER), **given)


def nomination_notices() -> list[Awaitable[None]]:
    about = NominationNotices(lambda: CASE, rulebook())
    ends = [stage for stage in NominationStage if replace(CASE, stage=stage).is_closed]
    return [
        *(NominationNotices(partial(replace, CASE, stage=at), rulebook()).outcome() for at in ends),
        about.reminder(),
        about.overdue(),
        about.agency_silent(),
        about.changed_by_decision(NominationAct.CORRECT),
        about.changed_by_decision(NominationAct.CANCEL),
        about.renumbered(),
        about.entry_annulled("12/QĐ-UBND"),
        about.act_taken_back(replace(CASE, last_act=LastAct("return_for_supplement", Role.STANDING_OFFICER, ""))),
        *(about.told(some(request)) for request in ON_NOMINATIONS),
        about.told(replace(some(Consult), letter="")),
    ]  # fmt: skip


def decision_notices() -> list[Awaitable[None]]:
    about = DecisionNotices(decision)
    codes = ("decision_to_sign", "decision_reminder", "decision_overdue", "draft_taken_back")
    return [
        *(about.signer(code) for code in codes),
        about.clerk(),
        about.struck("n1"),
        *(about.told(some(request)) for request in ON_DECISIONS),
    ]


def round_notices() -> list[Awaitable[None]]:
    scored = line(UNIT, self_score="90", cross="89", final="88")
    scored = replace(scored, checker=OTHER_UNIT, cross_checked_by=OTHER_UNIT)
    round_ = bloc_round(scores=(scored, line(OTHER_UNIT)))
    round_ = replace(round_, table=ScoreTable((), 1), ballot_closes_at=NOW, ballot_id="b")
    about = RoundNotices(lambda: replace(round_, tally=tally(LineResult.TIE_OPEN)))
    again = RoundNotices(lambda: replace(round_, tally=tally(LineResult.TIE_AGAIN)))
    return [
        about.registration_awaited(),
        about.registration_reminder(),
        about.review_awaited(),
        about.scoring_opened(),
        about.scores_reminder(),
        about.scores_overdue(),
        about.score_table_adopted(),
        about.checks_assigned(),
        about.score_checked(UNIT, "Bổ sung"),
        about.score_adopted(UNIT, "Bổ sung"),
        about.ballot_opened(),
        about.ballot_reminder(),
        about.ballot_closed(tally(LineResult.CARRIED)),
        *(about.count_hindered(refusal) for refusal in REFUSALS),
        about.tie_open(),
        again.tie_open(),
        about.reported(),
        about.act_taken_back(
            replace(round_, last_act=LastAct("open_ballot", Role.BLOC_LEADER, ""))
        ),
    ]


def sitting_notices() -> list[Awaitable[None]]:
    meeting = replace(sitting(SittingStage.VOTING), ballot_id="b", present=("uy-vien-01",))
    about = SittingNotices(lambda: replace(meeting, tally=tally(LineResult.TIE_OPEN)))
    return [
        about.convened(),
        about.reminder(),
        about.postponed("Trùng lịch"),
        about.items_added([one.nomination_id for one in meeting.agenda]),
        about.act_taken_back(
            replace(meeting, last_act=LastAct("convene", Role.COUNCIL_SECRETARY, ""))
        ),
        about.opinions_asked(),
        about.vote_reminder(),
        *(about.count_hindered(refusal) for refusal in REFUSALS),
        about.tie_open(),
    ]


@pytest.fixture
def sent(monkeypatch: pytest.MonkeyPatch) -> list[Notice]:
    """What is written where no workflow runs."""
    found: list[Notice] = []

    async def done(activity: Any, question: Any) -> Any:
        if activity is RegisterActivities.tell:
            found.append(question)
        return Turnout("b", 1, 2, (Voter("ban-dan-toc", "Ban Dân tộc"),))

    monkeypatch.setattr(notices, "call_activity", done)
    monkeypatch.setattr(workflow, "now", lambda: NOW)
    return found


def exemplar_notices():
    standing = UptakeStanding.CONFIRMED
    due = Uptake(NOW.date(), NOW.date(), 1, 2, NOW)
    model = replace(EXEMPLAR, uptakes={"a": due, "b": replace(due, standing=standing)})
    yield from list_reminders(model, NOW)
    step = step_by_process(model, ExemplarAct.FOLLOW_AWARD, Act("k", PROCESS, NOW))
    yield from list_notices(step_by_process(model, ExemplarAct.LOSE_AWARD, Act("k", PROCESS, NOW)))
    for told in (
        {"stage_from": "to_publish"},
        {"tag": "unit:uptake:begun"},
        {"facts": {"unit": "b"}},
    ):
        yield from list_notices(replace(step, entry=replace(step.entry, **told)))


def assignment_notices():
    entered = replace(assignment(), paper=PaperAssignment("15/QĐ-UBND", NOW.date()))
    ended = revoke_assignment(entered, Act("k", someone(Role.RECORDS_CLERK), NOW, "Ghi nhầm"))
    for tag in (ENTERED, ENDED):
        step = replace(ended, entry=replace(ended.entry, tag=tag))
        yield from assignments.list_notices(step, "Vi Thị Hoài An")


def signer_notices():
    before = replace(decision(), stage=DecisionStage.IN_SIGNING, dated_on=NOW.date())
    step = strike_nomination(before, "n", Act("k", PROCESS, NOW, "Ghi nhầm"))
    for row in PROCEDURE.transitions:
        after = replace(step.state, signer_id="another")
        yield from list_signer_notices(before, Step(after, replace(step.entry, tag=row.tag)))


def member_notices():
    convened, voting = sitting(SittingStage.CONVENED), sitting(SittingStage.VOTING)
    step = cases.done(convened, Cancel(someone(Role.COUNCIL_SECRETARY), "Trùng lịch"))
    entered = replace(voting, opinions=(Opinion("a", "A", {}, NOW, paper=cases.paper("other")),))
    for before, after in ((convened, step.state), (voting, entered), (entered, voting)):
        yield from list_member_notices(before, Step(after, step.entry))


def substitute_notices():
    facts = {"begins_on": "2026-01-05", "ends_on": "2026-01-09", "in_place_of": "lan"}
    step = cases.done(sitting(SittingStage.CONVENED), Cancel(someone(Role.COUNCIL_SECRETARY), "x"))
    entry = replace(step.entry, facts=facts)
    people = (Person(one, one, one, "bac-kan", PersonStage.AT_WORK, NOW) for one in ("lan", "mai"))
    yield from list_absence_notices(entry, *people)
    yield make_acted_for_notice(entry)


def undo_notice():
    draft = replace(decision(), stage=DecisionStage.IN_SIGNING)
    entry = strike_nomination(draft, "n", Act("k", PROCESS, NOW, "Ghi nhầm")).entry
    return make_undo_notice(entry, entry, draft.title)


def test_every_notice_says_a_whole_sentence(sent):
    async def all_of_them() -> None:
        every = (nomination_notices, decision_notices, round_notices, sitting_notices)
        for one in (one for noun in every for one in noun()):
            await one

    asyncio.run(all_of_them())
    sent += [
        *invitations(MOVEMENT, [UNIT], NOW),
        make_return_notice(decision(), NOW),
        make_print_notice(replace(decision(), due_at=NOW), NOW),
        *exemplar_notices(),
        *assignment_notices(),
        *signer_notices(),
        *member_notices(),
        *substitute_notices(),
        undo_notice(),
    ]
    for notice in sent:
        for language in LANGUAGES:
            said = WORDING.say(language, f"notice.{notice.code}", **notice.facts)
            assert not re.search(r"{\w+}", said), f"{notice.code} lacks a fact: {said}"
    written = {key for key in WORDING.sentences["vi"] if key.startswith("notice.")}
    assert written == {f"notice.{notice.code}" for notice in sent}


def test_a_notice_names_an_order_whole_and_says_that_it_honours_the_dead():
    order = "“Huân chương Lao động” hạng Ba"
    facts = {"unit": "Bà Hạnh", "award": "state_order", "number": "9/QĐ-CTN"}
    whole = facts | {"order": order, "granting": "posthumous"}
    said = [
        WORDING.say(
            "vi",
            "notice.nomination_awarded",
            **Notice("k", Role.UNIT_OFFICER, UNIT, "", "nomination_awarded", NOW, facts=one).told,
        )
        for one in (whole, facts)
    ]
    assert f"được truy tặng {order} theo" in said[0]
    assert "được tặng state_order theo" in said[1], "one that was written before there were orders"
