"""What each reader sees of a draft under review. The Office reviews first, and then the Department of Justice."""

import re
from dataclasses import replace

import pytest

from suyton.adapters.persistence.queries.visibility import EVERYTHING
from suyton.domain import errors
from suyton.domain.decision.draft_review import DraftReview, ReviewStep
from suyton.domain.decision.requests import ClearDraft, ReturnDraft, TakeBackDraft, WordMerit
from suyton.domain.decision.state import DecisionKind
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.time_limits import find_max_time_at_stage
from suyton.domain.roles_and_permissions import Appointment, Role
from tests.api.callers import sign_in_client
from tests.factories.blanks import MERIT
from tests.factories.databases import list_reviewing_bodies
from tests.factories.stored_drafts import FLOOD, HOUSING, HUONG, SIGNER, store_draft
from tests.pages.page_reading import open_page, open_review, read_page, submit_form
from tests.pages.signing_in import open_as
from tests.support.people import LONG_AGO

pytestmark = pytest.mark.slow

OFFICE = ReviewStep("van-phong", "Văn phòng UBND tỉnh")
JUSTICE = ReviewStep("so-tu-phap", "Sở Tư pháp")
FIRST_REVIEWER = "thanh-tra"
SECOND_REVIEWER = "so-tai-chinh"
UNIT = "so-giao-duc"
NOMINATION = f"/nominations/2023.vhxh.{UNIT}.{MERIT}"
"""The nomination in the draft `d-1`."""
REMARK = "Ghi chú nội bộ"


@pytest.fixture
async def reviewed(populated, visitor):
    """Return the registrar of a province that lists both bodies, each with a reviewer."""
    if not populated.actor(FIRST_REVIEWER).scopes(Role.DRAFT_REVIEWER, populated.now):
        for login, step in ((FIRST_REVIEWER, OFFICE), (SECOND_REVIEWER, JUSTICE)):
            populated.database.accounts.add_appointment(login, Appointment(Role.DRAFT_REVIEWER, step.body_id, LONG_AGO))
        admin = await sign_in_client(visitor, "quan-tri")
        bodies = {"reviewer_body_ids": [OFFICE.body_id, JUSTICE.body_id]}
        await admin.post_act_ok("/provinces/bac-kan/reviewing-bodies", bodies)
    return populated


def put_in_review(registrar, draft_id, steps=(OFFICE, JUSTICE), author_ids=()):
    """Give a draft these steps of review, and store its tasks."""
    draft = registrar.database.case_queries.get_decision(draft_id)
    reviewed_draft = replace(draft, review=DraftReview(steps, author_ids), revision=draft.revision + 1)
    return registrar.overwrite(reviewed_draft, "review", draft.stage)


def store_draft_in_review(registrar, draft_id, **review):
    store_draft(registrar, draft_id, [(HUONG, f"Bác sĩ {draft_id}", FLOOD)])
    return put_in_review(registrar, draft_id, **review)


def clear(registrar, draft, login):
    return registrar.record_request(draft, ClearDraft(registrar.actor(login), REMARK))


async def test_a_reviewer_reads_the_briefing_and_clears_the_revision_shown(reviewed, recording_visitor, recorded):
    draft = store_draft_in_review(reviewed, "d-21")
    page = await open_as(recording_visitor, FIRST_REVIEWER, "/decisions/d-21")
    assert {"clear_draft", "return_draft"} <= page.acts
    assert "briefing" in page.ids
    assert "Đang soát xét dự thảo" in page.words  # "Draft under review"

    for act, typed in (("clear_draft", {}), ("return_draft", {"reason": "Sai"})):
        assert (await submit_form(recording_visitor, page.form(act), typed)).status_code == 303
        assert recorded.last[1].expected_revision == draft.revision


async def test_a_reviewer_who_may_not_review_and_the_standing_body_are_told_why(reviewed, visitor):
    store_draft_in_review(reviewed, "d-22", author_ids=(FIRST_REVIEWER,))
    for login, reason in ((FIRST_REVIEWER, "đã soạn hoặc sửa lời"), (SECOND_REVIEWER, "không chờ đơn vị soát xét")):
        page = await open_as(visitor, login, "/decisions/d-22")
        assert "clear_draft" not in page.acts
        assert reason in page.words  # "drafted or reworded", "not waiting for your review"

    home = await open_as(visitor, "so-noi-vu", "/tasks?act=take_back_draft")
    assert "/decisions/d-22#take_back_draft" in home.links
    assert "không thể qua bước soát xét" in home.words  # "cannot get past its review"
    page = await open_page(visitor, "/decisions/d-22")
    assert "take_back_draft" in page.acts
    assert "chưa soát xét được" in page.words  # "cannot be reviewed"
    assert "chờ Sở Nội vụ rút lại" in page.words  # "Sở Nội vụ has to withdraw it"


async def test_the_signer_and_the_clerk_get_a_draft_only_after_its_last_clearance(reviewed, visitor):
    draft = clear(reviewed, store_draft_in_review(reviewed, "d-23"), FIRST_REVIEWER)
    for login in (SIGNER, "van-thu", "so-noi-vu"):
        page = await open_as(visitor, login, "/decisions/d-23")
        assert page.acts.isdisjoint({"sign", "prepare", "hand_in_signed", "issue_on_paper"})
        assert not [link for link in page.links if "printed_draft" in link or "decision_id=d-23" in link]
        for url in ("/tasks", "/signing"):
            links = (await open_page(visitor, url)).links
            assert not [link for link in links if "/decisions/d-23" in link or "decision_id=d-23" in link]
    assert f"Chờ soát xét {JUSTICE.body_name}" in (await open_page(visitor, "/decisions")).words  # "To review"

    clear(reviewed, draft, SECOND_REVIEWER)
    names = [reviewed.actor(login).name for login in (FIRST_REVIEWER, SECOND_REVIEWER)]
    desk = await open_as(visitor, SIGNER, "/signing?decision_id=d-23")
    assert f"{names[0]}, {OFFICE.body_name}" in desk.words
    briefing = await (await sign_in_client(visitor, FIRST_REVIEWER)).read("/decisions/d-23/briefing")
    assert [step["clearance"]["name"] for step in briefing["review_steps"]] == names


async def test_the_drafter_learns_who_reviews_what_lapses_and_who_sent_back(reviewed, visitor):
    draft = clear(reviewed, store_draft_in_review(reviewed, "d-24"), FIRST_REVIEWER)
    page = await open_as(visitor, "so-noi-vu", "/decisions/d-24/citations")
    assert f"{OFFICE.body_name} hết hiệu lực" in page.words  # "lapses"

    reviewed.record_request(draft, ReturnDraft(reviewed.actor(SECOND_REVIEWER), "Thiếu căn cứ"))
    assert "/decisions/new?sent_back=d-24" in (await open_page(visitor, "/decisions/d-24")).links
    page = await open_page(visitor, "/decisions/new?sent_back=d-24")
    assert "đã soát xét và trả lại" in page.words  # "reviewed and sent back"

    review = await open_review(visitor, page.form("draft"), {"signer_id": SIGNER})
    assert f"→ {JUSTICE.body_name}" in review.words
    assert "Người ký nhận ngay" not in review.words  # "The signer gets it at once"


async def test_several_drafts_are_cleared_at_once_and_refusals_are_reported(reviewed, recording_visitor, recorded):
    store_draft_in_review(reviewed, "d-25")
    draft = store_draft_in_review(reviewed, "d-26")
    assert "/decisions/clearances" in (await open_as(recording_visitor, FIRST_REVIEWER, "/tasks")).links
    page = await open_page(recording_visitor, "/decisions/clearances")
    assert FLOOD in page.words
    assert len(page.ids) == len(set(page.ids))
    form = page.form("clear_draft")
    assert (await recording_visitor.post(form.action, data=form.untouched)).status_code == 422

    reviewed.record_request(draft, WordMerit(reviewed.actor("so-noi-vu"), HOUSING))
    answer = await submit_form(recording_visitor, form, {"decision_id": ["d-25", "d-26"]})
    assert "Đã thông qua 2 dự thảo" in read_page(answer.text).words  # "Drafts cleared: 2"
    assert recorded.last[1].expected_revision == draft.revision
    assert len(set(recorded.keys)) == 2

    recorded.refusal = errors.NotYourTurn(holder=JUSTICE.body_name)
    answer = await submit_form(recording_visitor, form, {"decision_id": ["d-25", "d-26"]})
    assert read_page(answer.text).words.count("Chưa thông qua:") == 2  # "Not cleared"


async def test_only_the_central_offices_learn_who_has_and_who_cleared_a_draft(reviewed, visitor):
    unit = await sign_in_client(visitor, UNIT)
    expected_without_review = (await unit.read(f"{NOMINATION}/summary"))["decision_expected_by"]
    draft = clear(reviewed, put_in_review(reviewed, "d-1"), FIRST_REVIEWER)
    assert (await unit.read(f"{NOMINATION}/summary"))["decision_expected_by"] > expected_without_review

    reviewer_name = reviewed.actor(FIRST_REVIEWER).name
    summary = await (await sign_in_client(visitor, "kiem-toan")).read(f"{NOMINATION}/summary")
    assert [(action["action"], action["who"]) for action in summary["waiting_for"]] == [
        ("clear_draft", [JUSTICE.body_name])
    ]
    assert reviewer_name in [step["person"] for step in summary["history"] if step["is_approval"]]
    assert f"{reviewer_name}, {OFFICE.body_name}" in (await open_as(visitor, "kiem-toan", NOMINATION)).words

    assert [action["action"] for action in (await unit.read(f"{NOMINATION}/summary"))["waiting_for"]] == [
        "review_draft"
    ]
    assert [party["role"] for party in (await unit.read(f"{NOMINATION}/explain"))["awaited"]] == ["draft_reviewer"]
    for url in (NOMINATION, "/tasks"):
        words = (await open_as(visitor, UNIT, url)).words
        assert "đang được soát xét" in words  # "is being checked"
        assert "lãnh đạo tỉnh ký" not in words  # "with the province's leaders for signature"

    reviewed.sign_and_issue(clear(reviewed, draft, SECOND_REVIEWER))
    paths = ("/decisions/d-1", "/decisions/d-1/history", NOMINATION, f"{NOMINATION}/history")
    api_paths = ("/decisions/d-1", "/history?chain=decision:d-1", f"{NOMINATION}/summary")
    for url in (*paths, "/history?chain=decision:d-1", *(f"/api/v1{path}" for path in api_paths)):
        answer = await visitor.get(url, headers=unit.headers)
        assert answer.status_code == 200, url
        assert REMARK not in answer.text, url
        without_people_filter = re.sub("<option.*?</option>", "", answer.text)
        assert reviewer_name not in without_people_filter, url
    assert await unit.read_list("/history", chain="decision:d-1", account_id=FIRST_REVIEWER) == []


def test_each_restart_of_the_signing_limit_extends_the_time_allowed(registrar):
    database = registrar.database
    rulebook = registrar.rulebook
    list_reviewing_bodies(database, OFFICE.body_id, JUSTICE.body_id)
    for login, step in ((FIRST_REVIEWER, OFFICE), (SECOND_REVIEWER, JUSTICE)):
        database.accounts.add_appointment(login, Appointment(Role.DRAFT_REVIEWER, step.body_id, LONG_AGO))
    case = database.case_queries.get_nomination(NOMINATION.removeprefix("/nominations/"))

    draft = clear(registrar, put_in_review(registrar, "d-1"), FIRST_REVIEWER)
    draft = registrar.record_request(draft, WordMerit(registrar.actor("so-noi-vu"), HOUSING))
    registrar.sign_and_issue(clear(registrar, clear(registrar, draft, FIRST_REVIEWER), SECOND_REVIEWER))
    registrar.record_system_acts(case, NominationAct.AWARD)

    timeliness = database.case_queries.measure_timeliness(2023, EVERYTHING, lambda _: rulebook, registrar.now)
    (signing,) = [stage for stage in timeliness.kinds[0].stages if stage.stage is NominationStage.IN_SIGNING]
    usual_limit = find_max_time_at_stage(NominationStage.IN_SIGNING, rulebook).value
    assert signing.limits == (usual_limit, usual_limit + 4 * rulebook.signing_limit_working_days.value)


async def test_an_amendment_that_a_cancellation_has_overtaken_waits_for_no_reviewer(reviewed, visitor):
    grant = reviewed.database.case_queries.get_decision("d-0")
    cases = reviewed.database.cases.load_nominations((grant.current_recipients[0].nomination_id,))
    reviewed.draft_correction("d-correction", grant.id, cases)
    correction = put_in_review(reviewed, "d-correction")
    terms = {"kind": DecisionKind.CANCEL, "ground": CancellationGround.FORGED_EVIDENCE, "explanation": "Khai sai"}
    reviewed.sign_and_issue(reviewed.draft_change("d-cancellation", grant.id, cases, names={}, **terms))

    page = await open_as(visitor, FIRST_REVIEWER, "/decisions/d-correction")
    assert "clear_draft" not in page.acts
    with pytest.raises(errors.AlreadyCancelled):
        clear(reviewed, correction, FIRST_REVIEWER)

    await open_as(visitor, "so-noi-vu", "/decisions")
    for path in ("/decisions", "/decisions.csv", "/decisions/d-correction"):
        assert "Không thể hoàn tất" in (await visitor.get(path)).text  # "Cannot be completed"
    assert "Chờ soát xét" not in page.words  # "To review"


async def test_the_export_calls_a_withdrawn_draft_what_the_list_calls_it(reviewed, visitor):
    reviewed.record_request(store_draft_in_review(reviewed, "d-31"), TakeBackDraft(reviewed.actor("so-noi-vu")))
    assert "Đã rút lại để sửa" in (await open_as(visitor, "so-noi-vu", "/decisions")).words  # "Withdrawn to be changed"
    assert "Đã rút lại để sửa" in (await visitor.get("/decisions.csv")).text
