"""Whether the name in a nomination is that of the person whose record it names."""

from dataclasses import dataclass

from suyton.domain.errors import NameNotOnRecord
from suyton.domain.names import fold_for_search, is_same_name, strip_namesake_suffix


@dataclass(frozen=True)
class RecordNames:
    """The name on a record, and those that it had before or after a correction."""

    name: str
    former: frozenset[str] = frozenset()
    is_complete: bool = True
    """False once one of its dossiers is destroyed, which may have held a correction."""

    def has(self, name: str) -> bool:
        """Tell whether this is one of the names, also without its accents or its namesake's mark."""
        known = {form for one in (self.name, *self.former) for form in (one, strip_namesake_suffix(one))}
        return any(is_same_name(name, one) or is_same_name(name, fold_for_search(one)) for one in known)

    def resembles(self, name: str) -> bool:
        """Tell whether this is one of the names, or one with a typing error."""
        return self.has(name) or any(_is_typo(name, one) for one in (self.name, *self.former))


def check_name(name: str, record: RecordNames, *, withdrawn_as: str, is_shared: bool) -> None:
    """Raise NameNotOnRecord unless a nomination under this name may use the record.

    A withdrawn nomination that is proposed again renames its record. It may correct a typing error,
    and more only if the record is not shared with facts or other nominations.
    """
    renames = withdrawn_as == record.name and (record.resembles(name) or not is_shared)
    if not (renames or record.has(name)):
        raise NameNotOnRecord(name=name, on_record=record.name)


def _is_typo(one: str, other: str) -> bool:
    """Tell whether two names differ only in accents and in one letter, or two swapped ones."""
    one, other = fold_for_search(one), fold_for_search(other)
    while one and other and one[0] == other[0]:
        one, other = one[1:], other[1:]
    while one and other and one[-1] == other[-1]:
        one, other = one[:-1], other[:-1]
    return max(len(one), len(other)) <= 1 or (len(one) == 2 and one == other[::-1])
