"""Whether people are honoured in time, and that a sudden deed comes first.

The tests start from the cases of tests/seed-data.md.
"""

import re
from dataclasses import replace

import pytest

from api.pages.nominations import nomination_list
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.rules.award_rules import CommendationKind, Station
from tests.api.callers import sign_in_client
from tests.factories.populated import AWARDED
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

SUDDEN = CommendationKind.SUDDEN


async def test_only_visible_cases_are_timed(visitor):
    for login, timed in (("so-noi-vu", [1]), ("so-tai-chinh", [])):
        timeliness = await (await sign_in_client(visitor, login)).read("/statistics/timeliness", year=2023)
        assert [kind["cases"] for kind in timeliness["kinds"]] == timed
        assert any("vhxh" in case["id"] for case in timeliness["longest"]) == bool(timed)


async def test_a_sudden_deed_is_listed_first_even_if_due_last_and_not_the_newest(populated, visitor, monkeypatch):
    there = populated
    unit = populated.actor("ban-dan-toc")
    blank = replace(
        there.database.case_queries.get_nomination(AWARDED),
        stage=NominationStage.NEW,
        revision=0,
        year=2022,
        round_id="",
        route=(Station.APPRAISAL, Station.DECISION),
    )
    for id_, kind in (("flood", SUDDEN), ("year", CommendationKind.MERIT)):
        there.record_nomination_act(replace(blank, id=id_, kind=kind), NominationAct.PROPOSE, there.build_act(unit))
    assert there.database.case_queries.list_todos(there.actor("so-noi-vu"), there.now)[0].case.id == "flood"
    await sign_in(visitor, "so-noi-vu")
    for rows in (100, 3):
        monkeypatch.setattr(nomination_list, "PAGE_SIZE", rows)
        listed = re.findall(r'<a href="/nominations/([^"]+)"', (await visitor.get("/nominations")).text)
        assert (listed[0], listed.count("flood")) == ("flood", 1)
