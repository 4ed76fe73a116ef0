"""Today's demo staff, who take over an earlier release's folder and do every task until all nominations are closed."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial

from suyton.client import Refused
from suyton.demo.act_player import StoryPlayer, format_time_from_now
from suyton.demo.api_client import Site
from suyton.demo.province_file import read_province_file
from suyton.demo.province_loading import DEMO_PROVINCE_FILES
from suyton.demo.simulated_users import Staff, build_task_case_path
from suyton.demo.task_handlers import DAY, TASK_HANDLERS
from suyton.demo.unprompted_acts import convene_sittings, draft_decisions
from suyton.demo.year_phases import Phase
from suyton.domain.nomination.procedure import CLOSED_STAGES


def open_fresh_ballot(staff, login, task):
    round_id = staff.fetch_case(task["subject"])["round_id"]
    staff.perform_act(login, f"/rounds/{round_id}/ballot", {"closes_at": format_time_from_now(DAY)})


def confirm_paper_count(staff, login, task):
    count = staff.fetch_case(task["subject"])["paper_counts"][-1]
    staff.perform_act(login, f"{build_task_case_path(task)}/paper-counts/{count['ballot_id']}/confirmation")


def open_next_item(staff, login, task):
    sitting = staff.fetch_case(task["subject"])
    voted_ids = {vote["nomination_id"] for vote in sitting["item_votes"]}
    waiting_ids = [item["nomination_id"] for item in sitting["agenda"] if item["nomination_id"] not in voted_ids]
    if waiting_ids:
        staff.perform_act(login, f"{build_task_case_path(task)}/items/{waiting_ids[0]}/vote")


def clear_draft(staff, login, task):
    path = build_task_case_path(task)
    staff.player.fetch_json(login, f"{path}/briefing")
    staff.perform_act(login, f"{path}/clearances")


def issue_or_send_back(staff, login, task):
    """Issue a decision. If midnight has parted it from the title that reduces its prize, do as the refusal advises."""
    try:
        TASK_HANDLERS[Phase.SIGNING]["issue"](staff, login, task)
    except Refused as refusal:
        decision = staff.fetch_case(task["subject"])
        path = build_task_case_path(task)
        if refusal.code != "other_title_not_issued":
            raise
        reason = {"reason": "Tính lại tiền thưởng."}
        if decision["stage"] == "numbered":
            staff.perform_act(login, f"{path}/number-release", reason)
        staff.perform_act(decision["signer_id"], f"{path}/sending-back", reason)


def close_hold_or_refuse(staff, login, task):
    """Close a case's holds. If its unit has lost the lead of its bloc, do as the refusal advises."""
    try:
        DEMO_HANDLERS["close_hold"](staff, login, task)
    except Refused as refusal:
        if refusal.code != "not_leading":
            raise
        reason = {"reason": "Đơn vị không dẫn đầu khối.", "ground": "standards"}
        staff.perform_act(login, f"{build_task_case_path(task)}/refusal", reason)


DEMO_HANDLERS = {act: handler for handlers in TASK_HANDLERS.values() for act, handler in handlers.items()}
HANDLERS = DEMO_HANDLERS | {
    "place_on_fresh_ballot": open_fresh_ballot,
    "confirm_paper_count": confirm_paper_count,
    "open_item": open_next_item,
    "clear_draft": clear_draft,
    "issue": issue_or_send_back,
    "close_hold": close_hold_or_refuse,
}
STALL_SECONDS = 120
"""Give up after this long without a recorded act."""
PAUSE_SECONDS = 0.3
THREADS = 3


@contextmanager
def staff_of(url, province_id, year):
    province = read_province_file(DEMO_PROVINCE_FILES[province_id])
    with Site(url, province.initial_password) as site:
        yield Staff(StoryPlayer(site, "upgraded", lambda line: None), province, year)


def read_open_stages(staff):
    return {case["id"]: case["stage"] for case in staff.list_nominations() if case["stage"] not in CLOSED_STAGES}


def finish_every_nomination(staff):
    refusals = {}

    def try_act(name, act):
        try:
            act()
        except Refused as refusal:  # a task can be listed before it can be done, or after; it is tried again
            if refusal.status != 409:
                raise
            refusals[name] = str(refusal)

    with ThreadPoolExecutor(THREADS) as pool:
        list(pool.map(staff.player.site.get_or_sign_in_user, staff.list_logins()))
        give_up_at = time.monotonic() + STALL_SECONDS
        while stages := read_open_stages(staff):
            assert time.monotonic() < give_up_at, (stages, refusals)
            done_before = staff.player.new_act_count
            refusals.clear()
            acts = {
                (task["act"], task["subject"], login): partial(HANDLERS[task["act"]], staff, login, task)
                for login, task in staff.list_open_tasks()
                if task["act"] in HANDLERS
            }
            list(pool.map(try_act, acts, acts.values()))
            for start_lists in (convene_sittings, draft_decisions):
                try_act(start_lists.__name__, partial(start_lists, staff))
            if staff.player.new_act_count > done_before:
                give_up_at = time.monotonic() + STALL_SECONDS
            else:
                time.sleep(PAUSE_SECONDS)
