"""The audit entries of a ballot: the system's acts on it, and each voter's cast."""

from dataclasses import replace
from datetime import datetime

from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import (
    AuditFilterKeys,
    append_audit_entry,
    lock_audit_chain,
)
from suyton.adapters.persistence.cases.ballot_locks import LockedBox, find_owner_bloc_id, format_ballot_chain_name
from suyton.adapters.persistence.cases.ballot_tasks import get_voter_unit_or_ballot_owner
from suyton.adapters.persistence.queries.tasks import read_case_tasks
from suyton.adapters.persistence.tables.ballots import BallotRow
from suyton.domain import errors
from suyton.domain.audit import IN_PLACE_OF_FACT, Entry, SealedEntry
from suyton.domain.ballot.ballot import (
    BallotReceipt,
    BallotStage,
    Voter,
)
from suyton.domain.ballot.published_count import (
    CAST_TAG,
    PAPER_FACT,
    build_ballot_receipt,
)
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Actor, Role
from suyton.domain.waits.recorded_tasks import AWAITS_FACT, serialize_tasks

OPEN_STAGE, CLOSED_STAGE, COUNTED_STAGE, VOID_STAGE = (stage.value for stage in BallotStage)


def append_ballot_entry(session: Session, row: BallotRow, entry: Entry) -> None:
    """Append an entry, which lists the voters' open tasks, to the chain of a ballot whose row is already locked."""
    head = lock_audit_chain(session, entry.chain)
    tasks = read_case_tasks(session, entry.chain) if entry.stage_to == OPEN_STAGE else ()
    entry = replace(entry, facts={**entry.facts, AWAITS_FACT: serialize_tasks(tasks)})
    append_audit_entry(session, head, entry, build_bloc_audit_filter_keys(session, row.owner))


def build_ballot_entry(
    ballot_id: str, act: str, act_key: str, at: datetime, *, stages: tuple[str, str], details: dict[str, str]
) -> Entry:
    """Build a system audit entry for a ballot. The user and reason are in the round's or sitting's own entry."""
    stage_from, stage_to = stages
    return Entry(
        chain=format_ballot_chain_name(ballot_id),
        key=f"{SYSTEM_ACTOR.account_id}:{act}:{act_key}",
        tag=f"process:ballot:{act}",
        at=at,
        account_id=SYSTEM_ACTOR.account_id,
        account_name=SYSTEM_ACTOR.name,
        role=Role.PROCESS.value,
        scope_id="",
        stage_from=stage_from,
        stage_to=stage_to,
        facts=details,
    )


def build_cast_audit_entry(
    ballot_box: LockedBox, voter: Voter, actor: Actor, key: str, at: datetime, *, paper_hash: str
) -> Entry:
    """Build the audit entry of a cast: the voter and the encrypted paper's hash, no choices."""
    appointment = actor.held(ballot_box.ballot.voter_role, voter.id, at)
    substitute_details = {IN_PLACE_OF_FACT: appointment.in_place_of} if appointment and appointment.in_place_of else {}
    return Entry(
        chain=ballot_box.head.chain,
        key=key,
        tag=CAST_TAG,
        at=at,
        account_id=actor.account_id,
        account_name=actor.name,
        role=ballot_box.ballot.voter_role.value,
        scope_id=get_voter_unit_or_ballot_owner(ballot_box.ballot.voter_role, voter.id, ballot_box.ballot.owner),
        stage_from=ballot_box.stage.value,
        stage_to=ballot_box.stage.value,
        on_behalf_of=voter.id,
        facts={"voter": voter.id, "voter_name": voter.name, PAPER_FACT: paper_hash} | substitute_details,
    )


def build_repeated_cast_receipt(earlier_entry: SealedEntry, actor: Actor) -> BallotReceipt:
    """Return an earlier cast's receipt; raise IdempotencyKeyReused if the key is another actor's or act's."""
    if earlier_entry.entry.tag != CAST_TAG or earlier_entry.entry.account_id != actor.account_id:
        raise errors.IdempotencyKeyReused(key=earlier_entry.entry.key)
    return build_ballot_receipt(earlier_entry)


def build_bloc_audit_filter_keys(session: Session, ballot_owner_chain: str) -> AuditFilterKeys:
    """Return a ballot's audit filter keys: the bloc of its round, or none for a sitting."""
    return AuditFilterKeys(bloc_id=find_owner_bloc_id(session, ballot_owner_chain))


def build_voter_audit_filter_keys(ballot_box: LockedBox, voter: Voter) -> AuditFilterKeys:
    """Return the keys by which a voter's audit entry is filtered: bloc and unit."""
    unit_id = voter.id if ballot_box.ballot.voter_role is Role.UNIT_OFFICER else None
    return AuditFilterKeys(unit_id=unit_id, bloc_id=ballot_box.bloc_id)
