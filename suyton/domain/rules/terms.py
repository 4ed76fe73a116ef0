"""The terms in which a rule pack describes an award: for whom, on what grounds, by which route.

They are data. No award is named in code; what an award is follows from these terms alone.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from enum import StrEnum


@dataclass(frozen=True)
class Citation:
    """The legal source of a rule, and whether it was checked against the text."""

    source: str
    confirmed: bool


@dataclass(frozen=True)
class Ratio:
    """An exact share, such as 4/5. Never a float: a vote is counted in whole numbers."""

    numerator: int
    denominator: int
    more_than: bool = False
    """The share itself is not enough, as with a majority: more than 1/2."""

    def __post_init__(self) -> None:
        if not 0 <= self.numerator <= self.denominator or self.denominator < 1:
            message = f"{self.numerator}/{self.denominator} is not a share between 0 and 1"
            raise ValueError(message)

    def least_of(self, total: int) -> int:
        """Return the smallest integer that is at least (or more than) this share of ``total``."""
        if self.more_than:
            return self.numerator * total // self.denominator + 1
        return -(-self.numerator * total // self.denominator)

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
    """Whether every day counts, and not working days alone."""


class SubjectKind(StrEnum):
    """Who may receive an award."""

    COLLECTIVE = "collective"
    ENTERPRISE = "enterprise"
    INDIVIDUAL = "individual"
    HOUSEHOLD = "household"


class UnitKind(StrEnum):
    """What a unit is. Some awards are for one kind alone."""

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


NEVER_THE_UNIT = frozenset({SubjectKind.INDIVIDUAL, SubjectKind.HOUSEHOLD})
"""The kinds of subject that can never be the unit itself."""


class Occupation(StrEnum):
    """What a recipient does, as the ministry's yearly tables tell people apart."""

    PROVINCE_LEADER = "province_leader"
    """At the head of a province or a ministry, or above."""
    DEPARTMENT_LEADER = "department_leader"
    ENTREPRENEUR = "entrepreneur"
    OTHER_LEADER = "other_leader"
    """From the deputy head of a division up."""
    WORKER = "worker"
    """Works, studies or fights without leading others."""


def is_within(kind: SubjectKind, subject_id: str, unit_id: str) -> bool:
    """Return whether the subject is a person, household or part of the unit, not the unit."""
    return kind in NEVER_THE_UNIT or subject_id not in {"", unit_id}


class AwardCategory(StrEnum):
    """A title and a form differ in the name of their minutes (Law 06/2022/QH15 Art. 84.1, 84.2)."""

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
    """A body that handles a nomination. A route is a sequence of them."""

    BLOC = "bloc"
    UNIT_DECISION = "unit_decision"
    """The unit or commune decides for itself and records it here."""
    APPRAISAL = "appraisal"
    STANDING_COMMITTEE = "standing_committee"
    COUNCIL = "council"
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
    """What a condition looks at in the recorded facts. The engine has one rule for each."""

    RATING = "rating"
    """In each of ``years`` consecutive years, rated as one of ``any_of``."""
    HONOUR = "honour"
    """In each of ``years`` consecutive years, holds one of the awards ``any_of``."""
    RATING_OR_HONOUR = "rating_or_honour"
    """In each of ``years`` consecutive years, either; ``any_of`` mixes ratings and awards."""
    INITIATIVE = "initiative"
    """At least ``count`` recognised, unused initiatives with a scope among ``any_of``."""
    SHARE = "share"
    """The share named ``any_of[0]`` in the year is ``at_least``."""
    MEMBER_HONOUR = "member_honour"
    """At least ``count`` members of the collective hold one of ``any_of`` in the year."""
    NO_DISCIPLINE = "no_discipline"
    """Nobody disciplined at one of the levels ``any_of`` in the year."""
    ATTESTED = "attested"
    """The fact ``any_of[0]`` was attested for the year, with evidence."""
    LEADS_BLOC = "leads_bloc"
    """Leads its bloc by the scores that the bloc adopted for the year."""
    MOVEMENT_YEARS = "movement_years"
    """The movement under review lasted at least ``count`` years."""


@dataclass(frozen=True)
class Holding:
    """An award on record that proves a condition: held so often, and when."""

    award_id: str
    times: int = 1
    within: int = 0
    """In so many years that end with the one claimed; 0: at any time."""
    before: int = 0
    """At least so many years before the one claimed."""
    apart: int = 0
    """In a row: each at most so many years after the last one; 0: however far apart."""
    besides: tuple[str, ...] = ()
    """Awards and ratings that must stand on record in the same years as well."""


@dataclass(frozen=True)
class Condition:
    """One thing that must be so, in the year counted and the years just before it."""

    id: str
    measure: Measure
    citation: Citation
    any_of: tuple[str, ...] = ()
    years: int = 1
    count: int = 1
    at_least: Ratio | None = None
    evidence: tuple[str, ...] = ()
    """Kinds of paper that prove it."""
    held: tuple[Holding, ...] = ()
    """Any of these on record proves it without a paper."""
    kinds: tuple[CommendationKind, ...] = ()
    """For which commendations it is asked; empty: for all."""


@dataclass(frozen=True)
class Ground:
    """One alternative on which an award may be given: all its conditions must hold."""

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
    """The money for one kind of subject: ``multiple`` of the base wage."""

    subject: SubjectKind
    multiple: Decimal
    citation: Citation
    by_class: tuple[Decimal, ...] = ()
    """Of ``order``, by its class from the first down."""
    order: str = ""
    """The State order that carries the prize. Empty in older packs."""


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

    def day_of(self, year: int) -> date:
        """Return the deadline for an emulation year."""
        return date(year + self.years_later, self.month, self.day)

    def years_open(self, on: date) -> tuple[int, ...]:
        """List the past years whose deadline has not passed, then the current year."""
        ended = range(on.year - self.years_later, on.year)
        return (*(year for year in ended if on <= self.day_of(year)), on.year)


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
    """Between which awards it holds, where it does not hold for all."""
    except_between: tuple[str, ...] = ()
    """Between which awards it does not hold."""
    months_left: int = 0
    """If at least this many whole months of a partly barred year are left, an attestation decides.

    With 0 the whole year is barred.
    """


class TieRule(StrEnum):
    """What settles a tie at the last place under a quota."""

    RANKING = "ranking"
    """The adopted scores; a tie that they leave carries nobody."""
    CASTING = "casting"
    """Whoever chairs (in a bloc its leader) says in the open which of those tied go in."""
    NOBODY = "nobody"
    """None of those tied is carried."""


class PaperForm(StrEnum):
    """How a ballot paper is filled in for one award."""

    EACH = "each"
    """Yes, no or abstain for each candidate; the paper must answer for all of them."""
    CHOOSE = "choose"
    """Mark some and leave the rest unmarked, which does not support them; a blank paper is valid."""


class Recusal(StrEnum):
    """Whether a unit answers the line on its own nomination, and what that does to N."""

    NONE = "none"
    """Everyone answers every line."""
    STAYS = "stays"
    """It does not answer, and N stays: its silence weighs as a “no”."""
    DROPS = "drops"
    """It does not answer, and N of that line is without it."""


class Silence(StrEnum):
    """What happens when an agency does not answer by its deadline."""

    ESCALATE = "escalate"
    """Silence is not consent: the escalation role is notified and must act."""
    CONSENT = "consent"


class RulesBy(StrEnum):
    """Which rules judge the merit of a year that is put forward outside a bloc."""

    YEAR = "year"
    """Those in force when the year is over."""
    RECEIPT = "receipt"
    """Those in force when the dossier is received; one of an earlier day stays under the pack before."""


class EqualScores(StrEnum):
    """How units of a bloc with equal totals are placed, where the bloc scores by its table."""

    SHARED = "shared"
    """They share their place."""
    BONUS = "bonus"
    """The one with more bonus points that count comes first."""
    GROUP = "group"
    """The one with more points in the group of criteria that the pack names comes first."""


class YearPlan(StrEnum):
    """Whether a bloc must begin its year with a plan, under which its units register."""

    FREE = "free"
    """It may begin with the scores."""
    NEEDED = "needed"


class Unproven(StrEnum):
    """What an appraisal does with a claim that the record neither proves nor disproves."""

    NOTE = "note"
    """It passes, and the audit log records the open questions."""
    REFUSE = "refuse"
    """It waits until they are answered."""


class StandIns(StrEnum):
    """Whether a member may send somebody in their place, by a written appointment."""

    REFUSED = "refused"
    ALLOWED = "allowed"


class Unreturned(StrEnum):
    """How a written opinion counts that was requested but never returned."""

    AGAINST = "against"
    """It is not among those who agree, and its member stays in N."""
    LEFT_OUT = "left_out"
    """Its member is taken off N. No source says so; a province may."""


class VoteBy(StrEnum):
    """How a sitting votes on its list."""

    ONE_PAPER = "one_paper"
    """One paper names every item."""
    ITEM_BY_ITEM = "item_by_item"
    """Each item has a ballot of its own, opened in turn."""


class VotingForms(StrEnum):
    """Which of the two a pack lets a council take."""

    CHOSEN = "chosen"
    """The office chooses when it calls the sitting."""
    ONE_PAPER = "one_paper"
    ITEM_BY_ITEM = "item_by_item"


_PLACE = {
    Station.BLOC: 0,
    Station.UNIT_DECISION: 0,
    Station.APPRAISAL: 1,
    Station.STANDING_COMMITTEE: 2,
    Station.COUNCIL: 2,
    Station.DECISION: 3,
    Station.FORWARDING: 3,
}
"""Each station's position in a route. A route has at most one station at each position."""

END_OF = {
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
    end = END_OF[decided_by]
    if not stations or stations[-1] is not end:
        return f"does not end at {end.value}, where an award decided by {decided_by} ends"
    places = [_PLACE[station] for station in stations]
    for before, station in enumerate(stations[1:]):
        if places[before + 1] <= places[before]:
            return f"cannot reach {station.value} after {stations[before].value}"
    if end is not Station.UNIT_DECISION and Station.APPRAISAL not in stations:
        return f"cannot reach {end.value} without {Station.APPRAISAL.value}"
    return ""
