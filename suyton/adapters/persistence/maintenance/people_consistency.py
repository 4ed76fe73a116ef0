"""Runs ``suyton.domain.consistency.people`` on a page of cases, decisions or linked records."""

from collections.abc import Collection, Iterable, Iterator
from itertools import starmap

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.decisions.final_checks import (
    CORRECTION_TAGS,
    add_namesakes,
    add_other_cases,
    read_final_checks,
)
from suyton.adapters.persistence.mapping import bundle_columns
from suyton.adapters.persistence.records.namesakes import map_namesakes_of_new_names, read_cases_of_people
from suyton.adapters.persistence.records.record_links import read_linked_records
from suyton.adapters.persistence.records.subject_files import read_subject_files
from suyton.adapters.persistence.records.title_prizes import list_titles_in_force, map_nominees
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import DecisionRow, NominationRow
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.audit import UNMET_CONDITIONS_FACT, Entry
from suyton.domain.consistency import people
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.issue import get_decision_date
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.final_check.repeats import list_repeated_honours
from suyton.domain.invariants import Violation
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage

SELECT_LINKED_RECORDS = select(SubjectRow.id).where(SubjectRow.earlier_id != "")


def find_award_violations(session: Session, cases: Iterable[Nomination]) -> Iterator[Violation]:
    checks = read_final_checks(session, [case for case in cases if case.stage is NominationStage.AWARDED])
    found = [(one.case, [*list_repeated_honours(one.case, one.evidence.record, one.rulebook)]) for one in checks]
    other_ids = {repeat.nomination_id for _, repeats in found for repeat in repeats}
    awarded = select(NominationRow.id, NominationRow.stage_since).where(NominationRow.id.in_(other_ids))
    awarded_at = dict(session.execute(awarded).all()) if other_ids else {}
    for case, repeats in found:
        yield from people.verify_awarded_once(case, repeats, awarded_at)
    kept = [one for one in checks if one.case.destroyed_at is None]
    stage = NominationStage.AWARDED
    awards = select(bundle_columns(Entry, EntryRow)).where(
        EntryRow.chain.in_([one.case.chain for one in kept]), EntryRow.stage_to == stage, EntryRow.stage_from != stage
    )
    last_awards = {one.chain: one for one in starmap(Entry, session.scalars(awards.order_by(EntryRow.id)))}
    # Reading every nominee's namesakes would take long, and only a deed or a once-only award can repeat theirs.
    kept = add_other_cases(session, kept)
    singular = add_namesakes(session, [one for one in kept if one.case.achievement_id or one.case.is_once_only])
    for check in {one.case.id: one for one in (*kept, *singular)}.values():
        if award := last_awards.get(check.case.chain):
            yield from people.verify_doubts_recorded(check, award)


def find_renamings_without_warning(session: Session, cases: Iterable[Nomination]) -> Iterator[Violation]:
    """Find the corrections that gave a nominee, without a warning, the name of somebody who was on record before."""
    awarded = {case.chain: case for case in cases if case.stage is NominationStage.AWARDED and case.subject_name}
    corrections = select(EntryRow.chain, EntryRow.at, EntryRow.facts).where(
        EntryRow.chain.in_(awarded), EntryRow.tag.in_(CORRECTION_TAGS)
    )
    renamed = [
        (awarded[chain], at)
        for chain, at, facts in session.execute(corrections)
        if facts.get("before") != facts.get("after") == awarded[chain].subject_name
        and UNMET_CONDITIONS_FACT not in facts
    ]
    others = map_namesakes_of_new_names(session, [(case, case.subject_name) for case, _ in renamed])
    for case, at in (one for one in renamed if others[one[0].id]):
        files = read_subject_files(session, others[case.id], at)
        proposed = read_cases_of_people(session, [one.linked for one in files], NominationRow.proposed_at < at)
        if any(proposed) or any(one.facts for one in files):
            yield people.build_renaming_without_warning_violation(case)


def find_prizes_paid_twice(session: Session, issued: Iterable[Decision]) -> Iterator[Violation]:
    for day in sorted({get_decision_date(one) for one in issued if one.is_title}):
        titles = list_titles_in_force(session, day, DecisionRow.stage == DecisionStage.ISSUED)
        yield from people.verify_only_highest_prize_paid(titles, map_nominees(session, titles))


def find_conflicting_records(session: Session, subject_ids: Collection[str]) -> Iterator[Violation]:
    newest = dict.fromkeys(person.newest for person in read_linked_records(session, subject_ids).values())
    for file in read_subject_files(session, [*newest]):
        yield from people.verify_linked_records_agree(file)
