"""Checks that a step which follows the advice of a refusal is not refused too."""

from collections.abc import Mapping
from typing import Any

from suyton.domain.invariants import Invariant
from tests.simulation.checks import Finding, Findings, Turn

AWARD_CHECK_CODES = {
    *("award_repeated", "award_already_held", "award_held_once", "achievement_rewarded", "initiative_used"),
    *("prize_already_paid", "other_title_not_issued", "movement_not_entered"),
    *("allowance_used_up", "allowance_reason_needed"),
}
"""Each has advice of its own, so it may follow another refusal, but not itself."""
_ABOUT_ACHIEVEMENT = ("achievement_", "earlier_year_", "movement_", "period_", "year_")
"""A changed proposal may be refused for its nominee or its unit, but not for the name and dates that were advised."""


def name_refusal(answer: Mapping[str, Any]) -> str:
    """Name a refusal by its code, its variant and what it is about."""
    facts = answer.get("facts", {}) if answer.get("code") else {}  # a record that was read has a list of facts
    about = facts.get("name"), facts.get("per"), facts.get("size")
    return " ".join(filter(None, (answer.get("code"), facts.get("variant"), *about)))


def check_advice_works(turn: Turn, refusals: Mapping[int, str]) -> Findings:
    """Check a refused step. In a shortened run, the refusals that it followed may be gone."""
    step = turn.step
    code = turn.answer.get("code", "")
    if not step.follows or any(refusals.get(number) != name for number, name in step.follows):
        return
    if code in AWARD_CHECK_CODES:
        is_dead_end = name_refusal(turn.answer) in dict(step.follows).values()
    else:
        is_dead_end = step.move != "nomination.propose" or code.startswith(_ABOUT_ACHIEVEMENT)
    if is_dead_end:
        advised_by = step.follows[0][1].split()[0]
        yield Finding(Invariant.NO_DEAD_END, f"the advice of {advised_by} leads to {code}", str(step))
