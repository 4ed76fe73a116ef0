"""An own award, allowances and school years, together in one bloc's round."""

import pytest

from tests.api.callers import do_with_retries, format_days_ahead
from tests.environments.province import province_file
from tests.pages.files import read_pdf_text
from tests.pages.signing_in import open_as
from tests.provinces.province import get_id

pytestmark = pytest.mark.exhaustive


@pytest.mark.timeout(600)
@pytest.mark.parametrize("rule_file", ["bloc-award"])
async def test_a_bloc_of_ten_schools_endorses_one_for_the_provinces_own_award(province):
    admin = await province.sign_in("quan-tri")
    leader = await province.sign_in("truong-khoi")
    members = next(
        bloc for bloc in province_file().bloc_years if (bloc.bloc_id, bloc.year) == ("vhxh", 2023)
    ).member_unit_ids
    for unit in {*members} - {"cao-dang"}:
        await admin.post_act_ok(f"/units/{unit}/kind", {"kind": "school"})
    round_ = "/rounds/" + await leader.open_case(
        "/rounds", {"bloc_id": "vhxh", "year": 2023, "scores_due_at": format_days_ahead(days=1)}
    )
    proposal = {"award_id": "model_school", "round_id": get_id(round_)}
    cases = [await province.propose(unit, **proposal) for unit in ("so-y-te", "ban-dan-toc")]
    for unit in members:
        await do_with_retries(await province.sign_in(unit), f"{round_}/self-scores", {"unit_id": unit, "score": "90"})
    await do_with_retries(
        leader, f"{round_}/adoption", {"finals": [{"unit_id": unit, "score": "90"} for unit in members]}
    )

    await do_with_retries(leader, f"{round_}/ballot", {"closes_at": format_days_ahead(days=1)})
    votes = f"/ballots/{(await leader.read(round_))['ballot_id']}/papers"
    for unit in members:
        choices = {get_id(cases[0]): "yes", get_id(cases[1]): "no" if unit == "so-y-te" else "yes"}
        answer = await (await province.sign_in(unit)).post_act(votes, {"choices": choices})
        assert answer.is_success, answer.text
    stages = [(await province.wait_until_past(case, "in_bloc", "in_ballot"))["stage"] for case in cases]
    assert stages == ["acclaimed", "not_acclaimed"]
    assert ", năm học 2022-2023" in (await open_as(province.client, "so-noi-vu", round_)).words  # school year
    # In English: school year
    assert "năm học 2022-2023" in read_pdf_text((await leader.get(f"{round_}/papers/bloc_minutes")).content)

    await do_with_retries(leader, f"{round_}/report", {"minutes": [await leader.upload_paper("selection_minutes")]})
    await province.wait_until_past(cases[0], "acclaimed")
    await province.appraise(cases[0])
    await province.award(cases[0])
