"""A year's generated dossiers cover every kind, and the same seed gives the same ones."""

import re
from collections import Counter
from collections.abc import Sequence
from itertools import islice

from suyton.demo.invented_nominees import read_subjects
from suyton.demo.random_dossiers import Dossier, PossibleClaim, cycle_nomination_variants, generate_dossiers

AWARDS = [
    {
        "id": "flag",
        "routes": [
            {"kind": "merit", "within": False, "stations": ["bloc"]},
            {"kind": "movement", "within": False, "stations": ["appraisal"]},
        ],
        "subjects": ["collective"],
        "grounds": [{"id": "first", "kinds": ["merit"], "subjects": ["collective"]}],
    },
    {
        "id": "title",
        "routes": [{"kind": "merit", "within": False, "stations": ["appraisal"]}],
        "subjects": ["individual"],
        "grounds": [],
    },
]
OF_A_COMMUNE = {"cultural_village", "cultural_family"}
AWARDS += [
    {
        "id": award_id,
        "routes": [{"kind": "merit", "within": False, "stations": ["unit_decision"]}],
        "subjects": [subject],
        "grounds": [],
    }
    for award_id, subject in (("cultural_village", "collective"), ("cultural_family", "household"))
]
UNITS = ("so-y-te", "so-tu-phap")
COMMUNE = "xa-yen-thinh"


def test_every_award_comes_before_any_comes_twice():
    assert list(islice(cycle_nomination_variants(AWARDS), 2)) == [
        PossibleClaim("flag", "merit", "collective", "first", units_alone=True),
        PossibleClaim("title", "merit", "individual"),
    ]


def generate(seed: int, count: int = 400, units: Sequence[str] = UNITS) -> list[Dossier]:
    return generate_dossiers(seed, count, cycle_nomination_variants(AWARDS), units, read_subjects())


def test_the_same_seed_generates_the_same_dossiers():
    assert generate(seed=7, count=40) == generate(seed=7, count=40)
    assert generate(seed=7, count=40) != generate(seed=8, count=40)


def test_certificates_are_asked_for_far_more_often_than_orders():
    award = {**AWARDS[1], "subjects": ["individual"]}
    both = [{**award, "id": award_id} for award_id in ("provincial_certificate_of_merit", "state_order")]
    by_award = Counter(variant.award_id for variant in islice(cycle_nomination_variants(both), 370))
    assert by_award == {"provincial_certificate_of_merit": 340, "state_order": 30}


def test_nobody_is_put_forward_twice_for_one_award():
    nominations = generate(seed=1)
    assert len({(dossier.claim.award_id, dossier.unit_id, dossier.subject_name) for dossier in nominations}) == 400


def test_villages_and_families_are_put_forward_by_their_commune():
    nominations = [
        dossier for dossier in generate(seed=1, units=(*UNITS, COMMUNE)) if dossier.claim.award_id in OF_A_COMMUNE
    ]
    assert {dossier.unit_id for dossier in nominations} == {COMMUNE}
    assert {dossier.subject_name.split()[0] for dossier in nominations} == {"Thôn", "Hộ"}  # village; household


def test_every_deed_is_described_with_figures_of_its_own():
    deeds = [dossier.deed for dossier in generate(seed=1)]
    assert len(set(deeds)) > 0.9 * len(deeds)
    for deed in deeds:
        assert re.search(r"\d", deed)
        assert "{" not in deed


def test_no_man_bears_the_name_of_a_woman():
    titles = {dossier.subject_name.split()[0]: set[str]() for dossier in generate(seed=1) if dossier.subject_name}
    for dossier in generate(seed=1):
        if dossier.claim.subject_kind == "individual":
            title, _, _, given_name = dossier.subject_name.split()
            titles[title].add(given_name)
    assert not titles["Ông"] & {"Oanh", "Hạnh", "Yến", "Lan"}  # Mr
    assert not titles["Bà"] & {"Hùng", "Dũng", "Quân", "Đạt"}  # Ms; passed
