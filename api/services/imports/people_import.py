"""Import of people and their offices from a spreadsheet."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from functools import partial

from api.services.imports.context import ImportContext
from api.services.imports.import_steps import ListOutcome, ListStep, find_capitals, find_unprintable
from api.services.imports.people_columns import UNIT_ROLES, format_office
from suyton.adapters.spreadsheets.choice_lists import ListEntry
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.domain.authority import Role
from suyton.domain.names import is_same_name, slugify_name
from suyton.domain.person import LOGIN, AdmitPerson, Appoint, Office, Person
from suyton.domain.units.centre import NEEDED

SEATS = 9
"""The number of template rows for a council without members. Rows left empty are skipped."""


def list_empty_offices(ctx: ImportContext) -> Iterator[dict[str, str]]:
    """Yield template rows for each required office that nobody holds."""
    people = ctx.database.people.every(ctx.find_staffed_province())
    held = {Office(one.role, one.scope_id) for person in people for one in person.held(ctx.now)}
    for one in ctx.names.list_offices(ctx.find_staffed_province()):
        if one.role in {*NEEDED, Role.UNIT_OFFICER} and one not in held:
            for _ in range(SEATS if one.role is Role.COUNCIL_MEMBER else 1):
                yield {"office": format_office(ctx, one)}


def _make_login(name: str) -> str:
    """Derive a default login from a name, such as ``nguyen.thi.lan``."""
    return slugify_name(name).replace("-", ".")


def plan_people_import(
    ctx: ImportContext, rows: Sequence[ListEntry], answers: Mapping[str, str]
) -> ListOutcome:
    """Plan the import: admit new people from today, and appoint existing ones to the office."""
    outcome, acts = ListOutcome(), ctx.acts
    known = {one.login: one for one in ctx.database.people.every(ctx.find_staffed_province())}
    owners = {login: one.name for login, one in known.items()}
    offices = ctx.names.list_offices(ctx.find_staffed_province())
    roles = {str(one): format_office(ctx, one) for one in offices}
    central = {one.role.value: str(one) for one in offices if one.role not in UNIT_ROLES}
    for row in rows:
        name, login, role, unit_id = (
            row.values[one] for one in ("name", "login", "office", "unit")
        )
        if role in UNIT_ROLES and not unit_id:
            outcome.faults.append(row.fault("unit", "fault.missing"))
            continue
        office = central.get(role) or f"{role}/{unit_id}"
        login = login.lower()
        if not name and not login:
            continue  # an office that stays empty
        is_named_after, login = not login, login or _make_login(name)
        person = known.get(login)
        if person and is_named_after and _holds(person, office, ctx.now):
            outcome.known += 1
            continue  # the same list was imported before
        outcome.faults += _check_person(row, login, owners.get(login))
        role = roles.get(office, office)
        if login not in owners:
            owners[login] = name
            outcome.faults += find_capitals(row, "name", is_person=True)
            outcome.faults += find_unprintable(ctx, row, "name")
            admit = AdmitPerson(ctx.actor, login, name, office, ctx.today)
            step = partial(acts.accounts.create_account, ctx.actor, request=admit)
            outcome.steps.append(ListStep("person", (f"{name} ({login}): {role}",), step))
        elif person is None or not _holds(person, office, ctx.now):
            appoint = Appoint(ctx.actor, office, ctx.today)
            step = partial(acts.do, login, request=appoint)
            outcome.steps.append(ListStep("office", (f"{owners[login]} ({login}): {role}",), step))
        else:
            outcome.known += 1
    return outcome


def _check_person(row: ListEntry, login: str, owner: str | None) -> Iterator[CellError]:
    """Yield errors for missing cells, and for a login that is taken or invalid."""
    for needed in ("name", "office"):
        if not row.values[needed]:
            yield row.fault(needed, "fault.missing")
    if not row.values["login"] and owner is not None:
        # Without a login, a namesake cannot be told from one person with two offices.
        yield row.fault("login", "cell_fault.namesake", login=login)
    elif owner and row.values["name"] and not is_same_name(owner, row.values["name"]):
        yield row.fault("login", "cell_fault.login_of_another", login=login, owner=owner)
    elif row.values["name"] and not LOGIN.fullmatch(login):
        yield row.fault("login", "error.login_unfit", login=login)


def _holds(person: Person, office: str, at: datetime) -> bool:
    return office in {str(Office(one.role, one.scope_id)) for one in person.held(at)}
