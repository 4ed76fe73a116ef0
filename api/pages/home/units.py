"""The home page of a unit's officer."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace

from starlette.responses import Response

from api.pages.base.context import PageContext
from api.pages.base.grouping import group_by
from api.pages.base.nomination_filter import OPEN_STATIONS, STAGES_BY_STATION
from api.pages.home.own_work import list_own_open_rounds, list_sittings_of_member, list_user_todos, load_led_blocs
from api.pages.rounds.adoption import name_score_draft
from api.pages.rounds.next_steps import FRESH_BALLOT_ACT
from api.pages.rounds.roles import has_award_left_to_propose
from suyton.adapters.persistence.accounts.form_drafts import FormDraft
from suyton.adapters.persistence.queries.nomination_queries import (
    CaseIndexRow,
    Facet,
    NominationFilter,
    sort_urgent_first,
)
from suyton.domain.authority import Role
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.round.ballot import has_missed_ballot
from suyton.domain.round.bloc_round import BlocRound, list_awaited_winners
from suyton.domain.round.procedure import RoundAct

MOST_SHOWN = 40
MOST_READ = 500
HONOURS_SHOWN = 6
MAX_SIMILAR_CASES_LISTED = 3


def _map_awards_won_without_dossier(rounds: Sequence[BlocRound]) -> dict[tuple[str, str], str]:
    """Map a round's audit chain and a unit's id to the award for which the bloc has endorsed that unit."""
    award_ids = {}
    for round_ in rounds:
        for awaited in list_awaited_winners(round_):
            award_ids[round_.chain, awaited.candidate.unit_id] = awaited.candidate.award_id
    return award_ids


def render_unit_home(ctx: PageContext) -> Response:
    units = ctx.actor.scopes(Role.UNIT_OFFICER, ctx.now)
    queries = ctx.container.case_queries
    under_way = NominationFilter(unit_ids=units, is_open=True, visible_to=ctx.visibility)
    honoured = NominationFilter(unit_ids=units, stages=STAGES_BY_STATION["honoured"], visible_to=ctx.visibility)
    lost = replace(honoured, stages=(NominationStage.NOT_ACCLAIMED,), year=ctx.year)
    rounds = list_own_open_rounds(ctx)
    cases = queries.list_nomination_rows(under_way, limit=MOST_READ).items if units else ()
    blocs = load_led_blocs(ctx, rounds)
    # A round's next step stands for its task.
    named = {(step.subject or one.chain, step.act) for one, step in blocs.next_steps if step}
    missed = _find_cases_that_missed_ballot(ctx, rounds, [one.id for one in cases if one.round_id])
    # Mending a dossier no longer helps once the bloc votes without it.
    waiting = [
        one
        for one in list_user_todos(ctx)
        if (one.task.subject, one.task.act) not in named and one.task.subject not in missed
    ]
    open_rounds = [round_ for round_ in rounds if has_award_left_to_propose(ctx, round_)]
    alike = _collapse_similar_cases(cases)
    pieces = group_by(waiting, lambda one: one.task.piece)
    return ctx.render_page(
        "home/unit.html",
        units=units,
        todos=[first for first, *_ in pieces.values()],
        together=Counter(one.task.piece for one in waiting),
        blocs=blocs,
        sittings=list_sittings_of_member(ctx),
        drafts=[(one, name) for one in ctx.saved_form_drafts if (name := _name_draft(ctx, one))],
        missed=missed,
        open_round_ids={one.id for one in rounds},
        open_rounds=open_rounds,
        invited={(one.chain, each.unit_id): each.award_id for one in rounds for each in one.invited},
        won=_map_awards_won_without_dossier(rounds),
        # These rounds' pages open with the ballot, so the report's task has to ask for its form.
        addresses={
            (one.chain, RoundAct.REPORT.value): f"/rounds/{one.id}?report=1#report_round"
            for one, step in blocs.next_steps
            if step and step.act == FRESH_BALLOT_ACT
        },
        cases=alike[:MOST_SHOWN],
        has_more=len(alike) > MOST_SHOWN or len(cases) == MOST_READ,
        sent={round_.id: _count_sent_nominations(ctx, round_, units) for round_ in open_rounds},
        honours=queries.list_nomination_rows(honoured, limit=HONOURS_SHOWN).items if units else (),
        not_endorsed=queries.list_nomination_rows(lost, limit=HONOURS_SHOWN).items if units else (),
        stations=[*OPEN_STATIONS, "honoured"],
        step_of={stage: n for n, stages in enumerate(OPEN_STATIONS.values()) for stage in stages},
    )


def _count_sent_nominations(ctx: PageContext, round_: BlocRound, unit_ids: tuple[str, ...]) -> int:
    filters = NominationFilter(round_id=round_.id, unit_ids=unit_ids, visible_to=ctx.visibility)
    counts = ctx.container.case_queries.count_cases_by_facet(filters, Facet.STAGE)
    return sum(count for stage, count in counts.items() if stage != NominationStage.WITHDRAWN)


def _name_draft(ctx: PageContext, draft: FormDraft) -> str:
    return name_score_draft(ctx, draft) if draft.act == RoundAct.ADOPT_SCORES else ctx.get_label("act", draft.act)


def _collapse_similar_cases(cases: Sequence[CaseIndexRow]) -> list[tuple[CaseIndexRow, int]]:
    found = group_by(sort_urgent_first(cases), lambda one: (one.award_id, one.stage, one.subject_kind, one.is_urgent))
    return [
        row
        for ones in found.values()
        for row in ([(ones[0], len(ones))] if len(ones) > MAX_SIMILAR_CASES_LISTED else [(one, 1) for one in ones])
    ]


def _find_cases_that_missed_ballot(ctx: PageContext, rounds: Sequence[BlocRound], ids: Sequence[str]) -> set[str]:
    by_id = {one.id: one for one in rounds}
    cases = ctx.container.case_queries.find_nominations_by_id(ids).values() if ids else ()
    return {one.chain for one in cases if one.round_id in by_id and has_missed_ballot(by_id[one.round_id], one)}
