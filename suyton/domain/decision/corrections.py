"""Apply later corrections and cancellations to an issued decision."""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace
from functools import reduce

from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import NO_CORRECTIONS, CorrectedDetails, Decision, DecisionKind, Recipient
from suyton.domain.rules.award_rules import SubjectKind


def apply_later_decisions(decision: Decision, later_decisions: Iterable[Decision]) -> Decision:
    """Apply the issued corrections and cancellations in order; recipients keep their golden-book numbers."""
    corrections_by_id: dict[str, list[Recipient]] = defaultdict(list)
    cancelled_ids: set[str] = set()
    for later_decision in sorted(later_decisions, key=lambda later_decision: later_decision.stage_since):
        if later_decision.stage is DecisionStage.ISSUED:
            for recipient in later_decision.current_recipients:
                if later_decision.kind is DecisionKind.CANCEL:
                    cancelled_ids.add(recipient.nomination_id)
                else:
                    corrections_by_id[recipient.nomination_id].append(recipient)

    def number_and_correct_recipient(position: int, recipient: Recipient) -> Recipient:
        recipient = replace(recipient, golden_number=recipient.golden_number or position)
        return reduce(correct_recipient, corrections_by_id[recipient.nomination_id], recipient)

    recipients = [
        number_and_correct_recipient(position, recipient)
        for position, recipient in enumerate(decision.current_recipients, 1)
    ]
    cancelled_vnd = sum(recipient.prize_vnd for recipient in recipients if recipient.nomination_id in cancelled_ids)
    return replace(
        decision,
        recipients=tuple(recipient for recipient in recipients if recipient.nomination_id not in cancelled_ids),
        total_vnd=decision.total_vnd - cancelled_vnd,
    )


def correct_recipient(recipient: Recipient, correction: Recipient) -> Recipient:
    """Apply a correction to its recipient, who gets exactly the line that the correction printed."""
    after = apply_corrected_details(recipient, correction.corrected_name, correction.corrected)
    return replace(after, printed_line=correction.corrected_line or after.printed_line)


def apply_corrected_details(
    recipient: Recipient, corrected_name: str, corrected_details: CorrectedDetails
) -> Recipient:
    """Return the recipient with a corrected name and details, and with the printed line updated to match."""
    is_unit_itself = not recipient.name
    after = recipient
    if corrected_name:
        after = replace(after, unit_name=corrected_name) if is_unit_itself else replace(after, name=corrected_name)
        after = replace(after, particulars=replace(after.particulars, name_prefix=""))
    if corrected_details.unit and not is_unit_itself:
        after = replace(after, unit_name=corrected_details.unit)
    if corrected_details.changes_post:
        after = replace(after, particulars=replace(after.particulars, post=corrected_details.post))
    if corrected_details.changes_workplace and not is_unit_itself:
        after = replace(after, particulars=replace(after.particulars, address=corrected_details.workplace))
    if corrected_details.changes_printed_details:
        after = replace(
            after, particulars=replace(after.particulars, printed_details=corrected_details.printed_details)
        )

    if after != recipient:
        after = _with_corrected_line(after, recipient, corrected_details)
    return replace(after, merit=corrected_details.merit or recipient.merit)


def _with_corrected_line(after: Recipient, before: Recipient, corrected_details: CorrectedDetails) -> Recipient:
    # A new name or post must not bring in a unit that the decision did not print.
    may_add_unit = corrected_details.changes_workplace or corrected_details.changes_printed_details
    after = after.with_updated_line(omits_unit=not (may_add_unit or before.line.mentions_proposer(before.unit_name)))

    # A person's name says nothing of the words after it, which older decisions store in another form.
    changes_only_name = (after.particulars, after.unit_name) == (before.particulars, before.unit_name)
    if after.printed_line and changes_only_name and after.subject_kind is SubjectKind.INDIVIDUAL:
        return replace(after, printed_line=replace(after.printed_line, details=before.details))
    return after


def describe_correction(recipient: Recipient) -> str:
    """Return the words that a correction gives its recipient; "" for a recipient of any other decision."""
    if not recipient.corrected_name and recipient.corrected == NO_CORRECTIONS:
        return ""

    # A correction's recipient has both the old details and the new ones.
    corrected_recipient = correct_recipient(recipient, recipient)
    sentences = [str(corrected_recipient.line)]
    if recipient.corrected.unit and not corrected_recipient.line.mentions_proposer(corrected_recipient.unit_name):
        sentences.append(f"Đơn vị đề nghị: {corrected_recipient.unit_name}")
    if recipient.corrected.merit:
        sentences.append(f"Thành tích: {corrected_recipient.merit}")
    return ". ".join(sentences)


def prints_same_words_twice(recipient: Recipient) -> bool:
    """Return whether a correction replaces its recipient's printed words with the same ones."""
    if not describe_correction(recipient):  # it is no correction
        return False
    after = correct_recipient(recipient, recipient)
    return (str(after.line), after.unit_name, after.merit) == (
        str(recipient.line),
        recipient.unit_name,
        recipient.merit,
    )
