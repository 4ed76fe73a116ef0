"""The record of a person, household or collective: the facts on which eligibility is judged.

The unit declares facts and the standing body confirms them; decisions add and cancel honours. Facts
may still be added to a year that has not been closed.
"""

import dataclasses
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from suyton.domain.audit import HASHED_IF_SET
from suyton.domain.errors import FactInvalid
from suyton.domain.name_matching import canonicalize_name, slugify_name
from suyton.domain.record.achievement_periods import AchievementPeriod
from suyton.domain.rules.award_rules import CommendationKind, Ratio, SubjectKind


class FactKind(StrEnum):
    """The kind of a fact on a record. Each kind has its own data type."""

    RATING = "rating"
    HONOUR = "honour"
    INITIATIVE = "initiative"
    DISCIPLINE = "discipline"
    HOLD = "hold"
    ATTESTATION = "attestation"
    SHARE = "share"
    MEMBER_HONOURS = "member_honours"


class RatingLevel(StrEnum):
    """Yearly levels of task completion."""

    EXCELLENT = "excellent"
    GOOD = "good"
    COMPLETED = "completed"
    NOT_COMPLETED = "not_completed"


@dataclass(frozen=True)
class Rating:
    """The official level of task completion in one year."""

    year: int
    level: RatingLevel
    evidence: str = ""
    """SHA-256 (hex) of the paper that proves it, or empty."""
    imported_from: str = dataclasses.field(default="", metadata=HASHED_IF_SET)
    """SHA-256 (hex) of the list of earlier awards that it was imported from, or empty."""


@dataclass(frozen=True)
class Honour:
    """An award that the subject holds. A cancelled one stays on record but does not count."""

    award_id: str
    """For an imported award that the rules do not know, its name."""
    year: int
    kind: CommendationKind = CommendationKind.MERIT
    achievement_id: str = ""
    initiatives: tuple[str, ...] = ()
    """The ids of the initiatives that the award has used up."""
    decision_number: str = ""
    decided_on: date | None = None
    cancelled: bool = False
    nomination_id: str = ""
    achievement_name: str = ""
    decided_by: str = dataclasses.field(default="", metadata=HASHED_IF_SET)
    """The body that decided, if it is known from outside this service."""
    imported_from: str = dataclasses.field(default="", metadata=HASHED_IF_SET)
    """SHA-256 (hex) of the list of earlier awards that it was imported from, or empty."""


@dataclass(frozen=True)
class Initiative:
    """A recognised initiative or accepted study (Law 06/2022/QH15 Art. 3.4)."""

    id: str
    name: str
    scope: str
    """Who recognised its effect: ``grassroots``, ``provincial`` or ``national``."""
    recognised_on: date
    decision_number: str = ""
    used_for: str = ""
    """The nomination that used it, or empty."""
    decided_by: str = dataclasses.field(default="", metadata=HASHED_IF_SET)
    """The body that decided, if it is known from outside this service."""
    imported_from: str = dataclasses.field(default="", metadata=HASHED_IF_SET)
    """SHA-256 (hex) of the list of earlier awards that it was imported from, or empty."""


@dataclass(frozen=True)
class InitiativeUse:
    """A live case that has reserved an initiative. It may be a co-author's."""

    initiative_id: str
    nomination_id: str
    award_id: str


@dataclass(frozen=True)
class Discipline:
    """A disciplinary measure; achievements count again after ``to`` (None: no end known yet)."""

    level: str
    """Such as ``warning``."""
    since: date
    to: date | None = None
    of_member: bool = False
    """Whether a member was disciplined, which fails “no discipline” conditions but bars no collective year."""


@dataclass(frozen=True)
class RecordedHold:
    """A disciplinary case, inspection, audit or complaint under way; ``to`` is when it ended."""

    cause: str
    since: date
    to: date | None = None


@dataclass(frozen=True)
class Attestation:
    """Something a competent body has confirmed for a year, such as ``movement_result``."""

    year: int
    what: str
    """The code of what is attested, such as ``movement_result``."""
    holds: bool = True
    """Whether the body confirms it; False if it denies it."""
    evidence: str = ""
    """The hash of the paper that proves it, or empty."""
    achievement_id: str = dataclasses.field(default="", metadata=HASHED_IF_SET)
    """The `achievement_id` of the only deed or movement that it counts for. If empty, an attestation about a deed
    proves the first deed that passes appraisal with it."""
    achievement_name: str = dataclasses.field(default="", metadata=HASHED_IF_SET)
    """The name of that deed or movement."""

    def counts_for(self, achievement_id: str) -> bool:
        return self.achievement_id in {"", achievement_id}


@dataclass(frozen=True)
class Share:
    """A counted share in a year, such as ``advanced_worker`` 21 of 30 people."""

    year: int
    what: str
    """The code of what is counted, such as ``advanced_worker``."""
    value: Ratio


@dataclass(frozen=True)
class MemberHonours:
    """How many members of a collective hold an award of the year."""

    year: int
    award_id: str
    count: int


@dataclass(frozen=True)
class SubjectRecord:
    """All facts on record about one subject.

    ``known_years`` are the years declared complete: a fact missing there is false, while in other years it may still be
    added.
    """

    subject_id: str
    kind: SubjectKind
    name: str
    unit_id: str
    """The unit that the subject belongs to; for a unit, itself."""
    known_years: frozenset[int] = frozenset()
    ratings: tuple[Rating, ...] = ()
    honours: tuple[Honour, ...] = ()
    initiatives: tuple[Initiative, ...] = ()
    disciplines: tuple[Discipline, ...] = ()
    holds: tuple[RecordedHold, ...] = ()
    attestations: tuple[Attestation, ...] = ()
    shares: tuple[Share, ...] = ()
    member_honours: tuple[MemberHonours, ...] = ()
    workplace: str = ""
    periods: Mapping[str, AchievementPeriod] = dataclasses.field(default_factory=dict)
    """The periods of the named achievements that were rewarded here, by nomination id."""
    initiative_uses: tuple[InitiativeUse, ...] | None = None
    """None if they were not read, as in the evidence of an appraisal under version 1.2.0."""
    imported_years: frozenset[int] = frozenset()
    """The known years that only a list of earlier awards has closed. Such a list has no attestations or shares."""

    def get_period(self, honour: Honour) -> AchievementPeriod:
        return self.periods.get(honour.nomination_id) or AchievementPeriod(honour.kind, honour.year)

    def has_rewarded(self, honour: Honour, achievement_id: str, period: AchievementPeriod) -> bool:
        """Return whether one of its honours is for this achievement: the same name, and no separate period."""
        return honour.achievement_id == achievement_id != "" and not period.is_separate_from(self.get_period(honour))

    @property
    def name_with_workplace(self) -> str:
        return f"{self.name}, {self.workplace}" if self.workplace else self.name


@dataclass(frozen=True)
class Claim:
    """A claim to an award for a year, by kind and ground. An empty ``ground_id`` accepts any ground."""

    award_id: str
    year: int
    kind: CommendationKind = CommendationKind.MERIT
    ground_id: str = ""
    achievement_id: str = ""
    initiatives: tuple[str, ...] = ()
    on: date | None = None
    """The day as of which the claim is judged; None for the last day of the year."""
    leads_bloc: bool | None = None
    """Whether its adopted score leads the bloc; None while the scores are not adopted."""
    movement_years: int | None = None
    nomination_id: str = ""
    """The claiming nomination. Its own reserved initiatives and honours do not count against it."""
    achievement_name: str = ""
    period: AchievementPeriod | None = None
    """None if only the year is known."""
    is_posthumous: bool = False
    is_foreigner: bool | None = None
    """None if there is no nomination to tell it from."""
    open_cases: int = 0
    """The number of the subject's other nominations for this award that have not passed appraisal yet."""
    passed_cases: int = 0
    """The number of those that have passed it."""
    is_held_by_namesake: bool = False
    """Whether a record that may be the same subject's has the award, or an open case for it."""
    is_namesake_rewarded: bool = False
    """True if a record that may be the same subject's has an award or an open case for the achievement."""


NAMESAKE = "namesake"
"""What a finding needs if it depends on whether somebody of the same name is the nominee."""


class Answer(StrEnum):
    """The eligibility result of a condition, a ground or a whole claim."""

    ELIGIBLE = "eligible"
    NOT_ELIGIBLE = "not_eligible"
    CANNOT_TELL = "cannot_tell"


@dataclass(frozen=True)
class Finding:
    """One applied rule: its citation, the facts that it used, and what would change the answer.

    ``code`` is the key of a translated message, and ``facts`` are its variables.
    """

    rule_id: str
    answer: Answer
    """The result: whether the requirement is met, is not, or cannot be told from the record."""
    source: str
    confirmed: bool
    """Whether the legal source was checked against the published text."""
    code: str
    facts: tuple[tuple[str, str], ...] = ()
    """The parameters: the values that fill the message, by name."""
    used: tuple[str, ...] = ()
    """The proof: the recorded facts that the rule read, such as ``rating 2023: excellent``."""
    would_change: tuple[str, ...] = ()
    """The remedies: kinds of paper or fact that would change the answer, such as ``rating:2022``."""
    ground_id: str = ""


@dataclass(frozen=True)
class Verdict:
    """The answer to a claim with every finding, in the order of the rules."""

    answer: Answer
    findings: tuple[Finding, ...]
    ground_id: str = ""
    """The ground that holds (or fails least), or empty where the award has none."""


Fact = Rating | Honour | Initiative | Discipline | RecordedHold | Attestation | Share | MemberHonours

FACT_CLASS_BY_KIND: dict[FactKind, type[Fact]] = {
    FactKind.RATING: Rating,
    FactKind.HONOUR: Honour,
    FactKind.INITIATIVE: Initiative,
    FactKind.DISCIPLINE: Discipline,
    FactKind.HOLD: RecordedHold,
    FactKind.ATTESTATION: Attestation,
    FactKind.SHARE: Share,
    FactKind.MEMBER_HONOURS: MemberHonours,
}

FACT_KIND_BY_CLASS: dict[type[Fact], FactKind] = {shape: kind for kind, shape in FACT_CLASS_BY_KIND.items()}

FIRST_YEAR = 1948
"""The President's call for patriotic emulation is of 11 June 1948; nothing was awarded before."""

INITIATIVE_SCOPES = ("grassroots", "provincial", "national")
DISCIPLINE_LEVELS = ("reprimand", "warning", "salary_reduction", "demotion", "removal", "dismissal")
HOLD_CAUSES = ("discipline", "investigation", "inspection", "audit", "complaint", "press")


def get_fact_kind(content: Fact) -> FactKind:
    return FACT_KIND_BY_CLASS[type(content)]


def build_fact_code(content: Fact) -> str:
    """Return the code under which a condition asks for this fact, such as ``rating:2023``; empty for other kinds."""
    match content:
        case Rating():
            return f"{FactKind.RATING}:{content.year}"
        case Attestation():
            return f"{FactKind.ATTESTATION}:{content.what}:{content.year}"
        case Share():
            return f"{FactKind.SHARE}:{content.what}:{content.year}"
        case MemberHonours():
            return f"{FactKind.MEMBER_HONOURS}:{content.award_id}:{content.year}"
    return ""


def get_fact_year(content: Fact) -> int:
    if isinstance(content, Initiative):
        return content.recognised_on.year
    if isinstance(content, Discipline | RecordedHold):
        return content.since.year
    return content.year


def build_initiative_id(name: str, unit_id: str) -> str:
    """Derive an initiative's id: it counts once whoever its authors are, but two units may use the same name."""
    return slugify_name(f"{name} {unit_id}")


def build_initiative_key(initiative: Initiative) -> str:
    """Build a key that identifies one person's initiative by name, since each unit gives the initiative its own id."""
    return canonicalize_name(initiative.name) or initiative.id


def get_import_file_hash(content: Fact) -> str:
    """Return the hash of the list that a fact was imported from, or ""."""
    return content.imported_from if isinstance(content, Rating | Honour | Initiative) else ""


def check_year_in_range(year: int, today: date) -> None:
    if not FIRST_YEAR <= year <= today.year:
        raise FactInvalid(field="year", given=str(year), allowed=f"{FIRST_YEAR} .. {today.year}", variant="year")


def check_fact_content(content: Fact, today: date) -> None:
    """Validate a declared fact as of ``today``.

    Raises:
        FactInvalid: a year is out of range, a period ends before it begins, a code is unknown, or a
            field is set that only a decision may set.
    """
    check_year_in_range(get_fact_year(content), today)
    for error in _find_fact_errors(content, today):
        raise error


def parse_share(text: str) -> Ratio:
    """Parse a counted share such as ``21/30``; raise ValueError for anything else."""
    numerator, _, denominator = text.partition("/")
    return Ratio(int(numerator), int(denominator))


def _find_fact_errors(content: Fact, today: date) -> Iterator[FactInvalid]:
    yield from _find_decision_only_field_error("imported_from", get_import_file_hash(content))
    match content:
        case Initiative():
            yield from _find_blank_field_error("id", content.id)
            yield from _find_choice_error("scope", content.scope, INITIATIVE_SCOPES)
            yield from _find_period_errors("recognised_on", content.recognised_on, None, today)
            yield from _find_decision_only_field_error("used_for", content.used_for)
        case Discipline():
            yield from _find_choice_error("level", content.level, DISCIPLINE_LEVELS)
            yield from _find_period_errors("since", content.since, content.to, today)
        case RecordedHold():
            yield from _find_choice_error("cause", content.cause, HOLD_CAUSES)
            yield from _find_period_errors("since", content.since, content.to, today)
        case Honour():
            yield from _find_blank_field_error("award_id", content.award_id)
            yield from _find_decision_only_field_error("nomination_id", content.nomination_id)
            yield from _find_decision_only_field_error("cancelled", "yes" if content.cancelled else "")
        case Attestation() | Share():
            yield from _find_blank_field_error("what", content.what)
        case MemberHonours():
            yield from _find_blank_field_error("award_id", content.award_id)
            if content.count < 0:
                yield FactInvalid(field="count", given=str(content.count), allowed="0, 1, 2 …", variant="integer")
        case Rating():
            return


def _find_blank_field_error(field: str, value: str) -> Iterator[FactInvalid]:
    if not value.strip():
        yield FactInvalid(field=field, given="", allowed="…", variant="missing")


def _find_choice_error(field: str, value: str, allowed: tuple[str, ...]) -> Iterator[FactInvalid]:
    if value not in allowed:
        yield FactInvalid(field=field, given=value, allowed=", ".join(allowed))


def _find_period_errors(field: str, since: date, to: date | None, today: date) -> Iterator[FactInvalid]:
    if since > today:
        yield FactInvalid(field=field, given=since.isoformat(), allowed=f"… {today}", variant="future")
    if to is not None and to < since:
        yield FactInvalid(field="to", given=to.isoformat(), allowed=f"{since} …", variant="before_start")


def _find_decision_only_field_error(field: str, value: str) -> Iterator[FactInvalid]:
    if value:
        yield FactInvalid(field=field, given=value, allowed="–", variant="not_declarable")
