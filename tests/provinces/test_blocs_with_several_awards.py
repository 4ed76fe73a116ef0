"""Hưng Yên's blocs, with three flags and two certificates for one, and two and one for the others."""

import pytest

from tests.api.callers import MERIT, do_with_retries, format_days_ahead
from tests.environments.province import province_file
from tests.factories.blanks import FLAG
from tests.pages.signing_in import open_as
from tests.provinces.province import get_id

pytestmark = pytest.mark.exhaustive

YEAR = 2024


async def play_round(province, bloc_id, flags, certificates):
    """Score the members in their order, and nominate the first for flags and the last for certificates.

    Each award has one nominee more than the bloc may endorse. Return the cases by award, best first.
    """
    bloc = next(bloc for bloc in province_file().bloc_years if (bloc.bloc_id, bloc.year) == (bloc_id, YEAR))
    members = bloc.member_unit_ids
    leader = await province.sign_in(bloc.leader_unit_id)
    opening = {"bloc_id": bloc_id, "year": YEAR, "scores_due_at": format_days_ahead(days=1)}
    round_ = "/rounds/" + await leader.open_case("/rounds", opening)
    nominees = {FLAG: members[: flags + 1], MERIT: members[-certificates - 1 :]}
    cases = {
        award_id: [await province.propose(unit, award_id=award_id, round_id=get_id(round_)) for unit in units]
        for award_id, units in nominees.items()
    }
    scores = [{"unit_id": unit, "score": str(98 - place)} for place, unit in enumerate(members)]
    for score in scores:
        await do_with_retries(await province.sign_in(score["unit_id"]), f"{round_}/self-scores", score)
    await do_with_retries(leader, f"{round_}/adoption", {"finals": scores})
    second = cases[FLAG][1]
    for url in round_, f"{round_}/scores", f"{second}/scores", f"{second}/eligibility":
        page = await open_as(province.client, "so-noi-vu", url)
        assert f"dành cho {flags} vị trí đầu" in page.words  # is for; top places
        # In English: the collective that leads its bloc
        assert "tập thể dẫn đầu phong trào thi đua của cụm, khối thi đua" in page.words

    await do_with_retries(leader, f"{round_}/ballot", {"closes_at": format_days_ahead(days=1)})
    opened = await leader.read(round_)
    for unit in members:
        choices = {candidate["nomination_id"]: "yes" for candidate in opened["slate"]}
        answer = await (await province.sign_in(unit)).post_act(
            f"/ballots/{opened['ballot_id']}/papers", {"choices": choices}
        )
        assert answer.is_success, answer.text
    for *endorsed, last in cases.values():
        stages = [(await province.wait_until_past(case, "in_bloc", "in_ballot"))["stage"] for case in (*endorsed, last)]
        assert stages == ["acclaimed"] * len(endorsed) + ["not_acclaimed"]
    await do_with_retries(leader, f"{round_}/report", {"minutes": [await leader.upload_paper("selection_minutes")]})
    return {award_id: award_cases[:-1] for award_id, award_cases in cases.items()}


@pytest.mark.timeout(600)
@pytest.mark.parametrize("rule_file", ["hung-yen"])
async def test_each_bloc_gets_its_own_number_of_flags_and_certificates(province):
    large = await play_round(province, "vhxh", flags=3, certificates=2)
    small = await play_round(province, "kinh-te", flags=2, certificates=1)
    flags, certificates = ([*large[award_id], *small[award_id]] for award_id in (FLAG, MERIT))
    for case in (*flags, *certificates):
        await province.wait_until_past(case, "acclaimed")
        await province.appraise(case)
    sitting = await province.convene(*flags, *certificates)
    await province.count_votes(sitting, dict.fromkeys((*flags, *certificates), 15))
    decisions = [await province.office.read(await province.award(*cases)) for cases in (flags, certificates)]
    assert [len(decision["recipients"]) for decision in decisions] == [5, 3]
