"""How pages name the recipients of a decision, so that namesakes cannot be mistaken."""

from api.pages.base.context import PageContext
from suyton.domain.decision.corrections import apply_later_decisions
from suyton.domain.decision.namesakes import find_namesake_positions
from suyton.domain.decision.state import Decision


def build_recipient_labels(ctx: PageContext, decision: Decision) -> dict[str, str]:
    """Map nomination ids to the current name, post and unit; add the position in the decision for namesakes."""
    current_recipients = apply_later_decisions(
        decision, ctx.queries_as_of_day.list_decision_changes(decision.id, ctx.visibility)
    ).current_recipients
    positions = find_namesake_positions(decision.current_recipients, current_recipients)

    labels = {}
    for recipient in (*decision.current_recipients, *current_recipients):
        label = str(recipient.line)
        position = recipient.place if decision.refers_to else positions.get(recipient.nomination_id, 0)
        if position:
            position_text = ctx.say("page.correction.place", kind=recipient.subject_kind, place=position)
            label += f" ({position_text})"
        labels[recipient.nomination_id] = label
    return labels
