"""The steps and checks for what only some releases left in their folders, which ``test_earlier_folder.py`` lists."""

import time
from collections import Counter
from datetime import UTC, datetime
from functools import partial

import pytest
from PIL import Image
from sqlalchemy import select, text
from sqlalchemy.orm import Session

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.tables.audit_log import EntryRow, NoticeRow
from suyton.client import Refused, Suyton
from suyton.domain.features.history_import.model import PER_RECORD_TAGS
from suyton.domain.waits.recorded_tasks import DEADLINE_MISSED_TAG, parse_tasks
from tests.compatibility.answers.steps import CLERK, OFFICE, SECRETARY, SIGNER, UNITS_BY_BLOC
from tests.environments.province import PASSWORD
from tests.support.servers.processes import START_SECONDS

LINKED_RECORDS = {"1.1.0": {"aeb9e9d05aad": 20, "so-khoa-hoc-ba-nguyen-thu-oanh": 21}}
"""By version: a moved and a joined record, each with the number of facts that the release showed."""
UNITS_THAT_LOST_DEADLINES = {"bao-chi", "phuong-son-ha", "so-tai-chinh"}
"""In the folder of 1.4.0, each has one nomination that went back."""
INTERRUPTED_DRAFT = "d-63fbc4a195"
PRINTED_DRAFTS = {
    "1.5.0": ("d-98a004f4d6", "2027-01-02"),
    "1.6.0": ("d-7d3411ba00", "2027-01-04"),
    "1.7.0": ("d-7d3411ba00", "2027-01-05"),
    "2.0.0": ("d-7d3411ba00", "2026-12-22"),
}
"""By version: a draft that it printed for signing on paper, and the day."""
MERGED_MEMBER = "so-thong-tin"
ROUND_WITH_QUOTA = "2026.noi-chinh"
FIRST_BALLOT_CLOSES_AT = datetime(2199, 12, 31, 10, tzinfo=UTC)
TAKEN_OFF_BALLOT = "2026.noi-chinh.van-phong.provincial_certificate_of_merit"

# The folder of 1.7.0.
CONTESTED_CASE = "2026.so-y-te.provincial_certificate_of_merit.a33be0db69d8.cuu-nguoi-trong-lu"
COMPLAINT_DUE_AT = datetime(2027, 2, 11, 10, tzinfo=UTC)
HALF_VOTED_ROUND = "2026.kinh-te"
HALF_VOTED_CASE = "2026.kinh-te.so-nong-nghiep.provincial_certificate_of_merit"
DRAFT_IN_REVIEW = "d-9c53e578e1"
FIRST_REVIEWER = "so-tu-phap"
SECOND_REVIEWER = "van-phong"
FIRST_CLEARANCE_RECEIPT = {
    "chain": f"decision:{DRAFT_IN_REVIEW}",
    "sequence": 2,
    "key": f"{FIRST_REVIEWER}:cleared-before-the-upgrade",
    "tag": "reviewer:decision:cleared",
    "at": "2027-01-05T10:10:16.719143Z",
    "stage": "in_signing",
    "hash": "5bec7b225639fc7fb61aa9ff71ee5d3ff668f22373a2c9a745c803b6ade0ff10",
    "asked": "f143e38eceb1a92ccf3d5d956fca406c9fa3dca4b799145238aeddcfa8446717",
    "id": DRAFT_IN_REVIEW,
}
INTERRUPTED_IMPORT = "h-f046dd3155"
IMPORTED_PEOPLE = 300
IMPORTED_YEARS = range(2006, 2026)
"""The spreadsheet has one row for each person and year."""
LAST_DELIVERED_PLACE = 342
"""The receiver answered the next event with 503, so that one awaits its retry."""

# The folder of 2.0.0.
DRAFT_READ_BY_SIGNER = "d-f9dd0d57fc"
DECISIONS_TO_ISSUE = {"decision:d-862ea639bb", "decision:d-c2dfbf2960"}
UNOPENED_SITTING = "sitting:s-0ee8abe60a"


def read_workflow(staff, nomination_id):
    return staff.player.fetch_json(staff.standing_officer_login, f"/nominations/{nomination_id}/workflow")


def assert_linked_records_keep_their_facts(url, fact_counts_by_record_id):
    with Suyton.by_password(url, OFFICE, PASSWORD) as office:
        for record_id, count in fact_counts_by_record_id.items():
            assert len(office.subjects.get(record_id)["facts"]) == count, record_id


def wait_until_draft_has_all_its_nominations(staff):
    drafted = {
        recipient["nomination_id"] for recipient in staff.fetch_case(f"decision:{INTERRUPTED_DRAFT}")["recipients"]
    }
    seen_at = {}
    while (
        placed := sum(case["stage"] == "in_signing" for case in staff.list_nominations() if case["id"] in drafted)
    ) < 80:
        assert time.monotonic() < seen_at.setdefault(placed, time.monotonic()) + START_SECONDS, f"stalled at {placed}"
        time.sleep(2)


def assert_candidate_taken_off_is_not_endorsed(staff):
    round_ = staff.fetch_case(f"round:{ROUND_WITH_QUOTA}")
    if round_["ballots_held"] > 1 and datetime.now(UTC) >= FIRST_BALLOT_CLOSES_AT:
        return  # the first ballot expired without a vote, and the candidate may stand in the next
    carried = {line["nomination_id"] for line in round_["tally"]["lines"] if line["result"] == "carried"}
    assert carried == {candidate["nomination_id"] for candidate in round_["slate"]} - {TAKEN_OFF_BALLOT}
    assert len(carried) == 2
    assert staff.fetch_case(f"nomination:{TAKEN_OFF_BALLOT}")["stage"] == "not_acclaimed"


def assert_deadlines_run_again(staff, upgraded_at):
    """Assert that the cases which went back have a new period, and that their workflows and a complaint's keep time."""
    went_back = [case for case in staff.list_nominations() if case["unit_id"] in UNITS_THAT_LOST_DEADLINES]
    went_back = [case for case in went_back if case["stage"] in {"awaiting_council", "awaiting_decision"}]
    assert len(went_back) == len(UNITS_THAT_LOST_DEADLINES)
    for case in went_back:
        assert datetime.fromisoformat(case["due_at"]) > upgraded_at
        give_up_at = time.monotonic() + START_SECONDS
        while (workflow_due_at := read_workflow(staff, case["id"])["status"]["due_at"]) != case["due_at"]:
            assert time.monotonic() < give_up_at, workflow_due_at
            time.sleep(0.2)
    (contested,) = [case for case in staff.list_nominations("refused") if case["complaint"]]
    assert read_workflow(staff, contested["id"])["is_running"]


def enter_printed_draft(url, folder, decision_id, printed_on):
    """Enter the signed original of the print that the release made."""
    photo = folder / "page.jpg"
    Image.new("RGB", (1240, 1754), "white").save(photo)
    with Suyton.by_password(url, "van-thu", PASSWORD) as clerk:
        clerk.decisions.briefing(decision_id)
        receipt = clerk.decisions.issue_on_paper(
            decision_id, number=900, signed_on=printed_on, photos=[photo], print_version=1
        )
    assert receipt["stage"] == "issued"


def adopt_scores_without_merged_member(staff):
    """Score by the bloc's table, which the demonstration's staff do not use."""
    leader, *others = (unit_id for unit_id in UNITS_BY_BLOC["vhxh"] if unit_id != MERGED_MEMBER)
    sheets = []
    for place, unit_id in enumerate([leader, *others]):
        sheet = {"unit_id": unit_id, "lines": [{"code": "I.1", "points": 196 - place}]}
        staff.perform_act(unit_id, "/rounds/2026.vhxh/self-sheets", sheet | {"table_version": 1})
        sheets.append(sheet)
    staff.perform_act(leader, "/rounds/2026.vhxh/sheet-adoption", {"table_version": 1, "finals": sheets})


def assert_complaint_keeps_its_deadline(staff):
    """Ask only once: the first answer after the upgrade must be right."""
    workflow = read_workflow(staff, CONTESTED_CASE)
    assert workflow["is_running"], workflow
    assert not workflow["is_from_database"], workflow
    assert workflow["status"]["due_at"], workflow
    assert datetime.fromisoformat(workflow["status"]["due_at"]) == COMPLAINT_DUE_AT, workflow

    complaint = staff.fetch_case(f"nomination:{CONTESTED_CASE}")["complaint"]
    assert datetime.fromisoformat(complaint["due_at"]) == COMPLAINT_DUE_AT, complaint


def assert_earlier_and_later_votes_are_counted(staff):
    """Vote no with the half of the bloc that has not voted, so that each yes is a vote from before the upgrade."""
    for voter in UNITS_BY_BLOC["kinh-te"][2:]:
        staff.perform_act(voter, f"/ballots/{HALF_VOTED_ROUND}.b1/papers", {"choices": {}, "rest": "no"})

    tally = staff.player.wait_until_past_stages(OFFICE, f"/rounds/{HALF_VOTED_ROUND}", {"balloting"})["tally"]
    (line,) = [line for line in tally["lines"] if line["nomination_id"] == HALF_VOTED_CASE]
    assert (tally["cast"], line["yes"], line["no"], line["result"]) == (4, 2, 2, "carried"), tally


def assert_repeated_clearance_gets_its_first_receipt(staff):
    reviewer = staff.player.site.get_or_sign_in_user(FIRST_REVIEWER)
    path = f"/decisions/{DRAFT_IN_REVIEW}/clearances"
    receipt = reviewer.post_act(path, idempotency_key="cleared-before-the-upgrade", body={"remark": "Đã rà soát"})
    assert FIRST_CLEARANCE_RECEIPT.items() <= receipt.items(), receipt


def assert_draft_in_review_can_be_issued(staff):
    path = f"/decisions/{DRAFT_IN_REVIEW}"
    for login in (SECOND_REVIEWER, SIGNER, CLERK):
        staff.player.fetch_json(login, f"{path}/briefing")
    staff.perform_act(SECOND_REVIEWER, f"{path}/clearances")
    staff.perform_act(SIGNER, f"{path}/signature", {"secret": PASSWORD})
    staff.perform_act(CLERK, f"{path}/issue", {"secret": PASSWORD})

    decision = staff.fetch_case(f"decision:{DRAFT_IN_REVIEW}")
    reviewers = [step["clearance"]["author"]["account_id"] for step in decision["review"]["steps"]]
    assert (decision["stage"], reviewers) == ("issued", [FIRST_REVIEWER, SECOND_REVIEWER]), decision


def assert_import_adds_each_row_once(staff, database_url):
    path = f"/history-imports/{INTERRUPTED_IMPORT}"
    status = staff.player.wait_until_past_stages(OFFICE, path, {"history_importing"})
    row_count = IMPORTED_PEOPLE * len(IMPORTED_YEARS)
    assert status["stage"] == "history_imported", status
    assert (status["records_created"], status["facts_added"]) == (IMPORTED_PEOPLE, row_count), status

    query = text("SELECT name, year FROM facts JOIN subjects ON subjects.id = subject_id WHERE source = :source")
    with Database.connect(database_url) as database, database.engine.connect() as connection:
        rows = connection.execute(query, {"source": f"history_import:{INTERRUPTED_IMPORT}"}).all()
    assert len(rows) == len(set(rows)) == row_count, (len(rows), len(set(rows)))


def list_event_places_after(staff, place):
    """List the places of the later events that a subscription to all types gets."""
    places = []
    while (page := staff.player.fetch_json(OFFICE, "/events", after=place, page_size=200))["items"]:
        places += [event["place"] for event in page["items"] if event["type"] not in PER_RECORD_TAGS]
        place = page["reached"]
    return places


def assert_webhooks_have_no_gap(staff, events):
    """Wait until the receiver's ``events`` include every event since the last one that the release delivered."""
    expected_places = list_event_places_after(staff, LAST_DELIVERED_PLACE)
    assert expected_places[0] == LAST_DELIVERED_PLACE + 1, expected_places

    give_up_at = time.monotonic() + START_SECONDS
    while missing_places := set(expected_places) - {event["place"] for event in events}:
        assert time.monotonic() < give_up_at, sorted(missing_places)
        time.sleep(0.2)
    first_place = min(event["place"] for event in events)
    assert first_place == expected_places[0], f"Event {first_place} was sent again."


def assert_draft_read_before_the_upgrade_needs_one_new_read(staff):
    """The release's briefing did not have the office's words."""
    signer = staff.player.site.get_or_sign_in_user(SIGNER)
    path = f"/decisions/{DRAFT_READ_BY_SIGNER}"
    sign = partial(signer.post_act, f"{path}/signature", idempotency_key="after-the-upgrade", body={"secret": PASSWORD})
    with pytest.raises(Refused, match="case_changed"):
        sign()
    staff.player.fetch_json(SIGNER, f"{path}/briefing")
    assert sign()["stage"] == "signed"


def assert_only_unannounced_deadlines_are_announced(staff):
    """Wait for the notices to the clerk and to the secretary, whom the release had not told."""

    def list_overdue_subjects(login):
        notices = staff.player.fetch_json(login, "/notices", page_size=200)["items"]
        return sorted(notice["subject"] for notice in notices if notice["code"] == "task_overdue")

    give_up_at = time.monotonic() + START_SECONDS
    while len(list_overdue_subjects(CLERK)) < len(DECISIONS_TO_ISSUE) or not list_overdue_subjects(SECRETARY):
        assert time.monotonic() < give_up_at
        time.sleep(0.2)
    assert list_overdue_subjects(CLERK) == sorted(DECISIONS_TO_ISSUE)
    assert list_overdue_subjects(SECRETARY) == [UNOPENED_SITTING]


def assert_no_deadline_was_announced_twice(database_url):
    with Database.connect(database_url) as database, Session(database.engine) as session:
        announcements = [
            (
                notice.chain,
                notice.role,
                notice.scope_id,
                notice.account_id,
                notice.facts.get("act"),
                notice.facts["until"],
            )
            for notice in session.scalars(select(NoticeRow).where(NoticeRow.code.endswith("_overdue")))
        ]
        events = session.scalars(select(EntryRow).where(EntryRow.tag == DEADLINE_MISSED_TAG))
        announcements += [(event.chain, parse_tasks(event.facts["tasks"])[0].due_at) for event in events]
    assert [announcement for announcement, count in Counter(announcements).items() if count > 1] == []
