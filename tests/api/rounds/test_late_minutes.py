"""Minutes that are added after a bloc's report go where the report's minutes go, and nothing else is repeated.

``bloc`` drives this year's round of three units: `LEADER`, `DEPUTY` and `UNIT`. It has one flag and two certificates.
"""

from datetime import timedelta

import pytest

from tests.api.callers import FLAG, MERIT
from tests.api.nominations.stages import BLOC_UNITS, DEPUTY, LEADER, STANDING_BODY, UNIT, advance_nomination
from tests.api.rounds.bloc import list_notice_codes
from tests.pages.page_reading import read_page, submit_form
from tests.pages.signing_in import open_as
from tests.provinces.province import get_id
from tests.support.papers.plain_papers import build_plain_pdf

pytestmark = pytest.mark.slow
SCORES = {LEADER: 95, DEPUTY: 90, UNIT: 89}


async def report_without_minutes(bloc):
    await bloc.score(SCORES)
    await bloc.adopt(SCORES)
    await bloc.open_ballot()
    await bloc.vote_yes(BLOC_UNITS)
    await bloc.post_act_ok("report", {})


async def add_minutes_on_page(bloc):
    client = bloc.province.client
    form = (await open_as(client, LEADER, f"{bloc.path}/papers")).form("add_minutes")
    scan = {"paper:conference_minutes": ("bien-ban.pdf", build_plain_pdf(), "application/pdf")}
    review = await submit_form(client, form, {"review": "first"}, scan)
    answer = await submit_form(client, read_page(review.text).form("add_minutes"), {})
    assert answer.status_code == 303, read_page(answer.text).words


async def list_tags(bloc, path):
    return [line["entry"]["tag"] for line in await bloc.office.read_list(f"{path}/history")]


async def test_late_minutes_reach_the_open_and_the_awarded_winners_once(bloc, own_province):
    awarded = await bloc.propose(LEADER, FLAG)
    in_appraisal, _, loser = [await bloc.propose(unit_id, MERIT) for unit_id in SCORES]
    await report_without_minutes(bloc)
    await advance_nomination(own_province.client, get_id(awarded), "awarded")
    cases = (awarded, in_appraisal, loser)
    people = (bloc.office, await own_province.sign_in(LEADER), await own_province.sign_in(UNIT))

    async def list_notices():
        return [await list_notice_codes(person, path) for person in people for path in (bloc.path, *cases)]

    notices_before = await list_notices()
    tags_before = {case: await list_tags(bloc, case) for case in cases}

    await add_minutes_on_page(bloc)
    (minutes,) = (await bloc.read())["minutes"]
    await bloc.post_act_ok("signed-minutes", {"minutes": [minutes]})

    for case, stage in ((awarded, "awarded"), (in_appraisal, "in_appraisal")):
        nomination = await bloc.office.read(case)
        assert (nomination["stage"], nomination["dossier"][-1]) == (stage, minutes)
        assert await list_tags(bloc, case) == [*tags_before[case], "bloc:nomination:minutes_received"]
    assert await list_tags(bloc, loser) == tags_before[loser]
    assert await list_notices() == notices_before
    assert list(own_province.database.consistency.find_violations(timedelta(0))) == []

    download = await bloc.office.get(f"/documents/{minutes['sha256']}")
    assert download.is_success
    for path in (f"{bloc.path}/papers", in_appraisal):
        page = await open_as(own_province.client, STANDING_BODY, path)
        assert [link for link in page.links if minutes["sha256"][:12] in link], path


async def test_minutes_are_added_only_after_the_report_and_with_a_file(bloc):
    await bloc.propose(UNIT, MERIT)
    assert (await bloc.post_act_ok("signed-minutes", {"minutes": []}, status=409))["code"] == "wrong_stage"
    await report_without_minutes(bloc)
    assert (await bloc.post_act_ok("signed-minutes", {"minutes": []}, status=422))["code"] == "paper_not_attached"
