"""What the service wrote into cases is read in the reader's language, however old the case."""

from datetime import date

import pytest

from suyton.domain.ballot.ballot import LineResult
from suyton.domain.nomination.outcomes import reasons
from suyton.domain.nomination.outcomes.reasons import STORED_REASONS
from suyton.domain.rules import pack_choice_reasons
from suyton.wording import LANGUAGES, Wording

WORDING = Wording.load()


FACTS = {
    "year": 2023,
    "pack": "2024-01.4",
    "day": date(2024, 1, 1),
    "because": "Luật có hiệu lực.",
    "yes": 9,
    "needed": 12,
    "electorate": 15,
    "cast": 9,
    "quorum": 12,
    "reason": "Bão lớn",
    "papers": "Tờ trình",
}


@pytest.mark.parametrize(
    ("code", "text"),
    [*STORED_REASONS.items(), *pack_choice_reasons.STORED_REASONS.items()],
    ids=lambda text: text[:20],
)
def test_every_text_that_a_case_stores_exists_in_both_languages(code, text):
    written = text.format(**FACTS)
    for language in LANGUAGES:
        begun = WORDING.sentences[language][f"retold.{code}"].partition("{")[0]
        translated = WORDING.translate_stored_reason(language, written)
        assert translated.startswith(begun)
        assert "{" not in translated


@pytest.mark.parametrize("module", [reasons, pack_choice_reasons])
def test_no_text_that_a_case_stores_is_forgotten(module):
    public = {name: value for name, value in vars(module).items() if name[0].isalpha()}
    written = {name for name, value in public.items() if isinstance(value, str)}
    assert written
    assert {public[name] for name in written} <= set(module.STORED_REASONS.values())


def test_each_way_a_count_ends_without_the_award_has_its_text():
    assert set(LineResult) - {LineResult.CARRIED, LineResult.ANNULLED} <= set(STORED_REASONS)


@pytest.mark.parametrize(
    ("written", "english"),
    [
        (
            "Không đủ phiếu: 9 phiếu đồng ý, cần 12 trên tổng số 15.",  # too few votes: 9 yes, 12 of 15 needed
            "Not enough votes: 9 of 15 in favour, at least 12 needed.",
        ),
        (
            "Thành tích năm 2023 được xét và quyết định sau khi năm kết thúc, nên áp dụng gói quy "
            "tắc 2024-01.4+baa6438c đang có hiệu lực ngày 01/01/2024. Luật 06/2022/QH15 và Nghị "
            "định 98/2023/NĐ-CP có hiệu lực từ ngày 01/01/2024.",
            "For the achievements of the whole of 2023, the rules in force on "
            "1 Jan 2024 apply: Law 06/2022/QH15 and Decree 98/2023/NĐ-CP.",
        ),
        # In English: sitting postponed: no quorum
        ("Hoãn phiên họp: không đủ số thành viên dự họp", "Sitting postponed: too few members attended"),
        # In English: sitting postponed: clashes with the People's Council
        ("Hoãn phiên họp: Trùng kỳ họp HĐND", "Sitting postponed: Trùng kỳ họp HĐND"),
        (
            "Cần bổ sung hoặc làm lại: Báo cáo thành tích, Xác nhận thuế năm 2023.",  # to be added or made again
            "To be added or made again: Achievement report, Xác nhận thuế năm 2023.",
        ),
        ("Đơn vị xin rút.", "Đơn vị xin rút."),  # the unit asked to withdraw
    ],
)
def test_a_text_of_1_0_is_read_in_english(written, english):
    assert WORDING.translate_stored_reason("en", written) == english
    assert WORDING.format_message("en", "notice.nomination_not_acclaimed", reason=written).endswith(english)
