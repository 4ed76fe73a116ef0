"""Finds a year's exceptions in the audit log and the cases."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import Enum, auto
from typing import Any

from sqlalchemy import ColumnElement, and_, literal, or_, select, true
from sqlalchemy.orm import Session

from suyton.adapters.features.reports.case_names import read_case_names
from suyton.adapters.features.reports.lateness import SearchScope, find_late_dossiers, find_missed_deadlines
from suyton.adapters.persistence.audit.log import chained_entry_from_row
from suyton.adapters.persistence.cases.allowances import AllowanceReader
from suyton.adapters.persistence.history.queries import (
    HistoryFilter,
    build_audit_filter_conditions,
    build_entries_for_reader,
)
from suyton.adapters.persistence.maintenance.actor_checks import find_parent_acts
from suyton.adapters.persistence.queries.nomination_queries import Visibility
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.adapters.persistence.transactions import (
    Page,
    Queries,
    SortColumn,
    Transactions,
    decode_cursor,
    encode_cursor,
)
from suyton.domain.audit import INHERITED_FROM_FACT, SealedEntry
from suyton.domain.audit_exceptions import (
    DECLARED_DEPARTURES,
    EXCEPTION_RULES,
    AuditException,
    ExceptionSource,
    list_tags_of_kind,
)
from suyton.domain.calendar import HANOI
from suyton.domain.departures import Departure, ExceptionKind
from suyton.domain.undo_links import LINKED_TAGS, UNDO_RULES, UndoLinks

_NEVER = datetime(9000, 1, 1, tzinfo=HANOI)


class ExceptionPeriod(Enum):
    CALENDAR_YEAR = auto()
    """Exceptions dated in the year. Allowances are selected by award year."""
    AWARD_YEAR = auto()
    """Exceptions of the year's cases. An exception that belongs to no case is selected by its date."""
    LAST_TWELVE_MONTHS = auto()


@dataclass(frozen=True)
class ExceptionFilter:
    """A period, as it is known at ``now``."""

    year: int
    now: datetime
    visible_to: Visibility
    unit_id: str = ""
    """Only this unit's nominations, and their rounds, sittings and decisions."""
    period: ExceptionPeriod = ExceptionPeriod.CALENDAR_YEAR

    def compute_time_range(self) -> tuple[datetime, datetime]:
        if self.period is ExceptionPeriod.LAST_TWELVE_MONTHS:
            return self.now - timedelta(days=366), _NEVER
        if self.period is ExceptionPeriod.AWARD_YEAR:  # a school year begins in the year before
            return datetime(self.year - 1, 1, 1, tzinfo=HANOI), _NEVER
        return datetime(self.year, 1, 1, tzinfo=HANOI), datetime(self.year + 1, 1, 1, tzinfo=HANOI)

    @property
    def allowance_years(self) -> range:
        first = self.year - 1 if self.period is ExceptionPeriod.LAST_TWELVE_MONTHS else self.year
        return range(first, self.year + 1)


@dataclass(frozen=True)
class _Match:
    """An exception whose audit entry, if it has one, is not loaded yet."""

    outline: AuditException
    entry_id: int = 0

    @property
    def sort_key(self) -> tuple[datetime, int, str]:
        one = self.outline
        return one.at, self.entry_id, f"{one.kind} {one.source} {one.chain}"


_CURSOR_COLUMNS = (SortColumn(EntryRow.at, datetime), SortColumn(EntryRow.id, int), SortColumn(EntryRow.chain, str))


class YearExceptions(Queries):
    """One year's exceptions, newest first. Audit entries are loaded a page at a time."""

    def __init__(self, transactions: Transactions, visibility: Visibility, matches: Iterable[_Match]) -> None:
        super().__init__(transactions)
        self._visibility = visibility
        self._matches = sorted(matches, key=lambda one: one.sort_key, reverse=True)

    def count_by_kind(self) -> dict[ExceptionKind, int]:
        counts = Counter(one.outline.kind for one in self._matches)
        return {kind: counts[kind] for kind in ExceptionKind}

    def load_page(self, kind: ExceptionKind | None, cursor: str = "", limit: int = 50) -> Page[AuditException]:
        """Load the exceptions after ``cursor``; raise CursorInvalid if it is not one of this list."""
        after = decode_cursor(cursor, _CURSOR_COLUMNS) if cursor else None
        rest = [
            one for one in self._matches if kind in {None, one.outline.kind} and (after is None or one.sort_key < after)
        ]
        page = rest[:limit]
        with self._transactions.open_read_session() as session:
            rows = session.scalars(select(EntryRow).where(EntryRow.id.in_({one.entry_id for one in page}))).all()
            readable = build_entries_for_reader(session, self._visibility, rows)
            entries = {row.id: entry for row, entry in zip(rows, readable, strict=True)}
            links = _read_undo_links(session, {row.chain for row in rows})
            items = [
                _add_entry(one.outline, entries[one.entry_id], links) if one.entry_id else one.outline for one in page
            ]
            named = _add_names(session, items)
        return Page(named, encode_cursor(page[-1].sort_key) if len(rest) > limit else "")


class ExceptionQueries(Queries):
    def find_procedure_departures(self, filters: ExceptionFilter, kinds: Iterable[ExceptionKind]) -> YearExceptions:
        since, before = filters.compute_time_range()
        cases = HistoryFilter(
            visible_to=filters.visible_to,
            cases_of=(filters.unit_id, 0) if filters.unit_id else None,
            award_year=filters.year if filters.period is ExceptionPeriod.AWARD_YEAR else 0,
        )
        readable = build_audit_filter_conditions(cases)
        if filters.unit_id:  # the filter for a unit's cases lets in every province's issued decisions
            readable += build_audit_filter_conditions(HistoryFilter(visible_to=filters.visible_to))

        def match_chain(column: Any) -> ColumnElement[bool]:
            return select(EntryRow.id).where(EntryRow.chain == column, *readable).exists() if readable else true()

        scope, matches = SearchScope(since, before, filters.now, match_chain, filters.allowance_years), list[_Match]()
        with self._transactions.open_read_session() as session:
            for kind in kinds:
                rule = EXCEPTION_RULES[kind]
                matches += _find_entries(session, kind, [EntryRow.at >= since, EntryRow.at < before, *readable])
                matches += (_Match(one) for source in rule.case_sources for one in _FINDERS[source](session, scope))
        return YearExceptions(self._transactions, filters.visible_to, matches)

    def find_undo_links(self, entries: Iterable[SealedEntry]) -> UndoLinks:
        """Find what these entries undid and what undid them, anywhere in their chains."""
        with self._transactions.open_read_session() as session:
            return _read_undo_links(session, {one.entry.chain for one in entries if one.entry.tag in LINKED_TAGS})


def _find_entries(session: Session, kind: ExceptionKind, where: Sequence[ColumnElement[bool]]) -> Iterator[_Match]:
    tags = list_tags_of_kind(kind)
    matching: list[ColumnElement[bool]] = [EntryRow.tag.in_(tags)] if tags else []
    matching += (EntryRow.facts[fact].as_string() != "" for fact in EXCEPTION_RULES[kind].facts)
    matching += (
        _match_departure(tag, one)
        for tag, one in DECLARED_DEPARTURES
        if one.kind is kind and tag not in tags and not one.is_listed_with_case
    )
    query = select(EntryRow.id, EntryRow.at, EntryRow.chain).where(*where)
    for entry_id, at, chain in session.execute(query.where(or_(*matching))) if matching else ():
        yield _Match(AuditException(kind, ExceptionSource.AUDIT_ENTRY, at, chain), entry_id)
    if kind is ExceptionKind.BY_PARENT:
        yield from _find_unmarked_parent_acts(session, where)


def _match_departure(tag: str, departure: Departure) -> ColumnElement[bool]:
    conditions = [EntryRow.tag == tag]
    if departure.fact:
        conditions.append(EntryRow.facts[departure.fact].as_string().in_(departure.values))
    if departure.stages:
        conditions.append(EntryRow.stage_from.in_(departure.stages))
    return and_(*conditions)


def _find_unmarked_parent_acts(session: Session, where: Sequence[ColumnElement[bool]]) -> Iterator[_Match]:
    """Find the parents' acts whose entries do not say so: those of version 1.1, and of destroyed dossiers."""
    for one in find_parent_acts(session, EntryRow.facts[INHERITED_FROM_FACT].as_string().is_(None), *where):
        details = {INHERITED_FROM_FACT: one.parent_id}
        outline = AuditException(ExceptionKind.BY_PARENT, ExceptionSource.AUDIT_ENTRY, one.act.at, one.act.chain)
        yield _Match(replace(outline, details=details), one.act.id)


def _find_excesses(session: Session, scope: SearchScope) -> Iterator[AuditException]:
    """Yield each case that is over an allowance once, with the one that it exceeds most."""
    readable = scope.match_chain(literal("nomination:").concat(NominationRow.id))
    found = AllowanceReader(session).list_excesses(NominationRow.year.in_(scope.allowance_years), readable)
    for excess in {one.case.id: one for one in sorted(found, key=lambda one: one.use.used - one.use.size)}.values():
        case, given = excess.case, excess.case.allowance_reason
        yield AuditException(
            ExceptionKind.OVER_ALLOWANCE,
            ExceptionSource.ALLOWANCE,
            given.at if given else case.proposed_at or case.stage_since,
            case.chain,
            by=given.given_by if given else "",
            reason=given.text if given else "",
            allowance_size=excess.use.size,
            allowance_used=excess.use.used,
            allowance_per=excess.use.pool.allowance.per.value,
        )


_FINDERS = {
    ExceptionSource.LATE_DOSSIER: find_late_dossiers,
    ExceptionSource.MISSED_DEADLINE: find_missed_deadlines,
    ExceptionSource.ALLOWANCE: _find_excesses,
}


def _read_undo_links(session: Session, chains: Collection[str]) -> UndoLinks:
    with_undo = select(EntryRow.chain).where(EntryRow.chain.in_(chains), EntryRow.tag.in_(UNDO_RULES))
    query = select(EntryRow).where(EntryRow.chain.in_(with_undo.correlate(None)), EntryRow.tag.in_(LINKED_TAGS))
    return UndoLinks(map(chained_entry_from_row, session.scalars(query.order_by(EntryRow.chain, EntryRow.sequence))))


def _add_names(session: Session, items: Sequence[AuditException]) -> tuple[AuditException, ...]:
    others = (f"subject:{one.other_record_id}" for one in items if one.other_record_id)
    names = read_case_names(session, {*(one.chain for one in items), *others})
    return tuple(
        replace(one, name=names.get(one.chain, ""), other_record_name=names.get(f"subject:{one.other_record_id}", ""))
        for one in items
    )


def _add_entry(outline: AuditException, sealed: SealedEntry, links: UndoLinks) -> AuditException:
    entry, link = sealed.entry, links.get_link(sealed)
    return replace(
        outline,
        entry=sealed,
        other_record_id=entry.facts.get("earlier_record", ""),
        details={**outline.details}
        | {name: entry.facts[name] for name in EXCEPTION_RULES[outline.kind].shown_facts if entry.facts.get(name)},
        undoes=link.undoes,
        undone_by=link.undone_by,
        by=sealed.caused_by.name if sealed.caused_by else entry.account_name,
        reason=entry.reason,
    )
