"""Parses a rule file's TOML tables, after ``rule_keys.py`` has checked their keys; ``validation.py`` does the rest."""

from collections.abc import Callable

from suyton.adapters.rules import value_parsing
from suyton.adapters.rules.allowance_parsing import parse_allowance
from suyton.adapters.rules.provision import Provision, read_provision
from suyton.adapters.toml_reader import Section
from suyton.domain.rules.policies import POLICIES, PolicyType

BALLOT_TABLES = ("bloc_ballot", "council_ballot")
PLAIN_KEYS = ("subjects", "candidates", "dossier", "decided_by", "signed_for_by")
DEFAULT_KEYS = ("candidates", "signed_for_by", "publication")
CORE_LIMITS = (
    "score_maximum",
    "appraisal_limit_working_days",
    "supplement_limit_working_days",
    "signing_limit_working_days",
    "reminder_before_working_days",
)
FURTHER_LIMITS = tuple(
    f"{name}_limit_working_days"
    for name in (
        "consultation",
        "council",
        "decision",
        "notice",
        "correction",
        "recovery",
        "complaint",
        "return",
        "registration",
        "review",
        "issue",
        "opinions",
    )
)
CALENDAR_DAY_LIMITS = tuple(
    f"{name}_limit_days" for name in ("correction", "recovery", "complaint", "movement_dossier")
)
LIMITS = (*CORE_LIMITS, *FURTHER_LIMITS, *CALENDAR_DAY_LIMITS)
UNIT_CUT_OFF = "unit_cut_off"
"""The table of last days by kind of unit, for one award or as a default."""
UNCONFIRMED_CUT_OFF = "unconfirmed_cut_off"
"""The table of last days, by kind of unit, that only cause a warning."""
UNRETURNED_OPINIONS = "unreturned_opinions"
LAST_YEAR_UNTIL = "policy.last_year_until"
"""The policy for how long pages still show the previous year. It affects no case."""

ValueParser = Callable[[Section, str], object]
ProvisionsByPath = dict[str, Provision]


def parse_non_award_provisions(root: Section) -> ProvisionsByPath:
    provisions = _parse_table_entries(root, "limit", _parse_positive_int_value)
    provisions |= _parse_table_entries(root, "policy", _parse_policy_value)
    provisions |= _parse_table_entries(root, "general", _parse_general_rule_value)
    provisions |= _parse_table_entries(root, "bloc_score_maximum", _parse_positive_int_value)

    if root.has_key("money"):
        money_table = root.get_table("money")
        for wage_table in money_table.get_optional_tables("base_wage"):
            wage = value_parsing.parse_base_wage(wage_table)
            provisions[f"money.base_wage.{wage.valid_from}"] = read_provision(wage_table, wage)
        if money_table.has_key("rounding"):
            provisions["money.rounding"] = _parse_provision(money_table, "rounding", _parse_positive_int_value)

    if root.has_key("default"):
        default_table = root.get_table("default")
        provisions |= _parse_simple_and_ballot_rules(default_table, DEFAULT_KEYS)
        provisions |= _parse_table_entries(default_table, UNIT_CUT_OFF, value_parsing.parse_unit_deadline)
    return provisions


def parse_award_provisions(award_table: Section) -> ProvisionsByPath:
    provisions = _parse_simple_and_ballot_rules(award_table, (*PLAIN_KEYS, "units", "publication", "orders", "medals"))
    provisions |= _parse_simple_and_ballot_rules(award_table, ("opinions", "publication_after_council", "retired"))
    for name in filter(award_table.has_key, ("given_name", "given_name_en")):
        provisions[award_table.format_key_path(name)] = _parse_provision(
            award_table, name, value_parsing.parse_award_name
        )
    if award_table.has_key("cut_off"):
        table = award_table.get_table("cut_off")
        provisions[table.path] = read_provision(table, value_parsing.parse_submission_deadline(table))

    provisions |= _parse_table_entries(award_table, UNIT_CUT_OFF, value_parsing.parse_unit_deadline)
    provisions |= _parse_table_entries(award_table, UNCONFIRMED_CUT_OFF, value_parsing.parse_unit_deadline)
    provisions |= _parse_table_entries(award_table, "prize", value_parsing.parse_prize)
    provisions |= _parse_table_entries(award_table, "route", value_parsing.parse_route)
    provisions |= _parse_table_entries(award_table, "requirement", value_parsing.parse_eligibility_condition)
    provisions |= _parse_table_entries(award_table, "allowance", parse_allowance)

    if award_table.has_key("ground"):
        grounds_table = award_table.get_table("ground")
        for ground_id in grounds_table.list_keys():
            provisions |= _parse_ground_provisions(grounds_table.get_table(ground_id), ground_id)
    return provisions


def _parse_simple_and_ballot_rules(section: Section, keys: tuple[str, ...]) -> ProvisionsByPath:
    present_keys = filter(section.has_key, keys)
    provisions = {
        section.format_key_path(name): _parse_provision(section, name, value_parsing.parse_award_provision_value)
        for name in present_keys
    }
    for ballot_table in BALLOT_TABLES:
        provisions |= _parse_table_entries(section, ballot_table, value_parsing.parse_award_provision_value)
    return provisions


def _parse_ground_provisions(section: Section, ground_id: str) -> ProvisionsByPath:
    """Parse a ground and its conditions; an overlay may give the conditions alone."""
    provisions = _parse_table_entries(section, "condition", value_parsing.parse_eligibility_condition)
    if section.list_keys() != ("condition",):
        provisions[section.path] = read_provision(section, value_parsing.parse_award_ground(section, ground_id))
    return provisions


def _parse_table_entries(parent: Section, key: str, parse_value: ValueParser) -> ProvisionsByPath:
    if not parent.has_key(key):
        return {}
    section = parent.get_table(key)
    return {section.format_key_path(name): _parse_provision(section, name, parse_value) for name in section.list_keys()}


def _parse_provision(parent: Section, name: str, parse_value: ValueParser) -> Provision:
    section = parent.get_table(name)
    return read_provision(section, parse_value(section, name))


def _parse_positive_int_value(section: Section, _: str) -> int:
    return section.get_positive_int("value")


def _parse_general_rule_value(section: Section, name: str) -> object:
    """Parse a general rule's optional value; without one, the rule applies simply by being in the pack."""
    if section.has_key("except_between") or section.has_key("months_left"):
        return value_parsing.parse_general_rule(section, name)
    return section.get_texts("awards") if section.has_key("awards") else "applies"


def _parse_policy_value(section: Section, name: str) -> object:
    policy = POLICIES[name]
    match policy.type:
        case PolicyType.CHOICE:
            return value_parsing.parse_enum(section, "value", policy.options)
        case PolicyType.LIST:
            return value_parsing.parse_enum_list(section, "value", policy.options)
        case PolicyType.TEXT:
            return section.get_text("value")
        case PolicyType.LAST_DAY:
            return value_parsing.parse_submission_deadline(section)
