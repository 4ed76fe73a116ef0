"""The tables of a rule file, each read into provisions by their paths.

An overlay gives only its own, so every table may be missing here; what a whole pack must have is
checked when all its files have been read (:mod:`suyton.rules.checks`).
"""

from collections.abc import Callable

from suyton.data_file import Section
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
from suyton.rules import values
from suyton.rules.provision import Provision, read_provision, refuse_unknown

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
"""Limits that the texts give in days, days off included."""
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
"""Policies that are a term of their own."""
POLICY_ROLES = ("escalation_role", "lateness_waived_by")
"""Policies that name one of the roles that every case knows where to find."""
OF_EVERY_CASE = (Role.CHAIRMAN, Role.VICE_CHAIRMAN, Role.STANDING_OFFICER)
POLICY_TEXTS = ("fund", "equal_scores_group")
LAST_YEAR_UNTIL = "policy.last_year_until"
"""Until when a year that ended is worked on. It judges no case: pages alone go by it."""

Read = Callable[[Section, str], object]
"""What reads the value of a table, which stands under this name."""
Found = dict[str, Provision]


def read_tables(whole: Section) -> Found:
    """Every table of a file but its head and its awards."""
    policies = (*POLICY_ROLES, *POLICY_TEXTS, *POLICY_TERMS, LAST_YEAR_UNTIL.partition(".")[2])
    found = _each(whole, "limit", _limit, (*CORE_LIMITS, *FURTHER_LIMITS, *CALENDAR_LIMITS))
    found |= _each(whole, "policy", _policy, policies)
    found |= _each(whole, "general", _general, tuple(GeneralRuleId))
    if whole.has("money"):
        money = whole.section("money")
        for wage in money.sections("base_wage") if money.has("base_wage") else ():
            read = values.base_wage(wage)
            found[f"money.base_wage.{read.valid_from}"] = read_provision(wage, read)
        if money.has("rounding"):
            found["money.rounding"] = _one(money, "rounding", _limit)
        money.finish()
    if whole.has("default"):
        default = whole.section("default")
        found |= _plain(default, DEFAULT_KEYS)
        refuse_unknown(default, DEFAULT_KEYS + BODIES)
    return found


def read_award(award: Section) -> Found:
    """The provisions of one award."""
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
    """Single values, and the two ballots."""
    there = filter(section.has, keys)
    found = {section.key(name): _one(section, name, values.award_value) for name in there}
    for body in BODIES:
        found |= _each(section, body, values.award_value, BALLOT_KEYS)
    return found


def _ground(section: Section, ground_id: str) -> Found:
    """A ground with its conditions; an overlay may give conditions alone."""
    found = _each(section, "condition", values.condition)
    if section.names() != ("condition",):
        found[section.path] = read_provision(section, values.ground(section, ground_id))
    return found


def _each(above: Section, key: str, read: Read, known: tuple[str, ...] | None = None) -> Found:
    """The provisions of the table under ``key``, if there is one; ``known`` are all that it may have."""
    if not above.has(key):
        return {}
    section = above.section(key)
    if known is not None:
        refuse_unknown(section, known)
    return {section.key(name): _one(section, name, read) for name in section.names()}


def _one(above: Section, name: str, read: Read) -> Provision:
    section = above.section(name)
    return read_provision(section, read(section, name))


def _limit(section: Section, _: str) -> int:
    return section.count("value")


def _general(section: Section, name: str) -> object:
    """Read a rule that says what it says by standing in the pack. One may name the awards between
    which it holds, or does not, and what it leaves to people."""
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
