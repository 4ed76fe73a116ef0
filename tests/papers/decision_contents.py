"""Sample content for each paper that follows from a decision, for rendering tests."""

from dataclasses import replace
from functools import partial

from suyton.adapters.rules.yearly_tables import load_yearly_report_layouts
from suyton.domain.audit import Entry
from suyton.domain.ballot.ballot import LineResult
from suyton.domain.documents import DocumentKind as Kind
from suyton.domain.ministry_report_tables import HonourCategory
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.award_rules import CommendationKind, Occupation, SubjectKind
from suyton.domain.sitting.minutes import LineMinutes
from suyton.papers.case_history import build_case_history_paper
from suyton.papers.certificate import build_certificate_pages
from suyton.papers.flag_order_sheet import build_flag_order_sheet
from suyton.papers.formatting import Content
from suyton.papers.outcome_notices import build_award_notice, build_non_award_notice
from suyton.papers.prize_money_table import build_prize_money_table
from suyton.papers.signing_cover import build_signing_cover
from suyton.papers.yearly_table import build_yearly_table_paper
from suyton.wording import Wording
from tests.factories.blanks import blank_nomination
from tests.papers.samples import (
    ADDRESS,
    CANCEL,
    CERTIFICATE_RULE,
    CORRECT,
    FLAG_DECISION,
    FLAG_RULE,
    FORWARD,
    GRANT,
    ISSUED,
    OFFICE_FILE,
    ON,
    RULES,
    SIGNED_AT,
    build_long_grant,
    build_paper_content,
    mixed_grant,
)

NOT_AWARDED = replace(
    blank_nomination("2023.vhxh", "so-y-te", FLAG_DECISION.award_id, SIGNED_AT, id="n-9", pack_id="2024-01"),
    unit_name="Sở Y tế",
    stage=NominationStage.REFUSED,
    reason="Số phiếu chưa đạt tỷ lệ theo quy định.",
)
COUNT = LineMinutes(
    nomination_id="n-9",
    name="Sở Y tế",
    award_id=FLAG_DECISION.award_id,
    issued=15,
    returned=15,
    not_returned=0,
    valid=15,
    invalid=0,
    opinions=0,
    yes=9,
    no=6,
    abstain=0,
    silent=0,
    needed=12,
    of=15,
    hundredths=6000,
    result=LineResult.BELOW_THRESHOLD,
)
HONOURS = {
    HonourCategory(CERTIFICATE_RULE.id, CommendationKind.MERIT, SubjectKind.COLLECTIVE, None): 112,
    HonourCategory(CERTIFICATE_RULE.id, CommendationKind.SUDDEN, SubjectKind.INDIVIDUAL, Occupation.WORKER): 45,
    HonourCategory(FLAG_RULE.id, CommendationKind.MERIT, SubjectKind.ENTERPRISE, None): 9,
}
CERTIFICATES = build_certificate_pages(ISSUED, OFFICE_FILE, RULES, ON, verification_url=ADDRESS)

HISTORY = build_case_history_paper(
    "Ban Dân tộc",
    [("Hình thức", "Cờ thi đua của Ủy ban nhân dân tỉnh, năm 2023"), ("Khối", "10/10 đồng ý")],
    [
        (
            place,
            who,
            Entry(
                chain="nomination:1",
                key="k",
                tag=tag,
                at=SIGNED_AT,
                account_id="",
                account_name=who,
                role=role,
                scope_id="",
                stage_from="",
                stage_to="",
                reason=reason,
            ),
        )
        for place, tag, who, role, reason in (
            (12, "unit:nomination:proposed", "Chuyên viên Ban Dân tộc", "unit_officer", ""),
            (40, "standing:nomination:returned", "Sở Nội vụ", "standing_officer", "Thiếu chữ ký"),
        )
    ],
    OFFICE_FILE,
    partial(Wording.load().get_label, "vi"),
)


DRAWN: dict[str, tuple[Kind, Content]] = {
    "decision": (Kind.DECISION, build_paper_content(GRANT)),
    "decision_with_list": (Kind.DECISION, build_paper_content(build_long_grant(45))),
    "decision_with_mixed_list": (Kind.DECISION, build_paper_content(mixed_grant(12))),
    "submission_to_government": (Kind.SUBMISSION_TO_GOVERNMENT, build_paper_content(FORWARD)),
    "correction_decision": (Kind.CORRECTION_DECISION, build_paper_content(CORRECT)),
    "cancellation_decision": (Kind.CANCELLATION_DECISION, build_paper_content(CANCEL)),
    "certificate": (Kind.CERTIFICATE, CERTIFICATES),
    "certificate_overprint": (Kind.CERTIFICATE_OVERPRINT, CERTIFICATES),
    "flag_order_sheet": (Kind.FLAG_ORDER_SHEET, build_flag_order_sheet(FLAG_DECISION, OFFICE_FILE, RULES, ON)),
    "case_history": (Kind.CASE_HISTORY, HISTORY),
    "money_table": (Kind.MONEY_TABLE, build_prize_money_table(ISSUED, OFFICE_FILE, RULES, ON, ON)),
    "yearly_table": (
        Kind.YEARLY_TABLE,
        build_yearly_table_paper(load_yearly_report_layouts()["0603"], HONOURS, 2023, OFFICE_FILE, ON),
    ),
    "notice_of_award": (
        Kind.NOTICE_OF_AWARD,
        build_award_notice(ISSUED, ISSUED.recipients[1], OFFICE_FILE, CERTIFICATE_RULE, ON),
    ),
    "notice_of_non_award": (
        Kind.NOTICE_OF_NON_AWARD,
        build_non_award_notice(NOT_AWARDED, OFFICE_FILE, FLAG_RULE, "Hội đồng chưa đủ số phiếu tán thành", COUNT),
    ),
    "signing_cover": (
        Kind.SIGNING_COVER,
        build_signing_cover(FLAG_DECISION, ["Sở Y tế. Hồ sơ từng bị tạm dừng."], "", SIGNED_AT),
    ),
    "signing_test": (Kind.SIGNING_TEST, {"title": "Trang thử ký số", "name": "Vi Thị Hoài An"}),
}
"""By the name of its picture."""
