"""Recognises the few phrases that plainly say that an award is refused, revoked or only proposed.

Only these phrases stop an import. No list of words is complete, so the preview shows every other title and remark to
a person.
"""

from functools import lru_cache

from suyton.domain.text.award_guessing import ANY_AWARD, normalize_award_phrase
from suyton.domain.text.phrase_matching import CACHED_TEXTS, find_all, normalize_phrase

_REVOKED = (
    r"^không (xét|đề nghị)\b.*\d{4}|"
    r"(?<!không )(?<!không bị )(?<!chưa )(thu hồi|hủy bỏ|hủy|tước)"
    r"( (theo|tại|quyết định|q[đd]|danh hiệu|bằng khen|giấy khen|khen thưởng|ngày|năm|tháng|do|vì|số|\d+\b(?! (tỷ|triệu|ha)))|$)"
)
_GRANTING = "xét|xem xét|bình xét|khen|tặng|công nhận|(phê )?duyệt|đồng ý|thông qua|chấp thuận|nhất trí|đề nghị|trình"
_DENIED = (
    rf"(không|ko|k|chưa) (được )?({_GRANTING})|^(không|chưa) được$"
    r"|(không|ko|k|chưa) đạt(?! (\d+ )?(chỉ tiêu|kế hoạch|chuẩn|giải))"
    "|((không|ko|k|chưa) (đủ|đảm bảo|bảo đảm)|thiếu) (điều kiện|tiêu chuẩn|(số )?phiếu|tỷ lệ)(?! tái cử)"
    "|từ chối( (khen|xét|hồ sơ)|$)|bị (loại|bác|trả)|^loại$|(loại|đưa ra|xóa|gạch)( tên)? khỏi|^trượt|trả (lại )?hồ sơ|^trả (lại|về)$"
)
_POSTPONED = (
    "(để|chuyển|dời|lùi|xét)( (lại|sang|vào|đến|xét|xem xét))* (năm|đợt|kỳ|lần)( học)? (sau|tới)"
    r"|để lại( (năm|đợt|kỳ|xét|xem|chờ|do|vì|hồ sơ|\d+)|$)|tạm hoãn(?! (nghĩa vụ|gọi|hợp đồng))|^hoãn$|^chờ kết luận"
    f"|(hoãn|dừng|ngừng|gác) (lại|sang|đến|chờ|do|vì|{_GRANTING})|tạm (dừng|ngừng|gác)$"
)
_WITHDRAWN = "(xin|đã|tự) rút(?! (kinh|gọn|ngắn|tiền))|rút (hồ sơ|tên|đề nghị|khỏi|lui)|^rút$"
_PROPOSING = "đề (nghị|xuất|cử)"
_PROPOSED = (
    rf"(đang|mới|được|danh sách|ds) {_PROPOSING}|{_PROPOSING}(( năm| học| \d+)*$|( \w+){{0,9}} (khen|tặng|công nhận|{ANY_AWARD}))"
    rf"|đăng ký( (thi đua|danh hiệu|khen|năm|\d+|{ANY_AWARD})|$)|^dự (kiến|thảo|xét)|dự (kiến|thảo)( (khen|tặng|\d+)|$)"
    r"|bản nháp|(^|kèm |kèm theo )tờ trình|^(số )?\d+ ttr|^(trình|chờ)$|tự (xếp loại|đánh giá)"
    "|(?<!công )(?<!chương )(?<!quá )trình (khen|tặng|cấp trên|lên|duyệt|tỉnh|ủy ban|thủ tướng)"
    "|(đang|sẽ) (trình|xét|xem xét|chờ|đợi|thẩm định)(?! (nhận|lĩnh|nghỉ|hưu|trao|cấp phát))|đã trình$"
    "|(chờ|đợi) ((phê )?duyệt|quyết định|q[đd]|ký|kết quả|cấp trên|trung ương|xét)(?! nghỉ)"
    "|chưa (ký(?! nhận)|có (quyết định|q[đd]))"
)
_ASIDE = (
    r"không (bao gồm|gồm|tính|kể)|(ngoại |loại )?trừ|(theo|xét|do( \w+){1,8}|đơn vị|cơ quan) đề nghị(?! (khen|tặng))"
)
"""Begins words that say what a list leaves out, or who proposed what it has."""


@lru_cache(CACHED_TEXTS)
def says_revoked(text: str) -> bool:
    phrase = normalize_phrase(text)
    is_name = phrase.isascii() and len(phrase.split()) > 1 and text.istitle()  # “Le Van Huy”
    return bool(find_all(_REVOKED, _drop_aside(phrase))) and not is_name


@lru_cache(CACHED_TEXTS)
def says_refused(text: str) -> bool:
    """Return whether a text plainly denies, postpones or withdraws an award."""
    return bool(find_all(f"{_DENIED}|{_POSTPONED}|{_WITHDRAWN}", _drop_aside(normalize_award_phrase(text))))


@lru_cache(CACHED_TEXTS)
def says_not_granted(text: str) -> bool:
    """Return whether a text plainly says that an award is refused, or is so far only proposed."""
    return says_refused(text) or bool(find_all(_PROPOSED, _drop_aside(normalize_award_phrase(text))))


def _drop_aside(phrase: str) -> str:
    asides = find_all(_ASIDE, phrase)
    return phrase[: asides[0].start()].rstrip() if asides else phrase
