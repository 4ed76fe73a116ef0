"""A queue of tasks is shown a page at a time, and its parts are counted without reading it all."""

from datetime import timedelta

import pytest

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.nomination_queries import CaseOrder
from suyton.adapters.persistence.todos import TodoSort
from suyton.domain.authority import Role
from suyton.domain.nomination.incidents import Consultation
from suyton.domain.nomination.procedure import NominationStage
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import FLAG, NOW, STANDING, later, someone

APPRAISE = "pass_appraisal"


@pytest.fixture
def filled(database: Database) -> Database:
    """Three appraisals, the second late and with an agency asked; then one to put on a list."""
    asked = Consultation("c1", "so-thue", "Thuế", "Có nợ thuế?", NOW, later(days=9))
    for number, due in enumerate((3, -1, 2)):
        samples.store(
            database,
            NominationStage.IN_APPRAISAL,
            f"u{number}",
            due_at=later(days=due),
            stage_since=later(hours=-number),
            consultations=(asked,) if number == 1 else (),
        )
    samples.store(database, NominationStage.AWAITING_COUNCIL, "u3")
    return database


def units(database: Database, wanted: TodoSort = TodoSort(), **asked: object) -> str:
    found = database.records.todos(STANDING, NOW, wanted, **asked)  # type: ignore[arg-type]
    return "".join(one.case.unit_id[1:] for one in found if one.case)


def test_a_queue_is_narrowed_sorted_and_paged(filled):
    assert units(filled) == "2031", "last what cannot be done before others have answered"
    assert units(filled, turned=True) == "1302"
    assert units(filled, order=CaseOrder.NAME) == "0123"
    assert units(filled, order=CaseOrder.WAITING) == "2103"
    assert units(filled, start=1, limit=2) == "03"
    assert units(filled, TodoSort(act=APPRAISE)) == "201"
    assert units(filled, TodoSort(is_late=True)) == "1"
    assert units(filled, TodoSort(is_asked=True)) == "1"
    assert units(filled, TodoSort(award_id="another")) == ""
    assert units(filled, TodoSort(is_named=True)) == ""


def test_a_task_says_whose_opinion_its_case_waits_for(filled):
    first, *_, last = filled.records.todos(STANDING, NOW)
    assert (first.agencies, last.agencies) == ((), ("so-thue",))
    (asked,) = filled.records.todos(someone("x", (Role.AGENCY_OFFICER, "so-thue")), NOW)
    assert (asked.task.act, asked.award_id) == ("answer_consultation", FLAG)
    assert asked.agencies == ()


def test_parts_of_a_queue_are_counted(filled):
    sorts = filled.records.todo_sorts(STANDING, NOW + timedelta(minutes=1))
    assert sorts == {
        TodoSort(APPRAISE, FLAG): 2,
        TodoSort(APPRAISE, FLAG, is_late=True, is_asked=True): 1,
        TodoSort("place_on_agenda", FLAG): 1,
    }
    late = TodoSort(is_late=True)
    assert [one.is_asked for one in sorts if one.has(late)] == [True]
