"""The reasons that the service itself gives for a result. They are stored in Vietnamese."""

from collections.abc import Mapping

from suyton.domain.ballot.ballot import LineResult, Tally, TallyLine
from suyton.domain.nomination.outcomes.codes import Outcome

# Reasons that workflows store on a case. Stored states are recognised by these texts, so they must
# not change. Users read the versions under ``retold`` in ``suyton/wording``.

NOT_TOP_SCORER = (
    "Đơn vị không dẫn đầu khối theo bảng điểm đã thông qua, nên không thuộc danh sách bầu chọn danh hiệu này."
)
LEAD_LOST = (
    "Đơn vị đã mất vị trí dẫn đầu khối nên không còn được khối suy tôn danh hiệu này. "
    "Hãy xem bảng điểm của khối, vì điểm có thể đã được sửa lại."
)
ROUND_CLOSED_WITHOUT_IT = "Khối đã kết thúc bình xét mà đề nghị chưa được đưa vào danh sách bầu chọn."
HELD_AT_REPORT = "Vụ việc liên quan chưa có kết luận khi khối báo cáo, nên đề nghị bị để lại."
UNCOUNTED = (
    "Không mở được phiếu niêm phong nên không kiểm phiếu được. Cuộc bỏ phiếu không có giá trị; phải bỏ phiếu lại."
)
CALLED_OFF = "Khối rút lại cuộc bỏ phiếu mở nhầm; đề nghị chờ cuộc bỏ phiếu khác."
SITTING_PUT_OFF = "Hoãn phiên họp: {reason}"
SITTING_WITHOUT_QUORUM = "không đủ số thành viên dự họp"
ITEM_NOT_REACHED = "Phiên họp đã hết thời gian mà mục này chưa được biểu quyết."
NO_LONGER_THERE = "Đề nghị không còn ở bước này khi danh sách được lập."
SITTING_CANCELLED = "Phiên họp bị hủy: {reason}"
DRAFT_TAKEN_BACK = "Cơ quan thường trực đã rút lại dự thảo quyết định."
DRAFT_RETURNED = "Dự thảo quyết định được trả lại cơ quan thường trực khi soát xét."
LEFT_DRAFT = "Đề nghị đã được đưa ra khỏi dự thảo để rút hoặc tạm dừng; nếu vẫn cần, hãy thực hiện lại việc đó."
LISTED_BY_MISTAKE = "Đề nghị được đưa vào chương trình phiên họp do nhầm lẫn nên đã được rút ra."

_VOTES = "{yes} phiếu đồng ý, cần {needed} trên tổng số {electorate}"
TIE_LOST_ON_SCORES = f"Đủ phiếu ({_VOTES}) và bằng phiếu ở vị trí cuối; không được chọn vì có điểm thấp hơn."
TIE_LOST_IN_BALLOT = f"Bằng phiếu ở vị trí cuối; khi bỏ phiếu lại ({_VOTES}) được ít phiếu hơn nên không được chọn."
_TALLY_REASONS = {
    LineResult.CARRIED: "",
    LineResult.BELOW_THRESHOLD: f"Không đủ phiếu: {_VOTES}.",
    LineResult.OVER_QUOTA: f"Đủ phiếu ({_VOTES}) nhưng vượt số lượng được đề nghị.",
    LineResult.TIE_OPEN: f"Đủ phiếu ({_VOTES}) và bằng phiếu ở vị trí cuối; chờ người chủ trì quyết định.",
    LineResult.TIE_AGAIN: f"Đủ phiếu ({_VOTES}) và bằng phiếu ở vị trí cuối; sẽ bỏ phiếu lại giữa những đề nghị bằng phiếu.",
    LineResult.TIE_LOST: f"Đủ phiếu ({_VOTES}) nhưng bằng phiếu ở vị trí cuối và không được chọn.",
    LineResult.QUORUM_MISSED: "Không đủ số phiếu để cuộc bỏ phiếu có giá trị: {cast} trên {electorate}, cần {quorum}.",
}

STORED_REASONS: Mapping[str, str] = {
    "papers_to_bring": "Cần bổ sung hoặc làm lại: {papers}.",
    "not_top_scorer": NOT_TOP_SCORER,
    "lead_lost": LEAD_LOST,
    "tie_lost_on_scores": TIE_LOST_ON_SCORES,
    "tie_lost_in_ballot": TIE_LOST_IN_BALLOT,
    "round_closed_without_it": ROUND_CLOSED_WITHOUT_IT,
    "held_at_report": HELD_AT_REPORT,
    "uncounted": UNCOUNTED,
    "called_off": CALLED_OFF,
    "sitting_put_off": SITTING_PUT_OFF,
    "sitting_without_quorum": SITTING_WITHOUT_QUORUM,
    "item_not_reached": ITEM_NOT_REACHED,
    "no_longer_there": NO_LONGER_THERE,
    "sitting_cancelled": SITTING_CANCELLED,
    "listed_by_mistake": LISTED_BY_MISTAKE,
    "draft_taken_back": DRAFT_TAKEN_BACK,
    "draft_returned": DRAFT_RETURNED,
    "left_draft": LEFT_DRAFT,
    **{result.value: text for result, text in _TALLY_REASONS.items() if text},
}
"""The stored reasons, keyed by their code in ``suyton/wording``."""


def format_reason_for_losing_vote(candidate_tally: TallyLine, tally: Tally) -> str:
    """Format why a candidate lost the vote, with the counts; return "" if the candidate won."""
    if candidate_tally.result is LineResult.QUORUM_MISSED:
        return format_quorum_missed_reason(tally)
    return format_votes(_TALLY_REASONS[candidate_tally.result], candidate_tally, tally)


def format_votes(reason_template: str, candidate_tally: TallyLine, tally: Tally) -> str:
    return reason_template.format(
        yes=candidate_tally.yes, needed=candidate_tally.needed, electorate=tally.get_electorate(candidate_tally)
    )


def choose_void_ballot_outcome(reason: str) -> Outcome:
    return Outcome.BALLOT_UNCOUNTED if reason == UNCOUNTED else Outcome.BALLOT_WITHOUT_QUORUM


def format_quorum_missed_reason(tally: Tally) -> str:
    return _TALLY_REASONS[LineResult.QUORUM_MISSED].format(
        cast=tally.cast, electorate=tally.electorate, quorum=tally.quorum_needed
    )


def format_sitting_cancelled(reason: str) -> str:
    return SITTING_CANCELLED.format(reason=reason)


def format_sitting_postponed(reason: str) -> str:
    """Format why a sitting was postponed. The default reason is a missed quorum."""
    return SITTING_PUT_OFF.format(reason=reason or SITTING_WITHOUT_QUORUM)
