"""Tell apart people who have the same name, wherever they are listed together."""

from collections import Counter
from collections.abc import Mapping, Sequence

from suyton.domain.names import canonicalize_name


def group_namesakes(names: Mapping[str, str]) -> list[list[str]]:
    """Group the ids that share a name; ids with a name of their own are left out."""
    groups: dict[str, list[str]] = {}
    for id_, name in names.items():
        groups.setdefault(canonicalize_name(name), []).append(id_)
    return [ids for ids in groups.values() if len(ids) > 1]


def tell_namesakes_apart(names: Mapping[str, str], details: Mapping[str, Sequence[str]]) -> dict[str, str]:
    """Add to each namesake, in brackets, the first of their details that none of the others has.

    ``details`` lists the same kinds for everyone, the most telling first; a detail may be empty. Whoever has no detail
    of their own gets all that they have.
    """
    labels = dict(names)
    for ids in group_namesakes(names):
        bearers = Counter(detail for id_ in ids for detail in set(details[id_]))
        for id_ in ids:
            known = [detail for detail in details[id_] if detail]
            if text := next((detail for detail in known if bearers[detail] == 1), ", ".join(known)):
                labels[id_] = f"{names[id_]} ({text})"
    return labels
