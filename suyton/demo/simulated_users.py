"""The simulated users of a demo province, and how they handle each kind of task."""

import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import UTC, date, datetime, timedelta
from functools import cache
from itertools import count
from secrets import token_hex
from typing import Any
from zlib import crc32

from suyton.client import Json, Refused
from suyton.demo.act_player import StoryPlayer, format_time_from_now, parse_utc_timestamp
from suyton.demo.dossiers import Dossier, Fate
from suyton.demo.phases import Phase
from suyton.demo.province_file import ProvinceFile
from suyton.demo.stories.bloc_story import upload_bloc_minutes
from suyton.demo.stories.council_story import KEY_PASSWORD
from suyton.demo.unit_papers import ALL_NOMINEES_PHRASE, UnitPaper, get_officers_unit, render_unit_paper
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI, format_official_date
from suyton.domain.chains import parse_chain
from suyton.domain.nomination.procedure import CONTESTABLE_STAGES, NominationStage

DAY = timedelta(days=1)
SITTING_LEAD_TIME = timedelta(seconds=3)
"""The time until a sitting meets, short enough for the simulation to wait for it."""
MAX_NOMINATIONS_PER_LIST = 100
ABSENT_MEMBERS = 2
"""The number of council members who answer in writing."""
LATENESS_REASON = "Đường truyền của đơn vị gián đoạn ngày cuối hạn; đã báo qua điện thoại."


class Staff:
    """All simulated users of a year's demo, and the scripted event that awaits each nomination."""

    def __init__(self, player: StoryPlayer, province: ProvinceFile, year: int) -> None:
        self.player = player
        self.province = province
        self.year = year
        self.fates: dict[str, Fate] = {}
        self.names: dict[str, str] = {}
        """The correctly spelled subject's name by nomination id; empty for the unit itself."""
        self._own_case_ids: set[str] = set()
        self.round_of: dict[str, str] = {}
        """Round ids by unit id."""
        self.office = province.get_role_holder_login(Role.STANDING_OFFICER)
        self.chairman = province.get_role_holder_login(Role.CHAIRMAN)
        awards = player.fetch_json(self.office, "/awards", year=year)["awards"]
        self.awards: dict[str, Json] = {award["id"]: award for award in awards}
        self._run_id = token_hex(4)
        self._numbers = count(1)
        self.paper = cache(self._upload_paper_for_all_nominees)

    def get_signer_login(self, award: Json) -> str:
        is_delegated = Role.VICE_CHAIRMAN in award["signed_for_by"]
        return self.province.get_role_holder_login(Role.VICE_CHAIRMAN) if is_delegated else self.chairman

    def get_unit_officer_login(self, unit_id: str) -> str:
        return self.province.get_role_holder_login(Role.UNIT_OFFICER, unit_id)

    def list_logins(self) -> list[str]:
        """List all council members, and one login for each distinct set of appointments."""
        logins_by_appointments = {officer.appointments: officer.account.login for officer in self.province.officers}
        members = {seat.account_id for seat in self.province.council.seats}
        return sorted({*logins_by_appointments.values(), *members})

    def perform_act(self, login: str, path: str, body: Mapping[str, Any] | None = None) -> Json:
        step = f"{self._run_id}:{next(self._numbers)}"
        return self._remember_case_id_from_receipt(self.player.perform_act(login, path, step, body or {}, ""))

    def perform_act_once(self, login: str, path: str, subject_key: str, body: Mapping[str, Any]) -> Json:
        """Perform an act with an idempotency key that is the same in every run of this year."""
        return self._remember_case_id_from_receipt(
            self.player.perform_act(login, path, f"{path}:{subject_key}", body, "")
        )

    def _remember_case_id_from_receipt(self, receipt: Json) -> Json:
        self._own_case_ids.add(parse_chain(str(receipt.get("chain", ""))).id)
        return receipt

    def list_open_tasks(self) -> Iterator[tuple[str, Json]]:
        for case in self.list_nominations():
            self._own_case_ids |= {case["id"], case["round_id"], case["sitting_id"], case["decision_id"]}
        for login in self.list_logins():
            for task in self.player.fetch_json(login, "/tasks")["items"]:
                name = parse_chain(task["subject"]).id
                if {name, name.rpartition(".")[0]} & self._own_case_ids - {""}:
                    yield login, task

    def fetch_case(self, chain: str) -> Json:
        case_type, name = parse_chain(chain)
        return self.player.fetch_json(self.office, f"/{case_type}s/{name}")

    def list_nominations(self, *stages: str) -> Iterator[Json]:
        cursor = ""
        while True:
            page = self.player.site.get_or_sign_in_user(self.office).fetch_json(
                "/nominations", year=self.year, stage=list(stages), cursor=cursor, limit=200
            )
            yield from page["items"]
            cursor = page["next_cursor"]
            if not cursor:
                return

    def consume_planned_outcome(self, case_id: str, *fates: Fate) -> bool:
        """Return whether the case's scripted event is one of those given, and if so remove it from the script."""
        if self.fates.get(case_id) not in fates:
            return False
        del self.fates[case_id]
        return True

    def upload_achievement_report(self, login: str, dossier: Dossier) -> Json:
        return self._render_and_upload_paper(login, "achievement_report", dossier.deed, dossier.subject_name)

    def _upload_paper_for_all_nominees(self, login: str, kind: str) -> Json:
        text = "Thành tích của từng trường hợp: xem báo cáo kèm theo."
        return self._render_and_upload_paper(login, kind, text, ALL_NOMINEES_PHRASE)

    def _render_and_upload_paper(self, login: str, kind: str, achievement: str, nominee_name: str) -> Json:
        unit = get_officers_unit(self.province, login)
        title = self.player.translate_term("paper", kind)
        paper = UnitPaper(kind=kind, title=title, year=self.year, deed=achievement, honoured=nominee_name or unit.name)
        pdf = render_unit_paper(self.province, unit, paper)
        return self.player.site.get_or_sign_in_user(login).upload_document(f"{title} {self.year}.pdf", kind, pdf)


# --- task handlers ---

TaskHandler = Callable[[Staff, str, Json], None]
"""A task handler, called with the staff, the user's login and the task."""


def _submit_self_score(staff: Staff, login: str, task: Json) -> None:
    unit = task["scope_id"]
    score = 90 + crc32(f"{staff.year}{unit}".encode()) % 20 / 2
    staff.perform_act(login, f"{build_task_case_path(task)}/self-scores", {"unit_id": unit, "score": str(score)})


def _submit_cross_checks(staff: Staff, login: str, task: Json) -> None:
    checker_id = task["scope_id"]
    for line in staff.fetch_case(task["subject"])["scores"]:
        if line["checker"] == checker_id and line["self_score"] and line["cross_score"] is None:
            body = {"unit_id": line["unit_id"], "by_unit_id": checker_id, "score": line["self_score"]}
            staff.perform_act(login, f"{build_task_case_path(task)}/cross-checks", body)


def _adopt_scores(staff: Staff, login: str, task: Json) -> None:
    scores = staff.fetch_case(task["subject"])["scores"]
    finals = [
        {"unit_id": line["unit_id"], "score": line["cross_score"] or line["self_score"]}
        for line in scores
        if line["self_score"]
    ]
    staff.perform_act(login, f"{build_task_case_path(task)}/adoption", {"finals": finals})


def _open_ballot_or_report_round(staff: Staff, login: str, task: Json) -> None:
    try:
        staff.perform_act(login, f"{build_task_case_path(task)}/ballot", {"closes_at": format_time_from_now(DAY)})
    except Refused as refusal:
        if refusal.code != "step_missing":  # nobody was nominated
            raise
        _report_round_result(staff, login, task)


def _report_round_result(staff: Staff, login: str, task: Json) -> None:
    round_id = task["subject"].removeprefix("round:")
    try:
        minutes = [upload_bloc_minutes(staff.player, login, round_id)]
    except Refused:  # nobody was voted on
        minutes = [staff.paper(login, "selection_minutes")]
    staff.perform_act(
        login, f"{build_task_case_path(task)}/report", {"minutes": minutes, "remark": "Theo biên bản họp khối."}
    )


def _break_tie(staff: Staff, login: str, task: Json) -> None:
    lines = staff.fetch_case(task["subject"])["tally"]["lines"]
    ballot_kind = "bloc_ballot" if task["subject"].startswith("round:") else "council_ballot"
    places_taken_by_award = Counter(line["award_id"] for line in lines if line["result"] == "carried")
    winner_ids = []
    for line in lines:
        quota = staff.awards[line["award_id"]][ballot_kind]["quota"]
        if line["result"] == "tie_open" and places_taken_by_award[line["award_id"]] < quota:
            places_taken_by_award[line["award_id"]] += 1
            winner_ids.append(line["nomination_id"])

    body = {"nomination_ids": winner_ids, "reason": "Thành tích nổi trội hơn."}
    staff.perform_act(login, f"{build_task_case_path(task)}/tie", body)


def _open_second_ballot(staff: Staff, login: str, task: Json) -> None:
    staff.perform_act(login, f"{build_task_case_path(task)}/second-ballot", {"closes_at": format_time_from_now(DAY)})


def _cast_vote(staff: Staff, login: str, task: Json) -> None:
    ballot = staff.player.fetch_json(login, build_task_case_path(task))
    slate = [candidate["nomination_id"] for candidate in ballot["slate"]]
    staff.perform_act(
        login, f"{build_task_case_path(task)}/papers", {"choices": _pick_vote_choices(staff, login, slate)}
    )


def _send_written_opinion(staff: Staff, login: str, task: Json) -> None:
    agenda = [item["nomination_id"] for item in staff.fetch_case(task["subject"])["agenda"]]
    staff.perform_act(
        login, f"{build_task_case_path(task)}/opinions", {"choices": _pick_vote_choices(staff, login, agenda)}
    )


def _pick_vote_choices(staff: Staff, login: str, slate: Iterable[str]) -> dict[str, str]:
    """Vote yes about 19 times in 20, and no on the nominations that are scripted to lose the vote."""
    choices = {}
    for nomination_id in slate:
        is_scripted_to_lose = staff.fates.get(nomination_id) is Fate.VOTED_DOWN
        is_chance_no = crc32(f"{login}{nomination_id}".encode()) % 20 == 0
        choices[nomination_id] = "no" if is_scripted_to_lose or is_chance_no else "yes"
    return choices


def _record_unit_decision(staff: Staff, login: str, task: Json) -> None:
    today = datetime.now(HANOI).date()
    number = f"{crc32(task['subject'].encode()) % 900 + 1}/QĐ"
    staff.perform_act(
        login, f"{build_task_case_path(task)}/unit-decision", {"number": number, "decided_on": str(today)}
    )


def _take_scripted_appraisal_step(staff: Staff, login: str, task: Json) -> None:
    case = staff.fetch_case(task["subject"])
    path = build_task_case_path(task)
    nomination_id = case["id"]
    lateness = case["lateness"]
    if any(consultation["answer"] in {"pending", "silent"} for consultation in case["consultations"]):
        return

    if lateness and not lateness["waived_by"]:
        staff.perform_act(staff.chairman, f"{path}/lateness-waiver", {"reason": LATENESS_REASON})

    if staff.consume_planned_outcome(nomination_id, Fate.RETURNED):
        staff.perform_act(login, f"{path}/return", {"reason": "Báo cáo thành tích thiếu số liệu."})
    elif staff.fates.get(nomination_id) is Fate.AT_FAULT or staff.consume_planned_outcome(nomination_id, Fate.HELD):
        staff.perform_act(login, f"{path}/holds", {"cause": "inspection", "reason": "Đang thanh tra."})
    elif staff.fates.get(nomination_id) is Fate.OBJECTED or staff.consume_planned_outcome(
        nomination_id, Fate.ASKED_ABOUT
    ):
        agency_ids = [agency_id for _, agency_id in staff.province.list_role_holders(Role.AGENCY_OFFICER)]
        agency_id = agency_ids[crc32(nomination_id.encode()) % len(agency_ids)]
        question = f"Trong năm {staff.year} có vi phạm hoặc đang bị xem xét xử lý không?"
        staff.perform_act(login, f"{path}/consultations", {"agency_id": agency_id, "question": question})
    elif staff.consume_planned_outcome(nomination_id, Fate.WITHDRAWN):
        _withdraw_nomination(staff, case)
    elif staff.consume_planned_outcome(nomination_id, Fate.REFUSED):
        _refuse_nomination(staff, login, task)
    else:
        _pass_appraisal_or_refuse(staff, login, task)


def _pass_appraisal_or_refuse(staff: Staff, login: str, task: Json) -> None:
    try:
        staff.perform_act(login, f"{build_task_case_path(task)}/appraisal", {"remark": "Hồ sơ đủ điều kiện."})
    except Refused as refusal:
        if refusal.code != "not_eligible":
            raise
        _refuse_nomination(staff, login, task, "standards")


def _refuse_nomination(staff: Staff, login: str, task: Json, ground: str = "dossier") -> None:
    reason = {"ground": ground, "reason": "Hồ sơ không đáp ứng tiêu chuẩn theo quy định."}
    staff.perform_act(login, f"{build_task_case_path(task)}/refusal", reason)


def _refuse_for_violation(staff: Staff, login: str, task: Json) -> None:
    _refuse_nomination(staff, login, task, "violation")


def _withdraw_nomination(staff: Staff, case: Json) -> None:
    reason = {"reason": "Đơn vị xin rút để hoàn thiện thành tích."}
    staff.perform_act(staff.get_unit_officer_login(case["unit_id"]), f"/nominations/{case['id']}/withdrawal", reason)


def _resubmit_dossier(staff: Staff, login: str, task: Json) -> None:
    body = {"dossier": [staff.paper(login, "confirmation")], "remark": "Đã bổ sung số liệu."}
    staff.perform_act(login, f"{build_task_case_path(task)}/resubmission", body)


def _close_open_holds(staff: Staff, login: str, task: Json) -> None:
    case = staff.fetch_case(task["subject"])
    fault = staff.consume_planned_outcome(case["id"], Fate.AT_FAULT)
    body = {"conclusion": "fault" if fault else "no_fault", "reason": "Theo kết luận thanh tra."}
    for hold in case["holds"]:
        if hold["closed_at"] is None:
            staff.perform_act(login, f"{build_task_case_path(task)}/holds/{hold['id']}/conclusion", body)


def _answer_consultations(staff: Staff, login: str, task: Json) -> None:
    case = staff.fetch_case(task["subject"])
    agrees = not staff.consume_planned_outcome(case["id"], Fate.OBJECTED)
    body = {"agrees": agrees, "remark": "Theo sổ theo dõi của cơ quan."}
    for consultation in case["consultations"]:
        if consultation["agency_id"] == task["scope_id"] and consultation["answer"] in {"pending", "silent"}:
            staff.perform_act(login, f"{build_task_case_path(task)}/consultations/{consultation['id']}/answer", body)


def _confirm_declared_facts(staff: Staff, login: str, task: Json) -> None:
    subject = staff.player.fetch_json(login, build_task_case_path(task))
    for fact in subject["facts"]:
        if fact["standing"] == "declared":
            staff.perform_act(login, f"{build_task_case_path(task)}/facts/{fact['id']}/confirm")


def _open_or_postpone_sitting(staff: Staff, login: str, task: Json) -> None:
    """Postpone about every second sitting once. Otherwise set the scripted items aside, and open the vote."""
    sitting = staff.fetch_case(task["subject"])
    path = build_task_case_path(task)
    if sitting["times_postponed"] == 0 and crc32(path.encode()) % 2:
        postponement = {
            "meets_at": format_time_from_now(SITTING_LEAD_TIME),
            "reason": "Trùng kỳ họp Hội đồng nhân dân.",
        }
        staff.perform_act(login, f"{path}/postponement", postponement)
        return

    time.sleep(max(0, (parse_utc_timestamp(sitting["meets_at"]) - datetime.now(UTC)).total_seconds()))
    for item in sitting["agenda"]:
        nomination_id = item["nomination_id"]
        for fate, way in _SET_ASIDE_WAYS.items():
            if staff.consume_planned_outcome(nomination_id, fate):
                body = {"way": way, "reason": "Hội đồng đề nghị làm rõ thêm."}
                staff.perform_act(login, f"{path}/items/{nomination_id}/set-aside", body)

    if staff.fetch_case(task["subject"])["agenda"]:
        member_ids = [seat["account_id"] for seat in sitting["seats"]]
        present_ids = member_ids[:-ABSENT_MEMBERS] if len(member_ids) > 5 * ABSENT_MEMBERS else member_ids
        staff.perform_act(login, f"{path}/presence", {"present": present_ids, "closes_at": format_time_from_now(DAY)})


_SET_ASIDE_WAYS = {Fate.PUT_OFF: "put_off", Fate.SENT_BACK: "sent_back", Fate.HELD_THERE: "held"}


def _sign_decision(staff: Staff, login: str, task: Json) -> None:
    """Sign the decision, after any scripted late withdrawal or striking of a recipient."""
    path = build_task_case_path(task)
    for nomination_id in _list_unstruck_nominations(staff.fetch_case(task["subject"])):
        if staff.consume_planned_outcome(nomination_id, Fate.WITHDRAWN_LATE):
            _withdraw_nomination(staff, staff.fetch_case(f"nomination:{nomination_id}"))
            continue
        has_other_recipients = len(_list_unstruck_nominations(staff.fetch_case(task["subject"]))) > 1
        if has_other_recipients and staff.consume_planned_outcome(nomination_id, Fate.STRUCK):
            body = {"nomination_id": nomination_id, "reason": "Chờ xác minh thêm."}
            staff.perform_act(login, f"{path}/strikes", body)

    if staff.fetch_case(task["subject"])["stage"] == "in_signing":
        staff.perform_act(login, f"{path}/signature", {"secret": KEY_PASSWORD})


def _list_unstruck_nominations(decision: Json) -> list[str]:
    return [recipient["nomination_id"] for recipient in decision["recipients"] if not recipient["struck"]]


def _issue_decision(staff: Staff, login: str, task: Json) -> None:
    staff.perform_act(login, f"{build_task_case_path(task)}/issue", {"secret": KEY_PASSWORD, "publish": True})


def _record_award_recovery(staff: Staff, login: str, task: Json) -> None:
    due = staff.fetch_case(task["subject"])["recovery"]["money_due_vnd"] or 0
    back = {"artefact_returned": True, "money_returned_vnd": due, "reason": "Biên bản thu hồi."}
    staff.perform_act(login, f"{build_task_case_path(task)}/recovery", back)


def _answer_complaint(staff: Staff, login: str, task: Json) -> None:
    body = {"upheld": False, "reason": "Kết quả đã được đối chiếu lại, không có sai sót."}
    staff.perform_act(login, f"{build_task_case_path(task)}/complaint/answer", body)


TASK_HANDLERS: dict[Phase, dict[str, TaskHandler]] = {
    Phase.PROPOSALS: {"submit_self_score": _submit_self_score, "cross_check_score": _submit_cross_checks},
    Phase.VOTING: {
        "adopt_scores": _adopt_scores,
        "open_ballot": _open_ballot_or_report_round,
        "cast": _cast_vote,
        "break_tie": _break_tie,
        "hold_second_ballot": _open_second_ballot,
        "report_round": _report_round_result,
    },
    Phase.APPRAISAL: {
        "confirm_fact": _confirm_declared_facts,
        "pass_appraisal": _take_scripted_appraisal_step,
        "resubmit": _resubmit_dossier,
        "answer_consultation": _answer_consultations,
        "close_hold": _close_open_holds,
        "refuse": _refuse_for_violation,
        "record_unit_decision": _record_unit_decision,
    },
    Phase.COUNCIL: {"record_presence": _open_or_postpone_sitting, "give_opinion": _send_written_opinion},
    Phase.SIGNING: {"sign": _sign_decision, "issue": _issue_decision},
    Phase.CLOSING: {"record_recovery": _record_award_recovery, "answer_complaint": _answer_complaint},
}


def convene_sittings(staff: Staff) -> None:
    for (body, _), names in _batch_unheld_nominations(staff, "awaiting_council", _build_sitting_group_key):
        request = {
            "council_id": staff.province.council.id,
            "meets_at": format_time_from_now(SITTING_LEAD_TIME),
            "nomination_ids": names,
            "body": body,
        }
        staff.perform_act(staff.province.get_role_holder_login(Role.COUNCIL_SECRETARY), "/sittings", request)


def draft_decisions(staff: Staff) -> None:
    for (award_id, is_forwarded, _), names in _batch_unheld_nominations(
        staff, "awaiting_decision", _build_decision_group_key
    ):
        draft_decision(staff, award_id, names, is_forwarded=is_forwarded)


def draft_decision(staff: Staff, award_id: str, nomination_ids: Sequence[str], *, is_forwarded: bool = False) -> None:
    award = staff.awards[award_id]
    title_prefix = "Đề nghị tặng" if is_forwarded else "Tặng"
    body = {
        "award_id": award_id,
        "title": f"{title_prefix} {_format_award_for_title(award)} năm {staff.year}",
        "nomination_ids": nomination_ids,
        "signer_id": staff.get_signer_login(award),
    }
    staff.perform_act(staff.office, "/decisions", body)


def _format_award_for_title(award: Json) -> str:
    name = str(award["name_vi"])
    is_title = award["category"] == "emulation_title" and not name.startswith("Cờ")
    return f"danh hiệu “{name}”" if is_title else name


def play_post_decision_events(staff: Staff) -> None:
    """Play what follows a decision: name corrections, cancellations and complaints."""
    for case in staff.list_nominations(*CONTESTABLE_STAGES):
        nomination_id = case["id"]
        decision_path = f"/decisions/{case['decision_id']}"
        common_fields = {"signer_id": staff.chairman, "reason": "Theo kết quả rà soát sau khi ban hành."}
        if staff.consume_planned_outcome(nomination_id, Fate.COMPLAINED_OF):
            complaint = {"reason": "Đơn vị đề nghị xem xét lại kết quả."}
            staff.perform_act_once(
                staff.get_unit_officer_login(case["unit_id"]), f"/nominations/{nomination_id}/complaint", "", complaint
            )
        elif case["stage"] != NominationStage.AWARDED or not case["decision_id"]:
            continue  # an award given elsewhere is corrected there
        elif staff.consume_planned_outcome(nomination_id, Fate.CORRECTED):
            corrected_name = _choose_corrected_name(staff, case)
            title = f"Sửa đổi tên trong {_format_decision_citation(staff, case)}"
            correction = common_fields | {"title": title, "names": {nomination_id: corrected_name}}
            staff.perform_act_once(staff.office, f"{decision_path}/corrections", nomination_id, correction)
        elif staff.consume_planned_outcome(nomination_id, Fate.CANCELLED):
            cancellation_fields = {"nomination_ids": [nomination_id], "ground": "later_finding"}
            title = f"Hủy bỏ việc khen thưởng tại {_format_decision_citation(staff, case)}"
            cancellation = common_fields | cancellation_fields | {"title": title}
            staff.perform_act_once(staff.office, f"{decision_path}/cancellations", nomination_id, cancellation)


def _choose_corrected_name(staff: Staff, case: Json) -> str:
    """Return the right spelling of a misspelt name, or else the printed name followed by the province's."""
    # From the grant, because the case has the corrected name when this is sent again.
    recipients = staff.fetch_case(f"decision:{case['decision_id']}")["recipients"]
    recipient = next(recipient for recipient in recipients if recipient["nomination_id"] == case["id"])
    right_name = staff.names[case["id"]]
    printed_name = recipient["name"] or recipient["unit_name"]
    if right_name not in {"", printed_name}:
        return right_name

    province_name = staff.province.province.name
    return f"{printed_name} {province_name[0].lower()}{province_name[1:]}"


def _format_decision_citation(staff: Staff, case: Json) -> str:
    decision = staff.fetch_case(f"decision:{case['decision_id']}")
    date_text = format_official_date(date.fromisoformat(decision["dated_on"]))
    return f"Quyết định số {decision['number']} {date_text}"


UNPROMPTED_ACTS: dict[Phase, Callable[[Staff], None]] = {
    Phase.COUNCIL: convene_sittings,
    Phase.SIGNING: draft_decisions,
    Phase.CLOSING: play_post_decision_events,
}
"""The acts that users start on their own initiative, mostly on many cases at once."""


def _batch_unheld_nominations(
    staff: Staff, stage: str, group_key: Callable[[Json], tuple[Any, ...]]
) -> Iterator[tuple[tuple[Any, ...], Sequence[str]]]:
    groups: dict[tuple[Any, ...], list[str]] = {}
    for case in sorted(staff.list_nominations(stage), key=lambda case: str(case["id"])):
        if not _is_on_hold(case):
            groups.setdefault(group_key(case), []).append(case["id"])
    for key, nomination_ids in groups.items():
        for start in range(0, len(nomination_ids), MAX_NOMINATIONS_PER_LIST):
            yield key, nomination_ids[start : start + MAX_NOMINATIONS_PER_LIST]


def _is_on_hold(case: Json) -> bool:
    return any(not hold["closed_at"] or hold["conclusion"] == "fault" for hold in case["holds"])


def _build_sitting_group_key(case: Json) -> tuple[str, str]:
    is_small = "standing_committee" in case["route"]
    return "standing_committee" if is_small else "council", case["pack_id"]


def _build_decision_group_key(case: Json) -> tuple[str, bool, str]:
    return case["award_id"], "forwarding" in case["route"], case["pack_id"]


def build_task_case_path(task: Json) -> str:
    case_type, name = parse_chain(str(task["subject"]))
    return f"/{case_type}s/{name}"
