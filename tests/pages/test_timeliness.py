"""Whether people are honoured in time, and that a sudden deed comes first.

The tests start from the cases of tests/seed-data.md.
"""

import re
from dataclasses import replace
from datetime import UTC, date, datetime

import pytest

from api.pages.nominations import nomination_list
from suyton.domain.features.reports.timeliness import StageTime, measure_award_processing_times
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.state import Hold, HoldCause
from suyton.domain.rules.award_rules import CommendationKind, Station
from tests.api.callers import sign_in_client
from tests.factories.populated import AWARDED
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

SUDDEN = CommendationKind.SUDDEN
APPRAISAL = NominationStage.IN_APPRAISAL


def test_a_stage_that_exceeds_its_limit_is_late_unless_the_case_was_held(populated):
    came = datetime(2026, 6, 1, 3, tzinfo=UTC)
    soon = datetime(2026, 6, 8, 3, tzinfo=UTC)
    late = datetime(2026, 7, 13, 3, tzinfo=UTC)
    case = replace(
        populated.database.case_queries.get_nomination(AWARDED), achieved_to=date(2026, 5, 30), decided_at=None
    )
    held = replace(case, holds=(Hold(id="h1", cause=HoldCause.COMPLAINT, opened_at=soon, reason="", closed_at=late),))
    ends = (case, soon), (case, soon), (case, late), (held, late), (case, soon)
    ways = [(nomination, [(APPRAISAL, came), (NominationStage.AWARDED, end)]) for nomination, end in ends]
    timed = measure_award_processing_times(SUDDEN, ways, lambda _: populated.rulebook)
    assert (timed.days, timed.longest) == (9, 44)
    assert timed.stages == (StageTime(APPRAISAL, 5, (20,), stays=4, late=1),)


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
