"""SQL conditions for the audit entries that a reader may see."""

from collections.abc import Collection

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Text,
    and_,
    case,
    cast,
    func,
    literal,
    or_,
    select,
    true,
    tuple_,
    union,
)
from sqlalchemy.orm import aliased

from suyton.adapters.persistence.queries.visibility import (
    Visibility,
    select_visible_account_ids,
    select_visible_bloc_ids,
)
from suyton.adapters.persistence.tables import STATE_ROWS
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.ballots import BallotRow
from suyton.adapters.persistence.tables.cases import DecisionRow, SittingRow
from suyton.adapters.persistence.tables.organisation import AssignmentRow, ProvinceRow
from suyton.adapters.persistence.tables.signing import CertificateRow
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.round.state import split_round_id
from suyton.domain.waits.derivation import CASE_TYPES_WITH_WAITS
from suyton.domain.waits.recorded_tasks import TASK_CHAIN_PREFIX, TASK_CHAIN_TYPE

IS_ON_TASK_CHAIN = EntryRow.case_type == TASK_CHAIN_TYPE
CASE_CHAIN = case((IS_ON_TASK_CHAIN, func.substr(EntryRow.chain, len(TASK_CHAIN_PREFIX) + 1)), else_=EntryRow.chain)
"""The case of an entry, also of one on a task chain."""
CASE_TYPE = case(
    (~IS_ON_TASK_CHAIN, EntryRow.case_type),
    *(
        (EntryRow.chain.startswith(f"{TASK_CHAIN_PREFIX}{case_type}:"), case_type)
        for case_type in CASE_TYPES_WITH_WAITS
    ),
)
CASE_ID = func.substr(CASE_CHAIN, func.length(CASE_TYPE) + 2)


def build_unredacted_condition(visibility: Visibility) -> ColumnElement[bool]:
    """Build the condition for audit entries that the reader sees unredacted."""
    return true() if visibility.reads_everything else EntryRow.unit_id.in_(visibility.unit_ids)


def build_visible_entry_condition(visibility: Visibility, *, include_issued: bool) -> ColumnElement[bool]:
    """Build the reader's visibility condition; ``include_issued`` adds issued decisions, which all may see."""
    issued_chains_query = select(literal("decision:").concat(DecisionRow.id)).where(
        DecisionRow.stage == DecisionStage.ISSUED
    )
    return or_(
        EntryRow.unit_id.in_(visibility.unit_ids),
        *([_build_round_entry_condition(visibility.round_ids)] if visibility.round_ids else []),
        *([_build_provincial_entry_filter(visibility)] if visibility.province_ids else []),
        *([EntryRow.chain.in_(issued_chains_query)] if include_issued else []),
    )


def _build_round_entry_condition(round_ids: Collection[str]) -> ColumnElement[bool]:
    """Match entries of these rounds and their blocs. A round's case and ballot ids begin with its year."""
    bloc_years = [split_round_id(round_id) for round_id in round_ids]
    entry_year = cast(func.substr(CASE_ID, 1, 4), Text)
    is_of_round = tuple_(entry_year, EntryRow.bloc_id).in_([(str(year), bloc_id) for year, bloc_id in bloc_years])
    return and_(
        EntryRow.bloc_id.in_({bloc_id for _, bloc_id in bloc_years}), or_(EntryRow.case_type == "bloc", is_of_round)
    )


def _build_provincial_entry_filter(visibility: Visibility) -> ColumnElement[bool]:
    """Build the condition for the provincial-level and bloc entries of the reader's provinces."""
    return or_(
        EntryRow.bloc_id.in_(select_visible_bloc_ids(visibility)),
        EntryRow.unit_id.in_(visibility.province_ids),
        EntryRow.chain.in_(select_provincial_chains(visibility)),
    )


def select_provincial_chains(visibility: Visibility) -> CompoundSelect[tuple[str]]:
    """Select the ids of the audit chains of the reader's provinces that belong to no unit or bloc."""
    tables_by_type = STATE_ROWS | {"assignment": AssignmentRow}
    standing_body_ids_query = select(ProvinceRow.standing_body_id).where(ProvinceRow.id.in_(visibility.province_ids))
    entry_table = aliased(EntryRow)
    account_entry_conditions = entry_table.case_type == "account", entry_table.scope_id.in_(visibility.province_ids)
    chain_queries = [
        select(literal(f"{case_type}:").concat(table.id)).where(table.province_id.in_(visibility.province_ids))
        for case_type, table in tables_by_type.items()
        if case_type not in {"nomination", "round"}
    ]
    task_chain_queries = [
        select(literal(f"{TASK_CHAIN_PREFIX}{case_type}:").concat(table.id)).where(
            table.province_id.in_(visibility.province_ids)
        )
        for case_type, table in (("sitting", SittingRow), ("decision", DecisionRow))
    ]
    certificate_chains = select(literal("certificate:").concat(CertificateRow.fingerprint))
    council_ballot_chains = select(literal("ballot:").concat(BallotRow.id)).join(
        SittingRow, BallotRow.owner == literal("sitting:").concat(SittingRow.id)
    )

    return union(
        *chain_queries,
        *task_chain_queries,
        certificate_chains.where(CertificateRow.province_id.in_(visibility.province_ids)),
        council_ballot_chains.where(SittingRow.province_id.in_(visibility.province_ids)),
        select(literal("province:").concat(ProvinceRow.id)).where(ProvinceRow.id.in_(visibility.province_ids)),
        select(literal("account:").concat(select_visible_account_ids(visibility).subquery().c.account_id)),
        select(entry_table.chain).where(*account_entry_conditions),
        select(entry_table.chain).where(
            entry_table.case_type == "casework", entry_table.scope_id.in_(standing_body_ids_query)
        ),
    )
