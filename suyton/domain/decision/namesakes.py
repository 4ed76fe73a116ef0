"""Tell apart recipients of one decision who have the same name."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from suyton.domain.decision.decision import Recipient
from suyton.domain.names import canonicalize_name, strip_namesake_suffix
from suyton.domain.rules.terms import SubjectKind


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
    bearers: dict[str, set[str]] = defaultdict(set)
    for one in (*printed, *renamed):
        bearers[canonicalize_name(strip_namesake_suffix(one.honoured_name))].add(one.nomination_id)
    namesakes = {one for same in bearers.values() if len(same) > 1 for one in same}
    counted = Counter[SubjectKind]()
    positions = {}
    for one in printed:
        counted[one.subject_kind] += 1
        if one.nomination_id in namesakes:
            positions[one.nomination_id] = counted[one.subject_kind]
    return positions


def describe_namesake(recipient: Recipient, position: int) -> Namesake | None:
    """Return the details that distinguish a recipient from a namesake; None if ``position`` is 0."""
    return Namesake(recipient.details, recipient.subject_kind, position) if position else None


def with_namesake_positions(
    recipients: Iterable[Recipient], printed: Sequence[Recipient], renamed: Iterable[Recipient]
) -> tuple[Recipient, ...]:
    positions = find_namesake_positions(printed, renamed)
    return tuple(replace(one, place=positions.get(one.nomination_id, 0)) for one in recipients)
