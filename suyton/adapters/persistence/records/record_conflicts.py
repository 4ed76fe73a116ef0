"""Finds a person's cases that duplicate another case or an award, as joining or moving records can reveal."""

from collections.abc import Iterator

from sqlalchemy import ColumnElement, or_
from sqlalchemy.orm import Session

from suyton.adapters.persistence.decisions.award_checks import read_award_checks
from suyton.adapters.persistence.records.namesakes import read_cases_of_people
from suyton.adapters.persistence.records.record_links import read_linked_records
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.domain.award_check.duplicate_awards import list_competing_cases
from suyton.domain.nomination.procedure import GRANTED_STAGES, NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Step
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.linked_records import LinkedRecords
from suyton.domain.record.record import Finding
from suyton.domain.roles_and_permissions import Role
from suyton.ports import Notice


def list_live_cases(session: Session, person: LinkedRecords, *where: ColumnElement[bool]) -> list[Nomination]:
    """List a person's open, forwarded and awarded cases, oldest first."""
    table = NominationRow
    is_live = or_(~table.is_closed, table.stage.in_(GRANTED_STAGES))
    return [*read_cases_of_people(session, [person], is_live, table.stage != NominationStage.IN_RECOVERY, *where)[0]]


def list_case_conflicts(session: Session, person: LinkedRecords) -> list[tuple[Nomination, Finding]]:
    """List each live case of a person that would reward them twice, or has done so, with the reason."""
    cases = list_live_cases(session, person)
    conflicts = []
    for check in read_award_checks(session, cases):
        repeats = (*check.list_repeats(), *list_competing_cases(check.case, cases))
        # Of several repeats of one kind, the first is the furthest on.
        first_repeats_by_kind = {repeat.kind: repeat for repeat in reversed(repeats)}
        conflicts += [(check.case, check.describe(repeat)) for repeat in first_repeats_by_kind.values()]
    return conflicts


def build_conflict_notices(session: Session, link_step: Step[Subject]) -> Iterator[Notice]:
    conflicts = list_case_conflicts(session, read_linked_records(session, [link_step.state.id])[link_step.state.id])
    if conflicts:
        yield make_conflict_notice(link_step, len({case.id for case, _ in conflicts}))


def make_conflict_notice(link_step: Step[Subject], case_count: int) -> Notice:
    record = link_step.state
    entry = link_step.entry
    key = f"{record.chain}:{entry.key}:conflicts"
    params = {"name": record.name, "count": str(case_count)}
    return Notice(
        key=key,
        role=Role.STANDING_OFFICER,
        scope_id=record.standing_body_id,
        subject=record.chain,
        code="cases_conflict",
        at=entry.at,
        facts=params,
    )
