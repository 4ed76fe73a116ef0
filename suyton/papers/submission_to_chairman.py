"""The standing body's letter that submits the council's advice to the Chairman (tờ trình).

Source: Law 06/2022/QH15 Art. 90.4 (the council advises), Art. 79.4 (the Chairman decides).
"""

from collections.abc import Mapping
from dataclasses import dataclass

from suyton.domain.ballot.paper_count import list_confirmed_counts
from suyton.domain.calendar import format_official_date, to_local_date
from suyton.domain.rules.terms import SubjectKind
from suyton.domain.sitting.minutes import build_sitting_minutes
from suyton.domain.sitting.state import Sitting
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import Awards, Content, TermLookup, format_two_digits, format_winning_rows


@dataclass(frozen=True)
class SubmittedCase:
    kind: SubjectKind
    decided_above: bool = False
    is_barred: bool = False
    """Whether its unit has lost the lead that the award requires, so that it is left out."""


def build_submission_to_chairman(
    sitting: Sitting, cases_by_id: Mapping[str, SubmittedCase], office: IssuingOffice, awards: Awards, terms: TermLookup
) -> Content:
    minutes = build_sitting_minutes(sitting)
    lines = [
        one for one in minutes.lines if one.result.value == "carried" and not cases_by_id[one.nomination_id].is_barred
    ]
    recommended, kinds = format_winning_rows(lines, awards), [cases_by_id[one.nomination_id] for one in lines]
    on = to_local_date(sitting.stage_since)
    subject = "Về việc đề nghị khen thưởng theo kết quả họp Hội đồng Thi đua - Khen thưởng"
    return {
        "title": f"Tờ trình {subject[0].lower()}{subject[1:]}, {format_official_date(on)}",
        "letterhead": office.build_letterhead(office.standing, "TTr"),
        "heading": {"kind": "TỜ TRÌNH", "subject": subject},
        "addressees": [f"Chủ tịch {office.committee.name}"],
        "bases": office.list_legal_basis_texts(on),
        "standing": office.standing.name,
        "council": sitting.council_name,
        "body": sitting.body.value,
        "held": format_official_date(to_local_date(sitting.meets_at)),
        "counts": [
            {"kind": terms("subject_kind", kind.value), "count": format_two_digits(count)}
            for kind in SubjectKind
            if (count := sum(one.kind is kind for one in kinds))
        ],
        "total": format_two_digits(len(recommended)),
        "decided_above": format_two_digits(sum(one.decided_above for one in kinds)),
        "lines": recommended,
        "is_from_paper": bool(list_confirmed_counts(sitting.paper_counts)),
        "recipients": ["Như trên", "Thành viên Hội đồng", office.standing.filing_note],
        "signatures": [{"post": [office.standing.head.upper()], "name": office.standing.head_name}],
    }
