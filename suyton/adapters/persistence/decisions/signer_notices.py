"""Notices about what the office enters in a signer's name, written in the act's transaction."""

from collections.abc import Iterator

from suyton.domain.decision.procedure import (
    ANNULMENT_DECLINED,
    ANNULMENT_REQUESTED,
    ENTRY_ANNULLED,
    ENTRY_CORRECTED,
    ISSUED_ON_PAPER,
    SIGNED_FILE_HANDED_IN,
)
from suyton.domain.decision.state import Decision
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import Role
from suyton.ports import Notice

_SIGNER_NOTICE_CODES = {
    ISSUED_ON_PAPER: "entered_in_your_name",
    ENTRY_CORRECTED: "entry_in_your_name_corrected",
    SIGNED_FILE_HANDED_IN: "signed_file_handed_in",
    ANNULMENT_REQUESTED: "annulment_requested",
    ANNULMENT_DECLINED: "annulment_declined",
    ENTRY_ANNULLED: "entry_annulled",
}
_CLERK_NOTICE_TAGS = frozenset({ANNULMENT_DECLINED, ENTRY_ANNULLED})


def build_signer_notices(before: Decision, step: Step[Decision]) -> Iterator[Notice]:
    """Yield the notices of a step on a decision, to its signer and to whoever else must know."""
    after = step.state
    entry = step.entry
    if entry.tag not in _SIGNER_NOTICE_CODES:
        return

    decision = before if entry.tag == ENTRY_ANNULLED else after
    params = {
        "title": decision.title,
        "number": decision.number,
        "dated_on": decision.dated_on.isoformat() if decision.dated_on else "",
        "signer": decision.signer_name,
        "by": entry.account_name,
        "reason": entry.reason,
    }

    def build_notice(code: str, role: Role, scope_id: str, account_id: str = "") -> Notice:
        key = f"{after.chain}:{after.revision}:{code}:{role}:{account_id or scope_id}"
        return Notice(
            key=key,
            role=role,
            scope_id=scope_id,
            subject=after.chain,
            code=code,
            at=entry.at,
            account_id=account_id,
            facts=params,
        )

    code = _SIGNER_NOTICE_CODES[entry.tag]
    province_id = after.province_id
    if after.signer_id != entry.account_id:
        yield build_notice(code, after.signer_role, province_id, after.signer_id)
    if before.signer_id not in {after.signer_id, entry.account_id}:
        former_signer_code = code if entry.tag == ENTRY_ANNULLED else "other_signer_entered"
        yield build_notice(former_signer_code, before.signer_role, province_id, before.signer_id)
    if entry.tag in _CLERK_NOTICE_TAGS and entry.role != Role.RECORDS_CLERK:
        yield build_notice(code, Role.RECORDS_CLERK, province_id)
    if entry.tag == ENTRY_ANNULLED:
        yield build_notice(code, Role.STANDING_OFFICER, after.standing_body_id)
