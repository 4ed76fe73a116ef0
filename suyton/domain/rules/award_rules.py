"""The terms in which a rule pack describes an award: for whom, on what grounds, by which route.

They are data. No award is named in code; what an award is follows from these terms alone.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from enum import StrEnum
from itertools import pairwise
from math import gcd


@dataclass(frozen=True)
class Citation:
    """The legal source of a rule, and whether it was checked against the text."""

    source: str
    confirmed: bool


@dataclass(frozen=True)
class Ratio:
    """An exact share, such as 4/5. Votes are counted in whole numbers."""

    numerator: int
    denominator: int
    more_than: bool = False
    """Whether the share must be exceeded, as with a majority: more than 1/2."""

    def __post_init__(self) -> None:
        if not 0 <= self.numerator <= self.denominator or self.denominator < 1:
            message = f"{self.numerator}/{self.denominator} is not a share between 0 and 1"
            raise ValueError(message)

    def least_of(self, total: int) -> int:
        """Return the smallest integer that is at least (or more than) this share of ``total``."""
        if self.more_than:
            return self.numerator * total // self.denominator + 1
        return -(-self.numerator * total // self.denominator)

    def to_lowest_terms(self) -> "Ratio":
        divisor = gcd(self.numerator, self.denominator)
        return Ratio(self.numerator // divisor, self.denominator // divisor, self.more_than)

    @classmethod
    def parse(cls, text: str) -> "Ratio":
        """Parse ``4/5`` or ``>1/2``. Raise ValueError for anything else."""
        numerator, slash, denominator = text.removeprefix(">").partition("/")
        if not (slash and numerator.isdecimal() and denominator.isdecimal()):
            raise ValueError(text)
        return cls(int(numerator), int(denominator), text.startswith(">"))

    def __str__(self) -> str:
        return f"{'>' * self.more_than}{self.numerator}/{self.denominator}"


@dataclass(frozen=True)
class Limit:
    """A time limit in days, or a score or count, with its source."""

    value: int
    citation: Citation
    is_calendar: bool = False
    """Whether it counts calendar days instead of working days."""


class SubjectKind(StrEnum):
    """Who may receive an award."""

    COLLECTIVE = "collective"
    ENTERPRISE = "enterprise"
    INDIVIDUAL = "individual"
    HOUSEHOLD = "household"


class UnitKind(StrEnum):
    """The kind of a unit. Some awards are open to one kind only."""

    DEPARTMENT = "department"
    """A specialised agency of the province's or a commune's committee."""
    COMMUNE = "commune"
    """A commune, a ward or a special zone."""
    SCHOOL = "school"
    INSTITUTION = "institution"
    """A public service unit, such as a hospital, a newspaper or a research centre."""
    COMPANY = "company"
    ASSOCIATION = "association"
    """The Fatherland Front, a union, an association."""
    AGENCY = "agency"
    """Any other body of the State, the Party or the armed forces."""


NON_UNIT_SUBJECT_KINDS = frozenset({SubjectKind.INDIVIDUAL, SubjectKind.HOUSEHOLD})


class Occupation(StrEnum):
    """A recipient's occupation, in the categories of the ministry's yearly tables."""

    PROVINCE_LEADER = "province_leader"
    """At the head of a province or a ministry, or above."""
    DEPARTMENT_LEADER = "department_leader"
    ENTREPRENEUR = "entrepreneur"
    OTHER_LEADER = "other_leader"
    """From the deputy head of a division up."""
    WORKER = "worker"
    """Works, studies or fights without leading others."""


def is_subject_within_unit(kind: SubjectKind, subject_id: str, unit_id: str) -> bool:
    """Return whether the subject is a person, household or part of the unit, not the unit."""
    return kind in NON_UNIT_SUBJECT_KINDS or subject_id not in {"", unit_id}


class AwardCategory(StrEnum):
    """Title or form of commendation; their minutes have different names (Law 06/2022/QH15 Art. 84.1, 84.2)."""

    TITLE = "emulation_title"
    FORM = "form_of_commendation"


class CommendationKind(StrEnum):
    """The six kinds of commendation (Law 06/2022/QH15 Art. 8)."""

    MERIT = "merit"
    SUDDEN = "sudden"
    MOVEMENT = "movement"
    LONG_SERVICE = "long_service"
    TERM_OF_SERVICE = "term_of_service"
    EXTERNAL = "external"


class Station(StrEnum):
    """One step of an award's route, such as the bloc's vote or the appraisal."""

    BLOC = "bloc"
    UNIT_DECISION = "unit_decision"
    """The unit or commune decides for itself and records it here."""
    APPRAISAL = "appraisal"
    STANDING_COMMITTEE = "standing_committee"
    COUNCIL = "council"
    OPINIONS = "opinions"
    """Written opinions and publication after the council. An award's rules add it; no route lists it."""
    DECISION = "decision"
    """The Chairman decides."""
    FORWARDING = "forwarding"
    """The Chairman signs the submission to the Government or the State, who decide."""


MERIT_ROUTE = (Station.BLOC, Station.APPRAISAL, Station.COUNCIL, Station.DECISION)
"""The route of a yearly award in older packs, which define no routes."""


@dataclass(frozen=True)
class Route:
    """The stations for one kind of commendation; ``dossier`` replaces the award's own if given."""

    kind: CommendationKind
    stations: tuple[Station, ...]
    citation: Citation
    dossier: tuple[str, ...] = ()
    within: bool = False
    """Whether the route is only for people, households and parts of a unit."""


class Measure(StrEnum):
    """The recorded fact that a condition checks. Each has one eligibility rule."""

    RATING = "rating"
    """In each of ``years`` consecutive years, rated as one of ``any_of``."""
    HONOUR = "honour"
    """In each of ``years`` consecutive years, holds one of the awards ``any_of``."""
    RATING_OR_HONOUR = "rating_or_honour"
    """In each of ``years`` consecutive years, either; ``any_of`` mixes ratings and awards."""
    INITIATIVE = "initiative"
    """At least ``count`` recognised, unused initiatives with a scope among ``any_of``."""
    SHARE = "share"
    """The year's share named ``any_of[0]`` reaches ``at_least``."""
    MEMBER_HONOUR = "member_honour"
    """At least ``count`` members of the collective hold one of ``any_of`` in the year."""
    NO_DISCIPLINE = "no_discipline"
    """Nobody disciplined at one of the levels ``any_of`` in the year."""
    ATTESTED = "attested"
    """The fact ``any_of[0]`` was attested for the year, with evidence."""
    LEADS_BLOC = "leads_bloc"
    """Leads its bloc by the adopted scores: if the bloc has N of the award, the first N places lead."""
    MOVEMENT_YEARS = "movement_years"
    """The movement under review lasted at least ``count`` years."""
    NEVER_HELD = "never_held"
    """Has never received this award, and has no other open nomination for it."""
    NOT_POSTHUMOUS = "not_posthumous"
    NEVER_DISCIPLINED = "never_disciplined"
    """No disciplinary measure at any time: none is on record, and that is attested."""
    FOREIGNER = "foreigner"
    """The nomination names a nationality other than Vietnamese."""


@dataclass(frozen=True)
class Holding:
    """A requirement on past awards: which one, how many times, and in which years."""

    award_id: str
    times: int = 1
    within: int = 0
    """The awards must fall in this many years, ending with the claimed year; 0 for any time."""
    before: int = 0
    """The awards must be at least this many years older than the claimed year."""
    apart: int = 0
    """The most years allowed between consecutive awards; 0 for no limit."""
    besides: tuple[str, ...] = ()
    """The awards and ratings that must also be on record for the same years."""


@dataclass(frozen=True)
class Condition:
    """One requirement for an award, checked over the claimed year and those before it."""

    id: str
    measure: Measure
    citation: Citation
    any_of: tuple[str, ...] = ()
    """The codes that `measure` accepts, such as rating levels, award ids or the name of a share."""
    years: int = 1
    """The number of years that are checked, up to the claimed one."""
    count: int = 1
    at_least: Ratio | None = None
    evidence: tuple[str, ...] = ()
    """Kinds of paper that prove it."""
    held: tuple[Holding, ...] = ()
    """Past awards, any of which proves the condition without a paper."""
    kinds: tuple[CommendationKind, ...] = ()
    """The kinds of commendation that it applies to; empty for all."""
    name_vi: str = ""
    """The wording of the attested fact, if it is a province's own standard."""
    name_en: str = ""
    formerly: tuple[str, ...] = ()
    """Earlier names of the condition and of its attested fact. Facts and overlays that use them still count."""


@dataclass(frozen=True)
class Ground:
    """A standard: one set of conditions that earns an award if all are met. An award may have several."""

    id: str
    name_vi: str
    name_en: str
    citation: Citation
    kinds: tuple[CommendationKind, ...] = (CommendationKind.MERIT,)
    subjects: tuple[SubjectKind, ...] = (SubjectKind.COLLECTIVE,)
    conditions: tuple[Condition, ...] = ()
    evidence: tuple[str, ...] = ()
    """Kinds of paper that this ground asks for besides the dossier."""


@dataclass(frozen=True)
class Prize:
    """The money for one kind of subject: ``multiple`` of the base wage, or the fixed sum ``vnd``."""

    subject: SubjectKind
    multiple: Decimal
    citation: Citation
    by_class: tuple[Decimal, ...] = ()
    """The multiple for each class of ``order``, first class first."""
    order: str = ""
    """The State order that carries the prize. Empty in older packs."""
    vnd: int = 0
    """The fixed sum, if there is one; ``multiple`` is then 0."""


@dataclass(frozen=True)
class BaseWage:
    """The statutory base wage in VND a month, from ``valid_from`` on."""

    valid_from: date
    vnd: int
    citation: Citation


@dataclass(frozen=True)
class CutOff:
    """The last day, in the emulation year plus ``years_later``, to send the dossier in time."""

    month: int
    day: int
    years_later: int
    citation: Citation
    kinds: tuple[CommendationKind, ...] = tuple(CommendationKind)
    """The kinds that the deadline applies to. In cases under older packs it applies to all."""
    unit_kind: UnitKind | None = None
    """The kind of unit that this deadline is for; None for all that have none of their own."""

    def day_of(self, year: int) -> date:
        """Return the deadline for an emulation year."""
        return date(year + self.years_later, self.month, self.day)

    def years_open(self, on: date) -> tuple[int, ...]:
        """List the past years whose deadline has not passed, then the current year."""
        past_years = range(on.year - self.years_later, on.year)
        return (*(year for year in past_years if on <= self.day_of(year)), on.year)


class GeneralRuleId(StrEnum):
    """Rules across awards. A pack that leaves one out does not apply it."""

    HOLD = "hold"
    DISCIPLINE_PERIOD = "discipline_period"
    ONE_REWARD = "one_reward"
    ONE_REWARD_A_YEAR = "one_reward_a_year"
    NO_SUDDEN_TOWARD_MERIT = "no_sudden_toward_merit"
    INITIATIVE_ONCE = "initiative_once"
    YEARS_ONCE = "years_once"


@dataclass(frozen=True)
class GeneralRule:
    """One rule that applies across awards, with its source."""

    id: GeneralRuleId
    citation: Citation
    awards: tuple[str, ...] = ()
    """The awards between which the rule applies; empty for all."""
    except_between: tuple[str, ...] = ()
    """The awards between which the rule does not apply."""
    months_left: int = 0
    """If this many whole months of a partly barred year remain, an attestation decides; 0 bars all of it."""


class TieRule(StrEnum):
    """The way to settle a tie for the last place under a quota."""

    RANKING = "ranking"
    """The adopted scores decide; if they are equal too, none of those tied is carried."""
    CASTING = "casting"
    """The chair (in a bloc, its leader) openly chooses which of those tied are carried."""
    NOBODY = "nobody"
    """None of those tied is carried."""


class PaperForm(StrEnum):
    """How a ballot paper is filled in for one award."""

    EACH = "each"
    """Yes, no or abstain for each candidate; the paper must answer for all of them."""
    CHOOSE = "choose"
    """Mark some and leave the rest unmarked, which does not support them; a blank paper is valid."""


class Recusal(StrEnum):
    """Whether a unit votes on its own nomination and, if not, stays in the electorate."""

    NONE = "none"
    """Every voter votes on every candidate."""
    STAYS = "stays"
    """The unit does not vote on it but stays in the electorate, which has the effect of a “no”."""
    DROPS = "drops"
    """The unit does not vote on it, and is left out of that candidate's electorate."""


class VoteBy(StrEnum):
    """How a sitting votes on its list."""

    ONE_PAPER = "one_paper"
    """One paper names every item."""
    ITEM_BY_ITEM = "item_by_item"
    """Each item has a ballot of its own, opened in turn."""


_STATION_ORDER = {
    Station.BLOC: 0,
    Station.UNIT_DECISION: 0,
    Station.APPRAISAL: 1,
    Station.STANDING_COMMITTEE: 2,
    Station.COUNCIL: 2,
    Station.DECISION: 3,
    Station.FORWARDING: 3,
}
"""Each station's position in a route. A route has at most one station at each position."""

LAST_STATION_BY_AUTHORITY = {
    "chairman": Station.DECISION,
    "unit_head": Station.UNIT_DECISION,
    "commune_chairman": Station.UNIT_DECISION,
    "prime_minister": Station.FORWARDING,
    "president": Station.FORWARDING,
    "government": Station.FORWARDING,
}
"""The last station in the province, by who decides (Law 06/2022/QH15 Arts. 77 to 79)."""


def find_route_error(stations: Sequence[Station], decided_by: str) -> str:
    """Return an error message for the pack's author if the route is invalid, else ""."""
    last_station = LAST_STATION_BY_AUTHORITY[decided_by]
    if not stations or stations[-1] is not last_station:
        return f"does not end at {last_station.value}, where an award decided by {decided_by} ends"
    if Station.OPINIONS in stations:
        return f"names {Station.OPINIONS.value}, which the award's own table `opinions` adds to its routes"
    for previous_station, station in pairwise(stations):
        if _STATION_ORDER[station] <= _STATION_ORDER[previous_station]:
            return f"cannot reach {station.value} after {previous_station.value}"
    if last_station is not Station.UNIT_DECISION and Station.APPRAISAL not in stations:
        return f"cannot reach {last_station.value} without {Station.APPRAISAL.value}"
    return ""
