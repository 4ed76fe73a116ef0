"""Validates a complete pack, after its files, base pack and overlay have been merged."""

from itertools import pairwise
from math import inf
from typing import cast

from suyton.adapters.rules.pack_merging import resolve_former_names
from suyton.adapters.rules.pack_parsing import AwardName, Overlay, Pack
from suyton.adapters.rules.provision import Provision, Provisions
from suyton.adapters.rules.rule_keys import BALLOT
from suyton.adapters.rules.rulebook_builder import find_award_provision
from suyton.adapters.rules.table_parsing import BALLOT_TABLES, CORE_LIMITS, PLAIN_KEYS, UNRETURNED_OPINIONS
from suyton.adapters.toml_reader import DataFileFault
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.allowance import Allowance
from suyton.domain.rules.award_rules import (
    LAST_STATION_BY_AUTHORITY,
    Citation,
    Condition,
    CutOff,
    Ground,
    PaperForm,
    Prize,
    Ratio,
    Recusal,
    Route,
    Station,
    find_route_error,
)
from suyton.domain.rules.leniency import LegalProcedure
from suyton.domain.rules.policies import EqualScores, Unreturned
from suyton.domain.rules.rulebook import CandidateRule

REQUIRED_BALLOT_KEYS = ("threshold", "quorum", "secret", "quota")


def check_distinct_start_dates(packs: tuple[Pack, ...]) -> None:
    sorted_packs = sorted(packs, key=lambda pack: pack.valid_from)
    for earlier_pack, later_pack in pairwise(sorted_packs):
        if later_pack.valid_from == earlier_pack.valid_from:
            problem = f"is {later_pack.valid_from}, when pack {earlier_pack.id} begins"
            raise DataFileFault(later_pack.file, "pack.valid_from", problem, "another day")


BINDING_CITATION_PREFIXES = ("Luật ", "Nghị định ")
"""Citation prefixes of the laws and decrees that a province may not relax."""


class RuleWeakerThanLaw(DataFileFault):
    """A province's rule at ``key`` is weaker than the provision ``law``."""

    def __init__(self, file: str, key: str, law: Provision, pack: Pack) -> None:
        self.law = law
        problem = f"asks for less than {law.citation.source}, by which pack {pack.id} goes"
        expectation = f"at least {law.value}" if isinstance(law.value, Ratio) else "what it says"
        super().__init__(file, key, problem, expectation)


class PrerequisiteMissing(DataFileFault):
    """The provision at ``key`` conflicts with the provision ``needed_rule``, on which it depends."""

    def __init__(self, file: str, key: str, problem: str, allowed: str, needed_rule: str) -> None:
        self.needed_rule = needed_rule
        super().__init__(file, key, problem, allowed)


Papers = tuple[str, ...]


def check_overlay_not_weaker(pack: Pack, overlay: Overlay) -> None:
    """Raise RuleWeakerThanLaw if the province's overlay relaxes a rule of a law or decree."""
    for path, provision in resolve_former_names(pack, overlay.provisions).items():
        if law := find_stricter_law(pack, path, provision.value):
            raise RuleWeakerThanLaw(overlay.file, path, law, pack)


def find_stricter_law(pack: Pack, path: str, province_value: object) -> Provision | None:
    _, award_id, key = path.split(".", 2) if path.startswith("award.") else ("", "", path)
    law = find_award_provision(pack, award_id, key) if award_id else pack.provisions.get(path)
    if law is None or not _get_binding_source(law):
        return None
    if key.endswith("dossier"):
        return law if set(cast(Papers, law.value)) - set(cast(Papers, province_value)) else None
    return law if _is_weaker_than_law(province_value, law.value) else None


def _get_binding_source(provision: Provision | None) -> str:
    source = provision.citation.source if provision else ""
    return source if source.startswith(BINDING_CITATION_PREFIXES) else ""


def is_looser(key: str, value: object, other_value: object) -> bool:
    """Return whether a value of a key in ``[default]`` asks for less than another.

    Keys without an order, such as ``tie`` and ``form``, are never looser.
    """
    _, _, rule_name = key.rpartition(".")
    match rule_name, value, other_value:
        case "quota", int() | None, int() | None:
            return (value or inf) > (other_value or inf)
        case "publication", int(), int():
            return value < other_value
        case "candidates", _, _:
            return value is CandidateRule.ANY_MEMBER and other_value is CandidateRule.TOP_SCORER
        case "signed_for_by", tuple(), tuple():
            return bool({*value} - {*other_value, Role.CHAIRMAN})
        case _, CutOff(), CutOff():
            return (value.years_later, value.month, value.day) > (
                other_value.years_later,
                other_value.month,
                other_value.day,
            )
    return _is_weaker_than_law(value, other_value)


def read_legal_procedure(national_pack: Pack, award_id: str) -> LegalProcedure:
    """Read who must decide an award, and whether the council must vote: it must if a decree sets its threshold."""
    decider = national_pack.provisions[f"award.{award_id}.decided_by"]
    threshold = find_award_provision(national_pack, award_id, "council_ballot.threshold")
    is_decided_by_unit = LAST_STATION_BY_AUTHORITY[str(decider.value)] is Station.UNIT_DECISION
    council_source = "" if is_decided_by_unit else _get_binding_source(threshold)
    return LegalProcedure(council_source, str(decider.value), _get_binding_source(decider))


def keep_silent_members_in_count(province_provisions: Provisions, national_pack: Pack) -> dict[str, Provision]:
    """Return provisions that count unreturned opinions as votes against, where a decree counts all council members.

    They are needed only if the province's policy leaves unreturned opinions out of the count.
    """
    policy = province_provisions.get(f"policy.{UNRETURNED_OPINIONS}")
    if policy is None or policy.value is not Unreturned.LEFT_OUT:
        return {}
    sources_by_award_id = {
        award.id: read_legal_procedure(national_pack, award.id).council_source for award in national_pack.awards
    }
    return {
        f"award.{award_id}.council_ballot.{UNRETURNED_OPINIONS}": Provision(
            Unreturned.AGAINST, Citation(source, confirmed=False)
        )
        for award_id, source in sources_by_award_id.items()
        if source
    }


def _is_weaker_than_law(province_value: object, law_value: object) -> bool:
    match province_value, law_value:
        case bool(), bool():
            return law_value and not province_value
        case Allowance(), Allowance():  # Any change counts as weaker; a stricter allowance needs its own name.
            return province_value.get_terms() != law_value.get_terms()
        case Prize(), Prize():
            return province_value.multiple < law_value.multiple
        case Ratio(), Ratio():
            return province_value.least_of(_LARGE_ELECTORATE) < law_value.least_of(_LARGE_ELECTORATE)
        case Condition(), Condition():
            least_shares = (province_value.at_least, law_value.at_least)
            return (
                province_value.measure is not law_value.measure
                or province_value.any_of not in {law_value.any_of, *((name,) for name in law_value.formerly)}
                or not set(province_value.formerly) <= set(law_value.formerly)
                or (province_value.years < law_value.years or province_value.count < law_value.count)
                or (None not in least_shares and _is_weaker_than_law(*least_shares))
            )
    return False


_LARGE_ELECTORATE = 10**6
"""An electorate large enough that any two realistic shares need different vote counts."""


def check_pack_complete(pack: Pack) -> None:
    """Raise DataFileFault for the first missing, orphaned or conflicting provision."""
    for name in CORE_LIMITS:
        if f"limit.{name}" not in pack.provisions:
            _raise_missing_provision(pack, f"limit.{name}", "a table with value and citation")

    required_keys: list[str] = list(PLAIN_KEYS)
    for ballot_table in BALLOT_TABLES:
        required_keys.extend(f"{ballot_table}.{name}" for name in REQUIRED_BALLOT_KEYS)

    for award in pack.awards:
        for key in required_keys:
            if find_award_provision(pack, award.id, key) is None:
                _raise_missing_provision(pack, f"award.{award.id}.{key}", "a table with value and citation")
        _check_province_award_overrides(pack, award)
        _check_award_routes(pack, award.id)
        _check_no_council_recusal(pack, award.id)
        for ballot_table in BALLOT_TABLES:
            _check_ballot_choice_limits(pack, award.id, ballot_table)
            _check_revote_has_quota(pack, award.id, ballot_table)
            _check_secrecy_minimum_applies(pack, award.id, ballot_table)

    _check_tiebreak_group_named(pack)
    _check_no_orphan_provisions(pack)


NAMED_BY_PROVINCE = ("commemorative_medal",)
"""The State's awards that each province names (Law 06/2022/QH15 Art. 71.2)."""


def _check_province_award_overrides(pack: Pack, award: AwardName) -> None:
    """Check that a province renames only its medal and retires only its own awards.

    Also check that none of its own awards is decided by a higher level.
    """
    award_path = f"award.{award.id}"
    for key in ("given_name", "given_name_en"):
        if (provision := pack.provisions.get(f"{award_path}.{key}")) and award.id not in NAMED_BY_PROVINCE:
            raise DataFileFault(
                provision.file, f"{award_path}.{key}", "is not known here", ", ".join(NAMED_BY_PROVINCE)
            )
    if (provision := pack.provisions.get(f"{award_path}.retired")) and not award.is_own:
        raise DataFileFault(
            provision.file, f"{award_path}.retired", "is not known here", "an award of the province's own"
        )

    decider = pack.provisions[f"{award_path}.decided_by"]
    if award.is_own and LAST_STATION_BY_AUTHORITY[str(decider.value)] is Station.FORWARDING:
        expectation = "chairman, unit_head, commune_chairman"
        raise DataFileFault(decider.file, f"{award_path}.decided_by", f"is {decider.value!r}", expectation)


def _check_award_routes(pack: Pack, award_id: str) -> None:
    """Check that each route ends at the award's decider, and each ground has a route."""
    award_path = f"award.{award_id}"
    decided_by = find_award_provision(pack, award_id, "decided_by")
    routes = {path: provision for path, provision in pack.provisions.items() if path.startswith(f"{award_path}.route.")}
    if not routes:
        _raise_missing_provision(pack, f"{award_path}.route", "a route for each kind of commendation, such as merit")

    kinds_with_route = set()
    for path, provision in routes.items():
        assert isinstance(provision.value, Route)  # noqa: S101 (the reader made it so)
        kinds_with_route.add(provision.value.kind)
        if error := find_route_error(provision.value.stations, str(decided_by.value if decided_by else "")):
            expectation = "bloc, appraisal, standing_committee or council, then the end; or its own end"
            raise DataFileFault(provision.file, f"{path}.stations", error, expectation)

    for path, provision in pack.provisions.items():
        if path.startswith(f"{award_path}.ground.") and isinstance(provision.value, Ground):
            for kind in provision.value.kinds:
                if kind not in kinds_with_route:
                    problem = f"names {kind.value}, for which the award has no route"
                    raise DataFileFault(provision.file, f"{path}.kinds", problem, ", ".join(sorted(kinds_with_route)))


def _check_ballot_choice_limits(pack: Pack, award_id: str, ballot_table: str) -> None:
    """Check that ``choose_at_most`` and ``caps_yes`` fit the ballot's form and quota."""
    provisions = {key: find_award_provision(pack, award_id, f"{ballot_table}.{key}") for key in BALLOT.keys}
    values = {key: provision.value for key, provision in provisions.items() if provision}
    is_choice_form = values.get("form") is PaperForm.CHOOSE

    ballot_path = f"award.{award_id}.{ballot_table}"
    if is_choice_form and values["quota"] is None and "choose_at_most" not in values:
        _raise_missing_provision(pack, f"{ballot_path}.choose_at_most", "how many may be chosen, or a quota")

    is_limit_from_default = (
        f"{ballot_path}.choose_at_most" not in pack.provisions and f"{ballot_path}.form" in pack.provisions
    )
    if (choice_limit := provisions["choose_at_most"]) and not is_choice_form and not is_limit_from_default:
        problem = "stands where candidates are not chosen"
        expectation = 'it with form "choose"'
        raise PrerequisiteMissing(
            file=choice_limit.file,
            key=f"{ballot_path}.choose_at_most",
            problem=problem,
            allowed=expectation,
            needed_rule="form",
        )

    if (yes_cap := provisions["caps_yes"]) and yes_cap.value and (is_choice_form or values["quota"] is None):
        problem = "caps by a quota that is not there, or a form that is capped already"
        needed_key = "form" if is_choice_form else "quota"
        raise PrerequisiteMissing(
            file=yes_cap.file,
            key=f"{ballot_path}.caps_yes",
            problem=problem,
            allowed='a quota, and form "each"',
            needed_rule=needed_key,
        )


def _check_revote_has_quota(pack: Pack, award_id: str, ballot_table: str) -> None:
    """Check that second ballots are set only where a quota can cause a tie."""
    second_ballots = find_award_provision(pack, award_id, f"{ballot_table}.second_ballots")
    quota = find_award_provision(pack, award_id, f"{ballot_table}.quota")
    if second_ballots and (quota is None or quota.value is None):
        key = f"award.{award_id}.{ballot_table}.second_ballots"
        raise PrerequisiteMissing(
            file=second_ballots.file,
            key=key,
            problem="stands where no quota makes a tie",
            allowed="a quota",
            needed_rule="quota",
        )


def _check_secrecy_minimum_applies(pack: Pack, award_id: str, ballot_table: str) -> None:
    """Check that the minimum number of voters for secrecy is set only for a secret vote."""
    secrecy_minimum = find_award_provision(pack, award_id, f"{ballot_table}.secrecy_least")
    secret = find_award_provision(pack, award_id, f"{ballot_table}.secret")
    if secrecy_minimum and not (secret and secret.value):
        key = f"award.{award_id}.{ballot_table}.secrecy_least"
        raise PrerequisiteMissing(
            file=secrecy_minimum.file,
            key=key,
            problem="stands where the vote is open",
            allowed="a secret vote",
            needed_rule="secret",
        )


def _check_no_council_recusal(pack: Pack, award_id: str) -> None:
    """Raise DataFileFault if a council's ballot has a recusal rule, since members' units are not known."""
    recusal = find_award_provision(pack, award_id, "council_ballot.recusal")
    if recusal and recusal.value is not Recusal.NONE:
        key = f"award.{award_id}.council_ballot.recusal"
        raise DataFileFault(recusal.file, key, "cannot be applied to persons", '"none"')


def _check_tiebreak_group_named(pack: Pack) -> None:
    rule = pack.provisions.get("policy.equal_scores")
    if rule is None or rule.value is not EqualScores.GROUP:
        return
    if "policy.equal_scores_group" not in pack.provisions:
        expectation = "the group's name in the bloc's table"
        raise DataFileFault(rule.file, "policy.equal_scores_group", "is missing", expectation)


def _check_no_orphan_provisions(pack: Pack) -> None:
    """Check that each provision's award, and each condition's ground, is in the pack."""
    award_ids = {award.id for award in pack.awards}
    for path, provision in pack.provisions.items():
        path_segments = path.split(".")
        if path_segments[0] == "award" and path_segments[1] not in award_ids:
            raise DataFileFault(
                provision.file, f"award.{path_segments[1]}.name_vi", "is missing", "a text that is not blank"
            )
        if "condition" in path_segments:
            ground_path = ".".join(path_segments[: path_segments.index("condition")])
            if ground_path not in pack.provisions:
                raise DataFileFault(
                    provision.file, f"{ground_path}.name_vi", "is missing", "a ground with its conditions"
                )


def _raise_missing_provision(pack: Pack, path: str, allowed: str) -> None:
    raise DataFileFault(pack.file, path, "is missing", allowed)
