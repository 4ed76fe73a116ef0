"""Every act on a case, as programs send it: one row an act.

Who may do it, when, and what it changes stands with its request in the domain.
"""

from api.acts import Acts
from api.acts.operations import OpeningOperation, Operation
from api.schemas.fields import PAPER
from suyton.domain import openings
from suyton.domain import person as of_person
from suyton.domain.decision import requests as of_decision
from suyton.domain.decision.decision import CorrectedDetails
from suyton.domain.exemplar import requests as of_exemplar
from suyton.domain.movement.movement import (
    JoinMovement,
    LaunchMovement,
    ReportMovement,
    ReviewMovement,
)
from suyton.domain.nomination import requests as of_nomination
from suyton.domain.round import requests as of_round
from suyton.domain.round import sheets as of_sheets
from suyton.domain.sitting import requests as of_sitting
from suyton.domain.sitting.state import Guest
from suyton.domain.subscription import ChangeKey, EndSubscription, SendAgain, Subscribe
from suyton.domain.units import centre as of_province

FLAG = "2023.vhxh.ban-dan-toc.provincial_emulation_flag"
MERIT = "2023.vhxh.ban-dan-toc.provincial_certificate_of_merit"
EXTENSION = {"until": "2023-12-15T17:00:00+07:00", "reason": "Chờ hai đơn vị"}
TIE = {"nomination_ids": [MERIT], "reason": "Thành tích nổi trội hơn trong phong trào chung"}
AGAIN: dict[str, object] = {"closes_at": "2023-12-20T17:00:00+07:00"}
MET: dict[str, object] = {
    "place": "Hội trường Sở Giáo dục và Đào tạo",
    "tellers": ["Nguyễn Văn Đếm", "Trần Thị Ghi", "Lê Văn Xem"],
}
LATER = ("deadline_in_past", "deadline_not_later")

# fmt: off
NOMINATIONS = (
    Operation(of_nomination.ReturnForSupplement, "/return", "Return a dossier for changes", "returned",
              example={"reason": "Báo cáo thành tích thiếu số liệu; đề nghị bổ sung."}),
    Operation(of_nomination.Resubmit, "/resubmission", "Send the updated dossier", "in_bloc", ("nothing_changed",),
              {"summary": "", "dossier": [PAPER], "remark": "Đã bổ sung số liệu"}),
    Operation(of_nomination.Withdraw, "/withdrawal", "Withdraw a nomination", "withdrawn", ("already_signed",),
              {"reason": "Đơn vị xin rút để hoàn thiện thành tích."}),
    Operation(of_nomination.PassAppraisal, "/appraisal", "Pass a dossier at appraisal", "awaiting_council",
              ("case_held", "consultation_open", "late_unwaived", "achievement_rewarded",
               "initiative_used", "not_eligible", "eligibility_unproven",
               "pass_unexplained", "publication_needed", "publication_runs", "objection_open"),
              {"remark": "Hồ sơ đủ điều kiện trình Hội đồng.", "papers": []}),
    Operation(of_nomination.Refuse, "/refusal", "Refuse a nomination", "refused",
              example={"reason": "Chưa đủ hai năm liên tục.", "ground": "standards"}),
    Operation(of_nomination.OpenHold, "/holds", "Put on hold", "in_appraisal",
              example={"cause": "inspection", "reason": "Đang thanh tra theo Quyết định số 12."}),
    Operation(of_nomination.CloseHold, "/holds/{hold_id}/conclusion", "End a hold", "in_appraisal", ("case_held",),
              {"conclusion": "no_fault", "reason": "Kết luận thanh tra: không có vi phạm."}),
    Operation(of_nomination.Consult, "/consultations", "Consult an agency", "in_appraisal", ("already_consulted", "nobody_answers"),
              {"agency_id": "so-tai-chinh", "question": "Đề nghị cho ý kiến về thuế."}),
    Operation(of_nomination.AnswerConsultation, "/consultations/{consultation_id}/answer", "Answer for an agency", "in_appraisal",
              example={"agrees": True, "remark": "Đã hoàn thành nghĩa vụ thuế."}),
    Operation(of_nomination.CloseConsultation, "/consultations/{consultation_id}/closing", "Continue without an agency's answer", "in_appraisal",
              example={"reason": "Đã hết thời hạn và không có dấu hiệu vi phạm."}),
    Operation(of_nomination.InviteObjections, "/publication", "Publish a name for objections", "in_appraisal", ("unknown",)),
    Operation(of_nomination.RecordObjection, "/objections", "Record an objection", "in_appraisal",
              example={"text": "Ông Nguyễn Văn A: thành tích năm 2024 không đúng số liệu."}),
    Operation(of_nomination.AnswerObjection, "/objections/{objection_id}/answer", "Answer an objection", "in_appraisal",
              example={"answer": "Đã đối chiếu với báo cáo thống kê; số liệu đúng."}),
    Operation(of_nomination.WaiveLateness, "/lateness-waiver", "Accept a late dossier", "in_appraisal",
              example={"reason": "Bưu điện chuyển chậm."}),
    Operation(of_nomination.RecordUnitDecision, "/unit-decision", "Record the unit's own decision", "awarded",
              ("reason_missing", "day_ahead", "day_before_award_year", "day_before_achievement", "case_held",
               "achievement_rewarded", "initiative_used"),
              {"number": "12/QĐ-SYT", "decided_on": "2023-12-29", "paper": PAPER, "remark": ""}),
    Operation(of_nomination.RecordHigherDecision, "/higher-decision", "Record what a higher level has decided", "awarded",
              ("reason_missing", "day_ahead", "day_before_forwarding", "day_before_award_year", "day_before_achievement"),
              {"granted": True, "number": "1234/QĐ-TTg", "decided_on": "2024-03-15", "paper": PAPER, "remark": ""}),
    Operation(of_nomination.Complain, "/complaint", "Complain about the result", "refused",
              example={"reason": "Kết quả kiểm phiếu chưa đúng."}),
    Operation(of_nomination.AnswerComplaint, "/complaint/answer", "Answer a complaint", "refused",
              example={"upheld": False, "reason": "Kết quả kiểm phiếu đã được đối chiếu lại."}),
    Operation(of_nomination.RecordRecovery, "/recovery", "Record what was recovered", "award_cancelled", ("recovery_too_much",),
              {"artefact_returned": True, "money_returned_vnd": 11_700_000, "reason": "Biên bản thu hồi số 3."}),
    Operation(of_nomination.TakeBack, "/taking-back", "Undo the last step", "in_appraisal", ("acted_on_since",),
              {"remark": "Bấm nhầm hồ sơ."}),
    Operation(of_nomination.KeepDossier, "/keeping", "Keep a dossier longer", "awarded", ("dossier_destroyed",),
              {"until": "2050-12-31", "reason": "Đang phục vụ thanh tra."}),
    Operation(of_nomination.DestroyDossier, "/destruction", "Destroy a dossier whose time is over", "awarded",
              ("still_kept", "kept_for_good", "dossier_destroyed"),
              {"reason": "Quyết định tiêu hủy tài liệu hết giá trị số 12/QĐ-SNV."}),
)

MOVEMENTS = (
    OpeningOperation(LaunchMovement, "", "Launch a movement", "launched", ("period_reversed",),
              {"name": "Chuyển đổi số 2026-2030", "begins_on": "2026-02-01", "ends_on": "2030-12-31",
               "plan": "Mọi thủ tục hành chính được làm trực tuyến.", "papers": [PAPER]},
              by=Acts.launch_movement, location="", published_as={LaunchMovement: "LaunchedMovement"}),
    Operation(JoinMovement, "/registrations", "Join a movement", "launched", ("award_unknown",),
              {"unit_id": "ban-dan-toc", "award_ids": ["provincial_certificate_of_merit"],
               "targets": "100% hồ sơ trực tuyến."}),
    Operation(ReportMovement, "/results", "Report a unit's result in a movement", "launched", ("not_in_movement",),
              {"unit_id": "ban-dan-toc", "percent": 97, "achieved": "97% hồ sơ trực tuyến."}),
    Operation(ReviewMovement, "/review", "Review a movement at its end", "reviewed",
              ("not_in_movement", "award_unknown", "exemplar_unhonoured"),
              {"findings": "Bốn mươi đơn vị tham gia, ba mươi đạt chỉ tiêu.", "exemplary": ["ban-dan-toc"],
               "honours": [{"unit_id": "ban-dan-toc", "award_id": "provincial_certificate_of_merit"}]}),
)

_METHOD: dict[str, object] = {
    "title": "Nhận hồ sơ tại chợ phiên", "sector": "administration",
    "gains": [{"what": "Thời gian chờ", "before": "15", "after": "4", "measure": "ngày"}],
    "steps": [{"what": "Xin lịch chợ của các xã", "days": 7}], "needs": "Hai cán bộ, một gian hàng",
    "contact": "Văn phòng Ban Dân tộc", "people": ["Triệu Thị Mai"], "papers": [PAPER],
}

EXEMPLARS = (
    OpeningOperation(of_exemplar.OpenExemplar, "", "Make a model of an awarded case", "to_write", ("not_awarded",),
              {"nomination_id": FLAG, "title": "Nhận hồ sơ tại chợ phiên", "sector": "administration"},
              by=Acts.open_exemplar, published_as={of_exemplar.OpenExemplar: "NewExemplar"}),
    Operation(of_exemplar.WriteExemplar, "/method", "Write how it was done", "to_publish", ("method_incomplete",), _METHOD),
    Operation(of_exemplar.RecordConsent, "/consents", "Record a person's consent", "to_publish", ("dossier_incomplete",),
              {"person": "Triệu Thị Mai", "paper": PAPER | {"kind": "consent"}}),
    Operation(of_exemplar.WithdrawConsent, "/consents/end", "Record that a person withdraws consent", "to_write",
              example={"person": "Triệu Thị Mai"}),
    Operation(of_exemplar.PublishExemplar, "/publication", "Publish a model", "on_show", ("consent_missing", "exemplar_changed"),
              {"revision": 3}),
    Operation(of_exemplar.CorrectExemplar, "/correction", "Correct a published model", "on_show",
              ("method_incomplete", "consent_missing"), _METHOD | {"reason": "Sai số liệu."}),
    Operation(of_exemplar.ReturnExemplar, "/return", "Return a model to its unit", "to_write",
              example={"reason": "Cần nêu rõ kinh phí."}),
    Operation(of_exemplar.RetireExemplar, "/end", "End a model", "retired", example={"reason": "Thủ tục đã được bãi bỏ."}),
    Operation(of_exemplar.ForgetExemplar, "/destruction", "Destroy what a model told", "forgotten"),
    Operation(of_exemplar.TakeUpExemplar, "/uptakes", "Take up a model", "on_show",
              ("own_exemplar", "exemplar_elsewhere", "day_passed", "uptake_confirmed"),
              {"unit_id": "so-y-te", "before": "12", "aim": "5", "until": "2027-06-30"}),
    Operation(of_exemplar.GiveUpExemplar, "/uptakes/{unit_id}/end", "Stop applying a model", "on_show", ("uptake_confirmed",),
              {"reason": "Chưa bố trí được người."}),
    Operation(of_exemplar.ReportUptake, "/uptakes/{unit_id}/result", "Report a result with a model", "on_show",
              ("dossier_incomplete", "uptake_confirmed"),
              {"reached": "6", "proof": PAPER | {"kind": "uptake_proof"}, "remark": ""}),
    Operation(of_exemplar.ConfirmUptake, "/uptakes/{unit_id}/confirmation", "Confirm a unit's result", "on_show",
              ("uptake_unreported", "reason_missing"), {"is_confirmed": True, "reason": ""}),
)

PEOPLE = (
    OpeningOperation(of_person.AdmitPerson, "", "Add a person", "at_work",
              ("login_unfit", "login_taken", "office_unknown", "period_reversed", "deadline_in_past"),
              {"login": "nguyen.thi.lan", "name": "Nguyễn Thị Lan", "office": "unit_officer/ban-dan-toc", "begins_on": "2026-01-01"},
              by=Acts.admit_person, location="/{}/link", published_as={of_person.AdmitPerson: "NewPerson"}),
    Operation(of_person.Appoint, "/offices", "Assign a role", "at_work",
              ("own_account", "office_unknown", "office_held", "period_reversed", "deadline_in_past"),
              {"office": "records_clerk/bac-kan", "begins_on": "2026-01-01", "ends_on": "2026-12-31"}),
    Operation(of_person.Relieve, "/relief", "End a role now", "at_work", ("own_account", "office_not_held"),
              {"office": "records_clerk/bac-kan", "reason": "Chuyển công tác"}),
    Operation(of_person.EnterAbsence, "/absences", "Name a substitute for an absent person", "at_work",
              ("nothing_to_pass_on", "substitute_unfit", "period_reversed", "deadline_in_past"),
              {"substitute": "van-thu", "begins_on": "2026-12-28", "ends_on": "2026-12-30", "reason": "Nghỉ phép"}),
    Operation(of_person.EndAbsence, "/absences/end", "End an absence now", "at_work",
              example={"remark": "Trở lại sớm"}),
    Operation(of_person.RenewAccess, "/access", "Reset a password", "at_work", ("own_account",),
              {"reason": "Quên mật khẩu"}),
    Operation(of_person.RenamePerson, "/name", "Enter a person's new name", "at_work", ("own_account",),
              {"name": "Nguyễn Thị Lan"}),
    Operation(of_person.DismissPerson, "/dismissal", "Close a person's account", "gone",
              ("own_account", "unknown", "office_not_held", "office_held"),
              {"reason": "Nghỉ hưu", "last_day": "2026-12-31",
               "successors": [{"office": "records_clerk/bac-kan", "account_id": "van-thu"}]}),
    Operation(of_person.ReadmitPerson, "/return", "Reopen a person's account", "at_work", ("own_account",),
              {"reason": "Trở lại làm việc"}),
)

PROVINCES = (
    OpeningOperation(of_province.FoundProvince, "", "Begin a province", "standing", (),
              {"name": "Tỉnh Bắc Kạn", "standing_body_name": "Sở Nội vụ",
               "council_name": "Hội đồng Thi đua - Khen thưởng tỉnh Bắc Kạn", "keeper_name": "Đinh Quang Minh"},
              by=Acts.found_province, location="", published_as={of_province.FoundProvince: "NewProvince"}),
    Operation(of_province.SeatCouncil, "/council", "Assign the posts of the council", "standing", ("not_a_council_member",),
              {"founding_decision": "12/QĐ-UBND", "chair": "chu-tich", "vice_chairs": ["uy-vien-02"],
               "committee": ["chu-tich", "uy-vien-02"]}),
    Operation(of_province.EnterOffice, "/office", "Change what is printed on documents", "standing",
              ("symbol_faulty", "period_reversed", "bases_missing", "template_failed"),
              {"standing_name": "Ban Thi đua - Khen thưởng", "standing_parent": ["SỞ NỘI VỤ"],
               "bases": [{"text": "Căn cứ Quyết định số 31/2024/QĐ-UBND ngày 05 tháng 8 năm 2024",
                          "valid_from": "2024-08-20", "source": "Công báo tỉnh"}]}),
    Operation(of_province.UseTemplate, "/templates", "Use a provincial Word template", "standing",
              ("template_failed", "file_too_hard", "dossier_incomplete"),
              {"draft": "submission_letter", "template": PAPER}),
    Operation(of_province.DropTemplate, "/templates/end", "Use the common Word template again", "standing",
              example={"draft": "submission_letter"}),
    Operation(of_province.ContinueNumbers, "/numbers", "Set the next number of a series", "standing",
              ("number_taken",),
              {"symbol": "QĐ-UBND", "number": 948, "reason": "Sổ văn bản đi đã đến số 947."}),
    Operation(of_province.ShareRegister, "/register", "Say whether other documents share the register", "standing",
              example={"is_shared": True}),
    Operation(of_province.SetRule, "/rules", "Set a provincial rule", "standing",
              ("rule_value_wrong", "rule_below_law", "rule_unfounded", "award_unknown", "already_so"),
              {"rule": "council_ballot.quorum", "value": ["3/4"], "source": "Quyết định 12/2026/QĐ-UBND Điều 5",
               "is_checked": True, "award_id": "", "remark": ""}),
    Operation(of_province.TakeBackRule, "/rules/end", "Use the common rule again", "standing", ("rule_unfounded",),
              {"rule": "council_ballot.quorum", "award_id": "", "remark": "Quy chế mới không còn quy định"}),
    Operation(of_province.SetDay, "/days", "Set a provincial day off or working day", "standing", ("already_so",),
              {"day": "2026-06-12", "is_worked": False, "occasion": "Ngày thành lập tỉnh",
               "source": "Quyết định 40/QĐ-UBND", "is_checked": True}),
    Operation(of_province.TakeBackDay, "/days/end", "Withdraw a provincial day off or working day", "standing",
              example={"day": "2026-06-12", "remark": ""}),
    Operation(of_province.DemandKeys, "/keys", "Choose the roles that need a passkey", "standing", ("office_unknown", "key_first"),
              {"keyed_roles": ["chairman", "vice_chairman", "records_clerk", "administrator"]}),
    Operation(of_province.FetchRevocations, "/revocation-fetching", "Turn the fetching of revocation data on or off", "standing",
              example={"is_fetching": True}),
    Operation(of_province.UsePicture, "/pictures", "Choose the picture of a signature or the seal", "standing",
              ("dossier_incomplete", "file_kind_refused", "unknown"),
              {"holder": "pho-chu-tich", "picture": {**PAPER, "media_type": "image/png"}}),
    Operation(of_province.DropFile, "/files/end", "Stop using an authority, its list or a picture", "standing",
              ("unknown",), {"place": "pictures/pho-chu-tich.png", "reason": "Thay ảnh mới"}),
    Operation(of_province.ShiftPrint, "/print", "Move texts on printed certificates", "standing",
              ("award_unknown", "print_too_far"),
              {"shift_right": "1.5", "shift_down": "-2", "award_id": "provincial_certificate_of_merit"}),
    Operation(of_province.HandOver, "/handovers", "Record what the historical archive received", "standing",
              ("nothing_to_hand_over", "day_ahead"),
              {"year": 2025, "receipt": "15/BB-LTLS", "received_on": "2026-12-24", "not_taken": []}),
)

SUBSCRIPTIONS = (
    OpeningOperation(Subscribe, "", "Subscribe another system to events", "unproved", ("address_unfit", "event_type_unknown"),
              {"name": "Phần mềm văn thư", "address": "https://vanthu.example.vn/suyton", "types": ["decision:nomination:awarded"]},
              by=Acts.subscribe, published_as={Subscribe: "NewSubscription"}),
    Operation(ChangeKey, "/key", "Sign with a new key", "live"),
    Operation(SendAgain, "/unsent/retry", "Send again what has not arrived", "live"),
    Operation(EndSubscription, "/end", "End a subscription", "ended",
              example={"reason": "Phần mềm cũ ngừng hoạt động"}),
)

ROUNDS = (
    OpeningOperation(openings.YearWithScores, "", "Open a bloc's year", "scoring",
              ("round_exists", "rules_missing", "deadline_in_past", "plan_needed"),
              {"bloc_id": "vhxh", "year": 2023, "scores_due_at": "2023-12-10T17:00:00+07:00"},
              published_as={openings.YearWithScores: "OpenRound"}),
    OpeningOperation(openings.YearWithPlan, "/launches", "Launch a bloc's year with its plan", "launched",
              ("round_exists", "rules_missing"),
              {"bloc_id": "vhxh", "year": 2024, "plan": "Đẩy mạnh chuyển đổi số.", "papers": [PAPER]},
              published_as={openings.YearWithPlan: "LaunchedYear"}),
    Operation(of_round.Register, "/registrations", "Register a unit's goals", "launched",
              ("not_a_member", "award_unknown", "award_for_others", "reason_missing"),
              {"unit_id": "ban-dan-toc", "award_ids": ["provincial_emulation_flag"],
               "targets": "100% thủ tục hành chính đúng hạn.", "reason": ""}),
    Operation(of_round.ReviewYear, "/review", "Review a bloc's year at half-time", "launched",
              example={"findings": "Tám trên mười đơn vị đạt tiến độ.", "minutes": [PAPER]}),
    Operation(of_round.OpenScoring, "/scoring", "Open scoring", "scoring", ("deadline_in_past",),
              {"scores_due_at": "2023-12-10T17:00:00+07:00"}),
    Operation(of_round.SubmitSelfScore, "/self-scores", "Enter a unit's self-score", "scoring",
              ("score_out_of_range", "not_a_member", "scored_by_table"),
              {"unit_id": "ban-dan-toc", "score": "98.5", "remark": ""}),
    Operation(of_round.AssignChecks, "/checks", "Assign cross-checks", "scoring", ("own_score", "not_a_member"),
              {"checks": [{"unit_id": "ban-dan-toc", "by_unit_id": "so-y-te"}]}),
    Operation(of_round.CrossCheckScore, "/cross-checks", "Cross-check a score", "scoring",
              ("score_out_of_range", "score_missing", "difference_unexplained", "own_score",
               "checked_by_another", "not_a_member", "scored_by_table"),
              {"unit_id": "ban-dan-toc", "by_unit_id": "so-y-te", "score": "97.5", "reason": "Một báo cáo chậm"}),
    Operation(of_round.DisputeCheck, "/disputes", "Answer a cross-check", "scoring", ("not_a_member", "nothing_to_dispute"),
              {"unit_id": "ban-dan-toc", "criterion": "", "reason": "Báo cáo đã gửi đúng hạn, ngày 15/6."}),
    Operation(of_round.ExtendScoring, "/scoring-extension", "Extend scoring", "scoring", LATER, EXTENSION),
    Operation(of_round.AdoptScores, "/adoption", "Adopt the scores", "adopted",
              ("score_missing", "score_out_of_range", "difference_unexplained", "not_a_member", "scored_by_table"),
              {"finals": [{"unit_id": "ban-dan-toc", "score": "97.5", "reason": ""}], "remark": ""}),
    Operation(of_round.OpenBallot, "/ballot", "Open the bloc's secret ballot", "balloting",
              ("no_candidates", "deadline_in_past"), AGAIN | MET),
    Operation(of_round.ExtendBallot, "/ballot-extension", "Extend the bloc's voting", "balloting",
              ("ballot_closed", *LATER), EXTENSION),
    Operation(of_round.ReportRound, "/report", "Report the bloc's result", "reported",
              example={"minutes": [{**PAPER, "kind": "selection_minutes"}], "remark": ""}),
    Operation(of_round.TakeBackRoundAct, "/taking-back", "Undo the last step in a bloc's year", "adopted",
              ("acted_on_since",), {"remark": "Bấm nhầm."}),
    Operation(of_round.BreakTie, "/tie", "Break a tie of the bloc's ballot", "counted",
              ("tie_break_wrong", "second_ballot_due"), TIE, {"nomination_ids": ()}),
    Operation(of_round.HoldSecondBallot, "/second-ballot", "Hold a second ballot in the bloc", "balloting",
              ("no_second_ballot", "deadline_in_past"), AGAIN),
)

_LINE = {"code": "I.1", "points": "48.5", "reason": "", "evidence": [{**PAPER, "kind": "evidence"}]}
_CHANGED = {"code": "I.1", "points": "47.5", "reason": "Một báo cáo chậm", "evidence": []}
_SHEET = ("no_score_table", "other_table", "criterion_unknown", "criterion_missing",
          "points_out_of_range", "not_a_member")
"""What may be wrong with any filled sheet."""

SHEETS = (
    Operation(of_sheets.AdoptScoreTable, "/score-table", "Adopt the bloc's score table", "scoring",
              ("table_sum_wrong", "table_faulty", "criterion_faulty", "reason_missing"),
              {"criteria": [
                  {"code": "I.1", "name": "Thực hiện nhiệm vụ chuyên môn", "group": "I", "maximum": "100",
                   "kind": "points", "evidence": True},
                  {"code": "T.1", "name": "Khen thưởng cấp Nhà nước", "group": "T", "maximum": "5",
                   "kind": "bonus", "evidence": False}],
               "decimals": 1, "bonus_maximum": "5", "reason": ""}),
    Operation(of_sheets.SubmitSelfSheet, "/self-sheets", "Enter a unit's self-score by criterion", "scoring",
              ("evidence_missing", "document_missing", *_SHEET),
              {"unit_id": "ban-dan-toc", "table_version": 1, "lines": [_LINE], "remark": ""}),
    Operation(of_sheets.CrossCheckSheet, "/sheet-checks", "Cross-check a score sheet", "scoring",
              ("own_score", "checked_by_another", "score_missing", "criterion_unexplained", "document_missing",
               *_SHEET),
              {"unit_id": "ban-dan-toc", "by_unit_id": "so-y-te", "table_version": 1, "lines": [_CHANGED], "remark": ""}),
    Operation(of_sheets.AdoptSheets, "/sheet-adoption", "Adopt the score sheets of all units", "adopted",
              ("score_missing", "criterion_unexplained", "difference_unexplained", *_SHEET),
              {"table_version": 1, "remark": "", "finals": [
                  {"unit_id": "ban-dan-toc", "lines": [_CHANGED], "reason": ""}]}),
)

_LISTED = ("no_candidates", "nomination_not_ready", "case_held", "mixed_rules", "rules_missing")
"""What may be wrong with any list of nominations."""

SITTINGS = (
    OpeningOperation(openings.Convening, "", "Convene a sitting of the council", "convened",
              (*_LISTED, "not_for_this_body", "no_seats", "voting_form_fixed", "deadline_in_past"),
              {"council_id": "hoi-dong-tdkt", "meets_at": "2024-01-15T08:00:00+07:00", "nomination_ids": [FLAG]},
              published_as={openings.Convening: "Convening", Guest: "Invited"}),
    Operation(of_sitting.Postpone, "/postponement", "Postpone a sitting", "convened", ("deadline_in_past",),
              {"meets_at": "2024-01-18T08:00:00+07:00", "reason": "Trùng kỳ họp HĐND"}),
    Operation(of_sitting.Cancel, "/cancellation", "Cancel a sitting", "cancelled",
              example={"reason": "Chưa đủ hồ sơ để xét."}),
    Operation(of_sitting.RecordStandIn, "/stand-ins", "Record a stand-in", "convened",
              ("stand_ins_not_allowed", "not_a_seat", "stand_in_has_seat", "stand_in_incomplete",
               "stand_in_not_appointed"),
              {"member_id": "uy-vien-09", "account_id": "pho-giam-doc-so-y-te", "number": "12/GUQ-SYT",
               "dated_on": "2024-01-12", "paper": PAPER | {"kind": "stand_in_appointment"}}),
    Operation(of_sitting.AddItems, "/items", "Add items to an agenda", "convened",
              ("list_voted_on", "no_candidates", "nomination_not_ready", "not_for_this_body", "mixed_rules"),
              {"nomination_ids": [FLAG]}),
    Operation(of_sitting.RecordPresence, "/presence", "Record who is present", "voting",
              ("sitting_not_yet", "not_a_seat", "member_came", "no_candidates", "new_time_missing", "deadline_in_past"),
              {"present": ["uy-vien-01", "uy-vien-02"], "closes_at": "2024-01-15T11:00:00+07:00",
               "postpone_to": "2024-01-18T08:00:00+07:00", **MET}),
    Operation(of_sitting.CorrectPresence, "/presence-correction", "Correct who is present", "voting",
              ("not_a_seat", "member_came", "already_voted", "ballot_closed", "quorum_lost"),
              {"present": ["uy-vien-01", "uy-vien-02", "uy-vien-03"]}),
    Operation(of_sitting.GiveOpinion, "/opinions", "Give a written opinion", "voting",
              ("not_a_seat", "not_absent", "already_voted", "ballot_closed", "paper_incomplete",
               "paper_foreign", "not_a_mark", "too_many_marks"),
              {"choices": {FLAG: "yes"}, "remark": ""}),
    Operation(of_sitting.RecordOpinion, "/paper-opinions", "Record a written opinion that came on paper", "voting",
              ("not_a_seat", "not_absent", "already_voted", "ballot_closed", "paper_incomplete",
               "paper_foreign", "not_a_mark", "too_many_marks", "scan_missing"),
              {"member_id": "uy-vien-14", "choices": {}, "rest": "yes", "paper": PAPER | {"kind": "written_opinion"}}),
    Operation(of_sitting.RecordDiffering, "/differing-opinions", "Record a differing opinion", "voting",
              ("not_a_seat", "text_missing", "item_unknown"),
              {"text": "Đề nghị xem lại tiêu chí về sáng kiến.", "nomination_id": ""}),
    Operation(of_sitting.ExtendSitting, "/extension", "Extend the council's voting", "voting", ("ballot_closed", *LATER), EXTENSION),
    Operation(of_sitting.SetAsideItem, "/items/{nomination_id}/set-aside", "Set aside an item", "convened",
              ("item_unknown", "item_counted"),
              {"way": "put_off", "reason": "Chờ bổ sung báo cáo.", "cause": None}),
    Operation(of_sitting.OpenItem, "/items/{nomination_id}/vote", "Open the vote on one item", "voting",
              ("not_by_item", "item_open", "item_unknown", "item_counted", "ballot_closed")),
    Operation(of_sitting.CloseItem, "/item-votes/{ballot_id}/end", "End the vote on an item", "voting", ("item_unknown",)),
    Operation(of_sitting.TakeBackSittingAct, "/taking-back", "Undo the last step at a sitting", "convened",
              ("acted_on_since",), {"remark": "Bấm nhầm."}),
    Operation(of_sitting.BreakTie, "/tie", "Break a tie at a sitting", "concluded",
              ("tie_break_wrong", "second_ballot_due", "not_in_the_chair"), TIE, {"nomination_ids": ()}),
    Operation(of_sitting.HoldSecondBallot, "/second-ballot", "Hold a second ballot at a sitting", "voting",
              ("not_in_the_chair", "no_second_ballot", "deadline_in_past"), AGAIN),
)

_DRAWING = ("not_the_signer", "no_live_assignment", "prize_uncertain", "already_cancelled",
            "document_not_prepared", "template_failed")

_BY_HAND = ("day_ahead", "no_live_assignment", "chairman_alone", "number_taken", "document_missing")
"""What may be wrong with whatever is entered of a paper signed by hand."""
_CHANGING = ("not_a_grant", "not_a_recipient", "already_cancelled", "nomination_not_ready", "no_candidates",
             "reason_missing", "no_live_assignment", "chairman_alone")
_SCAN = PAPER | {"kind": "paper_original"}

DECISIONS = (
    OpeningOperation(openings.Granting, "", "Send a draft decision for signature", "in_signing",
              (*_LISTED, "mixed_awards", "mixed_destinations", "no_live_assignment", "chairman_alone"),
              {"award_id": "provincial_emulation_flag", "title": "Tặng Cờ thi đua của UBND tỉnh năm 2023",
               "nomination_ids": [FLAG], "signer_id": "pho-chu-tich"},
              published_as={openings.Granting: "Draft"}),
    OpeningOperation(openings.Correction, "/{decision_id}/corrections", "Draft a decision that amends names", "in_signing",
              ("name_unchanged", *_CHANGING),
              {"title": "Sửa đổi tên đơn vị", "names": {FLAG: "Ban Dân tộc tỉnh"}, "reason": "In sai tên đơn vị", "signer_id": "pho-chu-tich"},
              name="correct", published_as={openings.Correction: "Correction", CorrectedDetails: "CorrectedText"}),
    OpeningOperation(openings.Cancellation, "/{decision_id}/cancellations", "Draft a decision that cancels awards", "in_signing",
              _CHANGING,
              {"title": "Hủy bỏ Cờ thi đua", "nomination_ids": [FLAG], "ground": "false_declaration",
               "reason": "Kết luận thanh tra số 12", "signer_id": "pho-chu-tich"},
              name="cancel", published_as={openings.Cancellation: "Cancellation"}),
    Operation(of_decision.StrikeRecipient, "/strikes", "Leave a name out of a draft", "in_signing",
              ("not_the_signer", "not_a_recipient", "last_recipient"),
              {"nomination_id": FLAG, "reason": "Chờ xác minh thêm"}),
    Operation(of_decision.WordMerit, "/merits", "Change the citation", "in_signing",
              ("merit_too_long", "not_a_recipient", "not_a_grant"),
              {"merit": "Đã hoàn thành xuất sắc nhiệm vụ năm 2023", "nomination_ids": [FLAG]}),
    Operation(of_decision.Reassign, "/reassignment", "Send a draft to another signer", "in_signing",
              ("same_signer", "chairman_alone", "no_live_assignment"),
              {"signer_id": "chu-tich", "reason": "Phó Chủ tịch đi công tác"}),
    Operation(of_decision.TakeBackDraft, "/taking-back", "Withdraw a draft", "sent_back",
              example={"remark": "Nhầm danh sách."}),
    Operation(of_decision.SendBack, "/sending-back", "Send a draft back", "sent_back", ("not_the_signer",),
              {"reason": "Sai tên đơn vị."}),
    Operation(of_decision.Prepare, "/preparation", "Prepare the signing copy", "in_signing", _DRAWING),
    Operation(of_decision.HandInSigned, "/signed-file", "Hand in what the signer has signed elsewhere", "signed",
              ("not_signed", "document_altered", "signature_covers", "signature_locks", "weak_digest", "wrong_certificate",
               "certificate_expired", "certificate_revoked", "certificate_untrusted", *_DRAWING),
              {"document": PAPER | {"kind": "signed_paper"}}),
    Operation(of_decision.Number, "/number", "Number a signed decision", "numbered",
              ("document_not_prepared", "number_missing", "number_taken", "wage_changed", "earlier_signature_invalid"),
              {"number": None, "golden_number": None, "remark": ""}),
    Operation(of_decision.Renumber, "/number-correction", "Correct a number before the seal", "numbered",
              ("number_taken",), {"number": 3128, "reason": "Gõ nhầm số."}),
    Operation(of_decision.IssueOnPaper, "/paper-original", "Issue a decision signed by hand", "issued",
              (*_BY_HAND, "dossier_incomplete", "prize_uncertain", "already_cancelled"),
              {"number": 3128, "signed_on": "2024-01-19", "signer_id": "pho-chu-tich", "scan": _SCAN, "publish": True}),
    Operation(of_decision.CorrectEntry, "/paper-original/correction", "Correct what was entered of a decision on paper", "issued",
              (*_BY_HAND, "not_on_paper"),
              {"number": 3129, "signed_on": "2024-01-19", "signer_id": "pho-chu-tich", "scan": _SCAN,
               "reason": "Gõ nhầm số."}),
)
# fmt: on
