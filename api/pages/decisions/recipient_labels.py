"""How pages name the recipients of a decision, so that namesakes cannot be mistaken."""

from api.pages.base.context import PageContext
from suyton.domain.decision.changes import apply_changes
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.namesakes import find_namesake_places


def label_recipients(ctx: PageContext, decision: Decision) -> dict[str, str]:
    """Label each recipient, by nomination: name, post and unit as corrected so far, and for a
    namesake the place in the list."""
    current = apply_changes(decision, ctx.records.changes_of(decision.id, ctx.visibility)).standing
    places = find_namesake_places(decision.standing, current)
    labels = {}
    for one in (*decision.standing, *current):
        label = ", ".join(filter(None, (one.honoured_name, one.details)))
        place = one.place if decision.refers_to else places.get(one.nomination_id, 0)
        if place:
            where = ctx.say("page.correction.place", kind=one.subject_kind, place=place)
            label += f" ({where})"
        labels[one.nomination_id] = label
    return labels
