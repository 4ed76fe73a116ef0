"""How a new draft differs from the drafts of its names that came back."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from operator import attrgetter

from suyton.domain.decision.corrections import describe_correction
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, DecisionKind, Recipient


@dataclass(frozen=True)
class RedraftChange:
    kind: str
    """``left``, ``joined`` or ``reworded``."""
    names: tuple[str, ...]


def find_replaced_draft_id(kind: DecisionKind, grant_changes: Iterable[Decision]) -> str:
    """Return the id of the grant's last amendment of this kind if that waits to be drafted again, or else ""."""
    changes = [change for change in grant_changes if change.kind is kind and not change.is_taken_back]
    return changes[-1].id if changes and changes[-1].is_to_be_redrafted else ""


def choose_earlier_drafts(draft: Decision, last_ids: Collection[str], drafts: Iterable[Decision]) -> list[Decision]:
    """Choose the drafts to compare with: those that last had its names, and the last one that was not withdrawn.

    ``drafts`` are all that have had its names, and the one that it replaces.
    """
    ended_drafts = [
        other for other in drafts if other.stage is DecisionStage.SENT_BACK and other.province_id == draft.province_id
    ]
    ended_drafts.sort(key=attrgetter("stage_since", "id"))
    returned_ids = [other.id for other in ended_drafts if not other.is_taken_back]
    return [other for other in ended_drafts if other.id in {*last_ids, draft.earlier_draft_id, *returned_ids[-1:]}]


def list_redraft_changes(draft: Decision, earlier_draft: Decision) -> Iterator[RedraftChange]:
    """Yield who has left, who has joined, and whose words have changed. A name that is struck later changes none."""
    recipients_by_id = {recipient.nomination_id: recipient for recipient in draft.recipients}
    names_by_kind: dict[str, list[str]] = {"left": [], "joined": [], "reworded": []}
    for earlier in earlier_draft.current_recipients:
        recipient = recipients_by_id.pop(earlier.nomination_id, None)
        if recipient is None:
            names_by_kind["left"].append(earlier.honoured_name)
        elif _list_words(recipient) != _list_words(earlier):
            names_by_kind["reworded"].append(recipient.honoured_name)
    names_by_kind["joined"] = [recipient.honoured_name for recipient in recipients_by_id.values()]

    for kind, names in names_by_kind.items():
        if names:
            yield RedraftChange(kind, tuple(names))


def _list_words(recipient: Recipient) -> list[str]:
    return [str(recipient.line), describe_correction(recipient), recipient.merit]
