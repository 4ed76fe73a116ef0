"""A queue of tasks is shown a page at a time, and its parts are counted without reading it all."""

from datetime import timedelta

import pytest

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.nomination_queries import CaseOrder
from suyton.adapters.persistence.queries.task_queue import TodoCategory
from suyton.domain.nomination.incidents.consultations import Consultation
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.roles_and_permissions import Role
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import FLAG, NOW, STANDING_OFFICER, add_to_now, build_actor_with_roles

APPRAISE = "pass_appraisal"


@pytest.fixture
def database_with_tasks(database: Database) -> Database:
    """Three appraisals, the second late and with an agency asked; then one to put on a list."""
    consultation = Consultation(
        id="c1",
        agency_id="so-thue",
        agency_name="Thuế",
        question="Có nợ thuế?",
        asked_at=NOW,
        due_at=add_to_now(days=9),
    )
    for number, due in enumerate((3, -1, 2)):
        samples.store_nomination(
            database,
            NominationStage.IN_APPRAISAL,
            f"u{number}",
            due_at=add_to_now(days=due),
            stage_since=add_to_now(hours=-number),
            consultations=(consultation,) if number == 1 else (),
        )
    samples.store_nomination(database, NominationStage.AWAITING_COUNCIL, "u3")
    return database


def join_unit_ids(database: Database, filters: TodoCategory = TodoCategory(), **options: object) -> str:
    todos = database.case_queries.list_todos(STANDING_OFFICER, NOW, filters, **options)  # type: ignore[arg-type]
    return "".join(todo.case.unit_id[1:] for todo in todos if todo.case)


def test_a_queue_is_narrowed_sorted_and_paged(database_with_tasks):
    assert join_unit_ids(database_with_tasks) == "2031", "last what cannot be done before others have answered"
    assert join_unit_ids(database_with_tasks, reverse=True) == "1302"
    assert join_unit_ids(database_with_tasks, order=CaseOrder.NAME) == "0123"
    assert join_unit_ids(database_with_tasks, order=CaseOrder.WAITING) == "2103"
    assert join_unit_ids(database_with_tasks, offset=1, limit=2) == "03"
    assert join_unit_ids(database_with_tasks, TodoCategory(act=APPRAISE)) == "201"
    assert join_unit_ids(database_with_tasks, TodoCategory(is_late=True)) == "1"
    assert join_unit_ids(database_with_tasks, TodoCategory(awaits_agency=True)) == "1"
    assert join_unit_ids(database_with_tasks, TodoCategory(award_id="another")) == ""
    assert join_unit_ids(database_with_tasks, TodoCategory(is_personal=True)) == ""


def test_a_task_says_whose_opinion_its_case_waits_for(database_with_tasks):
    first, *_, last = database_with_tasks.case_queries.list_todos(STANDING_OFFICER, NOW)
    assert (first.awaited_agency_ids, last.awaited_agency_ids) == ((), ("so-thue",))
    (agency_task,) = database_with_tasks.case_queries.list_todos(
        build_actor_with_roles("x", (Role.AGENCY_OFFICER, "so-thue")), NOW
    )
    assert (agency_task.task.act, agency_task.award_id) == ("answer_consultation", FLAG)
    assert agency_task.awaited_agency_ids == ()


def test_parts_of_a_queue_are_counted(database_with_tasks):
    sorts = database_with_tasks.case_queries.count_by_category(STANDING_OFFICER, NOW + timedelta(minutes=1))
    assert sorts == {
        TodoCategory(APPRAISE, FLAG, is_unassigned=True): 2,
        TodoCategory(APPRAISE, FLAG, is_late=True, awaits_agency=True, is_unassigned=True): 1,
        TodoCategory("place_on_agenda", FLAG, is_unassigned=True): 1,
    }
    late = TodoCategory(is_late=True)
    assert [category.awaits_agency for category in sorts if category.matches_filter(late)] == [True]
