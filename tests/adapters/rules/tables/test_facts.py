"""The facts on which each award is given, in every pack: for, against, and still undecided.

A row is one ground for one award in one rule pack, from the TOML files beside this one. Its `facts` suffice for the
award. Each entry of `also` changes them so that they still suffice, and each entry of `against` so that they do not.
"""

from dataclasses import replace

import pytest

from suyton.domain.record.eligibility import judge_eligibility
from suyton.domain.record.record import Answer, Verdict
from suyton.domain.rules.award_rules import CommendationKind, Condition, SubjectKind
from suyton.domain.rules.rulebook import AwardRule
from tests.adapters.rules.tables.table import (
    ALL_KNOWN,
    REQUIRES,
    GroundRow,
    Words,
    apply_row_changes,
    awards,
    build_row_claim,
    get_rulebook,
    record_of,
    rows,
)
from tests.support.rows import check_each_row

ROWS = tuple(rows())
every_row = check_each_row({str(row): (row,) for row in ROWS})
OF_THE_CLAIM = ("leads", "movement")
"""What the claim brings: until the bloc or the movement has it, no year's end settles it."""


def judge_row(
    row: GroundRow,
    facts: Words,
    *,
    kind: str = "",
    subject: str = "",
    known: frozenset[int] = ALL_KNOWN,
    naming_ground: bool = True,
) -> Verdict:
    claim = build_row_claim(row, kind or row.kinds[0], facts, naming_ground=naming_ground)
    record = record_of(subject or row.subjects[0], facts, known)
    return judge_eligibility(record, claim, get_rulebook(row.pack_id))


@every_row
def test_the_facts_of_a_ground_suffice_for_each_kind_and_subject(row):
    for kind in row.kinds:
        for subject in row.subjects:
            verdict = judge_row(row, row.facts, kind=kind, subject=subject, naming_ground=False)
            assert verdict.answer is Answer.ELIGIBLE, (kind, subject)
            assert verdict.ground_id == row.ground_id, (kind, subject)


@every_row
def test_each_listed_alternative_to_the_facts_of_a_ground_also_suffices(row):
    for other in row.also:
        assert judge_row(row, apply_row_changes(row.facts, other)).answer is Answer.ELIGIBLE, other


@every_row
def test_each_fact_listed_against_a_ground_makes_the_subject_ineligible(row):
    for other in row.against:
        assert judge_row(row, apply_row_changes(row.facts, other)).answer is Answer.NOT_ELIGIBLE, other


@every_row
def test_no_fact_of_a_ground_may_be_missing(row):
    for fact in row.facts:
        rest = tuple(other_fact for other_fact in row.facts if other_fact != fact)
        expected = Answer.CANNOT_TELL if fact.partition("=")[0] in OF_THE_CLAIM else Answer.NOT_ELIGIBLE
        assert judge_row(row, rest).answer is expected, fact


@every_row
def test_a_fact_that_may_still_come_leaves_the_answer_open(row):
    for fact in row.facts:
        rest = tuple(other_fact for other_fact in row.facts if other_fact != fact)
        verdict = judge_row(row, rest, known=frozenset())
        assert verdict.answer is Answer.CANNOT_TELL, fact
        assert any(finding.would_change for finding in verdict.findings), fact


@pytest.mark.slow
@every_row
def test_a_ground_is_refused_to_other_subjects_and_kinds(row):
    for subject in {kind.value for kind in SubjectKind} - set(row.subjects):
        assert judge_row(row, row.facts, subject=subject).answer is Answer.NOT_ELIGIBLE, subject
    if row.ground_id == REQUIRES:
        return  # the routes alone say which kinds there are
    for kind in {kind.value for kind in CommendationKind} - set(row.kinds):
        assert judge_row(row, row.facts, kind=kind).answer is Answer.NOT_ELIGIBLE, kind


def test_every_award_of_every_pack_has_a_table():
    named = {(pack_id, award_id) for pack_id, award_id, _ in awards()}
    assert len(named) == len(awards())
    packs = {pack_id for pack_id, _ in named}
    assert packs == {"2017-10", "2024-01", "2025-07", "2026-10"}
    assert named == {(pack_id, award.id) for pack_id in packs for award in get_rulebook(pack_id).awards}


def test_every_ground_has_a_row_for_and_a_row_against():
    written = {(row.pack_id, row.award_id, row.ground_id) for row in ROWS if row.facts and row.against}
    covered = set()
    for pack_id, award_id, _ in awards():
        grounds = get_rulebook(pack_id).award(award_id).grounds
        covered |= {(pack_id, award_id, ground.id) for ground in grounds}
        if not grounds:
            covered.add((pack_id, award_id, REQUIRES))
    assert written == covered


@pytest.mark.slow
@every_row
def test_no_condition_of_a_ground_could_be_dropped_from_a_pack_unseen(row):
    grounds = {ground.id: ground for ground in get_rulebook(row.pack_id).award(row.award_id).grounds}
    if row.ground_id in grounds:
        for condition in grounds[row.ground_id].conditions:
            assert _missed(row, condition.id), condition.id


def test_no_requirement_of_an_award_could_be_dropped_from_a_pack_unseen():
    for pack_id, award_id, _ in awards():
        its_rows = [row for row in ROWS if (row.pack_id, row.award_id) == (pack_id, award_id)]
        for condition in get_rulebook(pack_id).award(award_id).requirements:
            assert any(_missed(row, condition.id) for row in its_rows), (award_id, condition.id)


def _missed(row: GroundRow, condition_id: str) -> bool:
    """Whether some facts that stand against the ground would do without this condition."""
    rulebook = get_rulebook(row.pack_id)
    award = _without(rulebook.award(row.award_id), row.ground_id, condition_id)
    lacking = [tuple(other_fact for other_fact in row.facts if other_fact != fact) for fact in row.facts]
    lacking += [apply_row_changes(row.facts, other) for other in row.against]
    return any(
        judge_eligibility(
            record_of(row.subjects[0], facts),
            build_row_claim(row, row.kinds[0], facts, naming_ground=True),
            replace(rulebook, awards=(award,)),
        ).answer
        is Answer.ELIGIBLE
        for facts in lacking
    )


def _without(award: AwardRule, ground_id: str, condition_id: str) -> AwardRule:
    def left(conditions: tuple[Condition, ...]) -> tuple[Condition, ...]:
        return tuple(condition for condition in conditions if condition.id != condition_id)

    return replace(
        award,
        requirements=left(award.requirements),
        grounds=tuple(
            replace(ground, conditions=left(ground.conditions)) if ground.id == ground_id else ground
            for ground in award.grounds
        ),
    )
