"""A refusal that an earlier release stored without its ground still opens."""

from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.transitions import apply_nomination_act
from tests.pages.signing_in import open_as

IN_APPRAISAL = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
REASON = "Báo cáo không có số liệu"


async def test_a_stored_refusal_without_a_ground_shows_its_outcome_and_reason(visitor, populated):
    case = populated.database.case_queries.get_nomination(IN_APPRAISAL)
    act = populated.build_act(populated.actor("so-noi-vu"), REASON)
    populated.record_and_reload(apply_nomination_act(case, NominationAct.REFUSE, act))

    for tab in ("", "/history"):
        assert REASON in (await open_as(visitor, "so-noi-vu", f"/nominations/{IN_APPRAISAL}{tab}")).words
    assert (await visitor.get(f"/api/v1/nominations/{IN_APPRAISAL}")).json()["outcome"] == "refused"
