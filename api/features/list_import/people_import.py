"""Import of people and their offices from a spreadsheet."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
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
from api.features.list_import.people_columns import UNIT_ROLES, format_role_and_scope
from suyton.adapters.spreadsheets.mapping import Answers
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import Question, SpreadsheetEntry
from suyton.domain.authority import Role
from suyton.domain.errors import DomainError, OfficeUnknown
from suyton.domain.names import is_same_name, slugify_name
from suyton.domain.person import LOGIN_PATTERN, AdmitPerson, Appoint, Office, Person, PersonStage
from suyton.domain.units.province_settings import REQUIRED_ROLES

SEATS = 9
"""The number of template rows for a council without members. Rows left empty are skipped."""


def list_vacant_office_template_rows(ctx: ImportContext) -> Iterator[dict[str, str]]:
    """Yield template rows for each required office that nobody holds."""
    people = ctx.database.people.list_province_staff(ctx.get_staff_user_province_id())
    held = {Office(one.role, one.scope_id) for person in people for one in person.list_unexpired_appointments(ctx.now)}
    for one in ctx.name_lookup.list_assignable_roles(ctx.get_staff_user_province_id()):
        if one.role in {*REQUIRED_ROLES, Role.UNIT_OFFICER} and one not in held:
            for _ in range(SEATS if one.role is Role.COUNCIL_MEMBER else 1):
                yield {"office": format_role_and_scope(ctx, one)}


def _make_login(name: str) -> str:
    """Derive a default login from a name, such as ``nguyen.thi.lan``."""
    return slugify_name(name).replace("-", ".")


def plan_people_import(ctx: ImportContext, rows: Sequence[SpreadsheetEntry], answers: Answers) -> ImportPlan:
    """Plan the import: admit new people from today, and appoint existing ones to the office."""
    planner = _PeoplePlanner(ctx)
    for row in rows:
        if row.values["name"] or row.values["login"]:  # otherwise the office stays empty
            planner.add_row(row, answers.get("login", {}))
    return planner.outcome


class _PeoplePlanner:
    """Plans row by row, trying each act on the accounts as the earlier rows would leave them."""

    def __init__(self, ctx: ImportContext) -> None:
        self.outcome = ImportPlan()
        self._ctx, self._province_id = ctx, ctx.get_staff_user_province_id()
        people = ctx.database.people
        self._people = {person.login: person for person in people.list_province_staff(self._province_id)}
        self._stored = dict(self._people)
        self._taken_logins = people.list_taken_logins()
        self._rulebook = ctx.rulebooks.packs()[-1]
        offices = ctx.name_lookup.list_assignable_roles(self._province_id)
        self._office_names = {str(office): format_role_and_scope(ctx, office) for office in offices}
        self._central_offices = {office.role.value: str(office) for office in offices if office.role not in UNIT_ROLES}

    def add_row(self, row: SpreadsheetEntry, logins: Mapping[str, str]) -> None:
        name, role = row.values["name"], row.values["office"]
        office = self._central_offices.get(role) or f"{role}/{row.values['unit']}"
        login = row.values["login"].lower() or _make_login(name)
        stored = self._stored.get(login)
        if (
            not row.values["login"]
            and stored
            and is_same_name(stored.name, name)
            and self._holds_office(stored, office)
        ):
            self.outcome.known.append(row.origin)  # the same list was imported before
            return
        if not row.values["login"] and (login in self._people or login in self._taken_logins):
            text = f"{name}, {self._office_names.get(office, '')}"
            question = self.outcome.questions[row.origin] = Question("login", text, "", logins.get(text, "").lower(), 1)
            row, login = replace(row, values=row.values | {"login": question.answer}), question.answer or login
        if errors := list(self._find_row_errors(row, login)):
            self.outcome.faults += errors
        elif self._holds_office(self._people.get(login), office):
            self.outcome.known.append(row.origin)
        else:
            try:
                self.outcome.steps.append(self._plan_account_or_appointment(login, name, office))
            except DomainError as refusal:
                self.outcome.faults.append(convert_refusal_to_cell_error(self._ctx, row, "office", refusal))

    def _find_row_errors(self, row: SpreadsheetEntry, login: str) -> Iterator[CellError]:
        """Yield errors for missing cells, and for a login or a name that cannot be used."""
        name, owner = row.values["name"], self._people.get(login)
        needed = ["name", "office", *(["unit"] if row.values["office"] in UNIT_ROLES else [])]
        yield from (row.build_cell_error(field, "fault.missing") for field in needed if not row.values[field])
        if not name:
            return
        if owner is None:
            yield from find_all_caps_name_errors(row, "name", is_person=True)
            yield from find_unprintable_name_errors(self._ctx, row, "name")
            if not LOGIN_PATTERN.fullmatch(login):
                yield row.build_cell_error("login", "error.login_unfit", login=login)
            elif login in self._taken_logins:  # in another province, so its owner is not named
                yield row.build_cell_error("login", "error.login_taken", login=login)
        elif not row.values["login"]:
            # Without a login, a namesake cannot be told from one person with two offices.
            yield row.build_cell_error("login", "cell_fault.namesake", login=login)
        elif not is_same_name(owner.name, name):
            yield row.build_cell_error("login", "cell_fault.login_of_another", login=login, owner=owner.name)
        elif owner.stage is PersonStage.GONE:
            yield row.build_cell_error("login", "cell_fault.account_closed", login=login, owner=owner.name)

    def _plan_account_or_appointment(self, login: str, name: str, office: str) -> ImportStep:
        """Plan to admit or to appoint a person. Raises what doing so would raise."""
        ctx = self._ctx
        if office not in self._office_names:
            raise OfficeUnknown(office=office)
        request: AdmitPerson | Appoint
        if person := self._people.get(login):
            request = Appoint(ctx.actor, office, ctx.today)
            kind, act = "office", partial(ctx.acts.perform_act, person.id, request=request)
        else:
            request = AdmitPerson(ctx.actor, login, name, office, ctx.today)
            person = request.build_new_account(self._province_id, ctx.now)
            kind = "person"
            act = partial(ctx.acts.accounts.create_account, ctx.actor, request=request)
        trial = build_dry_run_act(ctx)
        step = replace(request, actor=trial.actor).validate_and_apply(person, trial, self._rulebook)
        self._people[login] = step.state
        return ImportStep(kind, (f"{person.name} ({login}): {self._office_names[office]}",), act)

    def _holds_office(self, person: Person | None, office: str) -> bool:
        held = person.list_unexpired_appointments(self._ctx.now) if person else ()
        return any(str(Office(one.role, one.scope_id)) == office for one in held)
