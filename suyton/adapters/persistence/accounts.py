"""Accounts, appointments, signing assignments, passwords, sessions and API tokens."""

import hashlib
import hmac
import secrets
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any

from argon2 import PasswordHasher
from sqlalchemy import ColumnElement, Select, bindparam, delete, exists, func, or_, select, update
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from suyton.adapters.persistence.assignments import (
    find_revocations,
    list_notices,
    lock_signers_assignments,
)
from suyton.adapters.persistence.audit_log import (
    NOBODY,
    append_entry,
    find_receipt_by_key,
    insert_if_absent,
    insert_notice,
    lock_chain,
)
from suyton.adapters.persistence.mapping import columns_of, from_row, to_columns, to_row
from suyton.adapters.persistence.passwords import (
    NOT_CHOSEN,
    SERVICE_ACCOUNT_PREFIX,
    Passwords,
    check_new,
    make_password_placeholder,
)
from suyton.adapters.persistence.register_queries import province_of, read_provinces, require_found
from suyton.adapters.persistence.tables.bodies import (
    AccountRow,
    AppointmentRow,
    AssignmentRow,
    BlocYearRow,
    CouncilRow,
    LinkedIdentityRow,
    PasskeyRow,
    SessionRow,
    TokenRow,
    UnitRow,
)
from suyton.adapters.persistence.transactions import Queries, Transactions
from suyton.adapters.persistence.unit_histories import endings_by_unit
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.audit import Receipt, sum_of
from suyton.domain.authority import PROCESS, Actor, Appointment, Assignment, Role
from suyton.domain.decision import assignment as assigning
from suyton.domain.errors import IdempotencyKeyReused, LinkUsed, Unknown
from suyton.domain.names import canonicalize_name
from suyton.domain.procedure import Act, Step
from suyton.domain.units.centre import with_current_members
from suyton.domain.units.organisation import (
    OF_UNITS,
    BlocYear,
    Council,
    Province,
    UnitEnding,
    UnitHistories,
    UnitHistory,
    derive_bloc_roles,
    derive_merged_province_roles,
    derive_merged_unit_roles,
)


@dataclass(frozen=True)
class Account:
    """A user who can sign in. The argon2id password hash is stored separately."""

    id: str
    login: str
    name: str
    active: bool = True


@dataclass(frozen=True)
class Hashed:
    """A password that is already hashed."""

    text: str


@dataclass(frozen=True)
class SignInSession:
    """A browser's signed-in session; ``csrf`` must come back with every form."""

    account: Account
    csrf: str
    expires_at: datetime
    used_at: datetime
    """When the user was last active in the session."""
    proved_at: datetime | None = None
    """When the user last confirmed with a passkey in the session."""
    awaits_key: bool = False
    """Whether the password was accepted but the passkey is still required."""
    has_key: bool = False


@dataclass(frozen=True)
class OpenSession:
    """One of a user's sessions, as listed to that user."""

    opened_at: datetime
    used_at: datetime
    is_this: bool


@dataclass(frozen=True)
class TokenInfo:
    """The metadata of a bearer token, without its secret."""

    id: str
    name: str
    created_at: datetime
    expires_at: datetime | None
    used_at: datetime | None = None
    reads_only: bool = False
    """Whether the token is read-only, whatever its owner may do."""
    only: str = ""
    """The part of the API that the token is limited to, as in URLs (``inbox``); empty for all."""


FIRST = Account("quan-tri", "quan-tri", "Quản trị hệ thống")
"""The account that sets up the first province. Its user's real name is entered during setup."""

IDLE = timedelta(hours=1)
"""The default idle timeout of a session."""
NOTED_EVERY = timedelta(minutes=1)
"""The precision with which the last use of a session or token is recorded."""

PASSWORD_LINK_LIFETIME = timedelta(days=3)


@dataclass(frozen=True)
class Link:
    """A single-use link for choosing a password, valid until ``works_until``.

    The ``code`` is an HMAC keyed with the placeholder in the password column, so it becomes invalid
    once a password is set. Computing it requires read access to the database.
    """

    account: Account
    code: str
    works_until: datetime


def new_secret() -> str:
    """Generate 256 random bits that are safe in a URL, a cookie and a header."""
    return secrets.token_urlsafe(32)


def sha256(secret: str) -> str:
    """Return the hexadecimal SHA-256 hash under which a secret is stored."""
    return hashlib.sha256(secret.encode()).hexdigest()


def _find_alike(names: Mapping[str, str]) -> list[list[str]]:
    """Group the ids whose names read the same."""
    groups: dict[str, list[str]] = {}
    for id_, name in names.items():
        groups.setdefault(canonicalize_name(name), []).append(id_)
    return [ids for ids in groups.values() if len(ids) > 1]


class Accounts(Queries):
    """Stores accounts, appointments, sessions, tokens and assignments. Secrets are hashed."""

    def __init__(self, transactions: Transactions, hasher: PasswordHasher | None = None) -> None:
        super().__init__(transactions)
        self._passwords = Passwords(hasher)

    def account(self, account_id: str) -> Account:
        with self._transactions.read() as session:
            return from_row(require_account(session, account_id), Account)

    def accounts(self) -> tuple[Account, ...]:
        return self._list_as(Account, select(AccountRow).order_by(AccountRow.id))

    def names(self) -> dict[str, str]:
        """Return the name of every account, by id."""
        return dict(self._list_rows(select(AccountRow.id, AccountRow.name).order_by(AccountRow.id)))

    def actor(self, account_id: str) -> Actor:
        """Return the account with all its appointments."""
        return self.actor_of(self.account(account_id))

    def actor_of(self, account: Account) -> Actor:
        """Return an already loaded account with all its appointments, past and future too.

        Derived appointments (at merged units, and as leader of a bloc's year) come after the stored
        ones.
        """
        with self._transactions.read() as session:
            held = session.scalars(_APPOINTMENTS, {"account": account.id})
            appointed = tuple(Appointment(*one) for one in held)
            every = partial(read_provinces, session)
            return Actor(
                account.id, account.name, add_derived_appointments(session, appointed, every)
            )

    def holders(
        self, roles: Collection[Role], scope_id: str, at: datetime
    ) -> tuple[tuple[Account, Role], ...]:
        """List who holds one of these roles in this scope at ``at``, by role and name."""
        found = self._list_rows(
            select(AccountRow, AppointmentRow.role)
            .join(AppointmentRow, AppointmentRow.account_id == AccountRow.id)
            .where(AppointmentRow.role.in_(roles), AppointmentRow.scope_id == scope_id)
            .where(*_is_held(at))
            .order_by(AccountRow.id)
            .distinct()
        )
        held = [(from_row(row, Account), role) for row, role in found]

        def place(one: tuple[Account, Role]) -> tuple[str, str]:
            return one[1], vietnamese_sort_key(one[0].name, is_person=True)

        return tuple(sorted(held, key=place))

    def signer_ids(self) -> frozenset[str]:
        """Return the ids of everyone who is or ever was Chairman or vice-chairman."""
        offices = AppointmentRow.role.in_((Role.CHAIRMAN, Role.VICE_CHAIRMAN))
        return frozenset(self._list(select(AppointmentRow.account_id).where(offices)))

    def council(self, council_id: str, at: datetime) -> Council:
        """Return the council with the members who hold a seat at ``at``. Raises Unknown."""
        holders = self.holders({Role.COUNCIL_MEMBER}, council_id, at)
        with self._transactions.read() as session:
            row = require_found(session.get(CouncilRow, council_id), "council", council_id)
            stored = from_row(row, Council)
        return with_current_members(
            stored, self._disambiguate_names([account for account, _ in holders], at)
        )

    def _disambiguate_names(self, accounts: Sequence[Account], at: datetime) -> dict[str, str]:
        """Return a display name for each account, by id.

        Namesakes get their unit in brackets, or their username if the unit is unknown or the same.
        """
        names = {one.id: one.name for one in accounts}
        for same in _find_alike(names):
            held = select(AppointmentRow.account_id, UnitRow.name).where(
                AppointmentRow.account_id.in_(same),
                AppointmentRow.scope_id == UnitRow.id,
                *_is_held(at),
            )
            units = {row.account_id: row.name for row in self._list_rows(held.order_by(UnitRow.id))}
            for one in accounts:
                if one.id in same:
                    is_unique = [*units.values()].count(units.get(one.id)) == 1
                    names[one.id] = f"{one.name} ({units[one.id] if is_unique else one.login})"
        return names

    def staffed_scopes(
        self, role: Role, scope_ids: Collection[str], at: datetime
    ) -> frozenset[str]:
        """Return those of these scopes in which somebody holds the role at ``at``."""
        found = self._list(
            select(AppointmentRow.scope_id)
            .where(AppointmentRow.role == role, AppointmentRow.scope_id.in_(scope_ids))
            .where(*_is_held(at))
        )
        return frozenset(found)

    def hashed(self, password: str) -> Hashed:
        """Hash a password once, so that it can be set on several accounts cheaply."""
        return Hashed(self._passwords.hash(password))

    def save_account(self, account: Account, password: str | Hashed | None) -> None:
        """Create or update an account. A ``password`` of None keeps the old one."""
        if account.id == PROCESS.account_id:
            # Nobody may act as the system process by taking its account id.
            message = f"the account id “{account.id}” is kept for the process itself"
            raise ValueError(message)
        # Hashing is slow on purpose, so it happens before the write transaction.
        hashed = self.hashed(password) if isinstance(password, str) else password
        with self._transactions.write() as session:
            stored = session.get(AccountRow, account.id)
            old_hash = (
                stored.password_hash
                if stored is not None
                else make_password_placeholder(datetime.now(UTC))
            )
            password_hash = old_hash if hashed is None else hashed.text
            session.merge(to_row(account, AccountRow, password_hash=password_hash))

    def appoint(self, account_id: str, appointment: Appointment) -> None:
        """Give an account an appointment. Idempotent."""
        with self._transactions.write() as session:
            require_account(session, account_id)
            session.merge(to_row(appointment, AppointmentRow, account_id=account_id))

    def assign(self, assignment: Assignment, actor: Actor, key: str, at: datetime) -> Receipt:
        """Record a signing assignment, given directly or entered from a signed paper.

        Its audit entry on chain ``assignment:<id>`` is written in the same transaction. Repeating
        the same id and key returns the same receipt.

        Raises:
            NotAuthorised: the actor is not the CHAIRMAN of the assignment's province nor, for one
                signed on paper, a member of his office.
            IdempotencyKeyReused: an assignment with this id exists under another key.
        """
        chain = assigning.assignment_chain_id(assignment.id)
        paper = assignment.paper
        scans = (paper.scan,) if paper and paper.scan else ()
        act = Act(key, actor, at, attachments=scans, asked=sum_of(assignment))
        tag = assigning.ENTERED if paper else assigning.GIVEN
        with self._transactions.write() as session:
            head = lock_chain(session, chain)
            if receipt := find_receipt_by_key(session, chain, tag, act):
                return receipt
            if paper:
                office = _standing_body(session, assignment)
                signer = _find_signer(session, assignment.signer_id)
                revoked = find_revocations(session, assignment.signer_id, assignment.province_id)
                step = assigning.enter_assignment(assignment, paper, office, act, signer, revoked)
            else:
                step = assigning.give_assignment(assignment, act)
            if session.get(AssignmentRow, assignment.id) is not None:
                raise IdempotencyKeyReused(key=key)
            session.add(to_row(step.state, AssignmentRow))
            _notify_of_assignment(session, step)
            return append_entry(session, head, step.entry, NOBODY)

    def assignments(self, province_id: str) -> tuple[Assignment, ...]:
        """List all assignments of a province, ended ones included, newest first."""
        given = select(AssignmentRow).where(AssignmentRow.province_id == province_id)
        newest = given.order_by(AssignmentRow.valid_from.desc(), AssignmentRow.id)
        return self._list_as(Assignment, newest)

    def revoke_assignment(
        self, assignment_id: str, act: Act, *, from_start: bool = False
    ) -> Receipt:
        """End a current or future assignment now, with an audit entry. Idempotent.

        The Chairman's revocation also ends the signer's overlapping assignments. ``from_start``
        only voids this one, which was entered from paper, for its whole period.

        Raises:
            Unknown: there is no such assignment.
            NotAuthorised: the actor is not the CHAIRMAN of its province.
            ReasonMissing: no reason is given.
            WrongStage: it has already ended.
        """
        with self._transactions.write() as session:
            # Lock the rows first, as signing does, so that the second writer sees the first.
            rows = lock_signers_assignments(session, assignment_id)
            row = require_found(rows.get(assignment_id), "assignment", assignment_id)
            chain = assigning.assignment_chain_id(assignment_id)
            head = lock_chain(session, chain)
            assignment = from_row(row, Assignment)
            by_office = assigning.is_ended_by_office(assignment, act)
            tag = assigning.ENDED if by_office else assigning.REVOKED
            if receipt := find_receipt_by_key(session, chain, tag, act):
                return receipt
            office = _standing_body(session, assignment)
            step = assigning.revoke_assignment(assignment, act, office, from_start=from_start)
            row.valid_to = step.state.valid_to
            if not (by_office or from_start):
                others = (from_row(one, Assignment) for one in rows.values() if one is not row)
                for also in assigning.revoke_overlapping(assignment, others, act):
                    rows[also.state.id].valid_to = also.state.valid_to
                    append_entry(session, lock_chain(session, also.entry.chain), also.entry, NOBODY)
            _notify_of_assignment(session, step)
            return append_entry(session, head, step.entry, NOBODY)

    def first_link(self, at: datetime) -> Link | None:
        """Return the setup link for the first province, or None once a province exists.

        Processes that call this concurrently all get the same link.
        """
        with self._transactions.write() as session:
            if read_provinces(session):
                return None
            new = to_columns(FIRST, AccountRow) | {"password_hash": make_password_placeholder(at)}
            insert_if_absent(session, AccountRow, **new)
            row = session.get_one(AccountRow, FIRST.id, with_for_update=True)
            link = _link_to(row)
            if link and link.works_until <= at:
                row.password_hash = make_password_placeholder(at)
            return _link_to(row)

    # --- passwords --------------------------------------------------------------------------------

    def link(self, account_id: str) -> Link | None:
        """Return the link for choosing a password, or None if the account has one or is closed."""
        with self._transactions.read() as session:
            return _link_to(require_account(session, account_id))

    def links(self, account_ids: Collection[str]) -> dict[str, Link]:
        """Return the password links of these accounts. An account with a password has none."""
        found = select(AccountRow).where(AccountRow.id.in_(account_ids))
        every = {row.id: _link_to(row) for row in self._list(found)}
        return {account_id: link for account_id, link in every.items() if link}

    def account_of_link(self, code: str, at: datetime) -> Account:
        """Find the account of a password link. Raises LinkUsed if it is used, expired or unknown."""
        with self._transactions.read() as session:
            return _find_link(session, code, at).account

    def choose_password(self, code: str, password: str, at: datetime) -> Account:
        """Redeem a link by setting a password. Raises LinkUsed, and what ``check_new`` raises."""
        return self._redeem_link(
            code, at, self._check_and_hash_password(self.account_of_link(code, at), password)
        )

    def make_service_account(self, code: str, at: datetime) -> Account:
        """Redeem a link for a service account, which uses API tokens and cannot sign in.

        Raises LinkUsed.
        """
        return self._redeem_link(code, at, f"{SERVICE_ACCOUNT_PREFIX} {new_secret()}")

    def _redeem_link(self, code: str, at: datetime, password_hash: str) -> Account:
        with self._transactions.write() as session:
            link = _find_link(session, code, at)
            # Of two concurrent requests, the second finds that the link is used.
            row = session.get_one(AccountRow, link.account.id, with_for_update=True)
            if _link_to(row) != link:
                raise LinkUsed()
            row.password_hash = password_hash
            return link.account

    def change_password(self, account: Account, password: str, current_secret: str) -> None:
        """Change the password, and end all sessions and tokens but the one with this secret.

        Raises what :func:`check_new` raises.
        """
        hashed = self._check_and_hash_password(account, password)
        with self._transactions.write() as session:
            require_account(session, account.id).password_hash = hashed
            end_access(session, account.id, sha256(current_secret))

    def _check_and_hash_password(self, account: Account, password: str) -> str:
        check_new(password, (account.login, *account.name.split()))
        return self._passwords.hash(password)

    def end_sessions(self, account_id: str, current_secret: str) -> None:
        """End all of a user's sessions except the one with this secret."""
        with self._transactions.write() as session:
            end_access(session, account_id, sha256(current_secret), SessionRow)

    def sessions(
        self, account_id: str, secret: str, at: datetime, idle: timedelta = IDLE
    ) -> tuple[OpenSession, ...]:
        """List a user's open sessions, last used first. ``secret`` identifies the current one."""
        rows = self._list(
            select(SessionRow)
            .where(SessionRow.account_id == account_id, *is_live_session(at, at - idle))
            .order_by(SessionRow.used_at.desc())
        )
        own = sha256(secret)
        return tuple(
            OpenSession(row.opened_at, row.used_at, row.secret_sha256 == own) for row in rows
        )

    # --- single sign-on ---------------------------------------------------------------------------

    def tied(self, provider: str, subject: str) -> Account | None:
        """Return the open account that is linked to this identity of a sign-in provider."""
        with self._transactions.read() as session:
            tie = session.get(LinkedIdentityRow, (provider, subject))
            row = session.get(AccountRow, tie.account_id) if tie else None
            return from_row(row, Account) if row and row.is_open(datetime.now(UTC)) else None

    def tie(self, account_id: str, provider: str, subject: str) -> Account | None:
        """Link an identity of a sign-in provider to this account, and return the account.

        Return None if the account is closed, or if either is already linked to another.
        """
        with self._transactions.write() as session:
            row = session.get(AccountRow, account_id, with_for_update=True)
            of_account = select(LinkedIdentityRow).where(LinkedIdentityRow.account_id == account_id)
            existing = session.scalars(
                of_account.where(LinkedIdentityRow.provider == provider)
            ).one_or_none()
            if (
                row is None
                or not row.is_open(datetime.now(UTC))
                or (existing and existing.subject != subject)
            ):
                return None
            identity = {"provider": provider, "subject": subject}
            insert_if_absent(session, LinkedIdentityRow, **identity, account_id=account_id)
            stored = session.get_one(LinkedIdentityRow, (provider, subject))
            return from_row(row, Account) if stored.account_id == account_id else None

    # --- signing in -------------------------------------------------------------------------------

    def check_password(self, login: str, password: str, at: datetime) -> Account | None:
        """Return the account if it is open and the password is right.

        An unknown login takes just as long.
        """
        row = self._find(_select_by_login(login, AccountRow))
        stored = "" if row is None else row.password_hash
        if (
            not self._passwords.verify_password(password, stored)
            or row is None
            or not row.is_open(at)
        ):
            return None
        if self._passwords.is_outdated(stored):
            self._rehash_password(row.id, password)
        return from_row(row, Account)

    def id_of(self, login: str) -> str:
        """Return the id of the account with this login, or an empty string."""
        return self._find(_select_by_login(login, AccountRow.id)) or ""

    def new_device(self, account_id: str) -> str:
        """Create a cookie value by which a browser is recognised at this account's next sign-in.

        It grants no access, and becomes invalid when the password changes.
        """
        device = secrets.token_hex(16)
        with self._transactions.read() as session:
            stored = require_account(session, account_id).password_hash
        return f"{device}.{_sign_with_password_hash(f'{account_id}/{device}', stored)}"

    def recognise_device(self, login: str, cookie: str) -> str:
        """Return the device id in a cookie if it is valid for this login, else an empty string."""
        device, _, signature = cookie.partition(".")
        with self._transactions.read() as session:
            found = session.execute(
                _select_by_login(login, AccountRow.id, AccountRow.password_hash)
            )
            account_id, stored = found.one_or_none() or ("", "")
        # The account id is signed too, since demo accounts share one password hash.
        expected = _sign_with_password_hash(f"{account_id}/{device}", stored)
        is_valid = hmac.compare_digest(expected.encode(), signature.encode())
        return device if is_valid and stored else ""

    def _rehash_password(self, account_id: str, password: str) -> None:
        renewed = self._passwords.hash(password)
        with self._transactions.write() as session:
            session.get_one(AccountRow, account_id).password_hash = renewed

    def open_session(
        self, account_id: str, at: datetime, expires_at: datetime
    ) -> tuple[str, SignInSession]:
        """Create a session, and return it with its secret cookie value.

        If the account has a passkey, the session still awaits it.
        """
        secret, csrf = new_secret(), new_secret()
        with self._transactions.write() as session:
            account = from_row(require_account(session, account_id), Account)
            # Every sign-in deletes expired sessions, so the table needs no cleanup job.
            session.execute(delete(SessionRow).where(SessionRow.expires_at <= at))
            has_key = exists().where(PasskeyRow.account_id == account_id)
            awaits_key = session.scalar(select(has_key)) is True
            session.add(
                SessionRow(
                    secret_sha256=sha256(secret),
                    account_id=account_id,
                    csrf=csrf,
                    opened_at=at,
                    expires_at=expires_at,
                    used_at=at,
                    awaits_key=awaits_key,
                    challenge="",
                )
            )
            return secret, SignInSession(account, csrf, expires_at, at, None, awaits_key)

    def record_last_use(self, secret: str, at: datetime, *, is_token: bool = False) -> None:
        """Record the last use of the session or token with this secret.

        A failed write is ignored, so that reads keep working when the disk is full.
        """
        used = _TOKEN_USED if is_token else _SESSION_USED
        with suppress(OperationalError), self._transactions.write() as session:
            session.connection().execute(used, {"sum": sha256(secret), "used_at": at})

    def end_session(self, secret: str) -> None:
        with self._transactions.write() as session:
            session.execute(delete(SessionRow).where(SessionRow.secret_sha256 == sha256(secret)))

    def issue_token(
        self,
        account_id: str,
        name: str,
        at: datetime,
        expires_at: datetime | None,
        *,
        reads_only: bool = False,
        only: str = "",
    ) -> tuple[str, TokenInfo]:
        """Create a bearer token. Its secret is returned only this once."""
        secret = new_secret()
        token_id = f"t-{secrets.token_hex(8)}"
        token = TokenInfo(token_id, name, at, expires_at, reads_only=reads_only, only=only)
        with self._transactions.write() as session:
            require_account(session, account_id)
            session.add(
                to_row(token, TokenRow, secret_sha256=sha256(secret), account_id=account_id)
            )
        return secret, token

    def tokens(self, account_id: str) -> tuple[TokenInfo, ...]:
        theirs = select(TokenRow).where(TokenRow.account_id == account_id)
        return self._list_as(TokenInfo, theirs.order_by(TokenRow.created_at.desc(), TokenRow.id))

    def revoke_token(self, account_id: str, token_id: str) -> None:
        with self._transactions.write() as session:
            row = session.get(TokenRow, token_id)
            if row is None or row.account_id != account_id:
                raise Unknown(noun="token", id=token_id)
            session.delete(row)


def end_access(
    session: Session,
    account_id: str,
    spared_sha256: str,
    *row_types: type[SessionRow | TokenRow],
) -> None:
    """Delete a user's sessions and tokens, or only the kinds of row that are passed.

    The one whose secret has the given SHA-256 hash is spared.
    """
    for row_type in row_types or (SessionRow, TokenRow):
        others = row_type.account_id == account_id, row_type.secret_sha256 != spared_sha256
        session.execute(delete(row_type).where(*others))


def _is_held(at: datetime) -> tuple[ColumnElement[bool], ...]:
    not_ended = or_(AppointmentRow.valid_to.is_(None), AppointmentRow.valid_to > at)
    return AppointmentRow.valid_from <= at, not_ended


def is_live_session(at: object, used_since: object) -> tuple[ColumnElement[bool], ...]:
    """Build the conditions for a session that has not expired and was not left idle."""
    return SessionRow.expires_at > at, SessionRow.used_at > used_since


def _sign_with_password_hash(device: str, password_hash: str) -> str:
    """Sign a text with an HMAC whose key is the stored password hash.

    Only someone who can read the database can compute it.
    """
    return hmac.new(password_hash.encode(), device.encode(), hashlib.sha256).hexdigest()


def _link_to(row: AccountRow) -> Link | None:
    if not row.password_hash.startswith(NOT_CHOSEN) or not row.is_open(datetime.now(UTC)):
        return None
    made_at = datetime.fromisoformat(row.password_hash.split(NOT_CHOSEN)[1])
    code = f"{row.id}.{_sign_with_password_hash('link', row.password_hash)}"
    return Link(from_row(row, Account), code, made_at + PASSWORD_LINK_LIFETIME)


def _find_link(session: Session, code: str, at: datetime) -> Link:
    row = session.get(AccountRow, code.rpartition(".")[0])
    link = _link_to(row) if row else None
    if link is None or at >= link.works_until:
        raise LinkUsed()
    if not hmac.compare_digest(link.code.encode(), code.encode()):
        raise LinkUsed()
    return link


def _select_by_login(login: str, *columns: Any) -> Select[Any]:
    """Select these columns of the account with this login, ignoring case."""
    matches = func.lower(AccountRow.login) == login.strip().lower()
    return select(*columns).where(matches).order_by(AccountRow.login != login).limit(1)


def require_account(session: Session, account_id: str) -> AccountRow:
    """Return the row of an account. Raises Unknown."""
    return require_found(session.get(AccountRow, account_id), "account", account_id)


# Built once: every request runs these, and building a statement costs more than running it.
_TOKEN_USED = update(TokenRow).where(TokenRow.secret_sha256 == bindparam("sum"))
_SESSION_USED = update(SessionRow).where(SessionRow.secret_sha256 == bindparam("sum"))
APPOINTMENT_ORDER = (AppointmentRow.valid_from, AppointmentRow.role, AppointmentRow.scope_id)
_APPOINTMENTS = (
    select(columns_of(Appointment, AppointmentRow))
    .where(AppointmentRow.account_id == bindparam("account"))
    .order_by(*APPOINTMENT_ORDER)
)
_YEARS_LED = (
    select(BlocYearRow)
    .where(
        BlocYearRow.leader_unit_id.in_(bindparam("units", expanding=True))
        | BlocYearRow.deputy_unit_id.in_(bindparam("units", expanding=True))
    )
    .order_by(BlocYearRow.bloc_id, BlocYearRow.year)
)


def add_derived_appointments(
    session: Session,
    appointed: tuple[Appointment, ...],
    every: Callable[[], Mapping[str, Province]],
) -> tuple[Appointment, ...]:
    """Add the derived appointments: at merged bodies, then as leader of blocs."""

    def read_years(unit_ids: Collection[str]) -> list[BlocYear]:
        years = session.scalars(_YEARS_LED, {"units": [*unit_ids]})
        return [from_row(row, BlocYear) for row in years]

    return derive_appointments(appointed, every, partial(endings_by_unit, session), read_years)


def derive_appointments(
    appointed: tuple[Appointment, ...],
    every: Callable[[], Mapping[str, Province]],
    endings: Callable[[], Mapping[str, UnitEnding]],
    years_led: Callable[[Collection[str]], Iterable[BlocYear]],
) -> tuple[Appointment, ...]:
    """Add the derived appointments, calling each data source only if it is needed."""
    if any(one.role not in OF_UNITS for one in appointed):
        appointed = (*appointed, *derive_merged_province_roles(appointed, every()))
    if not any(one.role in OF_UNITS for one in appointed):
        return appointed
    ended = {
        unit_id: UnitHistory(unit_id, "", ending=ending) for unit_id, ending in endings().items()
    }
    officer = (*appointed, *derive_merged_unit_roles(appointed, UnitHistories(ended)))
    at_units = {one.scope_id for one in officer if one.role in OF_UNITS}
    return (*officer, *derive_bloc_roles(officer, years_led(at_units)))


def _find_signer(session: Session, account_id: str) -> Actor:
    """Return a person with their appointments; an unknown id has none."""
    row = session.get(AccountRow, account_id)
    held = tuple(
        Appointment(*one) for one in session.scalars(_APPOINTMENTS, {"account": account_id})
    )
    appointments = add_derived_appointments(session, held, partial(read_provinces, session))
    return Actor(account_id, row.name if row else account_id, appointments)


def _notify_of_assignment(session: Session, step: Step[Assignment]) -> None:
    for notice in list_notices(step, _find_signer(session, step.state.signer_id).name):
        insert_notice(session, notice)


def _standing_body(session: Session, assignment: Assignment) -> str:
    """Return the id of the standing body of the assignment's province."""
    province = province_of(session, assignment.province_id)
    return province.standing_body_id if province else ""
