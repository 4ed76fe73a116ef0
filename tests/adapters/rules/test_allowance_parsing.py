"""Allowances in a province's rules file and in its own rules."""

from datetime import date

import pytest

from suyton.adapters.rules import RulePacks
from suyton.adapters.toml_reader import DataFileFault
from suyton.domain.errors import RuleBelowLaw
from suyton.domain.rules.award_rules import Citation
from suyton.domain.rules.province_rules import OwnRule, OwnRules
from suyton.wording import Wording
from suyton.wording.provisions import format_provision

MERIT = "provincial_certificate_of_merit"


def load(tmp_path, terms):
    head = f'[overlay]\nid = "x"\nprovince_id = "x"\n[award.{MERIT}.allowance.communes]\n'
    (file := tmp_path / "x.toml").write_text(
        f'{head}{terms}\nif_exceeded = "refuse"\ncitation = "Plan"\nconfirmed = false'
    )
    return RulePacks.load(overlay=str(file))


def test_an_allowance_in_a_file_reaches_the_rulebook_and_is_described(tmp_path):
    packs = load(tmp_path, 'per = "unit"\nunit_kind = "commune"\ncommendation = "movement"\nnumber = 0')
    (allowance,) = packs.packs()[-1].award(MERIT).allowances
    assert (allowance.id, allowance.award_id, allowance.number) == ("communes", MERIT, 0)
    assert allowance.is_within_movement
    stated = next(provision for provision in packs.list_editions()[-1].provisions if provision.key == "communes")
    assert format_provision(Wording.load(), "en", stated).startswith(
        "All recipients: at most 0 for each proposing unit;"
    )


@pytest.mark.parametrize(
    ("terms", "key"),
    [
        ('per = "unit"\nnumber = "2"', "number"),
        ('per = "year"\nshare = "1/3"\nshare_of = "bloc_members"', "share_of"),
        ('per = "unit"\nnumber = 2\nexcept_ground = "typo"', "except_ground"),
        ('per = "unit"\nnumber = 2\nunits = ["typo"]', "units"),
    ],
)
def test_a_wrong_allowance_in_a_file_is_named_by_its_key(tmp_path, terms, key):
    with pytest.raises(DataFileFault) as fault:
        load(tmp_path, terms)
    assert fault.value.key == f"award.{MERIT}.allowance.communes.{key}"


def test_a_province_cannot_replace_the_decrees_cap():
    terms = ("per=unit", "number=99", "if_exceeded=reason")
    rule = OwnRule("allowance.tenth", "grassroots_emulation_fighter", terms, Citation("Quy chế", confirmed=False))
    with pytest.raises(RuleBelowLaw):
        RulePacks.load().proposed("", OwnRules().with_override(rule), date(2026, 12, 1))
