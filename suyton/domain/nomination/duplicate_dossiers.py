"""Recognise a report or summary that also appears in another case. This gives a warning, never a refusal."""

from dataclasses import dataclass

from suyton.domain.documents import DocumentKind
from suyton.domain.hashing import hash_text
from suyton.domain.name_matching import fold_for_search
from suyton.domain.nomination.state import Nomination

MIN_SUMMARY_WORDS = 20
"""Shorter summaries are stock phrases, such as “Hoàn thành xuất sắc nhiệm vụ năm 2026”. A word is a syllable."""


@dataclass(frozen=True)
class PossibleCopy:
    case: Nomination
    has_same_report: bool
    has_same_summary: bool


def hash_summary(summary: str) -> str:
    """Hash a summary's words, without case, accents, punctuation and years; "" if it is too short to compare."""
    words = "".join(character if character.isalnum() else " " for character in fold_for_search(summary)).split()
    words = [word for word in words if not (len(word) == 4 and word.isdecimal() and word.startswith("20"))]
    return hash_text(" ".join(words))[:32] if len(words) >= MIN_SUMMARY_WORDS else ""


def list_report_hashes(case: Nomination) -> set[str]:
    """Return the hashes of the dossier's achievement reports. Other papers are expected to be shared between cases."""
    return {paper.sha256 for paper in case.dossier if paper.kind == DocumentKind.ACHIEVEMENT_REPORT}


def find_possible_copy(case: Nomination, other_case: Nomination) -> PossibleCopy | None:
    has_same_report = bool(list_report_hashes(case) & list_report_hashes(other_case))
    has_same_summary = hash_summary(case.summary) == hash_summary(other_case.summary) != ""
    return PossibleCopy(other_case, has_same_report, has_same_summary) if has_same_report or has_same_summary else None
