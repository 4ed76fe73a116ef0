"""The acts that change a round's members or deadlines, or undo its last act."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from typing import Annotated

from suyton.domain import errors
from suyton.domain.endpoint_declaration import Endpoint
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Act, Change, Step, undo_last_act
from suyton.domain.request import Id, LookedUp, Reason, Remark
from suyton.domain.round import ballot as round_ballot
from suyton.domain.round import member_changes
from suyton.domain.round.requests.base import OnRound
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.units.organisation import BlocYear
from suyton.domain.working_days import check_deadline_extension


class ChangeMembers(OnRound):
    """The standing body changes a round's leader and deputy and, until the scores are adopted, its members.

    Without ``member_unit_ids`` the members stay. A unit that is merged or dissolved loses its vote without this act.
    """

    leader_unit_id: Id
    deputy_unit_id: Id
    reason: Reason
    member_unit_ids: Annotated[tuple[str, ...], "ids"] = ()
    unit_names: Annotated[Mapping[str, str] | None, LookedUp] = None
    """The names of the units that join."""
    endpoint = Endpoint("/members", "Change the members or leaders of a round")
    example = {"leader_unit_id": "so-y-te", "deputy_unit_id": "ban-dan-toc", "reason": "Khối trưởng đã giải thể."}
    refusals = [
        errors.LeaderIsAlsoDeputy,
        errors.MemberElsewhere,
        errors.MemberHasNominations,
        errors.MembersSettled,
        errors.MembersUnchanged,
        errors.NotAMember,
        errors.ChangeGivesOwnRole,
        errors.UnitDissolved,
        errors.UnitMerged,
    ]

    def apply_change(self, case: BlocRound, act: Act, rulebook: Rulebook) -> Change[BlocRound]:
        return member_changes.change_members(case, self.to_bloc_year(case), self.unit_names or {})

    def to_bloc_year(self, case: BlocRound) -> BlocYear:
        unit_ids = tuple(dict.fromkeys(self.member_unit_ids or (unit_score.unit_id for unit_score in case.scores)))
        return BlocYear(
            bloc_id=case.bloc_id,
            year=case.year,
            leader_unit_id=self.leader_unit_id,
            deputy_unit_id=self.deputy_unit_id,
            member_unit_ids=unit_ids,
        )


class ExtendScoring(OnRound):
    """The leader gives more time for scores, with a reason."""

    until: datetime
    reason: Reason
    endpoint = Endpoint("/scoring-extension", "Extend scoring")
    example = {"until": "2023-12-15T17:00:00+07:00", "reason": "Chờ hai đơn vị"}
    refusals = [errors.DeadlineInPast, errors.DeadlineNotLater]

    def apply_change(self, case: BlocRound, act: Act, rulebook: Rulebook) -> Change[BlocRound]:
        check_deadline_extension(self.until, case.scores_due_at, act.at)
        return Change(replace(case, scores_due_at=self.until), {"until": self.until.isoformat()})


class ExtendBallot(OnRound):
    """The leader keeps the ballot open longer, with a reason."""

    until: datetime
    reason: Reason
    endpoint = Endpoint("/ballot-extension", "Extend the bloc's voting")
    example = {"until": "2023-12-15T17:00:00+07:00", "reason": "Chờ hai đơn vị"}
    refusals = [errors.BallotClosed, errors.DeadlineInPast, errors.DeadlineNotLater]

    def apply_change(self, case: BlocRound, act: Act, rulebook: Rulebook) -> Change[BlocRound]:
        check_deadline_extension(self.until, case.ballot_closes_at, act.at)
        return Change(replace(case, ballot_closes_at=self.until), {"until": self.until.isoformat()})


class TakeBackRoundAct(OnRound):
    """The leader or deputy undoes their last act, as long as nobody has acted since.

    Opening a ballot can be undone only if no paper was cast and no nomination was excluded from it,
    since an excluded nomination has ended.
    """

    remark: Remark = ""
    nominations: Annotated[tuple[Nomination, ...], LookedUp] = ()
    before: Annotated[BlocRound | None, LookedUp] = None
    """The round as it was before that act."""
    endpoint = Endpoint("/taking-back", "Undo the last step in a bloc's round", stage="adopted")
    example = {"remark": "Bấm nhầm."}
    refusals = [errors.ActedOnSince]

    def validate_and_apply(self, case: BlocRound, act: Act, rulebook: Rulebook) -> Step[BlocRound]:
        permission = self.require_permission(case, act.at)
        before = self.before
        if before is not None:
            # Never reuse a ballot number.
            before = replace(before, ballots_held=case.ballots_held)
        if round_ballot.has_last_act_excluded_nominations(case, self.nominations):
            raise errors.ActedOnSince()
        return undo_last_act(case, before, permission, act)
