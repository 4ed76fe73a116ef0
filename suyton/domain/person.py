"""User accounts and their offices (roles), managed by the province's administrators.

Every change of an office is in the audit log. Nobody changes their own: that takes another
administrator. An account is never deleted, since the audit log refers to it.

Bloc leader and deputy are not offices: they are derived from the bloc's year.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import date, datetime, time, timedelta
from enum import StrEnum
from typing import Any, ClassVar

from suyton.domain import errors
from suyton.domain.audit import Entry
from suyton.domain.authority import Appointment, Role
from suyton.domain.calendar import HANOI, check_future
from suyton.domain.endpoint import Endpoint
from suyton.domain.procedure import Act, Change, Permit, Procedure, Scopes, row
from suyton.domain.request import Reason, Remark, Request, find_requests
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.units.organisation import Province


class PersonStage(StrEnum):
    NEW = "new"
    AT_WORK = "at_work"
    GONE = "gone"


class PersonAct(StrEnum):
    ADMIT = "admit_person"
    RENAME = "rename_person"
    APPOINT = "appoint"
    RELIEVE = "relieve"
    RENEW_ACCESS = "renew_access"
    LEAVE = "enter_absence"
    COME_BACK = "end_absence"
    DISMISS = "dismiss_person"
    READMIT = "readmit_person"


_S = PersonStage
_A = PersonAct
_ADMINISTRATOR = (Role.ADMINISTRATOR,)
_GIVING = (Role.ADMINISTRATOR, Role.PROCESS)
"""The system assigns the roles that an identity provider reports, and resets a password that nobody
else can reset, see ``suyton access``.
"""
STAND_IN_ROLES = (
    Role.UNIT_OFFICER,
    Role.AGENCY_OFFICER,
    Role.STANDING_OFFICER,
    Role.COUNCIL_SECRETARY,
    Role.RECORDS_CLERK,
)
"""Roles that pass to a stand-in.

Personal ones never do: voting in the council, signing, auditing, managing accounts.
"""
_ONESELF = (Role.ADMINISTRATOR, *STAND_IN_ROLES)
ABSENCE = "account:absence:entered"
DISMISSED = "administrator:account:closed"
APPOINTED = "administrator:office:given"
SINGLE_HOLDER_ROLES = frozenset({Role.CHAIRMAN})
"""Offices that one person holds at a time."""

# fmt: off
PROCEDURE: Procedure[PersonAct, PersonStage] = Procedure(
    "account",
    (
        row(_A.ADMIT, {_S.NEW}, _S.AT_WORK, _ADMINISTRATOR, "administrator:account:admitted"),
        row(_A.RENAME, {_S.AT_WORK}, None, _ADMINISTRATOR, "administrator:account:renamed"),
        row(_A.APPOINT, {_S.AT_WORK}, None, _GIVING, APPOINTED),
        row(_A.RELIEVE, {_S.AT_WORK}, None, _GIVING, "administrator:office:ended", True),
        row(_A.RENEW_ACCESS, {_S.AT_WORK}, None, _GIVING, "administrator:access:renewed", True),
        row(_A.LEAVE, {_S.AT_WORK}, None, _ONESELF, ABSENCE, True),
        row(_A.COME_BACK, {_S.AT_WORK}, None, _ONESELF, "account:absence:ended"),
        row(_A.DISMISS, {_S.AT_WORK}, _S.GONE, _ADMINISTRATOR, DISMISSED, True),
        row(_A.READMIT, {_S.GONE, _S.AT_WORK}, _S.AT_WORK, _ADMINISTRATOR, "administrator:account:reopened", True),
    ),
    binds=True,
)
# fmt: on

LOGIN = re.compile(r"[a-z0-9](?:[a-z0-9.@_-]{1,62}[a-z0-9])")
"""A login that can be typed on any keyboard and is safe in a URL."""


@dataclass(frozen=True)
class Office:
    """A role and its scope, written ``records_clerk/bac-kan``."""

    role: Role
    scope_id: str

    def __str__(self) -> str:
        return f"{self.role.value}/{self.scope_id}"

    def matches(self, one: Appointment) -> bool:
        return (one.role, one.scope_id) == (self.role, self.scope_id)


def offices(province: Province, unit_ids: Iterable[str]) -> Iterator[Office]:
    """Yield every office that an administrator of the province can assign."""
    for role in (Role.CHAIRMAN, Role.VICE_CHAIRMAN, Role.RECORDS_CLERK):
        yield Office(role, province.id)
    yield Office(Role.STANDING_OFFICER, province.standing_body_id)
    yield Office(Role.COUNCIL_SECRETARY, province.council_id)
    yield Office(Role.COUNCIL_MEMBER, province.council_id)
    for unit_id in unit_ids:
        yield Office(Role.UNIT_OFFICER, unit_id)
        yield Office(Role.AGENCY_OFFICER, unit_id)
    for role in (Role.AUDITOR, Role.ADMINISTRATOR):
        yield Office(role, province.id)


@dataclass(frozen=True)
class Substitute:
    """Who holds one of a person's offices during an absence, and for which period."""

    account_id: str
    held: Appointment


@dataclass(frozen=True)
class Successor:
    """Who holds an office after somebody who leaves."""

    office: str
    account_id: str


@dataclass(frozen=True)
class Person:
    """An account, and all offices that its holder has, had or will have."""

    id: str
    login: str
    name: str
    province_id: str
    """The province whose administrators manage the account."""
    stage: PersonStage
    stage_since: datetime
    offices: tuple[Appointment, ...] = ()
    stand_ins: tuple[Substitute, ...] = ()
    """The substitutes of all recorded absences."""
    has_password: bool = False
    """Whether the user has chosen a password; until then they have an invitation link."""
    closes_at: datetime | None = None
    """When the account closes automatically, if a future last day is set."""
    revision: int = 0

    @property
    def chain(self) -> str:
        return chain_of(self.id)

    def held(self, at: datetime) -> tuple[Appointment, ...]:
        """List the person's current and future appointments."""
        return tuple(one for one in self.offices if not _is_over(one, at))

    def may_stand_in_for(self, absent: "Person", at: datetime) -> bool:
        """Return whether this person may stand in for another of the same province.

        Auditors and administrators may not: they do nothing to cases.
        """
        return (
            (self.id != absent.id and self.province_id == absent.province_id)
            and self.stage is PersonStage.AT_WORK
            and not any(one.role in {Role.AUDITOR, Role.ADMINISTRATOR} for one in self.held(at))
        )

    def is_away_during(self, begins: datetime, ends: datetime) -> bool:
        """Return whether the person is absent, or has left, at any time in this period."""
        has_left = self.closes_at is not None and self.closes_at < ends
        return has_left or any(_overlap(one.held, begins, ends) for one in self.stand_ins)

    def away(self, at: datetime) -> tuple[Substitute, ...]:
        """List the person's current and future substitutes."""
        return tuple(one for one in self.stand_ins if not _is_over(one.held, at))


def chain_of(account_id: str) -> str:
    """Return the name of an account's audit chain."""
    return f"account:{account_id}"


class OnPerson(Request[Person]):
    """What an administrator does to an account."""

    procedure = PROCEDURE
    by_oneself: ClassVar[bool] = False
    """Whether users may also do this to their own account."""

    def scopes(self, case: Person) -> Scopes:
        own = self.by_oneself and self.actor.account_id == case.id
        held = {one.role: one.scope_id for one in case.offices if own}
        return {**held, Role.ADMINISTRATOR: case.province_id}

    def follow(self, case: Person, at: datetime) -> Iterator[tuple[str, "OnPerson"]]:
        """Yield the follow-up acts on other accounts, which are recorded together with this one."""
        return iter(())

    def ends_access(self, before: Person, after: Person) -> bool:
        """Return whether the act invalidates the current password."""
        return False

    def permit(self, case: Person, at: datetime) -> Permit[Any, Any]:
        permission = super().permit(case, at)
        if self.actor.account_id == case.id and not self.by_oneself:
            raise errors.OwnAccount()
        return permission


class AdmitPerson(OnPerson):
    """An administrator creates an account; its user chooses a password through an invitation link.

    `office` is a role and its scope. The account named in `replaces` loses that office when the new
    user's begins.
    """

    login: str
    name: str
    office: str
    begins_on: date
    ends_on: date | None = None
    replaces: str = ""
    endpoint = Endpoint("", "Add a person")
    example = {"login": "nguyen.thi.lan", "name": "Nguyễn Thị Lan",
               "office": "unit_officer/ban-dan-toc", "begins_on": "2026-01-01"}  # fmt: skip
    refusals = """name_has_line_break login_unfit login_taken office_unknown period_reversed
        deadline_in_past"""

    def on(self, case: Person, act: Act, rulebook: Rulebook) -> Change[Person]:
        if not LOGIN.fullmatch(self.login):
            raise errors.LoginUnfit(login=self.login)
        change = _add_office(case, self.office, self.begins_on, self.ends_on, act.at)
        return replace(change, facts={"login": case.login, "name": case.name, **change.facts})

    def follow(self, case: Person, at: datetime) -> Iterator[tuple[str, OnPerson]]:
        return _relieve_former(self, case)

    def person(self, province_id: str, at: datetime) -> Person:
        """Build the new account, before the act is applied."""
        return Person(self.login, self.login, self.name, province_id, PersonStage.NEW, at)


class Appoint(OnPerson):
    """Assign an office to the person from `begins_on`, through `ends_on` or indefinitely."""

    office: str
    begins_on: date
    ends_on: date | None = None
    remark: Remark = ""
    replaces: str = ""
    """The account of the previous holder, whose office ends when this one begins."""
    endpoint = Endpoint("/offices", "Assign a role")
    example = {"office": "records_clerk/bac-kan", "begins_on": "2026-01-01",
               "ends_on": "2026-12-31"}  # fmt: skip
    refusals = "own_account office_unknown office_held period_reversed deadline_in_past"

    def on(self, case: Person, act: Act, rulebook: Rulebook) -> Change[Person]:
        return _add_office(case, self.office, self.begins_on, self.ends_on, act.at)

    def follow(self, case: Person, at: datetime) -> Iterator[tuple[str, OnPerson]]:
        return _relieve_former(self, case)


class Relieve(OnPerson):
    """End an office after `last_day`, or now. An office that has not begun by then is cancelled."""

    office: str
    reason: Reason
    last_day: date | None = None
    endpoint = Endpoint("/relief", "End a role now")
    example = {"office": "records_clerk/bac-kan", "reason": "Chuyển công tác"}
    refusals = "own_account office_not_held"

    def on(self, case: Person, act: Act, rulebook: Rulebook) -> Change[Person]:
        office = parse_office(self.office)
        if not any(office.matches(one) for one in case.held(act.at)):
            raise errors.OfficeNotHeld(name=case.name)
        ends, end_facts = _end_after(self.last_day, act.at)
        return Change(_end_offices(case, ends, office), {"office": self.office, **end_facts})


class EnterAbsence(OnPerson):
    """Record an absence, during which a substitute holds the person's offices.

    It replaces an earlier absence that it overlaps. Nobody may name themselves as the substitute.
    """

    substitute: str
    begins_on: date
    ends_on: date
    reason: Reason
    by_oneself = True
    endpoint = Endpoint("/absences", "Name a substitute for an absent person")
    example = {"substitute": "van-thu", "begins_on": "2026-12-28", "ends_on": "2026-12-30",
               "reason": "Nghỉ phép"}  # fmt: skip
    refusals = """nothing_to_pass_on substitute_unfit own_substitute substitute_away period_reversed
        deadline_in_past"""

    def period(self, at: datetime) -> tuple[datetime, datetime]:
        """Return the start of the absence (not before ``at``) and its end."""
        return max(midnight(self.begins_on), at), midnight(self.ends_on + _DAY)

    def on(self, case: Person, act: Act, rulebook: Rulebook) -> Change[Person]:
        if self.substitute == act.actor.account_id != case.id:
            raise errors.OwnSubstitute()
        if self.ends_on < self.begins_on:
            first, last = self.begins_on.isoformat(), self.ends_on.isoformat()
            raise errors.PeriodReversed(first=first, last=last)
        begins, ends = self.period(act.at)
        check_future(ends, begins)
        passed = tuple(
            Substitute(
                self.substitute, replace(one, valid_from=first, valid_to=last, in_place_of=case.id)
            )
            for one in case.held(begins)
            if one.role in STAND_IN_ROLES and not one.in_place_of
            for first, last in [(max(one.valid_from, begins), min(one.valid_to or ends, ends))]
            if first < last
        )
        if not passed:
            raise errors.NothingToPassOn(name=case.name)
        before = _make_room(case.stand_ins, begins, ends, act.at)
        facts = {
            "substitute": self.substitute,
            "begins_on": self.begins_on.isoformat(),
            "ends_on": self.ends_on.isoformat(),
        }
        return Change(replace(case, stand_ins=(*before, *passed)), facts)


class EndAbsence(OnPerson):
    """The person is back, and their stand-in's authority ends. Later absences stay; if none has
    begun, they are called off."""

    remark: Remark = ""
    by_oneself = True
    endpoint = Endpoint("/absences/end", "End an absence now")
    example = {"remark": "Trở lại sớm"}

    def on(self, case: Person, act: Act, rulebook: Rulebook) -> Change[Person]:
        is_away = any(one.held.is_live(act.at) for one in case.stand_ins)
        later = (one for one in case.stand_ins if is_away and one.held.valid_from > act.at)
        return Change(replace(case, stand_ins=(*_end_stand_ins(case.stand_ins, act.at), *later)))


class RenewAccess(OnPerson):
    """Invalidate the password. The person chooses a new one through a single-use link."""

    reason: Reason
    endpoint = Endpoint("/access", "Reset a password")
    example = {"reason": "Quên mật khẩu"}
    refusals = "own_account"

    def ends_access(self, before: Person, after: Person) -> bool:
        return True


class RenamePerson(OnPerson):
    """Change the person's name. Earlier entries of the audit log keep the earlier name."""

    name: str
    endpoint = Endpoint("/name", "Enter a person's new name")
    example = {"name": "Nguyễn Thị Lan"}
    refusals = "own_account name_has_line_break"

    def on(self, case: Person, act: Act, rulebook: Rulebook) -> Change[Person]:
        facts = {"former_name": case.name, "new_name": self.name}
        return Change(replace(case, name=self.name), facts)


class DismissPerson(OnPerson):
    """Close the account and end all its offices after `last_day`, or now.

    Successors take over from then on. A new last day moves the offices' ends and the successors'
    starts.
    """

    reason: Reason
    last_day: date | None = None
    successors: tuple[Successor, ...] = ()
    endpoint = Endpoint("/dismissal", "Close a person's account")
    example = {"reason": "Nghỉ hưu", "last_day": "2026-12-31",
               "successors": [{"office": "records_clerk/bac-kan", "account_id": "van-thu"}]}  # fmt: skip
    refusals = "own_account unknown office_not_held office_held"

    def on(self, case: Person, act: Act, rulebook: Rulebook) -> Change[Person]:
        held = {str(Office(one.role, one.scope_id)) for one in case.held(act.at)}
        if any(one.office not in held for one in self.successors):
            raise errors.OfficeNotHeld(name=case.name)
        ends, end_facts = _end_after(self.last_day, act.at)
        after = replace(_end_offices(case, ends), closes_at=ends if ends > act.at else None)
        return Change(after, end_facts)

    def follow(self, case: Person, at: datetime) -> Iterator[tuple[str, OnPerson]]:
        for one in self.successors:
            first = self.last_day + _DAY if self.last_day else at.astimezone(HANOI).date()
            yield one.account_id, Appoint(self.actor, one.office, first, remark=f"← {case.name}")

    def ends_access(self, before: Person, after: Person) -> bool:
        return after.closes_at is None


class ReadmitPerson(OnPerson):
    """Reopen a closed account; its offices must be assigned again.

    Before the last day, this cancels the departure: the person keeps their offices, and no
    successor takes over.
    """

    reason: Reason
    endpoint = Endpoint("/return", "Reopen a person's account")
    example = {"reason": "Trở lại làm việc"}
    refusals = "own_account"

    def on(self, case: Person, act: Act, rulebook: Rulebook) -> Change[Person]:
        return Change(replace(case, closes_at=None))

    def ends_access(self, before: Person, after: Person) -> bool:
        return before.stage is PersonStage.GONE


REQUESTS = find_requests(globals(), OnPerson, exclude=AdmitPerson)
"""The acts on an existing account."""


def parse_office(written: str) -> Office:
    """Parse the output of ``str(office)``. Raise OfficeNotHeld for anything else."""
    role, _, scope_id = written.partition("/")
    if role not in set(Role) or not scope_id:
        raise errors.OfficeNotHeld(name=written)
    return Office(Role(role), scope_id)


_DAY = timedelta(days=1)


def midnight(day: date) -> datetime:
    """Return the start of a day in Vietnam's time zone."""
    return datetime.combine(day, time(), HANOI)


def was_entered(stand_in: Substitute, entries: Iterable[Entry]) -> bool:
    """Return whether the absent person's audit entries cover the substitute's whole period."""
    held = stand_in.held
    return any(
        one.tag == ABSENCE
        and one.facts.get("substitute") == stand_in.account_id
        and midnight(date.fromisoformat(one.facts["begins_on"])) <= held.valid_from
        and held.valid_to is not None
        and held.valid_to <= midnight(date.fromisoformat(one.facts["ends_on"]) + _DAY)
        for one in entries
    )


def _add_office(
    case: Person, written: str, first: date, last: date | None, at: datetime
) -> Change[Person]:
    if last is not None and last < first:
        raise errors.PeriodReversed(first=first.isoformat(), last=last.isoformat())
    # Never backdate an office: that would contradict the audit log.
    office, begins = parse_office(written), max(midnight(first), at)
    ends = None if last is None else midnight(last + _DAY)
    if ends is not None:
        check_future(ends, begins)
    if any(office.matches(one) and _overlap(one, begins, ends) for one in case.offices):
        raise errors.OfficeHeld(name=case.name)
    given = Appointment(office.role, office.scope_id, begins, ends)
    facts = {"office": written, "begins_on": first.isoformat()}
    facts |= {} if last is None else {"ends_on": last.isoformat()}
    return Change(replace(case, offices=(*case.offices, given)), facts)


def _relieve_former(given: AdmitPerson | Appoint, case: Person) -> Iterator[tuple[str, OnPerson]]:
    """Yield the act that ends the previous holder's office the day before the new one begins."""
    if given.replaces:
        eve = given.begins_on - _DAY
        yield given.replaces, Relieve(given.actor, given.office, f"→ {case.name}", eve)


def _end_after(last_day: date | None, at: datetime) -> tuple[datetime, dict[str, str]]:
    """Return the end time for a last day (not before ``at``), and the audit facts for it."""
    ends = at if last_day is None else max(midnight(last_day + _DAY), at)
    return ends, {"ends_on": last_day.isoformat()} if last_day and ends > at else {}


def _end_offices(case: Person, at: datetime, office: Office | None = None) -> Person:
    """End ``office``, or all offices, at ``at``, along with their substitutes.

    Appointments that have not begun by then are removed.
    """
    kept = (_cut(one, at) if office is None or office.matches(one) else one for one in case.offices)
    return replace(
        case,
        offices=tuple(filter(None, kept)),
        stand_ins=_end_stand_ins(case.stand_ins, at, office),
    )


def _end_stand_ins(
    stand_ins: Iterable[Substitute], at: datetime, office: Office | None = None
) -> tuple[Substitute, ...]:
    """Return the substitutes, with those for ``office`` (or all) ended at ``at``."""
    cut = (
        (
            one,
            _cut(one.held, at) if office is None or office.matches(one.held) else one.held,
        )
        for one in stand_ins
    )
    return tuple(replace(one, held=held) for one, held in cut if held)


def _make_room(
    stand_ins: Iterable[Substitute], begins: datetime, ends: datetime, at: datetime
) -> Iterator[Substitute]:
    """Yield the substitutes that remain when a new absence is added.

    An overlapping one runs until the new absence begins, or is dropped if it has not begun at
    ``at``.
    """
    for one in stand_ins:
        if not _overlap(one.held, begins, ends):
            yield one
        elif one.held.valid_from < at:
            yield replace(one, held=replace(one.held, valid_to=begins))


def _cut(one: Appointment, at: datetime) -> Appointment | None:
    """Return the appointment ended by ``at``, or None if it has not begun by then."""
    if _is_over(one, at):
        return one
    return replace(one, valid_to=at) if one.valid_from < at else None


def _is_over(one: Appointment, at: datetime) -> bool:
    return one.valid_to is not None and one.valid_to <= at


def _overlap(one: Appointment, begins: datetime, ends: datetime | None) -> bool:
    return (ends is None or one.valid_from < ends) and (
        one.valid_to is None or begins < one.valid_to
    )
