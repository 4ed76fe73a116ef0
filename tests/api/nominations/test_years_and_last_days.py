"""School years, last days by kind of unit and by movement, and a bloc's own score scale.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

from dataclasses import replace
from datetime import UTC, date, datetime

import pytest

from suyton.domain import errors
from suyton.domain.nomination.acts_from_other_cases import find_dossier_lateness, record_dossier_arrival
from suyton.domain.round.scores import TotalScale, get_total_only_scale
from suyton.domain.rules.award_rules import CommendationKind, UnitKind
from suyton.papers.citations import format_merit_citation
from tests.adapters.persistence import samples
from tests.adapters.rules.own_awards import CITED, load_file
from tests.api.callers import MERIT, read_problem, sign_in_client
from tests.domain import cases
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

RULES = "/provinces/bac-kan/rules"
SOURCE = {"source": "Quyết định 86/2026/QĐ-UBND Điều 6", "is_checked": True}
FILE = f"""
overlay = {{ id = "own", province_id = "own" }}
policy.school_year_units = {{ value = ["school"], {CITED} }}
default.unit_cut_off.school = {{ month = 7, day = 10, {CITED} }}
award.{MERIT}.cut_off = {{ month = 12, day = 10, {CITED} }}
bloc_score_maximum.vhxh = {{ value = 1000, {CITED} }}
"""


def test_a_file_sets_school_years_last_days_and_scales(tmp_path):
    """`FILE` gives schools a school year whose last day is before August, and the bloc `vhxh` a scale of 1000."""
    rulebook = load_file(tmp_path, FILE).packs()[-1]
    assert rulebook.counts_school_years(CommendationKind.MERIT, UnitKind.SCHOOL)
    assert not rulebook.counts_school_years(CommendationKind.SUDDEN, UnitKind.SCHOOL)

    def is_late_in_august(**fields):
        case = replace(cases.build_nomination(), year=2026, **fields)
        return bool(find_dossier_lateness(case, rulebook.award(MERIT), datetime(2026, 8, 1, tzinfo=UTC)))

    assert is_late_in_august(unit_kind=UnitKind.SCHOOL)
    assert not is_late_in_august(unit_kind=UnitKind.DEPARTMENT)
    assert is_late_in_august(kind=CommendationKind.MOVEMENT, movement_last_day=date(2026, 3, 31))
    for bloc, maximum in (("vhxh", 1000), ("another", 100)):
        assert get_total_only_scale(replace(cases.build_round(), bloc_id=bloc), rulebook) == TotalScale(maximum)


def test_a_last_day_moves_off_a_day_of_rest_except_in_a_case_that_is_already_running(tmp_path):
    rulebook = load_file(tmp_path, FILE).packs()[-1]
    case = replace(cases.build_nomination(), year=2028, award_id=MERIT)

    def find_last_day(rules, day):
        late = record_dossier_arrival(case, rules, datetime(2028, 12, day, 3, tzinfo=UTC)).lateness
        return late and late.last_day.date()

    assert find_last_day(rulebook, 11) is None, "10 December is a Sunday"
    assert find_last_day(rulebook, 12) == date(2028, 12, 11)
    assert find_last_day(replace(rulebook, last_days_are_working_days=False), 11) == date(2028, 12, 10)


@pytest.mark.parametrize(
    ("ground", "ending"),
    [
        ("excellent_year", "năm học 2025-2026"),  # "school year 2025-2026"
        ("two_years", "(2024-2025, 2025-2026)"),
        ("five_years", "từ năm học 2021-2022 đến năm học 2025-2026"),  # "from school year 2021-2022 to 2025-2026"
    ],
)
def test_a_citation_names_the_school_year(ground, ending):
    case = replace(cases.build_nomination(), year=2026, is_school_year=True, ground_id=ground)
    assert format_merit_citation(case).endswith(ending)


async def test_a_school_sees_its_year_and_last_day(admin, client_without_temporal, sqlite_database):
    await admin.post_act_ok("/units/so-y-te/kind", {"kind": "school"})
    await admin.post_act_ok(RULES, SOURCE | {"rule": "policy.school_year_units", "value": ["school"]})
    await admin.post_act_ok(RULES, SOURCE | {"rule": "unit_cut_off.school", "value": ["10/7"]})
    await admin.post_act_ok(RULES, SOURCE | {"rule": "bloc_score_maximum.vhxh", "value": ["1000"]})
    assert (
        read_problem(await admin.post_act(RULES, SOURCE | {"rule": "bloc_score_maximum.none", "value": ["9"]}))[0]
        == 404
    )
    # In English: "Usual score scale: Bloc …"
    assert "Thang điểm thường dùng: Khối" in (await open_as(client_without_temporal, "quan-tri", "/rules")).words
    for rule in ("", "/policy.school_year_units", "/unit_cut_off.school", "/bloc_score_maximum.vhxh"):
        await open_page(client_without_temporal, f"/rules/own{rule}")

    url = "/proposals?unit_id=so-y-te&award_id=provincial_emulation_fighter&kind=merit&year=2026"
    form = (await open_as(client_without_temporal, "so-y-te", url)).words
    assert "năm học 2025-2026" in form  # "school year 2025-2026"
    assert "10/07/2026" in form
    start = (await open_page(client_without_temporal, "/proposals")).words
    assert "2026 / năm học 2025-2026" in start  # "school year 2025-2026"
    assert "Công trạng, năm học 2025-2026" in start  # "Merit, school year 2025-2026"
    stored = samples.store_nomination(sqlite_database, samples.NominationStage.IN_APPRAISAL, is_school_year=True)
    listed = await open_as(client_without_temporal, "so-noi-vu", f"/nominations?year={stored.year}")
    assert f"năm học {stored.year - 1}-{stored.year}" in listed.words  # "school year"

    school = await sign_in_client(client_without_temporal, "so-y-te")
    await school.post_act_ok(
        "/subjects/so-y-te/facts", {"kind": "rating", "content": {"year": 2021, "level": "good"}}, 201
    )
    # In English: "school year 2020-2021"
    assert "năm học 2020-2021" in (await open_page(client_without_temporal, "/subjects/so-y-te")).words
    claim = {"award_id": MERIT, "year": 2026, "subject_id": "so-y-te"}
    assert "2026-07-10" in str((await school.post_act_ok("/what-if", claim))["cut_off"])
    assert "10/07/2026" in (await open_page(client_without_temporal, "/what-if", claim | {"judge": "yes"})).words

    await admin.post_act_ok(RULES, SOURCE | {"rule": "unit_cut_off.school", "value": ["11/7"]})  # a Saturday
    assert "2026-07-13" in str((await school.post_act_ok("/what-if", claim))["cut_off"])
    assert "13/07/2026" in (await open_as(client_without_temporal, "so-y-te", url)).words


async def test_a_movements_last_day_is_a_date_or_precedes_its_conference(standing_body, client_without_temporal):
    launch = {"name": "Cao điểm", "begins_on": "2026-01-01", "ends_on": "2026-03-01", "plan": "Kế hoạch"}
    movement = "/movements/" + await standing_body.open_case("/movements", launch)

    async def set_last_day(**body):
        answer = await standing_body.post_act(f"{movement}/last-day", body)
        return (
            (await standing_body.read_list("/movements"))[0]["dossiers_due_on"]
            if answer.is_success
            else read_problem(answer)[1]
        )

    assert await set_last_day(dossiers_due_on="2026-03-31") == "2026-03-31"
    assert await set_last_day(conference_on="2026-04-20", days_before=5) == "2026-04-15"
    assert await set_last_day(dossiers_due_on="2026-04-18") == "2026-04-20", "a Saturday"
    assert await set_last_day(conference_on="2026-04-19", days_before=1) == "2026-04-19"
    assert await set_last_day(conference_on="2026-04-20") == errors.LastDayUnclear.code
    assert await set_last_day(conference_on="2026-04-20", days_before=999) == errors.LastDayOutside.code
    assert await set_last_day(dossiers_due_on="2025-03-31") == errors.LastDayOutside.code
    assert await set_last_day() is None
    admin = await sign_in_client(client_without_temporal, "quan-tri")
    await admin.post_act_ok(RULES, SOURCE | {"rule": "limit.movement_dossier_limit_days", "value": ["10"]})
    assert await set_last_day(conference_on="2026-04-20") == "2026-04-10"
    assert "set_last_day" in (await open_as(client_without_temporal, "so-noi-vu", movement)).acts
    url = f"/proposals?unit_id=so-y-te&award_id={MERIT}&kind=movement&achievement=Cao điểm"
    assert "10/04/2026" in (await open_as(client_without_temporal, "so-y-te", url)).words
