"""The voters' tasks to cast a ballot paper."""

from sqlalchemy.orm import Session

from suyton.adapters.persistence.cases.ballot_locks import format_ballot_chain_name
from suyton.adapters.persistence.cases.stored_tasks import delete_user_task
from suyton.domain.ballot.ballot import (
    Ballot,
    Voter,
)
from suyton.domain.roles_and_permissions import Role
from suyton.domain.task import Task

CAST = "cast"
"""The act that a voter's task names."""


def build_voting_tasks(ballot: Ballot) -> tuple[Task, ...]:
    return tuple(
        Task(
            subject=format_ballot_chain_name(ballot.id),
            act=CAST,
            role=ballot.voter_role,
            scope_id=get_voter_unit_or_ballot_owner(ballot.voter_role, voter.id, ballot.owner),
            since=ballot.opens_at,
            until=ballot.closes_at,
            account_id=_get_task_account_id(ballot.voter_role, voter.id),
            title=ballot.title,
        )
        for voter in ballot.roll
    )


def get_voter_unit_or_ballot_owner(role: Role, voter_id: str, owner_chain: str) -> str:
    """Return the scope of a voter's role: their unit, or else the round or sitting that owns the ballot."""
    return voter_id if role is Role.UNIT_OFFICER else owner_chain


def _get_task_account_id(role: Role, voter_id: str) -> str:
    """Return the account of a voter's task; empty for a unit, for which any officer may vote."""
    return "" if role is Role.UNIT_OFFICER else voter_id


def drop_voter_task(session: Session, ballot: Ballot, voter: Voter) -> None:
    scope_id = get_voter_unit_or_ballot_owner(ballot.voter_role, voter.id, ballot.owner)
    delete_user_task(
        session, format_ballot_chain_name(ballot.id), scope_id, _get_task_account_id(ballot.voter_role, voter.id)
    )
