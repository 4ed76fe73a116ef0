"""Account administration. Each act and its audit entry are written in one transaction."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.accounts import require_account
from suyton.adapters.persistence.audit_log import (
    NOBODY,
    append_entry,
    find_receipt_by_key,
    insert_if_absent,
    insert_notice,
    lock_chain,
    read_chain,
)
from suyton.adapters.persistence.mapping import from_row, to_columns, to_row
from suyton.adapters.persistence.organisation_queries import (
    current_province_id,
    read_provinces,
    units_under,
)
from suyton.adapters.persistence.passwords import NOT_CHOSEN, make_password_placeholder
from suyton.adapters.persistence.substitute_notices import list_absence_notices
from suyton.adapters.persistence.tables.audit_log import ChainRow, EntryRow
from suyton.adapters.persistence.tables.bodies import (
    AccountRow,
    AppointmentRow,
    BlocRow,
    PasskeyRow,
    SessionRow,
    TokenRow,
    UnitRow,
)
from suyton.adapters.persistence.transactions import Queries, require_found
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.audit import Receipt
from suyton.domain.authority import Appointment, bloc_of
from suyton.domain.errors import LoginTaken, OfficeUnknown, SubstituteAway, SubstituteUnfit, Unknown
from suyton.domain.leaving import PlannedLeaving
from suyton.domain.person import (
    APPOINTED,
    DISMISSED,
    SINGLE_HOLDER_ROLES,
    AdmitPerson,
    Appoint,
    DismissPerson,
    EnterAbsence,
    Office,
    OnPerson,
    Person,
    PersonStage,
    ReadmitPerson,
    Substitute,
    Successor,
    chain_of,
    offices,
)
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.units.organisation import Province


class People(Queries):
    """Stores provinces' staff. Repeating an idempotency key returns the same receipt."""

    def every(self, province_id: str) -> tuple[Person, ...]:
        """List whoever works or worked for the province."""
        with self._transactions.read() as session:
            people = _people(session, session.scalars(select(AccountRow).order_by(AccountRow.id)))
        ours = (one for one in people if one.province_id == province_id)
        return tuple(sorted(ours, key=lambda one: vietnamese_sort_key(one.name, is_person=True)))

    def list_taken_logins(self) -> frozenset[str]:
        """List what no new account may use as its login, in any province."""
        accounts = self._list_rows(select(AccountRow.id, AccountRow.login))
        return frozenset(name for account in accounts for name in account)

    def person(self, account_id: str) -> Person:
        with self._transactions.read() as session:
            return _person(session, require_account(session, account_id))

    def entered(self) -> frozenset[str]:
        """Return the ids of the accounts that have an audit chain, which administrators manage."""
        chains = select(ChainRow.chain).where(ChainRow.chain.startswith(chain_of("")))
        return frozenset(one.removeprefix(chain_of("")) for one in self._list(chains))

    def do(
        self, case: Person, request: OnPerson, key: str, at: datetime, rulebook: Rulebook
    ) -> Receipt:
        """Apply an act to the stored account, or to ``case`` if the act creates it.

        Its effects on other accounts are applied too. Raises what the request raises, LoginTaken
        and OfficeUnknown.
        """
        request = request.with_content_sum()
        with self._transactions.write() as session:
            others = dict(_follow(request, case, _find_leaving(session, request, case, at), at))
            # Lock the chains in sorted order, to avoid deadlocks.
            for chain in sorted(map(chain_of, {case.id, *others})):
                lock_chain(session, chain)
            (tag,) = request.tags
            if receipt := find_receipt_by_key(session, case.chain, tag, request.to_act(key, at)):
                return receipt
            leaving = _find_leaving(session, request, case, at)
            receipt = _do_one(session, case, request, key, at, rulebook, leaving)
            for number, (account_id, following) in enumerate(_follow(request, case, leaving, at)):
                other = _person(session, require_account(session, account_id))
                if other.province_id != case.province_id:
                    raise Unknown(noun="account", id=account_id)
                # One account may get several entries, and a key is unique within its chain.
                own_key = f"{key}:{number}" if number else key
                _do_one(session, other, following.with_content_sum(), own_key, at, rulebook)
            return receipt


def _follow(
    request: OnPerson, case: Person, leaving: PlannedLeaving | None, at: datetime
) -> Iterator[tuple[str, OnPerson]]:
    if leaving and isinstance(request, DismissPerson | ReadmitPerson):
        return leaving.follow(request, case, at)
    return request.follow(case, at)


def _find_leaving(
    session: Session, request: OnPerson, case: Person, at: datetime
) -> PlannedLeaving | None:
    """Find the planned departure that this request moves or cancels."""
    if not isinstance(request, DismissPerson | ReadmitPerson):
        return None
    closes_at = session.scalar(select(AccountRow.closes_at).filter_by(id=case.id))
    if closes_at is None or closes_at <= at:
        return None
    entries = [one.entry for one in read_chain(session, case.chain)]
    planned = [one for one in entries if one.tag == DISMISSED][-1]
    assigned = select(EntryRow.chain, EntryRow.facts).where(
        EntryRow.tag == APPOINTED,
        EntryRow.at == planned.at,
        EntryRow.key.startswith(planned.key, autoescape=True),
    )
    named = {(chain, facts["office"]) for chain, facts in session.execute(assigned)}
    later = select(AppointmentRow).where(
        AppointmentRow.account_id != case.id,
        AppointmentRow.in_place_of == "",
        AppointmentRow.valid_from >= closes_at,
    )
    successors, filled = [], set()
    for row in session.scalars(later.order_by(AppointmentRow.role, AppointmentRow.scope_id)):
        office = Office(row.role, row.scope_id)
        if row.valid_from == closes_at and (chain_of(row.account_id), str(office)) in named:
            successors.append(Successor(str(office), row.account_id))
        elif row.role in SINGLE_HOLDER_ROLES:
            filled.add(office)
    return PlannedLeaving(closes_at, entries, tuple(successors), frozenset(filled))


def _do_one(
    session: Session,
    case: Person,
    request: OnPerson,
    key: str,
    at: datetime,
    rulebook: Rulebook,
    leaving: PlannedLeaving | None = None,
) -> Receipt:
    act = request.to_act(key, at)
    (tag,) = request.tags
    head = lock_chain(session, case.chain)
    if receipt := find_receipt_by_key(session, case.chain, tag, act):
        return receipt
    row = session.get(AccountRow, case.id)
    if isinstance(request, AdmitPerson):
        request.permit(case, at)  # first, so that an unauthorised user learns no logins
        if row is not None:
            raise LoginTaken(login=case.login)
    else:
        case = _person(session, require_found(row, "account", case.id))
    step = request.step(leaving.restore(case) if leaving else case, act, rulebook)
    request.check_revision(head.length)
    if isinstance(request, AdmitPerson | Appoint):
        _check_office(session, case.province_id, request.office)
    if isinstance(request, EnterAbsence):
        substitute = _require_substitute(session, case, request, at)
        for notice in list_absence_notices(step.entry, case, substitute):
            insert_notice(session, notice)
    _store_person(session, step.state, ends_access=request.ends_access(case, step.state), at=at)
    return append_entry(session, head, step.entry, NOBODY)


def _store_person(session: Session, after: Person, *, ends_access: bool, at: datetime) -> None:
    row = session.get(AccountRow, after.id)
    if row is None:
        row = AccountRow(
            id=after.id, login=after.login, password_hash=make_password_placeholder(at)
        )
        session.add(row)
    row.name, row.closes_at = after.name, after.closes_at
    row.active = after.stage is PersonStage.AT_WORK or after.closes_at is not None
    if ends_access:
        row.password_hash = make_password_placeholder(at)
        for opened in (SessionRow, TokenRow, PasskeyRow):
            session.execute(delete(opened).where(opened.account_id == after.id))
    session.flush()
    session.execute(delete(AppointmentRow).where(AppointmentRow.account_id == after.id))
    session.execute(delete(AppointmentRow).where(AppointmentRow.in_place_of == after.id))
    session.add_all(to_row(one, AppointmentRow, account_id=after.id) for one in after.offices)
    for one in after.stand_ins:
        held = {"account_id": one.account_id, **to_columns(one.held, AppointmentRow)}
        # If they hold the office themselves from the same time, their own row stays.
        insert_if_absent(session, AppointmentRow, **held)


def _check_office(session: Session, province_id: str, office: str) -> None:
    every = read_provinces(session)
    own = units_under(session, every, province_id)
    if office not in {str(one) for one in offices(every[province_id], own)}:
        raise OfficeUnknown(office=office)


def _require_substitute(
    session: Session, absent: Person, request: EnterAbsence, at: datetime
) -> Person:
    row = session.get(AccountRow, request.substitute)
    substitute = _person(session, row) if row else None
    if substitute is None or not substitute.may_stand_in_for(absent, at):
        raise SubstituteUnfit()
    if substitute.is_away_during(*request.period(at)):
        raise SubstituteAway(name=substitute.name)
    return substitute


def _person(session: Session, row: AccountRow) -> Person:
    (person,) = _people(session, [row])
    return person


def _people(session: Session, rows: Iterable[AccountRow]) -> list[Person]:
    """Read people with all their offices, in a fixed number of queries."""
    accounts = list(rows)
    ids = [row.id for row in accounts]
    held: dict[str, list[Appointment]] = {account_id: [] for account_id in ids}
    found = session.scalars(
        select(AppointmentRow)
        .where(AppointmentRow.account_id.in_(ids))
        .order_by(AppointmentRow.valid_from, AppointmentRow.role, AppointmentRow.scope_id)
    )
    for one in found:
        held[one.account_id].append(from_row(one, Appointment))
    stand_ins: dict[str, list[Substitute]] = {account_id: [] for account_id in ids}
    for one in session.scalars(select(AppointmentRow).where(AppointmentRow.in_place_of.in_(ids))):
        there = Substitute(one.account_id, from_row(one, Appointment))
        stand_ins[one.in_place_of].append(there)
    every, homes = read_provinces(session), _homes(session)
    chains = select(ChainRow.chain, ChainRow.length).where(
        ChainRow.chain.in_([chain_of(one) for one in ids])
    )
    lengths, now = dict(session.execute(chains).all()), datetime.now(UTC)
    return [
        Person(
            id=row.id,
            login=row.login,
            name=row.name,
            province_id=_home(every, homes, held[row.id]),
            stage=PersonStage.AT_WORK if row.is_open(now) else PersonStage.GONE,
            stage_since=held[row.id][0].valid_from
            if held[row.id]
            else datetime.min.replace(tzinfo=UTC),
            offices=tuple(held[row.id]),
            stand_ins=tuple(stand_ins[row.id]),
            has_password=not row.password_hash.startswith(NOT_CHOSEN),
            closes_at=row.closes_at,
            revision=lengths.get(chain_of(row.id), 0),
        )
        for row in accounts
    ]


def _homes(session: Session) -> Mapping[str, str]:
    """Map each body in which an office can be held to its province."""
    units = dict(session.execute(select(UnitRow.id, UnitRow.province_id)).all())
    blocs = dict(session.execute(select(BlocRow.id, BlocRow.province_id)).all())
    centres = {body: one.id for one in read_provinces(session).values() for body in one.centre}
    return {**units, **blocs, **centres}


def _home(
    every: Mapping[str, Province], homes: Mapping[str, str], held: Iterable[Appointment]
) -> str:
    """Find the province that administers an account. Empty unless there is exactly one."""
    found = {current_province_id(every, homes.get(bloc_of(one.scope_id), "")) for one in held}
    return found.pop() if len(found) == 1 else ""
