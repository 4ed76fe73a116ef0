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
from suyton.domain.authority import Role, build_bloc_year_scope
from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import Tally
from suyton.domain.ballot.paper_count import PaperCounts, find_pending_count
from suyton.domain.decision import requests as on_decision
from suyton.domain.decision.decision import Decision
from suyton.domain.errors import DomainError
from suyton.domain.nomination.bodies import BodyAct
from suyton.domain.nomination.nomination import Nomination, build_role_scopes, has_unannounced_outcome
from suyton.domain.nomination.notices import build_notification_facts
from suyton.domain.nomination.procedure import PROCEDURE, NominationAct
from suyton.domain.nomination.requests import TakeBack, find_role_notified_of_last_act
from suyton.domain.nomination.tasks import list_open_tasks
from suyton.domain.procedure import CaseT, drop_empty_values
from suyton.domain.request import Request
from suyton.domain.round import requests as on_round
from suyton.domain.round import sheets
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.procedure import RoundStage
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting import requests as on_sitting
from suyton.domain.sitting.procedure import SittingAct, SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.sitting.vote_entitlement import list_seats_owing_opinion
from suyton.ports import Notice
from workflows.base.activity_calls import call_activity

NO_FACTS: Mapping[str, str] = {}

Cause = Request[Any] | BodyAct | Tally | None
"""The cause of an act: a user's request, a signal from a round, sitting or decision, or a count."""


@dataclass(frozen=True)
class RecordedAct(Generic[CaseT]):
    """The details of an act that determine its notices."""

    cause: Cause
    before: CaseT
    stage_to: str


class Notices(ABC, Generic[CaseT]):
    """Builds the notices of one case. Each notice has an idempotency key, so it is written once."""

    def __init__(self, get_state: Callable[[], CaseT]) -> None:
        self._get_state = get_state
        self._announced: CaseT | None = None
        """The last state whose notices are known to be written."""

    def list_for_act(self, cause: Cause, after: CaseT) -> tuple[Notice, ...]:
        """List the notices to write with the act that leads from the current state to ``after``."""
        later = copy(self)
        later._get_state = lambda: after
        act = RecordedAct(cause, self._case, after.stage)
        return (*later._build_for_act(act), *later._build_for_new_stage(act.before))

    def remember_notices_saved(self, after: CaseT) -> None:
        """Remember that the act which led to this state was written with its notices."""
        self._announced = after

    def _build_for_act(self, act: RecordedAct[CaseT]) -> Iterator[Notice]:
        """Yield the notices that an act causes: the one its request declares, and more in subclasses."""
        request = act.cause
        if isinstance(request, Request) and (declared := request.get_notice(self._case)):
            role, code = declared
            scope_id = request.get_role_scopes(self._case)[role]
            yield self._build(code, role, scope_id, request.build_notice_facts(self._case))

    def _build_for_paper_count(
        self, before: PaperCounts, after: PaperCounts, request: Request[CaseT]
    ) -> Iterator[Notice]:
        """Ask for a count from paper to be confirmed, or tell whoever entered one that it was refused."""
        scopes, variant = request.get_role_scopes(self._case), str(self._case.revision)
        if entered := find_pending_count(after):
            role = entered.choose_checker(scopes)
            yield self._build("paper_count_entered", role, scopes[role], variant=variant)
        elif (refused := find_pending_count(before)) and refused.entered_by != request.actor.account_id:
            role, facts = refused.entered_as, {"reason": request.reason_given}
            yield self._build(
                "paper_count_refused", role, scopes[role], facts, account_id=refused.entered_by, variant=variant
            )

    def _build_for_new_stage(self, before: CaseT) -> Iterable[Notice]:
        """Return the notices for the stage that the case has reached, whichever act led there."""
        return ()

    async def _send_unless_written(self, notices: Iterable[Notice]) -> None:
        """Send the notices of the current stage, unless this run wrote them with its act."""
        if self._announced is None or self._announced.stage is not self._case.stage:
            await self._send(notices)

    async def _send(self, *groups: Iterable[Notice]) -> None:
        if batch := tuple(chain(*groups)):
            await call_activity(RegisterActivities.notify, batch)

    @property
    def _case(self) -> CaseT:
        return self._get_state()

    @property
    @abstractmethod
    def _deduplication_key(self) -> str:
        """The part of a notice's key that keeps it from being sent twice on one occasion."""

    @property
    @abstractmethod
    def _common_facts(self) -> Mapping[str, str]:
        """The facts included in every notice of this type of case."""

    def _build(
        self,
        code: str,
        role: Role,
        scope_id: str,
        facts: Mapping[str, str] = NO_FACTS,
        *,
        account_id: str = "",
        variant: str = "",
        occasion: str = "",
    ) -> Notice:
        """Build a notice. `variant` distinguishes notices of one kind on one occasion."""
        case, occasion = self._case, occasion or self._deduplication_key
        return Notice(
            key=":".join((case.chain, occasion, code, variant, role.value, account_id or scope_id)),
            role=role,
            scope_id=scope_id,
            subject=case.chain,
            code=code,
            at=workflow.now(),
            account_id=account_id,
            facts={**self._common_facts, **facts},
        )


class NominationNotices(Notices[Nomination]):
    def __init__(
        self, get_state: Callable[[], Nomination], rulebook: Rulebook, announced: Nomination | None = None
    ) -> None:
        """Set up the notices; in a reopened run, `announced` is the closed state that it starts from."""
        super().__init__(get_state)
        self._rulebook = rulebook
        self._announced = announced

    async def send_outcome(self) -> None:
        """Notify the unit of the outcome, unless this run wrote the notice with its act."""
        if has_unannounced_outcome(self._announced, self._case):
            await self._send([self._build_outcome_notice_for_unit()])

    async def send_reminder(self) -> None:
        """Remind whoever must act that the deadline is near."""
        await self._send(self._build_for_task_owners("nomination_reminder"))

    async def send_overdue(self) -> None:
        """Notify whoever must act, the unit and the escalation role that the deadline has passed."""
        code = "nomination_overdue"
        await self._send(self._build_for_task_owners(code), [self._build_for_unit(code), self._build_escalation(code)])

    async def send_agency_silent(self) -> None:
        """Notify the standing body and the escalation role that an agency missed its deadline."""
        office = self._build("agency_silent", Role.STANDING_OFFICER, self._case.standing_body_id)
        await self._send([office, self._build_escalation("agency_silent")])

    def remember_notices_saved(self, after: Nomination) -> None:
        if after.is_closed:  # an undo that restores the last outcome needs no notice
            super().remember_notices_saved(after)

    def _build_for_new_stage(self, before: Nomination) -> Iterator[Notice]:
        if has_unannounced_outcome(self._announced, self._case):
            yield self._build_outcome_notice_for_unit()

    def _build_for_act(self, act: RecordedAct[Nomination]) -> Iterator[Notice]:
        before = act.before
        match act.cause:
            case BodyAct() as body:
                yield from self._build_for_signal(body)
            case TakeBack() if before.last_act and (role := find_role_notified_of_last_act(before)) is not None:
                agency = [one.agency_id for one in before.consultations][-1:]
                scope_id = build_role_scopes(before, *agency)[role]
                yield self._build("act_taken_back", role, scope_id, {"act": before.last_act.act})
        yield from super()._build_for_act(act)

    def _build_for_signal(self, body: BodyAct) -> Iterator[Notice]:
        """Build the notice that the act's row names, keyed so that a repeated signal adds none."""
        code = next(row.notice for row in PROCEDURE.transitions if row.act is body.act)
        number = body.decision_number if body.act is NominationAct.NOTE_NUMBER else body.facts.get("number", "")
        if code:
            yield self._build_for_unit(code, drop_empty_values({"number": number, "reason": body.reason}), body.key)

    def _build_outcome_notice_for_unit(self) -> Notice:
        return self._build_for_unit(f"nomination_{self._case.stage.value}")

    def _build_for_task_owners(self, code: str) -> Iterator[Notice]:
        for task in list_open_tasks(self._case):
            yield self._build(code, task.role, task.scope_id)

    def _build_for_unit(self, code: str, facts: Mapping[str, str] = NO_FACTS, occasion: str = "") -> Notice:
        return self._build(code, Role.UNIT_OFFICER, self._case.unit_id, facts, occasion=occasion)

    def _build_escalation(self, code: str) -> Notice:
        role = self._rulebook.escalation_role
        return self._build(code, role, build_role_scopes(self._case)[role])

    @property
    def _deduplication_key(self) -> str:
        return str(self._case.revision)

    @property
    def _common_facts(self) -> Mapping[str, str]:
        return build_notification_facts(self._case)


class DecisionNotices(Notices[Decision]):
    async def notify_signer(self, code: str) -> None:
        await self._send([self._build_for_signer(code)])

    def _build_for_act(self, act: RecordedAct[Decision]) -> Iterator[Notice]:
        match act.cause:
            case on_decision.Draft():
                yield self._build_for_signer("decision_to_sign")
            case on_decision.Reassign():
                yield self._build_for_signer("decision_to_sign", str(self._case.revision))
            case on_decision.TakeBackDraft():
                yield self._build_for_signer("draft_taken_back")
            case on_decision.StrikeRecipient(nomination_id=nomination_id):
                yield from self._build_for_struck_name(nomination_id)
            case on_decision.Sign():
                yield self._build_for_clerk()
        yield from super()._build_for_act(act)

    def _build_for_struck_name(self, nomination_id: str) -> Iterator[Notice]:
        """Build notices for the standing body and the unit that the signer struck a name out, and why."""
        case = self._case
        name = next(one for one in case.recipients if one.nomination_id == nomination_id)
        facts = {"unit": name.honoured_name, "reason": name.struck}
        bodies = [(Role.STANDING_OFFICER, case.standing_body_id), (Role.UNIT_OFFICER, name.unit_id)]
        for role, scope in bodies:
            yield self._build("recipient_struck", role, scope, facts, variant=nomination_id)

    def _build_for_signer(self, code: str, variant: str = "") -> Notice:
        case = self._case
        return self._build(code, case.signer_role, case.province_id, account_id=case.signer_id, variant=variant)

    def _build_for_clerk(self) -> Notice:
        return self._build("decision_to_issue", Role.RECORDS_CLERK, self._case.province_id)

    @property
    def _deduplication_key(self) -> str:
        return ""

    @property
    def _common_facts(self) -> Mapping[str, str]:
        until = self._case.due_at
        return {"title": self._case.title, "until": until.isoformat() if until else "", "reason": self._case.reason}


class RoundNotices(Notices[BlocRound]):
    async def remind_unregistered_units(self) -> None:
        await self._send(self._build_for_unregistered("reminder"))

    async def remind_leader_of_review(self) -> None:
        await self._send([self._build_for_leader("review_awaited")])

    async def remind_unscored_units(self) -> None:
        await self._send(self._build_for_unscored("scores_reminder"))

    async def send_scores_overdue(self) -> None:
        """Notify each unit whose score is missing, and the leader, who may now adopt without it."""
        await self._send(self._build_for_unscored("scores_overdue"), [self._build_for_leader("scores_overdue")])

    async def remind_missing_voters(self) -> None:
        turnout = await call_activity(BallotActivities.turnout, self._case.ballot_id)
        await self._send(self._build("ballot_reminder", Role.UNIT_OFFICER, voter.id) for voter in turnout.awaited)

    async def send_count_failure(self, refusal: DomainError) -> None:
        await self._send([self._build_for_standing_body(refusal.code, refusal.facts)])

    async def send_tie(self) -> None:
        """Notify the leader of a tie, which needs a casting choice or a second ballot."""
        await self._send_unless_written([self._build_for_leader(*_build_tie_notice_code_and_facts(self._case.tally))])

    async def send_round_reported(self) -> None:
        await self._send_unless_written([self._build_for_standing_body("round_reported")])

    def _build_for_new_stage(self, before: BlocRound) -> Iterator[Notice]:
        if before.stage is RoundStage.BALLOTING and self._case.stage is RoundStage.TIED:
            yield self._build_for_leader(*_build_tie_notice_code_and_facts(self._case.tally))
        if self._case.is_closed and not before.is_closed:
            yield self._build_for_standing_body("round_reported")

    def _build_for_act(self, act: RecordedAct[BlocRound]) -> Iterator[Notice]:
        before = act.before
        match act.cause:
            case on_round.LaunchYear():
                yield from self._build_for_unregistered()
            case on_round.OpenScoring():
                yield from self._build_for_units("scoring_opened")
            case on_round.OpenBallot() | on_round.HoldSecondBallot():
                yield from self._build_for_units("ballot_opened")
            case on_round.EnterPaperCount() | on_round.RefusePaperCount() as entry:
                yield from self._build_for_paper_count(before.paper_counts, self._case.paper_counts, entry)
            case Tally(cast=cast, electorate=electorate):
                facts = {"cast": str(cast), "electorate": str(electorate)}
                yield self._build_for_leader("ballot_closed", facts)
            case on_round.TakeBackRoundAct() if before.last_act is not None:
                facts = {"act": before.last_act.act}
                yield from self._build_for_units("round_act_taken_back", facts, str(before.revision))
            case Request() as request:
                yield from self._build_for_scoring_act(request)
        yield from super()._build_for_act(act)

    def _build_for_scoring_act(self, request: Request[BlocRound]) -> Iterator[Notice]:
        match request:
            case sheets.AdoptScoreTable() if self._case.table is not None:
                version = str(self._case.table.version)
                yield from self._build_for_units("score_table_adopted", {"version": version}, version)
            case on_round.AssignChecks():
                yield from self._build_for_cross_checkers()
            case on_round.CrossCheckScore() | sheets.CrossCheckSheet():
                yield from self._build_if_cross_check_differs(request.unit_id, request.explained)
            case on_round.AdoptScores() | sheets.AdoptSheets():
                for final in request.finals:
                    yield from self._build_if_adopted_score_differs(final.unit_id, final.explained)

    def _build_for_cross_checkers(self) -> Iterator[Notice]:
        for line in self._case.scores:
            if line.checker:
                variant = f"{self._case.revision}:{line.unit_id}"
                facts = {"unit": line.unit_name}
                yield self._build("check_assigned", Role.UNIT_OFFICER, line.checker, facts, variant=variant)

    def _build_if_cross_check_differs(self, unit_id: str, reason: str) -> Iterator[Notice]:
        line = self._case.line(unit_id)
        if line.is_checked_otherwise:
            by = self._case.line(line.cross_checked_by).unit_name
            facts = {"by": by, "before": str(line.self_score), "after": str(line.cross_score)}
            yield self._build_score_change("score_checked", unit_id, facts, reason)

    def _build_if_adopted_score_differs(self, unit_id: str, reason: str) -> Iterator[Notice]:
        line = self._case.line(unit_id)
        if line.is_adopted_otherwise:
            facts = {"before": str(line.latest), "after": str(line.final_score)}
            yield self._build_score_change("score_adopted", unit_id, facts, reason)

    def _build_score_change(self, code: str, unit_id: str, facts: Mapping[str, str], reason: str) -> Notice:
        variant = str(self._case.revision)
        return self._build(code, Role.UNIT_OFFICER, unit_id, {**facts, "reason": reason}, variant=variant)

    def _build_for_unregistered(self, variant: str = "") -> Iterator[Notice]:
        """Build each unregistered unit's notice of the deadline to register under the bloc's plan."""
        until = self._case.registrations_due_at
        facts = {"until": until.isoformat() if until else ""}
        for line in self._case.scores:
            if line.registration is None:
                yield self._build("registration_awaited", Role.UNIT_OFFICER, line.unit_id, facts, variant=variant)

    def _build_for_unscored(self, code: str) -> Iterator[Notice]:
        for line in self._case.scores:
            if line.self_score is None:
                yield self._build(code, Role.UNIT_OFFICER, line.unit_id, {"units": line.unit_name})

    def _build_for_units(self, code: str, facts: Mapping[str, str] = NO_FACTS, variant: str = "") -> Iterator[Notice]:
        for line in self._case.scores:
            yield self._build(code, Role.UNIT_OFFICER, line.unit_id, facts, variant=variant)

    def _build_for_leader(self, code: str, facts: Mapping[str, str] = NO_FACTS) -> Notice:
        leading = build_bloc_year_scope(self._case.bloc_id, self._case.year)
        return self._build(code, Role.BLOC_LEADER, leading, facts)

    def _build_for_standing_body(self, code: str, facts: Mapping[str, str] = NO_FACTS) -> Notice:
        return self._build(code, Role.STANDING_OFFICER, self._case.standing_body_id, facts)

    @property
    def _ballot_or_scores_deadline_iso(self) -> str:
        return (self._case.ballot_closes_at or self._case.scores_due_at).isoformat()

    @property
    def _deduplication_key(self) -> str:
        deadline, held = self._ballot_or_scores_deadline_iso, self._case.ballots_held
        return f"{deadline}:{held}" if held > 1 else deadline  # a repeated ballot may keep the deadline

    @property
    def _common_facts(self) -> Mapping[str, str]:
        round_ = self._case
        missing = (line.unit_name for line in round_.scores if line.self_score is None)
        return {
            "bloc": round_.bloc_name,
            "year": str(round_.year),
            "title": f"{round_.bloc_name}, {round_.year}",
            "until": self._ballot_or_scores_deadline_iso,
            "units": ", ".join(missing),
        }


class SittingNotices(Notices[Sitting]):
    async def remind_members_of_meeting(self) -> None:
        await self._send(self._build_for_members("sitting_convened", variant="reminder"))

    async def remind_missing_voters(self) -> None:
        """Remind the absent who have given no opinion, and those present who have not voted."""
        await self._send(self._build_opinion_requests("reminder"))
        if not self._case.ballot_id:
            return  # the list is voted on item by item, and none is open yet
        turnout = await call_activity(BallotActivities.turnout, self._case.ballot_id)
        await self._send(self._build_for_member("ballot_reminder", voter.id) for voter in turnout.awaited)

    async def send_count_failure(self, refusal: DomainError) -> None:
        office, ballot = self._case.standing_body_id, self._case.ballot_id
        notice = self._build(refusal.code, Role.STANDING_OFFICER, office, refusal.facts, variant=ballot)
        await self._send([notice])

    async def send_tie(self) -> None:
        """Notify the chair of a tie, which needs a casting choice or a second ballot."""
        await self._send_unless_written(self._build_for_tie())

    def _build_for_new_stage(self, before: Sitting) -> Iterator[Notice]:
        if before.stage is SittingStage.VOTING and self._case.stage is SittingStage.TIED:
            yield from self._build_for_tie()

    def _build_for_act(self, act: RecordedAct[Sitting]) -> Iterator[Notice]:
        match act.cause:
            case on_sitting.Convene():
                yield from self._build_for_members("sitting_convened")
            case on_sitting.AddItems(nomination_ids=nomination_ids):
                yield from self._build_items_added(nomination_ids)
            case on_sitting.Postpone(reason=reason):
                yield from self._build_for_members("sitting_postponed", {"reason": reason})
            case on_sitting.RecordPresence() if act.stage_to != SittingStage.VOTING:
                yield from self._build_for_members("sitting_postponed")
            case on_sitting.RecordPresence() | on_sitting.CorrectPresence() | on_sitting.HoldSecondBallot():
                # The variant makes this a new notice if the vote is reopened after a postponement.
                yield from self._build_opinion_requests(str(self._case.times_postponed or ""))
            case on_sitting.EnterPaperCount() | on_sitting.RefusePaperCount() as entry:
                yield from self._build_for_paper_count(act.before.paper_counts, self._case.paper_counts, entry)
            case on_sitting.TakeBackSittingAct():
                yield from self._build_act_undone(act.before)
        yield from super()._build_for_act(act)

    def _build_items_added(self, nomination_ids: Collection[str]) -> Iterator[Notice]:
        case = self._case
        added = (one for one in case.agenda if one.nomination_id in nomination_ids)
        items = "; ".join(f"{case.numbers[one.nomination_id]}. {one.unit_name}" for one in added)
        return self._build_for_members("items_added", {"items": items}, str(case.revision))

    def _build_act_undone(self, before: Sitting) -> Iterator[Notice]:
        """Build every member's notice that an act was undone; `before` is the state before the undo."""
        if before.last_act is None or before.last_act.act == SittingAct.RECORD_OPINION:
            return  # only its member is told of an undone opinion
        facts, variant = {"act": before.last_act.act}, str(before.revision)
        for seat in before.seats:
            yield self._build_for_member("sitting_act_taken_back", seat.account_id, facts, variant)

    def _build_opinion_requests(self, variant: str) -> Iterator[Notice]:
        """Build the notices that ask members for written opinions on the items that they miss."""
        for seat in list_seats_owing_opinion(self._case):
            yield self._build_for_member("opinion_asked", seat.account_id, variant=variant)

    def _build_for_tie(self) -> Iterator[Notice]:
        for seat in self._case.chairing:
            code, facts = _build_tie_notice_code_and_facts(self._case.tally)
            yield self._build_for_member(code, seat.account_id, facts)

    def _build_for_members(self, code: str, facts: Mapping[str, str] = NO_FACTS, variant: str = "") -> Iterator[Notice]:
        for seat in self._case.seats:
            yield self._build_for_member(code, seat.account_id, facts, variant)

    def _build_for_member(
        self, code: str, account_id: str, facts: Mapping[str, str] = NO_FACTS, variant: str = ""
    ) -> Notice:
        council = self._case.council_id
        return self._build(code, Role.COUNCIL_MEMBER, council, facts, account_id=account_id, variant=variant)

    @property
    def _deduplication_key(self) -> str:
        return (self._case.closes_at or self._case.meets_at).isoformat()

    @property
    def _common_facts(self) -> Mapping[str, str]:
        sitting = self._case
        return {
            "council": sitting.council_name,
            "title": sitting.council_name,
            "meets_at": sitting.meets_at.isoformat(),
            "until": self._deduplication_key,
            "reason": "",
        }


def _build_tie_notice_code_and_facts(tally: Tally | None) -> tuple[str, Mapping[str, str]]:
    names = ", ".join(line.unit_name for line in ties.list_open_ties(tally))
    return "tie_again" if ties.needs_second_ballot(tally) else "tie_open", {"names": names}
