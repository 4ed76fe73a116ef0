"""What a provision says, as a code with facts that the wording puts into words.

Pages, the JSON API and ``suyton rules`` all show provisions through this one place.
"""

from collections.abc import Callable
from enum import StrEnum

from suyton.domain.record.record import RatingLevel
from suyton.domain.rules.edition import Edition, Origin, Stated
from suyton.domain.rules.terms import (
    BaseWage,
    Condition,
    CutOff,
    GeneralRule,
    Ground,
    Measure,
    Prize,
    Route,
)
from suyton.rules.fingerprint import sum_of, text_of
from suyton.rules.pack import Pack
from suyton.rules.provision import Provision
from suyton.rules.tables import CALENDAR_LIMITS

Facts = dict[str, str]
CLASSES = ("first", "second", "third")
"""Of an order, as the facts of its prize name them."""


def edition(pack: Pack) -> Edition:
    """A pack laid open."""
    its_own, text = own(pack), text_of(pack)
    return Edition(
        id=pack.edition,
        title=pack.title,
        valid_from=pack.valid_from,
        because=pack.because,
        sha256=sum_of(text),
        based_on=pack.based_on,
        award_ids=tuple(award.id for award in pack.awards),
        provisions=tuple(
            state_provision(path, found, its_own=path in its_own)
            for path, found in pack.provisions.items()
        ),
        text=text,
    )


def state_provision(path: str, provision: Provision, *, its_own: bool = True) -> Stated:
    """One provision in coded words."""
    value = provision.value
    code, facts = _say_value(path, value)
    return Stated(
        path=path,
        code=code,
        facts=tuple(facts.items()),
        papers=_papers(value),
        source=provision.citation.source,
        confirmed=provision.citation.confirmed,
        phrase=provision.phrase,
        note=provision.note,
        its_own=its_own,
        name_vi=value.name_vi if isinstance(value, Ground) else "",
        name_en=value.name_en if isinstance(value, Ground) else "",
        origin=provision.origin,
    )


def own(pack: Pack) -> dict[str, Provision]:
    """What the pack's own files and the province say, without what it takes over from its base."""
    return {
        path: found
        for path, found in pack.provisions.items()
        if found.origin is not Origin.STATE or found.file.partition("/")[0] == pack.id
    }


def routes(pack: Pack, award_id: str) -> tuple[tuple[str, tuple[str, ...]], ...]:
    """The ways that an award has, by the name of their route, each with its stations."""
    prefix = f"award.{award_id}.route."
    return tuple(
        (path.removeprefix(prefix), found.value.stations)
        for path, found in pack.provisions.items()
        if path.startswith(prefix) and isinstance(found.value, Route)
    )


def _say_value(path: str, value: object) -> tuple[str, Facts]:
    match value:
        case Route():
            return "route", {"stations": _join_codes(value.stations)}
        case Condition():
            return f"condition.{value.measure}", _CONDITIONS[value.measure](value)
        case Ground():
            return "ground", {
                "kinds": _join_codes(value.kinds),
                "subjects": _join_codes(value.subjects),
            }
        case Prize(by_class=classes) if classes:
            every = dict(zip(CLASSES, map(str, classes), strict=True))
            return "prize_by_class", {"multiple": str(value.multiple)} | every
        case Prize():
            return "prize", {"multiple": str(value.multiple)}
        case BaseWage():
            return "base_wage", {"vnd": str(value.vnd), "since": value.valid_from.isoformat()}
        case GeneralRule(except_between=awards) if awards:
            return "general_except_between", {"awards": _join_codes(awards)}
        case GeneralRule():
            return "general_in_part", {"months": str(value.months_left)}
        case CutOff():
            code = "cut_off_later" if value.years_later else "cut_off"
            day = {"day": f"{value.day:02}/{value.month:02}"}
            return code, day | ({"years": str(value.years_later)} if value.years_later else {})
    return _plain(path, value)


def _plain(path: str, value: object) -> tuple[str, Facts]:
    """A single value: its code is the last word of its path, or what all of its table share."""
    head, key = path.partition(".")[0], path.rpartition(".")[2]
    if head == "general":
        between = {"awards": _join_codes(value)} if isinstance(value, tuple) else {}
        return ("general_between" if between else "general"), between
    if head == "limit":
        code = "days" if key in CALENDAR_LIMITS else "working_days"
        return ("score" if key == "score_maximum" else code), {"value": str(value)}
    if value is None:
        return "unlimited", {}
    if key == "caps_yes":
        return ("caps_yes" if value else "caps_not"), {}
    if isinstance(value, bool):
        return ("secret" if value else "open"), {}
    return key, {"value": _join_codes(value) if isinstance(value, tuple) else str(value)}


def _papers(value: object) -> tuple[str, ...]:
    match value:
        case Route():
            return value.dossier
        case Condition() | Ground():
            return value.evidence
    return ()


def _join_codes(codes: tuple[str, ...]) -> str:
    return ", ".join(str(code) for code in codes)


def _in_years(condition: Condition) -> Facts:
    return {"accepted": _join_codes(condition.any_of), "years": str(condition.years)}


def _either(condition: Condition) -> Facts:
    levels = tuple(one for one in condition.any_of if one in _values(RatingLevel))
    awards = tuple(one for one in condition.any_of if one not in levels)
    return {
        "levels": _join_codes(levels),
        "awards": _join_codes(awards),
        "years": str(condition.years),
    }


def _count_facts(condition: Condition) -> Facts:
    return {"accepted": _join_codes(condition.any_of), "count": str(condition.count)}


def _values(terms: type[StrEnum]) -> frozenset[str]:
    return frozenset(one.value for one in terms)


_CONDITIONS: dict[Measure, Callable[[Condition], Facts]] = {
    Measure.RATING: _in_years,
    Measure.HONOUR: _in_years,
    Measure.RATING_OR_HONOUR: _either,
    Measure.INITIATIVE: _count_facts,
    Measure.SHARE: lambda one: {
        "accepted": _join_codes(one.any_of),
        "at_least": str(one.at_least),
    },
    Measure.MEMBER_HONOUR: _count_facts,
    Measure.NO_DISCIPLINE: lambda one: {"accepted": _join_codes(one.any_of)},
    Measure.ATTESTED: lambda one: {"accepted": _join_codes(one.any_of)},
    Measure.LEADS_BLOC: lambda one: {},
    Measure.MOVEMENT_YEARS: lambda one: {"count": str(one.count)},
}
