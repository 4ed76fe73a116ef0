"""Parses the TOML tables of a rule file into provisions by path.

Every table is optional here, because an overlay has only some. :mod:`suyton.adapters.rules.checks` checks
that a pack is complete after all its files are read.
"""

from collections.abc import Callable

from suyton.adapters.rules import values
from suyton.adapters.rules.provision import Provision, read_provision, refuse_unknown
from suyton.adapters.toml_reader import Section
from suyton.domain.authority import Role
from suyton.domain.rules.terms import (
    EqualScores,
    GeneralRuleId,
    RulesBy,
    Silence,
    StandIns,
    SubjectKind,
    Unproven,
    Unreturned,
    VotingForms,
    YearPlan,
)

BODIES = ("bloc_ballot", "council_ballot")
BALLOT_KEYS = (
    "threshold",
    "quorum",
    "secret",
    "quota",
    "tie",
    "form",
    "choose_at_most",
    "caps_yes",
    "second_ballots",
    "recusal",
    "secrecy_least",
)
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
    )
)
CALENDAR_LIMITS = tuple(f"{name}_limit_days" for name in ("correction", "recovery", "complaint"))
"""Time limits counted in calendar days rather than working days."""
POLICY_TERMS = {
    "silence": Silence,
    "unproven": Unproven,
    "stand_ins": StandIns,
    "unreturned_opinions": Unreturned,
    "voting_form": VotingForms,
    "equal_scores": EqualScores,
    "rules_by": RulesBy,
    "year_plan": YearPlan,
}
"""Policies whose value is an enum member."""
POLICY_ROLES = ("escalation_role", "lateness_waived_by")
"""Policies whose value is one of the roles in ``OF_EVERY_CASE``."""
OF_EVERY_CASE = (Role.CHAIRMAN, Role.VICE_CHAIRMAN, Role.STANDING_OFFICER)
POLICY_TEXTS = ("fund", "equal_scores_group")
LAST_YEAR_UNTIL = "policy.last_year_until"
"""Until when the previous year is still worked on. It affects only pages, not any case."""

Read = Callable[[Section, str], object]
"""Parses the value of a table, given the table and its name."""
Found = dict[str, Provision]


def read_tables(root: Section) -> Found:
    """Parse all tables of a file except its header and awards."""
    policies = (*POLICY_ROLES, *POLICY_TEXTS, *POLICY_TERMS, LAST_YEAR_UNTIL.partition(".")[2])
    found = _each(root, "limit", _limit, (*CORE_LIMITS, *FURTHER_LIMITS, *CALENDAR_LIMITS))
    found |= _each(root, "policy", _policy, policies)
    found |= _each(root, "general", _general, tuple(GeneralRuleId))
    if root.has("money"):
        money = root.section("money")
        for wage in money.sections("base_wage") if money.has("base_wage") else ():
            read = values.base_wage(wage)
            found[f"money.base_wage.{read.valid_from}"] = read_provision(wage, read)
        if money.has("rounding"):
            found["money.rounding"] = _one(money, "rounding", _limit)
        money.finish()
    if root.has("default"):
        default = root.section("default")
        found |= _plain(default, DEFAULT_KEYS)
        refuse_unknown(default, DEFAULT_KEYS + BODIES)
    return found


def read_award(award: Section) -> Found:
    """Parse the provisions of one award."""
    found = _plain(award, (*PLAIN_KEYS, "units", "publication", "orders", "medals"))
    if award.has("cut_off"):
        table = award.section("cut_off")
        found[table.path] = read_provision(table, values.cut_off(table))
    found |= _each(award, "prize", values.prize, tuple(SubjectKind))
    found |= _each(award, "route", values.route, tuple(values.ROUTES))
    found |= _each(award, "requirement", values.condition)
    if award.has("ground"):
        grounds = award.section("ground")
        for ground_id in grounds.names():
            found |= _ground(grounds.section(ground_id), ground_id)
    return found


def _plain(section: Section, keys: tuple[str, ...]) -> Found:
    """Parse the simple values and the two ballots' rules."""
    present = filter(section.has, keys)
    found = {section.key(name): _one(section, name, values.award_value) for name in present}
    for body in BODIES:
        found |= _each(section, body, values.award_value, BALLOT_KEYS)
    return found


def _ground(section: Section, ground_id: str) -> Found:
    """Parse a ground and its conditions. An overlay may give only conditions."""
    found = _each(section, "condition", values.condition)
    if section.names() != ("condition",):
        found[section.path] = read_provision(section, values.ground(section, ground_id))
    return found


def _each(parent: Section, key: str, read: Read, known: tuple[str, ...] | None = None) -> Found:
    """Parse each entry of the optional table ``key``, allowing only ``known`` names if given."""
    if not parent.has(key):
        return {}
    section = parent.section(key)
    if known is not None:
        refuse_unknown(section, known)
    return {section.key(name): _one(section, name, read) for name in section.names()}


def _one(parent: Section, name: str, read: Read) -> Provision:
    section = parent.section(name)
    return read_provision(section, read(section, name))


def _limit(section: Section, _: str) -> int:
    return section.count("value")


def _general(section: Section, name: str) -> object:
    """Parse a general rule, which applies simply by being in the pack.

    It may list the awards between which it does or does not apply, and set months_left.
    """
    if section.has("except_between") or section.has("months_left"):
        return values.general_rule(section, name)
    return section.texts("awards") if section.has("awards") else "applies"


def _policy(section: Section, name: str) -> object:
    if section.path == LAST_YEAR_UNTIL:
        return values.cut_off(section)
    if name in POLICY_TEXTS:
        return section.text("value")
    if name in POLICY_ROLES:
        return Role(values.one_of(section, "value", OF_EVERY_CASE))
    return values.term(section, "value", POLICY_TERMS[name])
