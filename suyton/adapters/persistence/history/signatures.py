"""SQL conditions that find signatures in the audit log by their signer, not by the entry's actor."""

from datetime import datetime

from sqlalchemy import JSON, ColumnElement, and_, case, func, or_, select, type_coerce
from sqlalchemy.orm import aliased

from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import DecisionRow
from suyton.domain.calendar import to_local_date
from suyton.domain.decision.signatures import (
    OFFICE_ENTRY_TAGS,
    PAPER_ENTRY_TAGS,
    SIGNATURE_TAGS,
    SIGNED_TAG,
    SUPERSEDING_TAGS,
)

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
    later = aliased(EntryRow)
    superseding = select(later.id).where(
        later.chain == EntryRow.chain, later.sequence > EntryRow.sequence, later.tag.in_(SUPERSEDING_TAGS)
    )
    return and_(EntryRow.tag.in_(SIGNATURE_TAGS), ~superseding.exists())


def build_signing_period_filter(since: datetime | None, before: datetime | None) -> list[ColumnElement[bool]]:
    """Build SQL conditions for signatures in a period; one on paper counts on its date, not when entered."""
    on_paper = EntryRow.tag.in_(PAPER_ENTRY_TAGS)
    dated_on = _FACTS["dated_on"].as_string()
    conditions = []
    if since is not None:
        first = to_local_date(since).isoformat()
        conditions += [EntryRow.at >= since, or_(~on_paper, dated_on >= first)]
    if before is not None:
        following = to_local_date(before).isoformat()
        conditions.append(or_(EntryRow.at < before, and_(on_paper, dated_on < following)))
    return conditions
