"""The rules that a province sets through pages or the API, and how they override a pack.

They go through the same parser as rule files, so a page allows exactly what a file allows.
"""

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum
from itertools import chain
from typing import Any, cast

from suyton.adapters.rules import tables, values
from suyton.adapters.rules.assembling import provision_of
from suyton.adapters.rules.checks import AsksLess, Unfounded, check_not_below, check_pack_complete, find_stricter_law
from suyton.adapters.rules.fingerprint import affects_cases
from suyton.adapters.rules.pack import Overlay, Pack, contents
from suyton.adapters.rules.provision import Provision
from suyton.adapters.rules.showing import CLASSES, state_provision
from suyton.adapters.toml_reader import DataFileFault, Section
from suyton.domain.audit import hash_canonical_json
from suyton.domain.authority import Role
from suyton.domain.errors import AwardUnknown, DomainError, RuleBelowLaw, RuleUnfounded, RuleValueWrong, Unknown
from suyton.domain.rules.edition import Origin, Stated, award_of
from suyton.domain.rules.own import WAGE, OwnRule
from suyton.domain.rules.rulebook import CandidateRule
from suyton.domain.rules.terms import (
    END_OF,
    BaseWage,
    Citation,
    CommendationKind,
    CutOff,
    PaperForm,
    Prize,
    Recusal,
    Route,
    RulesBy,
    Station,
    SubjectKind,
    TieRule,
    find_route_error,
)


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
    """A day in the award year (``10/12``), or a day and how many years later (``30/6``, ``1``)."""
    YES_NO = "yes_no"
    ONE = "one"
    """One of its options."""
    MANY = "many"
    """Any of its options."""
    WAY = "way"
    """A route, as a list of stations."""


@dataclass(frozen=True)
class Settable:
    """One rule that a province may set for itself."""

    rule: str
    shape: Shape
    options: tuple[str, ...] = ()
    more: Shape | None = None
    """The shape of an optional second value: the most that may be chosen, or a group's name."""

    @property
    def is_of_awards(self) -> bool:
        return self.rule.partition(".")[0] not in {"limit", "policy", "money", "general"}

    @property
    def group(self) -> str:
        """The group of rules in which pages show it."""
        head, dot, _ = self.rule.partition(".")
        return {"money": "prize"}.get(head, head) if dot else "award"

    @property
    def is_for_all(self) -> bool:
        """Whether it can be set for all awards at once."""
        return self.is_of_awards and self.rule.partition(".")[0] in _FOR_ALL


_FOR_ALL = {*tables.DEFAULT_KEYS, *tables.BODIES}
_MORE = {"form": "choose_at_most", "equal_scores": "equal_scores_group"}
"""Rules that are set together with a companion provision."""


def _codes(terms: type[StrEnum]) -> tuple[str, ...]:
    return tuple(one.value for one in terms)


def _ballot(body: str) -> Iterator[Settable]:
    yield Settable(f"{body}.quorum", Shape.SHARE)
    yield Settable(f"{body}.threshold", Shape.MAJORITY)
    yield Settable(f"{body}.secret", Shape.YES_NO, ("yes", "no"))
    yield Settable(f"{body}.quota", Shape.QUOTA)
    yield Settable(f"{body}.tie", Shape.ONE, _codes(TieRule))
    yield Settable(f"{body}.second_ballots", Shape.COUNT)
    yield Settable(f"{body}.form", Shape.ONE, _codes(PaperForm), Shape.COUNT)
    yield Settable(f"{body}.caps_yes", Shape.YES_NO, ("yes", "no"))
    yield Settable(f"{body}.secrecy_least", Shape.COUNT)


def _settable() -> Iterator[Settable]:
    yield from _ballot("council_ballot")
    yield from _ballot("bloc_ballot")
    yield Settable("bloc_ballot.recusal", Shape.ONE, _codes(Recusal))
    yield Settable("candidates", Shape.ONE, _codes(CandidateRule))
    yield Settable("cut_off", Shape.DAY)
    yield Settable("dossier", Shape.MANY)
    yield Settable("publication", Shape.COUNT)
    yield Settable("signed_for_by", Shape.MANY, (Role.VICE_CHAIRMAN, Role.CHAIRMAN))
    for kind in CommendationKind:
        yield Settable(f"route.{kind}", Shape.WAY)
        if kind is CommendationKind.MERIT:  # blocs rank units, so individuals need another route
            yield Settable(f"route.{kind}_within", Shape.WAY)
    for subject in SubjectKind:
        yield Settable(f"prize.{subject}", Shape.MULTIPLE)
    yield Settable(WAGE, Shape.WAGE)
    for name in (*tables.CORE_LIMITS, *tables.FURTHER_LIMITS, *tables.CALENDAR_LIMITS):
        yield Settable(f"limit.{name}", Shape.COUNT)
    for name in tables.POLICY_ROLES:
        yield Settable(f"policy.{name}", Shape.ONE, tables.OF_EVERY_CASE)
    for name, terms in tables.POLICY_TERMS.items():
        if terms is not RulesBy:  # the Law says which of its rules judge a year
            more = Shape.TEXT if name in _MORE else None
            yield Settable(f"policy.{name}", Shape.ONE, _codes(terms), more)
    yield Settable("policy.fund", Shape.TEXT)
    yield Settable("general.one_reward_a_year", Shape.MANY)
    yield Settable(tables.LAST_YEAR_UNTIL, Shape.DAY)


SETTABLE: Mapping[str, Settable] = {one.rule: one for one in _settable()}
"""The settable rules, in display order.

An award's subjects, decider and conditions, and most rules across awards, are set by the State. An
overlay file may still add conditions.
"""


def settable(rule: str) -> Settable:
    """Look up a settable rule. Raises Unknown."""
    known = SETTABLE.get(WAGE if rule.startswith(f"{WAGE}.") else rule)
    if known is None:
        raise Unknown(noun="own_rule", id=rule)
    return known


def list_valid_routes(rule: str, decided_by: str) -> tuple[tuple[str, ...], ...]:
    """List the valid routes to an award's decider. Only yearly merit may pass a bloc."""
    if END_OF[decided_by] is Station.UNIT_DECISION:
        return ((Station.UNIT_DECISION,),)
    begins = ((), (Station.BLOC,)) if rule == "route.merit" else ((),)
    advised = ((), (Station.STANDING_COMMITTEE,), (Station.COUNCIL,))
    rows = ((*begin, Station.APPRAISAL, *advice, END_OF[decided_by]) for begin in begins for advice in advised)
    return tuple(row for row in rows if not find_route_error(row, decided_by))


def papers(provisions: Iterable[Stated]) -> tuple[str, ...]:
    """List the distinct kinds of paper that these provisions require."""
    found = ((*one.papers, *_dossier(one)) for one in provisions)
    return tuple(dict.fromkeys(chain.from_iterable(found)))


def _dossier(one: Stated) -> tuple[str, ...]:
    return write_as_typed(SETTABLE["dossier"], one) if one.rest == "dossier" else ()


def awards_with(known: Settable, award_ids: Iterable[str], paths: Collection[str]) -> tuple[str, ...]:
    """List the awards that a rule may be set for, given the pack's ``paths``.

    A route or prize can be set only where the pack already has one.
    """
    must_be_there = known.rule.partition(".")[0] in {"route", "prize"}
    return tuple(one for one in award_ids if not must_be_there or f"award.{one}.{known.rule}" in paths)


# --- reading ---------------------------------------------------------------------------------------


def read_own(one: OwnRule) -> Provision:
    """Parse a province's own rule into a provision. Raises Unknown, RuleValueWrong."""
    known = settable(one.rule)
    if known.shape is Shape.WAGE:
        return _read_value(one, WAGE, known.shape, (*one.value, one.rule.removeprefix(f"{WAGE}.")))
    return _read_value(one, one.rule, known.shape, one.value[:1] if known.more else one.value)


def state_own(one: OwnRule) -> Stated:
    """Describe a province's own rule for display, under its path in a pack."""
    return state_provision(path_of(one.rule, one.award_id), read_own(one))


def suppose_rule(rule: str, award_id: str, value: tuple[str, ...]) -> Stated:
    """Describe a rule with a hypothetical value and a placeholder citation."""
    return state_own(OwnRule(rule, award_id, value, Citation("…", confirmed=False)))


def path_of(rule: str, award_id: str = "") -> str:
    """Return a rule's path in a pack, for one award or as the default."""
    if not settable(rule).is_of_awards:
        return rule
    return f"award.{award_id}.{rule}" if award_id else f"default.{rule}"


def _read_value(one: OwnRule, rule: str, shape: Shape, value: tuple[str, ...]) -> Provision:
    path = f"award.any.{rule}" if settable(one.rule).is_of_awards else rule
    try:
        table = _table(shape, value) | {"citation": one.citation.source, "confirmed": False}
        if path.startswith("general."):
            table["awards"] = table.pop("value")
        document: Any = [table] if shape is Shape.WAGE else table
        for name in reversed(path.split(".")):
            document = {name: document}
        if shape is Shape.WAGE:
            path = f"{path}.{table['valid_from']}"
        found = contents(Section("", "", document))[1][path]
    except (DataFileFault, ValueError, IndexError):
        raise RuleValueWrong(rule=rule.rpartition(".")[2], shape=shape) from None
    # A file proves a confirmed citation by quoting it. Here a named user vouches for it.
    term = found.value
    if isinstance(term, Route | CutOff | Prize | BaseWage):
        term = replace(term, citation=one.citation)
    return replace(found, value=term, citation=one.citation, note=one.note, origin=Origin.PAGE)


def _table(shape: Shape, value: tuple[str, ...]) -> dict[str, Any]:
    """Convert typed values to a rule file's TOML table. Raises ValueError, IndexError."""
    most = {Shape.MANY: len(value), Shape.WAY: len(value), Shape.DAY: 2, Shape.WAGE: 2}
    if len(value) > most.get(shape, 1):
        raise ValueError("more than one value")
    match shape:
        case Shape.COUNT:
            return {"value": _parse_int(value[0])}
        case Shape.QUOTA:
            return {"value": _parse_int(value[0]) if value else values.UNLIMITED}
        case Shape.YES_NO:
            return {"value": ("no", "yes").index(value[0]) == 1}
        case Shape.MANY:
            return {"value": list(value)}
        case Shape.WAY:
            return {"stations": list(value)}
        case Shape.MULTIPLE:
            every = [_require_match(one.strip(), _DECIMAL).replace(",", ".") for one in value[0].split(";")]
            return {"multiple": every[-1]} | ({"by_class": every} if every[1:] else {})
        case Shape.WAGE:
            vnd = _require_match(re.sub(r"[ .,]", "", value[0]), r"\d{6,9}")
            return {"vnd": int(vnd), "valid_from": date.fromisoformat(value[1])}
        case Shape.DAY:
            day, month = map(_parse_int, value[0].split("/"))
            later = ("0", "1", "2").index(value[1]) if value[1:] else 0
            return {"day": day, "month": month} | ({"years_later": later} if later else {})
    return {"value": value[0]}


_DECIMAL = r"\d{1,3}([.,]\d{1,3})?"


def _parse_int(text: str) -> int:
    """Parse an integer of at most four digits.

    No limit or quota needs more, and deadlines are computed day by day.
    """
    return int(_require_match(text, r"\d{1,4}"))


def _require_match(text: str, pattern: str) -> str:
    if re.fullmatch(pattern, text, re.ASCII):
        return text
    raise ValueError(text)


def write_as_typed(known: Settable, one: Stated) -> tuple[str, ...]:
    """Format a provision's value as a user would type it."""
    facts = dict(one.facts)
    match known.shape:
        case Shape.QUOTA if one.code == "unlimited":
            return ()
        case Shape.YES_NO:
            return ("yes" if one.code in {"secret", "caps_yes"} else "no",)
        case Shape.WAY:
            return tuple(facts["stations"].split(", "))
        case Shape.MULTIPLE:
            return ("; ".join(facts[one] for one in CLASSES if one in facts) or facts["multiple"],)
        case Shape.WAGE:
            return (facts["vnd"], facts["since"])
        case Shape.DAY:
            return (facts["day"], facts.get("years", "0"))
        case Shape.MANY:
            return tuple(facts.get("awards", facts.get("value", "")).split(", "))
    return (facts["value"],)


# --- applying to a pack ---


def apply_own_rules(pack: Pack, rules: Iterable[OwnRule], state: Pack) -> Pack:
    """Return the pack with the province's rules applied.

    ``state`` is the same pack without any provincial provisions.

    Raises:
        DataFileFault: a rule is weaker than the State's, or depends on a missing provision.
        DomainError: a rule cannot be parsed, or refers to an award that the pack lacks.
    """
    ours: dict[str, Provision | None] = {}
    for one in sorted(rules, key=lambda rule: rule.award_id != ""):
        ours |= _provisions(one, pack, state)
    own = Overlay("", "", "", {path: found for path, found in ours.items() if found})
    check_not_below(state, own)
    merged = {path: found for path, found in {**pack.provisions, **ours}.items() if found}
    if merged == pack.provisions:
        return pack
    after = replace(pack, provisions=merged)
    check_pack_complete(after)
    judging = {path: one for path, one in ours.items() if one is None or affects_cases(path, one)}
    return replace(after, overlay=f"{pack.overlay}+{_hash_provisions(judging)}") if judging else after


def _hash_provisions(ours: Mapping[str, Provision | None]) -> str:
    """Return a short hash of the provisions' values, ignoring their citations.

    Cases under the same rules then have the same edition and may share a list.
    """
    stated = {path: found and state_provision(path, found) for path, found in ours.items()}
    rules = {path: one and [one.code, one.facts, one.papers] for path, one in stated.items()}
    return hash_canonical_json(rules)[:8]


def apply_allowed_rules(
    pack: Pack, rules: tuple[OwnRule, ...], state: Pack
) -> tuple[Pack, Mapping[OwnRule, DomainError]]:
    """Apply the rules that the pack allows, and return it with the errors of the others.

    A later law can be stricter than a rule that used to be valid.
    """
    with suppress(DataFileFault, DomainError):
        return apply_own_rules(pack, rules, state), {}
    accepted: list[OwnRule] = []
    rejected: dict[OwnRule, DomainError] = {}
    for one in rules:
        try:
            apply_own_rules(pack, [*accepted, one], state)
            accepted.append(one)
        except DataFileFault as error:
            rejected[one] = _refusal_of(error)
        except DomainError as refusal:
            rejected[one] = refusal
    return apply_own_rules(pack, accepted, state), rejected


def _provisions(one: OwnRule, pack: Pack, state: Pack) -> dict[str, Provision | None]:
    """Expand a rule into provisions by path. None removes a companion provision."""
    known, found = settable(one.rule), read_own(one)
    paths = tuple(_paths(one, found, pack, state))
    if isinstance(found.value, Route):
        return {path: _fit_route(found, found.value, pack, path) for path in paths}
    if isinstance(found.value, Prize):
        order = {path: cast(Prize, pack.provisions[path].value).order for path in paths}
        return {path: replace(found, value=replace(found.value, order=order[path])) for path in paths}
    if known.rule == "dossier":
        known_papers = papers(state_provision(path, provision) for path, provision in pack.provisions.items())
        if not {*one.value} <= {*known_papers}:
            raise RuleValueWrong(rule=one.rule, shape=known.shape)
    if known.more is None:
        return dict.fromkeys(paths, found)
    more = _MORE[one.rule.rpartition(".")[2]]
    companion = one.rule.rpartition(".")[0] + "." + more
    given = _read_value(one, companion, known.more, one.value[1:]) if one.value[1:] else None
    both: dict[str, Provision | None] = {}
    for path in paths:
        both |= {path: found, f"{path.rpartition('.')[0]}.{more}": given}
    return both


def _fit_route(found: Provision, route: Route, pack: Pack, path: str) -> Provision:
    """Validate a route for this pack, and keep the dossier of the route it replaces."""
    decided_by = provision_of(pack, award_of(path), "decided_by")
    before = pack.provisions[path].value
    rule = path.split(".", 2)[2]
    if route.stations not in list_valid_routes(rule, str(decided_by.value if decided_by else "")):
        raise RuleValueWrong(rule="route", shape=Shape.WAY)
    dossier = before.dossier if isinstance(before, Route) else ()
    return replace(found, value=replace(route, dossier=dossier))


def _paths(one: OwnRule, found: Provision, pack: Pack, state: Pack) -> Iterator[str]:
    """Yield the paths that a rule sets.

    A rule for all awards also overrides each award's own provision, unless the law is stricter.
    """
    known = settable(one.rule)
    awards = awards_with(known, (award.id for award in pack.awards), pack.provisions)
    is_lacking = known.is_of_awards and not one.award_id and not known.is_for_all
    if is_lacking or (one.award_id and one.award_id not in awards):
        raise AwardUnknown(pack=pack.edition, award=one.award_id, known=", ".join(awards))
    yield path_of(one.rule, one.award_id)
    if one.award_id or not known.is_of_awards:
        return
    for award in pack.awards:
        path = f"award.{award.id}.{one.rule}"
        if path in pack.provisions and not find_stricter_law(state, path, found.value):
            yield path


def _refusal_of(error: DataFileFault) -> DomainError:
    """Convert a pack validation error to a refusal for the user who set the rule."""
    award = award_of(error.key)
    rule = error.key.rpartition(".")[2]
    if isinstance(error, AsksLess):
        law = state_provision(error.key, error.law)
        provision = json.dumps({"code": law.code, "facts": dict(law.facts)})
        return RuleBelowLaw(source=law.source, provision=provision, award=award)
    needs = error.needs if isinstance(error, Unfounded) else rule
    return RuleUnfounded(rule=rule, needs=needs, award=award)
