"""Tell apart people who have the same name, wherever they are listed together."""

from collections import Counter
from collections.abc import Mapping, Sequence

from suyton.domain.names import canonicalize_name


def group_namesakes(names: Mapping[str, str]) -> list[list[str]]:
    """Group the ids of people who share a name. Ids with a unique name are left out."""
    groups: dict[str, list[str]] = {}
    for person_id, name in names.items():
        groups.setdefault(canonicalize_name(name), []).append(person_id)
    return [ids for ids in groups.values() if len(ids) > 1]


def tell_namesakes_apart(names: Mapping[str, str], details: Mapping[str, Sequence[str]]) -> dict[str, str]:
    """Return the names by id, adding to each shared name, in brackets, a detail that none of its namesakes has.

    ``details`` has the same kinds of detail for each id, in order of preference; a detail may be empty. A person
    without a unique detail gets all of their details.
    """
    labels = dict(names)
    for namesake_ids in group_namesakes(names):
        counts_by_detail = Counter(detail for person_id in namesake_ids for detail in set(details[person_id]))
        for person_id in namesake_ids:
            known_details = [detail for detail in details[person_id] if detail]
            if text := next(
                (detail for detail in known_details if counts_by_detail[detail] == 1), ", ".join(known_details)
            ):
                labels[person_id] = f"{names[person_id]} ({text})"
    return labels
