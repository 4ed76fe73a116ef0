"""What the database holds after the last step."""

from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import EntryRow, NoticeRow, TaskRow
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.domain.roles_and_permissions import Actor, Role
from suyton.domain.task import Task
from tests.simulation.world import BLOC, OUTSIDER, PROVINCE, UNITS, World
from workflows.base.ids import is_workflow_case_chain

_CHAINS_WITHOUT_ROLES = ("subject:", "history_import:", "casework:", "exemplar:", "movement:", "subscription:")
"""Acts on these give nobody a role. Loading every account again is the dearest part of a step."""


@dataclass(frozen=True)
class Case:
    """Something to act on."""

    chain: str
    stage: str
    state: Any = None

    @property
    def id(self) -> str:
        return self.chain.partition(":")[2]


class View:
    """Follows the audit log, and reads again only the cases that it names."""

    def __init__(self, world: World) -> None:
        self.database = world.database
        self.store = world.container.store
        self.states: dict[str, Any] = {}
        """Of nominations, rounds, sittings and decisions, by chain."""
        self.actors: dict[str, Actor] = {}
        self.entries: list[EntryRow] = []
        """Those written since the refresh before; so are the notices."""
        self.notices: list[NoticeRow] = []
        self.tasks: list[Task] = []
        self.records: dict[str, SubjectRow] = {}
        self.own_award_ids: set[str] = set()
        self._last_ids = {EntryRow: 0, NoticeRow: 0}
        self.refresh()

    def refresh(self) -> None:
        with Session(self.database.engine) as session:
            self.entries = self._read_new(session, EntryRow)
            self.notices = self._read_new(session, NoticeRow)
            tasks = [from_row(row, Task) for row in session.scalars(select(TaskRow))]
            self.records = {record.id: record for record in session.scalars(select(SubjectRow).order_by(SubjectRow.id))}
        self.own_award_ids |= {entry.facts["award"] for entry in self.entries if entry.tag == "administrator:award:set"}
        self.tasks = sorted(tasks, key=lambda t: (t.subject, t.act, t.scope_id, t.account_id))
        for chain in filter(is_workflow_case_chain, self.touched):
            self.states[chain] = self.database.case_queries.get_case(chain)
        others = (chain for chain in self.touched if not is_workflow_case_chain(chain))
        if not self.actors or not all(chain.startswith(_CHAINS_WITHOUT_ROLES) for chain in others):
            accounts = self.database.accounts
            everyone = sorted(accounts.list_accounts(), key=lambda account: account.id)
            self.actors = {account.id: accounts.get_actor(account.id) for account in everyone if account.active}

    def has_role(self, account_id: str, role: Role, at: datetime) -> bool:
        """Return whether the account has the role anywhere. A closed account has none."""
        return account_id in self.actors and bool(self.actors[account_id].scopes(role, at))

    def reload_states(self) -> None:
        """Read the cases that changed since the last refresh, and leave their entries to the next."""
        with Session(self.database.engine) as session:
            chains = set(session.scalars(select(EntryRow.chain).where(EntryRow.id > self._last_ids[EntryRow])))
        for chain in filter(is_workflow_case_chain, chains):
            self.states[chain] = self.database.case_queries.get_case(chain)

    def _read_new(self, session: Session, table) -> list:
        newer = select(table).where(table.id > self._last_ids[table]).order_by(table.id)
        rows = list(session.scalars(newer))
        # Destroying a dossier deletes its notices, and SQLite gives their ids again.
        last_read = rows[-1].id if rows else self._last_ids[table]
        self._last_ids[table] = min(last_read, session.scalar(select(func.max(table.id))) or 0)
        return rows

    @property
    def touched(self) -> list[str]:
        return sorted({entry.chain for entry in self.entries})

    def find_entry(self, receipt: dict[str, Any]) -> EntryRow:
        return next(
            entry for entry in self.entries if (entry.chain, entry.sequence) == (receipt["chain"], receipt["sequence"])
        )

    def read_facts(self) -> list[FactRow]:
        """Read the facts as they are stored, with copies and struck ones."""
        with Session(self.database.engine) as session:
            return list(session.scalars(select(FactRow).order_by(FactRow.id)))

    def get_unit_name(self, unit_id: str) -> str:
        return self.database.case_queries.get_unit(unit_id).name

    def list_states(self, case_type: str, *stages: str) -> list[Any]:
        states = (self.states[chain] for chain in sorted(self.states) if chain.startswith(f"{case_type}:"))
        return [state for state in states if not stages or state.stage in stages]

    def list_subjects(self) -> list[Any]:
        subjects_of = self.database.subject_records.subjects_of
        return sorted((subject for unit in UNITS for subject in subjects_of(unit)), key=lambda subject: subject.id)

    def list_cases(self, case_type: str) -> list[Case]:
        """List what the acts of a procedure can be done to. An empty stage matches every row."""
        if case_type == "certificate":  # Their ids differ in every process, and a seed must play the same game again.
            bound = sorted(
                self.database.certificates.all_bound(PROVINCE), key=lambda binding: (binding.bound_at, binding.holder)
            )
            return [Case(f"certificate:{binding.certificate.fingerprint}", "", binding) for binding in bound]
        return sorted(self._find_cases(case_type), key=lambda case: case.chain)

    def _find_cases(self, case_type: str) -> list[Case]:
        database = self.database
        stored = {
            "movement": database.movements.list_movements,
            "history_import": lambda: [
                history_import.history_import for history_import in database.history_imports.list_imports(PROVINCE)
            ],
            "exemplar": database.exemplars.list_exemplars,
            "account": lambda: [
                account for account in database.people.list_province_staff(PROVINCE) if account.id != OUTSIDER
            ],
            "subscription": lambda: database.subscriptions.list_for_provinces([PROVINCE]),
        }
        stageless = {
            "province": lambda: [PROVINCE],
            "bloc": lambda: [BLOC],
            "unit": lambda: set(database.case_queries.list_administered_units(PROVINCE)) - {OUTSIDER},
            "ballot": lambda: {t.subject[7:] for t in self.tasks if t.subject[:7] == "ballot:"},
            "assignment": lambda: [
                assignment.id for assignment in database.accounts.list_signing_assignments(PROVINCE)
            ],
        }
        if case_type in stageless:
            return [Case(f"{case_type}:{case_id}", "") for case_id in stageless[case_type]()]
        if case_type in {"fact", "fact_year", "record"}:
            return [Case(f"subject:{subject.id}", "", subject) for subject in self.list_subjects()]
        if case_type == "casework":
            cases = self.list_states("nomination")
            taken = database.casework.find_officers([case.id for case in cases], datetime.now(UTC))
            return [
                Case(f"casework:{case.id}", "assigned" if case.id in taken else "unassigned", case) for case in cases
            ]
        states = stored[case_type]() if case_type in stored else self.list_states(case_type)
        return [Case(state.chain, state.stage, state) for state in states]
