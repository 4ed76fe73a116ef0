"""What a restore must not take back: the numbers that papers bear, and the end of anybody's access.

A snapshot reads only columns that older schemas have too, since either database may be from an earlier release.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from itertools import starmap
from textwrap import shorten
from typing import Any

from sqlalchemy import delete, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.accounts.passwords import get_password_salt
from suyton.adapters.persistence.audit.log import insert_notice, insert_notices
from suyton.adapters.persistence.cases.stored_tasks import insert_tasks
from suyton.adapters.persistence.decisions.lost_decision_numbers import (
    RESERVATION_PREFIX,
    is_number_taken,
    mark_last_number_unknown,
    reserve_numbers,
)
from suyton.adapters.persistence.decisions.number_series import NumberSeries, keep_numbers_taken
from suyton.adapters.persistence.decisions.unconfirmed_series import build_confirmation_tasks
from suyton.adapters.persistence.inserts import insert_if_absent
from suyton.adapters.persistence.maintenance.lost_acts import LOST_SUBJECT, MAX_RECIPIENTS_CHARS, format_recipient
from suyton.adapters.persistence.mapping import bundle_columns, from_row
from suyton.adapters.persistence.queries.tasks import TASK_COLUMNS, build_task
from suyton.adapters.persistence.tables.audit_log import EntryRow, NoticeRow, TaskRow
from suyton.adapters.persistence.tables.cases import DecisionNumberRow, DecisionRow, NumberGivenRow
from suyton.adapters.persistence.tables.organisation import (
    AccountRow,
    AppointmentRow,
    AssignmentRow,
    OwnPapersRow,
    PasskeyRow,
    ProvinceRow,
    TokenRow,
)
from suyton.adapters.persistence.tables.signing import CertificateRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.accounts.ended_access import AccountAccess
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import GOLDEN_BOOK_SERIES, Decision
from suyton.domain.roles_and_permissions import Appointment, Role
from suyton.domain.task import Task
from suyton.domain.units.province_procedure import ProvinceAct
from suyton.domain.working_days import to_local_date
from suyton.ports import Notice

MAX_RECENT_ENTRIES = 200_000
"""How many audit entries a snapshot holds. A backup that lacks more is restored as on a new machine."""

DECISION_LOST = "decision_lost"

_IS_RESTORE_TASK = TaskRow.chain.startswith("province:")


@dataclass(frozen=True)
class RestoreSnapshot:
    """The data that a restore compares between the replaced database and the restored one."""

    recent_entry_hashes: tuple[str, ...]
    """The newest comes first."""
    recent_decisions: tuple[Decision, ...]
    """The numbered decisions of the same period, in the order of their last step."""
    last_numbers: Mapping[NumberSeries, int]
    reservations: tuple[Mapping[str, object], ...]
    """The rows of the numbers that an earlier restore or failover has reserved."""
    shared_register_province_ids: frozenset[str]
    open_tasks: tuple[Task, ...]
    """The tasks that an earlier restore has left for people to confirm."""
    lost_decision_notices: tuple[Notice, ...]
    """The notices that an earlier restore has sent to the clerk and the standing body."""
    access_by_account_id: Mapping[str, AccountAccess]
    holders_by_bound_fingerprint: Mapping[str, str]
    signer_ids_by_live_assignment_id: Mapping[str, str]

    def continues(self, backup: "RestoreSnapshot") -> bool:
        """Return whether this database has the backup's newest entry, and so knows what has happened since."""
        return bool(backup.recent_entry_hashes) and backup.recent_entry_hashes[0] in self.recent_entry_hashes

    def list_decisions_missing_in(self, backup: "RestoreSnapshot") -> list[Decision]:
        restored_numbers = {(decision.id, decision.number) for decision in backup.recent_decisions}
        return [
            decision for decision in self.recent_decisions if (decision.id, decision.number) not in restored_numbers
        ]


class Restores(Queries):
    def read_snapshot(self, at: datetime) -> RestoreSnapshot:
        with self._transactions.open_read_session() as session:
            entries_query = select(EntryRow.id, EntryRow.hash).order_by(EntryRow.id.desc()).limit(MAX_RECENT_ENTRIES)
            entries = session.execute(entries_query).all()
            reservations_query = select(*NumberGivenRow.__table__.columns).where(
                NumberGivenRow.decision_id.startswith(RESERVATION_PREFIX)
            )
            assignments_query = select(AssignmentRow.id, AssignmentRow.signer_id).where(
                AssignmentRow.valid_to.is_(None) | (AssignmentRow.valid_to > at)
            )
            certificates_query = select(CertificateRow.fingerprint, CertificateRow.holder).filter_by(unbound_at=None)
            notices_query = select(NoticeRow).filter_by(chain=LOST_SUBJECT, code=DECISION_LOST)
            return RestoreSnapshot(
                recent_entry_hashes=tuple(entry.hash for entry in entries),
                recent_decisions=_read_numbered_decisions(session, first_entry_id=entries[-1].id if entries else 0),
                last_numbers=_read_last_numbers(session),
                reservations=tuple(dict(row) for row in session.execute(reservations_query).mappings()),
                shared_register_province_ids=frozenset(
                    row.province_id for row in session.scalars(select(OwnPapersRow)) if row.settings.is_register_shared
                ),
                open_tasks=tuple(map(build_task, session.scalars(select(TASK_COLUMNS).where(_IS_RESTORE_TASK)))),
                lost_decision_notices=tuple(from_row(row, Notice) for row in session.scalars(notices_query)),
                access_by_account_id=dict(_read_access(session)),
                holders_by_bound_fingerprint=dict(session.execute(certificates_query).all()),
                signer_ids_by_live_assignment_id=dict(session.execute(assignments_query).all()),
            )

    def keep_numbers(self, replaced: RestoreSnapshot, restored: RestoreSnapshot, at: datetime) -> None:
        """Keep the replaced database's numbers taken, tell the clerk and the standing body, and take over the tasks of an earlier restore."""
        with self._transactions.open_write_session() as session:
            for series, last_number in replaced.last_numbers.items():
                if last_number > restored.last_numbers.get(series, -1):
                    keep_numbers_taken(session, series, last_number)
            for reservation in replaced.reservations:
                insert_if_absent(session, NumberGivenRow, **reservation)
            insert_notices(session, replaced.lost_decision_notices)

            for decision in replaced.list_decisions_missing_in(restored):
                reserve_numbers(session, decision)
                insert_notices(session, build_lost_decision_notices(decision, at))
            _replace_restore_tasks(session, list(replaced.open_tasks))

    def notify_of_ended_access(self, province_id: str, holder_ids: Collection[str], at: datetime) -> None:
        with self._transactions.open_write_session() as session:
            insert_notice(session, build_ended_access_notice(province_id, holder_ids, at))

    def is_number_taken(self, lost_decision: Decision) -> bool:
        with self._transactions.open_read_session() as session:
            return is_number_taken(session, lost_decision)

    def ask_for_confirmation(self, at: datetime) -> None:
        """Stop the numbering until the clerk has confirmed each series, and have the accounts checked."""
        with self._transactions.open_write_session() as session:
            tasks = []
            for province_id in session.scalars(select(ProvinceRow.id).filter_by(merged_into="")).all():
                tasks += build_confirmation_tasks(session, province_id, at)
                # The clerk confirms only this year's series, but papers of last year may still be entered.
                last_year = to_local_date(at).year - 1
                mark_last_number_unknown(session, NumberSeries(province_id, last_year, GOLDEN_BOOK_SERIES))

                chain = f"province:{province_id}"
                tasks.append(Task(chain, ProvinceAct.CONFIRM_ACCOUNTS, Role.ADMINISTRATOR, province_id, since=at))
            _replace_restore_tasks(session, tasks)

    def list_open_tasks(self) -> tuple[Task, ...]:
        return tuple(map(build_task, self._list_values(select(TASK_COLUMNS).where(_IS_RESTORE_TASK))))


def build_lost_decision_notices(decision: Decision, at: datetime) -> Iterator[Notice]:
    recipients = shorten(
        "; ".join(map(format_recipient, decision.current_recipients)), MAX_RECIPIENTS_CHARS, placeholder="…"
    )
    scope_ids_by_role = {Role.RECORDS_CLERK: decision.province_id, Role.STANDING_OFFICER: decision.standing_body_id}
    for role, scope_id in scope_ids_by_role.items():
        yield Notice(
            key=f"restore:{decision.chain}:{decision.number}:{at.isoformat()}:{role.value}",
            role=role,
            scope_id=scope_id,
            subject=LOST_SUBJECT,
            code=DECISION_LOST,
            at=at,
            facts={"number": decision.number, "title": decision.title, "recipients": recipients},
        )


def build_ended_access_notice(province_id: str, holder_ids: Collection[str], at: datetime) -> Notice:
    return Notice(
        key=f"restore:{province_id}:{at.isoformat()}",
        role=Role.ADMINISTRATOR,
        scope_id=province_id,
        subject=LOST_SUBJECT,
        code="access_ended_again",
        at=at,
        facts={"accounts": ", ".join(holder_ids)},
    )


def _replace_restore_tasks(session: Session, tasks: list[Task]) -> None:
    session.execute(delete(TaskRow).where(_IS_RESTORE_TASK))
    insert_tasks(session, tasks)


def _read_numbered_decisions(session: Session, first_entry_id: int) -> tuple[Decision, ...]:
    recent_chains_query = select(EntryRow.chain).where(EntryRow.id >= first_entry_id)
    query = select(DecisionRow.state).where(
        DecisionRow.stage.in_([stage for stage in DecisionStage if stage.has_number]),
        ("decision:" + DecisionRow.id).in_(recent_chains_query),
    )
    return tuple(session.scalars(query.order_by(DecisionRow.stage_since)))


def _read_last_numbers(session: Session) -> dict[NumberSeries, int]:
    table = DecisionNumberRow
    rows = session.execute(select(table.province_id, table.year, table.symbol, table.last_number))
    return {NumberSeries(province_id, year, symbol): last_number for province_id, year, symbol, last_number in rows}


def _read_access(session: Session) -> Iterator[tuple[str, AccountAccess]]:
    appointment_rows = _group_by_account(
        session, AppointmentRow.account_id, bundle_columns(Appointment, AppointmentRow)
    )
    token_ids = _group_by_account(session, TokenRow.account_id, TokenRow.id)
    passkey_ids = _group_by_account(session, PasskeyRow.account_id, PasskeyRow.id)

    query = select(AccountRow.id, AccountRow.active, AccountRow.closes_at, AccountRow.password_hash)
    for account in session.execute(query.order_by(AccountRow.id)):
        access = AccountAccess(
            is_active=account.active,
            closes_at=account.closes_at,
            password_salt=get_password_salt(account.password_hash),
            appointments=tuple(starmap(Appointment, appointment_rows[account.id])),
            token_ids=frozenset(token_ids[account.id]),
            passkey_ids=frozenset(passkey_ids[account.id]),
        )
        yield account.id, access


def _group_by_account(session: Session, account_id: InstrumentedAttribute[str], column: Any) -> dict[str, list[Any]]:
    values_by_account_id = defaultdict(list)
    for row_account_id, value in session.execute(select(account_id, column)):
        values_by_account_id[row_account_id].append(value)
    return values_by_account_id
