"""The home page of each role, with the user's tasks."""

from collections import Counter
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from decimal import Decimal
from functools import partial

from fastapi import APIRouter
from starlette.datastructures import QueryParams
from starlette.responses import Response

from api.pages.admin.provinces import list_vice_chairmen, render_new_province_form, render_setup_checklist
from api.pages.base.act_forms import list_agency_options
from api.pages.base.bulk_acts import build_bulk_act_url
from api.pages.base.candidates import find_rank_and_score
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file
from api.pages.base.forms import parse_count_or_none
from api.pages.base.grouping import group_by
from api.pages.base.nomination_filter import OPEN_STATIONS, STAGES_BY_STATION, parse_sort_order
from api.pages.decisions.signing_options import build_printable_draft_url, build_signing_options
from api.pages.history.answers import Topic, load_log_status
from api.pages.nominations.nomination_list import PAGE_SIZE, list_allowed_bulk_acts
from api.pages.rounds.adoption import name_score_draft
from api.pages.rounds.rounds import (
    FRESH_BALLOT_ACT,
    RoundLink,
    describe_missing_scores,
    find_case_rulebook,
    find_next_step,
    has_award_left_to_propose,
)
from api.pages.sittings import list_convenable_provinces, list_sittings_taking_items
from api.services.papers.of_decisions import add_expected_prizes
from api.services.queries.explanations import judge_eligibility_for_reader
from api.services.visibility import check_visible, may_read_nomination, may_read_unit_data
from api.web.routing import SnapshotRoute
from suyton.adapters.persistence.accounts.form_drafts import FormDraft
from suyton.adapters.persistence.decisions.queries import DecisionFilter, DecisionLine
from suyton.adapters.persistence.queries.nomination_queries import (
    CaseIndexRow,
    CaseOrder,
    Facet,
    NominationFilter,
    sort_urgent_first,
)
from suyton.adapters.persistence.queries.todos import Todo, TodoCategory
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.authority import BLOC_ROLES, Role, build_bloc_year_scope, extract_bloc_id
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import SIGN_ON_PAPER, SIGNER_TASKS, Decision, DecisionKind
from suyton.domain.decision.procedure import DecisionAct, DecisionStage
from suyton.domain.nomination.dossier_versions import sort_dossier_versions
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.record.record import Answer
from suyton.domain.round.ballot import has_missed_ballot
from suyton.domain.round.bloc_round import BlocRound, build_round_id, list_awaited_winners
from suyton.domain.round.procedure import RoundAct
from suyton.domain.rules.terms import YearPlan
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.text.alphabet import vietnamese_sort_key
from suyton.domain.units.organisation import Bloc

router = APIRouter(route_class=SnapshotRoute)


def list_user_todos(ctx: PageContext) -> tuple[Todo, ...]:
    return ctx.container.case_queries.list_todos(ctx.actor, ctx.now)


@router.get("/tasks")
def show_home(ctx: SignedIn) -> Response:
    """Show the home page of the user's first role, with the tasks of all their roles."""
    if not ctx.current_appointments:
        return _render_home_without_role(ctx)
    return _HOME_RENDERERS.get(ctx.current_appointments[0].role, _render_unit_home)(ctx)


# --- the standing body: a queue ------------------------------------------------------------------


@dataclass(frozen=True)
class TodoGroup:
    name: str
    todos: tuple[Todo, ...]


def _render_standing_body_home(ctx: PageContext) -> Response:
    params = ctx.query_params
    queries = ctx.container.case_queries
    sorts = queries.count_by_category(ctx.actor, ctx.now)
    task_filter = _parse_queue_filter(params)
    first = parse_count_or_none(params.get("from", "")) or 0
    tasks = _list_queued_tasks(ctx, first, PAGE_SIZE)
    urgent = _list_queued_tasks(ctx, 0, 1) if first else ()
    remaining = sum(n for one, n in sorts.items() if one.matches_filter(task_filter)) - first - len(tasks)
    is_secretary = bool(ctx.actor.scopes(Role.COUNCIL_SECRETARY, ctx.now))
    may_convene = bool(list_convenable_provinces(ctx)) and _is_any_case_awaiting_council(ctx)
    return ctx.render_page(
        "home/office.html",
        every=sorts.total(),
        late=sum(n for one, n in sorts.items() if one.is_late),
        chips=list(_count_tasks_per_quick_filter(params, sorts)),
        awards=_count_tasks_by_field(sorts, "award_id"),
        acts_waiting=_count_tasks_by_field(sorts, "act"),
        groups=list(_group_tasks_by_urgency(ctx, tasks)),
        further=ctx.build_url_with_params(**{"from": first + PAGE_SIZE}) if remaining > 0 else "",
        left=remaining,
        urgent=next((one for one in urgent or tasks if not one.agencies), None),
        may_convene=may_convene,
        taking_items=list_sittings_taking_items(ctx) if may_convene else (),
        order=parse_sort_order(params, CaseOrder.DUE),
        ticked=params.getlist("nomination_id"),
        acts=list_allowed_bulk_acts(ctx),
        letters=_count_cases_by_letter_agency(ctx, tasks),
        peek=_build_case_preview(ctx, tasks),
        sittings=queries.list_open_sittings(ctx.visibility) if is_secretary else _list_sittings_of_member(ctx),
        last_sitting=_find_last_concluded_sitting(ctx) if is_secretary else None,
        blocs=_load_led_blocs(ctx, _list_own_open_rounds(ctx)),
        unplanned_blocs=_list_unplanned_blocs(ctx),
        lacks_earlier_awards=bool(ctx.actor.scopes(Role.STANDING_OFFICER, ctx.now)) and not _has_earlier_awards(ctx),
    )


def _has_earlier_awards(ctx: PageContext) -> bool:
    """Return whether the province has used the service in an earlier year, or has imported its earlier awards."""
    years = ctx.container.case_queries.get_visible_year_range(ctx.visibility)
    if years and years[0] < ctx.year:
        return True
    imports = ctx.container.database.history_imports.list_imports(ctx.province_id)
    return any(progress.case.is_imported for progress in imports)


def _find_last_concluded_sitting(ctx: PageContext) -> Sitting | None:
    latest = ctx.container.case_queries.list_sittings(limit=SITTINGS_READ, visible_to=ctx.visibility).items
    concluded = (one for one in latest if one.stage is SittingStage.CONCLUDED)
    return max(concluded, key=lambda one: one.stage_since, default=None)


def _list_unplanned_blocs(ctx: PageContext) -> list[Bloc]:
    """List the blocs whose members and leaders the user has yet to enter for the working year."""
    province = ctx.name_lookup.provinces_by_id[ctx.province_id]
    if not ctx.actor.holds(Role.STANDING_OFFICER, province.standing_body_id, ctx.now):
        return []
    planned = {one.bloc_id for one in ctx.container.database.units.list_bloc_years() if one.year >= ctx.year}
    blocs = (one for one in ctx.name_lookup.blocs_by_id.values() if one.province_id == province.id)
    return [one for one in blocs if one.id not in planned]


def _count_cases_by_letter_agency(ctx: PageContext, tasks: Sequence[Todo]) -> Mapping[str, tuple[int, str]]:
    """Map each agency consulted by letter to its case count and the URL to enter its answer."""
    case_ids: dict[str, list[str]] = {}
    for one in tasks:
        for agency in one.agencies if one.case else ():
            case_ids.setdefault(agency, []).append(one.task.subject.removeprefix("nomination:"))
    with_accounts = {agency for agency, _ in list_agency_options(ctx)} if case_ids else set()
    build_answer_url = partial(build_bulk_act_url, "answer_consultation", ctx.current_url)
    return {
        agency: (len(ids), build_answer_url(ids, agency_id=agency))
        for agency, ids in case_ids.items()
        if agency not in with_accounts
    }


_QUICK_FILTERS = {
    "late": TodoCategory(is_late=True),
    "named": TodoCategory(is_named=True),
    "unassigned": TodoCategory(is_unassigned=True),
    "asked": TodoCategory(is_asked=True),
}


def _parse_queue_filter(params: QueryParams) -> TodoCategory:
    only = _QUICK_FILTERS.get(params.get("only", ""), TodoCategory())
    return replace(only, act=params.get("act", ""), award_id=params.get("award_id", ""))


def _list_queued_tasks(ctx: PageContext, offset: int = 0, limit: int | None = None) -> tuple[Todo, ...]:
    params = ctx.query_params
    order = parse_sort_order(params, CaseOrder.DUE)
    return ctx.container.case_queries.list_todos(
        ctx.actor, ctx.now, _parse_queue_filter(params), order.by, turned=order.turned, start=offset, limit=limit
    )


def _count_tasks_per_quick_filter(
    params: QueryParams, counts_by_category: Counter[TodoCategory]
) -> Iterator[tuple[str, int]]:
    for name, task_filter in _QUICK_FILTERS.items():
        count = sum(n for one, n in counts_by_category.items() if one.matches_filter(task_filter))
        if count or params.get("only") == name:
            yield name, count


def _count_tasks_by_field(counts_by_category: Counter[TodoCategory], field: str) -> Counter[str]:
    counts: Counter[str] = Counter()
    for one, count in counts_by_category.items():
        counts[getattr(one, field)] += count
    del counts[""]
    return counts


def _group_tasks_by_urgency(ctx: PageContext, tasks: Sequence[Todo]) -> Iterator[TodoGroup]:
    """Yield the tasks grouped by urgency, or as one unnamed group if they are not sorted by due date."""
    if parse_sort_order(ctx.query_params, CaseOrder.DUE).query_value != CaseOrder.DUE:
        yield TodoGroup("", tuple(tasks))
        return
    week = ctx.now.astimezone(HANOI) + timedelta(days=7 - ctx.today.weekday())
    monday = week.replace(hour=0, minute=0, second=0, microsecond=0)
    groups: dict[str, list[Todo]] = {name: [] for name in ("sudden", "late", "week", "later", "asked")}
    for one in tasks:
        until = one.task.until
        soon = "week" if until and until < monday else "later"
        due = "late" if until and until < ctx.now else soon
        due = "sudden" if one.case and one.case.is_urgent else due
        groups["asked" if one.agencies else due].append(one)
    yield from (TodoGroup(name, tuple(ones)) for name, ones in groups.items() if ones)


def _is_any_case_awaiting_council(ctx: PageContext) -> bool:
    awaiting = NominationFilter(stages=STAGES_BY_STATION["to_council"], visible_to=ctx.visibility)
    return bool(ctx.container.case_queries.list_nomination_rows(awaiting, limit=1).items)


@dataclass(frozen=True)
class CasePreview:
    todo: Todo
    because: str
    """The legal clause behind the deadline; empty if a person set the deadline."""
    case: Nomination | None = None
    place: int = 0
    score: Decimal | None = None
    """The unit's rank and score in its bloc."""
    answers: Mapping[Answer, int] | None = None
    """How many conditions are met, not met and unclear."""
    paper_count: int = 0


def _build_case_preview(ctx: PageContext, tasks: Sequence[Todo]) -> CasePreview | None:
    case_key = ctx.query_params.get("case", "")
    found = next((one for one in tasks if one.task.subject == case_key), None)
    todo = found or next(iter(tasks), None)
    if todo is None:
        return None
    source = ctx.deadline_sources.find_clauses_for_tasks([todo.task])[todo.task]
    because = source.source if source else ""
    if todo.case is None:
        return CasePreview(todo, because)
    case = ctx.container.case_queries.get_nomination(todo.case.id)
    check_visible(may_read_nomination(ctx.visibility, case), "nomination", case.id)
    round_ = ctx.container.case_queries.find_rounds_by_id([case.round_id]).get(case.round_id)
    place, score = find_rank_and_score(case, round_)
    papers = sort_dossier_versions(case, ctx.container.case_queries.list_chain_entries(case.chain)).current
    return CasePreview(
        todo=todo,
        because=because,
        case=case,
        place=place,
        score=score,
        answers=_count_eligibility_results(ctx, case),
        paper_count=len(papers),
    )


def _count_eligibility_results(ctx: PageContext, case: Nomination) -> Mapping[Answer, int] | None:
    """Count the eligibility conditions by answer; None if the case is closed or its record is hidden."""
    if case.is_closed or not may_read_unit_data(ctx.visibility, case.unit_id):
        return None
    rulebook = find_case_rulebook(ctx, case)
    if rulebook is None:
        return None
    judged = judge_eligibility_for_reader(ctx.container.database, case, rulebook, ctx.now, ctx.visibility.unlogged)
    verdict = judged.verdict
    return Counter(one.answer for one in verdict.findings if one.ground_id in ("", verdict.ground_id))


TASK_EXPORT_COLUMNS = ("about", "award", "what", "since", "until")


@router.get("/tasks.{kind}")
def export_tasks(kind: FileKind, ctx: SignedIn) -> Response:
    rows = (_build_task_export_row(ctx, one) for one in _list_queued_tasks(ctx))
    return export_rows_as_file(ctx, kind, f"viec-can-lam-{ctx.today:%Y-%m-%d}", TASK_EXPORT_COLUMNS, rows)


def _build_task_export_row(ctx: PageContext, todo: Todo) -> tuple[Value, ...]:
    return (
        todo.title,
        ctx.get_label("award", todo.award_id) if todo.award_id else "",
        ctx.get_task_label(todo.task.act),
        ctx.to_hanoi_date(todo.task.since),
        ctx.to_hanoi_date(todo.task.until) if todo.task.until else None,
    )


# --- units and blocs -----------------------------------------------------------------------------

MOST_SHOWN = 40
MOST_READ = 500
HONOURS_SHOWN = 6
SITTINGS_READ = 10
MAX_SIMILAR_CASES_LISTED = 3


def _map_awards_won_without_dossier(rounds: Sequence[BlocRound]) -> dict[tuple[str, str], str]:
    """Map a round's audit chain and a unit's id to the award for which the bloc has endorsed that unit."""
    award_ids = {}
    for round_ in rounds:
        for awaited in list_awaited_winners(round_):
            award_ids[round_.chain, awaited.candidate.unit_id] = awaited.candidate.award_id
    return award_ids


@dataclass(frozen=True)
class LedBlocs:
    """What the user has to do next in the blocs that they lead."""

    next_steps: list[tuple[BlocRound, RoundLink | None]]
    notes_by_round_id: dict[str, str]
    unopened: list[tuple[str, int, RoundAct]]
    """The bloc's id, the year and the opening act of each year that has no round."""


def _load_led_blocs(ctx: PageContext, own_rounds: Sequence[BlocRound]) -> LedBlocs:
    rounds = [round_ for round_ in own_rounds if _is_round_leader(ctx, round_)]
    unopened_years = _list_led_blocs_without_round(ctx)
    return LedBlocs(
        next_steps=[(round_, find_next_step(ctx, round_)) for round_ in rounds],
        notes_by_round_id={round_.id: describe_missing_scores(ctx, round_) for round_ in rounds},
        unopened=[(bloc_id, year, _choose_opening_act(ctx, year)) for bloc_id, year in unopened_years],
    )


def _render_unit_home(ctx: PageContext) -> Response:
    units = ctx.actor.scopes(Role.UNIT_OFFICER, ctx.now)
    queries = ctx.container.case_queries
    under_way = NominationFilter(unit_ids=units, is_open=True, visible_to=ctx.visibility)
    honoured = NominationFilter(unit_ids=units, stages=STAGES_BY_STATION["honoured"], visible_to=ctx.visibility)
    lost = replace(honoured, stages=(NominationStage.NOT_ACCLAIMED,), year=ctx.year)
    rounds = _list_own_open_rounds(ctx)
    cases = queries.list_nomination_rows(under_way, limit=MOST_READ).items if units else ()
    blocs = _load_led_blocs(ctx, rounds)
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
        sittings=_list_sittings_of_member(ctx),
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


def _list_own_open_rounds(ctx: PageContext) -> list[BlocRound]:
    if not ctx.visibility.round_ids:
        return []
    found = ctx.container.case_queries.list_open_rounds(ctx.visibility.round_ids)
    return sorted(found, key=lambda one: (-one.year, vietnamese_sort_key(one.bloc_name)))


def _list_led_blocs_without_round(ctx: PageContext) -> list[tuple[str, int]]:
    """List the (bloc id, working year) pairs that the user leads and that have no round yet."""
    led = {scope for role in BLOC_ROLES for scope in ctx.actor.scopes(role, ctx.now)}
    years = [
        (extract_bloc_id(one), year) for year in ctx.open_award_years for one in sorted(led) if one.endswith(f"/{year}")
    ]
    begun = ctx.container.case_queries.find_rounds_by_id(build_round_id(*one) for one in years) if years else {}
    return [one for one in years if build_round_id(*one) not in begun]


def _choose_opening_act(ctx: PageContext, year: int) -> RoundAct:
    """Begin a year that has ended with its scores, unless the rules demand a plan."""
    if year >= ctx.today.year:
        return RoundAct.LAUNCH
    rulebook = ctx.rules_in_force.select_rulebook_for_year(year)
    return RoundAct.LAUNCH if rulebook.year_plan is YearPlan.NEEDED else RoundAct.OPEN


def _is_round_leader(ctx: PageContext, round_: BlocRound) -> bool:
    scope = build_bloc_year_scope(round_.bloc_id, round_.year)
    return any(ctx.actor.holds(role, scope, ctx.now) for role in BLOC_ROLES)


# --- signers, clerks, council members, auditors and administrators --------------------------------


def _render_signing_home(ctx: PageContext) -> Response:
    all_todos = list_user_todos(ctx)
    ids = [one.task.subject.removeprefix("decision:") for one in all_todos if _is_signing_task(one)]
    drafts = ctx.container.case_queries.find_decisions_by_id(ids).values()
    found = {one.chain: one for one in add_expected_prizes(ctx.container.paper_sources, drafts, ctx.now)}
    papers = [(one, found[one.task.subject]) for one in all_todos if _is_signing_task(one)]
    is_clerk = bool(ctx.actor.scopes(Role.RECORDS_CLERK, ctx.now))
    vices = list_vice_chairmen(ctx, ctx.province_id) if ctx.actor.scopes(Role.CHAIRMAN, ctx.now) else []
    return ctx.render_page(
        "home/papers.html",
        lacks_delegate=bool(vices) and not any(may_sign for _, may_sign in vices),
        papers=papers,
        blocs=_load_led_blocs(ctx, _list_own_open_rounds(ctx)),
        sittings=_list_sittings_of_member(ctx),
        doing=_choose_headline_act(ctx, *papers[0]) if papers else "",
        print_url=build_printable_draft_url,
        money=sum(decision.total_vnd for _, decision in papers if decision.kind is DecisionKind.GRANT),
        named=sum(len(decision.standing) for _, decision in papers),
        todos=[one for one in all_todos if not _is_signing_task(one)],
        paper_drafts=_list_taskless_paper_drafts(ctx, found) if is_clerk else (),
        archive=f"/provinces/{ctx.province_id}/archive" if is_clerk else "",
    )


def _is_signing_task(todo: Todo) -> bool:
    acts = (*SIGNER_TASKS, DecisionAct.ISSUE, DecisionAct.ISSUE_ON_PAPER)
    return todo.task.subject.startswith("decision:") and todo.task.act in acts


def _choose_headline_act(ctx: PageContext, first_todo: Todo, decision: Decision) -> str:
    if first_todo.task.act == DecisionAct.SIGN:
        options = build_signing_options(ctx, decision)
        if options.methods.on_paper and not options.can_sign_digitally:
            return SIGN_ON_PAPER
    return first_todo.task.act


def _list_taskless_paper_drafts(ctx: PageContext, chains_with_task: Container[str]) -> list[DecisionLine]:
    """List the draft decisions that may be signed on paper and for which the clerk has no task."""
    policy = ctx.container.paper_sources.office_of.get_document_settings(ctx.province_id).signing
    in_signing = DecisionFilter(stage=DecisionStage.IN_SIGNING, visible_to=ctx.visibility)
    return [
        one
        for one in ctx.container.case_queries.list_decision_rows(in_signing).items
        if f"decision:{one.id}" not in chains_with_task and policy.get_allowed_methods(one.stage_since).on_paper
    ]


def _list_sittings_of_member(ctx: PageContext) -> Sequence[Sitting]:
    is_member = ctx.actor.scopes(Role.COUNCIL_MEMBER, ctx.now)
    return ctx.container.case_queries.list_open_sittings(ctx.visibility) if is_member else ()


def _render_council_home(ctx: PageContext) -> Response:
    sittings = _list_sittings_of_member(ctx)
    return ctx.render_page(
        "home/council.html",
        todos=list_user_todos(ctx),
        sittings=sittings,
        about={subject: one for one in sittings for subject in (one.chain, f"ballot:{one.ballot_id}")},
    )


def _render_auditor_home(ctx: PageContext) -> Response:
    exceptions = [
        (url, icon, ctx.get_label("exception_question", kind)) for kind, url, icon in AUDITOR_EXCEPTION_QUESTIONS
    ]
    links = [
        (f"/history?act={action}", icon, ctx.get_label("question", action)) for action, icon in AUDITOR_QUICK_SEARCHES
    ]
    most = f"/history?ask={Topic.MOST}", "medal", ctx.get_label("topic", Topic.MOST)
    questions = [*exceptions, most, *links]
    return ctx.render_page(
        "home/auditor.html", todos=list_user_todos(ctx), questions=questions, log=load_log_status(ctx)
    )


AUDITOR_EXCEPTION_QUESTIONS = (
    ("all", "/exceptions", "alert"),
    ("undone", "/exceptions?kind=undone", "back"),
    ("late", "/exceptions?kind=late", "clock"),
)
AUDITOR_QUICK_SEARCHES = (
    ("signed", "pen"),
    ("returned", "back"),
    ("refused", "no"),
    ("waived", "clock"),
    ("cancelled", "alert"),
)
"""The searches that inspectors use most: a key of `history.TAGS_BY_ACTION` and an icon."""


def _render_home_without_role(ctx: PageContext) -> Response:
    return ctx.render_page("home/nobody.html") if ctx.name_lookup.provinces_by_id else render_new_province_form(ctx)


_HOME_RENDERERS: Mapping[Role, Callable[[PageContext], Response]] = {
    Role.STANDING_OFFICER: _render_standing_body_home,
    Role.COUNCIL_SECRETARY: _render_standing_body_home,
    Role.CHAIRMAN: _render_signing_home,
    Role.VICE_CHAIRMAN: _render_signing_home,
    Role.RECORDS_CLERK: _render_signing_home,
    Role.COUNCIL_MEMBER: _render_council_home,
    Role.AUDITOR: _render_auditor_home,
    Role.ADMINISTRATOR: render_setup_checklist,
}
