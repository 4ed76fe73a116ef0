"""Reads the changes to allowances, so that an increase also applies to cases that were opened before it."""

from collections.abc import Mapping
from datetime import datetime
from functools import cache

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.organisation.rulebooks import find_archived_rulebook
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.rules import RulebookRow
from suyton.domain.nomination.allowance_use import AllowanceClaim
from suyton.domain.rules.allowance import Allowance, parse_joined_terms
from suyton.domain.rules.pack_display import extract_pack_name, is_edition_of_files
from suyton.domain.rules.province_rules import ALLOWANCE_RULE

_Changes = list[tuple[datetime, Mapping[str, str]]]
"""When an allowance got which terms, newest first. It has none after it was removed."""


class AllowanceChanges:
    """Reads each allowance's changes once within a transaction."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._list_page_changes = cache(self._read_page_changes)
        self._list_file_changes = cache(self._read_file_changes)

    def apply_raise(self, allowance: Allowance, claim: AllowanceClaim) -> Allowance:
        """Return the allowance with any increase in force now or, for an ended case, at the time that it ended."""

        def find_terms(changes: _Changes) -> Mapping[str, str]:
            return next((terms for changed_at, terms in changes if claim.is_open_at(changed_at)), {})

        if terms := find_terms(self._list_page_changes(claim.province_id, allowance.award_id, allowance.id)):
            return allowance.raise_to(terms)

        # Only files archived after the proposal count. A restored rules file is not archived again, so the newest
        # archived file may already have been replaced when the case was proposed.
        file_changes = self._list_file_changes(extract_pack_name(claim.pack_id), allowance.award_id, allowance.id)
        later_changes = [
            (changed_at, terms)
            for changed_at, terms in file_changes
            if claim.proposed_at and claim.proposed_at < changed_at
        ]
        return allowance.raise_to(find_terms(later_changes))

    def _read_page_changes(self, province_id: str, award_id: str, allowance_id: str) -> _Changes:
        query = select(EntryRow.at, EntryRow.facts).where(
            EntryRow.chain == f"province:{province_id}",
            EntryRow.facts["own_rule"].as_string() == f"{ALLOWANCE_RULE}.{allowance_id}",
            EntryRow.facts["award"].as_string() == award_id,
        )
        entries = self._session.execute(query.order_by(EntryRow.sequence.desc()))
        return [(at, parse_joined_terms(details.get("own_value", ""))) for at, details in entries]

    def _read_file_changes(self, pack_name: str, award_id: str, allowance_id: str) -> _Changes:
        """List when each edition of the rules files was archived, with its terms for this allowance, newest first."""
        query = select(RulebookRow.archived_at, RulebookRow.edition, RulebookRow.sha256)
        changes: _Changes = []
        for archived_at, edition_id, sha256 in self._session.execute(
            query.order_by(RulebookRow.archived_at.desc())
        ).all():
            if extract_pack_name(edition_id) == pack_name and is_edition_of_files(edition_id):
                rulebook = find_archived_rulebook(self._session, edition_id, sha256)
                award_rules = rulebook.only([award_id]).awards if rulebook else ()
                matching_terms = (
                    allowance.format_terms()
                    for award_rule in award_rules
                    for allowance in award_rule.list_allowances()
                    if allowance.id == allowance_id
                )
                changes.append((archived_at, next(matching_terms, {})))
        return changes
