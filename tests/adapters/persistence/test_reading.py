"""Lists, filters and pages."""

from functools import partial

import pytest

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decisions.queries import DecisionFilter, DecisionLine
from suyton.adapters.persistence.history.entry_filters import HistoryFilter
from suyton.adapters.persistence.paging import Page, iterate_pages
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision
from suyton.domain.errors import CursorInvalid, Unknown
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.sitting.state import Sitting
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import add_to_now, build_keyed_act, build_officer
from tests.adapters.persistence.signing_walk import to_be_signed
from tests.support.statements import capture_statements


@pytest.fixture
def sample_database(database: Database) -> Database:
    """Seven nominations of 2023 and three of 2024, in two blocs; one is withdrawn."""
    for number in range(10):
        year = 2023 if number < 7 else 2024
        bloc_id = "vhxh" if number % 2 == 0 else "kinh-te"
        step = samples.alter_step(samples.build_proposal_step(f"u{number}", year), bloc_id=bloc_id)
        database.cases.record_nomination(step)
        if number == 3:
            out = build_keyed_act("out", build_officer("u3"), add_to_now(hours=1), "Xin rút")
            samples.move(database, step.state, NominationAct.WITHDRAW, out)
    return database


def list_unit_ids(database: Database, **filters: object) -> list[str]:
    page = database.case_queries.list_nominations(NominationFilter(**filters))  # type: ignore[arg-type]
    return [case.unit_id for case in page.items]


def test_nominations_are_filtered_by_each_field(sample_database):
    assert list_unit_ids(sample_database, year=2024) == ["u7", "u8", "u9"]
    assert list_unit_ids(sample_database, round_id="2024.vhxh") == ["u7", "u8", "u9"]
    assert list_unit_ids(sample_database, bloc_id="kinh-te", year=2023) == ["u1", "u3", "u5"]
    assert list_unit_ids(sample_database, unit_id="u5") == ["u5"]
    assert list_unit_ids(sample_database, award_id="another") == []
    assert list_unit_ids(sample_database, stages=(NominationStage.WITHDRAWN,)) == ["u3"]


def test_the_latest_year_comes_first(sample_database):
    assert list_unit_ids(sample_database)[:4] == ["u7", "u8", "u9", "u0"]


@pytest.mark.parametrize("typed", ["Dân tộc", "dân TỘC", "dan toc", "ban dan", "tộc ban", "Ban Dân tộc"])
def test_a_name_is_found_however_it_is_typed(database, typed):
    database.cases.record_nomination(samples.build_proposal_step("ban-dan-toc"))
    database.cases.record_nomination(samples.build_proposal_step("so-y-te"))
    assert list_unit_ids(database, text=typed) == ["ban-dan-toc"]


@pytest.mark.parametrize("typed", ["%", "vhxh_u", "\\", "đơn vị %"])  # unit
def test_special_sql_characters_are_matched_literally(sample_database, typed):
    assert list_unit_ids(sample_database, text=typed) == []
    assert len(list_unit_ids(sample_database, text="đơn vị")) == 10  # unit


def test_visibility_limits_what_is_read(sample_database):
    assert list_unit_ids(sample_database, visible_to=Visibility(reads_everything=False)) == []
    assert list_unit_ids(sample_database, visible_to=Visibility(reads_everything=False, unit_ids=("u1",))) == ["u1"]
    visibility = Visibility(reads_everything=False, unit_ids=("u8",), round_ids=("2023.vhxh",))
    assert list_unit_ids(sample_database, visible_to=visibility) == ["u8", *(f"u{number}" for number in range(7))]
    assert len(list_unit_ids(sample_database, visible_to=Visibility(reads_everything=True))) == 10


@pytest.mark.parametrize("limit", [1, 3, 10, 11])
def test_paging_shows_every_nomination_once(sample_database, limit):
    pages = list(iterate_pages(partial(sample_database.case_queries.list_nominations, NominationFilter(), limit=limit)))
    assert [item.unit_id for page in pages for item in page] == list_unit_ids(sample_database)
    assert len(pages) == -(-10 // limit)


def test_nominations_are_found_by_their_ids_in_one_query(sample_database):
    listed = sample_database.case_queries.list_nominations(NominationFilter(year=2024)).items
    ids = [case.id for case in listed]
    with capture_statements(sample_database.engine) as statements:
        cases_by_id = sample_database.case_queries.find_nominations_by_id([*ids, "none"])
    assert cases_by_id == {case.id: case for case in listed}
    assert len(cases_by_id) > 1
    assert len(statements) == 1
    assert sample_database.case_queries.find_nominations_by_id([]) == {}


@pytest.mark.parametrize("cursor", ["x", "é", "WzFd", "WzEsMl0=", "bnVsbA==", "WzIwMjMsIG51bGxd"])
def test_a_cursor_from_elsewhere_is_invalid(sample_database, cursor):
    with pytest.raises(CursorInvalid):
        sample_database.case_queries.list_nominations(NominationFilter(), cursor)
    with pytest.raises(CursorInvalid):
        sample_database.case_queries.list_audit_entries(HistoryFilter(), cursor)


def _list_keys(database: Database, **filters: object) -> list[tuple[str, str]]:
    page = database.case_queries.list_audit_entries(HistoryFilter(**filters))  # type: ignore[arg-type]
    return [(hashed.entry.account_id, hashed.entry.key) for hashed in page.items]


def test_history_is_filtered_by_each_field(sample_database):
    chain = samples.new_nomination("u3").chain
    assert _list_keys(sample_database, chain=chain) == [("u3", "k1"), ("u3", "out")]
    assert _list_keys(sample_database, unit_id="u3") == [("u3", "out"), ("u3", "k1")]
    assert _list_keys(sample_database, account_id="u3") == [("u3", "out"), ("u3", "k1")]
    assert _list_keys(sample_database, tag="unit:nomination:withdrawn") == [("u3", "out")]
    assert _list_keys(sample_database, stage="withdrawn") == [("u3", "out")]
    assert len(_list_keys(sample_database, bloc_id="kinh-te")) == 6
    assert len(_list_keys(sample_database, award_id=samples.FLAG)) == 11
    assert _list_keys(sample_database, case_type="round") == []
    assert len(_list_keys(sample_database, case_type="nomination", before=add_to_now(hours=1))) == 10
    assert _list_keys(sample_database, since=add_to_now(hours=1)) == [("u3", "out")]
    assert _list_keys(sample_database, since=add_to_now(hours=2)) == []


def test_the_history_shows_who_acted_for_whom_on_a_units_cases(database):
    database.accounts.record_signing_assignment(samples.ASSIGNMENT, samples.CHAIRMAN, "assign", samples.LONG_AGO)
    for unit in ("u1", "u2"):
        listed = samples.store_nomination(database, NominationStage.AWAITING_DECISION, unit, decision_id=f"d-{unit}")
        draft = samples.build_draft_step((listed,), f"d-{unit}")
        database.cases.record_decision(to_be_signed(database, draft))
    signed = _list_keys(database, for_another=True, unit_and_year=("u1", 2023))
    assert signed == [(samples.SIGNER.account_id, "d-u1:sign")]
    assert len(_list_keys(database, for_another=True)) == 2
    assert len(_list_keys(database, unit_and_year=("u1", 0))) == 4
    assert _list_keys(database, unit_and_year=("u1", 2022)) == []
    assert len(_list_keys(database, role="vice_chairman")) == 4
    tags = ("signer:decision:signed", "standing:decision:drafted")
    filters = HistoryFilter(tags=tags)
    newest = database.case_queries.list_audit_entries(filters).items
    assert len(newest) == 4
    assert database.case_queries.list_audit_entries(filters, oldest_first=True).items == newest[::-1]


def test_visibility_limits_the_history_too(database):
    in_bloc = samples.build_proposal_step("u0", 2023, key="in the bloc")
    in_next_year = samples.build_proposal_step("u1", 2024, key="in the next year")
    in_other_bloc = samples.alter_step(
        samples.build_proposal_step("u2", 2023, key="in another bloc"), bloc_id="kinh-te"
    )
    for step in (in_bloc, in_next_year, in_other_bloc):
        database.cases.record_nomination(step)
    withdrawal = build_keyed_act("withdrawn", build_officer("u2"), add_to_now(hours=1), "Xin rút")
    samples.move(database, in_other_bloc.state, NominationAct.WITHDRAW, withdrawal)

    def list_visible_keys(**scopes):
        return sorted(key for _, key in _list_keys(database, visible_to=Visibility(reads_everything=False, **scopes)))

    assert list_visible_keys() == []
    assert list_visible_keys(unit_ids=("u2",)) == ["in another bloc", "withdrawn"]
    assert list_visible_keys(round_ids=("2023.vhxh",)) == ["in the bloc"]
    assert list_visible_keys(round_ids=("2024.vhxh",)) == ["in the next year"]


@pytest.mark.parametrize("chain", ["", samples.new_nomination("u3").chain])
def test_paging_shows_every_entry_once(sample_database, chain):
    filters = HistoryFilter(chain=chain)
    pages = iterate_pages(partial(sample_database.case_queries.list_audit_entries, filters, limit=1))
    entries = [hashed for page in pages for hashed in page]
    assert tuple(entries) == sample_database.case_queries.list_audit_entries(filters).items
    assert len({hashed.hash for hashed in entries}) == (2 if chain else 11)


def test_a_page_is_not_disturbed_by_what_is_added_meanwhile(sample_database):
    first = sample_database.case_queries.list_audit_entries(HistoryFilter(), limit=6)
    sample_database.cases.record_nomination(samples.build_proposal_step("late"))
    second = sample_database.case_queries.list_audit_entries(HistoryFilter(), first.next_cursor, 6)
    keys = [(hashed.entry.account_id, hashed.entry.key) for hashed in (*first.items, *second.items)]
    assert len(keys) == len(set(keys)) == 11


def test_rounds_are_filtered_and_paged(database):
    for year in (2022, 2023, 2024):
        database.cases.record_round(samples.build_open_round_step(year))
    first = database.case_queries.list_rounds(limit=2)
    assert [round_.year for round_ in first.items] == [2024, 2023]
    rest = database.case_queries.list_rounds(cursor=first.next_cursor, limit=2)
    assert [round_.year for round_ in rest.items] == [2022]
    assert [round_.year for round_ in database.case_queries.list_rounds(year=2023).items] == [2023]
    assert len(database.case_queries.list_rounds(bloc_id="vhxh").items) == 3
    assert database.case_queries.list_rounds(bloc_id="x").items == ()


def _list_ids(page: Page[Sitting] | Page[Decision] | Page[DecisionLine]) -> list[str]:
    return [item.id for item in page.items]


def test_sittings_and_decisions_are_paged_from_the_latest(database):
    for number in range(3):
        council = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL, f"c{number}")
        signing = samples.store_nomination(database, NominationStage.AWAITING_DECISION, f"d{number}")
        sitting = samples.build_convene_step((council,), f"s-{number}")
        database.cases.record_sitting(samples.redate_step(sitting, add_to_now(minutes=number)))
        draft = samples.build_draft_step((signing,), f"d-{number}")
        database.cases.record_decision(samples.redate_step(draft, add_to_now(minutes=number)))
    sittings = database.case_queries.list_sittings(limit=2)
    assert _list_ids(sittings) == ["s-2", "s-1"]
    assert _list_ids(database.case_queries.list_sittings(sittings.next_cursor, 2)) == ["s-0"]
    decisions = database.case_queries.list_decisions(limit=2)
    assert _list_ids(decisions) == ["d-2", "d-1"]
    assert _list_ids(database.case_queries.list_decisions(decisions.next_cursor, 2)) == ["d-0"]
    drafted = decisions.items[0]
    listed = database.case_queries.list_decision_rows(DecisionFilter())
    assert _list_ids(listed) == ["d-2", "d-1", "d-0"]
    line = listed.items[0]
    assert (line.honoured_name, line.recipient_count) == (drafted.honoured_name, 1)
    assert (line.stage, line.due_at, line.dated_on) == (drafted.stage, drafted.due_at, None)
    for filters, there in (
        (DecisionFilter(drafted.award_id, drafted.stage, samples.NOW.year), 3),
        (DecisionFilter(award_id="another_award"), 0),
        (DecisionFilter(stage=DecisionStage.ISSUED), 0),
        (DecisionFilter(year=samples.NOW.year - 1), 0),
        (DecisionFilter(visible_to=Visibility(reads_everything=False)), 0),
    ):
        assert len(database.case_queries.list_decisions(filters=filters).items) == there, filters


def test_a_decision_is_listed_under_the_award_year_of_its_nominations(database):
    year = samples.NOW.year
    for decision_id, pointer, refers_to in (
        ("granted", "granted", ""),
        ("correction", "granted", "granted"),
        ("sent-back", "", ""),
    ):
        case = samples.store_nomination(
            database,
            NominationStage.AWAITING_DECISION,
            id=f"{year - 1}.{decision_id}",
            year=year - 1,
            decision_id=pointer,
        )
        database.cases.record_decision(
            samples.alter_step(samples.build_draft_step((case,), decision_id), refers_to=refers_to)
        )
    listed = {
        award_year: set(_list_ids(database.case_queries.list_decisions(filters=DecisionFilter(year=award_year))))
        for award_year in (year - 1, year)
    }
    assert listed == {year - 1: {"granted", "correction", "sent-back"}, year: set()}


@pytest.mark.parametrize("oldest_first", [False, True])
def test_pages_of_an_award_year_merge_its_nominations_with_its_decisions(sample_database, oldest_first):
    case = samples.store_nomination(
        sample_database, NominationStage.AWAITING_DECISION, "u10", year=2023, decision_id="granted"
    )
    sample_database.cases.record_decision(samples.build_draft_step((case,), "granted"))
    read = partial(sample_database.case_queries.list_audit_entries, oldest_first=oldest_first)
    chains = ("nomination:2023.", case.chain, "decision:granted")
    expected = [link for link in read(HistoryFilter()).items if link.entry.chain.startswith(chains)]
    assert {link.entry.chain.partition(":")[0] for link in expected} == {"nomination", "decision"}
    pages = list(iterate_pages(partial(read, HistoryFilter(award_year=2023), limit=2)))
    assert [link for page in pages for link in page] == expected
    assert {len(page) for page in pages[:-1]} == {2}


def test_a_missing_subject_is_unknown(database):
    queries = database.case_queries
    for ask in (
        queries.get_nomination,
        queries.get_round,
        queries.get_ballot_view,
        queries.get_sitting,
        queries.get_decision,
        queries.get_unit,
        queries.get_bloc,
        queries.get_council,
    ):
        with pytest.raises(Unknown):
            ask("x")
    with pytest.raises(Unknown):
        queries.get_bloc_year("x", 2023)
    assert queries.find_act_receipt("nomination:x", "k") is None
    assert queries.list_chain_entries("nomination:x") == ()


def test_a_database_that_does_not_answer_is_not_ready():
    with Database.connect("postgresql://nobody@127.0.0.1:1/nothing?connect_timeout=1") as gone:
        assert not gone.case_queries.is_database_ready()
