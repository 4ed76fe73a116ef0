"""The public view of exemplary models, and its search filter."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from suyton.domain.features.exemplars.model import Exemplar, ExemplarAward, Method, Sector
from suyton.domain.name_matching import fold_for_search


@dataclass(frozen=True)
class ShownUptake:
    """A unit that applies a model, with its figures once they are confirmed."""

    unit_id: str
    unit_name: str
    begun_on: date
    until: date
    before: Decimal | None = None
    reached: Decimal | None = None
    """The result, in the model's measure."""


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


def build_public_exemplar(exemplar: Exemplar, get_unit_name: Callable[[str], str]) -> ShownExemplar:
    uptakes = (
        ShownUptake(
            unit_id=unit_id,
            unit_name=get_unit_name(unit_id),
            begun_on=uptake.begun_on,
            until=uptake.until,
            before=uptake.before if uptake.confirmed_on else None,
            reached=uptake.reached if uptake.confirmed_on else None,
        )
        for unit_id, uptake in exemplar.uptakes.items()
    )
    return ShownExemplar(
        id=exemplar.id,
        province_id=exemplar.province_id,
        unit_id=exemplar.unit_id,
        unit_name=get_unit_name(exemplar.unit_id),
        title=exemplar.title,
        sector=exemplar.sector,
        award=exemplar.award,
        method=exemplar.method,
        uptakes=tuple(sorted(uptakes, key=lambda uptake: (uptake.begun_on, uptake.unit_id))),
    )


@dataclass(frozen=True)
class ExemplarFilter:
    """A search filter. Empty fields match everything; ``q`` matches with or without diacritics."""

    sector: str = ""
    year: int = 0
    unit_id: str = ""
    province_id: str = ""
    q: str = ""

    def filter_and_sort(self, exemplars: Iterable[ShownExemplar]) -> list[ShownExemplar]:
        """Return the matching exemplars, sorted by most uptakes, then by latest year."""
        matches = filter(self._matches, exemplars)
        return sorted(matches, key=lambda exemplar: (-len(exemplar.uptakes), -exemplar.award.year, exemplar.id))

    def _matches(self, exemplar: ShownExemplar) -> bool:
        descriptions = [gain.what for gain in exemplar.method.gains] + [step.what for step in exemplar.method.steps]
        text = fold_for_search(
            " ".join((exemplar.title, exemplar.unit_name, exemplar.award.honoured_name, *descriptions))
        )
        return (
            self.sector in {"", exemplar.sector}
            and self.year in {0, exemplar.award.year}
            and self.unit_id in {"", exemplar.unit_id}
            and self.province_id in {"", exemplar.province_id}
            and all(word in text for word in fold_for_search(self.q).split())
        )
