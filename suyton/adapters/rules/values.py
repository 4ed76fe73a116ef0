"""Parses the values of provisions into domain types."""

from decimal import Decimal, InvalidOperation
from enum import StrEnum
from typing import TypeVar

from suyton.adapters.rules.provision import read_citation
from suyton.adapters.toml_reader import Section
from suyton.domain.authority import Role
from suyton.domain.rules.rulebook import CandidateRule
from suyton.domain.rules.terms import (
    END_OF,
    BaseWage,
    CommendationKind,
    Condition,
    CutOff,
    GeneralRule,
    GeneralRuleId,
    Ground,
    Holding,
    Measure,
    PaperForm,
    Prize,
    Ratio,
    Recusal,
    Route,
    Station,
    SubjectKind,
    TieRule,
    UnitKind,
)

UNLIMITED = "unlimited"
"""Written for a quota where nothing limits it, since TOML has no empty value."""
ROUTES = {f"{kind}{'_within' * within}": (kind, within) for kind in CommendationKind for within in (False, True)}
"""Names of routes: ``merit``, and ``merit_within`` for those who are within a unit."""
TermT = TypeVar("TermT", bound=StrEnum)

_TERMS: dict[str, type[StrEnum]] = {"candidates": CandidateRule, "tie": TieRule, "form": PaperForm, "recusal": Recusal}
"""Provisions whose value is one enum member."""
_LISTS: dict[str, type[StrEnum]] = {"subjects": SubjectKind, "units": UnitKind, "signed_for_by": Role}
"""Provisions whose value is a list of enum members."""


def award_value(section: Section, key: str) -> object:
    """Parse the value of a simple provision of an award or a ballot."""
    match key:
        case "subjects" | "units" | "signed_for_by":
            return _terms(section, "value", _LISTS[key])
        case "candidates" | "tie" | "form" | "recusal":
            return term(section, "value", _TERMS[key])
        case "decided_by":
            return one_of(section, "value", tuple(END_OF))
        case "dossier" | "orders" | "medals":
            return section.texts("value")
        case "threshold" | "quorum":
            return share(section, "value", or_more_than=key == "threshold")
        case "secret" | "caps_yes":
            return section.flag("value")
        case "choose_at_most" | "second_ballots" | "secrecy_least" | "publication":
            return section.count("value")
    if section.value("value", "a whole number or unlimited") == UNLIMITED:
        return None
    return section.count("value")


def route(section: Section, name: str) -> Route:
    """Parse the route of one kind of commendation. ``name`` is a key of ``ROUTES``."""
    kind, within = ROUTES[name]
    stations = _terms(section, "stations", Station)
    has_its_own = not within and section.has("dossier")
    dossier = section.texts("dossier") if has_its_own else ()
    return Route(kind, stations, read_citation(section), dossier, within)


def condition(section: Section, condition_id: str) -> Condition:
    """Parse a condition of eligibility."""
    return Condition(
        condition_id,
        term(section, "measure", Measure),
        read_citation(section),
        any_of=_texts(section, "any_of"),
        years=section.count("years") if section.has("years") else 1,
        count=section.count("count") if section.has("count") else 1,
        at_least=share(section, "at_least") if section.has("at_least") else None,
        evidence=_texts(section, "evidence"),
        held=tuple(map(_holding, section.sections("held"))) if section.has("held") else (),
        kinds=_terms(section, "kinds", CommendationKind) if section.has("kinds") else (),
    )


def ground(section: Section, ground_id: str) -> Ground:
    """Parse a ground for an award, without its conditions."""
    return Ground(
        ground_id,
        section.text("name_vi"),
        section.text("name_en"),
        read_citation(section),
        _terms(section, "kinds", CommendationKind),
        _terms(section, "subjects", SubjectKind),
        evidence=_texts(section, "evidence"),
    )


def general_rule(section: Section, name: str) -> GeneralRule:
    """Parse a rule across awards that has exceptions."""
    return GeneralRule(
        GeneralRuleId(name),
        read_citation(section),
        except_between=_texts(section, "except_between"),
        months_left=section.count("months_left") if section.has("months_left") else 0,
    )


def _holding(section: Section) -> Holding:
    """Parse a previously received award that satisfies a condition."""
    counts = {name: section.count(name) for name in ("times", "within", "before", "apart") if section.has(name)}
    found = Holding(section.text("award"), **counts, besides=_texts(section, "besides"))
    section.finish()
    return found


def prize(section: Section, subject: str) -> Prize:
    """Parse a prize. Its multiple of the base wage is a string, to avoid float rounding."""
    multiple = _multiple(section, "multiple", section.text("multiple"))
    by_class = tuple(_multiple(section, "by_class", one) for one in _texts(section, "by_class"))
    if len(by_class) not in {0, 3}:
        section.fault("by_class", f"has {len(by_class)}", "one for each of three classes")
    order = section.text("order", "")
    return Prize(SubjectKind(subject), multiple, read_citation(section), by_class, order)


def _multiple(section: Section, name: str, text: str) -> Decimal:
    allowed = "a decimal above 0 as text, such as “1.5”"
    try:
        multiple = Decimal(text)
    except InvalidOperation:
        section.fault(name, f"is {text!r}", allowed)
    if not multiple.is_finite() or multiple <= 0:
        section.fault(name, f"is {text!r}", allowed)
    return multiple


def cut_off(section: Section) -> CutOff:
    """Parse the yearly deadline for submitting a dossier."""
    month, day = section.count("month"), section.count("day")
    later = section.count("years_later") if section.has("years_later") else 0
    # Only yearly merit has such a deadline.
    found = CutOff(month, day, later, read_citation(section), (CommendationKind.MERIT,))
    try:
        found.day_of(2023)
    except ValueError:
        section.fault("day", f"is {day} in month {month}", "a day that every year has")
    return found


def base_wage(section: Section) -> BaseWage:
    """Parse the statutory base wage in VND per month, and its start date."""
    return BaseWage(section.day("valid_from"), section.count("vnd"), read_citation(section))


def one_of(section: Section, name: str, allowed: tuple[str, ...]) -> str:
    """Read a string that must be one of ``allowed``."""
    value = section.text(name)
    if value not in allowed:
        section.fault(name, f"is {value!r}", ", ".join(allowed))
    return value


def term(section: Section, name: str, terms: type[TermT]) -> TermT:
    """Read a string as a member of the enum ``terms``."""
    return terms(one_of(section, name, tuple(one.value for one in terms)))


def share(section: Section, name: str, *, or_more_than: bool = False) -> Ratio:
    """Parse a share written as “4/5”. A float would round, and votes are counted exactly.

    With ``or_more_than``, a strict threshold such as the majority “>1/2” is allowed too.
    """
    allowed = "a share from 0/1 to 1/1, written such as 4/5"
    allowed += ", or >1/2 for more than a half" if or_more_than else ""
    value = section.value(name, allowed)
    try:
        given = Ratio.parse(str(value))
    except ValueError:
        section.fault(name, f"is {value!r}", allowed)
    if given.more_than and (not or_more_than or given.numerator == given.denominator):
        section.fault(name, f"is {value!r}", allowed)
    return given


def _terms(section: Section, name: str, terms: type[TermT]) -> tuple[TermT, ...]:
    allowed = ", ".join(one.value for one in terms)
    texts = section.texts(name)
    for text in texts:
        if text not in set(terms):
            section.fault(name, f"has {text!r}", allowed)
    if not texts:
        section.fault(name, "is empty", f"one or more of {allowed}")
    return tuple(terms(text) for text in texts)


def _texts(section: Section, name: str) -> tuple[str, ...]:
    return section.texts(name) if section.has(name) else ()
