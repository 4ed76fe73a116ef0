"""Annulling the entry of a decision on paper that was made on the wrong draft.

The decision becomes a draft again. This is not a cancellation (Law 06/2022/QH15 Art. 93), which is
a decision of its own and ends an award that was really granted.
"""

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from suyton.domain import errors
from suyton.domain.decision.issuing import with_signer
from suyton.domain.decision.procedure import ENDED_EARLY_STAGES
from suyton.domain.decision.state import AnnulledEntry, Decision, DecisionKind
from suyton.domain.nomination.list_acts import check_all_at_stage
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.nomination.time_limits import signing_deadline
from suyton.domain.rules.rulebook import Rulebook

STAGE_AFTER_ISSUE = {
    DecisionKind.GRANT: NominationStage.AWARDED,
    DecisionKind.FORWARD: NominationStage.FORWARDED,
    DecisionKind.CORRECT: NominationStage.AWARDED,
    DecisionKind.CANCEL: NominationStage.IN_RECOVERY,
}


def revert_entry_to_draft(issued: Decision, reason: str, at: datetime, rulebook: Rulebook) -> Decision:
    """Turn a decision entered from paper back into a draft, with a new signing deadline."""
    return replace(
        with_signer(issued, issued.draft_signer) if issued.draft_signer else issued,
        draft_signer=None,
        annulled_entries=(*issued.annulled_entries, AnnulledEntry(issued.number, reason, at)),
        annulment_request=None,
        recipients=tuple(replace(recipient, golden_number=0) for recipient in issued.recipients),
        due_at=signing_deadline(at, rulebook),
        is_on_paper=False,
        print_version=0,
        number="",
        numbers_before=(),
        capacity="",
        assignment_id="",
        dated_on=None,
        signed_at=None,
        issued_at=None,
        published_at=None,
        paper=None,
        issued_paper=None,
    )


def check_entry_annullable(issued: Decision, nominations: Iterable[Nomination], changes: Iterable[Decision]) -> None:
    """Check that a decision entered from paper can be annulled, because no later act depends on it.

    ``changes`` are the corrections and cancellations of ``issued`` or, if ``issued`` is itself one, of its grant.

    Raises:
        ChangedSinceEntry: a later decision, or a draft of one, concerns one of its recipients.
        NominationNotReady: a nomination is not at the stage to which the entry leads.
        NominationBuiltOnEntry: a complaint is open, a recovery has begun, or the dossier is
            destroyed.
    """
    recipient_ids = {recipient.nomination_id for recipient in issued.current_recipients}
    for change in changes:
        is_dropped = change.stage in ENDED_EARLY_STAGES
        is_later = change.issued_at is None or change.issued_at > issued.stage_since
        if (
            is_later
            and not is_dropped
            and recipient_ids & {recipient.nomination_id for recipient in change.current_recipients}
        ):
            raise errors.ChangedSinceEntry(title=change.number or change.title)

    original_decision_id = issued.refers_to or issued.id
    for nomination in nominations:
        check_all_at_stage([nomination], STAGE_AFTER_ISSUE[issued.kind])
        if nomination.decision_id != original_decision_id:  # a later decision has decided the nomination
            raise errors.ChangedSinceEntry(title=nomination.decision_number)
        recovery = nomination.recovery if issued.kind is DecisionKind.CANCEL else None
        has_recovered = recovery and (recovery.artefact_returned or recovery.money_returned_vnd)
        if has_recovered or nomination.open_complaint or nomination.destroyed_at:
            raise errors.NominationBuiltOnEntry(nomination=nomination.id)
