"""SQL conditions that find signatures in the audit log by their signer, not by the entry's actor."""

from datetime import datetime

from sqlalchemy import JSON, ColumnElement, and_, case, func, or_, select, type_coerce
from sqlalchemy.orm import aliased

from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import DecisionRow
from suyton.domain.decision.recorded_signatures import (
    OFFICE_ENTRY_TAGS,
    PAPER_ENTRY_TAGS,
    SIGNATURE_TAGS,
    SIGNED_TAG,
    SUPERSEDING_TAGS,
)
from suyton.domain.working_days import to_local_date

_FACTS = type_coerce(EntryRow.facts, JSON)
_PRESENT_SIGNER = (
    select(type_coerce(DecisionRow.state, JSON)["signer_id"].as_string())
    .where(DecisionRow.id == func.substr(EntryRow.chain, len("decision:") + 1))
    .correlate(EntryRow)
    .scalar_subquery()
)

SIGNER_ID = case(
    (EntryRow.tag == SIGNED_TAG, EntryRow.account_id),
    (EntryRow.tag.in_(OFFICE_ENTRY_TAGS), func.coalesce(_FACTS["signer_id"].as_string(), _PRESENT_SIGNER)),
)
"""The signer's account id; for older office entries, which have only a name, the current signer's."""


def build_current_signature_filter() -> ColumnElement[bool]:
    """Build the condition for signature entries that were neither corrected nor annulled."""
    later_entry = aliased(EntryRow)
    superseding_entries = select(later_entry.id).where(
        later_entry.chain == EntryRow.chain,
        later_entry.sequence > EntryRow.sequence,
        later_entry.tag.in_(SUPERSEDING_TAGS),
    )
    return and_(EntryRow.tag.in_(SIGNATURE_TAGS), ~superseding_entries.exists())


def build_signing_period_filter(since: datetime | None, before: datetime | None) -> list[ColumnElement[bool]]:
    """Build SQL conditions for signatures in a period; one on paper counts on its date, not when entered."""
    is_on_paper = EntryRow.tag.in_(PAPER_ENTRY_TAGS)
    dated_on = _FACTS["dated_on"].as_string()
    conditions = []
    if since is not None:
        first_day = to_local_date(since).isoformat()
        conditions += [EntryRow.at >= since, or_(~is_on_paper, dated_on >= first_day)]
    if before is not None:
        day_after_period = to_local_date(before).isoformat()
        conditions.append(or_(EntryRow.at < before, and_(is_on_paper, dated_on < day_after_period)))
    return conditions
