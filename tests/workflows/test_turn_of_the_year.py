"""Signed on the last evening of December, numbered and issued in January."""

from datetime import UTC, datetime, time, timedelta

import pytest

from suyton.adapters.persistence.decisions.queries import DecisionFilter
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.domain.decision.issuing.paper import get_decision_date, get_signing_date
from suyton.domain.ministry_report_tables import get_reporting_period
from suyton.domain.working_days import HANOI, end_of_day, format_official_date
from suyton.papers.certificate import build_certificate_pages
from suyton.papers.prize_money_table import build_prize_money_table
from tests.environments.offices import run_office
from tests.papers.samples import OFFICE_FILE
from tests.support.office import Office

pytestmark = pytest.mark.slow


async def test_a_decision_belongs_to_the_year_of_its_number(time_skipping, sqlite_database):
    async with run_office(time_skipping, sqlite_database) as office:
        nomination = await office.create_nomination_at("awaiting_decision")
        new_years_eve = (await office.now()).astimezone(HANOI).date().replace(month=12, day=31)
        new_year = new_years_eve + timedelta(days=1)
        decision_id = await office.put_in_draft(nomination)
        await _sleep_until(office, datetime.combine(new_years_eve, time(23, 30), HANOI))
        await office.prepare_and_sign(decision_id)
        await _sleep_until(office, datetime.combine(new_year, time(8), HANOI))
        await office.assign_number(decision_id)
        await office.seal_and_issue(decision_id, publish=True)
        await office.wait_for_stage(nomination, "awarded")

        queries = sqlite_database.case_queries
        decision = queries.get_decision(decision_id)
        case = queries.get_nomination(nomination)
        assert (get_signing_date(decision), get_decision_date(decision)) == (new_years_eve, new_year)
        assert decision.number == "01/QĐ-UBND"
        assert queries.peek_next_decision_number(decision, new_year.year) == "02/QĐ-UBND"
        assert queries.peek_next_decision_number(decision, new_years_eve.year) == "01/QĐ-UBND"
        ids_per_year = [
            {
                listed_decision.id
                for listed_decision in queries.list_decisions(filters=DecisionFilter(dated_in=year)).items
            }
            for year in (new_years_eve.year, new_year.year)
        ]
        assert ids_per_year == [set(), {decision_id}]

        certificate = build_certificate_pages(decision, OFFICE_FILE, office.rulebook, get_decision_date(decision))
        money = build_prize_money_table(
            decision, OFFICE_FILE, office.rulebook, get_signing_date(decision), get_decision_date(decision)
        )
        assert certificate["decision"] == {"number": decision.number, "dated": format_official_date(new_year)}
        assert certificate["dated"] == OFFICE_FILE.format_place_and_date(new_year)
        assert money["decision"]["dated"] == format_official_date(new_year)

        [honour] = sqlite_database.subject_records.record(case.honoured_id).honours
        assert (honour.year, honour.decided_on) == (case.year, new_year)
        counted = [
            queries.count_by_report_category(NominationFilter(decided_between=get_reporting_period(year)))
            for year in (new_years_eve.year, new_year.year)
        ]
        assert [sum(counts.values()) for counts in counted] == [0, 1]
        assert queries.compute_statistics(NominationFilter(), datetime.now(UTC)).years == {case.year: 1}


async def _sleep_until(office: Office, at: datetime) -> None:
    await office.environment.sleep(max(at - await office.now(), timedelta()))


async def test_a_decision_numbered_in_the_old_year_stays_there_though_sealed_in_the_new(time_skipping, sqlite_database):
    async with run_office(time_skipping, sqlite_database) as office:
        nomination = await office.create_nomination_at("awaiting_decision")
        last_day = (await office.now()).astimezone(HANOI).date().replace(month=12, day=31)
        decision_id = await office.put_in_draft(nomination)
        await _sleep_until(office, datetime.combine(last_day, time(23, 30), HANOI))
        await office.prepare_and_sign(decision_id)
        await office.assign_number(decision_id)
        await _sleep_until(office, datetime.combine(last_day, time(8), HANOI) + timedelta(days=2))
        await office.seal_and_issue(decision_id)
        await office.wait_for_stage(nomination, "awarded")
        case = sqlite_database.case_queries.get_nomination(nomination)
        assert case.decided_at == end_of_day(last_day)
        [honour] = sqlite_database.subject_records.record(case.honoured_id).honours
        assert honour.decided_on == last_day
