"""A pack's hash depends on its text alone, so changes to the code do not affect it."""

from dataclasses import field, make_dataclass, replace
from datetime import date
from decimal import Decimal

import pytest

from suyton.adapters.rules.pack_hash import hash_rule_pack
from suyton.adapters.rules.pack_parsing import AwardName, Pack
from suyton.adapters.rules.provision import Provision
from suyton.domain.rules.award_rules import (
    BaseWage,
    Citation,
    CommendationKind,
    Condition,
    CutOff,
    Ground,
    Measure,
    Prize,
    Ratio,
    Route,
    Station,
    SubjectKind,
)

SOURCE = Citation("Luật, Điều 1", confirmed=False)
CONDITION = Condition("rated", Measure.RATING, SOURCE, ("good",))
GROUND = Ground("yearly", "Năm", "Year", SOURCE)
TERMS = (
    Ratio(4, 5),
    Route(CommendationKind.MERIT, (Station.APPRAISAL, Station.DECISION), SOURCE),
    CONDITION,
    GROUND,
    Prize(SubjectKind.COLLECTIVE, Decimal("8.0"), SOURCE),
    BaseWage(date(2024, 7, 1), vnd=2340000, citation=SOURCE),
    CutOff(month=12, day=10, years_later=0, citation=SOURCE),
    ("submission_letter",),
    "chairman",
    True,
    None,
    1,
)
PACK = Pack(
    id="2000-01",
    file="2000-01/pack.toml",
    title="A law",
    valid_from=date(2000, 1, 1),
    choice_reason="Vì luật này.",
    awards=(AwardName("flag", "Cờ", "Flag", SOURCE),),
    provisions={f"one.{place}": Provision(term, SOURCE) for place, term in enumerate(TERMS)},
)


def hash_with(provision: Provision) -> str:
    return hash_rule_pack(replace(PACK, provisions={"one": provision}))


def test_this_text_has_the_hash_that_it_always_had():
    """Another way of hashing would make every pack in use look changed, and refuse every start."""
    assert hash_rule_pack(PACK) == ("15f3266f1c918f88c73de908eb6ae7397a9d7ecf288aba7c6ec21ee6f7d7ca9d")


@pytest.mark.parametrize("term", [term for term in TERMS if hasattr(term, "citation")])
def test_a_field_that_a_term_gets_later_counts_only_once_it_is_set(term):
    grown = make_dataclass(type(term).__name__, [("later", str, field(default=""))], bases=(type(term),), frozen=True)
    values = {name: getattr(term, name) for name in type(term).__dataclass_fields__}  # type: ignore[attr-defined]
    before = hash_with(Provision(term, SOURCE))
    assert hash_with(Provision(grown(**values), SOURCE)) == before
    assert hash_with(Provision(grown(**values, later="more"), SOURCE)) != before


def test_a_note_or_a_file_is_not_hashed_but_a_phrase_is():
    provision = Provision(value=1, citation=SOURCE, phrase="phrase", note="note", file="file")
    assert hash_with(replace(provision, note="", file="")) == hash_with(provision)
    assert hash_with(replace(provision, phrase="")) != hash_with(provision)
