"""The first page of each person: what waits for them, and what they work with, by their role."""

from collections import Counter
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import partial

from starlette.datastructures import QueryParams
from starlette.responses import Response

from api.case_papers import with_expected_prizes
from api.explaining import judged_now
from api.pages.acts import list_agencies
from api.pages.candidates import CandidateProfile, known_of
from api.pages.desk import Desk, SignedIn
from api.pages.forms import count_of
from api.pages.grouping import group_by
from api.pages.list_files import FileKind, as_file
from api.pages.many_acts import many_address
from api.pages.nomination_filter import STATIONS, STATIONS_HERE, order_of
from api.pages.nomination_list import ROWS, acts_for
from api.pages.provinces import beginning, set_up
from api.pages.rounds import may_propose, own_units, rulebook_of
from api.pages.signing_options import find_signing_options, print_url
from api.pages.sittings import convening
from api.routing import page_router
from api.sight import check_sight, may_read, may_read_nomination
from suyton.domain.alphabet import place_in_alphabet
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
from suyton.persistence.lists import CaseLine, CaseOrder, NominationFilter, StageCount, urgent_first
from suyton.persistence.register_queries import DecisionFilter, DecisionLine
from suyton.persistence.todos import Todo, TodoSort
from suyton.spreadsheets.sheet_writing import Value

router = page_router()


def todos(desk: Desk) -> tuple[Todo, ...]:
    """What waits for this person, soonest due first, each with its case."""
    return desk.parts.records.todos(desk.actor, desk.now)


@router.get("/tasks")
def show_home(desk: SignedIn) -> Response:
    """The home of the first role that the person holds, with the tasks of all of them."""
    if not desk.appointments:
        return _without_office(desk)
    return _HOMES.get(desk.appointments[0].role, _of_unit)(desk)


# --- the standing body: a queue ------------------------------------------------------------------


@dataclass(frozen=True)
class TodoGroup:
    """Rows under one heading."""

    name: str
    todos: tuple[Todo, ...]


def _of_office(desk: Desk) -> Response:
    given, records = desk.asked, desk.parts.records
    sorts, wanted = records.todo_sorts(desk.actor, desk.now), _sort(given)
    first = count_of(given.get("from", "")) or 0
    shown, urgent = _queue(desk, first, ROWS), _queue(desk, 0, 1) if first else ()
    left = sum(n for one, n in sorts.items() if one.has(wanted)) - first - len(shown)
    stages = _stages(desk)
    return desk.page(
        "home/office.html",
        every=sorts.total(),
        late=sum(n for one, n in sorts.items() if one.is_late),
        chips=list(_chips(given, sorts)),
        awards=_alike(sorts, "award_id"),
        acts_waiting=_alike(sorts, "act"),
        groups=list(_group_tasks(desk, shown)),
        further=desk.address_with(**{"from": first + ROWS}) if left > 0 else "",
        left=left,
        urgent=next((one for one in urgent or shown if not one.agencies), None),
        stages=stages,
        may_convene=any(one.name == "to_council" and one.cases for one in stages)
        and bool(convening(desk)),
        order=order_of(given, CaseOrder.DUE),
        ticked=given.getlist("nomination_id"),
        acts=acts_for(desk),
        letters=_list_letters(desk, shown),
        peek=_peek(desk, shown),
    )


def _list_letters(desk: Desk, shown: Sequence[Todo]) -> Mapping[str, tuple[int, str]]:
    """Agencies that were asked by letter, with on how many cases and where their answer is entered."""
    asked: dict[str, list[str]] = {}
    for one in shown:
        for agency in one.agencies if one.case else ():
            asked.setdefault(agency, []).append(one.task.subject.removeprefix("nomination:"))
    here = {agency for agency, _ in list_agencies(desk)} if asked else set()
    answer = partial(many_address, "answer_consultation", desk.address)
    return {
        agency: (len(ids), answer(ids, agency_id=agency))
        for agency, ids in asked.items()
        if agency not in here
    }


_ONLY = {
    "late": TodoSort(is_late=True),
    "named": TodoSort(is_named=True),
    "asked": TodoSort(is_asked=True),
}
"""What the queue can be narrowed to besides awards and acts."""


def _sort(given: QueryParams) -> TodoSort:
    """What the address narrows the queue to."""
    only = _ONLY.get(given.get("only", ""), TodoSort())
    return replace(only, act=given.get("act", ""), award_id=given.get("award_id", ""))


def _queue(desk: Desk, first: int = 0, most: int | None = None) -> tuple[Todo, ...]:
    """The part of the queue that the address asks for, in its order."""
    given = desk.asked
    order = order_of(given, CaseOrder.DUE)
    return desk.parts.records.todos(
        desk.actor,
        desk.now,
        _sort(given),
        order.by,
        turned=order.turned,
        start=first,
        limit=most,
    )


def _chips(given: QueryParams, sorts: Counter[TodoSort]) -> Iterator[tuple[str, int]]:
    """Each narrower queue that has something in it, or is looked at now."""
    for name, wanted in _ONLY.items():
        count = sum(n for one, n in sorts.items() if one.has(wanted))
        if count or given.get("only") == name:
            yield name, count


def _alike(sorts: Counter[TodoSort], field: str) -> Counter[str]:
    """How many tasks have the same award, or the same act."""
    found: Counter[str] = Counter()
    for one, count in sorts.items():
        found[getattr(one, field)] += count
    del found[""]
    return found


def _group_tasks(desk: Desk, shown: Sequence[Todo]) -> Iterator[TodoGroup]:
    """Group tasks by how soon they are due; sorted by anything else, all in one."""
    if order_of(desk.asked, CaseOrder.DUE).code != CaseOrder.DUE:
        yield TodoGroup("", tuple(shown))
        return
    week = desk.now.astimezone(HANOI) + timedelta(days=7 - desk.today.weekday())
    monday = week.replace(hour=0, minute=0, second=0, microsecond=0)
    found: dict[str, list[Todo]] = {
        name: [] for name in ("sudden", "late", "week", "later", "asked")
    }
    for one in shown:
        until = one.task.until
        soon = "week" if until and until < monday else "later"
        due = "late" if until and until < desk.now else soon
        due = "sudden" if one.case and one.case.is_urgent else due
        found["asked" if one.agencies else due].append(one)
    yield from (TodoGroup(name, tuple(ones)) for name, ones in found.items() if ones)


@dataclass(frozen=True)
class StationCount:
    """A part of the way: how many stand there, how many are late, since when the oldest."""

    name: str
    cases: int
    late: int
    oldest: datetime | None
    address: str


def _stages(desk: Desk) -> list[StationCount]:
    """All cases that are not over, and what was honoured or asked of a higher level for the year that is
    worked on, else for the latest."""
    records = desk.parts.records
    there = records.years(desk.sight)
    year = next((one for one in (*desk.years, *reversed(there)) if one in there), desk.year)
    ended = (*STATIONS["forwarded"], *STATIONS["honoured"])
    of_year = NominationFilter(year=year, stages=ended, visible_to=desk.sight)
    found = {
        **records.stages(NominationFilter(is_open=True, visible_to=desk.sight), desk.now),
        **records.stages(of_year, desk.now),
    }
    return [
        _station(name, [found[s] for s in stages if s in found], year)
        for name, stages in STATIONS.items()
    ]


def _station(name: str, there: Sequence[StageCount], year: int) -> StationCount:
    of_year = "" if name in STATIONS_HERE else f"&year={year}"
    return StationCount(
        name,
        sum(one.cases for one in there),
        sum(one.late for one in there),
        min((one.oldest for one in there if one.oldest), default=None),
        f"/nominations?stage={name}{of_year}",
    )


@dataclass(frozen=True)
class CasePreview:
    """What one wants to know of a case before opening it."""

    todo: Todo
    because: str
    """The clause that its limit rests on; empty where whoever opened the matter set it."""
    case: Nomination | None = None
    known: CandidateProfile | None = None
    """Its unit's place and score in the bloc."""
    answers: Mapping[Answer, int] | None = None
    """How many conditions are met, not met, and cannot be told."""


def _peek(desk: Desk, shown: Sequence[Todo]) -> CasePreview | None:
    """The case that the address names, else the first of the list."""
    named = desk.asked.get("case", "")
    found = next((one for one in shown if one.task.subject == named), None)
    todo = found or next(iter(shown), None)
    if todo is None:
        return None
    source = desk.dues.behind([todo.task])[todo.task]
    because = source.source if source else ""
    if todo.case is None:
        return CasePreview(todo, because)
    case = desk.parts.records.nomination(todo.case.id)
    check_sight(may_read_nomination(desk.sight, case), "nomination", case.id)
    behind = known_of(desk.parts.records, (case,))[case.id]
    return CasePreview(todo, because, case, behind, _answers(desk, case))


def _answers(desk: Desk, case: Nomination) -> Mapping[Answer, int] | None:
    """What the record says of its conditions; only for those who read the record."""
    if case.is_closed or not may_read(desk.sight, case.unit_id):
        return None
    rulebook = rulebook_of(desk, case)
    if rulebook is None:
        return None
    judged = judged_now(desk.parts.database.subject_records, case, rulebook, desk.now, desk.sight)
    verdict = judged.verdict
    return Counter(
        one.answer for one in verdict.findings if one.ground_id in ("", verdict.ground_id)
    )


COLUMNS = ("about", "award", "what", "since", "until")


@router.get("/tasks.{kind}")
def export_tasks(kind: FileKind, desk: SignedIn) -> Response:
    """The queue as the same address shows it."""
    rows = (_row(desk, one) for one in _queue(desk))
    return as_file(desk, kind, f"viec-can-lam-{desk.today:%Y-%m-%d}", COLUMNS, rows)


def _row(desk: Desk, one: Todo) -> tuple[Value, ...]:
    return (
        one.title,
        desk.term("award", one.award_id) if one.award_id else "",
        desk.todo(one.task.act),
        desk.day_of(one.task.since),
        desk.day_of(one.task.until) if one.task.until else None,
    )


# --- units and blocs -----------------------------------------------------------------------------

MOST_SHOWN, MOST_READ = 40, 500
HONOURS_SHOWN = 6
ALIKE = 3
"""As many cases for one award at one stage stand each by its name."""


def _of_unit(desk: Desk) -> Response:
    """What waits, what is under way, what can be proposed now, what was won."""
    units = desk.actor.scopes(Role.UNIT_OFFICER, desk.now)
    records = desk.parts.records
    under_way = NominationFilter(unit_ids=units, is_open=True, visible_to=desk.sight)
    honoured = NominationFilter(unit_ids=units, stages=STATIONS["honoured"], visible_to=desk.sight)
    rounds = _rounds(desk)
    cases = records.lines(under_way, limit=MOST_READ).items if units else ()
    led = [(one, _next_step(desk, one)) for one in rounds if _leads(desk, one)]
    waiting = [one for one in todos(desk) if one.task not in {task for _, task in led}]
    alike = _alike_cases(cases)
    pieces = group_by(waiting, lambda one: one.task.piece)
    return desk.page(
        "home/unit.html",
        units=units,
        todos=[first for first, *_ in pieces.values()],
        together=Counter(one.task.piece for one in waiting),
        led=led,
        unopened=_list_unopened(desk),
        open_rounds=[one for one in rounds if _may_propose(desk, one)],
        cases=alike[:MOST_SHOWN],
        has_more=len(alike) > MOST_SHOWN or len(cases) == MOST_READ,
        sent=Counter(one.round_id for one in cases),
        honours=records.lines(honoured, limit=HONOURS_SHOWN).items if units else (),
        stations=[*STATIONS_HERE, "honoured"],
        step_of={stage: n for n, stages in enumerate(STATIONS_HERE.values()) for stage in stages},
    )


def _alike_cases(cases: Sequence[CaseLine]) -> list[tuple[CaseLine, int]]:
    """Cases with how many are alike: many people for one award at one stage are one row."""
    found = group_by(
        urgent_first(cases), lambda one: (one.award_id, one.stage, one.subject_kind, one.is_urgent)
    )
    return [
        row
        for ones in found.values()
        for row in ([(ones[0], len(ones))] if len(ones) > ALIKE else [(one, 1) for one in ones])
    ]


def _rounds(desk: Desk) -> list[BlocRound]:
    """The rounds under way in the blocs that one belongs to or leads, the latest year first."""
    found = desk.parts.records.rounds_under_way(desk.sight.round_ids)
    return sorted(found, key=lambda one: (-one.year, place_in_alphabet(one.bloc_name)))


def _list_unopened(desk: Desk) -> list[tuple[str, int]]:
    """Blocs that one leads, with the years that are worked on and that nobody has begun there."""
    led = {scope for role in BLOC_ROLES for scope in desk.actor.scopes(role, desk.now)}
    years = [
        (bloc_of(one), year)
        for year in desk.years
        for one in sorted(led)
        if one.endswith(f"/{year}")
    ]
    begun = desk.parts.records.rounds_by_id(round_id(*one) for one in years) if years else {}
    return [one for one in years if round_id(*one) not in begun]


def _leads(desk: Desk, round_: BlocRound) -> bool:
    scope = bloc_year_scope(round_.bloc_id, round_.year)
    return any(desk.actor.holds(role, scope, desk.now) for role in BLOC_ROLES)


def _next_step(desk: Desk, round_: BlocRound) -> Task | None:
    """What waits for whoever leads the bloc; None while others are awaited."""
    own = (one for one in desk.tasks if one.subject == round_.chain and one.role in BLOC_ROLES)
    return next(own, None)


def _may_propose(desk: Desk, round_: BlocRound) -> bool:
    return any(may_propose(round_, unit) for unit in own_units(desk, round_))


# --- those who sign, seal, vote, look back, or keep the service ----------------------------------


def _of_papers(desk: Desk) -> Response:
    """Papers to read and sign, or to seal: how many, for whom, how much money."""
    every = todos(desk)
    ids = [one.task.subject.removeprefix("decision:") for one in every if _is_paper(one)]
    drafts = desk.parts.records.decisions_by_id(ids).values()
    found = {one.chain: one for one in with_expected_prizes(desk.parts.papers, drafts, desk.now)}
    papers = [(one, found[one.task.subject]) for one in every if _is_paper(one)]
    is_clerk = bool(desk.actor.scopes(Role.RECORDS_CLERK, desk.now))
    return desk.page(
        "home/papers.html",
        papers=papers,
        doing=_name_work(desk, *papers[0]) if papers else "",
        print_url=print_url,
        money=sum(decision.total_vnd for _, decision in papers),
        named=sum(len(decision.standing) for _, decision in papers),
        todos=[one for one in every if not _is_paper(one)],
        laid=_list_printable(desk, found) if is_clerk else (),
        archive=f"/provinces/{desk.province_id}/archive" if is_clerk else "",
    )


def _is_paper(one: Todo) -> bool:
    acts = (*SIGNER_TASKS, DecisionAct.ISSUE, DecisionAct.ISSUE_ON_PAPER)
    return one.task.subject.startswith("decision:") and one.task.act in acts


def _name_work(desk: Desk, first: Todo, decision: Decision) -> str:
    """Name the work by its first task; a signer who cannot sign digitally signs on paper."""
    if first.task.act == DecisionAct.SIGN:
        options = find_signing_options(desk, decision)
        if options.ways.on_paper and not options.is_digital:
            return SIGN_ON_PAPER
    return first.task.act


def _list_printable(desk: Desk, tasked: Container[str]) -> list[DecisionLine]:
    """List the drafts that the clerk has no task for, but that may still come back on paper."""
    policy = desk.parts.papers.office_of.own(desk.province_id).signing
    laid = DecisionFilter(stage=DecisionStage.IN_SIGNING, visible_to=desk.sight)
    return [
        one
        for one in desk.parts.records.decision_lines(laid).items
        if f"decision:{one.id}" not in tasked and policy.ways_for(one.stage_since).on_paper
    ]


def _of_council(desk: Desk) -> Response:
    """Open votes, and the sittings to come."""
    sittings = desk.parts.records.sittings_under_way(desk.sight)
    return desk.page(
        "home/council.html",
        todos=todos(desk),
        sittings=sittings,
        about={
            subject: one for one in sittings for subject in (one.chain, f"ballot:{one.ballot_id}")
        },
    )


def _of_auditor(desk: Desk) -> Response:
    """Questions that can be asked again, as links."""
    asked = [
        (f"/history?act={deed}", icon, desk.term("question", deed)) for deed, icon in QUESTIONS
    ]
    return desk.page("home/auditor.html", todos=todos(desk), questions=asked)


QUESTIONS = (
    ("signed", "pen"),
    ("returned", "back"),
    ("refused", "no"),
    ("waived", "clock"),
    ("cancelled", "alert"),
)
"""What inspectors ask most: which of ``book.DEEDS`` they mean, and its picture."""


def _without_office(desk: Desk) -> Response:
    """Let whoever came by the first link begin the province. All others are told whom to ask."""
    return desk.page("home/nobody.html") if desk.names.provinces else beginning(desk)


_HOMES: Mapping[Role, Callable[[Desk], Response]] = {
    Role.STANDING_OFFICER: _of_office,
    Role.COUNCIL_SECRETARY: _of_office,
    Role.CHAIRMAN: _of_papers,
    Role.VICE_CHAIRMAN: _of_papers,
    Role.RECORDS_CLERK: _of_papers,
    Role.COUNCIL_MEMBER: _of_council,
    Role.AUDITOR: _of_auditor,
    Role.ADMINISTRATOR: set_up,
}
"""Everyone else acts for a unit, a bloc or an agency."""
