"""The home page of each role, with the user's tasks."""

from collections import Counter
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import partial

from starlette.datastructures import QueryParams
from starlette.responses import Response

from api.pages.admin.provinces import render_province_creation, set_up
from api.pages.base.act_forms import list_agencies
from api.pages.base.bulk_acts import bulk_act_url
from api.pages.base.candidates import CandidateProfile, build_candidate_profiles
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows
from api.pages.base.forms import parse_count
from api.pages.base.grouping import group_by
from api.pages.base.nomination_filter import STATIONS, STATIONS_HERE, parse_sort_order
from api.pages.decisions.signing_options import find_signing_options, print_url
from api.pages.nominations.nomination_list import ROWS, list_bulk_acts
from api.pages.rounds.rounds import own_units, rulebook_of
from api.pages.sittings import convening
from api.services.papers.of_decisions import with_expected_prizes
from api.services.queries.explanations import judge_for_reader
from api.services.queries.open_awards import may_propose
from api.services.visibility import check_visible, may_read, may_read_nomination
from api.web.routing import page_router
from suyton.adapters.persistence.decision_queries import DecisionFilter, DecisionLine
from suyton.adapters.persistence.nomination_queries import (
    CaseListRow,
    CaseOrder,
    NominationFilter,
    StageCount,
    urgent_first,
)
from suyton.adapters.persistence.todos import Todo, TodoSort
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.authority import BLOC_ROLES, Role, bloc_of, bloc_year_scope
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import (
    SIGN_ON_PAPER,
    SIGNER_TASKS,
    Decision,
    DecisionAct,
    DecisionStage,
)
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.record.record import Answer
from suyton.domain.round.bloc_round import BlocRound, round_id
from suyton.domain.task import Task

router = page_router()


def todos(ctx: PageContext) -> tuple[Todo, ...]:
    """List the user's tasks with their cases, soonest due first."""
    return ctx.container.records.todos(ctx.actor, ctx.now)


@router.get("/tasks")
def show_home(ctx: SignedIn) -> Response:
    """Show the home page of the user's first role, with the tasks of all their roles."""
    if not ctx.appointments:
        return _render_home_without_office(ctx)
    return _HOMES.get(ctx.appointments[0].role, _render_unit_home)(ctx)


# --- the standing body: a queue ------------------------------------------------------------------


@dataclass(frozen=True)
class TodoGroup:
    """Tasks under one heading."""

    name: str
    todos: tuple[Todo, ...]


def _render_office_home(ctx: PageContext) -> Response:
    params, records = ctx.asked, ctx.container.records
    sorts, task_filter = records.todo_sorts(ctx.actor, ctx.now), _read_queue_filter(params)
    first = parse_count(params.get("from", "")) or 0
    tasks, urgent = _queue(ctx, first, ROWS), _queue(ctx, 0, 1) if first else ()
    left = sum(n for one, n in sorts.items() if one.has(task_filter)) - first - len(tasks)
    stages = _count_stations(ctx)
    return ctx.page(
        "home/office.html",
        every=sorts.total(),
        late=sum(n for one, n in sorts.items() if one.is_late),
        chips=list(_chips(params, sorts)),
        awards=_count_tasks_by(sorts, "award_id"),
        acts_waiting=_count_tasks_by(sorts, "act"),
        groups=list(_group_tasks(ctx, tasks)),
        further=ctx.address_with(**{"from": first + ROWS}) if left > 0 else "",
        left=left,
        urgent=next((one for one in urgent or tasks if not one.agencies), None),
        stages=stages,
        may_convene=any(one.name == "to_council" and one.cases for one in stages)
        and bool(convening(ctx)),
        order=parse_sort_order(params, CaseOrder.DUE),
        ticked=params.getlist("nomination_id"),
        acts=list_bulk_acts(ctx),
        letters=_list_letters(ctx, tasks),
        peek=_build_case_preview(ctx, tasks),
    )


def _list_letters(ctx: PageContext, tasks: Sequence[Todo]) -> Mapping[str, tuple[int, str]]:
    """Map each agency consulted by letter to its case count and the URL to enter its answer."""
    case_ids: dict[str, list[str]] = {}
    for one in tasks:
        for agency in one.agencies if one.case else ():
            case_ids.setdefault(agency, []).append(one.task.subject.removeprefix("nomination:"))
    with_accounts = {agency for agency, _ in list_agencies(ctx)} if case_ids else set()
    answer = partial(bulk_act_url, "answer_consultation", ctx.address)
    return {
        agency: (len(ids), answer(ids, agency_id=agency))
        for agency, ids in case_ids.items()
        if agency not in with_accounts
    }


_ONLY = {
    "late": TodoSort(is_late=True),
    "named": TodoSort(is_named=True),
    "asked": TodoSort(is_asked=True),
}
"""The queue's filters other than award and act."""


def _read_queue_filter(given: QueryParams) -> TodoSort:
    """Parse the queue's filter from the query parameters."""
    only = _ONLY.get(given.get("only", ""), TodoSort())
    return replace(only, act=given.get("act", ""), award_id=given.get("award_id", ""))


def _queue(ctx: PageContext, first: int = 0, most: int | None = None) -> tuple[Todo, ...]:
    """Return a slice of the task queue, filtered and sorted by the query parameters."""
    given = ctx.asked
    order = parse_sort_order(given, CaseOrder.DUE)
    return ctx.container.records.todos(
        ctx.actor,
        ctx.now,
        _read_queue_filter(given),
        order.by,
        turned=order.turned,
        start=first,
        limit=most,
    )


def _chips(given: QueryParams, sorts: Counter[TodoSort]) -> Iterator[tuple[str, int]]:
    """Yield the name and count of each filter that matches a task or is active."""
    for name, task_filter in _ONLY.items():
        count = sum(n for one, n in sorts.items() if one.has(task_filter))
        if count or given.get("only") == name:
            yield name, count


def _count_tasks_by(sorts: Counter[TodoSort], field: str) -> Counter[str]:
    """Count the tasks by `field`, which is `award_id` or `act`."""
    found: Counter[str] = Counter()
    for one, count in sorts.items():
        found[getattr(one, field)] += count
    del found[""]
    return found


def _group_tasks(ctx: PageContext, tasks: Sequence[Todo]) -> Iterator[TodoGroup]:
    """Group tasks by urgency, or yield one group if the list is not sorted by due date."""
    if parse_sort_order(ctx.asked, CaseOrder.DUE).code != CaseOrder.DUE:
        yield TodoGroup("", tuple(tasks))
        return
    week = ctx.now.astimezone(HANOI) + timedelta(days=7 - ctx.today.weekday())
    monday = week.replace(hour=0, minute=0, second=0, microsecond=0)
    found: dict[str, list[Todo]] = {
        name: [] for name in ("sudden", "late", "week", "later", "asked")
    }
    for one in tasks:
        until = one.task.until
        soon = "week" if until and until < monday else "later"
        due = "late" if until and until < ctx.now else soon
        due = "sudden" if one.case and one.case.is_urgent else due
        found["asked" if one.agencies else due].append(one)
    yield from (TodoGroup(name, tuple(ones)) for name, ones in found.items() if ones)


@dataclass(frozen=True)
class StationCount:
    """The number of cases and late cases at a station, and since when the oldest is there."""

    name: str
    cases: int
    late: int
    oldest: datetime | None
    address: str


def _count_stations(ctx: PageContext) -> list[StationCount]:
    """Count all open cases by station, and one year's forwarded and awarded cases.

    That year is the first working year with cases, or else the latest year with any.
    """
    records = ctx.container.records
    years_with_cases = records.years(ctx.visibility)
    year = next(
        (one for one in (*ctx.years, *reversed(years_with_cases)) if one in years_with_cases),
        ctx.year,
    )
    ended = (*STATIONS["forwarded"], *STATIONS["honoured"])
    of_year = NominationFilter(year=year, stages=ended, visible_to=ctx.visibility)
    found = {
        **records.stages(NominationFilter(is_open=True, visible_to=ctx.visibility), ctx.now),
        **records.stages(of_year, ctx.now),
    }
    return [
        _station(name, [found[s] for s in stages if s in found], year)
        for name, stages in STATIONS.items()
    ]


def _station(name: str, counts: Sequence[StageCount], year: int) -> StationCount:
    of_year = "" if name in STATIONS_HERE else f"&year={year}"
    return StationCount(
        name,
        sum(one.cases for one in counts),
        sum(one.late for one in counts),
        min((one.oldest for one in counts if one.oldest), default=None),
        f"/nominations?stage={name}{of_year}",
    )


@dataclass(frozen=True)
class CasePreview:
    """The summary of a case shown next to the task queue."""

    todo: Todo
    because: str
    """The legal clause behind the deadline; empty if a person set the deadline."""
    case: Nomination | None = None
    known: CandidateProfile | None = None
    """The unit's rank and score in its bloc."""
    answers: Mapping[Answer, int] | None = None
    """How many conditions are met, not met and unclear."""


def _build_case_preview(ctx: PageContext, tasks: Sequence[Todo]) -> CasePreview | None:
    """Build the preview of the case in the query parameter `case`, or of the first task."""
    named = ctx.asked.get("case", "")
    found = next((one for one in tasks if one.task.subject == named), None)
    todo = found or next(iter(tasks), None)
    if todo is None:
        return None
    source = ctx.dues.behind([todo.task])[todo.task]
    because = source.source if source else ""
    if todo.case is None:
        return CasePreview(todo, because)
    case = ctx.container.records.nomination(todo.case.id)
    check_visible(may_read_nomination(ctx.visibility, case), "nomination", case.id)
    profile = build_candidate_profiles(ctx.container.records, (case,))[case.id]
    return CasePreview(todo, because, case, profile, _count_conditions(ctx, case))


def _count_conditions(ctx: PageContext, case: Nomination) -> Mapping[Answer, int] | None:
    """Count an open case's conditions by answer; None if the user may not read the record."""
    if case.is_closed or not may_read(ctx.visibility, case.unit_id):
        return None
    rulebook = rulebook_of(ctx, case)
    if rulebook is None:
        return None
    judged = judge_for_reader(
        ctx.container.database.subject_records, case, rulebook, ctx.now, ctx.visibility
    )
    verdict = judged.verdict
    return Counter(
        one.answer for one in verdict.findings if one.ground_id in ("", verdict.ground_id)
    )


COLUMNS = ("about", "award", "what", "since", "until")


@router.get("/tasks.{kind}")
def export_tasks(kind: FileKind, ctx: SignedIn) -> Response:
    """Export the filtered task queue as a file."""
    rows = (_row(ctx, one) for one in _queue(ctx))
    return export_rows(ctx, kind, f"viec-can-lam-{ctx.today:%Y-%m-%d}", COLUMNS, rows)


def _row(ctx: PageContext, one: Todo) -> tuple[Value, ...]:
    return (
        one.title,
        ctx.term("award", one.award_id) if one.award_id else "",
        ctx.todo(one.task.act),
        ctx.day_of(one.task.since),
        ctx.day_of(one.task.until) if one.task.until else None,
    )


# --- units and blocs -----------------------------------------------------------------------------

MOST_SHOWN, MOST_READ = 40, 500
HONOURS_SHOWN = 6
ALIKE = 3
"""Up to this many similar cases are listed by name; more are collapsed into one row."""


def _render_unit_home(ctx: PageContext) -> Response:
    """Render a unit's home: tasks, open cases, rounds open for proposals, and awards won."""
    units = ctx.actor.scopes(Role.UNIT_OFFICER, ctx.now)
    records = ctx.container.records
    under_way = NominationFilter(unit_ids=units, is_open=True, visible_to=ctx.visibility)
    honoured = NominationFilter(
        unit_ids=units, stages=STATIONS["honoured"], visible_to=ctx.visibility
    )
    rounds = _rounds(ctx)
    cases = records.lines(under_way, limit=MOST_READ).items if units else ()
    led = [(one, _next_step(ctx, one)) for one in rounds if _leads(ctx, one)]
    waiting = [one for one in todos(ctx) if one.task not in {task for _, task in led}]
    alike = _collapse_similar_cases(cases)
    pieces = group_by(waiting, lambda one: one.task.piece)
    return ctx.page(
        "home/unit.html",
        units=units,
        todos=[first for first, *_ in pieces.values()],
        together=Counter(one.task.piece for one in waiting),
        led=led,
        unopened=_list_unopened(ctx),
        open_rounds=[one for one in rounds if _may_propose(ctx, one)],
        cases=alike[:MOST_SHOWN],
        has_more=len(alike) > MOST_SHOWN or len(cases) == MOST_READ,
        sent=Counter(one.round_id for one in cases),
        honours=records.lines(honoured, limit=HONOURS_SHOWN).items if units else (),
        stations=[*STATIONS_HERE, "honoured"],
        step_of={stage: n for n, stages in enumerate(STATIONS_HERE.values()) for stage in stages},
    )


def _collapse_similar_cases(cases: Sequence[CaseListRow]) -> list[tuple[CaseListRow, int]]:
    """Return (case, count) rows, collapsing many cases of one award and stage into one row."""
    found = group_by(
        urgent_first(cases), lambda one: (one.award_id, one.stage, one.subject_kind, one.is_urgent)
    )
    return [
        row
        for ones in found.values()
        for row in ([(ones[0], len(ones))] if len(ones) > ALIKE else [(one, 1) for one in ones])
    ]


def _rounds(ctx: PageContext) -> list[BlocRound]:
    """List the open rounds of the blocs that the user belongs to or leads, latest year first."""
    found = ctx.container.records.rounds_under_way(ctx.visibility.round_ids)
    return sorted(found, key=lambda one: (-one.year, vietnamese_sort_key(one.bloc_name)))


def _list_unopened(ctx: PageContext) -> list[tuple[str, int]]:
    """List the (bloc id, working year) pairs that the user leads and that have no round yet."""
    led = {scope for role in BLOC_ROLES for scope in ctx.actor.scopes(role, ctx.now)}
    years = [
        (bloc_of(one), year)
        for year in ctx.years
        for one in sorted(led)
        if one.endswith(f"/{year}")
    ]
    begun = ctx.container.records.rounds_by_id(round_id(*one) for one in years) if years else {}
    return [one for one in years if round_id(*one) not in begun]


def _leads(ctx: PageContext, round_: BlocRound) -> bool:
    scope = bloc_year_scope(round_.bloc_id, round_.year)
    return any(ctx.actor.holds(role, scope, ctx.now) for role in BLOC_ROLES)


def _next_step(ctx: PageContext, round_: BlocRound) -> Task | None:
    """Return the user's next task as the round's leader or deputy, if any."""
    own = (one for one in ctx.tasks if one.subject == round_.chain and one.role in BLOC_ROLES)
    return next(own, None)


def _may_propose(ctx: PageContext, round_: BlocRound) -> bool:
    return any(may_propose(round_, unit) for unit in own_units(ctx, round_))


# --- signers, clerks, council members, auditors and administrators --------------------------------


def _render_signing_home(ctx: PageContext) -> Response:
    """Render the home of signers and clerks: papers to sign or seal, with their totals."""
    every = todos(ctx)
    ids = [one.task.subject.removeprefix("decision:") for one in every if _is_paper(one)]
    drafts = ctx.container.records.decisions_by_id(ids).values()
    found = {one.chain: one for one in with_expected_prizes(ctx.container.papers, drafts, ctx.now)}
    papers = [(one, found[one.task.subject]) for one in every if _is_paper(one)]
    is_clerk = bool(ctx.actor.scopes(Role.RECORDS_CLERK, ctx.now))
    return ctx.page(
        "home/papers.html",
        papers=papers,
        doing=_name_work(ctx, *papers[0]) if papers else "",
        print_url=print_url,
        money=sum(decision.total_vnd for _, decision in papers),
        named=sum(len(decision.standing) for _, decision in papers),
        todos=[one for one in every if not _is_paper(one)],
        laid=_list_printable(ctx, found) if is_clerk else (),
        archive=f"/provinces/{ctx.province_id}/archive" if is_clerk else "",
    )


def _is_paper(one: Todo) -> bool:
    acts = (*SIGNER_TASKS, DecisionAct.ISSUE, DecisionAct.ISSUE_ON_PAPER)
    return one.task.subject.startswith("decision:") and one.task.act in acts


def _name_work(ctx: PageContext, first: Todo, decision: Decision) -> str:
    """Return the act that heads the page: the first task's, or signing on paper if need be."""
    if first.task.act == DecisionAct.SIGN:
        options = find_signing_options(ctx, decision)
        if options.ways.on_paper and not options.is_digital:
            return SIGN_ON_PAPER
    return first.task.act


def _list_printable(ctx: PageContext, tasked: Container[str]) -> list[DecisionLine]:
    """List the drafts that the clerk has no task for, but that may still come back on paper."""
    policy = ctx.container.papers.office_of.own(ctx.province_id).signing
    in_signing = DecisionFilter(stage=DecisionStage.IN_SIGNING, visible_to=ctx.visibility)
    return [
        one
        for one in ctx.container.records.decision_lines(in_signing).items
        if f"decision:{one.id}" not in tasked and policy.ways_for(one.stage_since).on_paper
    ]


def _render_council_home(ctx: PageContext) -> Response:
    """Render a council member's home: open votes and upcoming sittings."""
    sittings = ctx.container.records.sittings_under_way(ctx.visibility)
    return ctx.page(
        "home/council.html",
        todos=todos(ctx),
        sittings=sittings,
        about={
            subject: one for one in sittings for subject in (one.chain, f"ballot:{one.ballot_id}")
        },
    )


def _render_auditor_home(ctx: PageContext) -> Response:
    """Render an auditor's home, with links to common audit log searches."""
    links = [(f"/history?act={deed}", icon, ctx.term("question", deed)) for deed, icon in QUESTIONS]
    return ctx.page("home/auditor.html", todos=todos(ctx), questions=links)


QUESTIONS = (
    ("signed", "pen"),
    ("returned", "back"),
    ("refused", "no"),
    ("waived", "clock"),
    ("cancelled", "alert"),
)
"""The searches that inspectors use most: a key of `history.TAGS_BY_ACTION` and an icon."""


def _render_home_without_office(ctx: PageContext) -> Response:
    """Render the setup page if no province exists yet, or else tell the user whom to ask."""
    return ctx.page("home/nobody.html") if ctx.names.provinces else render_province_creation(ctx)


_HOMES: Mapping[Role, Callable[[PageContext], Response]] = {
    Role.STANDING_OFFICER: _render_office_home,
    Role.COUNCIL_SECRETARY: _render_office_home,
    Role.CHAIRMAN: _render_signing_home,
    Role.VICE_CHAIRMAN: _render_signing_home,
    Role.RECORDS_CLERK: _render_signing_home,
    Role.COUNCIL_MEMBER: _render_council_home,
    Role.AUDITOR: _render_auditor_home,
    Role.ADMINISTRATOR: set_up,
}
"""The home page by role; all other roles get `_render_unit_home`."""
