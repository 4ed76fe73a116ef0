"""Which results of another sitting of the day count as used places. The certificate has two places."""

from dataclasses import replace

import pytest

from suyton.domain.ballot.ballot import LineResult, Tally, TallyLine
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.same_day_quotas import SharedQuota, list_shared_quotas
from tests.domain import cases
from tests.domain.cases import FLAG, MERIT

SITTING = cases.build_sitting(SittingStage.CONVENED)
RULES = cases.build_rulebook(
    cases.build_award_rule(FLAG, council=cases.build_ballot_rule(quota=None)),
    cases.build_award_rule(MERIT, council=cases.build_ballot_rule(quota=2)),
)


def build_other_sitting(*results, award_id=MERIT):
    lines = tuple(
        TallyLine(f"n{number}", "Unit", award_id, yes=15, no=0, abstain=0, needed=8, result=result)
        for number, result in enumerate(results)
    )
    tally = Tally("b-2", electorate=15, cast=15, quorum_needed=10, quorum_met=True, lines=lines)
    return replace(cases.build_sitting(SittingStage.CONCLUDED), id="s-2", tally=tally)


@pytest.mark.parametrize(
    ("results", "used_places"),
    [
        ([LineResult.CARRIED, LineResult.ANNULLED, LineResult.OVER_QUOTA], 1),
        ([LineResult.CARRIED, LineResult.TIE_OPEN, LineResult.TIE_OPEN], 2),
        ([LineResult.CARRIED, LineResult.CARRIED, LineResult.CARRIED], 3),
    ],
)
def test_winners_and_an_open_tie_use_places(results, used_places):
    shared_quotas = list_shared_quotas(SITTING, [build_other_sitting(*results)], RULES)
    assert list(shared_quotas) == [SharedQuota(MERIT, places=2, used_places=used_places)]


@pytest.mark.parametrize(
    "other",
    [
        build_other_sitting(LineResult.ANNULLED, LineResult.BELOW_THRESHOLD),
        build_other_sitting(LineResult.CARRIED, award_id=FLAG),
        replace(build_other_sitting(LineResult.CARRIED), council_id="other-council"),
    ],
    ids=["no winner", "award without a quota", "other council"],
)
def test_no_quota_is_shared(other):
    assert not list(list_shared_quotas(SITTING, [other], RULES))
