"""Decides whether a spreadsheet's title, heading or cell describes awards that were granted, not merely proposed.

A text counts as a grant if each of its words is known. Names and purposes can have any words, so a list of
reservations guards them as well.
"""

import re
from collections.abc import Iterable
from functools import lru_cache

from suyton.domain.features.history_import.phrases import says_revoked, split_decision
from suyton.domain.record.earlier_awards import is_body_name
from suyton.domain.text.office_phrases import ANY_AWARD, is_job_title, is_unit_name, normalize_award_phrase
from suyton.domain.text.phrases import CACHED_TEXTS, find_all, match_start, match_whole, strip_start

_GRANTS = (
    "đã|được|đạt|(trao |phong |truy |cấp )?tặng|trao|thưởng|khen|(công |ghi )?nhận|(phê )?duyệt|đồng ý|hoàn thành"
    "|cấp phát|chi(?= (trả|tiền))( trả)?|chính thức|thực tế|ký|ban hành|có hiệu lực"
)
_AWARDS = (
    f"{ANY_AWARD}|cờ|danh hiệu|hình thức|thi đua|kết quả|thành tích|mức( độ)?|loại( hình)?|hạng( (nhất|nhì|ba))?|nhất|cao"
    "|xuất sắc|tiêu biểu|tiên tiến|dẫn đầu|toàn diện|tốt|đột xuất|công trạng|thường xuyên|xếp (loại|hạng)|đánh giá"
    "|phân loại|chất lượng|nhiệm vụ( được giao)?|ht(xs|t)?(nv)?|nv|sáng kiến|sk(kn)?|kinh nghiệm|cải tiến|kỹ thuật|đề tài"
    "|giải pháp|nghiên cứu|khoa học|nckh|phạm vi|ảnh hưởng|áp dụng|hiệu quả|tiền|kt"
)
_LISTS = (
    r"danh sách|ds|bảng( kê)?|(phụ lục|biểu|mẫu|phần|mục)( [a-z]\b)?|pl\d*|tổng hợp|thống kê|trích (ngang|lục|xuất)"
    "|theo dõi|sổ( vàng)?|truyền thống|báo cáo|công văn|thông báo|số liệu|dữ liệu|lịch sử|quá trình|lưu( trữ)?|bổ sung"
    "|đợt|lần|điều 1|tên( sau( đây)?)?|nội dung|đối tượng|như sau|(sau|dưới) đây|gồm|có|tổng|đánh dấu|ghi( rõ)?|nếu có"
    r"|chi tiết|khác|tiếp( theo)?|[ivx]+|\d\w*|quyết định|q[đd]|số( hiệu)?|ký hiệu|kèm|theo|tại|về việc|và|hoặc|các|những"
    r"|của|do|(trực )?thuộc|đối với|cho(?= (các|những|tập thể|cá nhân|cán bộ|\d+)\b)"
    "|cộng hòa xã hội chủ nghĩa việt nam|độc lập tự do hạnh phúc"
)
_PERIODS = (
    r"ngày|tháng|năm( học)?|nh|hàng|hằng|quý|giai đoạn|nhiệm kỳ|từ(?= (năm|ngày|\d))|đến( nay)?|tính đến"
    "|trong(?= (các )?năm)|qua các|trước( đây)?|gần( đây)?|liền kề|liên (tục|tiếp)|vừa qua|thời gian|tổng kết|cuối|cũ"
)
_RECIPIENTS = (
    r"cá nhân|tập thể|hộ( gia đình)?|cán bộ|công chức|viên chức|lao động|người|cb\w*|cc(vc)?|vc|nl[đd]|giáo viên"
    "|nhân viên|lãnh đạo|quản lý|đơn vị|cơ quan|doanh nghiệp|tác giả|ông|bà|nghỉ hưu|nữ|dân tộc|hợp đồng|(không )?chuyên trách|kiêm nhiệm|(đang |chuyển )?công tác"
)
_AWARDING_BODIES = (
    "cấp( trên)?|(phó )?chủ tịch|giám đốc|thủ trưởng|thủ tướng|chính phủ|ủy ban nhân dân|tỉnh|thành phố|toàn( quốc)?"
    "|cơ sở|nhà nước|trung ương|đoàn thể|địa phương|hội đồng|thẩm quyền|chuyên môn|tương đương|ngang"
)
_KNOWN_WORDS = _GRANTS, _AWARDS, _LISTS, _PERIODS, _RECIPIENTS, _AWARDING_BODIES

_NAME = (
    "tên riêng|huân chương|huy (chương|hiệu)|kỷ niệm chương|giải thưởng|anh hùng|khối|cụm|ngành|tuyến|bậc|bch|l[đd]l[đd]"
    "|(tỉnh|thành) (ủy|đoàn)|đơn vị tính|đvt|nguồn|(người|ngày) (lập|xuất|in)"
)
"""Begins a name that `is_unit_name` does not know. `_mark_proper_names` inserts the first of these."""
_AFTER_NAME = f"được|đã|đạt|(trao )?tặng|công nhận|khen thưởng|{ANY_AWARD}"
_PURPOSE = (
    "(đã )?có (nhiều )?(thành tích|đóng góp)|về(?! việc)|vì|nhân (dịp|ngày)|chuyên đề|phong trào|lĩnh vực|thực hiện"
    "|trong(?! (các )?năm)|ghi chú|lưu ý"
)
_CITATION = "căn cứ|(theo|xét) đề nghị của|điều [2-9]"
"""Begins a paragraph of a decision that is not about its list."""
_LETTERHEAD = r"ủy ban nhân dân (tỉnh|thành phố) \w+ \w+|số\b.{0,15}"
_RESERVATION = (
    "đề (nghị|xuất|cử)|kiến nghị|đăng ký(?! (đất|kinh doanh|khám|xe))|dự (kiến|thảo|xét)|phấn đấu|nháp|tờ trình|ttr"
    "|suy tôn|giới thiệu(?! việc)|bình (xét|bầu|chọn)|^(trình|chờ|xin)$"
    "|(?<!công )(?<!chương )(?<!quá )trình (khen|tặng|cấp|lên|duyệt|tỉnh|ủy ban|thủ tướng)"
    "|(đang|đã|mới|sẽ|còn|chờ|đợi) (trình|xin|xét|xem|chờ|đợi|thẩm định|lấy ý|gửi|nộp|(làm|hoàn thiện) (hồ sơ|thủ tục))"
    "|(chờ|đợi) (duyệt|phê|quyết|q[đd]|ký|kết quả|cấp trên)|chưa(?! rõ)|sẽ|xem xét|từ chối|tạm (hoãn|dừng)|bảo lưu"
    "|(không|ko|k) (đạt|được|đủ|xét|công nhận|khen|tặng|duyệt|đồng ý|thông qua|chấp|nhất trí)|bị (loại|trả|bác)"
    "|trả (lại|về|hồ sơ)|(đủ|thiếu) (điều kiện|tiêu chuẩn|hồ sơ|phiếu)"
)
_ABOUT_AWARDS = f"{ANY_AWARD}|khen|danh hiệu|hồ sơ|xét|duyệt|phiếu|hội đồng|quyết định|q[đd]"
_CLAUSE_END = re.compile(r"[()\[\];]| [-–] (?=[a-zđ])")
_PLACE_AND_DATE = re.compile(r"(?i)^[^,\n]{1,30}, *(?=ng[àa]y\b)")


@lru_cache(CACHED_TEXTS)
def says_not_yet_granted(text: str) -> bool:
    """Return whether a text has a phrase such as “đề nghị” or “chưa”, which says that something is not granted yet."""
    return bool(find_all(_RESERVATION, normalize_award_phrase(text)))


class GrantReader:
    """Recognises granted awards in spreadsheet text. ``names`` are those of the province, its units and its awards."""

    def __init__(self, names: Iterable[str]) -> None:
        longest_first = sorted(set(filter(None, map(normalize_award_phrase, names))), key=len, reverse=True)
        self._known_names = f"(tên riêng )?({'|'.join(longest_first)})"
        self.is_grant = lru_cache(CACHED_TEXTS)(self._is_grant)

    def _is_grant(self, text: str) -> bool:
        """Return whether all words of a title, a heading or an award's cell are understood as a grant."""
        words = normalize_award_phrase(text)
        if match_start(_CITATION, words):
            return True
        if says_not_yet_granted(text) or says_revoked(text) or "?" in text:
            return False
        clauses = _CLAUSE_END.split(_drop_decisions(re.sub(r'[“"][^”"]*[”"]', " ", _PLACE_AND_DATE.sub("", text))))
        return bool(match_whole(_LETTERHEAD, words)) or all(map(self._is_understood, clauses))

    def is_doubtful_remark(self, text: str) -> bool:
        """Return whether a remark says that an award is not granted yet, or mentions an award but is not understood."""
        is_about_awards = find_all(_ABOUT_AWARDS, normalize_award_phrase(text))
        return not self.is_grant(text) if is_about_awards else says_not_yet_granted(text)

    def _is_understood(self, clause: str) -> bool:
        words = normalize_award_phrase(_mark_proper_names(clause))
        while words:
            if (rest := self._skip_phrase(words)) == words:
                return False
            words = rest
        return True

    def _skip_phrase(self, words: str) -> str:
        """Remove one leading known phrase, proper name or statement of what the award was for."""
        if (rest := strip_start(self._known_names, words)) != words:
            return rest
        if match_start(_PURPOSE, words):
            purpose, rest = _split_before("được", words)
            return words if find_all(ANY_AWARD, purpose) else rest
        rest = min((strip_start(pattern, words) for pattern in _KNOWN_WORDS), key=len)
        # Without accents, “sở” is also “số”, so a name goes first.
        is_name = match_start(_NAME, words) or ((rest == words or words.startswith("so ")) and _begins_with_name(words))
        return _split_before(_AFTER_NAME, words)[1] if is_name else rest


def _begins_with_name(words: str) -> bool:
    return is_body_name(words) or is_unit_name(words) or is_job_title(" ".join(words.split()[:2]))


def _split_before(pattern: str, words: str) -> tuple[str, str]:
    end = next((found.start() for found in find_all(pattern, words) if found.start()), len(words))
    return words[:end], words[end:]


def _drop_decisions(text: str) -> str:
    decision = split_decision(text)
    return f"{decision.before} (của {decision.after}" if decision.number or decision.day else text


def _mark_proper_names(clause: str) -> str:
    """Mark a capitalised word after “của” or “tỉnh” as the beginning of a name, since no list has all names."""

    def mark(found: re.Match[str]) -> str:
        is_name = found[2].istitle() and not match_start(
            f"{_AWARDING_BODIES}|{ANY_AWARD}", normalize_award_phrase(clause[found.end(1) :])
        )
        return f"{found[1]}{'ten rieng ' if clause.isascii() else 'tên riêng '}" if is_name else found[1]

    return re.sub(r"(?i)\b((?:c[ủu]a|do|được|t[ỉi]nh|thành phố|giấy khen|đơn vị:) +)(?=(\w+))", mark, clause)
