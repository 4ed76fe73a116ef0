"""The stored texts that explain why a case is judged by a particular rule pack.

Do not change them: ``suyton.wording.system_reason_parsing`` recognises each by its pattern, to translate it.
"""

from collections.abc import Mapping

_PACK_IN_FORCE_TEXT = "nên áp dụng gói quy tắc {pack} đang có hiệu lực ngày"

BY_YEAR = (
    "Thành tích năm {year} được xét và quyết định sau khi năm kết thúc, "
    f"{_PACK_IN_FORCE_TEXT} {{day:%d/%m/%Y}}. {{because}}"
)
BY_RECEIPT = (
    f"Quy định mới áp dụng theo ngày nhận hồ sơ, {_PACK_IN_FORCE_TEXT} nhận hồ sơ {{day:%d/%m/%Y}}. {{because}}"
)
NOT_OF_A_YEAR = (
    f"Hồ sơ không thuộc khen thưởng công trạng hằng năm, {_PACK_IN_FORCE_TEXT} nhận hồ sơ {{day:%d/%m/%Y}}. {{because}}"
)

STORED_REASONS: Mapping[str, str] = {
    "rules_by_year": BY_YEAR,
    "rules_by_receipt": BY_RECEIPT,
    "rules_not_of_a_year": NOT_OF_A_YEAR,
}
