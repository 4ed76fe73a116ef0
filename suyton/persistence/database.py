"""The Database object: built once at startup, it holds every database adapter."""

from datetime import datetime
from types import TracebackType
from typing import Self

from argon2 import PasswordHasher
from sqlalchemy import Engine, QueuePool

from suyton.persistence.accounts import Accounts
from suyton.persistence.ballot_box import SqlBallotBox, TurnoutOutbox
from suyton.persistence.book_order import BookOrder
from suyton.persistence.callers import Callers
from suyton.persistence.case_progress import ProgressQueries
from suyton.persistence.centres import Centres
from suyton.persistence.change_queries import ChangeQueries
from suyton.persistence.consistency import ConsistencyChecks
from suyton.persistence.data_repairs import DataRepairs
from suyton.persistence.documents import HandedIn
from suyton.persistence.exemplars import Exemplars
from suyton.persistence.form_drafts import FormDrafts
from suyton.persistence.laid_drafts import LaidDrafts
from suyton.persistence.letters import Letters
from suyton.persistence.marks import Marks
from suyton.persistence.movements import Movements
from suyton.persistence.paper_entries import PaperEntries
from suyton.persistence.passkeys import Passkeys
from suyton.persistence.past import read_what_lacks
from suyton.persistence.people import People
from suyton.persistence.personal import Personal
from suyton.persistence.portal import PortalBacklog
from suyton.persistence.register import SqlRegister
from suyton.persistence.register_queries import RegisterQueries
from suyton.persistence.revocations import SqlRevocationStore
from suyton.persistence.rulebooks import SqlRulebookArchive
from suyton.persistence.signing import ReadPapers, SigningBatches, SqlCertificates
from suyton.persistence.subject_records import SqlSubjectRecords
from suyton.persistence.subscriptions import Subscriptions
from suyton.persistence.tables.book import BackupRow
from suyton.persistence.transactions import (
    CONNECTIONS,
    WAIT_SECONDS,
    Transactions,
    make_engine,
)
from suyton.persistence.transparency_log import TransparencyLog
from suyton.persistence.units import Organisation, Units
from suyton.persistence.verifications import SqlVerifications
from suyton.ports import (
    BallotBox,
    BallotKeys,
    CaseRegister,
    Certificates,
    RulebookArchive,
    SubjectRecords,
)
from suyton.ports.documents import RevocationStore
from suyton.sealing.no_keys import NoKeys
from suyton.transparency.witnesses import LogKeys


class Database:
    """All ports that need the database, over one pool of connections."""

    def __init__(
        self,
        engine: Engine,
        hasher: PasswordHasher | None = None,
        ballot_keys: BallotKeys | None = None,
        connections: int = CONNECTIONS,
        log_keys: LogKeys | None = None,
    ) -> None:
        transactions = self._transactions = Transactions(engine)
        self.engine = engine
        self.connections = connections
        self.one_moment = transactions.one_moment
        self.outside_moment = transactions.outside_moment
        self.ballot_keys: BallotKeys = ballot_keys or NoKeys()
        self.register: CaseRegister = SqlRegister(transactions)
        self.box: BallotBox = SqlBallotBox(transactions, self.ballot_keys)
        self.outbox: TurnoutOutbox = TurnoutOutbox(transactions)
        self.records: RegisterQueries = RegisterQueries(transactions)
        self.marks: Marks = Marks(transactions)
        self.order: BookOrder = BookOrder(transactions)
        self.log: TransparencyLog = TransparencyLog(transactions, self.order, log_keys)
        self.verifications: SqlVerifications = SqlVerifications(
            transactions, self.records, self.marks, self.log
        )
        self.consistency: ConsistencyChecks = ConsistencyChecks(transactions)
        self.data_repairs: DataRepairs = DataRepairs(transactions, self.register)
        self.registered: ProgressQueries = ProgressQueries(transactions)
        self.subject_records: SubjectRecords = SqlSubjectRecords(transactions)
        self.accounts: Accounts = Accounts(transactions, hasher)
        self.callers: Callers = Callers(transactions)
        self.passkeys: Passkeys = Passkeys(transactions)
        self.people: People = People(transactions)
        self.centres: Centres = Centres(transactions)
        self.organisation: Organisation = Organisation(transactions)
        self.rulebooks: RulebookArchive = SqlRulebookArchive(transactions)
        self.certificates: Certificates = SqlCertificates(transactions)
        self.revocations: RevocationStore = SqlRevocationStore(transactions)
        self.signing_batches: SigningBatches = SigningBatches(transactions)
        self.read_papers: ReadPapers = ReadPapers(transactions)
        self.paper_entries: PaperEntries = PaperEntries(transactions)
        self.laid_drafts: LaidDrafts = LaidDrafts(transactions)
        self.handed_in: HandedIn = HandedIn(transactions)
        self.form_drafts: FormDrafts = FormDrafts(transactions)
        self.units: Units = Units(transactions)
        self.letters: Letters = Letters(transactions)
        self.movements: Movements = Movements(transactions)
        self.exemplars: Exemplars = Exemplars(transactions)
        self.subscriptions: Subscriptions = Subscriptions(transactions)
        self.untold: PortalBacklog = PortalBacklog(transactions)
        self.personal: Personal = Personal(transactions)
        self.watching: ChangeQueries = ChangeQueries(transactions)

    @classmethod
    def connect(
        cls,
        url: str,
        *,
        hasher: PasswordHasher | None = None,
        ballot_keys: BallotKeys | None = None,
        log_keys: LogKeys | None = None,
        connections: int = CONNECTIONS,
        wait_seconds: int = WAIT_SECONDS,
    ) -> Self:
        """Create a Database for a SQLAlchemy URL (``sqlite:///...`` or ``postgresql://...``).

        No connection is opened until the first query. ``hasher`` sets the cost of password hashing;
        None means argon2's recommended one. Without ``ballot_keys``, ballot papers can be encrypted
        but not decrypted: only a worker has the keys. Without ``log_keys``, the transparency log
        signs nothing. The pool holds at most ``connections``, and a caller waits up to
        ``wait_seconds`` for one.
        """
        engine = make_engine(url, connections, wait_seconds)
        return cls(engine, hasher, ballot_keys, connections, log_keys)

    def migrate(self) -> None:
        """Migrate the schema and backfill derived data. Idempotent."""
        # Imported late: Alembic is large, and no worker needs it.
        from suyton.persistence.migrating import draw_what_lags, migrate

        migrate(self.engine)
        draw_what_lags(self._transactions)
        read_what_lacks(self._transactions)

    def note_backup(self, at: datetime) -> None:
        """Record that a full backup was taken."""
        with self._transactions.write() as session:
            session.add(BackupRow(taken_at=at))

    @property
    def connections_in_use(self) -> int:
        """The number of connections checked out of the pool."""
        pool = self.engine.pool
        return pool.checkedout() if isinstance(pool, QueuePool) else 0

    def close(self) -> None:
        """Close all pooled connections."""
        self.engine.dispose()

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        fault: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()
