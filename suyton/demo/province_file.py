"""Strict parsing of a province file, including the references between its sections."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, time
from pathlib import Path

from suyton.adapters.persistence.accounts import Account
from suyton.adapters.toml_reader import Section
from suyton.domain.authority import Appointment, Assignment, Role
from suyton.domain.calendar import HANOI
from suyton.domain.rules.terms import UnitKind
from suyton.domain.units.centre import NEEDED
from suyton.domain.units.organisation import POSTS, Bloc, BlocYear, Council, Province, Seat, Unit, UnitName

GIVEN_ROLES = tuple(role.value for role in Role if role is not Role.PROCESS)


@dataclass(frozen=True)
class Officer:
    """An account with its appointments."""

    account: Account
    appointments: tuple[Appointment, ...]


@dataclass(frozen=True)
class LaterName:
    """A name that a unit took later, entered by an officer of the standing body."""

    unit_id: str
    name: UnitName
    entered_by: str


@dataclass(frozen=True)
class ProvinceFile:
    """Everything that the database needs before a first round can be opened."""

    initial_password: str
    """The password of new accounts; empty if the file gives none."""
    province: Province
    units: tuple[Unit, ...]
    blocs: tuple[Bloc, ...]
    bloc_years: tuple[BlocYear, ...]
    council: Council
    officers: tuple[Officer, ...]
    assignments: tuple[Assignment, ...]
    later_names: tuple[LaterName, ...] = ()

    def holders(self, *roles: Role) -> Iterator[tuple[Account, str]]:
        """Yield the account and scope id of each appointment to one of these roles."""
        for officer in self.officers:
            for held in officer.appointments:
                if held.role in roles:
                    yield officer.account, held.scope_id

    def holder(self, role: Role, scope_id: str = "") -> str:
        """Return the login of the first holder of a role, in ``scope_id`` if one is given."""
        return next(one.login for one, there in self.holders(role) if scope_id in {"", there})


def read_province(file: Path) -> ProvinceFile:
    """Parse a province file. Raises DataFileFault at the first error."""
    whole = Section.read(file)
    officers = tuple(_officer(section) for section in whole.sections("account"))
    province = _province(whole.section("province"), whole.section("council"))
    units = tuple(_unit(section, province.id) for section in whole.sections("unit"))
    blocs = tuple(_bloc(section, province.id) for section in whole.sections("bloc"))
    bloc_ids, unit_ids = [bloc.id for bloc in blocs], [unit.id for unit in units]
    logins = [officer.account.login for officer in officers]
    for table, ids in (("unit", unit_ids), ("bloc", bloc_ids), ("account", logins)):
        if len(set(ids)) != len(ids):
            whole.fault(table, "names one twice", "each id once")
    council = _council(whole.section("council"), province.id, officers)
    scopes = {province.id, province.standing_body_id, council.id, *unit_ids, *bloc_ids}
    for section, officer in zip(whole.sections("account"), officers, strict=True):
        for appointment in officer.appointments:
            _check_known(section, "appointments", appointment.scope_id, scopes)
    _check_offices(whole, province, officers)
    years = (_bloc_year(section, bloc_ids, unit_ids) for section in whole.sections("bloc_year"))
    lent = whole.sections("assignment") if whole.has("assignment") else ()
    later = whole.sections("later_name") if whole.has("later_name") else ()
    file_ = ProvinceFile(
        initial_password=whole.text("initial_password", ""),
        province=province,
        units=units,
        blocs=blocs,
        bloc_years=tuple(years),
        council=council,
        officers=officers,
        assignments=tuple(_assignment(section, province.id, logins) for section in lent),
        later_names=tuple(_later_name(section, unit_ids, logins) for section in later),
    )
    whole.finish()
    return file_


def _province(section: Section, council: Section) -> Province:
    province = Province(
        id=section.text("id"),
        name=section.text("name"),
        standing_body_id=section.text("standing_body_id"),
        standing_body_name=section.text("standing_body_name"),
        council_id=council.text("id"),
        merged_into=section.text("merged_into", ""),
        merged_on=section.day("merged_on") if section.has("merged_into") else None,
    )
    section.finish()
    return province


def _unit(section: Section, province_id: str) -> Unit:
    short_name = section.text("short_name", "")
    kind = UnitKind(_one_of(section, "kind", tuple(UnitKind))) if section.has("kind") else None
    unit = Unit(section.text("id"), section.text("name"), short_name, province_id, kind)
    section.finish()
    return unit


def _later_name(section: Section, unit_ids: list[str], logins: list[str]) -> LaterName:
    unit_id = _one_of(section, "unit_id", unit_ids)
    name = UnitName(
        section.text("name"), section.day("from"), section.text("decision_number"), section.text("short_name", "")
    )
    entered_by = _one_of(section, "entered_by", logins)
    section.finish()
    return LaterName(unit_id, name, entered_by)


def _bloc(section: Section, province_id: str) -> Bloc:
    bloc = Bloc(section.text("id"), section.text("name"), province_id)
    section.finish()
    return bloc


def _bloc_year(section: Section, bloc_ids: list[str], unit_ids: list[str]) -> BlocYear:
    members = section.texts("member_unit_ids")
    for unit_id in members:
        _check_known(section, "member_unit_ids", unit_id, unit_ids)
    year = BlocYear(
        bloc_id=_one_of(section, "bloc_id", bloc_ids),
        year=section.count("year"),
        leader_unit_id=_one_of(section, "leader_unit_id", members),
        deputy_unit_id=_one_of(section, "deputy_unit_id", members),
        member_unit_ids=members,
    )
    section.finish()
    return year


def _council(section: Section, province_id: str, officers: tuple[Officer, ...]) -> Council:
    names = {officer.account.login: officer.account.name for officer in officers}
    committee = section.texts("committee") if section.has("committee") else ()
    for login in committee:
        _check_known(section, "committee", login, names)
    # Every seat votes, and voting requires the role of council member.
    members = tuple(_holders(officers, Role.COUNCIL_MEMBER, [section.text("id")]))
    seats = []
    for seat in section.sections("seat"):
        login = _one_of(seat, "account_id", members)
        post = _one_of(seat, "post", POSTS)
        seat.finish()
        seats.append(Seat(login, names[login], post, login in committee))
    council = Council(
        id=section.text("id"),
        name=section.text("name"),
        province_id=province_id,
        founding_decision=section.text("founding_decision"),
        seats=tuple(seats),
    )
    section.finish()
    return council


def _check_offices(whole: Section, province: Province, officers: tuple[Officer, ...]) -> None:
    """Raise DataFileFault if an office that cases depend on has no holder."""
    for role in (Role.ADMINISTRATOR, *NEEDED):
        if not province.merged_into and not any(_holders(officers, role, province.centre)):
            whole.fault("account", f"gives nobody the office {role}", f"somebody who is {role}")


def _holders(officers: Iterable[Officer], role: Role, scopes: Iterable[str]) -> Iterator[str]:
    """Yield the logins of the officers who hold the role in one of these scopes."""
    for officer in officers:
        if any(one.role is role and one.scope_id in scopes for one in officer.appointments):
            yield officer.account.login


def _officer(section: Section) -> Officer:
    """Parse an account. Its login serves as its id, since a file names each person once."""
    login = section.text("login")
    account = Account(login, login, section.text("name"))
    appointments = tuple(_appointment(held) for held in section.sections("appointments"))
    section.finish()
    return Officer(account, appointments)


def _appointment(section: Section) -> Appointment:
    role = Role(_one_of(section, "role", GIVEN_ROLES))
    appointment = Appointment(role, section.text("scope"), _midnight(section, "from"), _end(section))
    section.finish()
    return appointment


def _assignment(section: Section, province_id: str, logins: list[str]) -> Assignment:
    assignment = Assignment(
        id=section.text("id"),
        province_id=province_id,
        chairman_id=_one_of(section, "chairman", logins),
        signer_id=_one_of(section, "signer", logins),
        valid_from=_midnight(section, "from"),
        valid_to=_end(section),
    )
    section.finish()
    return assignment


def _end(section: Section) -> datetime | None:
    """Parse the optional ``until``, the first day on which the period no longer applies."""
    return _midnight(section, "until") if section.has("until") else None


def _midnight(section: Section, key: str) -> datetime:
    return datetime.combine(section.day(key), time(), HANOI).astimezone(UTC)


def _one_of(section: Section, key: str, allowed: Iterable[str]) -> str:
    return _check_known(section, key, section.text(key), allowed)


def _check_known(section: Section, key: str, value: str, allowed: Iterable[str]) -> str:
    if value not in allowed:
        section.fault(key, f"names {value!r}", ", ".join(sorted(allowed)))
    return value
