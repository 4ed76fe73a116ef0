"""Until the count, one sees that a written opinion was given but not its content."""

from dataclasses import replace

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.redaction import hide_uncounted_opinions
from suyton.domain.sitting.state import Opinion
from tests.adapters.persistence.samples import NOW, new_nomination, new_sitting, tally

OPINION = Opinion(
    account_id="uv-4", name="Ủy viên 4", choices={new_nomination().id: Choice.YES}, at=NOW, remark="Nhất trí"
)
SITTING = replace(new_sitting((new_nomination(),)), opinions=(OPINION,))


@pytest.mark.parametrize("tally", [None, tally()], ids=["first vote", "voted on again"])
def test_before_the_count_one_sees_who_answered_and_not_what(tally):
    voting = replace(SITTING, stage=SittingStage.VOTING, tally=tally)
    (visible,) = hide_uncounted_opinions(voting).opinions
    assert visible == Opinion("uv-4", "Ủy viên 4", {}, NOW, remark="")  # member 4


@pytest.mark.parametrize("stage", [SittingStage.TIED, SittingStage.CONCLUDED])
def test_after_the_count_the_opinions_stand_open_again(stage):
    counted = replace(SITTING, stage=stage, tally=tally())
    assert hide_uncounted_opinions(counted) == counted
