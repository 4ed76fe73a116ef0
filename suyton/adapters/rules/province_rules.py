"""Rules that a province sets by page or API to override a pack; they share the parser of rule files."""

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum
from itertools import chain
from typing import Any, cast

from suyton.adapters.rules import table_parsing, value_parsing
from suyton.adapters.rules.allowance_parsing import build_allowance_table, check_allowance_references
from suyton.adapters.rules.pack_hash import affects_case_judgement
from suyton.adapters.rules.pack_parsing import Overlay, Pack, parse_awards_and_provisions
from suyton.adapters.rules.provision import Provision
from suyton.adapters.rules.provision_descriptions import ORDER_CLASSES, describe_provision
from suyton.adapters.rules.rulebook_builder import find_award_provision
from suyton.adapters.rules.validation import (
    NAMED_BY_PROVINCE,
    PrerequisiteMissing,
    RuleWeakerThanLaw,
    check_overlay_not_weaker,
    check_pack_complete,
    find_stricter_law,
    keep_silent_members_in_count,
)
from suyton.adapters.toml_reader import DataFileFault, Section
from suyton.domain import errors
from suyton.domain.audit import hash_canonical_json
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.allowance import Allowance
from suyton.domain.rules.award_rules import (
    LAST_STATION_BY_AUTHORITY,
    BaseWage,
    Citation,
    CommendationKind,
    CutOff,
    PaperForm,
    Prize,
    Recusal,
    Route,
    Station,
    SubjectKind,
    TieRule,
    UnitKind,
    find_route_error,
)
from suyton.domain.rules.pack_display import Origin, Stated, extract_award_id
from suyton.domain.rules.policies import POLICIES, PolicyType
from suyton.domain.rules.province_rules import ALLOWANCE_RULE, BASE_WAGE_RULE, BLOC_SCALE_PREFIX, OwnRule
from suyton.domain.rules.rulebook import CandidateRule
from suyton.domain.text.money_parsing import parse_vnd


class Shape(StrEnum):
    """The format of a rule's value, which also determines its form control."""

    SHARE = "share"
    MAJORITY = "majority"
    """A share, or more than a share: ``>1/2``."""
    COUNT = "count"
    QUOTA = "quota"
    """A whole number; empty for no limit."""
    TEXT = "text"
    MULTIPLE = "multiple"
    """A multiple of the base wage."""
    WAGE = "wage"
    """VND per month, from a given day."""
    DAY = "day"
    """A day in the award year (``10/12``), or a day and years later (``30/6``, ``1``)."""
    YES_NO = "yes_no"
    ONE = "one"
    """One of its options."""
    MANY = "many"
    """Any of its options."""
    WAY = "way"
    """A route, as a list of stations."""
    ALLOWANCE = "allowance"
    """An allowance's terms, each as ``term=value``."""


@dataclass(frozen=True)
class SettableRule:
    rule: str
    """The path of the provision in a pack, without its award."""
    shape: Shape
    options: tuple[str, ...] = ()
    second_value_shape: Shape | None = None
    """The shape of an optional second value: the most that may be chosen, or a group's name."""

    @property
    def is_set_per_award(self) -> bool:
        return self.rule.partition(".")[0] not in {"bloc_score_maximum", "limit", "policy", "money", "general"}

    @property
    def display_group(self) -> str:
        if self.rule == _USUAL_SCALE_RULE:
            return "bloc_score_maximum"
        head, dot, _ = self.rule.partition(".")
        return {"money": "prize"}.get(head, head) if dot else "award"

    @property
    def can_be_set_for_all_awards(self) -> bool:
        return self.is_set_per_award and self.rule.partition(".")[0] in _KEYS_WITH_DEFAULTS


_USUAL_SCALE_RULE = "limit.score_maximum"
_KEYS_WITH_DEFAULTS = {*table_parsing.DEFAULT_KEYS, *table_parsing.BALLOT_TABLES, table_parsing.UNIT_CUT_OFF}
_COMPANION_RULES = {"form": "choose_at_most", "equal_scores": "equal_scores_group", "given_name": "given_name_en"}
_SHAPES_BY_POLICY_TYPE = {
    PolicyType.CHOICE: Shape.ONE,
    PolicyType.LIST: Shape.MANY,
    PolicyType.TEXT: Shape.TEXT,
    PolicyType.LAST_DAY: Shape.DAY,
}


def _list_enum_values(members: Iterable[StrEnum]) -> tuple[str, ...]:
    return tuple(member.value for member in members)


def _list_settable_ballot_rules(ballot_table: str) -> Iterator[SettableRule]:
    yield SettableRule(f"{ballot_table}.quorum", Shape.SHARE)
    yield SettableRule(f"{ballot_table}.threshold", Shape.MAJORITY)
    yield SettableRule(f"{ballot_table}.secret", Shape.YES_NO, ("yes", "no"))
    yield SettableRule(f"{ballot_table}.quota", Shape.QUOTA)
    yield SettableRule(f"{ballot_table}.tie", Shape.ONE, _list_enum_values(TieRule))
    yield SettableRule(f"{ballot_table}.second_ballots", Shape.COUNT)
    yield SettableRule(f"{ballot_table}.form", Shape.ONE, _list_enum_values(PaperForm), Shape.COUNT)
    yield SettableRule(f"{ballot_table}.caps_yes", Shape.YES_NO, ("yes", "no"))
    yield SettableRule(f"{ballot_table}.secrecy_least", Shape.COUNT)


def _list_settable_rules() -> Iterator[SettableRule]:
    """Yield each rule that a province can set in a form, with the format (`Shape`) of its value.

    `ONE` and `MANY` choose among options, `WAY` is a route, and `MULTIPLE` is a multiple of the base wage.
    """
    yield from _list_settable_ballot_rules("council_ballot")
    yield from _list_settable_ballot_rules("bloc_ballot")
    yield SettableRule("bloc_ballot.recusal", Shape.ONE, _list_enum_values(Recusal))
    yield SettableRule("candidates", Shape.ONE, _list_enum_values(CandidateRule))
    yield SettableRule("cut_off", Shape.DAY)
    yield SettableRule("dossier", Shape.MANY)
    yield SettableRule("publication", Shape.COUNT)
    yield SettableRule("opinions", Shape.TEXT)
    yield SettableRule("publication_after_council", Shape.COUNT)
    yield SettableRule("given_name", Shape.TEXT, second_value_shape=Shape.TEXT)
    yield SettableRule("retired", Shape.YES_NO, ("yes", "no"))
    yield SettableRule("signed_for_by", Shape.MANY, (Role.VICE_CHAIRMAN, Role.CHAIRMAN))

    for unit_kind in UnitKind:
        yield SettableRule(f"{table_parsing.UNIT_CUT_OFF}.{unit_kind}", Shape.DAY)
    for kind in CommendationKind:
        yield SettableRule(f"route.{kind}", Shape.WAY)
        if kind is CommendationKind.MERIT:  # blocs rank units, so individuals need another route
            yield SettableRule(f"route.{kind}_within", Shape.WAY)
    for subject_kind in SubjectKind:
        yield SettableRule(f"prize.{subject_kind}", Shape.MULTIPLE)

    yield SettableRule(BASE_WAGE_RULE, Shape.WAGE)
    for name in table_parsing.LIMITS:
        if f"limit.{name}" != _USUAL_SCALE_RULE:
            yield SettableRule(f"limit.{name}", Shape.COUNT)
    for name, policy in POLICIES.items():
        if policy.is_settable:
            yield SettableRule(
                f"policy.{name}",
                _SHAPES_BY_POLICY_TYPE[policy.type],
                options=_list_enum_values(policy.options),
                second_value_shape=Shape.TEXT if name in _COMPANION_RULES else None,
            )
    yield SettableRule("general.one_reward_a_year", Shape.MANY)
    yield SettableRule(_USUAL_SCALE_RULE, Shape.COUNT)  # last, because the blocs' own scales follow it


SETTABLE_RULES: Mapping[str, SettableRule] = {
    settable_rule.rule: settable_rule for settable_rule in _list_settable_rules()
}
"""The settable rules, in display order.

The subjects, decider and conditions of the State's awards, and most rules across awards, are set by the
State. An overlay file may still add conditions.
"""


def get_settable_rule(rule: str) -> SettableRule:
    if re.fullmatch(f"{re.escape(BLOC_SCALE_PREFIX)}[^.]+", rule):
        return SettableRule(rule, Shape.COUNT)
    if rule.startswith(f"{ALLOWANCE_RULE}."):
        return SettableRule(rule, Shape.ALLOWANCE)
    settable_rule = SETTABLE_RULES.get(BASE_WAGE_RULE if rule.startswith(f"{BASE_WAGE_RULE}.") else rule)
    if settable_rule is None:
        raise errors.Unknown(noun="own_rule", id=rule)
    return settable_rule


def list_valid_routes(rule: str, decided_by: str) -> tuple[tuple[str, ...], ...]:
    """List the valid routes to an award's decider. Only the route for yearly merit may begin in a bloc."""
    if LAST_STATION_BY_AUTHORITY[decided_by] is Station.UNIT_DECISION:
        return ((Station.UNIT_DECISION,),)

    beginnings = ((), (Station.BLOC,)) if rule == "route.merit" else ((),)
    routes = []
    for beginning in beginnings:
        for advisers in ((), (Station.STANDING_COMMITTEE,), (Station.COUNCIL,)):
            route = (*beginning, Station.APPRAISAL, *advisers, LAST_STATION_BY_AUTHORITY[decided_by])
            if not find_route_error(route, decided_by):
                routes.append(route)
    return tuple(routes)


def list_required_paper_kinds(provisions: Iterable[Stated]) -> tuple[str, ...]:
    kind_lists = ((*provision.papers, *_list_dossier_paper_kinds(provision)) for provision in provisions)
    return tuple(dict.fromkeys(chain.from_iterable(kind_lists)))


def _list_dossier_paper_kinds(provision: Stated) -> tuple[str, ...]:
    return (
        format_as_form_values(SETTABLE_RULES["dossier"], provision)
        if provision.path_without_prefix == "dossier"
        else ()
    )


def list_awards_for_rule(
    settable_rule: SettableRule, award_ids: Iterable[str], paths: Collection[str], own_award_ids: Collection[str] = ()
) -> tuple[str, ...]:
    """List the awards that a rule can be set for. A route or prize can be set only if ``paths`` already has it."""
    if settable_rule.rule in {"given_name", "retired"}:
        allowed_ids = NAMED_BY_PROVINCE if settable_rule.rule == "given_name" else own_award_ids
        return tuple(award_id for award_id in award_ids if award_id in allowed_ids)
    if settable_rule.rule.partition(".")[0] in {"route", "prize"}:
        return tuple(award_id for award_id in award_ids if f"award.{award_id}.{settable_rule.rule}" in paths)
    return tuple(award_ids)


# --- reading ---------------------------------------------------------------------------------------


def parse_own_rule(own_rule: OwnRule) -> Provision:
    settable_rule = get_settable_rule(own_rule.rule)
    if settable_rule.shape is Shape.WAGE:
        return _parse_rule_value(
            own_rule,
            BASE_WAGE_RULE,
            settable_rule.shape,
            (*own_rule.value, own_rule.rule.removeprefix(f"{BASE_WAGE_RULE}.")),
        )
    return _parse_rule_value(
        own_rule,
        own_rule.rule,
        settable_rule.shape,
        own_rule.value[:1] if settable_rule.second_value_shape else own_rule.value,
    )


def describe_own_rule(own_rule: OwnRule) -> Stated:
    return describe_provision(build_rule_path(own_rule.rule, own_rule.award_id), parse_own_rule(own_rule))


def describe_rule_without_citation(rule: str, award_id: str, value: tuple[str, ...]) -> Stated:
    return describe_own_rule(OwnRule(rule, award_id, value, Citation("…", confirmed=False)))


def build_rule_path(rule: str, award_id: str = "") -> str:
    if not get_settable_rule(rule).is_set_per_award:
        return rule
    return f"award.{award_id}.{rule}" if award_id else f"default.{rule}"


def _parse_rule_value(own_rule: OwnRule, rule: str, shape: Shape, form_values: tuple[str, ...]) -> Provision:
    """Parse a form's values by building the rules file that would hold them. Raises RuleValueWrong."""
    # The parser needs an award's id in the path, so "any" serves as a placeholder.
    path = f"award.any.{rule}" if get_settable_rule(own_rule.rule).is_set_per_award else rule
    try:
        table = (
            build_allowance_table(form_values) if shape is Shape.ALLOWANCE else _build_toml_table(shape, form_values)
        )
        table |= {"citation": own_rule.citation.source, "confirmed": False}
        if path.startswith("general."):
            table["awards"] = table.pop("value")

        document: Any = [table] if shape is Shape.WAGE else table
        for name in reversed(path.split(".")):
            document = {name: document}
        if shape is Shape.WAGE:
            path = f"{path}.{table['valid_from']}"
        _, provisions = parse_awards_and_provisions(Section("", "", document))
        provision = provisions[path]
    except (DataFileFault, ValueError, IndexError):
        raise errors.RuleValueWrong(rule=rule.rpartition(".")[2], shape=shape) from None

    # A file proves a confirmed citation by quoting it. Here a named user vouches for it.
    parsed_value = provision.value
    if isinstance(parsed_value, Route | CutOff | Prize | BaseWage):
        parsed_value = replace(parsed_value, citation=own_rule.citation)
    if isinstance(parsed_value, Allowance):
        parsed_value = replace(parsed_value, award_id=own_rule.award_id)
    return replace(provision, value=parsed_value, citation=own_rule.citation, note=own_rule.note, origin=Origin.PAGE)


def _build_toml_table(shape: Shape, form_values: tuple[str, ...]) -> dict[str, Any]:
    """Convert a form's texts to the table that a rules file would have for a value of this shape."""
    max_counts = {Shape.MANY: len(form_values), Shape.WAY: len(form_values), Shape.DAY: 2, Shape.WAGE: 2}
    if len(form_values) > max_counts.get(shape, 1):
        raise ValueError("more than one value")

    match shape:
        case Shape.COUNT:
            return {"value": _parse_int(form_values[0])}
        case Shape.QUOTA:
            return {"value": _parse_int(form_values[0]) if form_values else value_parsing.UNLIMITED}
        case Shape.YES_NO:
            return {"value": ("no", "yes").index(form_values[0]) == 1}
        case Shape.MANY:
            return {"value": list(form_values)}
        case Shape.WAY:
            return {"stations": list(form_values)}
        case Shape.MULTIPLE:
            multiples = [
                _require_regex_match(text.strip(), WAGE_MULTIPLE_PATTERN).replace(",", ".")
                for text in form_values[0].split(";")
            ]
            has_multiple_per_class = len(multiples) > 1
            return {"multiple": multiples[-1]} | ({"by_class": multiples} if has_multiple_per_class else {})
        case Shape.WAGE:
            return {"vnd": _parse_wage(form_values[0]), "valid_from": date.fromisoformat(form_values[1])}
        case Shape.DAY:
            day, month = map(_parse_int, form_values[0].split("/"))
            years_later = ("0", "1", "2").index(form_values[1]) if form_values[1:] else 0
            return {"day": day, "month": month} | ({"years_later": years_later} if years_later else {})
    return {"value": form_values[0]}


WAGE_MULTIPLE_PATTERN = r"\d{1,3}([.,]\d{1,3})?"


def _parse_wage(text: str) -> int:
    # Wages that were stored up to 1.7.0 may have separators anywhere. `SetRule` refuses new ones.
    vnd = parse_vnd(text) or parse_vnd(re.sub(r"[ .,]", "", text))
    if vnd is None or not 100_000 <= vnd < 10**9:
        raise ValueError(text)
    return vnd


def _parse_int(text: str) -> int:
    """Parse an integer of at most four digits: no rule needs more, and deadlines are counted day by day."""
    return int(_require_regex_match(text, r"\d{1,4}"))


def _require_regex_match(text: str, pattern: str) -> str:
    if re.fullmatch(pattern, text, re.ASCII):
        return text
    raise ValueError(text)


def format_as_form_values(settable_rule: SettableRule, provision: Stated) -> tuple[str, ...]:
    """Return the texts with which the rule's form shows this provision."""
    params = dict(provision.facts)
    match settable_rule.shape:
        case Shape.QUOTA if provision.code == "unlimited":
            return ()
        case Shape.YES_NO:
            return ("yes" if provision.code in {"secret", "caps_yes", "retired"} else "no",)
        case Shape.WAY:
            return tuple(params["stations"].split(", "))
        case Shape.MULTIPLE:
            multiples = [params[order_class] for order_class in ORDER_CLASSES if order_class in params]
            return ("; ".join(multiples) or params.get("multiple", ""),)
        case Shape.WAGE:
            return (params["vnd"], params["since"])
        case Shape.DAY:
            return (params["day"], params.get("years", "0"))
        case Shape.MANY:
            return tuple(params.get("awards", params.get("value", "")).split(", "))
    return (params["value"],)


# --- applying to a pack ---


def apply_own_rules(pack: Pack, rules: Iterable[OwnRule], national_pack: Pack) -> Pack:
    """Apply a province's rules to the pack.

    Raise DataFileFault if a rule is weaker than ``national_pack`` or needs a missing provision, and DomainError if it
    cannot be parsed or names an unknown award.
    """
    # Rules for one award come last, so that they override those for all awards. None removes a provision.
    overrides: dict[str, Provision | None] = {}
    for own_rule in sorted(rules, key=lambda rule: rule.award_id != ""):
        overrides |= _expand_rule_to_provisions(own_rule, pack, national_pack)

    province_provisions = {path: provision for path, provision in overrides.items() if provision}
    check_overlay_not_weaker(national_pack, Overlay(id="", file="", province_id="", provisions=province_provisions))
    overrides |= keep_silent_members_in_count(province_provisions, national_pack)

    provisions = {path: provision for path, provision in {**pack.provisions, **overrides}.items() if provision}
    if provisions == pack.provisions:
        return pack
    new_pack = replace(pack, provisions=provisions)
    check_pack_complete(new_pack)

    overrides_affecting_cases = {
        path: provision
        for path, provision in overrides.items()
        if provision is None or affects_case_judgement(path, provision)
    }
    if not overrides_affecting_cases:
        return new_pack
    return replace(new_pack, edition_suffix=f"{pack.edition_suffix}+{_hash_provisions(overrides_affecting_cases)}")


def _hash_provisions(provisions: Mapping[str, Provision | None]) -> str:
    """Hash the provisions' values, not their citations, so cases under equal rules share an edition."""
    descriptions = {path: provision and describe_provision(path, provision) for path, provision in provisions.items()}
    rules = {
        path: description and [description.code, description.facts, description.papers]
        for path, description in descriptions.items()
    }
    return hash_canonical_json(rules)[:8]


def apply_allowed_rules(
    pack: Pack, rules: tuple[OwnRule, ...], national_pack: Pack
) -> tuple[Pack, Mapping[OwnRule, errors.DomainError]]:
    """Apply the province's rules that the pack allows, and also return an error for each rejected rule.

    A stored rule can be rejected because a later law is stricter.
    """
    with suppress(DataFileFault, errors.DomainError):
        return apply_own_rules(pack, rules, national_pack), {}

    accepted_rules: list[OwnRule] = []
    errors_by_rule: dict[OwnRule, errors.DomainError] = {}
    for rule in rules:
        try:
            apply_own_rules(pack, [*accepted_rules, rule], national_pack)
            accepted_rules.append(rule)
        except DataFileFault as error:
            errors_by_rule[rule] = convert_error_to_refusal(error)
        except errors.DomainError as refusal:
            errors_by_rule[rule] = refusal
    return apply_own_rules(pack, accepted_rules, national_pack), errors_by_rule


def _expand_rule_to_provisions(own_rule: OwnRule, pack: Pack, national_pack: Pack) -> dict[str, Provision | None]:
    """Map the path of each provision that a province's rule sets to its new value, or to None to remove it."""
    settable_rule = get_settable_rule(own_rule.rule)
    own_provision = parse_own_rule(own_rule)
    paths = tuple(_list_paths_set_by_rule(own_rule, own_provision, pack, national_pack))

    if isinstance(own_provision.value, Route):
        return {
            path: _check_route_and_inherit_dossier(own_provision, own_provision.value, pack, path) for path in paths
        }
    if isinstance(own_provision.value, Prize):
        orders_by_path = {path: cast(Prize, pack.provisions[path].value).order for path in paths}
        return {
            path: replace(own_provision, value=replace(own_provision.value, order=orders_by_path[path]))
            for path in paths
        }
    if isinstance(own_provision.value, Allowance):
        _check_own_allowance_references(dict.fromkeys(paths, own_provision), pack)
    if settable_rule.rule == "dossier":
        known_papers = list_required_paper_kinds(
            describe_provision(path, provision) for path, provision in pack.provisions.items()
        )
        if not {*own_rule.value} <= {*known_papers}:
            raise errors.RuleValueWrong(rule=own_rule.rule, shape=settable_rule.shape)

    # Some rules take a second value that sets a companion rule, such as the English form of a name.
    companion_shape = settable_rule.second_value_shape
    if companion_shape is None:
        return dict.fromkeys(paths, own_provision)

    rule_name = own_rule.rule.rpartition(".")[2]
    companion_name = _COMPANION_RULES[rule_name]
    companion_provision = None
    if companion_values := own_rule.value[1:]:
        companion_rule = own_rule.rule.removesuffix(rule_name) + companion_name
        companion_provision = _parse_rule_value(own_rule, companion_rule, companion_shape, companion_values)

    provisions: dict[str, Provision | None] = {}
    for path in paths:
        provisions[path] = own_provision
        provisions[f"{path.rpartition('.')[0]}.{companion_name}"] = companion_provision
    return provisions


def _check_own_allowance_references(provisions: Mapping[str, Provision], pack: Pack) -> None:
    try:
        check_allowance_references(provisions, pack.provisions)
    except DataFileFault as error:
        raise errors.AllowanceInvalid(term=error.key.rpartition(".")[2]) from None


def _check_route_and_inherit_dossier(provision: Provision, route: Route, pack: Pack, path: str) -> Provision:
    """Validate a route for this pack, and give it the required dossier of the route that it replaces."""
    decided_by = find_award_provision(pack, extract_award_id(path), "decided_by")
    replaced_route = pack.provisions[path].value
    rule = path.split(".", 2)[2]
    if route.stations not in list_valid_routes(rule, str(decided_by.value if decided_by else "")):
        raise errors.RuleValueWrong(rule="route", shape=Shape.WAY)
    dossier = replaced_route.dossier if isinstance(replaced_route, Route) else ()
    return replace(provision, value=replace(route, dossier=dossier))


def _list_paths_set_by_rule(own_rule: OwnRule, provision: Provision, pack: Pack, national_pack: Pack) -> Iterator[str]:
    """Yield the provision paths that a province's rule sets.

    A rule for all awards also overrides each award's own provision, unless the law for that award is stricter.
    """
    settable_rule = get_settable_rule(own_rule.rule)
    own_award_ids = [award.id for award in pack.awards if award.is_own]
    award_ids = list_awards_for_rule(settable_rule, (award.id for award in pack.awards), pack.provisions, own_award_ids)
    needs_missing_award_id = (
        settable_rule.is_set_per_award and not own_rule.award_id and not settable_rule.can_be_set_for_all_awards
    )
    if needs_missing_award_id or (own_rule.award_id and own_rule.award_id not in award_ids):
        raise errors.AwardUnknown(pack=pack.edition_id, award=own_rule.award_id, known=", ".join(award_ids))

    yield build_rule_path(own_rule.rule, own_rule.award_id)
    if own_rule.award_id or not settable_rule.is_set_per_award:
        return
    for award in pack.awards:
        path = f"award.{award.id}.{own_rule.rule}"
        if path in pack.provisions and not find_stricter_law(national_pack, path, provision.value):
            yield path


def convert_error_to_refusal(error: DataFileFault) -> errors.DomainError:
    award_id = extract_award_id(error.key)
    rule_name = error.key.rpartition(".")[2]
    if isinstance(error, RuleWeakerThanLaw):
        law = describe_provision(error.key, error.law)
        law_json = json.dumps({"code": law.code, "facts": dict(law.facts)})
        return errors.RuleBelowLaw(source=law.source, provision=law_json, award=award_id)
    needed_rule = error.needed_rule if isinstance(error, PrerequisiteMissing) else rule_name
    return errors.RequiredRuleMissing(rule=rule_name, needs=needed_rule, award=award_id)
