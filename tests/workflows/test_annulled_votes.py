"""A bloc's result that was entered from paper, and annulled."""

import pytest

from suyton.domain.errors import ActedOnSince
from suyton.domain.nomination.requests import AnnulPaperVote, TakeBack
from tests.paths.paper_votes import build_bloc_confirmation, build_bloc_count

pytestmark = pytest.mark.slow


async def test_an_annulment_is_not_undone_once_the_round_has_reported_without_the_case(office):
    (case,) = await office.create_nominations_at(count=1, stage="in_bloc")
    await office.send_update(office.round_chain, await build_bloc_count(office, {case: len(office.units)}))
    await office.send_update(office.round_chain, build_bloc_confirmation(office))
    await office.wait_for_stage(case, "acclaimed")
    annulment = AnnulPaperVote(office.standing, "Nhập nhầm")
    undo = TakeBack(office.standing)
    await office.act_on_nomination(case, annulment)
    assert (await office.act_on_nomination(case, undo)).stage == "acclaimed"
    await office.act_on_nomination(case, annulment)
    await office.report_round()
    with pytest.raises(ActedOnSince):
        await office.act_on_nomination(case, undo)
