"""Papers that precede a decision match their reference images, and their text can be extracted."""

import pytest

from tests.adapters.documents.pdf_text import each_reader, extract_text_with_pypdf, strip_whitespace
from tests.adapters.documents.pictures import assert_matches_reference
from tests.adapters.documents.samples import AS_MARKUP, render_paper, sample_pdf
from tests.papers.before_decision import EARLIER

pytestmark = pytest.mark.exhaustive

TOLD = {
    "bloc_minutes": (
        "VĂN HÓA - XÃ HỘI",
        "1. Thời gian: ngày 27 tháng 12 năm 2023.",
        "Chủ trì: đại diện Ban Dân tộc, Khối trưởng.",
        "Số đơn vị có quyền bỏ phiếu: 04; số phiếu phát ra: 04; số phiếu thu về: 03;",
        "Đơn vị không bỏ phiếu: Trường Cao đẳng Bắc Kạn.",
        "97,5",
        "Sở Văn hóa, Thể thao và Du lịch: Cờ thi đua của Ủy ban nhân dân tỉnh (03/04 phiếu, đạt 75%)",
        "Không được suy tôn 01 trường hợp:",
    ),
    "vote_count_record": (
        "BIÊN BẢN KIỂM PHIẾU",
        "Số đơn vị có quyền bỏ phiếu: 04; số người bỏ phiếu tối thiểu: 03; đủ số người bỏ phiếu",
        "03/04 75%",
        "Không đủ số phiếu",
    ),
    "vote_count_of_sitting": ("Số thành viên làm căn cứ tính tỷ lệ: 05",),
    "council_minutes": (
        "1. Thời gian: 08 giờ 00 phút, ngày 26 tháng 12 năm 2023.",
        "3. Chủ trì: Đỗ Quốc Khánh, Chủ tịch Hội đồng.",
        "Thư ký: Quỳnh Như.",
        "5. Thành viên có mặt: 03/05",
        "Bích Ngọ, dự thay Hoàng Giáng Hương theo văn bản số 12/GUQ, ngày 20 tháng 12 năm 2023.",
        "Khách mời (không bỏ phiếu): Diễm Kiều, Phó Chánh Văn phòng.",
        "Đài Phát thanh và Truyền hình: để lại phiên họp sau "
        "(ghi nhận lúc 14 giờ 30 phút, ngày 27 tháng 12 năm 2023); lý do: Chờ kết luận kiểm tra.",
        "được xin ý kiến bằng văn bản: 01; đã trả lời: 01",
        "4. Thành phần: Hội đồng thành lập theo Quyết định số 15/QĐ-UBND",
        "Vũ Đức Thắng: đồng ý với Sở Văn hóa, Thể thao và Du lịch; bà Nguyễn Thị Phượng Huyền",
        "Trường Cao đẳng Bắc Kạn. Không đồng ý với Sở Y tế.",
        "Ý kiến khác: Đề nghị rà soát hồ sơ của Sở Y tế.",
        "Trần Ngọc Ẩn (về Sở Y tế): Nên tổ chức thẩm định thực tế.",
        "Hội đồng thống nhất đề nghị khen thưởng 02 trường hợp:",
        "(05/05 phiếu, đạt 100%)",
        "(02/05 phiếu, đạt 40%)",
    ),
    "council_minutes_of_a_tie": (
        "Số phiếu bằng nhau ở vị trí cuối: Sở Văn hóa, Thể thao và Du lịch; Bà Nguyễn Thị Phượng Huyền",
        "Đỗ Quốc Khánh, Chủ tịch Hội đồng, quyết định; lý do: Thành tích nổi trội hơn.",
    ),
    "bloc_minutes_of_a_team": (
        "Địa điểm: Hội trường Ban Dân tộc.",
        "4. Tổ kiểm phiếu: Nguyễn Văn Đếm, Tổ trưởng; Trần Thị Ghi, Thư ký; Lê Văn Xem, thành viên.",
    ),
    "vote_count_record_of_a_team": (
        "1. Tổ trưởng: Nguyễn Văn Đếm.",
        "2. Thư ký: Trần Thị Ghi.",
        "3. Thành viên: Lê Văn Xem.",
    ),
    "council_minutes_of_a_team": ("2. Địa điểm: Hội trường Ban Dân tộc.", "Nguyễn Văn Đếm"),
    "submission_to_chairman": (
        "TTr-SNV",
        "khen thưởng 02 trường hợp",
        "01 tập thể; 01 cá nhân",
        "04/05 80%",
        "Trong đó có 01 trường hợp thuộc thẩm quyền của cấp trên",
        "GIÁM ĐỐC",
        "- Lưu: VT, TĐKT.",
    ),
    "submission_letter": (
        "TTr-SYT",
        "Bắc Kạn, ngày 27 tháng 12 năm 2023",
        "Sở Y tế kính đề nghị Chủ tịch Ủy ban nhân dân tỉnh Bắc Kạn xem xét, quyết định tặng danh hiệu "
        "“Cờ thi đua của Ủy ban nhân dân tỉnh” năm 2023 cho:",
        "GIÁM ĐỐC",
        "- Lưu: VT.",
        "Hoàn thành 12/12 chỉ tiêu được giao.",
        "- Báo cáo thành tích.",
    ),
    "submission_letter_of_a_commune": (
        "XÃ PHỦ THÔNG",
        "Về việc đề nghị tặng danh hiệu “Xã tiêu biểu” năm 2023",
        "Ủy ban nhân dân xã Phủ Thông kính đề nghị",
    ),
    "submission_letter_for_a_person": (
        "Bà Nguyễn Thị Phượng Huyền",
        "từ ngày 01 tháng 01 năm 2022 đến ngày 31 tháng 12 năm 2023.",
    ),
    "submission_letter_within_a_unit": ("Kính gửi: Giám đốc Sở Y tế.", "NGƯỜI ĐỀ NGHỊ"),
    "achievement_report": (
        "tự chấm 96,5/105; chấm chéo 96,5/105; hội nghị thông qua 96,5/105; xếp thứ 2.",
        "Cải cách hành chính",
        "Năm 2023, Lao động tiên tiến: 21/30.",
        "hoàn thành vượt các chỉ tiêu thi đua và nhiệm vụ được giao",
        "Số hóa hồ sơ bệnh án",
        "77/QĐ-SKHCN, 04/05/2023",
        "cảnh cáo, từ ngày 01/03/2019 đến ngày 01/03/2020.",
        "2051/QĐ-UBND 30/12/2021",
    ),
    "achievement_report_of_a_person": ("NGƯỜI BÁO CÁO", "1. Họ và tên: Bà Nguyễn Thị Phượng"),
}
UNTOLD = {
    "council_minutes": ("Số phiếu bằng nhau ở vị trí cuối",),
    "submission_to_chairman": ("Sở Y tế",),
    "submission_letter": ("- Tờ trình", "kết quả bình xét"),
    "submission_letter_within_a_unit": ("Chủ tịch Ủy ban nhân dân tỉnh", "Sở Nội vụ"),
    "achievement_report": ("0009/QĐ-UBND", "nội bộ đoàn kết"),
    "achievement_report_of_a_person": ("Điểm thi đua trong khối",),
}
"""What was cancelled, denied or not recommended is not claimed."""


@pytest.mark.parametrize("name", EARLIER)
def test_a_paper_looks_like_its_approved_picture(name):
    assert_matches_reference(name, sample_pdf(name))


@pytest.mark.parametrize("name", EARLIER)
@each_reader
def test_the_text_of_a_paper_can_be_extracted(name, read):
    text = read(sample_pdf(name))
    assert not [words for words in TOLD[name] if strip_whitespace(words) not in text]
    assert not [words for words in UNTOLD.get(name, ()) if strip_whitespace(words) in text]


@pytest.mark.parametrize("name", ["submission_letter", "achievement_report", "council_minutes"])
def test_user_input_is_rendered_as_text_and_never_as_markup(name):
    kind, content = EARLIER[name]
    content_with_markup = {**content, "summary": AS_MARKUP, "differing": [{"name": "", "on": "", "text": AS_MARKUP}]}
    assert strip_whitespace(AS_MARKUP) in extract_text_with_pypdf(render_paper(content_with_markup, kind).pdf)
