"""The standing body's letter that submits the council's advice to the Chairman (tờ trình).

Source: Law 06/2022/QH15 Art. 90.4 (the council advises), Art. 79.4 (the Chairman decides).
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from suyton.domain.ballot.ballot import LineResult
from suyton.domain.ballot.paper_count import list_confirmed_counts
from suyton.domain.nomination.procedure import DECIDED_STAGES, NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.sitting.minutes import build_sitting_minutes
from suyton.domain.sitting.state import Sitting
from suyton.domain.working_days import format_official_date, to_local_date
from suyton.papers.council_minutes import name_proceedings
from suyton.papers.formatting import (
    AwardNamesByCaseId,
    Content,
    LabelLookup,
    format_two_digits,
    format_winning_rows,
)
from suyton.papers.issuing_office import IssuingOffice

_RECOMMENDED_STAGES = DECIDED_STAGES | {
    NominationStage.IN_COUNCIL,  # the result has not reached it yet
    NominationStage.AWAITING_OPINIONS,
    NominationStage.AWAITING_DECISION,
    NominationStage.IN_SIGNING,
}


def build_submission_to_chairman(
    sitting: Sitting,
    cases_by_id: Mapping[str, Nomination],
    office: IssuingOffice,
    award_names_by_case_id: AwardNamesByCaseId,
    get_label: LabelLookup,
) -> Content:
    recommended_cases = []
    recommended_tallies = []
    for candidate_tally in build_sitting_minutes(sitting).lines:
        case = cases_by_id[candidate_tally.nomination_id]
        if candidate_tally.result is LineResult.CARRIED and _is_still_recommended(case, sitting):
            name = case.name_on_paper if case.spelling_corrections else candidate_tally.name
            remark = " (đang tạm dừng xem xét, chờ kết luận)" if case.is_held else ""
            recommended_cases.append(case)
            recommended_tallies.append(replace(candidate_tally, name=f"{name}{remark}"))

    recommended_rows = format_winning_rows(recommended_tallies, award_names_by_case_id)
    day = to_local_date(sitting.stage_since)
    letter_subject = f"Về việc {_format_subject(sitting)}"
    return {
        "title": f"Tờ trình {letter_subject[0].lower()}{letter_subject[1:]}, {format_official_date(day)}",
        "letterhead": office.build_letterhead(office.standing_body, "TTr"),
        "heading": {"kind": "TỜ TRÌNH", "subject": letter_subject},
        "addressees": [f"Chủ tịch {office.committee.name}"],
        "bases": office.list_legal_basis_texts(day),
        "standing": office.standing_body.name,
        "council": sitting.body_name,
        "body": sitting.body.value,
        "held": format_official_date(to_local_date(sitting.meets_at)),
        "counts": [
            {"kind": get_label("subject_kind", kind.value), "count": format_two_digits(count)}
            for kind in SubjectKind
            if (count := sum(case.subject_kind is kind for case in recommended_cases))
        ],
        "total": format_two_digits(len(recommended_rows)),
        "decided_above": format_two_digits(sum(case.is_decided_above for case in recommended_cases)),
        "lines": recommended_rows,
        "is_in_writing": sitting.was_asked_in_writing,
        "is_from_paper": bool(list_confirmed_counts(sitting.paper_counts)),
        "recipients": ["Như trên", "Thành viên Hội đồng", office.standing_body.filing_note],
        "signatures": [{"post": [office.standing_body.head.upper()], "name": office.standing_body.head_name}],
    }


def cite_submissions_to_chairman(sittings: Iterable[Sitting]) -> str:
    """Cite each sitting's letter by its subject and the sitting's day. The letter is numbered and dated by hand."""
    references = []
    for sitting in sorted(sittings, key=lambda sitting: sitting.meets_at):
        held_on = format_official_date(to_local_date(sitting.meets_at))
        references.append(f"Tờ trình về việc {_format_subject(sitting)} {held_on}")
    return " và ".join(dict.fromkeys(references))


def _format_subject(sitting: Sitting) -> str:
    return f"đề nghị khen thưởng theo kết quả {name_proceedings(sitting)}"


def _is_still_recommended(case: Nomination, sitting: Sitting) -> bool:
    return case.sitting_id == sitting.id and case.stage in _RECOMMENDED_STAGES and not case.has_lost_lead
