"""Build and record the notices (user notifications) of each type of case.

An act's notices are written in its transaction. A timer's notices are written separately.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from copy import copy
from dataclasses import dataclass
from itertools import chain
from typing import Any, Generic

from temporalio import workflow

from activities.ballots import BallotActivities
from activities.register import RegisterActivities
from suyton.domain.authority import Role, bloc_year_scope
from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import Tally
from suyton.domain.decision import requests as on_decision
from suyton.domain.decision.decision import Decision
from suyton.domain.errors import DomainError
from suyton.domain.nomination.bodies import AFTER_THE_DECISION, UNDOING_AN_ENTRY, BodyAct
from suyton.domain.nomination.nomination import Nomination, has_new_outcome, scopes
from suyton.domain.nomination.notices import list_notice_facts
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.requests import TakeBack, find_notified_role
from suyton.domain.nomination.tasks import awaited_tasks
from suyton.domain.procedure import CaseT
from suyton.domain.request import Request
from suyton.domain.round import requests as on_round
from suyton.domain.round import sheets
from suyton.domain.round.bloc_round import BlocRound, RoundStage
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting import requests as on_sitting
from suyton.domain.sitting.state import Sitting, SittingAct, SittingStage
from suyton.domain.sitting.voice import list_unreturned
from suyton.ports import Notice
from workflows.base.activity_calls import call_activity
from workflows.base.patches import WRITES_LESS, has_earlier_patch

TOLD_OF_SCORES = "tell-units-of-scores-that-others-changed"
"""Patch id. Rounds started under version 1.0 did not notify units of changed scores."""

UNDO_TELLS_ONE = "tell-only-its-member-of-an-undone-opinion"
"""Patch id. Before it, all members were notified when an entered opinion was undone."""

NOTHING: Mapping[str, str] = {}

Cause = Request[Any] | BodyAct | Tally | None
"""What led to an act: a person's request, a list's signal or a count."""


@dataclass(frozen=True)
class Acted(Generic[CaseT]):
    """An act, as far as its notices depend on it."""

    cause: Cause
    before: CaseT
    stage_to: str


class Notices(ABC, Generic[CaseT]):
    """Builds the notices of one case. Each notice has an idempotency key, so it is written once."""

    def __init__(self, now: Callable[[], CaseT]) -> None:
        """Take a function `now` that returns the case's current state."""
        self._now = now
        self._announced: CaseT | None = None
        """The last state whose notices are known to be written."""

    def list_for(self, cause: Cause, after: CaseT) -> tuple[Notice, ...]:
        """List the notices to write with the act that leads from the current state to ``after``."""
        if not workflow.patched(WRITES_LESS):
            return ()
        later = copy(self)
        later._now = lambda: after
        return later._list(Acted(cause, self._case, after.stage))

    def note_written(self, after: CaseT) -> None:
        """Remember that the act which led to this state was written with its notices."""
        if workflow.patched(WRITES_LESS):
            self._announced = after

    async def send_after(self, acted: Acted[CaseT]) -> None:
        """Send an act's notices in a run that is too old to write them with the act."""
        if not workflow.patched(WRITES_LESS):
            await self._send(self._of_act(acted))

    def _list(self, acted: Acted[CaseT]) -> tuple[Notice, ...]:
        return (*self._of_act(acted), *self._of_result(acted.before))

    def _of_act(self, acted: Acted[CaseT]) -> Iterator[Notice]:
        """Yield the notice that the request declares (`Request.told`). Subclasses add more."""
        request = acted.cause
        if isinstance(request, Request) and (tells := request.tells(self._case)) is not None:
            role, code = tells
            scope_id = request.scopes(self._case)[role]
            yield self._to(code, role, scope_id, request.facts_told(self._case))

    def _of_result(self, before: CaseT) -> Iterable[Notice]:
        """Return the notices for the stage that the case has reached, whichever act led there."""
        return ()

    async def _announce_stage(self, notices: Iterable[Notice]) -> None:
        """Send the notices of the current stage, unless this run wrote them with its act."""
        if self._announced is None or self._announced.stage is not self._case.stage:
            await self._send(notices)

    async def _send(self, *groups: Iterable[Notice]) -> None:
        notices = chain(*groups)
        if not workflow.patched(WRITES_LESS):
            for notice in notices:
                await call_activity(RegisterActivities.tell, notice)
        elif together := tuple(notices):
            await call_activity(RegisterActivities.notify, together)

    @property
    def _case(self) -> CaseT:
        return self._now()

    @property
    @abstractmethod
    def _occasion(self) -> str:
        """The part of a notice's key that keeps it from being sent twice on one occasion."""

    @property
    @abstractmethod
    def _known(self) -> Mapping[str, str]:
        """The facts included in every notice of this type of case."""

    def _to(
        self,
        code: str,
        role: Role,
        scope_id: str,
        facts: Mapping[str, str] = NOTHING,
        *,
        account_id: str = "",
        mark: str = "",
        occasion: str = "",
    ) -> Notice:
        """Build a notice. `mark` distinguishes notices of one kind on one occasion."""
        case, occasion = self._case, occasion or self._occasion
        return Notice(
            key=":".join((case.chain, occasion, code, mark, role.value, account_id or scope_id)),
            role=role,
            scope_id=scope_id,
            subject=case.chain,
            code=code,
            at=workflow.now(),
            account_id=account_id,
            facts={**self._known, **facts},
        )


class NominationNotices(Notices[Nomination]):
    def __init__(
        self, now: Callable[[], Nomination], rulebook: Rulebook, announced: Nomination | None = None
    ) -> None:
        """Take as `announced` the closed state that a reopened run starts from."""
        super().__init__(now)
        self._rulebook = rulebook
        self._announced = announced

    async def outcome(self) -> None:
        """Notify the unit of the outcome, unless this run wrote the notice with its act."""
        if not workflow.patched(WRITES_LESS) or has_new_outcome(self._announced, self._case):
            await self._send([self._outcome()])

    async def reminder(self) -> None:
        """Remind whoever must act that the deadline is near."""
        await self._send(self._to_awaited("nomination_reminder"))

    async def overdue(self) -> None:
        """Notify whoever must act, the unit and the escalation role that the deadline has passed."""
        code = "nomination_overdue"
        await self._send(self._to_awaited(code), [self._to_unit(code), self._escalate(code)])

    async def agency_silent(self) -> None:
        """Notify the standing body and the escalation role that an agency missed its deadline."""
        office = self._to("agency_silent", Role.STANDING_OFFICER, self._case.standing_body_id)
        await self._send([office, self._escalate("agency_silent")])

    def note_written(self, after: Nomination) -> None:
        if after.is_closed:  # an undo that restores the last outcome brings no news
            super().note_written(after)

    def _of_result(self, before: Nomination) -> Iterator[Notice]:
        if has_new_outcome(self._announced, self._case):
            yield self._outcome()

    def _of_act(self, acted: Acted[Nomination]) -> Iterator[Notice]:
        done = acted.before
        match acted.cause:
            case BodyAct() as body:
                yield from self._of_later_decision(body)
            case TakeBack() if done.last_act and (role := find_notified_role(done)) is not None:
                asked = [one.agency_id for one in done.consultations][-1:]
                where = scopes(done, *asked)[role]
                yield self._to("act_taken_back", role, where, {"act": done.last_act.act})
        yield from super()._of_act(acted)

    def _of_later_decision(self, body: BodyAct) -> Iterator[Notice]:
        """Notify the unit once of a change to its award, although a decision may signal it again."""
        if body.act in AFTER_THE_DECISION:
            code = "award_corrected" if body.act is NominationAct.CORRECT else "award_cancelled"
            yield self._to_unit(code, occasion=body.key)
        if body.act is NominationAct.NOTE_NUMBER:
            facts = {"number": body.decision_number} if body.decision_number else {}
            yield self._to_unit("decision_renumbered", facts, body.key)
        if body.act in UNDOING_AN_ENTRY:
            facts = {"number": body.facts["number"]}
            yield self._to_unit("decision_entry_annulled", facts, body.key)

    def _outcome(self) -> Notice:
        return self._to_unit(f"nomination_{self._case.stage.value}")

    def _to_awaited(self, code: str) -> Iterator[Notice]:
        for task in awaited_tasks(self._case):
            yield self._to(code, task.role, task.scope_id)

    def _to_unit(self, code: str, facts: Mapping[str, str] = NOTHING, occasion: str = "") -> Notice:
        return self._to(code, Role.UNIT_OFFICER, self._case.unit_id, facts, occasion=occasion)

    def _escalate(self, code: str) -> Notice:
        role = self._rulebook.escalation_role
        return self._to(code, role, scopes(self._case)[role])

    @property
    def _occasion(self) -> str:
        return str(self._case.revision)

    @property
    def _known(self) -> Mapping[str, str]:
        return list_notice_facts(self._case)


class DecisionNotices(Notices[Decision]):
    async def signer(self, code: str) -> None:
        """Notify the signer."""
        await self._send([self._to_signer(code)])

    async def clerk(self) -> None:
        """Notify the records clerk that a signed paper awaits its number and the seal."""
        await self._send([self._to_clerk()])

    def _of_act(self, acted: Acted[Decision]) -> Iterator[Notice]:
        match acted.cause:
            case on_decision.Draft():
                yield self._to_signer("decision_to_sign")
            case on_decision.Reassign():
                yield self._to_signer("decision_to_sign", str(self._case.revision))
            case on_decision.TakeBackDraft():
                yield self._to_signer("draft_taken_back")
            case on_decision.StrikeRecipient(nomination_id=nomination_id):
                yield from self._struck(nomination_id)
            case on_decision.Sign():
                yield self._to_clerk()
        yield from super()._of_act(acted)

    def _struck(self, nomination_id: str) -> Iterator[Notice]:
        """Notify the standing body and the unit that the signer struck a name out, and why."""
        now = self._case
        one = next(one for one in now.recipients if one.nomination_id == nomination_id)
        facts = {"unit": one.honoured_name, "reason": one.struck}
        bodies = [(Role.STANDING_OFFICER, now.standing_body_id), (Role.UNIT_OFFICER, one.unit_id)]
        for role, scope in bodies:
            yield self._to("recipient_struck", role, scope, facts, mark=nomination_id)

    def _to_signer(self, code: str, mark: str = "") -> Notice:
        now = self._case
        return self._to(code, now.signer_role, now.province_id, account_id=now.signer_id, mark=mark)

    def _to_clerk(self) -> Notice:
        return self._to("decision_to_issue", Role.RECORDS_CLERK, self._case.province_id)

    @property
    def _occasion(self) -> str:
        return ""

    @property
    def _known(self) -> Mapping[str, str]:
        until = self._case.due_at
        return {
            "title": self._case.title,
            "until": until.isoformat() if until else "",
            "reason": self._case.reason,
        }


class RoundNotices(Notices[BlocRound]):
    async def registration_reminder(self) -> None:
        """Remind each unit that has still not registered."""
        await self._send(self._to_unregistered("reminder"))

    async def review_awaited(self) -> None:
        """Notify the leader that the mid-year review is due."""
        await self._send([self._to_leader("review_awaited")])

    async def scores_reminder(self) -> None:
        """Remind each unit whose score is missing."""
        await self._send(self._to_unscored("scores_reminder"))

    async def scores_overdue(self) -> None:
        """Notify each unit whose score is missing, and the leader, who may now adopt without it."""
        await self._send(self._to_unscored("scores_overdue"), [self._to_leader("scores_overdue")])

    async def ballot_reminder(self) -> None:
        """Remind each voter who has not voted yet."""
        turnout = await call_activity(BallotActivities.turnout, self._case.ballot_id)
        await self._send(
            self._to("ballot_reminder", Role.UNIT_OFFICER, voter.id) for voter in turnout.awaited
        )

    async def count_hindered(self, refusal: DomainError) -> None:
        """Notify the standing body why the ballot cannot be counted."""
        await self._send([self._to_standing_body(refusal.code, refusal.facts)])

    async def tie_open(self) -> None:
        """Notify the leader of a tie, which needs a casting choice or a second ballot."""
        await self._announce_stage([self._to_leader(*_tie(self._case.tally))])

    async def reported(self) -> None:
        """Notify the standing body that the round has reported."""
        await self._announce_stage([self._to_standing_body("round_reported")])

    def _of_result(self, before: BlocRound) -> Iterator[Notice]:
        if before.stage is RoundStage.BALLOTING and self._case.stage is RoundStage.TIED:
            yield self._to_leader(*_tie(self._case.tally))
        if self._case.is_closed and not before.is_closed:
            yield self._to_standing_body("round_reported")

    def _of_act(self, acted: Acted[BlocRound]) -> Iterator[Notice]:
        done = acted.before
        match acted.cause:
            case on_round.LaunchYear():
                yield from self._to_unregistered()
            case on_round.OpenScoring():
                yield from self._to_units("scoring_opened")
            case on_round.OpenBallot() | on_round.HoldSecondBallot():
                yield from self._to_units("ballot_opened")
            case Tally(cast=cast, electorate=electorate):
                facts = {"cast": str(cast), "electorate": str(electorate)}
                yield self._to_leader("ballot_closed", facts)
            case on_round.TakeBackRoundAct() if done.last_act is not None:
                facts = {"act": done.last_act.act}
                yield from self._to_units("round_act_taken_back", facts, str(done.revision))
            case Request() as request:
                yield from self._of_scoring(request)
        yield from super()._of_act(acted)

    def _of_scoring(self, request: Request[BlocRound]) -> Iterator[Notice]:
        match request:
            case sheets.AdoptScoreTable() if self._case.table is not None:
                version = str(self._case.table.version)
                yield from self._to_units("score_table_adopted", {"version": version}, version)
            case on_round.AssignChecks():
                yield from self._checks_assigned()
            case on_round.CrossCheckScore() | sheets.CrossCheckSheet():
                if has_earlier_patch(TOLD_OF_SCORES):
                    yield from self._score_checked(request.unit_id, request.explained)
            case on_round.AdoptScores() | sheets.AdoptSheets() if has_earlier_patch(TOLD_OF_SCORES):
                for final in request.finals:
                    yield from self._score_adopted(final.unit_id, final.explained)

    def _checks_assigned(self) -> Iterator[Notice]:
        """Notify each checking unit which unit it is to cross-check."""
        for line in self._case.scores:
            if line.checker:
                mark = f"{self._case.revision}:{line.unit_id}"
                facts = {"unit": line.unit_name}
                yield self._to("check_assigned", Role.UNIT_OFFICER, line.checker, facts, mark=mark)

    def _score_checked(self, unit_id: str, reason: str) -> Iterator[Notice]:
        """Notify a unit how a cross-check changed its score, and why."""
        line = self._case.line(unit_id)
        if line.is_checked_otherwise:
            by = self._case.line(line.cross_checked_by).unit_name
            facts = {"by": by, "before": str(line.self_score), "after": str(line.cross_score)}
            yield self._to_scored("score_checked", unit_id, facts, reason)

    def _score_adopted(self, unit_id: str, reason: str) -> Iterator[Notice]:
        """Notify a unit how the conference changed its score, and why."""
        line = self._case.line(unit_id)
        if line.is_adopted_otherwise:
            facts = {"before": str(line.latest), "after": str(line.final_score)}
            yield self._to_scored("score_adopted", unit_id, facts, reason)

    def _to_scored(self, code: str, unit_id: str, facts: Mapping[str, str], reason: str) -> Notice:
        mark = str(self._case.revision)
        return self._to(code, Role.UNIT_OFFICER, unit_id, {**facts, "reason": reason}, mark=mark)

    def _to_unregistered(self, mark: str = "") -> Iterator[Notice]:
        """Notify each unregistered unit of the deadline to register under the bloc's plan."""
        until = self._case.registrations_due_at
        facts = {"until": until.isoformat() if until else ""}
        for line in self._case.scores:
            if line.registration is None:
                yield self._to(
                    "registration_awaited", Role.UNIT_OFFICER, line.unit_id, facts, mark=mark
                )

    def _to_unscored(self, code: str) -> Iterator[Notice]:
        for line in self._case.scores:
            if line.self_score is None:
                yield self._to(code, Role.UNIT_OFFICER, line.unit_id, {"units": line.unit_name})

    def _to_units(
        self, code: str, facts: Mapping[str, str] = NOTHING, mark: str = ""
    ) -> Iterator[Notice]:
        for line in self._case.scores:
            yield self._to(code, Role.UNIT_OFFICER, line.unit_id, facts, mark=mark)

    def _to_leader(self, code: str, facts: Mapping[str, str] = NOTHING) -> Notice:
        leading = bloc_year_scope(self._case.bloc_id, self._case.year)
        return self._to(code, Role.BLOC_LEADER, leading, facts)

    def _to_standing_body(self, code: str, facts: Mapping[str, str] = NOTHING) -> Notice:
        return self._to(code, Role.STANDING_OFFICER, self._case.standing_body_id, facts)

    @property
    def _until(self) -> str:
        return (self._case.ballot_closes_at or self._case.scores_due_at).isoformat()

    @property
    def _occasion(self) -> str:
        return self._until

    @property
    def _known(self) -> Mapping[str, str]:
        round_ = self._case
        missing = (line.unit_name for line in round_.scores if line.self_score is None)
        return {
            "bloc": round_.bloc_name,
            "year": str(round_.year),
            "title": f"{round_.bloc_name}, {round_.year}",
            "until": self._until,
            "units": ", ".join(missing),
        }


class SittingNotices(Notices[Sitting]):
    async def reminder(self) -> None:
        """Remind every member before the sitting."""
        await self._send(self._to_members("sitting_convened", mark="reminder"))

    async def vote_reminder(self) -> None:
        """Remind the absent who have given no opinion, and those present who have cast no paper."""
        await self._send(self._ask_opinions("reminder"))
        if not self._case.ballot_id:
            return  # the list is voted on item by item, and none is open yet
        turnout = await call_activity(BallotActivities.turnout, self._case.ballot_id)
        await self._send(self._to_member("ballot_reminder", voter.id) for voter in turnout.awaited)

    async def count_hindered(self, refusal: DomainError) -> None:
        """Notify the standing body why the vote cannot be counted."""
        office, ballot = self._case.standing_body_id, self._case.ballot_id
        notice = self._to(refusal.code, Role.STANDING_OFFICER, office, refusal.facts, mark=ballot)
        await self._send([notice])

    async def tie_open(self) -> None:
        """Notify the chair of a tie, which needs a casting choice or a second ballot."""
        await self._announce_stage(self._tie_open())

    def _of_result(self, before: Sitting) -> Iterator[Notice]:
        if before.stage is SittingStage.VOTING and self._case.stage is SittingStage.TIED:
            yield from self._tie_open()

    def _of_act(self, acted: Acted[Sitting]) -> Iterator[Notice]:
        match acted.cause:
            case on_sitting.Convene():
                yield from self._to_members("sitting_convened")
            case on_sitting.AddItems(nomination_ids=nomination_ids):
                yield from self._items_added(nomination_ids)
            case on_sitting.Postpone(reason=reason):
                yield from self._to_members("sitting_postponed", {"reason": reason})
            case on_sitting.RecordPresence() if acted.stage_to != SittingStage.VOTING:
                yield from self._to_members("sitting_postponed")
            case (
                on_sitting.RecordPresence()
                | on_sitting.CorrectPresence()
                | on_sitting.HoldSecondBallot()
            ):
                # The mark makes this a new notice if the vote is reopened after a postponement.
                yield from self._ask_opinions(str(self._case.times_postponed or ""))
            case on_sitting.TakeBackSittingAct():
                yield from self._act_taken_back(acted.before)
        yield from super()._of_act(acted)

    def _items_added(self, nomination_ids: Collection[str]) -> Iterator[Notice]:
        """Notify every member of the items added to the agenda."""
        now = self._case
        added = (one for one in now.agenda if one.nomination_id in nomination_ids)
        items = "; ".join(f"{now.numbers[one.nomination_id]}. {one.unit_name}" for one in added)
        return self._to_members("items_added", {"items": items}, str(now.revision))

    def _act_taken_back(self, done: Sitting) -> Iterator[Notice]:
        """Notify every member that an act was undone; `done` is the state after that act."""
        if done.last_act is None:
            return
        if done.last_act.act == SittingAct.RECORD_OPINION and has_earlier_patch(UNDO_TELLS_ONE):
            return
        facts, mark = {"act": done.last_act.act}, str(done.revision)
        for seat in done.seats:
            yield self._to_member("sitting_act_taken_back", seat.account_id, facts, mark)

    def _ask_opinions(self, mark: str) -> Iterator[Notice]:
        """Ask the members who miss items for their written opinions."""
        for seat in list_unreturned(self._case):
            yield self._to_member("opinion_asked", seat.account_id, mark=mark)

    def _tie_open(self) -> Iterator[Notice]:
        for seat in self._case.chairing:
            code, facts = _tie(self._case.tally)
            yield self._to_member(code, seat.account_id, facts)

    def _to_members(
        self, code: str, facts: Mapping[str, str] = NOTHING, mark: str = ""
    ) -> Iterator[Notice]:
        for seat in self._case.seats:
            yield self._to_member(code, seat.account_id, facts, mark)

    def _to_member(
        self, code: str, account_id: str, facts: Mapping[str, str] = NOTHING, mark: str = ""
    ) -> Notice:
        council = self._case.council_id
        return self._to(code, Role.COUNCIL_MEMBER, council, facts, account_id=account_id, mark=mark)

    @property
    def _occasion(self) -> str:
        return (self._case.closes_at or self._case.meets_at).isoformat()

    @property
    def _known(self) -> Mapping[str, str]:
        sitting = self._case
        return {
            "council": sitting.council_name,
            "title": sitting.council_name,
            "meets_at": sitting.meets_at.isoformat(),
            "until": self._occasion,
            "reason": "",
        }


def _tie(tally: Tally | None) -> tuple[str, Mapping[str, str]]:
    """Return the code and facts (the tied names) of the notice about a tie."""
    names = ", ".join(line.unit_name for line in ties.open_ties(tally))
    return "tie_again" if ties.is_due(tally) else "tie_open", {"names": names}
