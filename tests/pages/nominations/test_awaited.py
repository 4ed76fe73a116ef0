"""The API reports who is awaited on a nomination, at every stage.

The tests start from the cases of tests/seed-data.md, where the round `2024.vhxh` is being scored, the round
`2024.kinh-te` is voting, the nomination of `so-y-te` is returned, the nomination of `so-van-hoa` is in appraisal, and
the nomination of `so-lao-dong` awaits the council.
"""

from dataclasses import replace

import pytest

from suyton.domain.nomination.procedure import CLOSED_STAGES, NominationAct, NominationStage
from suyton.domain.nomination.requests import AnswerComplaint, Complain
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import Station
from suyton.domain.units.organisation import BlocYear
from tests.api.callers import sign_in_client
from tests.factories.blanks import FLAG, MERIT
from tests.factories.registrar import Registrar

pytestmark = pytest.mark.slow

_A = NominationAct
_S = NominationStage
OPEN = {
    _S.IN_BLOC: "submit_self_score",
    _S.IN_BALLOT: "cast",
    _S.AWAITING_FRESH_BALLOT: "place_on_fresh_ballot",
    _S.ACCLAIMED: "report_round",
    _S.AWAITING_UNIT_DECISION: "record_unit_decision",
    _S.IN_APPRAISAL: "pass_appraisal",
    _S.AWAITING_COUNCIL: "place_on_agenda",
    _S.IN_COUNCIL: "cast",
    _S.AWAITING_OPINIONS: "conclude_opinions",
    _S.AWAITING_DECISION: "place_on_decision",
    _S.IN_SIGNING: "sign",
    _S.RETURNED: "resubmit",
    _S.IN_RECOVERY: "record_recovery",
}
"""What is awaited at each stage of a case that is not over."""


@pytest.fixture(scope="module")
def cases(populated: Registrar) -> dict[NominationStage, str]:
    """A nomination at each of them."""
    return {
        **{case.stage: case.id for case in _further(populated)},
        _S.IN_BLOC: f"2024.vhxh.ban-dan-toc.{FLAG}",
        _S.IN_BALLOT: f"2024.kinh-te.so-xay-dung.{MERIT}",
        _S.IN_APPRAISAL: f"2023.vhxh.so-van-hoa.{MERIT}",
        _S.AWAITING_COUNCIL: f"2023.vhxh.so-lao-dong.{MERIT}",
        _S.IN_COUNCIL: f"2023.vhxh.ban-dan-toc.{MERIT}",
        _S.IN_SIGNING: f"2023.vhxh.so-giao-duc.{MERIT}",
        _S.RETURNED: f"2023.vhxh.so-y-te.{MERIT}",
    }


def _further(registrar: Registrar) -> list[Nomination]:
    """Those that the filled province has at no other place."""
    units = ("so-tai-chinh", "so-xay-dung", "so-nong-nghiep")
    leader_id, deputy_id = units[:2]
    registrar.database.organisation.save_bloc_year(
        BlocYear(
            bloc_id="kinh-te", year=2023, leader_unit_id=leader_id, deputy_unit_id=deputy_id, member_unit_ids=units
        )
    )
    balloting, slated = registrar.put_to_vote("kinh-te", 2023, units[0], [(unit_id, MERIT) for unit_id in units])
    registrar.cast_bloc_votes(balloting, units)
    registrar.count_bloc_ballot(balloting)
    acclaimed, another, third = (registrar.record_system_acts(case, _A.ACCLAIM) for case in slated)
    appraised = registrar.appraise(registrar.record_system_acts(another, _A.REPORT))
    recommended = registrar.record_system_acts(appraised, _A.PLACE_ON_AGENDA, _A.RECOMMEND)
    awarded = replace(third, stage=_S.AWARDED)
    alone = replace(third, id="alone", route=(Station.UNIT_DECISION,), stage=_S.NEW, revision=0)
    lost = replace(third, id="lost", stage=_S.NOT_ACCLAIMED, revision=0)
    case_in_complaint = registrar.record_request(lost, Complain(registrar.actor(lost.unit_id), "Kiểm phiếu sai"))
    case_needing_opinions = replace(
        third, id="asked", route=(Station.COUNCIL, Station.OPINIONS), stage=_S.IN_COUNCIL, revision=0
    )
    return [
        registrar.record_system_acts(case_needing_opinions, _A.RECOMMEND),
        registrar.record_request(
            case_in_complaint, AnswerComplaint(registrar.actor("so-noi-vu"), upheld=True, reason="Đúng")
        ),
        acclaimed,
        recommended,
        registrar.record_system_acts(awarded, _A.CANCEL),
        registrar.record_nomination_act(alone, _A.PROPOSE, registrar.build_act(registrar.actor(alone.unit_id))),
    ]


def test_the_table_of_awaited_people_covers_every_stage():
    assert {*OPEN} == {*_S} - CLOSED_STAGES - {_S.NEW}


@pytest.mark.parametrize("stage", OPEN)
async def test_somebody_is_awaited_at_every_stage(visitor, cases, stage):
    auditor = await sign_in_client(visitor, "kiem-toan")
    where = f"/nominations/{cases[stage]}"
    assert (await auditor.read(where))["stage"] == stage
    awaited = await auditor.read_list(f"{where}/awaited")
    assert OPEN[stage] in {task["act"] for task in awaited}


async def test_only_the_central_bodies_see_who_of_the_council_has_yet_to_vote(visitor, cases):
    path = f"/nominations/{cases[_S.IN_COUNCIL]}/awaited"
    for login in ("so-noi-vu", "thu-ky", "chu-tich", "kiem-toan"):
        awaited = await (await sign_in_client(visitor, login)).read_list(path)
        assert ("cast", "council_member") in {(task["act"], task["role"]) for task in awaited}, login
    proposing_unit = await sign_in_client(visitor, "ban-dan-toc")
    assert await proposing_unit.read_list(path) == []
