"""Verify every chain of the audit log.

Each is checked for its hashes and its head, and against earlier marks, its subject's stored state
and its documents. A ballot is also checked against its papers, and a round against its score
sheets.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import lru_cache
from typing import Any

from pydantic import ValidationError
from sqlalchemy import JSON, and_, func, or_, select, type_coerce, union
from sqlalchemy.orm import Session

from suyton.adapters.ballot_encryption import count_file
from suyton.adapters.ballot_encryption.count_file import CountFileFault
from suyton.adapters.ballot_encryption.sealed_box import sum_of
from suyton.adapters.persistence.as_of import SNAPSHOT_ROWS, evenings
from suyton.adapters.persistence.audit_log import read_chain
from suyton.adapters.persistence.ballot_box import papers_in
from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.score_keeping import broken_sheet
from suyton.adapters.persistence.state_hashes import (
    SUBJECTS,
    compute_state_hashes,
    hash_subject_rows,
    subjects_of,
)
from suyton.adapters.persistence.tables.audit_log import ChainRow, EntryRow, MarkRow
from suyton.adapters.persistence.tables.ballots import BallotRow, CountRow
from suyton.adapters.persistence.tables.base import type_adapter_for
from suyton.adapters.persistence.tables.bodies import AppointmentRow, BlocYearRow
from suyton.adapters.persistence.tables.cases import (
    CaseRow,
    CaseSnapshotRow,
    DecisionRow,
    NominationHistoryRow,
    NominationRow,
    RoundRow,
    ScoreSheetRow,
    SittingRow,
    StateBeforeRow,
)
from suyton.domain.audit import GENESIS, BrokenLink, SealedEntry, first_broken_link
from suyton.domain.authority import Appointment
from suyton.domain.ballot.ballot import BallotStage
from suyton.domain.ballot.published import (
    CAST_TAG,
    PAPER_FACT,
    PUBLISHED_FACT,
    PublishedCount,
    examine,
)
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.issue import papers_of
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import DocumentDamaged, DocumentMissing
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.person import Substitute, chain_of, was_entered
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.sitting.state import Sitting
from suyton.ports import DocumentStore

_CASES: dict[str, tuple[type[CaseRow], type]] = {
    "nomination": (NominationRow, Nomination),
    "round": (RoundRow, BlocRound),
    "sitting": (SittingRow, Sitting),
    "decision": (DecisionRow, Decision),
}

AT_ONCE = 200
"""How many chains are read together. Asking for each by itself takes three times as long."""

DOCUMENT_CACHE_SIZE = 100_000
"""How many documents' results are cached, for when another chain refers to them too."""


@dataclass(frozen=True)
class Chain:
    """An audit chain, with everything that the database stores about its subject."""

    name: str
    entries: tuple[SealedEntry, ...]
    head: ChainRow | None
    unlike: int | None
    """The sequence number of the first entry that differs from its mark."""
    state_sum: str
    stood: tuple[NominationHistoryRow, ...]
    """A nomination's daily history rows."""
    stood_whole: Mapping[date, str]
    """The hash of each daily snapshot, for cases that have snapshots."""
    before: tuple[int, str] | None
    """The revision and hash of the state that an undo would restore."""
    held: tuple[AppointmentRow, ...]
    """For an account: its user's appointments, and those of their substitutes."""
    case: CaseRow | None
    state: Any
    """The case's state, as JSON."""


def broken_links(
    session: Session,
    documents: DocumentStore | None = None,
    tell: Callable[[int], object] = int,
) -> Iterator[BrokenLink]:
    """Yield the first broken link of each chain, in alphabetical order of chains.

    Chains are found by their heads, entries, marks and subjects, so all four would have to be
    deleted to hide one. The callback receives the number of chains verified after each batch.
    Raises StoreAway.
    """
    known = (select(row.chain) for row in (ChainRow, EntryRow, MarkRow))
    names = session.scalars(
        union(*known, *SUBJECTS).order_by("chain"), execution_options={"yield_per": AT_ONCE}
    )
    check_document = None if documents is None else _examining(documents)
    verified = 0
    for some in names.partitions():
        for chain in _read_chains(session, some):
            broken = _broken_link(session, chain)
            if broken is None and check_document is not None:
                broken = _broken_document(session, chain, check_document)
            if broken is not None:
                yield broken
        verified += len(some)
        tell(verified)


def _read_chains(session: Session, names: Sequence[str]) -> Iterator[Chain]:
    entries: dict[str, list[SealedEntry]] = {name: [] for name in names}
    for sealed in read_chain(session, *names):
        entries[sealed.entry.chain].append(sealed)
    heads = select(ChainRow).where(ChainRow.chain.in_(names))
    head = {row.chain: row for row in session.scalars(heads)}
    seen = and_(EntryRow.chain == MarkRow.chain, EntryRow.sequence == MarkRow.length)
    differing = (
        select(MarkRow.chain, func.min(MarkRow.length))
        .outerjoin(EntryRow, seen)
        .where(MarkRow.chain.in_(names))
        .where(or_(EntryRow.hash.is_(None), EntryRow.hash != MarkRow.hash))
        .group_by(MarkRow.chain)
    )
    unlike = dict(session.execute(differing).all())
    hashes, subjects = compute_state_hashes(session, names), subjects_of(names)
    people = subjects.get("account", ())
    ours = AppointmentRow.account_id.in_(people), AppointmentRow.in_place_of.in_(people)
    held = session.scalars(select(AppointmentRow).where(or_(*ours))).all() if people else ()
    cases: dict[str, tuple[CaseRow, Any]] = {}
    for noun, ids in subjects.items():
        if noun in _CASES:
            kind, _ = _CASES[noun]
            rows = select(kind, type_coerce(kind.state, JSON)).where(kind.id.in_(ids))
            cases |= {f"{noun}:{row.id}": (row, state) for row, state in session.execute(rows)}
    stood: defaultdict[str, list[NominationHistoryRow]] = defaultdict(list)
    past = select(NominationHistoryRow).order_by(NominationHistoryRow.since)
    nominations = subjects.get("nomination", [])
    for row in session.scalars(past.where(NominationHistoryRow.nomination_id.in_(nominations))):
        stood[f"nomination:{row.nomination_id}"].append(row)
    whole: defaultdict[str, dict[date, str]] = defaultdict(dict)
    snapshots = select(
        CaseSnapshotRow.chain, CaseSnapshotRow.since, type_coerce(CaseSnapshotRow.state, JSON)
    )
    for name, since, state in session.execute(snapshots.where(CaseSnapshotRow.chain.in_(names))):
        whole[name][since] = hash_subject_rows([{"state": state}])
    state = type_coerce(StateBeforeRow.state, JSON)
    ago = select(StateBeforeRow.chain, StateBeforeRow.revision, state)
    before = {
        name: (revision, hash_subject_rows([{"state": state}]))
        for name, revision, state in session.execute(ago.where(StateBeforeRow.chain.in_(names)))
    }
    for name in names:
        yield Chain(
            name,
            tuple(entries[name]),
            head.get(name),
            unlike.get(name),
            hashes.get(name, ""),
            tuple(stood[name]),
            whole[name],
            before.get(name),
            tuple(one for one in held if name == chain_of(one.in_place_of or one.account_id)),
            *cases.get(name, (None, None)),
        )


def _broken_link(session: Session, chain: Chain) -> BrokenLink | None:
    return (
        first_broken_link(chain.name, chain.entries)
        or _broken_end(chain)
        or _broken_mark(chain)
        or broken_ballot(session, chain.name, chain.entries)
        or broken_sheet(session, chain.name, chain.entries)
        or _broken_state(chain)
        or _broken_case(chain)
        or _broken_past(chain)
        or _broken_whole(chain)
        or _broken_before(chain)
        or _broken_bloc(session, chain)
        or _broken_absence(chain)
    )


def _broken_end(chain: Chain) -> BrokenLink | None:
    """Check the chain against its head, which reveals entries cut off at the end."""
    head, there = chain.head, len(chain.entries)
    if head is None:
        return BrokenLink(chain.name, 1, "the head of the chain is missing")
    if head.length > there:
        return BrokenLink(chain.name, there + 1, "the entries from here on were removed")
    if head.length < there:
        return BrokenLink(chain.name, head.length + 1, "it was added past the end of the chain")
    if head.hash != (chain.entries[-1].hash if chain.entries else GENESIS):
        return BrokenLink(chain.name, there, "the head of the chain names another hash")
    return None


def _broken_mark(chain: Chain) -> BrokenLink | None:
    """Check the chain against its marks, which reveal a rewrite that includes the head."""
    if chain.unlike is None:
        return None
    return BrokenLink(chain.name, chain.unlike, "an earlier check saw another entry here")


def _broken_state(chain: Chain) -> BrokenLink | None:
    """Check that the subject's stored state has the hash in the last audit entry."""
    # Casting a paper does not change the ballot's row.
    acts = [sealed for sealed in chain.entries if sealed.entry.tag != CAST_TAG]
    if not acts or acts[-1].entry.state_sum in ("", chain.state_sum):
        return None
    return _at(acts[-1], "what is kept of its subject was changed after it")


def _broken_case(chain: Chain) -> BrokenLink | None:
    """Check that a case's revision counts its entries, and that its columns match its state."""
    noun = chain.name.partition(":")[0]
    if noun not in _CASES:
        return None
    stored, length = chain.case, len(chain.entries)
    if stored is None or stored.revision != length:
        revision = 0 if stored is None else stored.revision
        return BrokenLink(chain.name, length, f"its subject stands at revision {revision}")
    row_kind, kind = _CASES[noun]
    try:
        derived = row_kind(state=type_adapter_for(kind).validate_python(chain.state))
    except ValidationError:
        return _report_end(chain.entries, "the state of its subject cannot be read")
    for name in derived.__mapper__.columns.keys():  # noqa: SIM118 (it is no dict)
        if (
            name != "state"
            and name in derived.__dict__
            and getattr(derived, name) != getattr(stored, name)
        ):
            return _report_end(chain.entries, f"its subject's {name} is not what the state says")
    return None


def _broken_past(chain: Chain) -> BrokenLink | None:
    """Check that a nomination's daily history, if it has one, matches its audit entries."""
    periods = evenings([sealed.entry for sealed in chain.entries]) if chain.stood else ()
    expected = [(one.since, one.until, one.last.stage_to) for one in periods]
    if expected == [(row.since, row.until, row.stage) for row in chain.stood]:
        return None
    return _report_end(chain.entries, "its stored history for lists differs from the audit log")


def _broken_whole(chain: Chain) -> BrokenLink | None:
    """Check that each daily snapshot has the state hash of that day's last entry."""
    if chain.name.partition(":")[0] not in SNAPSHOT_ROWS:
        return None
    days = max(1, len(chain.stood_whole))
    for one in [*evenings([sealed.entry for sealed in chain.entries])][-days:]:
        if one.last.state_sum not in ("", chain.stood_whole.get(one.since)):
            return _report_end(chain.entries, f"what is kept of it on {one.since} was changed")
    return None


def _broken_before(chain: Chain) -> BrokenLink | None:
    """Check that the state that an undo would restore has the hash in its audit entry."""
    revision, state_hash = chain.before or (0, "")
    if revision and chain.entries[revision - 1].entry.state_sum not in ("", state_hash):
        return _at(chain.entries[revision - 1], "what is kept of how it stood then was changed")
    return None


def _broken_bloc(session: Session, chain: Chain) -> BrokenLink | None:
    """Check that each year of a bloc has the leaders that the last act on it named."""
    noun, _, bloc_id = chain.name.partition(":")
    rotations = [one for one in chain.entries if noun == "bloc" and "year" in one.entry.facts]
    last = {sealed.entry.facts["year"]: sealed for sealed in rotations}
    for year, sealed in last.items():
        row = session.get(BlocYearRow, (bloc_id, int(year)))
        leaders = (row.leader_unit_id, row.deputy_unit_id) if row else ()
        if leaders != (sealed.entry.facts["leader"], sealed.entry.facts["deputy"]):
            return _at(sealed, f"the leaders of {year} were changed after it")
    return None


def _broken_absence(chain: Chain) -> BrokenLink | None:
    """Check that each substitute was recorded for that period, in an office of the absentee."""
    own = {(one.role, one.scope_id) for one in chain.held if not one.in_place_of}
    entries = [sealed.entry for sealed in chain.entries]
    for one in chain.held:
        substitute = Substitute(one.account_id, from_row(one, Appointment))
        is_own = (one.role, one.scope_id) in own
        if one.in_place_of and not (is_own and was_entered(substitute, entries)):
            return _report_end(chain.entries, f"nobody entered that {one.account_id} stands in")
    return None


def _examining(documents: DocumentStore) -> Callable[[str], str]:
    """Return a cached function that reports a document as "missing", "altered" or "".

    The store verifies each document's hash when it is opened.
    """

    @lru_cache(DOCUMENT_CACHE_SIZE)
    def fault_of(sha256: str) -> str:
        try:
            documents.open(sha256).close()
        except DocumentMissing:
            return "missing"
        except DocumentDamaged:
            return "altered"
        return ""

    return fault_of


def _broken_document(
    session: Session, chain: Chain, check_document: Callable[[str], str]
) -> BrokenLink | None:
    for document in _list_documents(session, chain):
        if problem := check_document(document.sha256):
            return _report_end(chain.entries, f"its document {document.sha256} is {problem}")
    return None


def _list_documents(session: Session, chain: Chain) -> Iterator[DocumentReference]:
    """Yield a chain's documents, from hashed data only, so that none can be hidden unnoticed."""
    for sealed in chain.entries:
        yield from sealed.entry.attachments
    noun, _, subject = chain.name.partition(":")
    if noun == "decision":
        papers = papers_of(type_adapter_for(Decision).validate_python(chain.state)).values()
        yield from (paper for paper in papers if paper is not None)
    if noun == "round":
        sheets = select(ScoreSheetRow.lines).where(ScoreSheetRow.round_id == subject)
        for lines in session.scalars(sheets):
            for line in lines:
                yield from line.evidence


COUNTED_TAG = "process:ballot:counted"


def broken_ballot(
    session: Session, chain: str, entries: Sequence[SealedEntry]
) -> BrokenLink | None:
    """Check a ballot's roll and papers against its audit chain.

    A ballot from before papers were encrypted has no key, and only its chain can be checked.
    """
    noun, _, ballot_id = chain.partition(":")
    row = session.get(BallotRow, ballot_id) if noun == "ballot" and entries else None
    if row is None or not row.public_key:
        return None
    if broken := _against_roll(row, entries):
        return broken
    if row.stage is BallotStage.VOID:
        return None  # its papers are gone, and nobody may ever read them
    if row.stage is BallotStage.COUNTED:
        return _against_published(session, row, entries)
    return _against_box(session, row, entries)


def _against_roll(row: BallotRow, entries: Sequence[SealedEntry]) -> BrokenLink | None:
    marked = {line.voter_id for line in row.roll if line.has_voted}
    for sealed in entries:
        if sealed.entry.tag == CAST_TAG:
            if sealed.entry.on_behalf_of not in marked:
                return _at(sealed, "the voter is not marked on the roll")
            marked.discard(sealed.entry.on_behalf_of)
    if marked:
        return _report_end(entries, f"{len(marked)} marked on the roll cast no paper")
    return None


def _against_box(
    session: Session, row: BallotRow, entries: Sequence[SealedEntry]
) -> BrokenLink | None:
    papers = papers_in(session, row.id)
    for paper_id, sealed in papers.items():
        if sum_of(sealed) != paper_id:
            return _report_end(entries, f"the sealed paper {paper_id} was changed in the box")
    return _against_paper_hashes(entries, list(papers), "in the box")


def _against_published(
    session: Session, row: BallotRow, entries: Sequence[SealedEntry]
) -> BrokenLink | None:
    counted = next((one for one in entries if one.entry.tag == COUNTED_TAG), None)
    if counted is None:
        return _report_end(entries, "the ballot is counted, and no entry says so")
    count_row = session.get(CountRow, row.id)
    if count_row is None:
        return _at(counted, "the published count is gone")
    if count_file.sum_of(count_row.published) != counted.entry.facts.get(PUBLISHED_FACT):
        return _at(counted, "the published count was changed")
    try:
        published = count_file.from_text(count_row.published)
    except CountFileFault as error:
        return _at(counted, str(error))
    return _against_paper_hashes(
        entries, published.sealed, "in the published list"
    ) or _against_recount(row, published, counted)


def _against_recount(
    row: BallotRow, published: PublishedCount, counted: SealedEntry
) -> BrokenLink | None:
    if wrong := examine(published).faults:
        return _at(counted, f"the published count does not agree: {', '.join(wrong)}")
    if row.tally != published.tally:
        return _at(counted, "the tally kept is not the one published")
    return None


def _against_paper_hashes(
    entries: Sequence[SealedEntry], hashes: Sequence[str], where: str
) -> BrokenLink | None:
    """Check that each cast names one encrypted paper, and that each such paper was cast."""
    remaining = set(hashes)
    for sealed in entries:
        if sealed.entry.tag == CAST_TAG:
            paper = sealed.entry.facts.get(PAPER_FACT, "")
            if paper not in remaining:
                return _at(sealed, f"the paper cast here is not {where}")
            remaining.discard(paper)
    if remaining:
        return _report_end(entries, f"{len(remaining)} papers {where} were never cast")
    return None


def _at(sealed: SealedEntry, problem: str) -> BrokenLink:
    return BrokenLink(sealed.entry.chain, sealed.sequence, problem)


def _report_end(entries: Sequence[SealedEntry], problem: str) -> BrokenLink:
    """Report a problem of the subject as a whole, at the end of its chain."""
    return _at(entries[-1], problem)
