"""Import of people and their offices from a spreadsheet."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial

from api.features.list_import.context import ImportContext
from api.features.list_import.import_steps import (
    ImportPlan,
    ImportStep,
    build_dry_run_act,
    convert_refusal_to_cell_error,
    find_all_caps_name_errors,
    find_unprintable_name_errors,
)
from api.features.list_import.people_columns import format_role_and_scope
from suyton.adapters.spreadsheets.score_sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import ParsedSpreadsheet, Question, SpreadsheetEntry
from suyton.domain.accounts.procedure import PersonStage
from suyton.domain.accounts.requests import LOGIN_PATTERN, AdmitPerson, Appoint
from suyton.domain.accounts.state import Office, Person
from suyton.domain.authority import REQUIRED_ROLES, UNIT_LEVEL_ROLES, Role
from suyton.domain.errors import DomainError, OfficeUnknown
from suyton.domain.names import canonicalize_name, is_same_name, slugify_name
from suyton.domain.text.parse_results import get_value

SEATS = 9
"""The number of template rows for a council without members. Rows left empty are skipped."""


def list_vacant_office_template_rows(ctx: ImportContext) -> Iterator[dict[str, str]]:
    """Yield template rows for each required office that nobody holds."""
    people = ctx.database.people.list_province_staff(ctx.get_staff_user_province_id())
    held_offices = set()
    for person in people:
        for appointment in person.list_unexpired_appointments(ctx.now):
            held_offices.add(Office(appointment.role, appointment.scope_id))

    for office in ctx.name_lookup.list_assignable_roles(ctx.get_staff_user_province_id()):
        if office.role in {*REQUIRED_ROLES, Role.UNIT_OFFICER} and office not in held_offices:
            for _ in range(SEATS if office.role is Role.COUNCIL_MEMBER else 1):
                yield {"office": format_role_and_scope(ctx, office)}


def _make_login(name: str) -> str:
    """Derive a default login from a name, such as ``nguyen.thi.lan``."""
    return slugify_name(name).replace("-", ".")


def plan_people_import(ctx: ImportContext, spreadsheet: ParsedSpreadsheet) -> ImportPlan:
    """Plan the import: admit new people from today, and appoint existing ones to the office."""
    planner = _PeoplePlanner(ctx, spreadsheet)
    for row in spreadsheet.rows:
        if row.values["name"] or row.values["login"]:  # otherwise the office stays empty
            planner.add_row(row)
    return planner.finish()


def _read_workplaces(spreadsheet: ParsedSpreadsheet) -> dict[tuple[int, int], str]:
    """Read each row's unit, as its id or else its name. An entry has the unit only if its role is held there."""
    units = next(column for column in spreadsheet.spreadsheet_format.columns if column.id == "unit")
    workplaces = {}
    for table in spreadsheet.tables:
        column = next((number for number, name in table.columns.items() if name == units.id), 0)
        for row in table.rows:
            text = row.cells[column].text if column in row.cells else row.inherited.get(units.id, "")
            workplaces[table.mapping.table, row.number] = get_value(units.read(text)) or canonicalize_name(text)
    return workplaces


@dataclass(frozen=True)
class _ListedRole:
    """A role that a row gives to a person."""

    origin: tuple[int, int]
    name: str
    office: str
    workplace: str

    def may_share_holder(self, other: "_ListedRole") -> bool:
        """Return whether both are probably one person's. The same role twice, or two workplaces, suggest namesakes."""
        workplaces = {self.workplace, other.workplace} - {""}
        return is_same_name(self.name, other.name) and self.office != other.office and len(workplaces) < 2


class _PeoplePlanner:
    """Plans row by row, trying each act on the accounts as the earlier rows would leave them."""

    def __init__(self, ctx: ImportContext, spreadsheet: ParsedSpreadsheet) -> None:
        self._import_plan = ImportPlan()
        self._answers = spreadsheet.mapping.answers.get("login", {})
        self._workplaces = _read_workplaces(spreadsheet)
        self._roles_by_login: dict[str, list[_ListedRole]] = {}
        self._logins_by_cell: dict[tuple[tuple[int, int], str], str] = {}
        self._changing_rows: set[tuple[int, int]] = set()
        self._ctx = ctx
        self._province_id = ctx.get_staff_user_province_id()

        people = ctx.database.people
        self._people = {person.login: person for person in people.list_province_staff(self._province_id)}
        self._stored_people = dict(self._people)
        self._taken_logins = people.list_taken_logins()
        self._rulebook = ctx.rulebooks.packs()[-1]

        offices = ctx.name_lookup.list_assignable_roles(self._province_id)
        self._has_units = any(office.role in UNIT_LEVEL_ROLES for office in offices)
        self._office_names = {str(office): format_role_and_scope(ctx, office) for office in offices}
        self._central_offices: dict[str, str] = {}
        for office in offices:
            if office.role not in UNIT_LEVEL_ROLES:
                self._central_offices.setdefault(office.role, str(office))  # the standing body is before the units

    def add_row(self, row: SpreadsheetEntry) -> None:
        """Plan the account or appointment that the row asks for, or record that it is invalid or changes nothing."""
        name = row.values["name"]
        office = f"{row.values['office']}/{row.values['unit']}"
        if not row.values["unit"]:
            office = self._central_offices.get(row.values["office"], office)
        role = _ListedRole(row.origin, name, office, workplace=row.values["unit"] or self._workplaces[row.origin])

        cell = (row.origin, name)
        if cell not in self._logins_by_cell:  # a row has an entry for each of its roles
            self._logins_by_cell[cell] = row.values["login"].lower() or self._choose_login(role)
        row = replace(row, values=row.values | {"login": self._logins_by_cell[cell]})
        login = row.values["login"] or _make_login(name)
        if errors := list(self._find_row_errors(row, login)):
            self._import_plan.faults += errors
            return

        self._roles_by_login.setdefault(login, []).append(role)
        if self._holds_office(self._people.get(login), office):
            self._import_plan.known.append(row.origin)
            return

        self._changing_rows.add(row.origin)
        try:
            self._import_plan.steps.append(self._plan_account_or_appointment(login, name, office))
        except DomainError as refusal:
            self._import_plan.faults.append(convert_refusal_to_cell_error(self._ctx, row, "office", refusal))

    def finish(self) -> ImportPlan:
        known_origins = [origin for origin in self._import_plan.known if origin not in self._changing_rows]
        recipients = {} if self._import_plan.faults else {"people": len(self._roles_by_login)}
        return replace(self._import_plan, known=known_origins, recipients=recipients)

    def _choose_login(self, role: _ListedRole) -> str:
        """Choose the login for a row without one; return "" while the user has yet to give it."""
        login = _make_login(role.name)
        if login not in self._people and login not in self._taken_logins:
            return login
        stored_person = self._stored_people.get(login)
        if (
            stored_person
            and is_same_name(stored_person.name, role.name)
            and self._holds_office(stored_person, role.office)
        ):
            return login  # the same list was imported before

        earlier_roles = self._roles_by_login.get(login, [])
        guess = login if earlier_roles and all(map(role.may_share_holder, earlier_roles)) else ""
        text = f"{role.name}, {self._office_names.get(role.office, '')}"
        question = Question("login", text, guess=guess, answer=self._answers.get(text, "").lower(), rows=1)
        self._import_plan.questions[role.origin] = question
        if guess and not question.answer:
            self._import_plan.notes[role.origin] = self._ctx.say("list.person_of_row", row=self._get_first_row(login))
        return question.value

    def _get_first_row(self, login: str) -> str:
        _, row_number = self._roles_by_login[login][0].origin
        return str(row_number)

    def _find_row_errors(self, row: SpreadsheetEntry, login: str) -> Iterator[CellError]:
        """Yield errors for missing cells, and for a login or a name that cannot be used."""
        if row.values["office"] in UNIT_LEVEL_ROLES and not self._has_units:
            yield row.build_cell_error("office", "cell_fault.no_units_yet")
            return

        name = row.values["name"]
        login_owner = self._people.get(login)
        required_fields = ["name", "office", "unit"] if row.values["office"] in UNIT_LEVEL_ROLES else ["name", "office"]
        yield from (row.build_cell_error(field, "fault.missing") for field in required_fields if not row.values[field])
        if not name:
            return

        if login_owner is None:
            yield from find_all_caps_name_errors(row, "name", is_person=True)
            yield from find_unprintable_name_errors(self._ctx, row, "name")
            if not LOGIN_PATTERN.fullmatch(login):
                yield row.build_cell_error("login", "error.login_unfit", login=login)
            elif login in self._taken_logins:  # in another province, so its owner is not named
                yield row.build_cell_error("login", "error.login_taken", login=login)
        elif not row.values["login"] and login not in self._stored_people:
            yield row.build_cell_error(
                "login", "cell_fault.namesake_above", login=login, row=self._get_first_row(login)
            )
        elif not row.values["login"]:
            # Without a login, a namesake cannot be told from one person with two offices.
            yield row.build_cell_error("login", "cell_fault.namesake", login=login)
        elif not is_same_name(login_owner.name, name):
            yield row.build_cell_error("login", "cell_fault.login_of_another", login=login, owner=login_owner.name)
        elif login_owner.stage is PersonStage.GONE:
            yield row.build_cell_error("login", "cell_fault.account_closed", login=login, owner=login_owner.name)

    def _plan_account_or_appointment(self, login: str, name: str, office: str) -> ImportStep:
        """Plan to admit or to appoint a person. Raises what doing so would raise."""
        ctx = self._ctx
        if office not in self._office_names:
            raise OfficeUnknown(office=office)

        request: AdmitPerson | Appoint
        if person := self._people.get(login):
            request = Appoint(ctx.actor, office, ctx.today)
            kind = "office"
            act = partial(ctx.acts.perform_act, person.id, request=request)
        else:
            request = AdmitPerson(actor=ctx.actor, login=login, name=name, office=office, begins_on=ctx.today)
            person = request.build_new_account(self._province_id, ctx.now)
            kind = "person"
            act = partial(ctx.acts.accounts.create_account, ctx.actor, request=request)

        dry_run_act = build_dry_run_act(ctx)
        step = replace(request, actor=dry_run_act.actor).validate_and_apply(person, dry_run_act, self._rulebook)
        self._people[login] = step.state
        return ImportStep(kind, (f"{person.name} ({login}): {self._office_names[office]}",), act)

    def _holds_office(self, person: Person | None, office: str) -> bool:
        appointments = person.list_unexpired_appointments(self._ctx.now) if person else ()
        return any(str(Office(appointment.role, appointment.scope_id)) == office for appointment in appointments)
