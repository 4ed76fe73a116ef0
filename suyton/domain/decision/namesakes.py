"""Tell apart recipients of one decision who have the same name."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from suyton.domain.decision.decision import Recipient
from suyton.domain.names import canonicalize_name, strip_namesake_suffix
from suyton.domain.rules.terms import SubjectKind


@dataclass(frozen=True)
class Namesake:
    """What distinguishes a recipient from another one of the same name."""

    details: str
    """Post and unit, as printed."""
    subject_kind: SubjectKind
    place: int
    """Position, from 1, among the recipients of that kind in the granting decision."""


def find_namesake_places(printed: Sequence[Recipient], renamed: Iterable[Recipient] = ()) -> dict[str, int]:
    """Map the nomination of each namesake in ``printed`` to its place in the list of its kind.

    ``renamed`` are the same recipients after corrections, which can also make two names alike.
    """
    bearers: dict[str, set[str]] = defaultdict(set)
    for one in (*printed, *renamed):
        bearers[canonicalize_name(strip_namesake_suffix(one.honoured_name))].add(one.nomination_id)
    namesakes = {one for same in bearers.values() if len(same) > 1 for one in same}
    counted, places = Counter[SubjectKind](), {}
    for one in printed:
        counted[one.subject_kind] += 1
        if one.nomination_id in namesakes:
            places[one.nomination_id] = counted[one.subject_kind]
    return places


def describe_namesake(one: Recipient, place: int) -> Namesake | None:
    """Describe a recipient who has a namesake; a ``place`` of 0 means that there is none."""
    return Namesake(one.details, one.subject_kind, place) if place else None


def mark_namesakes(
    recipients: Iterable[Recipient], printed: Sequence[Recipient], renamed: Iterable[Recipient]
) -> tuple[Recipient, ...]:
    """Set the list position of each namesake among a correction's or cancellation's recipients."""
    places = find_namesake_places(printed, renamed)
    return tuple(replace(one, place=places.get(one.nomination_id, 0)) for one in recipients)
