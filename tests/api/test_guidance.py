"""What the API adds for its clients: lists as arrays, and reasons in their language."""

import pickle

import pytest

from activities.error_conversion import find_refusal_in_causes, to_application_error
from api.web.translated_reasons import translate_reasons
from suyton.domain.errors import ListFact, ScoreMissing
from suyton.domain.nomination.outcomes.reasons import UNCOUNTED
from suyton.wording import Wording
from tests.api.callers import API, format_days_ahead

CULTURE = "Sở Văn hóa, Thể thao và Du lịch"


async def test_a_problem_has_its_lists_as_arrays(unit):
    opening = {"bloc_id": "vhxh", "year": 2024, "scores_due_at": format_days_ahead(5)}
    problem = (await unit.post_act("/rounds", opening)).json()
    assert problem["facts"]["roles"] == "bloc_deputy, bloc_leader"
    assert problem["lists"] == {"roles": ["bloc_deputy", "bloc_leader"]}


def test_a_name_with_a_comma_stays_one_item_on_its_way_from_the_workflow():
    refusal = ScoreMissing(units=ListFact([CULTURE, "Sở Y tế"]))
    for arrived in (find_refusal_in_causes(to_application_error(refusal)), pickle.loads(pickle.dumps(refusal))):
        assert arrived.lists == {"units": [CULTURE, "Sở Y tế"]}
        assert arrived.facts == {"units": f"{CULTURE}, Sở Y tế"}


@pytest.mark.parametrize(("language", "beginning"), [("vi", "Thành tích năm 2023"), ("en", "For the achievements")])
async def test_a_reason_follows_the_callers_language(unit, language, beginning):
    answer = await unit.client.get(f"{API}/awards?year=2023", headers=unit.headers | {"Accept-Language": language})
    assert answer.json()["chosen_because"].startswith(beginning)


def test_a_hashed_entry_and_what_a_person_wrote_are_not_translated():
    content = [{"hash": "", "entry": {"reason": UNCOUNTED}}, {"reason": "Thiếu chữ ký"}, {"reason": UNCOUNTED}]
    translate_reasons(Wording.load(), "en", content)
    hashed, typed, written = content
    assert hashed["entry"]["reason"] == UNCOUNTED
    assert hashed["translated_reason"] == written["reason"] != UNCOUNTED
    assert typed["reason"] == "Thiếu chữ ký"
