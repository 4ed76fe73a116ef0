"""Runs ``suyton.domain.consistency.people`` on a page of cases, decisions or linked records."""

from collections.abc import Collection, Iterable, Iterator

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.decisions.final_checks import read_final_checks
from suyton.adapters.persistence.records.record_links import read_linked_records
from suyton.adapters.persistence.records.subject_files import read_subject_files
from suyton.adapters.persistence.records.title_prizes import list_titles_in_force, map_nominees
from suyton.adapters.persistence.tables.cases import DecisionRow, NominationRow
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.consistency import people
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.issue import get_decision_date
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.invariants import Violation
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.repeats import list_repeated_honours

SELECT_LINKED_RECORDS = select(SubjectRow.id).where(SubjectRow.earlier_id != "")


def find_repeated_awards(session: Session, cases: Iterable[Nomination]) -> Iterator[Violation]:
    checks = read_final_checks(session, [case for case in cases if case.stage is NominationStage.AWARDED])
    found = [(one.case, [*list_repeated_honours(one.case, one.evidence.record, one.rulebook)]) for one in checks]
    other_ids = {repeat.nomination_id for _, repeats in found for repeat in repeats}
    awarded = select(NominationRow.id, NominationRow.stage_since).where(NominationRow.id.in_(other_ids))
    awarded_at = dict(session.execute(awarded).all()) if other_ids else {}
    for case, repeats in found:
        yield from people.verify_awarded_once(case, repeats, awarded_at)


def find_prizes_paid_twice(session: Session, issued: Iterable[Decision]) -> Iterator[Violation]:
    for day in sorted({get_decision_date(one) for one in issued if one.is_title}):
        titles = list_titles_in_force(session, day, DecisionRow.stage == DecisionStage.ISSUED)
        yield from people.verify_only_highest_prize_paid(titles, map_nominees(session, titles))


def find_conflicting_records(session: Session, subject_ids: Collection[str]) -> Iterator[Violation]:
    newest = dict.fromkeys(person.newest for person in read_linked_records(session, subject_ids).values())
    for file in read_subject_files(session, [*newest]):
        yield from people.verify_linked_records_agree(file)
