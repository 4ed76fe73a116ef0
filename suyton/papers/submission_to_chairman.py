"""The standing body's letter that submits the council's advice to the Chairman (tờ trình).

Source: Law 06/2022/QH15 Art. 90.4 (the council advises), Art. 79.4 (the Chairman decides).
"""

from collections.abc import Mapping
from dataclasses import dataclass

from suyton.domain.calendar import HANOI, format_official_date
from suyton.domain.rules.terms import SubjectKind
from suyton.domain.sitting.minutes import minutes_of
from suyton.domain.sitting.state import Sitting
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import Awards, Content, TermLookup, list_carried, two_digits


@dataclass(frozen=True)
class SubmittedCase:
    """A case's kind of nominee, and whether it is decided above the province."""

    kind: SubjectKind
    decided_above: bool = False


def submission_to_chairman(
    sitting: Sitting, laid: Mapping[str, SubmittedCase], office: IssuingOffice, awards: Awards, terms: TermLookup
) -> Content:
    """Build the letter with the nominees that a concluded sitting recommends, and their votes.

    ``laid`` maps nomination ids to the submitted cases.
    """
    minutes = minutes_of(sitting)
    recommended = list_carried(minutes.lines, awards)
    kinds = [laid[line.nomination_id] for line in minutes.lines if line.result.value == "carried"]
    on = sitting.stage_since.astimezone(HANOI).date()
    subject = "Về việc đề nghị khen thưởng theo kết quả họp Hội đồng Thi đua - Khen thưởng"
    return {
        "title": f"Tờ trình {subject[0].lower()}{subject[1:]}, {format_official_date(on)}",
        "letterhead": office.letterhead(office.standing, "TTr"),
        "heading": {"kind": "TỜ TRÌNH", "subject": subject},
        "addressees": [f"Chủ tịch {office.committee.name}"],
        "bases": office.bases_on(on),
        "standing": office.standing.name,
        "council": sitting.council_name,
        "body": sitting.body.value,
        "held": format_official_date(sitting.meets_at.astimezone(HANOI).date()),
        "counts": [
            {"kind": terms("subject_kind", kind.value), "count": two_digits(count)}
            for kind in SubjectKind
            if (count := sum(one.kind is kind for one in kinds))
        ],
        "total": two_digits(len(recommended)),
        "decided_above": two_digits(sum(one.decided_above for one in kinds)),
        "lines": recommended,
        "recipients": ["Như trên", "Thành viên Hội đồng", office.standing.kept_by],
        "signatures": [{"post": [office.standing.head.upper()], "name": office.standing.head_name}],
    }
