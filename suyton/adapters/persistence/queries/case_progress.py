"""Queries on the progress of cases in the database, for comparison with Temporal."""

from collections.abc import Mapping
from dataclasses import dataclass

from sqlalchemy import Select, exists, select

from suyton.adapters.persistence.queries.placing import BLOC_STAGES
from suyton.adapters.persistence.tables.ballots import BallotRow, RollRow
from suyton.adapters.persistence.tables.cases import (
    CaseRow,
    DecisionRow,
    NominationRow,
    ReservationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.ballot.ballot import BallotStage
from suyton.domain.nomination.bodies import LISTING_STAGES
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.procedure import RoundStage
from suyton.domain.sitting import items, vote_entitlement
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting

_ROWS: Mapping[str, type[CaseRow]] = {
    "nomination": NominationRow,
    "round": RoundRow,
    "sitting": SittingRow,
    "decision": DecisionRow,
}
"""Row types in restart order: nominations first, since rounds, sittings and decisions signal them."""

_LIST_CASE_TYPES = ("sitting", "decision")


@dataclass(frozen=True)
class StoredProgress:
    revision: int
    is_closed: bool


NOT_STORED = StoredProgress(0, is_closed=True)


class ProgressQueries(Queries):
    """Reads cases' stored revision, open state and pending signals, for comparison with their workflows."""

    def get_revision_and_closed_flag(self, chain: str) -> StoredProgress:
        """Return the progress of a case, or NOT_STORED if there is no such case."""
        case_type, _, case_id = chain.partition(":")
        row = _ROWS.get(case_type)
        if row is None:
            return NOT_STORED
        with self._transactions.open_read_session() as session:
            found = session.execute(select(row.revision, row.is_closed).where(row.id == case_id)).one_or_none()
        return NOT_STORED if found is None else StoredProgress(*found)

    def list_open_case_chains(self) -> tuple[str, ...]:
        """List open cases' chains: nominations first, then the rounds, sittings and decisions that name them."""
        with self._transactions.open_read_session() as session:
            return tuple(
                f"{case_type}:{case_id}"
                for case_type, row in _ROWS.items()
                for case_id in session.scalars(select(row.id).where(~row.is_closed).order_by(row.id))
            )

    def list_cases_holding_nomination(self, chain: str) -> tuple[str, ...]:
        """List the chains of a nomination's round, and of cases that have reserved it."""
        case_type, _, case_id = chain.partition(":")
        if case_type != "nomination":
            return ()
        with self._transactions.open_read_session() as session:
            round_id = session.scalar(select(NominationRow.round_id).where(NominationRow.id == case_id))
            holders = session.scalars(
                select(ReservationRow.holder).where(
                    ReservationRow.nomination_id == case_id, ReservationRow.noun.in_(_LIST_CASE_TYPES)
                )
            )
            return (*([f"round:{round_id}"] if round_id else []), *holders)

    def will_advance_automatically(self, chain: str) -> bool:
        case_type, _, case_id = chain.partition(":")
        match case_type:
            case "nomination":
                return self._is_awaiting_reservation_signal(case_id) or bool(self.list_cases_owing_signals(case_id))
            case "round":
                return self._is_ready_to_count_votes(select(RoundRow.state).where(RoundRow.id == case_id))
            case "sitting":
                return self._is_ready_to_count_votes(select(SittingRow.state).where(SittingRow.id == case_id))
        return False

    def _is_awaiting_reservation_signal(self, nomination_id: str) -> bool:
        """Return whether a sitting or decision has reserved the nomination but has yet to signal it."""
        query = (
            select(ReservationRow.noun, NominationRow.stage)
            .join(NominationRow, NominationRow.id == ReservationRow.nomination_id)
            .where(ReservationRow.nomination_id == nomination_id, ReservationRow.noun.in_(LISTING_STAGES))
        )
        return any(stage is LISTING_STAGES[case_type][0] for case_type, stage in self._list_rows(query))

    def _is_ready_to_count_votes(self, case_query: Select[BlocRound] | Select[Sitting]) -> bool:
        with self._transactions.open_read_session() as session:
            case = session.scalars(case_query).one()
            if case.stage not in {RoundStage.BALLOTING, SittingStage.VOTING}:
                return False
            if isinstance(case, Sitting) and items.is_between_item_votes(case):
                # The last item's box stays closed for as long as the sitting waits for people.
                return not (items.list_items_not_put_to_vote(case) or vote_entitlement.list_seats_owing_opinion(case))
            box = select(BallotRow.stage).where(BallotRow.id == case.ballot_id)
            if session.scalar(box) in {BallotStage.CLOSED, BallotStage.COUNTED, BallotStage.VOID}:
                return True
            awaited = exists().where(RollRow.ballot_id == case.ballot_id, ~RollRow.has_voted)
            # A council waits for written opinions too, and then closes the box.
            return isinstance(case, BlocRound) and not session.scalar(select(awaited))

    def list_cases_owing_signals(self, nomination_id: str = "") -> tuple[str, ...]:
        """List closed rounds, sittings and decisions that have yet to signal a nomination."""
        rounds = (
            select(RoundRow.id)
            .join(NominationRow, NominationRow.round_id == RoundRow.id)
            .where(RoundRow.is_closed, NominationRow.stage.in_(BLOC_STAGES))
            .distinct()
        )
        reservations = select(ReservationRow.holder).distinct()
        if nomination_id:
            rounds = rounds.where(NominationRow.id == nomination_id)
            reservations = reservations.where(ReservationRow.nomination_id == nomination_id)
        with self._transactions.open_read_session() as session:
            chains = [f"round:{round_id}" for round_id in session.scalars(rounds)]
            for case_type in _LIST_CASE_TYPES:
                row = _ROWS[case_type]
                holders = session.scalars(reservations.where(ReservationRow.noun == case_type))
                ids = [chain.partition(":")[2] for chain in holders]
                closed = select(row.id).where(row.is_closed, row.id.in_(ids))
                chains += [f"{case_type}:{list_id}" for list_id in session.scalars(closed)]
        return tuple(chains)
