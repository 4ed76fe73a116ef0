"""A name that a released rule pack had can be in facts, cases and overlays, so today's packs must know it."""

import subprocess
from datetime import date

import pytest

from suyton.adapters.rules import DataFileFault, RulePacks
from suyton.domain.record.eligibility import judge_eligibility
from suyton.domain.record.record import Answer, Attestation, Claim, SubjectRecord
from suyton.domain.rules.award_rules import Condition, Ground, Route, SubjectKind
from tests.architecture.source import ROOT
from tests.compatibility.released_code import RELEASES
from tests.compatibility.renamed_rules import COMMUNE, NEW_NAME, OLD_NAME, load_override


def list_names(pack):
    """List the paths of a pack's provisions, and the names of the facts and papers that they ask for."""
    for path, provision in pack.provisions.items():
        value = provision.value
        # A limit in working days can still be set, and then replaces the one in days.
        yield path.replace("_limit_working_days", "_limit_days")
        if isinstance(value, Condition):
            yield from (f"{path.rpartition('.')[0]}.{name}" for name in value.formerly)
            yield from (f"{path.split('.')[1]} counts {name}" for name in (*value.any_of, *value.formerly))
        if isinstance(value, Condition | Ground):
            yield from (f"paper {name}" for name in value.evidence)
        if isinstance(value, Route) or path.endswith(".dossier"):
            yield from (f"paper {name}" for name in getattr(value, "dossier", value))


@pytest.mark.parametrize("version", RELEASES)
def test_todays_packs_have_every_name_of_a_release(version, tmp_path):
    folder = "suyton/rules" if version.startswith("1.0.0") else "suyton/adapters/rules"
    archive = subprocess.run(
        ["git", "archive", f"{RELEASES[version]}:{folder}"], cwd=ROOT, capture_output=True, check=True
    )
    subprocess.run(["tar", "-x"], input=archive.stdout, cwd=tmp_path, check=True)
    today = {pack.id: set(list_names(pack)) for pack in RulePacks.load(overlay="").list_source_packs()}
    released = RulePacks.load(tmp_path, "").list_source_packs()
    assert len(released) == 4
    assert {pack.id: dropped for pack in released if (dropped := set(list_names(pack)) - today[pack.id])} == {}


def judge_movement_condition(packs, **attested):
    facts = tuple(Attestation(2026, name, holds, "a" * 64) for name, holds in attested.items())
    record = SubjectRecord("xa", SubjectKind.COLLECTIVE, "Xã", "xa", attestations=facts, known_years=frozenset({2026}))
    verdict = judge_eligibility(record, Claim(COMMUNE, 2026, on=date(2026, 12, 1)), packs.packs()[-1])
    (finding,) = (finding for finding in verdict.findings if finding.rule_id in {OLD_NAME, NEW_NAME})
    return finding.answer


@pytest.mark.parametrize(
    ("attested", "answer"),
    [
        ({OLD_NAME: True}, Answer.ELIGIBLE),
        ({NEW_NAME: True}, Answer.ELIGIBLE),
        ({OLD_NAME: False, NEW_NAME: True}, Answer.ELIGIBLE),
        ({OLD_NAME: True, NEW_NAME: False}, Answer.CANNOT_TELL),
        ({OLD_NAME: False}, Answer.NOT_ELIGIBLE),
    ],
)
def test_a_commune_that_leads_the_movement_has_notable_achievements_in_it(attested, answer):
    assert judge_movement_condition(RulePacks.load(), **attested) is answer


@pytest.mark.parametrize("name", [OLD_NAME, NEW_NAME])
def test_an_overlay_overrides_the_condition_by_either_name(tmp_path, name):
    packs = load_override(tmp_path, name, name)
    national = RulePacks.load(overlay="").packs()[-1].award(COMMUNE)
    requirements = packs.packs()[-1].award(COMMUNE).requirements
    assert [condition.id for condition in requirements] == [condition.id for condition in national.requirements]
    # In English: the province's regulation, Article 7
    assert [
        condition.any_of for condition in requirements if condition.citation.source == "Quy chế của tỉnh Điều 7"
    ] == [(name,)]
    assert judge_movement_condition(packs, **{OLD_NAME: True}) is Answer.ELIGIBLE


def test_the_former_name_is_no_way_to_ask_for_less_than_the_law(tmp_path):
    with pytest.raises(DataFileFault, match="asks for less"):
        load_override(tmp_path, OLD_NAME, "conduct")
