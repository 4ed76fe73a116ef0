"""An act on paper is found under whoever signed or chaired, and a year's approvals are one list."""

import re
from datetime import date

import pytest

from suyton.domain.ballot.paper_count import PaperVotes
from suyton.domain.decision.requests import ClearDraft
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.sitting.requests import ConfirmPaperCount, EnterPaperCount
from suyton.domain.sitting.vote_count import tally_paper_votes
from tests.api.callers import read_problem, sign_in_client
from tests.api.history.over_time.timed_acts import (
    REVIEWER,
    convene_for_nine_o_clock,
    enter_paper,
    pick,
    record_result,
)
from tests.factories.populated import populate
from tests.factories.registrar import FILE
from tests.pages.page_reading import read_csv, read_page
from tests.pages.signing_in import sign_in
from tests.support.timed_office import OFFICE, YEAR, build_time

pytestmark = pytest.mark.slow


JANUARY = {"since": build_time(1, 1).isoformat(), "before": build_time(2, 1).isoformat()}
FEBRUARY = {"since": build_time(2, 1).isoformat(), "before": build_time(3, 1).isoformat()}


async def list_tags(auditor, account_id, **filters):
    return [
        item["entry"]["tag"]
        for item in await auditor.read_list("/history", **({"account_id": account_id} if account_id else {}), **filters)
    ]


@pytest.fixture
def paper_decision(office):
    """A decision that was signed on 9 January, and entered on 10 February."""
    case, draft = office.draft(office.pass_appraisal(office.propose()))
    office.move_to(2, 10)
    decision = enter_paper(office, draft, date(YEAR, 1, 9))
    office.record_system_acts(case, NominationAct.AWARD, decision_id=decision.id)
    return decision


async def test_a_signature_is_the_signers_on_its_date_and_the_clerks_on_the_day_of_entry(paper_decision, auditor):
    entered = ["clerk:decision:issued_on_paper"]
    assert await list_tags(auditor, "pho-chu-tich", **JANUARY) == entered
    assert await list_tags(auditor, "pho-chu-tich", **FEBRUARY) == []
    assert await list_tags(auditor, "van-thu", **JANUARY) == []
    assert await list_tags(auditor, "van-thu", **FEBRUARY) == entered


async def test_a_question_tells_the_signer_from_the_clerk(paper_decision, office, client):
    signer, clerk = (office.actor(login).name for login in ("pho-chu-tich", "van-thu"))
    await sign_in(client, "kiem-toan")
    for name, answer in ((signer, f"{signer} duyệt"), (clerk, f"{clerk} ghi nhận chữ ký của người khác")):
        page = await client.get("/history", params={"q": f"{name} đã duyệt gì năm {YEAR}"}, follow_redirects=True)
        assert answer in page.text  # "approved", and "entered the signature of another person"
    (row,) = read_csv(await client.get("/history.csv?account_id=pho-chu-tich"))
    assert row["Ngày của văn bản"] == "09/01/2026"


async def test_a_count_on_paper_is_the_chairs_on_the_day_of_the_vote(office, auditor):
    sitting = convene_for_nine_o_clock(office)
    office.move_to(2, 10)
    present = tuple(seat.account_id for seat in sitting.seats)
    votes = (PaperVotes(sitting.agenda[0].nomination_id, len(present)),)
    count = EnterPaperCount(office.actor("thu-ky"), build_time(1, 6), len(present), votes, present, minutes=FILE)
    sitting = office.record_request(sitting, count)
    sitting = office.record_request(sitting, ConfirmPaperCount(office.actor(OFFICE), sitting.paper_counts[0].ballot_id))
    office.conclude(sitting, tally_paper_votes(sitting, office.rulebook))

    chair = sitting.presiding
    (item,) = await auditor.read_list("/history", account_id=chair.account_id, **JANUARY)
    assert (item["entry"]["tag"], item["caused_by"]["name"]) == ("council:sitting:concluded", chair.name)
    assert await list_tags(auditor, chair.account_id, **FEBRUARY) == []
    assert await list_tags(auditor, "", tag="council:sitting:concluded", **JANUARY) == ["council:sitting:concluded"]
    assert await list_tags(auditor, "thu-ky", **FEBRUARY) == ["council:paper_count:entered"]


async def test_a_cases_progress_has_the_date_of_its_paper(office, client):
    case, _ = office.draft(office.pass_appraisal(office.propose()))
    office.move_to(2, 10)
    record_result(office, case, NominationAct.AWARD, decided_on="2026-01-09")
    await sign_in(client, "kiem-toan")
    page = await client.get(f"/nominations/{case.id}", headers={"Accept-Language": "en"})
    assert re.search("Signing ?9 Jan", read_page(page.text).words)


async def test_a_years_approvals_name_everybody_who_approved(office, auditor, client):
    case, draft = office.draft(office.pass_appraisal(office.propose()), reviewer=REVIEWER)
    office.award(case, office.record_request(draft, ClearDraft(office.actor(REVIEWER))))
    names = [office.actor(login).name for login in (OFFICE, REVIEWER, "pho-chu-tich")]

    (row,) = await auditor.read_list("/nominations/approvals", award_year=YEAR)
    assert (row["stage"], row["decision"]["signer_id"]) == ("awarded", "pho-chu-tich")
    assert [row["appraisal"]["name"], row["reviews"][0]["name"], row["decision"]["signer"]] == names
    assert await auditor.read_list("/nominations/approvals", award_year=YEAR + 1) == []
    await sign_in(client, "kiem-toan")
    (exported,) = read_csv(await client.get(f"/approvals.csv?year={YEAR}"))
    assert all(name in str(exported) for name in names)


@pytest.mark.parametrize("login", ["kiem-toan", "ban-dan-toc", "so-van-hoa", "so-tai-chinh"])
async def test_a_reader_gets_only_what_the_summaries_show_them(office, client, login):
    populate(office.database)
    reader = await sign_in_client(client, login)
    rows = await reader.read_list("/nominations/approvals")
    assert pick(rows, "id") == pick(await reader.read_list("/nominations"), "id")
    for row in rows:
        summary = await reader.read(f"/nominations/{row['id']}/summary")
        shared_fields = ("bloc_vote", "council_vote", "decision")
        assert pick([row], *shared_fields) == pick([summary], *shared_fields)
        approvers = {approval["name"] for approval in (row["appraisal"], *row["reviews"]) if approval}
        assert approvers <= {step["person"] for step in summary["history"]}


@pytest.mark.parametrize("path", ["/nominations", "/rounds", "/decisions", "/waits"])
async def test_a_list_takes_the_award_year_under_both_names(office, auditor, path):
    populate(office.database)
    assert await auditor.read_list(path, award_year=2023) == await auditor.read_list(path, year=2023) != []
    assert await auditor.read_list(path, award_year=2020) == []
    assert read_problem(await auditor.get(path, year=2023, award_year=2024)) == (422, "request_invalid")
