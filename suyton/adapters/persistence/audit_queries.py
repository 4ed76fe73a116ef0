"""Read-only queries on the audit log, redacted for the reader."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from sqlalchemy import (
    JSON,
    ColumnElement,
    CompoundSelect,
    Text,
    and_,
    bindparam,
    cast,
    func,
    literal,
    literal_column,
    or_,
    select,
    true,
    tuple_,
    type_coerce,
    union,
)
from sqlalchemy.orm import Session, aliased

from suyton.adapters.persistence import audit_verification
from suyton.adapters.persistence.as_of import DatedQueries
from suyton.adapters.persistence.audit_log import chained_entry_from_row, receipt_of
from suyton.adapters.persistence.mapping import list_columns
from suyton.adapters.persistence.nomination_queries import (
    EVERYTHING,
    Visibility,
    accounts_of,
    blocs_of,
    visible_rows,
)
from suyton.adapters.persistence.signatures import SIGNER_ID, is_current_signature, signed_between
from suyton.adapters.persistence.tables.audit_log import FOR_ANOTHER, ChainRow, EntryRow
from suyton.adapters.persistence.tables.ballots import BallotRow
from suyton.adapters.persistence.tables.bodies import (
    AssignmentRow,
    ExemplarRow,
    MovementRow,
    ProvinceRow,
)
from suyton.adapters.persistence.tables.cases import DecisionRow, NominationRow, SittingRow
from suyton.adapters.persistence.tables.signing import CertificateRow
from suyton.adapters.persistence.tables.subscriptions import SubscriptionRow
from suyton.adapters.persistence.transactions import Page, SortColumn, fetch_page
from suyton.domain.audit import BrokenLink, Entry, Receipt, SealedEntry
from suyton.domain.calendar import end_of
from suyton.domain.decision.decision import DecisionStage
from suyton.domain.decision.outline import redact_decision_entry
from suyton.domain.decision.signatures import SIGNATURE_TAGS, read_signature
from suyton.domain.nomination.causes import (
    BODY_TAGS_TO_LOAD,
    COUNTED,
    find_body_chain,
    find_causing_signature,
    find_entry_cause,
)
from suyton.domain.nomination.outline import redact_entry_for_unit, redact_nomination_entry
from suyton.domain.round.bloc_round import year_and_bloc
from suyton.domain.units.organisation import Seat
from suyton.ports import DocumentStore


@dataclass(frozen=True)
class HistoryFilter:
    """Empty fields do not filter. Times are aware; ``since`` inclusive, ``before`` exclusive."""

    chain: str = ""
    noun: str = ""
    unit_id: str = ""
    bloc_id: str = ""
    award_id: str = ""
    stage: str = ""
    account_id: str = ""
    tag: str = ""
    since: datetime | None = None
    before: datetime | None = None
    visible_to: Visibility | None = None
    tags: tuple[str, ...] = ()
    """Any of these acts."""
    role: str = ""
    """The role in which the act was done."""
    for_another: bool = False
    """Only what was done on behalf of somebody else, as a vice-chairman signs for the Chairman."""
    cases_of: tuple[str, int] | None = None
    """A unit and an emulation year (0 for every year).

    Matches the acts on its cases, and on the rounds, sittings and decisions that they were on.
    """
    to_bring: str = ""
    """Only dossiers that were returned because this paper was missing."""
    signatures: bool = False
    """Only the current signature of each decision. One on paper counts on the paper's date."""
    signer_id: str = ""
    """Only this person's signatures, whoever entered them.

    With ``for_another``, also those made on this person's behalf.
    """
    honoured: str = ""
    """Like ``cases_of``, for the cases of whoever is honoured under this name."""


# Built once: building a frequent statement costs more than running it.
_RECEIPT = select(
    EntryRow.sequence, EntryRow.previous_hash, EntryRow.hash, *list_columns(Entry, EntryRow)
).where(EntryRow.chain == bindparam("chain"), EntryRow.key == bindparam("key"))


COUNTED_AT_MOST = 2000


_NEWEST_FIRST = (
    SortColumn(EntryRow.at, datetime, falls=True),
    SortColumn(EntryRow.id, int, falls=True),
)
_OLDEST_FIRST = tuple(by.turned() for by in _NEWEST_FIRST)
_IN_ORDER = (SortColumn(EntryRow.sequence, int),)


class AuditQueries(DatedQueries):
    def is_of_centre(self, visibility: Visibility, chain: str) -> bool:
        """Return whether the reader may see a chain that belongs to no unit or bloc."""
        if visibility.everything or not visibility.province_ids:
            return visibility.everything
        return bool(self._find(select(literal(chain).in_(_of_centre(visibility)))))

    def history(
        self,
        wanted: HistoryFilter,
        cursor: str = "",
        limit: int = 50,
        *,
        oldest_first: bool = False,
    ) -> Page[SealedEntry]:
        """Return a page of audit entries, newest first by default; a single chain is in sequence."""
        statement = select(EntryRow).where(*audit_filter_conditions(wanted))
        order = _OLDEST_FIRST if oldest_first else _NEWEST_FIRST
        with self._transactions.read() as session:
            page = fetch_page(
                session, statement, _IN_ORDER if wanted.chain else order, cursor, limit
            )
            visibility = wanted.visible_to or EVERYTHING
            return Page(entries_for_reader(session, visibility, page.items), page.next_cursor)

    def tags(self, wanted: HistoryFilter) -> Mapping[tuple[str, bool], int] | None:
        """Count the matching audit entries by tag and by whether they were on another's behalf.

        Return None if there are too many to count during a request.
        """
        found = (
            select(EntryRow.tag, literal_column(FOR_ANOTHER).label("for_another"))
            .where(*audit_filter_conditions(wanted))
            .limit(COUNTED_AT_MOST + 1)
            .subquery()
        )
        counted = select(found.c.tag, found.c.for_another, func.count()).group_by(*found.c)
        tags = {(tag, bool(apart)): count for tag, apart, count in self._list_rows(counted)}
        return tags if sum(tags.values()) <= COUNTED_AT_MOST else None

    def papers_to_bring(self, wanted: HistoryFilter) -> Counter[str]:
        """Count, for each paper, the readable entries that returned a dossier for lacking it."""
        own = _is_fully_visible(wanted.visible_to or EVERYTHING)
        query = select(_TO_BRING).where(
            *audit_filter_conditions(wanted), own, _TO_BRING.is_not(None)
        )
        return Counter(paper for one in self._list(query) for paper in one.split(", "))

    def chain(self, chain: str, visible_to: Visibility = EVERYTHING) -> tuple[SealedEntry, ...]:
        lines = select(EntryRow).where(EntryRow.chain == chain).order_by(EntryRow.sequence)
        if self.day is not None:
            lines = lines.where(EntryRow.at <= end_of(self.day))
        with self._transactions.read() as session:
            return entries_for_reader(session, visible_to, session.scalars(lines))

    def grounds_passed(self, chains: Collection[str]) -> dict[str, str]:
        """Return the last ground on which each of these nominations passed appraisal, if recorded."""
        ground = EntryRow.facts["verdict_ground"].as_string()
        judged = select(EntryRow.chain, ground).where(
            EntryRow.chain.in_(chains), ground.is_not(None)
        )
        return dict(self._list_rows(judged.order_by(EntryRow.chain, EntryRow.sequence)))

    def receipt(self, chain: str, key: str) -> Receipt | None:
        """Find the receipt of the act with this idempotency key."""
        for sequence, previous_hash, hash_, *entry in self._fetch(_RECEIPT, chain=chain, key=key):
            return receipt_of(SealedEntry(sequence, previous_hash, hash_, Entry(*entry)))
        return None

    def receipt_anywhere(self, account_id: str, key: str, asked: str) -> Receipt | None:
        """Find the receipt of a user's act on any case, by key and by the request's hash."""
        theirs = select(EntryRow).where(EntryRow.account_id == account_id, EntryRow.key == key)
        found = [receipt_of(chained_entry_from_row(row)) for row in self._list(theirs)]
        return next((one for one in found if one.asked == asked), None)

    def has_act(self, account_id: str, key: str) -> bool:
        """Return whether the account has done an act with this key, on any case."""
        found = select(EntryRow.id).filter_by(account_id=account_id, key=key).limit(1)
        return self._find(found) is not None

    def chains(self) -> int:
        """Count the chains in the audit log."""
        return self._find(select(func.count()).select_from(ChainRow)) or 0

    def broken_links(
        self, documents: DocumentStore | None = None, tell: Callable[[int], object] = int
    ) -> Iterator[BrokenLink]:
        """Verify every audit chain, and yield the first broken link of each.

        With ``documents``, each file that a chain refers to is verified too. The callback
        periodically receives the number of chains verified so far.
        """
        with self._transactions.read() as session:
            yield from audit_verification.broken_links(session, documents, tell)


def entries_for_reader(
    session: Session, visibility: Visibility, rows: Iterable[EntryRow]
) -> tuple[SealedEntry, ...]:
    """Convert rows to audit entries, redacted for this reader, with causes and signers.

    Entries by the process on a nomination get the person behind them, and signatures their signer.
    That takes one more query, however many entries there are.
    """
    entries = _show_entries(session, visibility, tuple(rows))
    bodies = {body for one in entries if (body := find_body_chain(one.entry))}
    bodies |= {one.entry.chain for one in entries if one.entry.tag in SIGNATURE_TAGS}
    if not bodies:
        return entries
    of_sitting = func.substr(EntryRow.chain, len("sitting:") + 1) == SittingRow.id
    query = (
        select(EntryRow, SittingRow.state, SIGNER_ID)
        .outerjoin(SittingRow, and_(EntryRow.tag.in_(COUNTED), of_sitting))
        .where(EntryRow.chain.in_(bodies), EntryRow.tag.in_(BODY_TAGS_TO_LOAD))
        .where(*([] if visibility.everything else [_within(visibility, issued=True)]))
        .order_by(EntryRow.chain, EntryRow.sequence)
    )
    logs: defaultdict[str, list[Entry]] = defaultdict(list)
    chairing: dict[str, tuple[Seat, ...]] = {}
    signers: defaultdict[str, str] = defaultdict(str)
    for row, held, signer_id in session.execute(query):
        signers[row.chain] = signer_id or signers[row.chain]
        logs[row.chain].append(chained_entry_from_row(row).entry)
        if held is not None:
            chairing[row.chain] = held.chairing

    def with_cause(one: SealedEntry) -> SealedEntry:
        entry, body = one.entry, find_body_chain(one.entry)
        if entry.tag in SIGNATURE_TAGS:
            signature = read_signature(entry, logs[entry.chain], signers[entry.chain])
            return replace(one, signature=signature)
        if not body:
            return one
        return replace(
            one,
            caused_by=find_entry_cause(entry, logs[body], chairing.get(body, ()), signers[body]),
            signature=find_causing_signature(entry, logs[body], signers[body]),
        )

    return tuple(map(with_cause, entries))


def _show_entries(
    session: Session, visibility: Visibility, rows: Sequence[EntryRow]
) -> tuple[SealedEntry, ...]:
    """Return the entries with what this reader may not know redacted."""
    foreign = _find_foreign_decisions(session, visibility, rows)

    def show(row: EntryRow) -> SealedEntry:
        sealed = chained_entry_from_row(row)
        if row.chain in foreign:
            return redact_decision_entry(sealed)
        if row.noun != "nomination" or visibility.everything:
            return sealed
        if row.unit_id not in visibility.unit_ids:
            return redact_nomination_entry(sealed)
        return sealed if visibility.is_central else redact_entry_for_unit(sealed)

    return tuple(map(show, rows))


def _find_foreign_decisions(
    session: Session, visibility: Visibility, rows: Iterable[EntryRow]
) -> set[str]:
    """Find the decision chains among these entries that are not of the reader's provinces."""
    chains = {row.chain for row in rows if row.noun == "decision" and not visibility.everything}
    if not (chains and visibility.province_ids):
        return chains
    own = select(DecisionRow.id).where(
        DecisionRow.id.in_([chain.removeprefix("decision:") for chain in chains]),
        DecisionRow.province_id.in_(visibility.province_ids),
    )
    return chains - {f"decision:{one}" for one in session.scalars(own)}


_TO_BRING = type_coerce(EntryRow.facts, JSON)["to_bring"].as_string()


def audit_filter_conditions(wanted: HistoryFilter) -> list[ColumnElement[bool]]:
    """Build the conditions of an audit log filter, including the reader's visibility."""
    equal = {
        EntryRow.chain: wanted.chain,
        EntryRow.noun: wanted.noun,
        EntryRow.unit_id: wanted.unit_id,
        EntryRow.bloc_id: wanted.bloc_id,
        EntryRow.award_id: wanted.award_id,
        EntryRow.stage_to: wanted.stage,
        EntryRow.account_id: wanted.account_id,
        EntryRow.tag: wanted.tag,
        EntryRow.role: wanted.role,
    }
    wheres: list[ColumnElement[bool]] = [
        column == value for column, value in equal.items() if value
    ]
    if wanted.tags:
        wheres.append(EntryRow.tag.in_(wanted.tags))
    if wanted.to_bring:
        listed = literal(", ") + _TO_BRING + literal(", ")
        wheres.append(listed.contains(f", {wanted.to_bring}, ", autoescape=True))
        wheres.append(_is_fully_visible(wanted.visible_to or EVERYTHING))
    if wanted.for_another:
        wheres.append(literal_column(FOR_ANOTHER))
    is_about_cases = bool(wanted.cases_of or wanted.honoured)
    if is_about_cases:
        wheres.extend(_on_cases(wanted))
    if wanted.signatures or wanted.signer_id:
        wheres.extend(_signature_conditions(wanted))
    else:
        wheres.extend([EntryRow.at >= wanted.since] if wanted.since else [])
        wheres.extend([EntryRow.at < wanted.before] if wanted.before else [])
    visibility = wanted.visible_to
    if visibility is not None and not visibility.everything:
        wheres.append(_within(visibility, issued=is_about_cases))
    return wheres


def _signature_conditions(wanted: HistoryFilter) -> list[ColumnElement[bool]]:
    wheres = [is_current_signature(), *signed_between(wanted.since, wanted.before)]
    if wanted.signer_id:
        people = (SIGNER_ID, EntryRow.on_behalf_of) if wanted.for_another else (SIGNER_ID,)
        wheres.append(or_(*(one == wanted.signer_id for one in people)))
    return wheres


def _is_fully_visible(visibility: Visibility) -> ColumnElement[bool]:
    """Build the condition for entries of which the reader sees more than the outline."""
    return true() if visibility.everything else EntryRow.unit_id.in_(visibility.unit_ids)


def _within(visibility: Visibility, *, issued: bool) -> ColumnElement[bool]:
    """Build the condition for the audit entries that a reader may see.

    With ``issued``, those of issued decisions count too: every account may see them.
    """
    decisions = select(literal("decision:").concat(DecisionRow.id)).where(
        DecisionRow.stage == DecisionStage.ISSUED
    )
    return or_(
        EntryRow.unit_id.in_(visibility.unit_ids),
        *([_in_rounds(visibility.round_ids)] if visibility.round_ids else []),
        *([_at_centre(visibility)] if visibility.province_ids else []),
        *([EntryRow.chain.in_(decisions)] if issued else []),
    )


def _in_rounds(round_ids: Collection[str]) -> ColumnElement[bool]:
    """Build the condition for the entries of these rounds, and of their blocs' own chains.

    The ids of a round's cases and ballots begin with its year.
    """
    years = [year_and_bloc(one) for one in round_ids]
    year = cast(func.substr(EntryRow.chain, func.length(EntryRow.noun) + 2, 4), Text)
    named = tuple_(year, EntryRow.bloc_id).in_([(str(year), bloc_id) for year, bloc_id in years])
    return and_(
        EntryRow.bloc_id.in_({bloc_id for _, bloc_id in years}),
        or_(EntryRow.noun == "bloc", named),
    )


def _at_centre(visibility: Visibility) -> ColumnElement[bool]:
    """Build the condition for the provincial-level and bloc entries of the reader's provinces."""
    return or_(
        EntryRow.bloc_id.in_(blocs_of(visibility)), EntryRow.chain.in_(_of_centre(visibility))
    )


def _of_centre(visibility: Visibility) -> CompoundSelect[tuple[str]]:
    """Select the chains of the reader's provinces that belong to no unit or bloc."""
    owned: Mapping[str, Any] = {
        "sitting": SittingRow,
        "decision": DecisionRow,
        "assignment": AssignmentRow,
        "movement": MovementRow,
        "exemplar": ExemplarRow,
        "subscription": SubscriptionRow,
    }
    line = aliased(EntryRow)
    entered = line.noun == "account", line.scope_id.in_(visibility.province_ids)
    chains = [
        select(literal(f"{noun}:").concat(row.id)).where(
            row.province_id.in_(visibility.province_ids)
        )
        for noun, row in owned.items()
    ]
    bound = select(literal("certificate:").concat(CertificateRow.fingerprint))
    council = select(literal("ballot:").concat(BallotRow.id)).join(
        SittingRow, BallotRow.owner == literal("sitting:").concat(SittingRow.id)
    )
    return union(
        *chains,
        bound.where(CertificateRow.province_id.in_(visibility.province_ids)),
        council.where(SittingRow.province_id.in_(visibility.province_ids)),
        select(literal("province:").concat(ProvinceRow.id)).where(
            ProvinceRow.id.in_(visibility.province_ids)
        ),
        select(literal("account:").concat(accounts_of(visibility).subquery().c.account_id)),
        select(line.chain).where(*entered),
    )


def _on_cases(wanted: HistoryFilter) -> list[ColumnElement[bool]]:
    """Build the conditions for entries on a unit's or person's cases and their lists.

    Entries that concern other units are left out.
    """
    unit_id, year = wanted.cases_of or ("", 0)
    equal = (
        (NominationRow.unit_id, unit_id),
        (NominationRow.year, year),
        (NominationRow.honoured_name, wanted.honoured),
    )
    cases = [column == value for column, value in equal if value]
    of_unit = EntryRow.unit_id == unit_id
    if wanted.honoured:
        cases += visible_rows(wanted.visible_to or EVERYTHING)
        of_unit = EntryRow.unit_id.in_(select(NominationRow.unit_id).where(*cases))
    on = {
        "nomination": NominationRow.id,
        "round": NominationRow.round_id,
        "sitting": NominationRow.sitting_id,
        "decision": NominationRow.decision_id,
    }
    chains = union(
        *(select(literal(f"{noun}:").concat(column)).where(*cases) for noun, column in on.items())
    )
    return [
        EntryRow.chain.in_(chains),
        or_(of_unit, EntryRow.unit_id.is_(None)),
    ]
