"""Read-only queries on units, bodies, cases, tasks and the audit log."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from copy import copy
from dataclasses import dataclass, fields, replace
from datetime import date, datetime
from typing import Any, TypeVar

from sqlalchemy import (
    JSON,
    ColumnElement,
    CompoundSelect,
    Select,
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
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session, aliased

from suyton.adapters.persistence import audit_verification
from suyton.adapters.persistence.as_of import CASES, chain_of, past_state_query, state_on
from suyton.adapters.persistence.audit_log import (
    chained_entry_from_row,
    insert_if_absent,
    receipt_of,
)
from suyton.adapters.persistence.mapping import (
    ballot_from,
    fact_from,
    from_row,
    list_columns,
    turnout_from,
)
from suyton.adapters.persistence.nomination_queries import (
    EVERYTHING,
    CaseLists,
    Visibility,
    accounts_of,
    blocs_of,
    visible_rows,
)
from suyton.adapters.persistence.placing import count_unplaced, find_progress
from suyton.adapters.persistence.score_keeping import sheets_of
from suyton.adapters.persistence.search import Search
from suyton.adapters.persistence.signatures import SIGNER_ID, is_current_signature, signed_between
from suyton.adapters.persistence.signing import Series, next_number, paid_by_other_titles
from suyton.adapters.persistence.signing_modes import find_past_ways
from suyton.adapters.persistence.statistics import Statistics
from suyton.adapters.persistence.tables.audit_log import FOR_ANOTHER, ChainRow, EntryRow
from suyton.adapters.persistence.tables.ballots import BallotRow
from suyton.adapters.persistence.tables.bodies import (
    AssignmentRow,
    BlocMemberRow,
    BlocRow,
    BlocYearRow,
    CouncilRow,
    ExemplarRow,
    MovementRow,
    ProvinceRow,
    UnitRow,
)
from suyton.adapters.persistence.tables.cases import (
    CaseRow,
    CaseSnapshotRow,
    DecisionFileRow,
    DecisionRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.adapters.persistence.tables.signing import CertificateRow
from suyton.adapters.persistence.tables.subscriptions import SubscriptionRow
from suyton.adapters.persistence.tasks import Tasks
from suyton.adapters.persistence.todos import Todos
from suyton.adapters.persistence.transactions import Page, SortColumn, fetch_page
from suyton.adapters.persistence.unit_histories import histories
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.audit import BrokenLink, Entry, Receipt, SealedEntry
from suyton.domain.ballot.ballot import Ballot, BallotStage, Tally, Turnout
from suyton.domain.ballot.published import CAST_TAG
from suyton.domain.calendar import HANOI, end_of
from suyton.domain.decision import decision
from suyton.domain.decision.decision import Decision, DecisionKind, DecisionStage, format_number
from suyton.domain.decision.issue import PaperStage, papers_of
from suyton.domain.decision.outline import redact_decision, redact_decision_entry
from suyton.domain.decision.signatures import SIGNATURE_TAGS, read_signature
from suyton.domain.errors import Unknown
from suyton.domain.exemplar.exemplar import Exemplar
from suyton.domain.names import is_same_name
from suyton.domain.nomination import tasks as nomination_tasks
from suyton.domain.nomination.appraisal import RELEASING_STAGES
from suyton.domain.nomination.candidature import Achievement
from suyton.domain.nomination.causes import (
    BODY_TAGS_TO_LOAD,
    COUNTED,
    find_body_chain,
    find_causing_signature,
    find_entry_cause,
)
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.outline import redact_entry_for_unit, redact_nomination_entry
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.placing import PlacingProgress
from suyton.domain.record.record import Honour
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import BlocRound, round_id, year_and_bloc
from suyton.domain.round.score_table import ScoreSheet
from suyton.domain.rules.terms import CommendationKind, SubjectKind
from suyton.domain.sitting import sitting
from suyton.domain.sitting.state import Sitting
from suyton.domain.task import Task
from suyton.domain.units.changes import FOUNDED
from suyton.domain.units.organisation import (
    Bloc,
    BlocYear,
    Council,
    Province,
    Seat,
    Unit,
    UnitHistories,
    carrying,
)
from suyton.ports import DocumentStore


@dataclass(frozen=True)
class DecisionFilter:
    """Empty fields do not filter; ``year`` is that of the drafting, in Hanoi."""

    award_id: str = ""
    stage: DecisionStage | None = None
    year: int = 0
    visible_to: Visibility | None = None
    dated_in: int = 0
    """The year of the decision's own date."""


@dataclass(frozen=True)
class DecisionLine:
    """A decision as one row of a list."""

    id: str
    kind: DecisionKind
    award_id: str
    honoured_name: str
    names: int
    number: str
    signer_name: str
    stage: DecisionStage
    stage_since: datetime
    due_at: datetime | None
    dated_on: date | None
    total_vnd: int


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


@dataclass(frozen=True)
class BallotView:
    """The visible part of a ballot: who has yet to vote while open, and the tally once counted."""

    ballot: Ballot
    stage: BallotStage
    turnout: Turnout
    tally: Tally | None


def record_decision_files(session: Session, decision: Decision) -> None:
    """Record the hashes of a decision's files. Those of earlier renderings stay recorded."""
    session.flush()
    for stage, file in papers_of(decision).items():
        if file is not None:
            insert_if_absent(
                session, DecisionFileRow, sha256=file.sha256, decision_id=decision.id, stage=stage
            )


_NEWEST = (
    SortColumn(DecisionRow.published_at, datetime, falls=True),
    SortColumn(DecisionRow.id, str),
)


FoundT = TypeVar("FoundT")


def require_found(found: FoundT | None, noun: str, subject_id: str) -> FoundT:
    """Return the value, or raise Unknown if it is None."""
    if found is None:
        raise Unknown(noun=noun, id=subject_id)
    return found


StoredCase = Nomination | BlocRound | Sitting | Decision

# Built once: nearly every request runs these, and building one costs more than running it.
_PROVINCES = select(*list_columns(Province, ProvinceRow)).order_by(ProvinceRow.id)
_STATES: dict[type[CaseRow], Select[Any]] = {
    row: select(row.state).where(row.id == bindparam("id"))
    for row in (NominationRow, RoundRow, SittingRow, DecisionRow)
}
_RECEIPT = select(
    EntryRow.sequence, EntryRow.previous_hash, EntryRow.hash, *list_columns(Entry, EntryRow)
).where(EntryRow.chain == bindparam("chain"), EntryRow.key == bindparam("key"))
_YEARS_IN_BLOCS = (
    select(BlocMemberRow.bloc_id, BlocMemberRow.year)
    .where(
        BlocMemberRow.unit_id.in_(bindparam("units", expanding=True))
        | BlocMemberRow.bloc_id.in_(bindparam("blocs", expanding=True))
    )
    .distinct()
)


def read_provinces(session: Session) -> dict[str, Province]:
    """Read all present and former provinces, by id."""
    return {row.id: Province(*row) for row in session.execute(_PROVINCES)}


def province_of(session: Session, province_id: str, day: date = date.max) -> Province | None:
    """Return the province with this id, or its successor by ``day``.

    An empty or unknown id means the first province.
    """
    every = read_provinces(session)
    known_as = province_id if province_id in every else min(every, default="")
    return carrying(every, known_as, day) if every else None


def current_province_id(every: Mapping[str, Province], province_id: str) -> str:
    """Return the id of a province or its successor. An unknown id means the first province."""
    return carrying(every, province_id if province_id in every else min(every)).id


def units_under(
    session: Session,
    every: Mapping[str, Province],
    province_id: str,
    row: type[UnitRow | BlocRow] = UnitRow,
) -> list[str]:
    """List the ids of a current province's units, or blocs, ended ones included."""
    units = session.execute(select(row.id, row.province_id).order_by(row.id))
    return [unit_id for unit_id, home in units if current_province_id(every, home) == province_id]


_ROUNDS = (SortColumn(RoundRow.year, int, falls=True), SortColumn(RoundRow.id, str))
_SITTINGS = (
    SortColumn(SittingRow.convened_at, datetime, falls=True),
    SortColumn(SittingRow.id, str),
)
_DECISIONS = (
    SortColumn(DecisionRow.drafted_at, datetime, falls=True),
    SortColumn(DecisionRow.id, str),
)


def _past_ballot_view(row: BallotRow, entries: Sequence[Entry]) -> BallotView:
    """Build the view of a ballot on a past day from its audit entries up to then."""
    ballot, stage = ballot_from(row), BallotStage(entries[-1].stage_to)
    limits = (one.facts.get("until") or one.facts.get("closes_at") for one in entries)
    closes_at = datetime.fromisoformat([one for one in limits if one][-1])
    voted = {one.on_behalf_of for one in entries if one.tag == CAST_TAG}
    awaited = tuple(one for one in ballot.roll if one.id not in voted)
    return BallotView(
        replace(ballot, closes_at=closes_at),
        stage,
        Turnout(row.id, len(voted), len(ballot.roll), awaited),
        row.tally if stage is BallotStage.COUNTED else None,
    )


COUNTED_AT_MOST = 2000


def _show_decision(visibility: Visibility, decision: Decision) -> Decision:
    return decision if visibility.has_all_of(decision.province_id) else redact_decision(decision)


def _decision_conditions(wanted: DecisionFilter, day: date | None) -> list[ColumnElement[bool]]:
    wheres: list[ColumnElement[bool]] = []
    stage: ColumnElement[Any] = DecisionRow.stage.expression
    if day is not None:
        stage = type_coerce(state_on(DecisionRow, day)["stage"].as_string(), stage.type)
    if wanted.award_id:
        wheres.append(DecisionRow.award_id == wanted.award_id)
    if wanted.stage:
        wheres.append(stage == wanted.stage)
    if wanted.visible_to is not None:
        wheres.extend(visible_rows(wanted.visible_to, DecisionRow))
    if wanted.visible_to is not None and day is not None and not wanted.visible_to.everything:
        # Only provincial staff see, on a past day, an entry that has been annulled since.
        is_central = DecisionRow.province_id.in_(wanted.visible_to.province_ids)
        wheres.append(is_central | (DecisionRow.stage_since < end_of(day)))
    if wanted.year:
        first, after = (
            datetime(year, 1, 1, tzinfo=HANOI) for year in (wanted.year, wanted.year + 1)
        )
        wheres += [DecisionRow.drafted_at >= first, DecisionRow.drafted_at < after]
    if wanted.dated_in:
        first_day, last_day = date(wanted.dated_in, 1, 1), date(wanted.dated_in, 12, 31)
        wheres.append(DecisionRow.dated_on.between(first_day, last_day))
    return wheres


_NEWEST_FIRST = (
    SortColumn(EntryRow.at, datetime, falls=True),
    SortColumn(EntryRow.id, int, falls=True),
)
_OLDEST_FIRST = tuple(by.turned() for by in _NEWEST_FIRST)
_IN_ORDER = (SortColumn(EntryRow.sequence, int),)


class RegisterQueries(CaseLists, Tasks, Todos, Search, Statistics):
    """All read queries. None of them needs Temporal. A missing subject raises Unknown."""

    day: date | None = None
    """The past day as of whose end rounds, sittings, decisions, ballots and chains are read.

    None means now. For nominations, the filter's ``on`` sets the day.
    """

    def as_of(self, day: date | None) -> "RegisterQueries":
        """Return a copy whose queries read the state as of the end of a past day."""
        then = copy(self)
        then.day = day
        return then

    def untold(self, noun: str, visibility: Visibility) -> int:
        """Count the rounds, sittings or decisions that existed on ``day`` but have no snapshot.

        They changed after that day, and before daily snapshots were introduced.
        """
        if self.day is None:
            return 0
        row = CASES[noun]
        begun = select(EntryRow.id).where(
            EntryRow.chain == chain_of(row),
            EntryRow.sequence == 1,
            EntryRow.at <= end_of(self.day),
        )
        lacking = state_on(row, self.day).is_(None), begun.exists(), *visible_rows(visibility, row)
        return self._find(select(func.count()).select_from(row).where(*lacking)) or 0

    def first_known_day(self, chain: str) -> date | None:
        """Return the first day for which this round, sitting or decision has a snapshot."""
        first = select(func.min(CaseSnapshotRow.since)).where(CaseSnapshotRow.chain == chain)
        return self._find(first)

    def awaited(self, subject: str) -> tuple[Task, ...]:
        """List the tasks on one subject (``noun:id``)."""
        if self.day is None:
            return super().awaited(subject)
        noun, _, subject_id = subject.partition(":")
        match noun:
            case "nomination":
                return nomination_tasks.awaited_tasks(self.nomination_on(subject_id, self.day))
            case "round":
                return bloc_round.awaited_tasks(self.round(subject_id))
            case "sitting":
                return sitting.awaited_tasks(self.sitting(subject_id))
            case "decision":
                state = self.decision(subject_id)
                with self._transactions.read() as session:
                    ways = find_past_ways(session, state, end_of(self.day))
                return decision.awaited_tasks(state, ways=ways)
        return ()

    def provinces(self) -> tuple[Province, ...]:
        return tuple(Province(*row) for row in self._fetch(_PROVINCES))

    def province(self, province_id: str, day: date = date.max) -> Province:
        """Return the province with this id, or its successor by ``day``."""
        with self._transactions.read() as session:
            return require_found(province_of(session, province_id, day), "province", province_id)

    def province_of(self, unit_id: str) -> Province:
        """Find the province to which a unit belongs."""
        return self.province(self.unit(unit_id).province_id)

    def open_at_centre(self, province_id: str) -> tuple[str, ...]:
        """List the province's open sittings and decisions, as ``noun:id``."""
        with self._transactions.read() as session:
            return tuple(
                f"{noun}:{found}"
                for noun, row in (("sitting", SittingRow), ("decision", DecisionRow))
                for found in session.scalars(
                    select(row.id).where(row.province_id == province_id, ~row.is_closed)
                )
            )

    def units(self) -> tuple[Unit, ...]:
        """List units with their founding names. :meth:`unit_histories` has the current names."""
        return self._list_as(Unit, select(UnitRow).order_by(UnitRow.id))

    def unit(self, unit_id: str) -> Unit:
        with self._transactions.read() as session:
            row = require_found(session.get(UnitRow, unit_id), "unit", unit_id)
            return from_row(row, Unit)

    def blocs(self) -> tuple[Bloc, ...]:
        return self._list_as(Bloc, select(BlocRow).order_by(BlocRow.id))

    def bloc(self, bloc_id: str) -> Bloc:
        with self._transactions.read() as session:
            row = require_found(session.get(BlocRow, bloc_id), "bloc", bloc_id)
            return from_row(row, Bloc)

    def bloc_year(self, bloc_id: str, year: int) -> BlocYear:
        with self._transactions.read() as session:
            row = session.get(BlocYearRow, (bloc_id, year))
            found = require_found(row, "bloc_year", f"{bloc_id}/{year}")
            return from_row(found, BlocYear)

    def bloc_years(self, bloc_id: str) -> tuple[BlocYear, ...]:
        years = select(BlocYearRow).where(BlocYearRow.bloc_id == bloc_id)
        return self._list_as(BlocYear, years.order_by(BlocYearRow.year.desc()))

    def rounds_of(self, unit_ids: Collection[str], bloc_ids: Collection[str] = ()) -> set[str]:
        """Return the round ids of these blocs, and of the years in which these units are members.

        Rounds that have not begun are included.
        """
        found = self._fetch(_YEARS_IN_BLOCS, units=[*unit_ids], blocs=[*bloc_ids])
        return {round_id(bloc_id, year) for bloc_id, year in found}

    def units_of(self, province_ids: Collection[str]) -> set[str]:
        """Return the ids of all units of these provinces, ended ones included."""
        units = select(UnitRow.id).where(UnitRow.province_id.in_(province_ids))
        return set(self._list(units))

    def list_administered_units(self, province_id: str) -> list[str]:
        """List the unit ids of a current province and those merged into it, ended units included."""
        with self._transactions.read() as session:
            return units_under(session, read_provinces(session), province_id)

    def list_administered_blocs(self, province_id: str) -> list[str]:
        """List the bloc ids of a current province and those merged into it."""
        with self._transactions.read() as session:
            return units_under(session, read_provinces(session), province_id, BlocRow)

    def is_of_centre(self, visibility: Visibility, chain: str) -> bool:
        """Return whether the reader may see a chain that belongs to no unit or bloc."""
        if visibility.everything or not visibility.province_ids:
            return visibility.everything
        return bool(self._find(select(literal(chain).in_(_of_centre(visibility)))))

    def visibility_of_centre(self, province_id: str) -> Visibility:
        """Return the visibility of this province's provincial staff."""
        if len(self.provinces()) == 1:
            return EVERYTHING
        units = tuple(sorted(self.units_of([province_id])))
        return Visibility(everything=False, unit_ids=units, province_ids=(province_id,))

    def council(self, council_id: str) -> Council:
        with self._transactions.read() as session:
            row = require_found(session.get(CouncilRow, council_id), "council", council_id)
            return from_row(row, Council)

    def unit_histories(self) -> UnitHistories:
        """Return all units with their later names and endings.

        As of a past day, units founded since are left out.
        """
        with self._transactions.read() as session:
            every = histories(session)
            if self.day is None:
                return every
            founded = select(EntryRow.chain).where(
                EntryRow.tag == FOUNDED, EntryRow.at > end_of(self.day)
            )
            since = {chain.partition(":")[2] for chain in session.scalars(founded)}
            existing = {
                unit_id: one for unit_id, one in every.by_id.items() if unit_id not in since
            }
            return UnitHistories(existing)

    # --- cases ------------------------------------------------------------------------------------

    def case(self, chain: str) -> StoredCase:
        """Return the case with this chain name. Raises Unknown."""
        noun, _, case_id = chain.partition(":")
        find: Callable[[str], StoredCase] = getattr(self, noun)
        return find(case_id)

    def placing(self, chain: str) -> PlacingProgress:
        """Count how many nominations of a round, sitting or decision have recorded its last act."""
        with self._transactions.read() as session:
            return find_progress(session, chain)

    def count_unplaced(self, chain: str, nomination_ids: Collection[str] = ()) -> int:
        """Count what this long list, and those that these nominations wait for, have yet to place."""
        with self._transactions.read() as session:
            return count_unplaced(session, chain, nomination_ids)

    def _find_state(self, row: type[CaseRow], case_id: str, day: date | None) -> Any:
        """Find a case's current state, or its state at the end of ``day``."""
        if day is not None:
            return self._find(past_state_query(row, day).where(row.id == case_id))
        return next((state for (state,) in self._fetch(_STATES[row], id=case_id)), None)

    def nomination(self, nomination_id: str) -> Nomination:
        found: Nomination | None = self._find_state(NominationRow, nomination_id, None)
        return require_found(found, "nomination", nomination_id)

    def exemplar(self, exemplar_id: str) -> Exemplar:
        found = self._find(select(ExemplarRow.state).where(ExemplarRow.id == exemplar_id))
        return require_found(found, "exemplar", exemplar_id)

    def namesakes_of(self, case: Nomination) -> tuple[Nomination, ...]:
        """Find the newest nomination of each namesake who may be the same subject.

        For a person, these are people whom another unit ever nominated. For other subjects, they
        are the live nominations of the same year.
        """
        row, is_person = NominationRow, case.subject_kind is SubjectKind.INDIVIDUAL
        if is_person:
            wheres = [row.unit_id != case.unit_id]
        else:
            wheres = [row.year == case.year, row.stage.not_in(RELEASING_STAGES)]
        called = vietnamese_sort_key(case.honoured_name, is_person=is_person)
        alike = select(row.state).where(row.sort_name == called, *wheres)
        own, record = case.honoured_id, SubjectRow
        joined = or_(record.id == own, record.earlier_id == own)
        with self._transactions.read() as session:
            records = session.execute(select(record.id, record.earlier_id).where(joined))
            known = {own, *(id_ for pair in records for id_ in pair)}
            found = {
                one.honoured_id: one
                for one in session.scalars(alike.order_by(row.proposed_at))
                if one.honoured_id not in known
                and one.subject_kind is case.subject_kind
                and is_same_name(one.honoured_name, case.honoured_name)
            }
        return tuple(found.values())

    def achievements_of(self, unit_id: str) -> tuple[Achievement, ...]:
        """List all movements, and the achievements named by a unit's nominations and honours."""
        cases = select(NominationRow.state).where(
            NominationRow.unit_id == unit_id, NominationRow.kind != CommendationKind.MERIT
        )
        named = FactRow.content["achievement_id"].as_string() != ""
        facts = select(FactRow).join(SubjectRow, SubjectRow.id == FactRow.subject_id)
        with self._transactions.read() as session:
            honours = session.scalars(facts.where(SubjectRow.unit_id == unit_id, named))
            contents = [fact_from(one).content for one in honours]
            deeds = [
                *session.scalars(cases),
                *(one for one in contents if isinstance(one, Honour)),
            ]
            movements = session.scalars(select(MovementRow.state)).all()
        known_as = {
            one.achievement_id: Achievement(one.achievement_id, one.achievement_name)
            for one in deeds
            if one.achievement_id
        } | {one.id: Achievement(one.id, one.name, one.begins_on, one.ends_on) for one in movements}
        return tuple(known_as[one] for one in sorted(known_as))

    def open_to_objections(self, at: datetime) -> tuple[Nomination, ...]:
        """List the nominations in appraisal whose names are published for objections at ``at``."""
        until = NominationRow.state["publication"]["until"].as_string()
        query = select(NominationRow.state).where(
            NominationRow.stage == NominationStage.IN_APPRAISAL, until > at.isoformat()[:19]
        )
        return self._list(query.order_by(NominationRow.id))

    def nominations_by_id(self, ids: Iterable[str]) -> dict[str, Nomination]:
        """Find these nominations by id. Unknown ones are left out."""
        query = select(NominationRow.state).where(NominationRow.id.in_(tuple(ids)))
        return {one.id: one for one in self._list(query)}

    def round(self, round_id: str) -> BlocRound:
        found: BlocRound | None = self._find_state(RoundRow, round_id, self.day)
        return require_found(found, "round", round_id)

    def rounds(
        self,
        bloc_id: str = "",
        year: int = 0,
        cursor: str = "",
        limit: int = 50,
        visible_to: Visibility = EVERYTHING,
    ) -> Page[BlocRound]:
        """Return a page of rounds, latest year first, then by id."""
        statement = past_state_query(RoundRow, self.day).where(*visible_rows(visible_to, RoundRow))
        if bloc_id:
            statement = statement.where(RoundRow.bloc_id == bloc_id)
        if year:
            statement = statement.where(RoundRow.year == year)
        with self._transactions.read() as session:
            return fetch_page(session, statement, _ROUNDS, cursor, limit)

    def latest_rounds(self, visible_to: Visibility) -> dict[str, BlocRound]:
        """Find the latest round of each bloc that may be read, by the bloc's id."""
        seen = past_state_query(RoundRow, self.day).where(*visible_rows(visible_to, RoundRow))
        years = seen.with_only_columns(RoundRow.bloc_id, func.max(RoundRow.year))
        latest = years.group_by(RoundRow.bloc_id).correlate(None)
        query = seen.where(tuple_(RoundRow.bloc_id, RoundRow.year).in_(latest))
        return {one.bloc_id: one for one in self._list(query)}

    def rounds_by_id(self, ids: Iterable[str]) -> dict[str, BlocRound]:
        """Find these rounds by id. Unknown ones are left out."""
        query = past_state_query(RoundRow, self.day).where(RoundRow.id.in_(tuple(ids)))
        return {one.id: one for one in self._list(query)}

    def rounds_under_way(self, ids: Iterable[str]) -> tuple[BlocRound, ...]:
        """List which of these rounds are begun and not over, the latest year first."""
        under_way = (RoundRow.id.in_(tuple(ids)), ~RoundRow.is_closed)
        query = select(RoundRow.state).where(*under_way)
        return self._list(query.order_by(RoundRow.year.desc(), RoundRow.id))

    def score_sheets(self, round_: BlocRound) -> Mapping[str, ScoreSheet]:
        """Return a round's current score sheets, by SHA-256 hash."""
        with self._transactions.read() as session:
            return sheets_of(session, round_)

    def ballot(self, ballot_id: str) -> BallotView:
        with self._transactions.read() as session:
            rows = [require_found(session.get(BallotRow, ballot_id), "ballot", ballot_id)]
            return require_found(next(self._views(session, rows), None), "ballot", ballot_id)

    def ballots(self, owner: str) -> tuple[BallotView, ...]:
        """List all ballots of a round or sitting, in the order in which they were opened."""
        with self._transactions.read() as session:
            rows = session.scalars(
                select(BallotRow)
                .where(BallotRow.owner == owner)
                .order_by(BallotRow.opens_at, BallotRow.id)
            )
            return tuple(self._views(session, rows.all()))

    def _views(self, session: Session, rows: Iterable[BallotRow]) -> Iterator[BallotView]:
        for row in rows:
            if self.day is None:
                tally = row.tally if row.stage is BallotStage.COUNTED else None
                yield BallotView(ballot_from(row), row.stage, turnout_from(row), tally)
            elif entries := [one.entry for one in self.chain(f"ballot:{row.id}")]:
                yield _past_ballot_view(row, entries)

    def sitting(self, sitting_id: str) -> Sitting:
        found: Sitting | None = self._find_state(SittingRow, sitting_id, self.day)
        return require_found(found, "sitting", sitting_id)

    def sittings(
        self, cursor: str = "", limit: int = 50, visible_to: Visibility = EVERYTHING
    ) -> Page[Sitting]:
        """Return a page of sittings, most recently convened first."""
        listed = past_state_query(SittingRow, self.day).where(*visible_rows(visible_to, SittingRow))
        with self._transactions.read() as session:
            return fetch_page(session, listed, _SITTINGS, cursor, limit)

    def sittings_under_way(self, visible_to: Visibility) -> tuple[Sitting, ...]:
        """List the open sittings, earliest meeting first."""
        under_way = (~SittingRow.is_closed, *visible_rows(visible_to, SittingRow))
        query = select(SittingRow.state).where(*under_way)
        return self._list(query.order_by(SittingRow.meets_at, SittingRow.id))

    def decision(self, decision_id: str, visible_to: Visibility = EVERYTHING) -> Decision:
        """Return a decision, redacted for this reader. Raises Unknown."""
        found: Decision | None
        if readable := _decision_conditions(DecisionFilter(visible_to=visible_to), self.day):
            query = past_state_query(DecisionRow, self.day).where(DecisionRow.id == decision_id)
            found = self._find(query.where(*readable))
        else:
            found = self._find_state(DecisionRow, decision_id, self.day)
        seen = _show_decision(visible_to, require_found(found, "decision", decision_id))
        if self.day is None or visible_to.has_all_of(seen.province_id):
            return seen
        # Show the current scan: one that was replaced may be of an unrelated paper.
        return replace(seen, issued_paper=self.as_of(None).decision(decision_id).issued_paper)

    def next_number(self, decision: Decision, year: int) -> str:
        """Return the number that the decision will have, unless the clerk takes another."""
        series = Series(decision.province_id, year, decision.symbol)
        with self._transactions.read() as session:
            return format_number(next_number(session, series), series.symbol)

    def decisions_by_id(self, ids: Iterable[str]) -> dict[str, Decision]:
        """Find these decisions by id. Unknown ones are left out."""
        query = past_state_query(DecisionRow, self.day).where(DecisionRow.id.in_(tuple(ids)))
        return {one.id: one for one in self._list(query)}

    def changes_of(
        self, decision_id: str, visible_to: Visibility = EVERYTHING
    ) -> tuple[Decision, ...]:
        """List the decisions and drafts that refer to this one, in the order of drafting."""
        changes = (
            past_state_query(DecisionRow, self.day)
            .where(DecisionRow.refers_to == decision_id)
            .where(*_decision_conditions(DecisionFilter(visible_to=visible_to), self.day))
            .order_by(DecisionRow.drafted_at, DecisionRow.id)
        )
        return tuple(_show_decision(visible_to, one) for one in self._list(changes))

    def decisions(
        self, cursor: str = "", limit: int = 50, wanted: DecisionFilter | None = None
    ) -> Page[Decision]:
        """Return a page of decisions, most recently drafted first."""
        wheres = _decision_conditions(wanted or DecisionFilter(), self.day)
        listed = past_state_query(DecisionRow, self.day).where(*wheres)
        with self._transactions.read() as session:
            page: Page[Decision] = fetch_page(session, listed, _DECISIONS, cursor, limit)
        visibility = (wanted and wanted.visible_to) or EVERYTHING
        return page.of(lambda one: _show_decision(visibility, one))

    def paid_by_other_titles(
        self, decisions: Collection[Decision], at: datetime
    ) -> Mapping[str, int]:
        """Return, by nomination, what other titles of the same day pay to these recipients."""
        with self._transactions.read() as session:
            return paid_by_other_titles(session, decisions, at.astimezone(HANOI).date())

    def decision_lines(self, wanted: DecisionFilter, cursor: str = "") -> Page[DecisionLine]:
        """List decisions without their states, since one may name hundreds."""
        if self.day is not None:
            names = [one.name for one in fields(DecisionLine)]
            then = self.decisions(cursor, wanted=wanted)
            return then.of(lambda one: DecisionLine(*(getattr(one, name) for name in names)))
        listed = select(DecisionRow).where(*_decision_conditions(wanted, None))
        with self._transactions.read() as session:
            page = fetch_page(session, listed, _DECISIONS, cursor, 50)
            return page.of(lambda row: from_row(row, DecisionLine))

    def awards_decided(self, visibility: Visibility) -> tuple[str, ...]:
        """List the ids of the awards that have a visible decision or draft."""
        awards = select(DecisionRow.award_id).where(
            *_decision_conditions(DecisionFilter(visible_to=visibility), self.day)
        )
        return self._list(awards.distinct().order_by(DecisionRow.award_id))

    # --- decisions by code or file ----------------------------------------------------------------

    def decision_by_code(self, code: str) -> Decision | None:
        """Find the issued decision with this verification code."""
        # A draft is not even loaded, so that response time does not reveal that it exists.
        found = select(DecisionRow.state).where(
            DecisionRow.code == code,
            DecisionRow.code != "",
            DecisionRow.stage == DecisionStage.ISSUED,
        )
        return self._find(found)

    def has_annulled_entry(self, code: str) -> bool:
        """Return whether the decision with this code was entered from paper and annulled."""
        found = select(DecisionRow.state).where(DecisionRow.code == code, DecisionRow.code != "")
        decision = self._find(found)
        return decision is not None and bool(decision.annulled_entries)

    def decisions_of_file(self, sha256: str) -> tuple[tuple[PaperStage, Decision], ...]:
        """List the decisions that have a file with this hash, each with the file's stage."""
        files = self._list_rows(
            select(DecisionFileRow.stage, DecisionRow.state)
            .join(DecisionRow, DecisionRow.id == DecisionFileRow.decision_id)
            .where(DecisionFileRow.sha256 == sha256)
            .order_by(DecisionFileRow.decision_id)
        )
        return tuple((stage, decision) for stage, decision in files)

    def published(self, cursor: str = "", limit: int = 50) -> Page[Decision]:
        """Return a page of the public list of decisions, most recently published first."""
        listed = select(DecisionRow.state).where(
            DecisionRow.published_at.is_not(None), DecisionRow.kind != DecisionKind.FORWARD
        )
        with self._transactions.read() as session:
            return fetch_page(session, listed, _NEWEST, cursor, limit)

    # --- audit log --------------------------------------------------------------------------------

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

    def is_ready(self) -> bool:
        """Return whether the database answers and has the schema that this code expects."""
        from suyton.adapters.persistence.migrating import (
            is_at_head,  # Alembic is large: no worker needs it
        )

        try:
            with self._transactions.read() as session:
                return is_at_head(session.connection())
        except SQLAlchemyError:
            return False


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
