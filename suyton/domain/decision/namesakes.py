"""Tell apart recipients of one decision who have the same name."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from suyton.domain.decision.state import Recipient
from suyton.domain.names import canonicalize_name, strip_namesake_suffix
from suyton.domain.rules.award_rules import SubjectKind


@dataclass(frozen=True)
class Namesake:
    """The details that distinguish a recipient from another of the same name."""

    details: str
    """Post and unit, as printed."""
    subject_kind: SubjectKind
    place: int
    """Position, from 1, among the recipients of that kind in the granting decision."""


def find_namesake_positions(printed: Sequence[Recipient], renamed: Iterable[Recipient] = ()) -> dict[str, int]:
    """Map the nomination id of each recipient who shares a name to their position on the printed decision.

    Positions count from 1 among recipients of the same kind. ``renamed`` are the same recipients after corrections,
    since a correction can also make two names equal.
    """
    ids_by_name: dict[str, set[str]] = defaultdict(set)
    for recipient in (*printed, *renamed):
        ids_by_name[canonicalize_name(strip_namesake_suffix(recipient.honoured_name))].add(recipient.nomination_id)

    namesake_ids: set[str] = set()
    for nomination_ids in ids_by_name.values():
        if len(nomination_ids) > 1:
            namesake_ids |= nomination_ids

    counts_by_kind = Counter[SubjectKind]()
    positions = {}
    for recipient in printed:
        counts_by_kind[recipient.subject_kind] += 1
        if recipient.nomination_id in namesake_ids:
            positions[recipient.nomination_id] = counts_by_kind[recipient.subject_kind]
    return positions


def describe_namesake(recipient: Recipient, position: int) -> Namesake | None:
    """Return the details that distinguish a recipient from a namesake; None if ``position`` is 0."""
    return Namesake(recipient.details, recipient.subject_kind, position) if position else None


def with_namesake_positions(
    recipients: Iterable[Recipient], printed: Sequence[Recipient], renamed: Iterable[Recipient]
) -> tuple[Recipient, ...]:
    positions = find_namesake_positions(printed, renamed)
    return tuple(replace(recipient, place=positions.get(recipient.nomination_id, 0)) for recipient in recipients)
