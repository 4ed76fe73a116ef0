"""The user's tasks, blocs and sittings, which several home pages show."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from api.pages.base.context import PageContext
from api.pages.rounds.next_steps import RoundLink, find_next_step
from api.pages.rounds.progress_steps import describe_missing_scores
from suyton.adapters.persistence.queries.task_queue import Todo
from suyton.domain.roles_and_permissions import BLOC_ROLES, Role, build_bloc_year_scope, extract_bloc_id
from suyton.domain.round.procedure import RoundAct
from suyton.domain.round.state import BlocRound, build_round_id
from suyton.domain.rules.policies import YearPlan
from suyton.domain.sitting.state import Sitting
from suyton.domain.text.sort_keys import vietnamese_sort_key

FIRST_MONTH_OF_SCORING = 11
"""From November on, a bloc that has not begun its year is led to its scores, and no longer to a plan."""


def list_user_todos(ctx: PageContext) -> tuple[Todo, ...]:
    return ctx.container.case_queries.list_todos(ctx.actor, ctx.now)


@dataclass(frozen=True)
class LedBlocs:
    """The user's next steps in the blocs that they lead."""

    next_steps: list[tuple[BlocRound, RoundLink | None]]
    notes_by_round_id: dict[str, str]
    years_without_round: list[tuple[str, int, RoundAct]]
    """The bloc's id, the year and the opening act of each year that has no round."""

    @property
    def starts_with_button(self) -> bool:
        """Whether the first round has a next step, or a year has to be opened."""
        return any(step for _, step in self.next_steps[:1]) or bool(self.years_without_round)


def load_led_blocs(ctx: PageContext, own_rounds: Sequence[BlocRound]) -> LedBlocs:
    led_rounds = [round_ for round_ in own_rounds if _is_round_leader(ctx, round_)]
    unopened_years = _list_led_blocs_without_round(ctx)
    return LedBlocs(
        next_steps=[(round_, find_next_step(ctx, round_)) for round_ in led_rounds],
        notes_by_round_id={round_.id: describe_missing_scores(ctx, round_) for round_ in led_rounds},
        years_without_round=[(bloc_id, year, _choose_opening_act(ctx, year)) for bloc_id, year in unopened_years],
    )


def list_own_open_rounds(ctx: PageContext) -> list[BlocRound]:
    if not ctx.visibility.round_ids:
        return []
    rounds = map(ctx.with_unit_changes, ctx.container.case_queries.list_open_rounds(ctx.visibility.round_ids))
    return sorted(rounds, key=lambda round_: (-round_.year, vietnamese_sort_key(round_.bloc_name)))


def _list_led_blocs_without_round(ctx: PageContext) -> list[tuple[str, int]]:
    """List the (bloc id, working year) pairs that the user leads and that have no round yet.

    A bloc leader's scope id is `<bloc id>/<year>`.
    """
    scope_ids: set[str] = set()
    for role in BLOC_ROLES:
        scope_ids.update(ctx.actor.scopes(role, ctx.now))

    bloc_years = []
    for year in ctx.open_award_years:
        for scope_id in sorted(scope_ids):
            if scope_id.endswith(f"/{year}"):
                bloc_years.append((extract_bloc_id(scope_id), year))
    if not bloc_years:
        return []

    round_ids = (build_round_id(bloc_id, year) for bloc_id, year in bloc_years)
    rounds_by_id = ctx.container.case_queries.find_rounds_by_id(round_ids)
    return [(bloc_id, year) for bloc_id, year in bloc_years if build_round_id(bloc_id, year) not in rounds_by_id]


def _choose_opening_act(ctx: PageContext, year: int) -> RoundAct:
    """Begin a year that is over, or nearly over, with its scores, unless the rules demand a plan."""
    if ctx.today < date(year, FIRST_MONTH_OF_SCORING, 1):
        return RoundAct.LAUNCH
    rulebook = ctx.rules_in_force.select_rulebook_for_year(year)
    return RoundAct.LAUNCH if rulebook.year_plan is YearPlan.NEEDED else RoundAct.OPEN


def _is_round_leader(ctx: PageContext, round_: BlocRound) -> bool:
    scope = build_bloc_year_scope(round_.bloc_id, round_.year)
    return any(ctx.actor.holds(role, scope, ctx.now) for role in BLOC_ROLES)


def list_sittings_of_member(ctx: PageContext) -> Sequence[Sitting]:
    is_member = ctx.actor.scopes(Role.COUNCIL_MEMBER, ctx.now)
    return ctx.container.case_queries.list_open_sittings(ctx.visibility) if is_member else ()
