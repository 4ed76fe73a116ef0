"""SQL conditions for the cases and audit entries of an award year."""

from datetime import datetime

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    SQLColumnExpression,
    Text,
    and_,
    exists,
    false,
    func,
    literal_column,
    or_,
    select,
    union,
)

from suyton.adapters.persistence.decisions.queries import build_decision_year_condition
from suyton.adapters.persistence.history.entry_visibility import CASE_CHAIN, CASE_TYPE
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.ballots import BallotRow
from suyton.adapters.persistence.tables.cases import CaseRow, DecisionRow, NominationRow, RoundRow, SittingRow
from suyton.domain.waits.derivation import CASE_TYPES_WITH_WAITS
from suyton.domain.waits.recorded_tasks import build_task_chain
from suyton.domain.working_days import HANOI

_year_in_chain = literal_column(
    "(CASE WHEN audit_entries.noun IN ('nomination', 'casework', 'round')"
    " THEN substr(audit_entries.chain, length(audit_entries.noun) + 2, 4) ELSE '' END)",
    Text,
)
"""The award year with which a case's id begins, if any. The index of migration 0056 needs exactly this expression."""
_CASE_TYPES_OF_A_YEAR = (*CASE_TYPES_WITH_WAITS, "ballot")


def match_award_year(table: type[CaseRow], year: int) -> ColumnElement[bool]:
    if table is DecisionRow:
        return build_decision_year_condition(year)
    if table is not SittingRow:
        return NominationRow.year == year if table is NominationRow else RoundRow.year == year

    # A cancelled sitting has lost its nominations, and an emptied one its agenda too. An id begins with its year.
    had_sitting = NominationRow.sitting_id > ""  # tells the planner that the index is worth using
    has_nomination = exists().where(had_sitting, NominationRow.sitting_id == SittingRow.id, NominationRow.year == year)
    first_item_id = SittingRow.state["agenda", 0, "nomination_id"].as_string()
    meets_at = SittingRow.state["meets_at"].as_string()
    may_be_of_year = SittingRow.meets_at >= datetime(year - 1, 1, 1, tzinfo=HANOI)  # saves reading older states
    return may_be_of_year & (has_nomination | func.coalesce(first_item_id, meets_at).startswith(str(year)))


def list_award_year_conditions(year: int, *, with_unrelated: bool) -> list[ColumnElement[bool]]:
    """Build two alternative conditions that select the audit entries of an award year.

    The first matches the year's nominations and rounds. The second matches its ballots, sittings and decisions,
    and the task chains of all these. ``with_unrelated`` adds the entries of no such case that are dated in that year.
    """
    is_unrelated_in_year = _is_dated_in(year) & CASE_TYPE.not_in(_CASE_TYPES_OF_A_YEAR)
    belongs_to_year = or_(
        EntryRow.chain.startswith(f"ballot:{year}."),
        EntryRow.chain.startswith(build_task_chain(f"nomination:{year}.")),
        EntryRow.chain.startswith(build_task_chain(f"round:{year}.")),
        CASE_CHAIN.in_(_select_council_and_decision_chains(year)),
        is_unrelated_in_year if with_unrelated else false(),
    )
    return [_year_in_chain == str(year), and_(_year_in_chain == "", belongs_to_year)]


def match_chain_of_award_year(chain: SQLColumnExpression[str], year: int) -> ColumnElement[bool]:
    """Match the chains of an award year's cases, and any unrelated chain that has an entry of that year."""
    is_unrelated = ~or_(*(chain.startswith(f"{case_type}:") for case_type in _CASE_TYPES_OF_A_YEAR))
    return or_(
        *(chain.startswith(f"{case_type}:{year}.") for case_type in ("nomination", "round", "ballot")),
        chain.in_(_select_council_and_decision_chains(year)),
        is_unrelated
        & select(EntryRow.id)
        .where(EntryRow.chain == chain, _is_dated_in(year))
        .limit(1)
        .scalar_subquery()
        .is_not(None),
    )


def _select_council_and_decision_chains(year: int) -> CompoundSelect[str]:
    sitting_chains = select("sitting:" + SittingRow.id).where(match_award_year(SittingRow, year)).correlate(None)
    return union(
        sitting_chains,
        select("ballot:" + BallotRow.id).where(BallotRow.owner.in_(sitting_chains)),
        select("decision:" + DecisionRow.id).where(match_award_year(DecisionRow, year)).correlate(None),
    )


def _is_dated_in(year: int) -> ColumnElement[bool]:
    return (EntryRow.at >= datetime(year, 1, 1, tzinfo=HANOI)) & (EntryRow.at < datetime(year + 1, 1, 1, tzinfo=HANOI))
