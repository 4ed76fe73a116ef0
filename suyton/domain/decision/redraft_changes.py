"""How a new draft differs from the drafts of its names that came back."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from suyton.domain.decision.corrections import describe_correction
from suyton.domain.decision.state import Decision, Recipient


@dataclass(frozen=True)
class RedraftChange:
    earlier_draft_id: str
    kind: str
    """``left``, ``joined`` or ``reworded``."""
    names: tuple[str, ...]


def list_redraft_changes(draft: Decision, earlier_drafts: Collection[Decision]) -> Iterator[RedraftChange]:
    """Yield who has left, who has joined, and whose words have changed. A name that is struck later changes none."""
    recipients_by_id = {recipient.nomination_id: recipient for recipient in draft.recipients}
    joined_by_id = dict(recipients_by_id)

    for earlier_draft in earlier_drafts:
        left_names = []
        reworded_names = []
        for earlier in earlier_draft.current_recipients:
            joined_by_id.pop(earlier.nomination_id, None)
            recipient = recipients_by_id.get(earlier.nomination_id)
            if recipient is None:
                left_names.append(earlier.honoured_name)
            elif _list_words(recipient) != _list_words(earlier):
                reworded_names.append(recipient.honoured_name)
        if left_names:
            yield RedraftChange(earlier_draft.id, "left", tuple(left_names))
        if reworded_names:
            yield RedraftChange(earlier_draft.id, "reworded", tuple(reworded_names))

    if earlier_drafts and joined_by_id:
        joined_names = tuple(recipient.honoured_name for recipient in joined_by_id.values())
        yield RedraftChange(next(iter(earlier_drafts)).id, "joined", joined_names)


def _list_words(recipient: Recipient) -> list[str]:
    return [str(recipient.line), describe_correction(recipient), recipient.merit]
