"""What holds for every record: more merit never harms, and a hold always blocks.

The award is an invented badge, claimed for 2024. A test builds the badge's conditions and a subject's record, and
`judge_claim` answers eligible, not eligible, or cannot tell.
"""

from dataclasses import replace
from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.record.record import (
    Honour,
    Initiative,
    Rating,
    RecordedHold,
)
from tests.domain.eligibility_cases import (
    CANNOT_TELL,
    ELIGIBLE,
    EXCELLENT,
    NOT_ELIGIBLE,
    TITLE,
    UNFIXABLE_FINDING_CODES,
    YEAR,
    judge_claim,
)
from tests.domain.record.strategies import (
    BADGE_RULE,
    claims,
    days,
    records,
    years,
)

RANK = {NOT_ELIGIBLE: 0, CANNOT_TELL: 1, ELIGIBLE: 2}


@pytest.mark.slow
@given(records, claims, years)
def test_another_qualifying_year_never_makes_a_claim_worse(record, claim, year):
    before = RANK[judge_claim(BADGE_RULE, record, claim).answer]
    rated = replace(record, ratings=(*record.ratings, Rating(year, EXCELLENT)))
    honoured = replace(record, honours=(*record.honours, Honour(TITLE, year)))
    assert RANK[judge_claim(BADGE_RULE, rated, claim).answer] >= before
    assert RANK[judge_claim(BADGE_RULE, honoured, claim).answer] >= before


@pytest.mark.slow
@given(records, claims, days)
def test_an_open_hold_blocks_whatever_else_is_on_record(record, claim, since):
    held = replace(record, holds=(*record.holds, RecordedHold("complaint", since)))
    on = max(since, claim.on or date(YEAR, 12, 31))
    assert judge_claim(BADGE_RULE, held, replace(claim, on=on)).answer is NOT_ELIGIBLE


@pytest.mark.slow
@given(records, claims, st.frozensets(years))
def test_closing_years_settles_open_answers_and_never_turns_a_settled_one(record, claim, more):
    before = judge_claim(BADGE_RULE, record, claim).answer
    after = judge_claim(BADGE_RULE, replace(record, known_years=record.known_years | more), claim).answer
    assert before in (CANNOT_TELL, after)


@pytest.mark.slow
@given(records, claims, st.sampled_from(("grassroots", "provincial")), days)
def test_an_initiative_used_elsewhere_never_helps(record, claim, scope, day):
    used = Initiative("used", "used", scope, day, used_for="elsewhere")
    more = replace(record, initiatives=(*record.initiatives, used))
    # A claim that names none puts forward all, one that names some may name this one too.
    named = replace(claim, initiatives=(*claim.initiatives, "used") if claim.initiatives else ())
    assert judge_claim(BADGE_RULE, more, named).answer is judge_claim(BADGE_RULE, record, claim).answer


@pytest.mark.slow
@given(records, claims, st.randoms(use_true_random=False))
def test_the_order_of_the_facts_does_not_matter(record, claim, chance):
    facts = [(name, values) for name, values in vars(record).items() if isinstance(values, tuple)]
    other = replace(record, **{name: tuple(chance.sample(values, len(values))) for name, values in facts})
    assert judge_claim(BADGE_RULE, other, claim) == judge_claim(BADGE_RULE, record, claim)


@pytest.mark.slow
@given(records, claims)
def test_every_finding_that_does_not_hold_names_what_would_change_it(record, claim):
    for finding in judge_claim(BADGE_RULE, record, claim).findings:
        settled = finding.answer is ELIGIBLE
        assert bool(finding.would_change) is not (settled or finding.code in UNFIXABLE_FINDING_CODES)


@pytest.mark.slow
@given(records, claims)
def test_a_cancelled_honour_is_as_if_it_were_never_given(record, claim):
    standing = tuple(honour for honour in record.honours if not honour.cancelled)
    assert judge_claim(BADGE_RULE, replace(record, honours=standing), claim) == judge_claim(BADGE_RULE, record, claim)
