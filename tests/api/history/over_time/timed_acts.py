"""Acts at chosen times, and what the views say of their lateness."""

from dataclasses import replace
from datetime import datetime

from suyton.domain.decision.requests import IssueOnPaper
from suyton.domain.nomination import requests
from suyton.domain.nomination.receipt_date import Beginning
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.rules.award_rules import Station
from tests.factories.registrar import FILE
from tests.support.timed_office import OFFICE, YEAR, build_time

APPRAISAL_DUE_AT = build_time(1, 30, 17)
SIGNATURE_DUE_AT = build_time(1, 10, 17)
REVIEWER = "thanh-tra"


def pick(rows, *names):
    return [tuple(row[name] for name in names) for row in rows]


async def read_lateness(auditor):
    """Return the missed deadlines of the waits, after checking the exceptions' against them, and the late stages."""
    waits = await auditor.read_list("/waits", year=YEAR, late=True)
    exceptions = await auditor.read_list("/exceptions", year=YEAR, kind="late")
    missed_deadlines = [row for row in exceptions if row["source"] == "missed_deadline"]
    assert set(pick(missed_deadlines, "chain", "due_at")) == set(pick(waits, "case", "due_at"))

    (kind,) = (await auditor.read("/statistics/timeliness", year=YEAR))["kinds"]
    assert sum(stage["late"] for stage in kind["stages"]) == len(missed_deadlines)
    late_stages = [stage["stage"] for stage in kind["stages"] if stage["late"]]
    return {datetime.fromisoformat(wait["due_at"]) for wait in waits}, late_stages


def enter_day_of_receipt(office, case, day):
    beginning = Beginning(case.pack_id, case.pack_sha256, ground_id="", arrived_at=case.stage_since)
    request = requests.SetDayOfReceipt(office.actor(OFFICE), day, "Sổ văn bản đến", beginning=beginning)
    return office.record_request(case, request)


def enter_paper(office, draft, signed_on, request_type=IssueOnPaper, **fields):
    if request_type is IssueOnPaper:
        office.database.paper_entries.record_print(draft, draft.stage_since, shows_version=True)
    assignment = office.database.cases.assignment_on(draft, signed_on)
    scan = replace(FILE, kind="paper_original")
    request = request_type(office.actor("van-thu"), 7, signed_on, scan=scan, assignment=assignment, **fields)
    return office.record_request(draft, request)


def convene_for_nine_o_clock(office):
    office.move_to(1, 6, 8, 30)
    case = office.pass_appraisal(office.propose(route=(Station.APPRAISAL, Station.COUNCIL, Station.DECISION)))
    sitting, _ = office.convene("s-1", [case])
    return sitting


def record_result(office, case, act, **facts):
    """Record the act by which a sitting or a decision tells a nomination of its result."""
    step = apply_nomination_act(case, act, office.build_act(SYSTEM_ACTOR, "Theo văn bản"))
    return office.record_and_reload(replace(step, entry=replace(step.entry, facts=facts)))
