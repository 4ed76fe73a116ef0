"""Describes provisions as a wording code with parameters, for pages, the JSON API and ``suyton rules``."""

from suyton.adapters.rules.legal_texts import find_cited_instrument
from suyton.adapters.rules.pack_hash import serialize_pack
from suyton.adapters.rules.pack_parsing import Pack
from suyton.adapters.rules.provision import Provision
from suyton.adapters.rules.table_parsing import CALENDAR_DAY_LIMITS
from suyton.domain.hashing import hash_text
from suyton.domain.record.record import RatingLevel
from suyton.domain.rules.allowance import Allowance
from suyton.domain.rules.award_rules import BaseWage, Condition, CutOff, GeneralRule, Ground, Measure, Prize, Route
from suyton.domain.rules.pack_display import Edition, Origin, Stated

Facts = dict[str, str]
ORDER_CLASSES = ("first", "second", "third")
"""The classes of a state order, as the parameters of its prize name them."""


def describe_edition(pack: Pack) -> Edition:
    uninherited_provisions = list_uninherited_provisions(pack)
    canonical_json = serialize_pack(pack)
    return Edition(
        id=pack.edition_id,
        title=pack.title,
        valid_from=pack.valid_from,
        because=pack.choice_reason,
        sha256=hash_text(canonical_json),
        based_on=pack.based_on,
        award_ids=tuple(award.id for award in pack.awards),
        provisions=tuple(
            describe_provision(
                path,
                provision,
                is_uninherited=path in uninherited_provisions,
                amended_instruments=pack.amended_instruments,
            )
            for path, provision in pack.provisions.items()
        ),
        text=canonical_json,
        own_award_ids=tuple(award.id for award in pack.awards if award.is_own),
    )


def describe_provision(
    path: str, provision: Provision, *, is_uninherited: bool = True, amended_instruments: tuple[str, ...] = ()
) -> Stated:
    """Describe a provision as a message code with its parameters (``params``) and its source.

    ``is_uninherited`` is false if the pack takes the provision over from its base.
    """
    value = provision.value
    citation = provision.citation
    checked_instrument = find_cited_instrument(citation.source) if citation.confirmed and provision.phrase else ""
    code, params = _describe_provision_value(path, value)
    return Stated(
        path=path,
        code=code,
        facts=tuple(params.items()),
        papers=_list_required_papers(value),
        source=provision.citation.source,
        confirmed=provision.citation.confirmed,
        phrase=provision.phrase,
        note=provision.note,
        its_own=is_uninherited,
        name_vi=value.name_vi if isinstance(value, Ground) else "",
        name_en=value.name_en if isinstance(value, Ground) else "",
        origin=provision.origin,
        checked_against=checked_instrument,
        is_text_amended=checked_instrument in amended_instruments,
    )


def list_uninherited_provisions(pack: Pack) -> dict[str, Provision]:
    return {
        path: provision
        for path, provision in pack.provisions.items()
        if provision.origin is not Origin.STATE or provision.file.partition("/")[0] == pack.id
    }


def list_award_routes(pack: Pack, award_id: str) -> tuple[tuple[str, tuple[str, ...]], ...]:
    prefix = f"award.{award_id}.route."
    return tuple(
        (path.removeprefix(prefix), provision.value.stations)
        for path, provision in pack.provisions.items()
        if path.startswith(prefix) and isinstance(provision.value, Route)
    )


def _describe_provision_value(path: str, value: object) -> tuple[str, Facts]:
    """Return the message code and the parameters that put a provision's value into words."""
    match value:
        case Route():
            return "route", {"stations": ", ".join(value.stations)}
        case Condition():
            return _describe_condition(value)
        case Ground():
            return "ground", {"kinds": ", ".join(value.kinds), "subjects": ", ".join(value.subjects)}
        case Prize():
            return _describe_prize(value)
        case BaseWage():
            return "base_wage", {"vnd": str(value.vnd), "since": value.valid_from.isoformat()}
        case GeneralRule(except_between=awards) if awards:
            return "general_except_between", {"awards": ", ".join(awards)}
        case GeneralRule():
            return "general_in_part", {"months": str(value.months_left)}
        case CutOff():
            day = f"{value.day:02}/{value.month:02}"
            if value.years_later:
                return "cut_off_later", {"day": day, "years": str(value.years_later)}
            return "cut_off", {"day": day}
    return _describe_simple_value(path, value)


def _describe_prize(prize: Prize) -> tuple[str, Facts]:
    if prize.vnd:
        return "prize_fixed", {"vnd": str(prize.vnd)}
    by_class = dict(zip(ORDER_CLASSES, map(str, prize.by_class), strict=False))
    return ("prize_by_class" if by_class else "prize"), {"multiple": str(prize.multiple)} | by_class


def _describe_simple_value(path: str, value: object) -> tuple[str, Facts]:
    section = path.partition(".")[0]
    key = path.rpartition(".")[2]
    if isinstance(value, Allowance):
        return describe_allowance(value)
    if section == "general" and isinstance(value, tuple):
        return "general_between", {"awards": ", ".join(value)}
    if section == "general":
        return "general", {}
    if section in {"limit", "bloc_score_maximum"}:
        return _choose_limit_code(path, key), {"value": str(value)}
    if value is None:
        return "unlimited", {}
    if key in {"caps_yes", "retired"} or isinstance(value, bool):
        return _choose_flag_code(key, is_set=bool(value)), {}
    return key, {"value": ", ".join(value) if isinstance(value, tuple) else str(value)}


def _choose_limit_code(path: str, key: str) -> str:
    if "score_maximum" in path:
        return "score"
    return "days" if key in CALENDAR_DAY_LIMITS else "working_days"


def _choose_flag_code(key: str, *, is_set: bool) -> str:
    if key == "caps_yes":
        return "caps_yes" if is_set else "caps_not"
    if key == "retired":
        return "retired" if is_set else "not_retired"
    return "secret" if is_set else "open"


def describe_allowance(allowance: Allowance) -> tuple[str, Facts]:
    """Return an allowance's wording code and its parameters, including those that have their default value."""
    code = "allowance_share" if allowance.share else "allowance"
    return code, {"recipients": "all", "counted_from": allowance.milestone.value} | allowance.format_terms()


def _list_required_papers(value: object) -> tuple[str, ...]:
    match value:
        case Route():
            return value.dossier
        case Condition() | Ground():
            return value.evidence
    return ()


def _describe_condition(condition: Condition) -> tuple[str, Facts]:
    params = _build_condition_params(condition)
    if condition.measure is Measure.ATTESTED and condition.name_vi and not condition.name_en:
        return "condition.standard", {"name": condition.name_vi}
    if condition.measure is Measure.ATTESTED and condition.formerly:
        return "condition.attested_or_former", params | {"formerly": ", ".join(condition.formerly)}
    return f"condition.{condition.measure}", params


def _build_condition_params(condition: Condition) -> Facts:
    accepted_values = ", ".join(condition.any_of)
    years = str(condition.years)
    count = str(condition.count)
    match condition.measure:
        case Measure.RATING | Measure.HONOUR:
            return {"accepted": accepted_values, "years": years}
        case Measure.RATING_OR_HONOUR:
            levels = [value for value in condition.any_of if value in set(RatingLevel)]
            awards = [value for value in condition.any_of if value not in levels]
            return {"levels": ", ".join(levels), "awards": ", ".join(awards), "years": years}
        case Measure.INITIATIVE | Measure.MEMBER_HONOUR:
            return {"accepted": accepted_values, "count": count}
        case Measure.SHARE:
            return {"accepted": accepted_values, "at_least": str(condition.at_least)}
        case Measure.NO_DISCIPLINE | Measure.ATTESTED:
            return {"accepted": accepted_values}
        case (
            Measure.LEADS_BLOC
            | Measure.NEVER_HELD
            | Measure.NOT_POSTHUMOUS
            | Measure.NEVER_DISCIPLINED
            | Measure.FOREIGNER
        ):
            return {}
        case Measure.MOVEMENT_YEARS:
            return {"count": count}
