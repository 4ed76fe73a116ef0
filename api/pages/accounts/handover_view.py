"""What passes to a successor when a person leaves, and what lapses.

Tasks are only counted: a task's title names a nominee, whom the administrator may not read.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from api.pages.base.context import PageContext
from api.pages.base.formatting import Options
from suyton.domain.accounts.procedure import PersonStage
from suyton.domain.accounts.state import Office, Person
from suyton.domain.roles_and_permissions import BLOC_ROLES, Role
from suyton.domain.task import Task

_VOTING_ACTS = frozenset({"cast", "give_opinion"})


@dataclass(frozen=True)
class OfficeRow:
    """One of the leaver's own offices on the form."""

    office: Office
    task_counts_by_act: Counter[str]
    dossier_count: int
    successor_options: Options
    planned_successor_id: str | None
    """The successor who was named with an earlier last day."""


def list_office_rows(ctx: PageContext, person: Person) -> list[OfficeRow]:
    database = ctx.container.database
    offices = person.list_own_offices(ctx.now)
    tasks = _list_own_tasks(ctx, person)
    staff = database.people.list_province_staff(person.province_id)
    planned_successors = database.people.list_planned_successors(person, ctx.now)
    planned_ids_by_office = {successor.office: successor.account_id for successor in planned_successors}

    rows = []
    for office in offices:
        has_dossiers = office.role is Role.STANDING_OFFICER
        row = OfficeRow(
            office=office,
            task_counts_by_act=Counter(task.act for task in tasks if _find_office_of_task(task, offices) == office),
            dossier_count=database.casework.count_open_dossiers(person.id, ctx.now) if has_dossiers else 0,
            successor_options=list(_list_successor_options(ctx, staff, person, office)),
            planned_successor_id=planned_ids_by_office.get(str(office)),
        )
        rows.append(row)
    return rows


def _list_own_tasks(ctx: PageContext, person: Person) -> tuple[Task, ...]:
    """List the person's tasks, without those that they have as a substitute."""
    actor = ctx.container.database.accounts.get_actor(person.id)
    appointments = tuple(appointment for appointment in actor.appointments if not appointment.in_place_of)
    return ctx.container.case_queries.list_user_tasks(replace(actor, appointments=appointments), ctx.now)


def _find_office_of_task(task: Task, offices: Iterable[Office]) -> Office | None:
    """Find the office that brings the task. Its scope may be derived, such as a sitting, a bloc or a unit below."""
    role = Role.UNIT_OFFICER if task.role in BLOC_ROLES else task.role
    offices_in_role = [office for office in offices if office.role == role]
    return min(offices_in_role, key=lambda office: office.scope_id != task.scope_id, default=None)


def _list_successor_options(
    ctx: PageContext, staff: Iterable[Person], leaver: Person, office: Office
) -> Iterator[tuple[str, str]]:
    """List the other active people. Users cannot give themselves a role, but can succeed in one that they hold."""
    for person in staff:
        if person.stage is not PersonStage.AT_WORK or person.id == leaver.id:
            continue
        if person.id != ctx.actor.account_id or office in person.list_own_offices(ctx.now):
            yield person.id, ctx.format_name_with_roles(person)


def list_what_lapses(ctx: PageContext, person: Person) -> tuple[str, ...]:
    """List a sentence for each thing that is tied to the person, and that no successor takes over."""
    sentences = []
    personal_tasks = [task for task in _list_own_tasks(ctx, person) if task.account_id]
    if votes := [task for task in personal_tasks if task.act in _VOTING_ACTS]:
        sentences.append(ctx.say("page.leaving.vote_lapses", what=_format_task_counts(ctx, votes)))
    if other_tasks := [task for task in personal_tasks if task.role is not Role.COUNCIL_MEMBER]:
        sentences.append(ctx.say("page.people.waits", what=_format_task_counts(ctx, other_tasks)))

    for office in person.list_own_offices(ctx.now):
        if office.role is Role.COUNCIL_MEMBER:
            positions = _list_council_positions(ctx, office.scope_id, person.id)
            sentences += [ctx.say("page.leaving.position_lapses", position=position) for position in positions]
        elif office.role is Role.VICE_CHAIRMAN:
            sentences.append(ctx.say("page.leaving.authority_lapses"))

    for absent_id in dict.fromkeys(duty.in_place_of for duty in person.list_stand_in_duties(ctx.now)):
        sentences.append(ctx.say("page.leaving.stands_in", name=ctx.name_lookup.names_by_account_id[absent_id]))
    return tuple(sentences)


def _format_task_counts(ctx: PageContext, tasks: Iterable[Task]) -> str:
    counts_by_act = Counter(task.act for task in tasks)
    return ", ".join(f"{ctx.get_label('act', act)} ({count})" for act, count in counts_by_act.items())


def _list_council_positions(ctx: PageContext, council_id: str, account_id: str) -> Iterator[str]:
    council = ctx.container.database.accounts.get_council(council_id, ctx.now)
    seat = next((seat for seat in council.seats if seat.account_id == account_id), None)
    if seat and seat.post in {"chair", "vice_chair"}:
        yield ctx.get_label("post", seat.post)
    if seat and seat.on_committee:
        yield ctx.say("page.leaving.committee_member")
