"""A person is all their linked records together, with each fact once."""

from datetime import date

import pytest
from sqlalchemy import update

from api.features.reports.prospects_service import list_nominable_subjects
from suyton.adapters.persistence.queries.nomination_queries import EVERYTHING, Visibility
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.errors import BirthsDiffer, RatingsDiffer, RecordNotMovable, RecordsNotJoinable
from suyton.domain.features.history_import import plan
from suyton.domain.invariants import Invariant
from suyton.domain.nomination.appraisal import build_evidence_query, judge_nomination_eligibility
from suyton.domain.record.claim_facts import ClaimFacts
from suyton.domain.record.identity import MatchOutcome, SubjectIdentity, match_identity
from suyton.domain.record.linking import RecordDetails
from suyton.domain.record.record import (
    Answer,
    Claim,
    Discipline,
    Honour,
    Initiative,
    Rating,
    RatingLevel,
    build_initiative_id,
)
from suyton.domain.rules.allowance import AllowanceScope
from suyton.domain.rules.terms import SubjectKind
from suyton.domain.units.organisation import UnitEnding
from tests.factories.blanks import MERIT
from tests.factories.held_files import HeldFiles
from tests.factories.history_imports import finish_running_imports
from tests.factories.people_office import NAME, UNIT, YEAR, PeopleOffice, build_history_row

B, C = "ban-dan-toc", "so-tai-chinh"
PRAISE = "letter_of_praise"


@pytest.fixture
def office(sqlite_database):
    return PeopleOffice.open(sqlite_database)


def list_linked_ids(office, record_id):
    return office.database.subject_records.file(record_id).linked.ids


def match(office, unit_id, birth=""):
    identity = SubjectIdentity(unit_id, SubjectKind.INDIVIDUAL, NAME, "", birth)
    found = match_identity(identity, office.database.subject_records.load_candidates([identity]).list_for(identity))
    return found.outcome, [one.id for one in found.records]


def test_a_second_move_continues_the_newest_record(office):
    office.propose("a")
    at_b = office.move("a", B)
    with pytest.raises(RecordNotMovable):
        office.move("a", B)
    at_c = office.move("a", C)
    office.import_facts(Honour(MERIT, 2019, decision_number="7"), unit_id=B)
    assert list_linked_ids(office, "a") == (at_c, at_b, "a")
    assert office.list_awards(at_c) == [(2019, "7")]


def test_somebody_who_returns_to_a_unit_is_one_person_there(office):
    office.propose("a")
    at_b = office.move("a", B)
    back = office.move(at_b, UNIT)
    assert list_linked_ids(office, "a") == (back, at_b, "a")
    assert match(office, UNIT) == (MatchOutcome.SAME, [back])
    listed = office.database.subject_records.list_distinct_subjects([UNIT], with_people=True)
    assert [one.id for one in listed] == [back]
    units, today = office.database.case_queries.get_unit_histories(), office.now.date()
    for unit_id, ids in ((UNIT, [back]), (B, [])):
        nominable = list_nominable_subjects(office.database, EVERYTHING, units, [unit_id], today, with_people=True)
        assert [one.id for one in nominable if one.id != unit_id] == ids


def test_two_pairs_of_records_can_be_joined_and_parted_again(office):
    for record_id in "abcd":
        office.propose(record_id)
    office.join("a", "b")
    office.join("c", "d")
    records, stamp = office.database.subject_records, office.stamp
    receipt = records.join("a", "d", "Cùng một người", *stamp)
    assert list_linked_ids(office, "d") == ("a", "b", "c", "d")
    assert records.join("a", "d", "Cùng một người", *stamp) == receipt
    with pytest.raises(RecordsNotJoinable):
        office.join("d", "a")
    records.part(receipt.id, "Nhầm", *office.stamp)
    assert (list_linked_ids(office, "a"), list_linked_ids(office, "d")) == (("a", "b"), ("c", "d"))


def test_a_record_without_a_birth_does_not_join_two_people(office):
    for record_id, birth in (("old", "1970"), ("unknown", ""), ("young", "1992")):
        office.propose(record_id, birth=birth)
    office.join("unknown", "old")
    with pytest.raises(BirthsDiffer):
        office.join("young", "unknown")
    assert match(office, UNIT, "1985") == (MatchOutcome.NEW, [])


def test_different_ratings_of_one_year_stop_a_join_and_a_move_until_one_is_struck(office):
    office.propose("a"), office.propose("b"), office.propose("at-b", unit_id=B)
    office.confirmed("b", Rating(2024, RatingLevel.EXCELLENT))
    office.confirmed("at-b", Rating(2024, RatingLevel.GOOD))
    wrong = office.confirmed("a", Rating(2024, RatingLevel.NOT_COMPLETED))
    for link in (lambda: office.join("a", "b"), lambda: office.move("a", B)):
        with pytest.raises(RatingsDiffer, match="2024"):
            link()
    office.database.subject_records.strike("a", wrong, "Ghi nhầm", *office.stamp)
    assert office.join("a", "b").id == "a"


def test_no_later_act_makes_linked_records_disagree(office):
    office.propose("a", birth="1970"), office.propose("b")
    office.join("a", "b")
    office.confirmed("a", Rating(2024, RatingLevel.GOOD))
    with pytest.raises(RatingsDiffer):
        office.confirmed("b", Rating(2024, RatingLevel.EXCELLENT))
    with pytest.raises(BirthsDiffer):
        office.database.subject_records.correct_details("b", RecordDetails("", "1992", ""), *office.stamp)
    office.propose("b", "fire", birth="1992")
    assert office.database.subject_records.subject("b").birth == ""


def test_discipline_on_a_later_record_counts_but_the_former_unit_does_not_read_it(office):
    case, records = office.propose("a"), office.database.subject_records
    office.confirmed(office.move("a", B), Discipline("warning", date(YEAR, 1, 1)))

    def judge(reader_units):
        evidence = records.evidence(build_evidence_query(case), reader_units)
        return judge_nomination_eligibility(case, evidence, office.rulebook, office.now).verdict

    assert judge(None).answer is Answer.NOT_ELIGIBLE
    assert (judge({UNIT}).answer, judge({UNIT}).findings[0].code) == (Answer.CANNOT_TELL, "record.partly_hidden")
    assert records.file("a", {UNIT}).facts == ()


def test_a_declared_fact_does_not_displace_an_imported_one(office):
    office.propose("a")
    declared = office.declare("a", Honour(MERIT, 2019))
    office.declare("a", Rating(2019, RatingLevel.GOOD))
    office.import_facts(Honour(MERIT, 2019), Rating(2019, RatingLevel.EXCELLENT))
    assert [one.level for one in office.database.subject_records.record("a").ratings] == [RatingLevel.EXCELLENT]
    assert office.list_awards("a") == [(2019, "")]
    office.database.subject_records.confirm("a", declared, *office.stamp)
    assert office.list_awards("a") == [(2019, "")]


def test_an_imported_copy_neither_doubles_a_grant_nor_outlives_it(office):
    case = office.passed("a")
    office.import_facts(Honour(MERIT, YEAR, decision_number="77/QĐ-UBND"))
    case = office.awarded(case, 77)
    day = office.database.subject_records.record("a").honours[0].decided_on
    office.import_facts(Honour(MERIT, day.year, decision_number="Số 077", decided_on=day))
    assert office.list_awards("a") == [(YEAR, "77/QĐ-UBND")]
    office.cancel(case, 78)
    assert office.list_awards("a") == []
    assert office.database.history_imports.count_imported_awards(YEAR, Visibility(True)) == {}


def test_an_award_that_was_imported_twice_counts_once_after_a_join_and_is_struck_once(office):
    office.limit(PRAISE, per=AllowanceScope.UNIT, number=2)
    for workplace in ("Phòng A", "Phòng B"):
        office.import_facts(Honour(PRAISE, YEAR, decision_number="5"), workplace=workplace)
    records = office.database.subject_records
    first, second = (one.id for one in records.subjects_of(UNIT)[1:])
    office.join(first, second)
    assert office.database.history_imports.count_imported_awards(YEAR, Visibility(True)) == {PRAISE: 1}
    assert [one.count for one in records.record(UNIT).member_honours] == [1]
    office.propose("c", award_id=PRAISE, subject_name="Vũ Văn Cường")
    (fact,) = records.file(first).facts
    records.strike(first, fact.id, "Ghi nhầm", *office.stamp)
    assert office.list_awards(first) == []


def test_a_list_that_rates_a_moved_person_differently_under_each_unit_has_a_conflict(office):
    office.propose("a")
    office.move("a", B)
    rows = [
        build_history_row(Rating(2019, RatingLevel.GOOD)),
        build_history_row(Rating(2019, RatingLevel.EXCELLENT), unit_id=B),
    ]
    assert office.database.history_imports.plan_import(rows, "so-noi-vu", range(0)).conflicts == [1]


def build_initiative(unit_id=UNIT, scope="grassroots"):
    return Initiative(build_initiative_id("Sổ điện tử", unit_id), "Sổ điện tử", scope, date(2024, 12, 31))


def list_usable_scopes(office):
    record = office.database.subject_records.record("a")
    assert record.initiatives
    return sorted(
        one.scope for one in ClaimFacts(record, Claim(MERIT, YEAR), office.rulebook).list_usable_initiatives()
    )


def test_an_initiative_that_is_listed_again_adds_only_a_new_scope(office):
    office.propose("a")
    office.move("a", B)
    office.import_facts(build_initiative())
    office.import_facts(build_initiative(B), build_initiative(B, "provincial"), unit_id=B)
    assert list_usable_scopes(office) == ["grassroots", "provincial"]


def test_a_listed_award_uses_up_an_initiative_that_the_former_unit_listed(office):
    office.propose("a")
    office.move("a", B)
    first, again = office.import_facts(build_initiative()), build_initiative(B)
    office.import_facts(again, Honour(MERIT, 2024, initiatives=(again.id,)), unit_id=B)
    assert list_usable_scopes(office) == []
    office.database.history_imports.start_undo(first, "Nhầm danh sách", *office.stamp)
    finish_running_imports(office.database, HeldFiles())
    assert list_usable_scopes(office) == []


@pytest.mark.parametrize("rows_per_batch", [1, plan.ROWS_PER_BATCH])
def test_an_award_uses_up_an_initiative_that_one_list_has_under_both_units(office, monkeypatch, rows_per_batch):
    monkeypatch.setattr(plan, "ROWS_PER_BATCH", rows_per_batch)
    office.propose("a")
    office.move("a", B)
    again = build_initiative(B)
    office.import_rows(
        build_history_row(build_initiative()),
        build_history_row(again, Honour(MERIT, 2024, initiatives=(again.id,)), unit_id=B),
    )
    assert list_usable_scopes(office) == []


def test_an_undo_keeps_what_a_standing_list_says_of_a_linked_record(office):
    office.propose("a")
    at_b, award = office.move("a", B), Honour(MERIT, 2019, decision_number="7")
    first = office.import_facts(award)
    office.import_facts(award, unit_id=B)
    office.database.history_imports.start_undo(first, "Nhầm danh sách", *office.stamp)
    finish_running_imports(office.database, HeldFiles())
    assert office.list_awards(at_b) == [(2019, "7")]
    assert list(office.database.case_queries.find_broken_audit_links()) == []


def test_an_undo_hands_a_row_over_although_a_linked_record_has_it_too(office):
    award, records = Honour(MERIT, 2019), office.database.subject_records
    for record_id, unit_id in (("a", UNIT), ("b", B)):
        office.propose(record_id, unit_id=unit_id)
    first = office.import_facts(award)
    office.import_facts(award)
    office.import_facts(award, unit_id=B)
    office.join("b", "a")
    office.database.history_imports.start_undo(first, "Nhầm danh sách", *office.stamp)
    finish_running_imports(office.database, HeldFiles())
    assert office.list_awards("b") == [(2019, "")]
    records.part("b", "Hai người", *office.stamp)
    assert office.list_awards("a") == office.list_awards("b") == [(2019, "")]


def test_a_row_that_is_kept_apart_does_not_take_the_id_of_an_earlier_one(office):
    for record_id in "ab":
        office.propose(record_id)
    office.import_facts(Honour(MERIT, 2018))
    (first,) = (one.id for one in office.database.subject_records.subjects_of(UNIT) if one.id.startswith("listed-"))
    office.propose("c", birth="1980-05-06")
    office.join(first, "c")
    office.import_facts(Honour(MERIT, 2019))
    assert office.list_awards(first) == [(2018, "")]


def test_a_successor_finds_the_records_of_a_merged_unit(office):
    office.propose("a", birth="1980-05-06")
    assert match(office, B, "1980-05-06") == (MatchOutcome.NEW, [])
    office.database.units.merge_or_dissolve(UNIT, UnitEnding(date(2025, 7, 1), "1/QĐ", B), *office.stamp)
    assert match(office, B, "1980-05-06") == (MatchOutcome.SAME, ["a"])
    assert match(office, B) == (MatchOutcome.POSSIBLE_NAMESAKE, ["a"])
    assert office.database.subject_records.find_merged_unit_id("a", B) == UNIT
    assert office.database.subject_records.find_merged_unit_id("a", C) == ""


@pytest.mark.parametrize("links", [{"b": "a", "c": "a"}, {"a": "b", "b": "a", "c": "a"}], ids=["fork", "cycle"])
def test_links_that_the_last_release_allowed_make_one_person_and_are_reported(office, links):
    for record_id in "abc":
        office.propose(record_id)
    office.confirmed("b", Honour(MERIT, 2019))
    with office.database.engine.begin() as connection:
        for record_id, earlier_id in links.items():
            connection.execute(update(SubjectRow).filter_by(id=record_id).values(earlier_id=earlier_id))
    assert office.list_awards("c") == [(2019, "")]
    assert len(office.list_violations(Invariant.ONE_SOURCE)) == 1
    office.database.subject_records.part("b", "Nối lại", *office.stamp)
    assert office.list_violations(Invariant.ONE_SOURCE) == []


def test_a_listed_award_stays_when_its_twin_that_was_entered_by_hand_is_struck(office):
    office.propose("a")
    fact_id = office.confirmed("a", Honour(MERIT, 2019))
    import_id = office.import_facts(Honour(MERIT, 2019, decision_number="5/QĐ-UBND"))
    assert len(office.list_awards("a")) == 1
    assert office.database.history_imports.get_progress(import_id).facts_added == 0
    office.database.subject_records.strike("a", fact_id, "Trùng", *office.stamp)
    assert office.list_awards("a") == [(2019, "5/QĐ-UBND")]


def test_a_listed_award_that_a_joined_record_had_too_stays_when_they_are_parted(office):
    award = Honour(MERIT, 2019, decision_number="5/QĐ-UBND")
    office.propose("a")
    office.propose("b", unit_id=B)
    office.import_facts(award)
    office.join("b", "a")
    office.import_facts(award, unit_id=B)
    assert len(office.list_awards("b")) == 1
    office.database.subject_records.part("b", "Hai người", *office.stamp)
    assert office.list_awards("a") == office.list_awards("b") == [(2019, "5/QĐ-UBND")]


def test_the_history_tells_no_unit_of_a_disciplinary_measure_unlogged(office):
    office.propose("a")
    office.confirmed("a", Discipline("warning", date(YEAR, 1, 1)))

    def list_kinds(visibility):
        return {
            one.entry.facts.get("fact_kind")
            for one in office.database.case_queries.list_chain_entries("subject:a", visibility)
        }

    assert "discipline" in list_kinds(Visibility(everything=True)) - list_kinds(
        Visibility(everything=False, unit_ids=(UNIT,))
    )
