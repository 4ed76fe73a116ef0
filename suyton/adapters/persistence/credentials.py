"""Passwords, invitation links, linked identities, sessions and API tokens."""

import hashlib
import hmac
import secrets
from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any

from sqlalchemy import ColumnElement, Select, bindparam, delete, exists, func, select, update
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from suyton.adapters.persistence.accounts import Account, require_account
from suyton.adapters.persistence.audit_log import insert_if_absent
from suyton.adapters.persistence.mapping import from_row, to_columns, to_row
from suyton.adapters.persistence.organisation_queries import read_provinces
from suyton.adapters.persistence.passwords import (
    NOT_CHOSEN,
    SERVICE_ACCOUNT_PREFIX,
    Passwords,
    check_new,
    make_password_placeholder,
)
from suyton.adapters.persistence.tables.bodies import (
    AccountRow,
    LinkedIdentityRow,
    PasskeyRow,
    SessionRow,
    TokenRow,
)
from suyton.adapters.persistence.transactions import Queries, Transactions
from suyton.domain.errors import LinkUsed, Unknown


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


class Credentials(Queries):
    """Stores what a user signs in with. Secrets are hashed."""

    def __init__(self, transactions: Transactions, passwords: Passwords) -> None:
        super().__init__(transactions)
        self._passwords = passwords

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


# Built once: building a frequent statement costs more than running it.
_TOKEN_USED = update(TokenRow).where(TokenRow.secret_sha256 == bindparam("sum"))
_SESSION_USED = update(SessionRow).where(SessionRow.secret_sha256 == bindparam("sum"))
