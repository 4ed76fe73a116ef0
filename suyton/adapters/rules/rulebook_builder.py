"""Assembles a pack's provisions into the rulebook that a case carries."""

from collections.abc import Iterator
from dataclasses import fields, replace
from typing import Any, TypeVar, cast

from suyton.adapters.rules.pack_parsing import AwardName, Pack
from suyton.adapters.rules.provision import Provision
from suyton.adapters.rules.rule_keys import BALLOT
from suyton.adapters.rules.table_parsing import (
    CALENDAR_DAY_LIMITS,
    CORE_LIMITS,
    UNCONFIRMED_CUT_OFF,
    UNIT_CUT_OFF,
    UNRETURNED_OPINIONS,
)
from suyton.adapters.rules.value_parsing import split_opinion_bodies
from suyton.adapters.rules.working_calendar import WorkingCalendar
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.allowance import Allowance
from suyton.domain.rules.award_rules import (
    BaseWage,
    Citation,
    Condition,
    CutOff,
    GeneralRule,
    GeneralRuleId,
    Ground,
    Limit,
    Prize,
    Route,
    SubjectKind,
    UnitKind,
)
from suyton.domain.rules.policies import Unreturned
from suyton.domain.rules.province_rules import BLOC_SCALE_PREFIX
from suyton.domain.rules.rulebook import AwardRule, BallotRule, CandidateRule, Rulebook

TermT = TypeVar("TermT")


def build_rulebook(pack: Pack, calendar: WorkingCalendar, sha256: str) -> Rulebook:
    limits = _collect_limits(pack)
    core_limits: dict[str, Any] = {name: limits.pop(name) for name in CORE_LIMITS}
    policies = _collect_policies(pack)
    unreturned_policy = policies.get(UNRETURNED_OPINIONS, Rulebook.unreturned_opinions)

    return Rulebook(
        pack_id=pack.edition_id,
        pack_sha256=sha256,
        chosen_because=pack.choice_reason,
        awards=tuple(_build_award_rule(pack, award, unreturned_policy) for award in pack.awards),
        **core_limits,
        days_off=calendar.days_off,
        days_worked=calendar.days_worked,
        limits_end_on_working_days=True,
        last_days_are_working_days=True,
        limits=limits,
        general=_build_general_rules(pack),
        base_wages=_list_base_wages(pack),
        prize_rounding=_get_prize_rounding(pack),
        **policies,
        bloc_score_maxima={
            bloc_id: provision.value_as_limit for bloc_id, provision in _list_provisions_under(pack, BLOC_SCALE_PREFIX)
        },
    )


def find_award_provision(pack: Pack, award_id: str, key: str) -> Provision | None:
    """Return the award's own provision, else the default for all awards, else None."""
    award_provision = pack.provisions.get(f"award.{award_id}.{key}")
    return award_provision or pack.provisions.get(f"default.{key}")


def _collect_policies(pack: Pack) -> dict[str, Any]:
    """Return the values of the policies that the pack sets and that a case carries, by name."""
    carried_names = {rulebook_field.name for rulebook_field in fields(Rulebook)}
    return {
        name: provision.value for name, provision in _list_provisions_under(pack, "policy.") if name in carried_names
    }


def _collect_limits(pack: Pack) -> dict[str, Limit]:
    return {
        name: replace(provision.value_as_limit, is_calendar=name in CALENDAR_DAY_LIMITS)
        for name, provision in _list_provisions_under(pack, "limit.")
    }


def _build_general_rules(pack: Pack) -> tuple[GeneralRule, ...]:
    return tuple(_build_general_rule(name, provision) for name, provision in _list_provisions_under(pack, "general."))


def _list_base_wages(pack: Pack) -> tuple[BaseWage, ...]:
    wages = _list_provision_values_of_type(pack, "money.", BaseWage)
    return tuple(sorted(wages, key=lambda wage: wage.valid_from))


def _build_award_rule(pack: Pack, award: AwardName, unreturned_policy: Unreturned) -> AwardRule:
    def find_provision_value(key: str) -> object:
        provision = find_award_provision(pack, award.id, key)
        return provision.value if provision else None

    award_prefix = f"award.{award.id}."
    # Each list below scans the provisions, so leave out those of other awards first.
    prefixes = award_prefix, "default."
    pack = replace(
        pack, provisions={path: provision for path, provision in pack.provisions.items() if path.startswith(prefixes)}
    )

    counts_all_members = bool(find_provision_value(f"council_ballot.{UNRETURNED_OPINIONS}"))
    unit_cut_offs = [find_provision_value(f"{UNIT_CUT_OFF}.{kind}") for kind in UnitKind]
    orders = cast(tuple[str, ...], find_provision_value("orders") or ())
    medals = cast(tuple[str, ...], find_provision_value("medals") or ())

    return AwardRule(
        id=award.id,
        name_vi=str(find_provision_value("given_name") or award.name_vi),
        name_en=str(find_provision_value("given_name_en") or find_provision_value("given_name") or award.name_en),
        is_own=award.is_own,
        is_retired=bool(find_provision_value("retired")),
        category=award.category,
        citation=award.citation,
        subjects=cast(tuple[SubjectKind, ...], find_provision_value("subjects")),
        candidates=cast(CandidateRule, find_provision_value("candidates")),
        dossier=cast(tuple[str, ...], find_provision_value("dossier")),
        decided_by=str(find_provision_value("decided_by")),
        signed_for_by=cast(tuple[Role, ...], find_provision_value("signed_for_by")),
        bloc_ballot=_build_ballot_rule(pack, award.id, "bloc_ballot"),
        council_ballot=_build_ballot_rule(pack, award.id, "council_ballot"),
        requirements=tuple(_list_provision_values_of_type(pack, f"{award_prefix}requirement.", Condition)),
        grounds=_build_grounds(pack, award_prefix),
        routes=tuple(_list_provision_values_of_type(pack, f"{award_prefix}route.", Route)),
        prizes=tuple(_list_provision_values_of_type(pack, f"{award_prefix}prize.", Prize)),
        allowances=tuple(_list_provision_values_of_type(pack, f"{award_prefix}allowance.", Allowance)),
        cut_off=cast(CutOff | None, find_provision_value("cut_off")),
        unit_cut_offs=tuple(cast(CutOff, cut_off) for cut_off in unit_cut_offs if cut_off),
        unconfirmed_cut_offs=tuple(
            _list_provision_values_of_type(pack, f"{award_prefix}{UNCONFIRMED_CUT_OFF}.", CutOff)
        ),
        counts_all_members=counts_all_members if unreturned_policy is Unreturned.LEFT_OUT else None,
        decision_citation=pack.provisions[f"{award_prefix}decided_by"].citation,
        units=cast(tuple[UnitKind, ...], find_provision_value("units") or ()),
        publication=cast(int | None, find_provision_value("publication")),
        opinions=split_opinion_bodies(str(find_provision_value("opinions") or "")),
        publication_after_council=cast(int | None, find_provision_value("publication_after_council")),
        orders=(*orders, *medals),
    )


def _build_grounds(pack: Pack, award_prefix: str) -> tuple[Ground, ...]:
    grounds = []
    for ground in _list_provision_values_of_type(pack, f"{award_prefix}ground.", Ground):
        conditions = _list_provision_values_of_type(pack, f"{award_prefix}ground.{ground.id}.condition.", Condition)
        grounds.append(replace(ground, conditions=tuple(conditions)))
    return tuple(grounds)


def _build_general_rule(name: str, provision: Provision) -> GeneralRule:
    if isinstance(provision.value, GeneralRule):
        return provision.value
    awards = provision.value if isinstance(provision.value, tuple) else ()
    return GeneralRule(GeneralRuleId(name), provision.citation, awards)


def _get_prize_rounding(pack: Pack) -> int:
    provision = pack.provisions.get("money.rounding")
    return cast(int, provision.value) if provision else 1


def _build_ballot_rule(pack: Pack, award_id: str, ballot_table: str) -> BallotRule:
    provisions = {}
    for name in BALLOT.keys:
        if provision := find_award_provision(pack, award_id, f"{ballot_table}.{name}"):
            provisions[name] = provision

    values: dict[str, Any] = {name: provision.value for name, provision in provisions.items()}
    return BallotRule(**values, citation=_join_citations([provision.citation for provision in provisions.values()]))


def _join_citations(citations: list[Citation]) -> Citation:
    sources = dict.fromkeys(citation.source for citation in citations)
    return Citation("; ".join(sources), all(citation.confirmed for citation in citations))


def _list_provision_values_of_type(pack: Pack, prefix: str, value_type: type[TermT]) -> Iterator[TermT]:
    for _, provision in _list_provisions_under(pack, prefix):
        if isinstance(provision.value, value_type):
            yield provision.value


def _list_provisions_under(pack: Pack, prefix: str) -> Iterator[tuple[str, Provision]]:
    for path, provision in pack.provisions.items():
        if path.startswith(prefix):
            yield path.removeprefix(prefix), provision
