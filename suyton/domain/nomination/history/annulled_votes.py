"""Shows annulled results of votes on paper. The nomination records the annulment; the stored tally is unchanged."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from suyton.domain.audit import Entry
from suyton.domain.ballot.ballot import LineResult, Tally, TallyLine
from suyton.domain.ballot.paper_count import PaperCounts, find_paper_count
from suyton.domain.ballot.ties import OPEN_TIE_RESULTS
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags

_RESULT_TAGS = {
    tag
    for act in (NominationAct.ACCLAIM, NominationAct.NOT_ACCLAIM, NominationAct.RECOMMEND, NominationAct.NOT_RECOMMEND)
    for tag in list_audit_tags(act)
}
_ANNULMENT_TAGS = list_audit_tags(NominationAct.ANNUL_PAPER_VOTE)
ANNULMENT_HISTORY_TAGS = frozenset({*_RESULT_TAGS, *_ANNULMENT_TAGS, *list_audit_tags(NominationAct.TAKE_BACK)})
"""The audit entries of a nomination that `mark_annulled_lines` reads."""


def mark_annulled_lines(
    tally: Tally, counts: PaperCounts, voters_chain: str, entries_by_chain: Mapping[str, Sequence[Entry]]
) -> Tally:
    """Return a round's or sitting's tally with annulled results marked, from its nominations' audit entries."""

    def mark_line(line: TallyLine) -> TallyLine:
        is_annulled = (
            line.result not in OPEN_TIE_RESULTS
            and find_paper_count(counts, line.ballot_id or tally.ballot_id) is not None
            and _is_last_result_annulled(entries_by_chain.get(f"nomination:{line.nomination_id}", ()), voters_chain)
        )
        return replace(line, result=LineResult.ANNULLED) if is_annulled else line

    return replace(tally, lines=tuple(map(mark_line, tally.lines)))


def _is_last_result_annulled(entries: Iterable[Entry], voters_chain: str) -> bool:
    """Return whether the last result that this round or sitting gave a nomination is annulled."""
    # Keys and stages are read instead of facts, which are erased with a dossier.
    is_own_result = False
    annulment: Entry | None = None
    for entry in entries:
        if entry.tag in _RESULT_TAGS:
            is_own_result = entry.key.startswith(f"{voters_chain}:")
            if is_own_result:
                annulment = None
        elif is_own_result and entry.tag in _ANNULMENT_TAGS:
            annulment = entry
        elif (
            is_own_result
            and annulment
            and (entry.stage_from, entry.stage_to) == (annulment.stage_to, annulment.stage_from)
        ):
            annulment = None  # it was undone
    return annulment is not None
