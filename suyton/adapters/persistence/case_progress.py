"""Queries on the progress of cases in the database, for comparison with Temporal."""

from collections.abc import Mapping
from dataclasses import dataclass

from sqlalchemy import Select, exists, select

from suyton.adapters.persistence.placing import BEFORE_BLOC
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
from suyton.domain.nomination.bodies import LISTED
from suyton.domain.round.bloc_round import BlocRound, RoundStage
from suyton.domain.sitting import items, voice
from suyton.domain.sitting.state import Sitting, SittingStage

_ROWS: Mapping[str, type[CaseRow]] = {
    "nomination": NominationRow,
    "round": RoundRow,
    "sitting": SittingRow,
    "decision": DecisionRow,
}
"""In the order in which workflows are restarted: nominations first, since lists signal them."""

_LISTS = ("sitting", "decision")


@dataclass(frozen=True)
class StoredProgress:
    """How far a case has come according to the database."""

    revision: int
    is_closed: bool


UNREGISTERED = StoredProgress(0, is_closed=True)


class ProgressQueries(Queries):
    """Looks up cases by chain name, which is also the workflow id."""

    def standing(self, chain: str) -> StoredProgress:
        """Return the progress of a case, or UNREGISTERED if the chain names no stored case."""
        noun, _, case_id = chain.partition(":")
        row = _ROWS.get(noun)
        if row is None:
            return UNREGISTERED
        with self._transactions.read() as session:
            found = session.execute(select(row.revision, row.is_closed).where(row.id == case_id)).one_or_none()
        return UNREGISTERED if found is None else StoredProgress(*found)

    def open_cases(self) -> tuple[str, ...]:
        """List the chains of all open cases: nominations first, then the lists they may be on."""
        with self._transactions.read() as session:
            return tuple(
                f"{noun}:{case_id}"
                for noun, row in _ROWS.items()
                for case_id in session.scalars(select(row.id).where(~row.is_closed).order_by(row.id))
            )

    def lists_of(self, chain: str) -> tuple[str, ...]:
        """Return the chains of a nomination's round and of the lists that have reserved it."""
        noun, _, case_id = chain.partition(":")
        if noun != "nomination":
            return ()
        with self._transactions.read() as session:
            round_id = session.scalar(select(NominationRow.round_id).where(NominationRow.id == case_id))
            holders = session.scalars(
                select(ReservationRow.holder).where(
                    ReservationRow.nomination_id == case_id, ReservationRow.noun.in_(_LISTS)
                )
            )
            return (*([f"round:{round_id}"] if round_id else []), *holders)

    def is_moving(self, chain: str) -> bool:
        """Return whether the process is about to advance a case without waiting for a person."""
        noun, _, case_id = chain.partition(":")
        match noun:
            case "nomination":
                return self._awaits_list_signal(case_id) or bool(self.find_lists_with_pending_signals(case_id))
            case "round":
                return self._is_counting(select(RoundRow.state).where(RoundRow.id == case_id))
            case "sitting":
                return self._is_counting(select(SittingRow.state).where(SittingRow.id == case_id))
        return False

    def _awaits_list_signal(self, nomination_id: str) -> bool:
        """Return whether a list has reserved a nomination that has not yet received its signal."""
        taken = (
            select(ReservationRow.noun, NominationRow.stage)
            .join(NominationRow, NominationRow.id == ReservationRow.nomination_id)
            .where(ReservationRow.nomination_id == nomination_id, ReservationRow.noun.in_(LISTED))
        )
        return any(stage is LISTED[noun][0] for noun, stage in self._list_rows(taken))

    def _is_counting(self, named: Select[BlocRound] | Select[Sitting]) -> bool:
        with self._transactions.read() as session:
            case = session.scalars(named).one()
            if case.stage not in {RoundStage.BALLOTING, SittingStage.VOTING}:
                return False
            if isinstance(case, Sitting) and items.is_between_votes(case):
                # The last item's box stays closed for as long as the sitting waits for people.
                return not (items.waiting_items(case) or voice.list_unreturned(case))
            box = select(BallotRow.stage).where(BallotRow.id == case.ballot_id)
            if session.scalar(box) in {BallotStage.CLOSED, BallotStage.COUNTED, BallotStage.VOID}:
                return True
            awaited = exists().where(RollRow.ballot_id == case.ballot_id, ~RollRow.has_voted)
            # A council waits for written opinions too, and then closes the box.
            return isinstance(case, BlocRound) and not session.scalar(select(awaited))

    def find_lists_with_pending_signals(self, nomination_id: str = "") -> tuple[str, ...]:
        """Find closed lists whose signal a nomination, or the given one, is still waiting for."""
        rounds = (
            select(RoundRow.id)
            .join(NominationRow, NominationRow.round_id == RoundRow.id)
            .where(RoundRow.is_closed, NominationRow.stage.in_(BEFORE_BLOC))
            .distinct()
        )
        held = select(ReservationRow.holder).distinct()
        if nomination_id:
            rounds = rounds.where(NominationRow.id == nomination_id)
            held = held.where(ReservationRow.nomination_id == nomination_id)
        with self._transactions.read() as session:
            chains = [f"round:{round_id}" for round_id in session.scalars(rounds)]
            for noun in _LISTS:
                row = _ROWS[noun]
                holders = session.scalars(held.where(ReservationRow.noun == noun))
                ids = [chain.partition(":")[2] for chain in holders]
                over = select(row.id).where(row.is_closed, row.id.in_(ids))
                chains += [f"{noun}:{list_id}" for list_id in session.scalars(over)]
        return tuple(chains)
