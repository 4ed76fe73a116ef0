"""Read-only queries on cases, and the class that joins all read queries."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime

from sqlalchemy import func, or_, select, tuple_
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from suyton.adapters.persistence.as_of import CASES, chain_of, past_state_query, state_on
from suyton.adapters.persistence.audit_queries import AuditQueries
from suyton.adapters.persistence.decision_queries import DecisionQueries
from suyton.adapters.persistence.mapping import ballot_from, fact_from, turnout_from
from suyton.adapters.persistence.nomination_queries import (
    EVERYTHING,
    CaseLists,
    Visibility,
    visible_rows,
)
from suyton.adapters.persistence.organisation_queries import OrganisationQueries
from suyton.adapters.persistence.placing import count_unplaced, find_progress
from suyton.adapters.persistence.score_keeping import sheets_of
from suyton.adapters.persistence.search import Search
from suyton.adapters.persistence.signing_modes import find_past_ways
from suyton.adapters.persistence.statistics import Statistics
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.ballots import BallotRow
from suyton.adapters.persistence.tables.bodies import ExemplarRow, MovementRow
from suyton.adapters.persistence.tables.cases import (
    CaseSnapshotRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.adapters.persistence.tasks import Tasks
from suyton.adapters.persistence.todos import Todos
from suyton.adapters.persistence.transactions import Page, SortColumn, fetch_page, require_found
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.audit import Entry
from suyton.domain.ballot.ballot import Ballot, BallotStage, Tally, Turnout
from suyton.domain.ballot.published import CAST_TAG
from suyton.domain.calendar import end_of
from suyton.domain.decision import decision
from suyton.domain.decision.decision import Decision
from suyton.domain.exemplar.exemplar import Exemplar
from suyton.domain.names import is_same_name
from suyton.domain.nomination import tasks as nomination_tasks
from suyton.domain.nomination.appraisal import RELEASING_STAGES
from suyton.domain.nomination.candidature import Achievement
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.placing import PlacingProgress
from suyton.domain.record.record import Honour
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.score_table import ScoreSheet
from suyton.domain.rules.terms import CommendationKind, SubjectKind
from suyton.domain.sitting import sitting
from suyton.domain.sitting.state import Sitting
from suyton.domain.task import Task


@dataclass(frozen=True)
class BallotView:
    """The visible part of a ballot: who has yet to vote while open, and the tally once counted."""

    ballot: Ballot
    stage: BallotStage
    turnout: Turnout
    tally: Tally | None


StoredCase = Nomination | BlocRound | Sitting | Decision


_ROUNDS = (SortColumn(RoundRow.year, int, falls=True), SortColumn(RoundRow.id, str))
_SITTINGS = (
    SortColumn(SittingRow.convened_at, datetime, falls=True),
    SortColumn(SittingRow.id, str),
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


class RegisterQueries(
    OrganisationQueries, DecisionQueries, AuditQueries, CaseLists, Tasks, Todos, Search, Statistics
):
    """All read queries. None of them needs Temporal. A missing subject raises Unknown."""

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
