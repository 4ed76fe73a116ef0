"""Loads a caller's permissions by token or session in one query, uncached so revocations apply at once."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from itertools import accumulate, pairwise
from typing import Any, TypeVar

from sqlalchemy import ColumnElement, Row, Select, and_, bindparam, exists, or_, select, true

from suyton.adapters.persistence.accounts.councils import LETTER_MAY_NAME_ACCOUNT, read_stand_in_roles
from suyton.adapters.persistence.accounts.credentials import (
    SESSION_IDLE_TIMEOUT,
    SignInSession,
    TokenInfo,
    build_live_session_filter,
    hash_secret,
)
from suyton.adapters.persistence.accounts.directory import (
    APPOINTMENT_ORDER,
    Account,
    add_derived_appointments,
    derive_appointments,
)
from suyton.adapters.persistence.mapping import list_columns
from suyton.adapters.persistence.tables.organisation import (
    AccountRow,
    AppointmentRow,
    BlocYearRow,
    PasskeyRow,
    ProvinceRow,
    SessionRow,
    TokenRow,
    UnitEndingRow,
    UnitRow,
)
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.units.organisation import BlocYear, Province, UnitHistories

PartT = TypeVar("PartT")


@dataclass(frozen=True)
class Identity:
    """An open account with its appointments, and the token or session that it authenticated with."""

    account: Account
    actor: Actor
    has_key: bool
    """Whether the account has a passkey."""
    provinces: Mapping[str, Province]
    """All provinces by id: they decide who needs a passkey, and what the caller may read."""
    token: TokenInfo | None = None
    session: SignInSession | None = None


_PARTS = ((Account, AccountRow), (Appointment, AppointmentRow), (BlocYear, BlocYearRow), (Province, ProvinceRow))
_COLUMNS = [column for kind, row in _PARTS for column in list_columns(kind, row)]
_ENDS = [*accumulate((len(list_columns(kind, row)) for kind, row in _PARTS), initial=0)]
_COLUMN_SLICES: dict[type, slice] = {
    kind: slice(*ends) for (kind, _), ends in zip(_PARTS, pairwise(_ENDS), strict=True)
}
_CREDENTIAL = slice(len(_COLUMNS), -3)
"""The slice of a result row that holds the columns of its token or session."""


def _select_caller(
    credential: type[TokenRow | SessionRow], columns: Sequence[Any], *validity_filters: ColumnElement[bool]
) -> Select[*tuple[Any, ...]]:
    """Build the query for a token's or session's account, joined to its appointments, led blocs and all provinces."""
    scope_id = AppointmentRow.scope_id
    leads_bloc = or_(BlocYearRow.leader_unit_id == scope_id, BlocYearRow.deputy_unit_id == scope_id)
    return (
        select(
            *_COLUMNS,
            *columns,
            exists().where(PasskeyRow.account_id == AccountRow.id).label("has_key"),
            exists().where(LETTER_MAY_NAME_ACCOUNT).label("may_stand_in"),
            or_(
                exists().where(UnitEndingRow.successor_id == scope_id),
                exists().where(UnitRow.parent_id == scope_id),
                exists().where(UnitEndingRow.unit_id.in_((BlocYearRow.leader_unit_id, BlocYearRow.deputy_unit_id))),
            ).label("depends_on_units"),
        )
        .select_from(credential)
        .join(AccountRow, AccountRow.id == credential.account_id)
        .outerjoin(AppointmentRow, AppointmentRow.account_id == AccountRow.id)
        .outerjoin(BlocYearRow, and_(AppointmentRow.role == Role.UNIT_OFFICER, leads_bloc))
        .outerjoin(ProvinceRow, true())
        .where(credential.secret_sha256 == bindparam("sum"), AccountRow.build_active_filter(bindparam("at")))
        .where(*validity_filters)
        .order_by(*APPOINTMENT_ORDER, ProvinceRow.id)
    )


_BY_TOKEN = _select_caller(
    TokenRow,
    list_columns(TokenInfo, TokenRow),
    or_(TokenRow.expires_at.is_(None), TokenRow.expires_at > bindparam("at")),
)
_BY_SESSION = _select_caller(
    SessionRow,
    (SessionRow.csrf, SessionRow.expires_at, SessionRow.used_at, SessionRow.proved_at, SessionRow.awaits_key),
    *build_live_session_filter(bindparam("at"), bindparam("used_since")),
)

Rows = Sequence[Row[*tuple[Any, ...]]]


class Callers(Queries):
    def authenticate_by_token(self, secret: str, at: datetime) -> Identity | None:
        rows = self._fetch_rows(_BY_TOKEN, sum=hash_secret(secret), at=at)
        if not rows:
            return None
        return replace(self._build_identity(rows), token=TokenInfo(*rows[0][_CREDENTIAL]))

    def authenticate_by_session(
        self, secret: str, at: datetime, idle: timedelta = SESSION_IDLE_TIMEOUT
    ) -> Identity | None:
        """Find the user of a session, or None if it has expired or was left idle."""
        rows = self._fetch_rows(_BY_SESSION, sum=hash_secret(secret), at=at, used_since=at - idle)
        if not rows:
            return None
        identity = self._build_identity(rows)
        session = SignInSession(identity.account, *rows[0][_CREDENTIAL])
        return replace(identity, session=replace(session, has_key=identity.has_key))

    def _build_identity(self, rows: Rows) -> Identity:
        (account,) = _extract_distinct_values(rows, Account)
        stored_appointments = _extract_distinct_values(rows, Appointment)
        provinces = {province.id: province for province in _extract_distinct_values(rows, Province)}

        if any(row.depends_on_units for row in rows):
            # Other units were merged into theirs or are under it, or a bloc's leader has ended. That takes more queries.
            with self._transactions.open_read_session() as session:
                appointments = add_derived_appointments(session, stored_appointments, lambda: provinces)
        else:
            years_led = sorted(
                _extract_distinct_values(rows, BlocYear), key=lambda bloc_year: (bloc_year.bloc_id, bloc_year.year)
            )
            appointments = derive_appointments(
                stored_appointments, lambda: provinces, UnitHistories, lambda _: years_led
            )

        if rows[0].may_stand_in:
            with self._transactions.open_read_session() as session:
                appointments += read_stand_in_roles(session, account.id)
        return Identity(account, Actor(account.id, account.name, appointments), rows[0].has_key, provinces)


def _extract_distinct_values(rows: Rows, kind: type[PartT]) -> tuple[PartT, ...]:
    """Build one instance of ``kind`` for each distinct value of its columns in the joined rows, in row order."""
    distinct = dict.fromkeys(row[_COLUMN_SLICES[kind]] for row in rows)
    return tuple(kind(*values) for values in distinct if values[0] is not None)
