"""Redact an issued decision for accounts outside the province's central offices.

They see what the paper says. Who was struck from the draft and why, and why an entry was corrected
or annulled, are internal.
"""

from dataclasses import replace

from suyton.domain.audit import SealedEntry
from suyton.domain.decision.draft_review import DraftReview
from suyton.domain.decision.procedure import CLEARED, RENUMBERED
from suyton.domain.decision.recorded_signatures import SIGNATURE_TAGS
from suyton.domain.decision.state import Decision

_TAGS_WITH_PUBLIC_FACTS = frozenset({*SIGNATURE_TAGS, RENUMBERED, "clerk:decision:numbered", "clerk:decision:issued"})
"""Tags of audit entries whose facts are on the paper. The facts of other entries are hidden."""


def redact_decision(decision: Decision) -> Decision:
    """Return the decision without struck names, annulments, its review and internal reasons."""
    return replace(
        decision,
        recipients=decision.current_recipients,
        reason="",
        earlier_draft_id="",
        annulment_request=None,
        annulled_entries=(),
        review=DraftReview(),
    )


def redact_decision_entry(sealed_entry: SealedEntry) -> SealedEntry:
    """Reduce an audit entry of a decision to what was done, when and by whom; a reviewer stays unnamed."""
    entry = replace(sealed_entry.entry, reason="", attachments=())
    if entry.tag not in _TAGS_WITH_PUBLIC_FACTS:
        # The key of an entry that strikes a name contains the nomination's id.
        entry = replace(entry, facts={}, key="")
    if entry.tag == CLEARED:
        entry = replace(entry, account_id="", account_name="", scope_id="", on_behalf_of="")
    if entry == sealed_entry.entry:
        return sealed_entry
    return replace(sealed_entry, entry=replace(entry, salt=""), is_outline=True)
