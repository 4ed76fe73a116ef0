"""The places that other sittings of the same day have filled.

A quota applies to each sitting, so one meeting that is entered as two sittings gets it twice.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date

from suyton.domain.ballot.ballot import LineResult
from suyton.domain.ballot.paper_count import find_pending_count
from suyton.domain.ballot.ties import OPEN_TIE_RESULTS
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.working_days import to_local_date


@dataclass(frozen=True)
class SharedQuota:
    award_id: str
    places: int
    used_places: int


def get_meeting_day(sitting: Sitting) -> date:
    """Return the day of the sitting, as it will be once a pending count from paper is confirmed."""
    pending_count = find_pending_count(sitting.paper_counts)
    is_first_vote = sitting.stage is not SittingStage.TIED
    return to_local_date(pending_count.held_at if pending_count and is_first_vote else sitting.meets_at)


def list_shared_quotas(
    sitting: Sitting, sittings_of_day: Iterable[Sitting], rulebook: Rulebook
) -> Iterator[SharedQuota]:
    """Yield each quota on the agenda of which the same body has used places for other nominations."""
    agenda_ids = {item.nomination_id for item in sitting.agenda}
    other_tallies = []
    for other_sitting in sittings_of_day:
        is_same_body = (other_sitting.council_id, other_sitting.body) == (sitting.council_id, sitting.body)
        if (
            is_same_body
            and other_sitting.id != sitting.id
            and other_sitting.stage is not SittingStage.CANCELLED
            and other_sitting.tally
        ):
            other_tallies += [
                candidate_tally
                for candidate_tally in other_sitting.tally.lines
                if candidate_tally.nomination_id not in agenda_ids
            ]

    for award_id in dict.fromkeys(item.award_id for item in sitting.agenda):
        quota = rulebook.award(award_id).council_ballot.quota
        if quota is None:
            continue

        results = [candidate_tally.result for candidate_tally in other_tallies if candidate_tally.award_id == award_id]
        used_places = results.count(LineResult.CARRIED)
        if any(result in OPEN_TIE_RESULTS for result in results):
            used_places = max(used_places, quota)  # those in an open tie compete for all the places that are left
        if used_places:
            yield SharedQuota(award_id, places=quota, used_places=used_places)
