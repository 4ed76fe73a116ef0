"""One content for each paper that follows from a decision, for tests of how papers are drawn."""

from dataclasses import replace
from functools import partial

from suyton.adapters.rules.yearly_tables import yearly_tables
from suyton.domain.audit import Entry
from suyton.domain.ballot.ballot import LineResult
from suyton.domain.documents import DocumentKind as Kind
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.sitting.minutes import LineMinutes
from suyton.domain.yearly_table import Sort
from suyton.papers.case_history import case_history
from suyton.papers.certificate import certificates_of
from suyton.papers.flag_order import flag_order_of
from suyton.papers.money_table import money_table_of
from suyton.papers.notices import notice_of_award, notice_of_non_award
from suyton.papers.phrases import Content
from suyton.papers.yearly_table import yearly_table_of
from suyton.wording import Wording
from tests.factories.blanks import blank_nomination
from tests.papers.samples import (
    ADDRESS,
    AT,
    CANCEL,
    CERTIFICATE_RULE,
    CORRECT,
    FLAG,
    FLAG_RULE,
    FORWARD,
    GRANT,
    ISSUED,
    OFFICE,
    ON,
    RULES,
    long_grant,
    mixed_grant,
    said,
)

NOT_AWARDED = replace(
    blank_nomination("2023.vhxh", "so-y-te", FLAG.award_id, AT, id="n-9", pack_id="2024-01"),
    unit_name="Sở Y tế",
    stage=NominationStage.REFUSED,
    reason="Số phiếu chưa đạt tỷ lệ theo quy định.",
)
COUNT = LineMinutes(
    nomination_id="n-9",
    name="Sở Y tế",
    award_id=FLAG.award_id,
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
    Sort(CERTIFICATE_RULE.id, CommendationKind.MERIT, SubjectKind.COLLECTIVE, None): 112,
    Sort(CERTIFICATE_RULE.id, CommendationKind.SUDDEN, SubjectKind.INDIVIDUAL, Occupation.WORKER): 45,
    Sort(FLAG_RULE.id, CommendationKind.MERIT, SubjectKind.ENTERPRISE, None): 9,
}
CERTIFICATES = certificates_of(ISSUED, OFFICE, RULES, ON, address=ADDRESS)

HISTORY = case_history(
    "Ban Dân tộc",
    [
        (place, who, Entry("nomination:1", "k", tag, AT, "", who, role, "", "", "", reason))
        for place, tag, who, role, reason in (
            (12, "unit:nomination:proposed", "Chuyên viên Ban Dân tộc", "unit_officer", ""),
            (40, "standing:nomination:returned", "Sở Nội vụ", "standing_officer", "Thiếu chữ ký"),
        )
    ],
    OFFICE,
    partial(Wording.load().term, "vi"),
)


DRAWN: dict[str, tuple[Kind, Content]] = {
    "decision": (Kind.DECISION, said(GRANT)),
    "decision_with_list": (Kind.DECISION, said(long_grant(45))),
    "decision_with_mixed_list": (Kind.DECISION, said(mixed_grant(12))),
    "submission_to_government": (Kind.SUBMISSION_TO_GOVERNMENT, said(FORWARD)),
    "correction_decision": (Kind.CORRECTION_DECISION, said(CORRECT)),
    "cancellation_decision": (Kind.CANCELLATION_DECISION, said(CANCEL)),
    "certificate": (Kind.CERTIFICATE, CERTIFICATES),
    "certificate_overprint": (Kind.CERTIFICATE_OVERPRINT, CERTIFICATES),
    "flag_order_sheet": (Kind.FLAG_ORDER_SHEET, flag_order_of(FLAG, OFFICE, RULES, ON)),
    "case_history": (Kind.CASE_HISTORY, HISTORY),
    "money_table": (Kind.MONEY_TABLE, money_table_of(ISSUED, OFFICE, RULES, ON, ON)),
    "yearly_table": (Kind.YEARLY_TABLE, yearly_table_of(yearly_tables()["0603"], HONOURS, 2023, OFFICE, ON)),
    "notice_of_award": (
        Kind.NOTICE_OF_AWARD,
        notice_of_award(ISSUED, ISSUED.recipients[1], OFFICE, CERTIFICATE_RULE, ON),
    ),
    "notice_of_non_award": (
        Kind.NOTICE_OF_NON_AWARD,
        notice_of_non_award(NOT_AWARDED, OFFICE, FLAG_RULE, "Hội đồng chưa đủ số phiếu tán thành", COUNT),
    ),
    "signing_test": (Kind.SIGNING_TEST, {"title": "Trang thử ký số", "name": "Vi Thị Hoài An"}),
}
"""By the name of its picture."""
