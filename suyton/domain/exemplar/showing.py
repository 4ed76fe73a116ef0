"""The public view of exemplary models, and its search filter."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from suyton.domain.exemplar.exemplar import Exemplar, ExemplarAward, Method, Sector
from suyton.domain.names import fold_for_search


@dataclass(frozen=True)
class ShownUptake:
    """A unit that applies a model; its figures once they are confirmed."""

    unit_id: str
    unit_name: str
    begun_on: date
    until: date
    before: Decimal | None = None
    reached: Decimal | None = None


@dataclass(frozen=True)
class ShownExemplar:
    id: str
    province_id: str
    unit_id: str
    unit_name: str
    title: str
    sector: Sector
    award: ExemplarAward
    method: Method
    uptakes: tuple[ShownUptake, ...]


def show_exemplar(model: Exemplar, name_unit: Callable[[str], str]) -> ShownExemplar:
    """Build the public view of a model."""
    uptakes = (
        ShownUptake(
            *(unit_id, name_unit(unit_id), one.begun_on, one.until),
            *((one.before, one.reached) if one.confirmed_on else (None, None)),
        )
        for unit_id, one in model.uptakes.items()
    )
    return ShownExemplar(
        *(model.id, model.province_id, model.unit_id, name_unit(model.unit_id)),
        *(model.title, model.sector, model.award, model.method),
        tuple(sorted(uptakes, key=lambda one: (one.begun_on, one.unit_id))),
    )


@dataclass(frozen=True)
class ExemplarFilter:
    """An empty field does not filter. The words of ``q`` match with or without diacritics."""

    sector: str = ""
    year: int = 0
    unit_id: str = ""
    province_id: str = ""
    q: str = ""

    def choose(self, every: Iterable[ShownExemplar]) -> list[ShownExemplar]:
        """Return the matching models, sorted by most uptakes, then by latest year."""
        matching = filter(self._matches, every)
        return sorted(matching, key=lambda one: (-len(one.uptakes), -one.award.year, one.id))

    def _matches(self, one: ShownExemplar) -> bool:
        descriptions = [part.what for part in one.method.gains] + [part.what for part in one.method.steps]
        text = fold_for_search(" ".join((one.title, one.unit_name, one.award.honoured_name, *descriptions)))
        return (
            self.sector in {"", one.sector}
            and self.year in {0, one.award.year}
            and self.unit_id in {"", one.unit_id}
            and self.province_id in {"", one.province_id}
            and all(word in text for word in fold_for_search(self.q).split())
        )
