"""How pages name the recipients of a decision, so that namesakes cannot be mistaken."""

from api.pages.base.context import PageContext
from suyton.domain.decision.changes import apply_later_decisions
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.namesakes import find_namesake_positions


def build_recipient_labels(ctx: PageContext, decision: Decision) -> dict[str, str]:
    """Map nomination ids to the current name, post and unit; add the position in the decision for namesakes."""
    current = apply_later_decisions(
        decision, ctx.queries_as_of_day.list_decision_changes(decision.id, ctx.visibility)
    ).standing
    positions = find_namesake_positions(decision.standing, current)
    labels = {}
    for one in (*decision.standing, *current):
        label = str(one.line)
        position = one.place if decision.refers_to else positions.get(one.nomination_id, 0)
        if position:
            where = ctx.say("page.correction.place", kind=one.subject_kind, place=position)
            label += f" ({where})"
        labels[one.nomination_id] = label
    return labels
