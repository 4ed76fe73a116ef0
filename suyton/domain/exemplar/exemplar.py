"""An exemplary model: based on an honoured case, written by its unit, taken up by others.

Law 06/2022/QH15 requires that such models be found and spread, but not how; the procedure is our
own. No act waits for another case, so there is no Temporal workflow.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from decimal import Decimal
from enum import StrEnum
from itertools import accumulate

from suyton.domain.audit import FORGOTTEN, sum_of
from suyton.domain.authority import Role
from suyton.domain.calendar import end_of
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import Unknown
from suyton.domain.procedure import Procedure, row
from suyton.domain.task import Task


class ExemplarStage(StrEnum):
    NEW = "new"
    TO_WRITE = "to_write"
    TO_PUBLISH = "to_publish"
    ON_SHOW = "on_show"
    """The one stage at which anybody may read it."""
    RETIRED = "retired"
    AWARD_LOST = "award_lost"
    FORGOTTEN = "forgotten"


class ExemplarAct(StrEnum):
    OPEN = "open_exemplar"
    WRITE = "write_exemplar"
    RECORD_CONSENT = "record_consent"
    WITHDRAW_CONSENT = "withdraw_consent"
    PUBLISH = "publish_exemplar"
    CORRECT = "correct_exemplar"
    RETURN = "return_exemplar"
    RETIRE = "retire_exemplar"
    FORGET = "forget_exemplar"
    TAKE_UP = "take_up_exemplar"
    GIVE_UP = "give_up_exemplar"
    REPORT_UPTAKE = "report_uptake"
    CONFIRM_UPTAKE = "confirm_uptake"
    FOLLOW_AWARD = "follow_award"
    LOSE_AWARD = "lose_award"


_S = ExemplarStage
_A = ExemplarAct
_STANDING, _UNIT, _PROCESS = (Role.STANDING_OFFICER,), (Role.UNIT_OFFICER,), (Role.PROCESS,)
_DRAFT = {_S.TO_WRITE, _S.TO_PUBLISH}
AWARD_STANDS = frozenset({*_DRAFT, _S.ON_SHOW, _S.RETIRED})

# fmt: off
PROCEDURE: Procedure[ExemplarAct, ExemplarStage] = Procedure(
    "exemplar",
    (
        row(_A.OPEN, {_S.NEW, _S.AWARD_LOST}, _S.TO_WRITE, _STANDING + _PROCESS, "standing:exemplar:opened", back=_A.RETIRE),
        row(_A.WRITE, _DRAFT, _S.TO_PUBLISH, _UNIT + _STANDING, "unit:exemplar:written", back=_A.WRITE),
        row(_A.RECORD_CONSENT, _DRAFT, None, _UNIT + _STANDING, "unit:consent:recorded", back=_A.WITHDRAW_CONSENT),
        row(_A.WITHDRAW_CONSENT, {*_DRAFT, _S.ON_SHOW}, _S.TO_WRITE, _UNIT + _STANDING, "unit:consent:withdrawn", back=_A.RECORD_CONSENT),
        row(_A.WITHDRAW_CONSENT, {_S.RETIRED, _S.AWARD_LOST}, None, _UNIT + _STANDING, "unit:consent:withdrawn", back=_A.RECORD_CONSENT),
        row(_A.PUBLISH, {_S.TO_PUBLISH}, _S.ON_SHOW, _STANDING, "standing:exemplar:published", back=_A.RETURN),
        row(_A.CORRECT, {_S.ON_SHOW}, None, _STANDING, "standing:exemplar:corrected", True, _A.CORRECT),
        row(_A.RETURN, {_S.TO_PUBLISH, _S.ON_SHOW, _S.RETIRED}, _S.TO_WRITE, _STANDING, "standing:exemplar:returned", True, _A.WRITE),
        row(_A.RETIRE, {*_DRAFT, _S.ON_SHOW}, _S.RETIRED, _STANDING, "standing:exemplar:retired", True, _A.RETURN),
        row(_A.FORGET, {_S.RETIRED, _S.AWARD_LOST}, _S.FORGOTTEN, _STANDING + _PROCESS, FORGOTTEN),
        row(_A.FORGET, {*_DRAFT, _S.ON_SHOW}, _S.FORGOTTEN, _PROCESS, FORGOTTEN),
        row(_A.TAKE_UP, {_S.ON_SHOW}, None, _UNIT, "unit:uptake:begun", back=_A.GIVE_UP),
        row(_A.GIVE_UP, {_S.ON_SHOW}, None, _UNIT, "unit:uptake:given_up", True, _A.TAKE_UP),
        row(_A.REPORT_UPTAKE, {_S.ON_SHOW}, None, _UNIT, "unit:uptake:reported", back=_A.REPORT_UPTAKE),
        row(_A.CONFIRM_UPTAKE, {_S.ON_SHOW}, None, _STANDING, "standing:uptake:judged", back=_A.CONFIRM_UPTAKE),
        row(_A.FOLLOW_AWARD, AWARD_STANDS, None, _PROCESS, "decision:exemplar:corrected"),
        row(_A.LOSE_AWARD, AWARD_STANDS, _S.AWARD_LOST, _PROCESS, "decision:exemplar:withdrawn"),
    ),
)
# fmt: on


class Sector(StrEnum):
    """The field in which a model is of use."""

    ADMINISTRATION = "administration"
    DIGITAL = "digital"
    HEALTH = "health"
    EDUCATION = "education"
    PRODUCTION = "production"
    ENVIRONMENT = "environment"
    SOCIETY = "society"
    SECURITY = "security"
    OTHER = "other"


@dataclass(frozen=True)
class ExemplarAward:
    """The award that a model is based on, taken from the dossier, scores and decision."""

    award_id: str
    year: int
    honoured_name: str
    names_a_person: bool
    decision_number: str
    decision_code: str = ""
    """The decision's public verification code; empty unless it is on the province's public list."""
    score: Decimal | None = None
    place: int = 0
    """The unit's rank in its bloc; 0 for none."""


@dataclass(frozen=True)
class Gain:
    """One figure before and after: ``what`` was counted, in which ``measure``."""

    what: str
    before: Decimal
    after: Decimal
    measure: str = ""


@dataclass(frozen=True)
class MethodStep:
    """One step of a method, and how many days it took; 0 for an ongoing one."""

    what: str
    days: int = 0


@dataclass(frozen=True)
class Method:
    """How it was done, for others to copy."""

    gains: tuple[Gain, ...] = ()
    """Units that take up the model measure their result by the first gain."""
    steps: tuple[MethodStep, ...] = ()
    needs: str = ""
    contact: str = ""
    papers: tuple[DocumentReference, ...] = ()

    @property
    def pictures(self) -> tuple[DocumentReference, ...]:
        return tuple(one for one in self.papers if one.media_type.startswith("image/"))

    def schedule(self, first: date) -> tuple[date, ...]:
        """Return the day on which each step ends, when starting on ``first``."""
        return tuple(first + timedelta(days) for days in accumulate(one.days for one in self.steps))


@dataclass(frozen=True)
class ShownPerson:
    """Somebody whom a model names or pictures."""

    name: str
    consents: bool = False


class UptakeStanding(StrEnum):
    APPLYING = "applying"
    REPORTED = "reported"
    CONFIRMED = "confirmed"
    """Only a confirmed result is public and counted."""


@dataclass(frozen=True)
class Uptake:
    """One unit applies the model; its figures are in the measure of the model's first gain."""

    begun_on: date
    until: date
    before: Decimal
    aim: Decimal
    remind_at: datetime
    standing: UptakeStanding = UptakeStanding.APPLYING
    reached: Decimal | None = None
    remark: str = ""
    """The unit's remark on its result, or why the standing body did not confirm it."""
    proof: DocumentReference | None = None
    confirmed_on: date | None = None


@dataclass(frozen=True)
class Exemplar:
    id: str
    province_id: str
    standing_body_id: str
    nomination_id: str
    unit_id: str
    award: ExemplarAward
    stage: ExemplarStage
    stage_since: datetime
    title: str = ""
    sector: Sector = Sector.OTHER
    method: Method = field(default_factory=Method)
    people: tuple[ShownPerson, ...] = ()
    reason: str = ""
    """Why it was returned or retired."""
    published_on: date | None = None
    """The day of first publication."""
    uptakes: Mapping[str, Uptake] = field(default_factory=dict)
    """By unit."""
    revision: int = 0
    withdrawn: tuple[str, ...] = ()
    """Who withdrew their consent and has not given it again, also if no longer among ``people``."""

    @property
    def chain(self) -> str:
        return f"exemplar:{self.id}"

    @property
    def is_public(self) -> bool:
        return self.stage is ExemplarStage.ON_SHOW

    @property
    def without_consent(self) -> tuple[str, ...]:
        """The names of those who are shown and do not consent."""
        return tuple(one.name for one in self.people if not one.consents)

    def uptake(self, unit_id: str) -> Uptake:
        """Return a unit's uptake, or raise Unknown."""
        if unit_id not in self.uptakes:
            raise Unknown(noun="uptake", id=unit_id)
        return self.uptakes[unit_id]

    def units_that(self, standing: UptakeStanding) -> tuple[str, ...]:
        return tuple(unit for unit, one in self.uptakes.items() if one.standing is standing)


def exemplar_id(nomination_id: str) -> str:
    """Return the id of a nomination's only model. It is public, so it is a hash without names."""
    return f"e-{sum_of(nomination_id)[:10]}"


def awaited_tasks(case: Exemplar, at: datetime) -> Iterator[Task]:
    """Yield the model's open tasks after an act at ``at``."""
    unit, body = (Role.UNIT_OFFICER, case.unit_id), (Role.STANDING_OFFICER, case.standing_body_id)

    def task(act: ExemplarAct, whom: tuple[Role, str], until: date | None = None) -> Task:
        return Task(case.chain, act.value, *whom, at, end_of(until) if until else None, title=case.title)

    if case.stage is _S.TO_WRITE:
        yield task(_A.WRITE, unit)
    elif case.stage is _S.TO_PUBLISH:
        yield task(_A.RECORD_CONSENT, unit) if case.without_consent else task(_A.PUBLISH, body)
    elif case.is_public:
        for unit_id in case.units_that(UptakeStanding.APPLYING):
            yield task(_A.REPORT_UPTAKE, (Role.UNIT_OFFICER, unit_id), case.uptakes[unit_id].until)
        if case.units_that(UptakeStanding.REPORTED):
            yield task(_A.CONFIRM_UPTAKE, body)


@dataclass(frozen=True)
class ExemplarCounts:
    """Counts for a yearly report: models published, uptakes begun and results confirmed."""

    year: int
    found: int
    taken_up: int
    carried_through: int


def count_year(every: Iterable[Exemplar], year: int, on: date | None = None) -> ExemplarCounts:
    """Count up to the day ``on``; a model whose award was cancelled counts for nothing."""
    models = [one for one in every if one.stage is not _S.AWARD_LOST]
    uptakes = [uptake for one in models for uptake in one.uptakes.values()]

    def count(days: Iterable[date | None]) -> int:
        return sum(day.year == year and day <= (on or day) for day in days if day)

    return ExemplarCounts(
        year,
        count(one.published_on for one in models),
        count(one.begun_on for one in uptakes),
        count(one.confirmed_on for one in uptakes),
    )
