"""What follows from a nomination's stage, by whichever act it got there.

Each field says in its annotation to which stages it belongs, and each `Part` in its `enter_stage`.
"""

from dataclasses import replace
from datetime import datetime

from suyton.domain.nomination.opinions_and_objections import advance_opinions
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.state import Clock, Nomination
from suyton.domain.nomination.time_limits import pause_clock, resume_clock, start_stage_clock
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.procedure import Act, Change, Step
from suyton.domain.rules.rulebook import Rulebook


def follow_stage(
    before: Nomination, change: Change[Nomination], at: datetime, rulebook: Rulebook, clock: Clock | None = None
) -> Change[Nomination]:
    """Update the time limit, the parts (such as consultations) and the required opinions after an act.

    Entering a stage starts its time limit, unless ``clock`` gives the one to run. A hold pauses it.
    """
    case = change.state
    if case.stage is not before.stage:
        clock = clock or start_stage_clock(case.stage, at, rulebook)
        for field_name, parts in case.parts_by_field.items():
            new_parts = tuple(part.enter_stage(before.stage, case.stage, at, rulebook) for part in parts)
            if new_parts != parts:
                case = replace(case, **{field_name: new_parts})  # type: ignore[arg-type]

    clock = clock or case.clock
    clock = pause_clock(clock, at, rulebook) if case.is_held else resume_clock(clock, at, rulebook)
    after = advance_opinions(before.stage, case.with_clock(clock), at, rulebook)
    return Change(after, change.facts)


def record_new_period(case: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
    """Start the time limit of a case that has lost its deadline."""
    clock = start_stage_clock(case.stage, act.at, rulebook)
    return apply_nomination_act(
        case,
        NominationAct.START_CLOCK,
        act,
        apply_effects=lambda same_case: follow_stage(case, Change(same_case), act.at, rulebook, clock),
    )
