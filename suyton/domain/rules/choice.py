"""The stored texts that explain why a case is judged by a particular rule pack.

Do not change them: ``retold`` in the wording recognises each by its pattern and translates it.
"""

from collections.abc import Mapping

_IN_FORCE = "nên áp dụng gói quy tắc {pack} đang có hiệu lực ngày"

BY_YEAR = (
    f"Thành tích năm {{year}} được xét và quyết định sau khi năm kết thúc, {_IN_FORCE} {{day:%d/%m/%Y}}. {{because}}"
)
BY_RECEIPT = f"Quy định mới áp dụng theo ngày nhận hồ sơ, {_IN_FORCE} nhận hồ sơ {{day:%d/%m/%Y}}. {{because}}"
NOT_OF_A_YEAR = (
    f"Hồ sơ không thuộc khen thưởng công trạng hằng năm, {_IN_FORCE} nhận hồ sơ {{day:%d/%m/%Y}}. {{because}}"
)

STORED_REASONS: Mapping[str, str] = {
    "rules_by_year": BY_YEAR,
    "rules_by_receipt": BY_RECEIPT,
    "rules_not_of_a_year": NOT_OF_A_YEAR,
}
"""The texts by their wording key."""
