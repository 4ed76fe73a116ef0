"""Decisions of each kind with invented names, and what their papers say."""

from dataclasses import replace
from datetime import UTC, date, datetime

from suyton.adapters.documents.letterheads import read_office_file
from suyton.adapters.rules import RulePacks
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, DecisionKind, Recipient
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.rules.rulebook import Rulebook
from suyton.papers.decision import build_decision_content
from suyton.papers.formatting import Content

SIGNED_AT = datetime(2024, 1, 5, 1, 30, tzinfo=UTC)
ON = date(2024, 1, 5)
ADDRESS = "https://thidua.example.vn/verify/7K3M9QXT2ABC"
OFFICE_FILE = read_office_file("bac-kan")
"""What Bắc Kạn prints on its documents: names, legal bases and recipients of copies."""
RULES: Rulebook = RulePacks.load(overlay="bac-kan").select_rulebook_for_year(2023)
MERIT_CITATION = "Đã hoàn thành xuất sắc nhiệm vụ 02 năm liên tục (2022, 2023)"
"""A recipient's merit: "has performed excellently for two consecutive years"."""

GRANT = Decision(
    id="d-1",
    award_id="provincial_certificate_of_merit",
    title="Tặng Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh năm 2023",
    province_id="bac-kan",
    standing_body_id="so-noi-vu",
    recipients=(
        Recipient("n-1", "so-van-hoa", "Sở Văn hóa, Thể thao và Du lịch", prize_vnd=5_400_000, merit=MERIT_CITATION),
        Recipient(
            "n-2",
            "so-y-te",
            "Sở Y tế",
            name="Bà Nguyễn Thị Phượng Huyền",
            subject_kind=SubjectKind.INDIVIDUAL,
            prize_vnd=2_700_000,
            merit="Đã lập thành tích xuất sắc đột xuất: Dập tắt ổ dịch trong ba ngày",
        ),
        Recipient("n-3", "cao-dang", "Trường Cao đẳng Bắc Kạn", struck="Đơn vị xin rút"),
    ),
    signer_id="pho-chu-tich",
    signer_name="Lê Thị Hạnh",
    stage=DecisionStage.IN_SIGNING,
    stage_since=SIGNED_AT,
    total_vnd=8_100_000,
    fund="Quỹ thi đua, khen thưởng của tỉnh",
)
"""An unsigned decision that grants certificates of merit; the decisions below vary it."""
BY_THE_CHAIRMAN = replace(GRANT, signer_name="Đỗ Quốc Khánh", signer_role=Role.CHAIRMAN)
FORWARD = replace(
    GRANT,
    kind=DecisionKind.FORWARD,
    award_id="government_emulation_flag",
    title="Đề nghị tặng Cờ thi đua của Chính phủ năm 2023",
    recipients=(replace(GRANT.recipients[0], prize_vnd=0),),
    total_vnd=0,
)
"""A proposal to the Government, which grants its flag itself."""
UNIT = replace(GRANT.recipients[0], merit="")
"""The first recipient of `GRANT`, without a merit of its own."""
CORRECT = replace(
    GRANT,
    kind=DecisionKind.CORRECT,
    title="Sửa đổi tên đơn vị được tặng Bằng khen",
    recipients=(replace(UNIT, prize_vnd=0, corrected_name="Sở Văn hóa, Thể thao, Du lịch"),),
    total_vnd=0,
    refers_to_number="2051/QĐ-UBND",
    explanation="Tên đơn vị in thiếu so với quyết định thành lập.",
)
"""A decision that corrects the name of `UNIT`."""
CANCEL = replace(
    GRANT,
    kind=DecisionKind.CANCEL,
    title="Hủy bỏ Quyết định tặng Bằng khen đối với một tập thể",
    recipients=(UNIT,),
    total_vnd=5_400_000,
    refers_to_number="2051/QĐ-UBND",
    ground=CancellationGround.FALSE_DECLARATION,
    explanation="Kết luận thanh tra xác định số liệu báo cáo không đúng.",
)
"""A decision that cancels the award of `UNIT`."""


def build_long_grant(recipients: int) -> Decision:
    """A certificate for many schools."""
    names = (f"Trường Trung học phổ thông số {nth}" for nth in range(1, recipients + 1))
    listed = tuple(
        Recipient(f"n-{nth}", f"u-{nth}", name, prize_vnd=5_400_000, merit=MERIT_CITATION)
        for nth, name in enumerate(names, 1)
    )
    return replace(GRANT, recipients=listed, total_vnd=5_400_000 * recipients)


ISSUED = replace(GRANT, number="0051/QĐ-UBND", stage=DecisionStage.ISSUED, signed_at=SIGNED_AT)
FLAG_DECISION = replace(
    ISSUED,
    award_id="provincial_emulation_flag",
    title="Tặng Cờ thi đua của Ủy ban nhân dân tỉnh năm 2023",
    recipients=(replace(GRANT.recipients[0], prize_vnd=14_400_000),),
    total_vnd=14_400_000,
)
CERTIFICATE_RULE = RULES.award(GRANT.award_id)
FLAG_RULE = RULES.award(FLAG_DECISION.award_id)


def mixed_grant(recipients: int) -> Decision:
    """As many schools, and after each third of them a person."""
    listed = [
        recipient if nth % 4 else replace(recipient, name=f"Ông Trần Văn {nth}", subject_kind=SubjectKind.INDIVIDUAL)
        for nth, recipient in enumerate(build_long_grant(recipients).recipients, 1)
    ]
    return replace(build_long_grant(recipients), recipients=tuple(listed))


def build_paper_content(decision: Decision) -> Content:
    """Return the content of the decision's paper on 5 January 2024."""
    return build_decision_content(decision, OFFICE_FILE, RULES, ON, lookup_url=ADDRESS, refers_on=date(2023, 12, 29))[1]
