"""An award that is given only once sees the nominee's other cases, also on linked records."""

import pytest
from sqlalchemy import update

from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.nomination.appraisal import build_evidence_query
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.award_rules import SubjectKind
from tests.adapters.persistence.samples import store_nomination
from tests.factories.databases import set_up_province


@pytest.mark.parametrize(("earlier", "later"), [("a", "b"), ("b", "a")])
def test_a_case_on_a_linked_record_is_seen_and_a_namesakes_is_not(sqlite_database, earlier, later):
    set_up_province(sqlite_database)
    person = {"subject_kind": SubjectKind.INDIVIDUAL, "subject_name": "Lê Thị Hạnh", "is_once_only": True}
    stage = NominationStage.IN_APPRAISAL
    case, _ = [
        store_nomination(sqlite_database, stage, id=f"n-{subject_id}", subject_id=subject_id, **person)
        for subject_id in "ab"
    ]
    question = build_evidence_query(case)
    assert sqlite_database.subject_records.evidence(question).parallel_stages == ()
    with sqlite_database.engine.begin() as connection:
        connection.execute(update(SubjectRow).where(SubjectRow.id == later).values(earlier_id=earlier))
    assert sqlite_database.subject_records.evidence(question).parallel_stages == (stage,)
