"""Plans an import of earlier awards: whose record each row belongs to, and which of its facts are new."""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Protocol

from suyton.domain.errors import FactInvalid
from suyton.domain.names import is_same_name
from suyton.domain.record.fact_acts import JUDGED_FACT_STATUSES, FactStanding, RecordedFact, Subject
from suyton.domain.record.fact_copies import build_fact_key, is_same_award
from suyton.domain.record.identity import (
    MatchOutcome,
    SubjectIdentity,
    build_new_record,
    find_named_record,
    follow_joins,
    match_identity,
)
from suyton.domain.record.record import (
    FIRST_YEAR,
    Fact,
    Honour,
    Initiative,
    Rating,
    build_initiative_key,
    get_fact_year,
    get_import_file_hash,
)
from suyton.domain.rules.terms import SubjectKind

ListedFact = Honour | Rating | Initiative

MAX_CLOSED_YEARS = 20
ROWS_PER_BATCH = 1_000
"""The database rows that one transaction writes, which bounds how long other acts wait for it."""
_ROWS_PER_RECORD = 4
"""A record's own row, its audit chain, its entry, and its link to the import."""


@dataclass(frozen=True, slots=True)
class HistoryRow:
    """One row of a spreadsheet. If it is about a unit itself, `is_unit` is set and the identity has that unit's id."""

    identity: SubjectIdentity
    facts: tuple[ListedFact, ...]
    is_unit: bool = False


@dataclass(frozen=True)
class Overlap:
    """The facts and closed years of a record that this import lists, but that an earlier import has already added.

    If the earlier import is undone, these facts and years stay on the record and belong to this import.
    """

    facts: tuple[ListedFact, ...] = ()
    closed_years: tuple[int, ...] = ()


@dataclass(frozen=True)
class RecordChange:
    """What an import adds to one record, which it creates if need be."""

    subject: Subject
    honours: tuple[Honour, ...] = ()
    ratings: tuple[Rating, ...] = ()
    initiatives: tuple[Initiative, ...] = ()
    closed_years: tuple[int, ...] = ()
    namesake_id: str = ""
    """A record that may be the same person's, and from which this one is kept apart."""
    overlap: Overlap | None = None
    copies: tuple[Honour | Rating, ...] = ()
    """Listed facts that the person has from another source. They count if that fact is struck, or its record parted."""

    @property
    def facts(self) -> tuple[ListedFact, ...]:
        return (*self.honours, *self.ratings, *self.initiatives)


@dataclass
class HistoryPlan:
    changes: list[RecordChange] = field(default_factory=list)
    new_record_count: int = 0
    known_fact_count: int = 0
    """The facts that are on record already, or repeat an earlier row."""
    conflicts: list[int] = field(default_factory=list)
    """The positions of the rows whose rating differs from another one of that person and year."""
    known: list[int] = field(default_factory=list)
    """The positions of the rows that add no fact."""
    kept_apart: list[int] = field(default_factory=list)
    """The positions of the rows whose new record may be a duplicate."""


class Candidates(Protocol):
    by_id: dict[str, Subject]

    def add(self, record: Subject) -> None: ...

    def list_for(self, identity: SubjectIdentity) -> list[Subject]: ...


@dataclass(frozen=True)
class MatchedRecord:
    subject: Subject
    is_new: bool = False
    namesake_ids: tuple[str, ...] = ()
    named: Subject | None = None
    """The record that the row names, which may have been joined to `subject`. It gets the facts, and so keeps them
    if the two are parted."""


def list_complete_years(first: int | None, last: int | None, today: date) -> range:
    """List the past years that an import closes. Raises FactInvalid unless both ends or neither are given."""
    if first is None and last is None:
        return range(0)
    if last is None or not FIRST_YEAR <= last < today.year:
        raise FactInvalid(field="complete_to", given=str(last or ""), allowed=f"{FIRST_YEAR} .. {today.year - 1}")
    earliest = max(FIRST_YEAR, last - MAX_CLOSED_YEARS + 1)
    if first is None or not earliest <= first <= last:
        raise FactInvalid(field="complete_from", given=str(first or ""), allowed=f"{earliest} .. {last}")
    return range(first, last + 1)


def match_rows_to_records(
    rows: Sequence[HistoryRow], candidates: Candidates, standing_body_id: str
) -> list[MatchedRecord]:
    """Find or build each row's record. A possible namesake gets a record of its own."""
    people = dict.fromkeys(row.identity for row in rows if not row.is_unit)
    contested = _find_contested_record_ids(people, candidates)
    # The most detailed first, so that the result does not depend on the order of the rows.
    ordered = sorted(people, key=lambda identity: (not identity.staff_number, -len(identity.birth)))
    matches = {one: _match_or_build_record(one, candidates, contested, standing_body_id) for one in ordered}

    def build_unit_record(unit: SubjectIdentity) -> MatchedRecord:
        return MatchedRecord(
            Subject(
                id=unit.unit_id,
                kind=SubjectKind.COLLECTIVE,
                name=unit.name,
                unit_id=unit.unit_id,
                standing_body_id=standing_body_id,
            )
        )

    return [build_unit_record(row.identity) if row.is_unit else matches[row.identity] for row in rows]


def _find_contested_record_ids(identities: Iterable[SubjectIdentity], candidates: Candidates) -> set[str]:
    """Find the records that match rows of several people, who differ in date of birth or staff number."""
    claims: defaultdict[str, list[SubjectIdentity]] = defaultdict(list)
    for identity in identities:
        match = match_identity(identity, candidates.list_for(identity))
        if match.outcome is MatchOutcome.SAME:
            claims[match.records[0].id].append(identity)

    def are_several_people(claimants: Sequence[SubjectIdentity]) -> bool:
        longest = max((one.birth for one in claimants), key=len)
        numbers = {one.staff_number.casefold() for one in claimants} - {""}
        return len(numbers) > 1 or not all(longest.startswith(one.birth) for one in claimants)

    return {record_id for record_id, claimants in claims.items() if are_several_people(claimants)}


def _match_or_build_record(
    identity: SubjectIdentity, candidates: Candidates, contested: Collection[str], standing_body_id: str
) -> MatchedRecord:
    records = candidates.list_for(identity)
    match = match_identity(identity, records)
    if match.outcome is MatchOutcome.SAME and match.records[0].id not in contested:
        return MatchedRecord(match.records[0], named=find_named_record(identity, match.records[0], records))
    # An earlier import may have kept this very row apart, and must not be repeated.
    alike = [record for record in records if _has_exactly_these_details(record, identity)]
    if kept := next((one for one in alike if len(alike) == 1 or one.id.startswith(_KEPT_APART)), None):
        return MatchedRecord(follow_joins(kept, records), named=kept)
    record = build_new_record(identity, standing_body_id, candidates.by_id, _KEPT_APART if alike else "")
    candidates.add(record)
    return MatchedRecord(record, is_new=True, namesake_ids=tuple(one.id for one in match.records))


_KEPT_APART = "listed-"
"""Begins the id of the record for rows that fit several records equally well in every detail."""


def _has_exactly_these_details(record: Subject, identity: SubjectIdentity) -> bool:
    return (
        (record.kind, record.birth, record.staff_number) == (identity.kind, identity.birth, identity.staff_number)
        and record.unit_id == identity.unit_id
        and is_same_name(record.name, identity.name)
        and is_same_name(record.workplace, identity.workplace or "")
    )


class KnownFacts:
    """An index of one person's facts, used to skip a spreadsheet's duplicate or contradicting facts."""

    def __init__(self, recorded: Iterable[RecordedFact]) -> None:
        """Index the facts that count for eligibility, and the imported facts that do not count, such as rejected ones.

        The facts of an undone import are left out, so that they can be imported again.
        """
        self._known: defaultdict[Hashable, list[Fact]] = defaultdict(list)
        self._levels: dict[int, str] = {}
        for fact in recorded:
            if fact.standing in JUDGED_FACT_STATUSES:
                self.add(fact.content)
            elif get_import_file_hash(fact.content):  # the standing body found that row wrong
                self._known[_build_key(fact.content)].append(fact.content)

    def add(self, content: Fact) -> None:
        self._known[_build_key(content)].append(content)
        if isinstance(content, Rating):
            self._levels[content.year] = content.level

    def includes(self, content: ListedFact) -> bool:
        alike = self._known.get(_build_key(content), ())
        if isinstance(content, Honour):
            return any(isinstance(one, Honour) and is_same_award(content, one) for one in alike)
        return bool(alike)

    def contradicts(self, content: ListedFact) -> bool:
        return isinstance(content, Rating) and self._levels.get(content.year, content.level) != content.level

    def link_known_initiatives(self, row: tuple[ListedFact, ...]) -> tuple[ListedFact, ...]:
        """Add to the row's awards the ids under which the person's record already has the row's initiatives."""
        known = (one for fact in row if isinstance(fact, Initiative) for one in self._known.get(_build_key(fact), ()))
        if not (ids := {one.id for one in known if isinstance(one, Initiative)}):
            return row
        return tuple(
            replace(fact, initiatives=tuple(sorted(ids.union(fact.initiatives))))
            if isinstance(fact, Honour) and fact.initiatives
            else fact
            for fact in row
        )

    def take_new_facts(self, listed: Iterable[ListedFact]) -> Iterator[ListedFact]:
        """Yield and remember the facts that are neither known nor contradicted."""
        for content in listed:
            if not (self.includes(content) or self.contradicts(content)):
                self.add(content)
                yield content


def list_copies(
    listed: Iterable[ListedFact], record_id: str, of_person: Sequence[RecordedFact]
) -> tuple[Honour | Rating, ...]:
    """List the honours and ratings that the person already has, but that no import has added to this record yet."""
    counting = KnownFacts(fact for fact in of_person if fact.standing in JUDGED_FACT_STATUSES)
    imported = KnownFacts(
        fact for fact in of_person if fact.subject_id == record_id and get_import_file_hash(fact.content)
    )
    return tuple(
        one for one in imported.take_new_facts(filter(counting.includes, listed)) if not isinstance(one, Initiative)
    )


def _build_key(content: Fact) -> Hashable:
    """Build a fact's key. An initiative counts once in each scope, whatever its year and unit."""
    return (
        (build_initiative_key(content), content.scope) if isinstance(content, Initiative) else build_fact_key(content)
    )


def plan_history_import(
    rows: Sequence[HistoryRow],
    matches: Sequence[MatchedRecord],
    recorded: Mapping[str, Sequence[RecordedFact]],
    closed: Mapping[str, Collection[int]],
    complete_years: range,
    person_ids: Mapping[str, str],
) -> HistoryPlan:
    """Plan what the rows add to their records.

    ``recorded`` maps each record's id to the facts on all records of that person. ``person_ids`` maps the records
    of one person, such as those before and after a move, to one id.
    """
    plan = HistoryPlan()
    added_by_person: defaultdict[str, KnownFacts] = defaultdict(lambda: KnownFacts(()))
    positions: defaultdict[str, list[int]] = defaultdict(list)
    for position, match in enumerate(matches):
        positions[match.subject.id].append(position)
    for subject_id, own in positions.items():
        match = max((matches[position] for position in own), key=lambda one: one.is_new)
        # An award of this service is on record already, whichever of the namesakes it went to.
        granted = (
            fact for id_ in match.namesake_ids for fact in recorded.get(id_, ()) if _is_granted_in_this_service(fact)
        )
        known = KnownFacts((*recorded.get(subject_id, ()), *granted))
        added = added_by_person[person_ids.get(subject_id, subject_id)]
        new_by_record: defaultdict[Subject, list[ListedFact]] = defaultdict(list)
        imported = KnownFacts(fact for fact in recorded.get(subject_id, ()) if _is_imported_and_confirmed(fact))
        listed: defaultdict[Subject, list[ListedFact]] = defaultdict(list)
        for position in own:
            facts = added.link_known_initiatives(known.link_known_initiatives(rows[position].facts))
            record = matches[position].named or match.subject
            listed[record] += facts
            if any((known.contradicts(fact) or added.contradicts(fact)) and not known.includes(fact) for fact in facts):
                plan.conflicts.append(position)
            new = list(known.take_new_facts(facts))
            for fact in new:
                added.add(fact)
            new_by_record[record] += new
            plan.known_fact_count += len(facts) - len(new)
            if not new:
                plan.known.append(position)
            elif match.namesake_ids:
                plan.kept_apart.append(position)
        for record, new in new_by_record.items():
            years = tuple(year for year in complete_years if year not in closed.get(record.id, ()))
            closed_before = tuple(year for year in complete_years if year not in years)
            repeated = tuple(filter(imported.includes, listed[record]))
            overlap = Overlap(repeated, closed_before) if repeated or closed_before else None
            copies = list_copies(listed[record], record.id, recorded.get(subject_id, ()))
            if new or overlap or copies or (years and not match.is_new):
                plan.new_record_count += match.is_new
                named = replace(match, subject=record)
                change = _build_record_change(named, sorted(new, key=get_fact_year), years)
                plan.changes.append(replace(change, overlap=overlap, copies=copies))
    return plan


def _is_imported_and_confirmed(fact: RecordedFact) -> bool:
    return fact.standing is FactStanding.CONFIRMED and bool(get_import_file_hash(fact.content))


def _is_granted_in_this_service(fact: RecordedFact) -> bool:
    return fact.standing in {FactStanding.DECIDED, FactStanding.ANNULLED}


def _build_record_change(match: MatchedRecord, facts: Sequence[ListedFact], years: tuple[int, ...]) -> RecordChange:
    return RecordChange(
        subject=match.subject,
        honours=tuple(fact for fact in facts if isinstance(fact, Honour)),
        ratings=tuple(fact for fact in facts if isinstance(fact, Rating)),
        initiatives=tuple(fact for fact in facts if isinstance(fact, Initiative)),
        closed_years=years,
        namesake_id=next(iter(match.namesake_ids), ""),
    )


def find_complete_years(changes: Iterable[RecordChange]) -> range:
    """Return the range of years that an import declares complete. The changes of any one batch are enough."""
    years = {
        year for one in changes for year in (*one.closed_years, *(one.overlap.closed_years if one.overlap else ()))
    }
    return range(min(years), max(years) + 1) if years else range(0)


def split_into_batches(changes: Iterable[RecordChange]) -> Iterator[list[RecordChange]]:
    """Split the changes into batches of about `ROWS_PER_BATCH` database rows. A record is never split."""
    batch = list[RecordChange]()
    size = 0
    for change in changes:
        batch.append(change)
        size += _ROWS_PER_RECORD + len(change.facts) + len(change.copies) + len(change.closed_years)
        if size >= ROWS_PER_BATCH:
            yield batch
            batch = []
            size = 0
    if batch:
        yield batch
