"""What a list of earlier awards adds to the records, and how its phrases are read."""

from dataclasses import replace
from datetime import date

import pytest

from suyton.adapters.persistence.records.identity_match_loading import RecordCandidates
from suyton.domain.audit import hash_user_input
from suyton.domain.errors import FactInvalid
from suyton.domain.features.history_import.plan import (
    HistoryRow,
    list_complete_years,
    match_rows_to_records,
    plan_history_import,
)
from suyton.domain.record.fact_acts import FactStanding, RecordedFact, Subject
from suyton.domain.record.identity import SubjectIdentity
from suyton.domain.record.record import Honour, Rating, RatingLevel, check_fact_content
from suyton.domain.rules.award_rules import SubjectKind

LAN = Subject(
    id="lan", kind=SubjectKind.INDIVIDUAL, name="Nguyễn Thị Lan", unit_id="so-y-te", standing_body_id="so-noi-vu"
)
LISTED = SubjectIdentity("so-y-te", SubjectKind.INDIVIDUAL, "Nguyễn Thị Lan", workplace="")
MERIT = Honour("provincial_certificate_of_merit", 2022, decision_number="12/QĐ-UBND")
TODAY = date(2026, 6, 1)


def plan(rows, records, *facts):
    matches = match_rows_to_records(rows, RecordCandidates(records), "so-noi-vu")
    recorded = {record.id: [fact for fact in facts if fact.subject_id == record.id] for record in records}
    person_ids = {record.earlier_id: record.id for record in records if record.earlier_id}
    return plan_history_import(rows, matches, recorded, {}, range(0), person_ids)


@pytest.mark.parametrize(
    ("on_record", "standing", "listed", "is_new"),
    [
        (MERIT, "decided", replace(MERIT, decision_number="Số 012"), False),  # No. 012
        (MERIT, "decided", replace(MERIT, decision_number=""), False),
        (MERIT, "annulled", MERIT, False),
        (MERIT, "declared", MERIT, True),
        (MERIT, "struck", MERIT, True),
        (replace(MERIT, imported_from="9f"), "struck", MERIT, False),
        (MERIT, "decided", replace(MERIT, decision_number="13/QĐ-UBND"), True),
        (MERIT, "decided", replace(MERIT, year=2021), True),
        # In English: Labour Order
        (replace(MERIT, award_id="state_order"), "decided", replace(MERIT, award_id="Huân chương Lao động"), False),
        (Honour("Nhà giáo Ưu tú", 2020), "confirmed", Honour("NHÀ GIÁO ƯU TÚ", 2020), False),  # Meritorious Teacher
    ],
)
def test_an_award_on_record_is_not_added_again(on_record, standing, listed, is_new):
    fact = RecordedFact(
        id="f", subject_id=LAN.id, content=on_record, standing=FactStanding(standing), declared_by="process"
    )
    assert any(change.facts for change in plan([HistoryRow(LISTED, (listed,))], [LAN], fact).changes) is is_new


def test_an_award_of_this_service_makes_no_record_for_a_possible_namesake():
    granted = RecordedFact(
        id="f", subject_id=LAN.id, content=MERIT, standing=FactStanding.DECIDED, declared_by="process"
    )
    assert plan([HistoryRow(replace(LISTED, workplace="Trạm A"), (MERIT,))], [LAN], granted).changes == []


@pytest.mark.parametrize(
    ("births", "records"),
    [
        (("1985", "1990"), [LAN]),
        (("", "1985", "1990"), []),
        (("",), [LAN, replace(LAN, id="other")]),
    ],
)
def test_namesakes_are_kept_apart_and_listed_once(births, records):
    rows = [HistoryRow(replace(LISTED, birth=birth), (MERIT,)) for birth in births]
    first = plan(rows, records)
    assert first.new_record_count == len(births)
    assert any(change.namesake_id for change in first.changes)
    imported = replace(MERIT, imported_from="9f")
    facts = [
        RecordedFact(
            id="f", subject_id=change.subject.id, content=imported, standing=FactStanding.CONFIRMED, declared_by="x"
        )
        for change in first.changes
    ]
    again = plan(rows, [*records, *(change.subject for change in first.changes)], *facts)
    assert again.new_record_count == 0
    assert not any(change.facts or change.copies for change in again.changes)


@pytest.mark.parametrize(("first", "last"), [(2020, None), (None, 2020), (2021, 2020), (2020, 2026), (2000, 2025)])
def test_only_a_span_of_past_years_can_be_closed(first, last):
    with pytest.raises(FactInvalid):
        list_complete_years(first, last, TODAY)


def test_nobody_declares_a_fact_as_imported_and_declarations_keep_their_hash():
    rating = Rating(2022, RatingLevel.GOOD)
    with pytest.raises(FactInvalid):
        check_fact_content(replace(rating, imported_from="9f"), TODAY)
    assert hash_user_input(rating) == hash_user_input({"year": 2022, "level": "good", "evidence": ""})


@pytest.mark.parametrize(
    ("earlier_id", "level", "conflicts"),
    [("lan", "not_completed", [1]), ("lan", "excellent", []), ("", "not_completed", [])],
)
def test_a_list_cannot_rate_a_moved_person_differently_under_each_unit(earlier_id, level, conflicts):
    later = replace(LAN, id="later", unit_id="so-xay-dung", earlier_id=earlier_id)
    rows = [
        HistoryRow(LISTED, (Rating(2025, RatingLevel.EXCELLENT),)),
        HistoryRow(replace(LISTED, unit_id=later.unit_id), (Rating(2025, RatingLevel(level)),)),
    ]
    assert plan(rows, [LAN, later]).conflicting_row_positions == conflicts
