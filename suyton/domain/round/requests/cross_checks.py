"""The acts that assign cross-checks, or dispute one."""

from dataclasses import replace

from suyton.domain import errors
from suyton.domain.endpoint_declaration import Endpoint
from suyton.domain.procedure import Act, Change, Scopes
from suyton.domain.request import Reason
from suyton.domain.round import score_table
from suyton.domain.round.requests.base import OnRound
from suyton.domain.round.score_table import Check
from suyton.domain.round.state import BlocRound, build_role_scopes, with_unit_scores
from suyton.domain.rules.rulebook import Rulebook


class AssignChecks(OnRound):
    """The leader assigns all cross-checks afresh. A unit that is left out may be checked by any other.

    If a checker is merged or dissolved, its task goes to the member that stands before the checked unit in `scores`.
    """

    checks: tuple[Check, ...]
    endpoint = Endpoint("/checks", "Assign cross-checks")
    example = {"checks": [{"unit_id": "ban-dan-toc", "by_unit_id": "so-y-te"}]}
    refusals = [errors.OwnScore, errors.NotAMember]

    def apply_change(self, case: BlocRound, act: Act, rulebook: Rulebook) -> Change[BlocRound]:
        checkers_by_unit_id = {check.unit_id: check.by_unit_id for check in self.checks}
        for unit_id, by_unit_id in checkers_by_unit_id.items():
            unit_score = case.get_unit_score(unit_id)
            if case.get_unit_score(by_unit_id) == unit_score:
                raise errors.OwnScore(unit=unit_score.unit_name)

        unit_scores = (
            replace(unit_score, checker=checkers_by_unit_id.get(unit_score.unit_id, "")) for unit_score in case.scores
        )
        details = {f"{unit_id}:checker": by_unit_id for unit_id, by_unit_id in checkers_by_unit_id.items()}
        return Change(replace(case, scores=tuple(unit_scores)), details)


def suggest_cross_checkers(round_: BlocRound) -> tuple[Check, ...]:
    """Return the current cross-check assignments or, if there are none, assign each unit to check the next unit."""
    current_checks = tuple(
        Check(unit_score.unit_id, round_.find_checker_id(unit_score) or "") for unit_score in round_.competitors
    )
    if any(check.by_unit_id for check in current_checks):
        return current_checks

    unit_ids = [unit_score.unit_id for unit_score in round_.voters]
    checks_of_ended_units = (check for check in current_checks if check.unit_id not in unit_ids)
    return (*map(Check, unit_ids[1:] + unit_ids[:1], unit_ids), *checks_of_ended_units)


class DisputeCheck(OnRound):
    """A unit disputes its cross-check before the conference. Both scores stay until adoption.

    A new dispute of the same criterion replaces the earlier one.
    """

    unit_id: str
    reason: Reason
    criterion: str = ""
    """The code of the disputed criterion; empty for the whole cross-check."""
    endpoint = Endpoint("/disputes", "Answer a cross-check")
    example = {"unit_id": "ban-dan-toc", "criterion": "",
               "reason": "Báo cáo đã gửi đúng hạn, ngày 15/6."}  # fmt: skip
    refusals = [errors.NotAMember, errors.NothingToDispute]

    def get_role_scopes(self, case: BlocRound) -> Scopes:
        return build_role_scopes(case, self.unit_id)

    def apply_change(self, case: BlocRound, act: Act, rulebook: Rulebook) -> Change[BlocRound]:
        """Record a unit's dispute of a cross-check that changed its points, replacing one on the same criterion."""
        unit_score = case.get_unit_score(self.unit_id)
        disputable_codes = {
            "",
            *(criterion.code for criterion in score_table.list_cross_check_changes(case.table, unit_score)),
        }
        if not unit_score.is_checked_otherwise or self.criterion not in disputable_codes:
            raise errors.NothingToDispute(unit=unit_score.unit_name)
        other_disputes = (dispute for dispute in unit_score.disputes if dispute.criterion != self.criterion)
        disputed_score = replace(
            unit_score, disputes=(*other_disputes, score_table.Dispute(self.criterion, self.reason))
        )
        return Change(with_unit_scores(case, disputed_score), {"unit": self.unit_id})
