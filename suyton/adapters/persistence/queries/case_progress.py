"""Queries on the progress of cases in the database, for comparison with Temporal."""

from collections.abc import Mapping
from dataclasses import dataclass

from sqlalchemy import bindparam, exists, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.queries.placing import ListCase, load_lists, read_placing_progress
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
from suyton.domain.decision.decision import Decision
from suyton.domain.nomination.bodies import LISTING_STAGES
from suyton.domain.placing import BLOC_STAGES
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

_IS_VOTER_AWAITED = exists().where(RollRow.ballot_id == bindparam("ballot"), ~RollRow.has_voted)
_FIND_OWNER_IF_ALL_VOTED = select(BallotRow.owner).where(BallotRow.id == bindparam("ballot"), ~_IS_VOTER_AWAITED)
_FIND_BOX = select(BallotRow.stage, _IS_VOTER_AWAITED).where(BallotRow.id == bindparam("ballot"))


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
        if case_type == "nomination":
            return self._is_awaiting_reservation_signal(case_id) or bool(self.list_cases_owing_signals(case_id))
        with self._transactions.open_read_session() as session:
            return any(_is_count_due(session, case) for case in load_lists(session, [chain]))

    def count_pending_effects(self, chain: str) -> int:
        """Count what a round, sitting or decision is about to do: count its ballot, and update a short list."""
        with self._transactions.open_read_session() as session:
            return sum(_count_pending_effects(session, case) for case in load_lists(session, [chain]))

    def count_pending_effects_of_votes(self, ballot_id: str) -> int:
        """Count the same for a ballot's round or sitting, once everyone has voted."""
        owners = self._fetch_rows(_FIND_OWNER_IF_ALL_VOTED, ballot=ballot_id)
        return sum(self.count_pending_effects(chain) for (chain,) in owners)

    def _is_awaiting_reservation_signal(self, nomination_id: str) -> bool:
        """Return whether a sitting or decision has reserved the nomination but has yet to signal it."""
        query = (
            select(ReservationRow.noun, NominationRow.stage)
            .join(NominationRow, NominationRow.id == ReservationRow.nomination_id)
            .where(ReservationRow.nomination_id == nomination_id, ReservationRow.noun.in_(LISTING_STAGES))
        )
        return any(stage is LISTING_STAGES[case_type][0] for case_type, stage in self._list_rows(query))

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


def _count_pending_effects(session: Session, case: ListCase) -> int:
    progress = read_placing_progress(session, case)
    if _is_count_due(session, case):
        return 1 + progress.total  # the result goes to every nomination
    return 0 if progress.is_long_list_pending else progress.total - progress.placed


def _is_count_due(session: Session, case: ListCase) -> bool:
    """Return whether a vote waits only for its workflow, and for no person."""
    if isinstance(case, Decision) or case.stage not in {RoundStage.BALLOTING, SittingStage.VOTING}:
        return False
    lacks_opinions = isinstance(case, Sitting) and bool(vote_entitlement.list_seats_owing_opinion(case))
    if isinstance(case, Sitting) and items.is_between_item_votes(case):
        # The last item's box stays closed for as long as the sitting waits for people.
        return not (items.list_items_not_put_to_vote(case) or lacks_opinions)
    stage, is_voter_awaited = session.execute(_FIND_BOX, {"ballot": case.ballot_id}).first() or (None, False)
    if stage in {BallotStage.CLOSED, BallotStage.COUNTED, BallotStage.VOID}:
        return True
    # An item's box closes without the written opinions.
    is_item_open = isinstance(case, Sitting) and items.find_open_item_vote(case) is not None
    return not is_voter_awaited and (is_item_open or not lacks_opinions)
