"""Rows of lists: what they show, how they are sorted, counted and found again."""

from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import chain, product

import pytest

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.paging import iterate_pages
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.persistence.queries.nomination_queries import CaseOrder, Facet, StageCount
from suyton.adapters.persistence.queries.visibility import EVERYTHING, Visibility
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.text.sort_keys import vietnamese_sort_key
from tests.adapters.persistence import samples
from tests.adapters.persistence.plain_sql import run_sql
from tests.adapters.persistence.samples import NOW, STANDING_OFFICER, add_to_now, build_keyed_act, build_officer
from tests.factories.populated import populate


@pytest.fixture
def database_with_returns(database: Database) -> Database:
    """Five returned dossiers, due at different times, two without a limit."""
    for number, days in enumerate((3, None, 1, 2, None)):
        case = samples.store_nomination(
            database, NominationStage.IN_BLOC, f"u{number}", proposed_at=add_to_now(minutes=number)
        )
        due_at = add_to_now(days=days) if days is not None else None
        samples.send_back(database, case, add_to_now(hours=10 - number), due_at)
    return database


def test_a_line_says_of_a_case_what_its_state_says(database_with_returns):
    for line in database_with_returns.case_queries.list_nomination_rows(NominationFilter()).items:
        state = database_with_returns.case_queries.get_nomination(line.id)
        for name in vars(line):
            if name != "due_at":
                assert getattr(line, name) == getattr(state, name), name
        assert line.chain == state.chain
        limits = [task.until for task in database_with_returns.case_queries.list_case_tasks(line.chain)]
        assert [line.due_at] == limits
    assert database_with_returns.case_queries.find_nomination_rows_by_id([], EVERYTHING) == {}
    some = database_with_returns.case_queries.list_nomination_rows(NominationFilter(), limit=2).items
    assert database_with_returns.case_queries.find_nomination_rows_by_id(
        [*(row.id for row in some), "x"], EVERYTHING
    ) == {row.id: row for row in some}


@pytest.mark.parametrize(
    ("order", "units"),
    [(CaseOrder.NEWEST, "43210"), (CaseOrder.DUE, "23014"), (CaseOrder.NAME, "01234"), (CaseOrder.WAITING, "43210")],
)
@pytest.mark.parametrize("reverse", [False, True])
@pytest.mark.parametrize("limit", [1, 2, 5])
def test_a_list_is_sorted_and_paged_both_ways(database_with_returns, order, units, reverse, limit):
    lines = partial(
        database_with_returns.case_queries.list_nomination_rows, NominationFilter(), order, limit=limit, reverse=reverse
    )
    listed = "".join(row.unit_id[1:] for page in iterate_pages(lines) for row in page)
    assert listed == (units[::-1] if reverse else units)


def _join_unit_ids(database: Database, filters: NominationFilter) -> str:
    lines = database.case_queries.list_nomination_rows(filters, CaseOrder.NAME).items
    return "".join(line.unit_id[1:] for line in lines)


def _withdraw(database: Database, unit_id: str) -> None:
    case = database.case_queries.get_nomination(samples.new_nomination(unit_id).id)
    out = build_keyed_act("out", build_officer(unit_id), add_to_now(hours=20), "Xin rút")
    samples.move(database, case, NominationAct.WITHDRAW, out)


def test_lists_are_narrowed_by_what_is_late_open_or_waits_for_somebody(database_with_returns):
    assert _join_unit_ids(database_with_returns, NominationFilter(due_before=add_to_now(days=2, minutes=1))) == "23"
    assert _join_unit_ids(database_with_returns, NominationFilter(unit_ids=("u1", "u4"))) == "14"
    assert _join_unit_ids(database_with_returns, NominationFilter(subject_kind=SubjectKind.HOUSEHOLD)) == ""
    assert (
        _join_unit_ids(database_with_returns, NominationFilter(awaited_actor_and_time=(build_officer("u3"), NOW)))
        == "3"
    )
    assert _join_unit_ids(database_with_returns, NominationFilter(awaited_actor_and_time=(STANDING_OFFICER, NOW))) == ""
    _withdraw(database_with_returns, "u3")
    assert _join_unit_ids(database_with_returns, NominationFilter(is_open=True)) == "0124"
    assert _join_unit_ids(database_with_returns, NominationFilter(due_before=add_to_now(days=9))) == "02"


def test_stages_and_facets_are_counted(database_with_returns):
    database_with_returns.cases.record_nomination(samples.build_proposal_step("new", 2024))
    now = add_to_now(days=1, hours=1)
    assert database_with_returns.case_queries.count_cases_by_stage(NominationFilter(), now) == {
        NominationStage.RETURNED: StageCount(case_count=5, late_count=1),
        NominationStage.IN_BLOC: StageCount(case_count=1, late_count=0),
    }
    assert database_with_returns.case_queries.count_cases_by_facet(NominationFilter(), Facet.AWARD) == {samples.FLAG: 6}
    worded = NominationFilter(year=2024, text="đơn vị")
    assert database_with_returns.case_queries.count_cases_by_facet(worded, Facet.AWARD) == {samples.FLAG: 1}
    of_2024 = NominationFilter(year=2024, visible_to=EVERYTHING)
    assert database_with_returns.case_queries.count_cases_by_facet(of_2024, Facet.YEAR) == {2023: 5, 2024: 1}
    assert database_with_returns.case_queries.count_cases_by_facet(of_2024, Facet.STAGE) == {NominationStage.IN_BLOC: 1}
    assert database_with_returns.case_queries.count_cases_by_facet(of_2024, Facet.AWARD) == {samples.FLAG: 1}


def test_counts_keep_step_with_whatever_is_written(database_with_returns):
    _withdraw(database_with_returns, "u3")
    by_stage = database_with_returns.case_queries.count_cases_by_facet(NominationFilter(), Facet.STAGE)
    assert by_stage == {NominationStage.RETURNED: 4, NominationStage.WITHDRAWN: 1}
    still_open = NominationFilter(is_open=True)
    assert database_with_returns.case_queries.count_cases_by_facet(still_open, Facet.STAGE) == {
        NominationStage.RETURNED: 4
    }
    run_sql(database_with_returns, "DELETE FROM nominations WHERE unit_id = 'u3'")
    assert database_with_returns.case_queries.count_cases_by_facet(NominationFilter(), Facet.STAGE) == {
        NominationStage.RETURNED: 4
    }


def test_names_are_sorted_as_in_a_vietnamese_dictionary():
    """Word by word, each by its letters and then its tone; people by their given name."""
    units = ["Ban Dân tộc", "Bảo hiểm Xã hội", "Báo Bắc Kạn", "Công an", "Đài Truyền hình"]
    units += ["Sở Tài chính", "Sở Tư pháp", "Sở Xây dựng", "Sở Y tế", "Tỉnh Đoàn", "Trường 2"]
    assert sorted(set(units), key=vietnamese_sort_key) == units
    people = ["Trần Văn An", "Lê Văn Anh", "Đỗ Ánh", "Nguyễn Thị Ân", "Lê Bình", "Hoàng Văn Đạt"]
    people += ["Bà Lý Ngọc Hà", "Nguyễn Văn Hà (1985)", "Trần Thị Hà", "Lê Thị Hạ", "Phạm Văn Hạ"]
    by_given_name = sorted(set(people), key=lambda name: vietnamese_sort_key(name, is_person=True))
    assert by_given_name == people


def test_a_persons_tasks_are_counted_by_what_they_are_on(database_with_returns):
    database_with_returns.cases.record_round(samples.build_open_round_step())
    counts = database_with_returns.case_queries.count_tasks_by_case_type(
        build_officer("u2"), NOW + timedelta(days=1, hours=1)
    )
    assert {case_type: (count.tasks, count.late) for case_type, count in counts.items()} == {
        "nomination": (1, 1),
        "round": (1, 0),
    }
    assert database_with_returns.case_queries.count_tasks_by_case_type(build_officer("nobody"), NOW) == {}


@pytest.mark.slow
def test_the_pages_of_a_list_follow_the_deadline_that_is_shown(database):
    queries = populate(database).database.case_queries
    of_bloc = Visibility(reads_everything=False, round_ids=("2023.vhxh", "2024.vhxh", "2024.kinh-te"))
    for visibility, reverse in product((EVERYTHING, of_bloc), (False, True)):
        filters = NominationFilter(visible_to=visibility)
        own_rows = queries.list_nomination_rows(filters, limit=500).items
        shown_rows = queries.add_list_deadlines(own_rows, visibility)
        assert shown_rows != own_rows
        deadlines = {row.id: row.due_at or datetime.max.replace(tzinfo=UTC) for row in shown_rows}

        read_page = partial(queries.list_nomination_rows, filters, CaseOrder.DUE, limit=3, reverse=reverse)
        ids = [row.id for row in chain.from_iterable(iterate_pages(read_page))]

        assert sorted(ids) == sorted(deadlines)
        assert [deadlines[id_] for id_ in ids] == sorted(deadlines.values(), reverse=reverse)
