"""Finds the routes and deciders that are more lenient than the law. They are reported, but not refused."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from enum import StrEnum

from suyton.domain.rules.award_rules import Station
from suyton.domain.rules.pack_display import extract_pack_name
from suyton.domain.rules.rulebook import Rulebook

_DECIDERS_LOWEST_FIRST = ("unit_head", "commune_chairman", "chairman", "prime_minister", "government", "president")


class LeniencyKind(StrEnum):
    NO_COUNCIL = "no_council"
    LOWER_DECIDER = "lower_decider"


@dataclass(frozen=True)
class LegalProcedure:
    """What a law or decree demands of an award's procedure. A source is empty if none demands that part."""

    council_source: str
    """The clause that demands the council's vote."""
    decided_by: str
    decider_source: str
    """The clause that demands ``decided_by``."""


LegalProcedures = Mapping[tuple[str, str], LegalProcedure]
"""By the name of the pack and the id of the award."""


@dataclass(frozen=True)
class Leniency:
    kind: LeniencyKind
    award_id: str
    source: str
    """The clause that demands more."""
    route: tuple[Station, ...] = ()
    """The route that leaves out the council. It is empty if the leniency concerns all cases of the award."""

    @property
    def facts(self) -> dict[str, str]:
        return {"award": self.award_id, "source": self.source, "stations": ", ".join(self.route)}


def list_leniencies(rulebooks: Iterable[Rulebook], laws: LegalProcedures) -> list[Leniency]:
    """List each leniency once, with the clause of the last rulebook that has it."""
    leniencies_by_key = {}
    for rulebook in rulebooks:
        for leniency in _find_leniencies(rulebook, laws):
            leniencies_by_key[leniency.kind, leniency.award_id, leniency.route] = leniency
    return list(leniencies_by_key.values())


def _find_leniencies(rulebook: Rulebook, laws: LegalProcedures) -> Iterator[Leniency]:
    """Yield the awards that a lower authority decides than the law demands, or that skip a required council."""
    get_rank = _DECIDERS_LOWEST_FIRST.index
    for award in rulebook.awards:
        law = laws.get((extract_pack_name(rulebook.pack_id), award.id))
        if law and law.decider_source and get_rank(award.decided_by) < get_rank(law.decided_by):
            yield Leniency(LeniencyKind.LOWER_DECIDER, award.id, law.decider_source)
        if law and law.council_source:
            routes = (stations for route in award.routes for stations in award.ways(route.kind).values())
            for stations in routes:
                if Station.COUNCIL not in stations:
                    yield Leniency(LeniencyKind.NO_COUNCIL, award.id, law.council_source, stations)
