"""Create, correct, withdraw and erase an exemplar as its nomination changes."""

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from decimal import Decimal

from suyton.domain.decision.state import Decision
from suyton.domain.errors import NotAwarded
from suyton.domain.features.exemplars.model import (
    PROCEDURE,
    STAGES_WITH_VALID_AWARD,
    Exemplar,
    ExemplarAct,
    ExemplarAward,
    ExemplarStage,
    Gain,
    Method,
    ShownPerson,
    build_exemplar_id,
)
from suyton.domain.name_matching import is_same_name
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Act, Step, build_case_step
from suyton.domain.round.score_table import compute_unit_ranks
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.award_rules import SubjectKind


def build_exemplar_award(case: Nomination, decision: Decision | None, round_: BlocRound | None) -> ExemplarAward:
    """Build an exemplar's award details. Score and rank are included only if the unit itself was honoured."""
    award = ExemplarAward(
        award_id=case.named_award,
        year=case.year,
        honoured_name=case.honoured_name,
        names_a_person=case.subject_kind is not SubjectKind.COLLECTIVE,
        decision_number=case.decision_number,
        decision_code=decision.code if decision and decision.is_public else "",
    )
    if round_ is None or case.honoured_id != case.unit_id:
        return award
    rank = compute_unit_ranks(round_.scores).get(case.unit_id, 0)
    return replace(award, score=round_.get_unit_score(case.unit_id).final_score, place=rank)


def build_new_exemplar(case: Nomination, award: ExemplarAward, at: datetime) -> Exemplar:
    method = Method(tuple(extract_before_after_figures(case.summary)))
    return Exemplar(
        id=build_exemplar_id(case.id),
        province_id=case.province_id,
        standing_body_id=case.standing_body_id,
        nomination_id=case.id,
        unit_id=case.unit_id,
        award=award,
        stage=ExemplarStage.NEW,
        stage_since=at,
        method=method,
    )


def check_nomination_awarded(case: Nomination) -> None:
    """Raise NotAwarded unless the nomination is awarded and its dossier still exists."""
    if case.stage is not NominationStage.AWARDED or case.destroyed_at:
        raise NotAwarded(nomination=case.id)


_NUMBER_PATTERN = r"(\d{1,3}(?:\.\d{3}){1,3}|\d{1,12}(?:,\d{1,2})?)(?![.,]?\d)"
_GAIN_PATTERN = re.compile(
    rf"([^.,;:\n]{{3,80}}?) từ {_NUMBER_PATTERN}[^\d.,;]{{0,20}}? (?:lên|xuống còn|xuống|còn) {_NUMBER_PATTERN} ?(%|\w*)"
)


def extract_before_after_figures(summary: str) -> Iterator[Gain]:
    """Extract before and after figures from text like “Giảm giờ chờ từ 45 xuống 12 phút”."""
    for description, *figures, measure in _GAIN_PATTERN.findall(summary):
        before, after = (Decimal(figure.replace(".", "").replace(",", ".")) for figure in figures)
        yield Gain(description.strip(), before, after, measure)


def sync_exemplar_with_case(
    exemplar: Exemplar, case: Nomination, award: ExemplarAward, act: Act
) -> Step[Exemplar] | None:
    """Return the step that corrects, withdraws or erases the exemplar, if one is needed."""
    if case.destroyed_at and exemplar.stage is not ExemplarStage.FORGOTTEN:
        return build_system_step_on_exemplar(erase_exemplar_content(exemplar), ExemplarAct.FORGET, act)
    if exemplar.stage not in STAGES_WITH_VALID_AWARD:
        return None
    if case.stage is not NominationStage.AWARDED:
        return build_system_step_on_exemplar(exemplar, ExemplarAct.LOSE_AWARD, act)
    if award == exemplar.award:
        return None

    old_name = exemplar.award.honoured_name
    new_name = award.honoured_name
    # A consent is for the name that was signed: a corrected name may be another person's.
    people = tuple(
        ShownPerson(new_name, person.consents and is_same_name(old_name, new_name))
        if is_same_name(person.name, old_name)
        else person
        for person in exemplar.people
    )

    changed_exemplar = replace(exemplar, award=award, people=people)
    new_stage = (
        ExemplarStage.TO_WRITE if changed_exemplar.is_public and changed_exemplar.names_without_consent else None
    )
    return build_system_step_on_exemplar(changed_exemplar, ExemplarAct.FOLLOW_AWARD, act, new_stage)


def build_system_step_on_exemplar(
    exemplar: Exemplar, exemplar_act: ExemplarAct, act: Act, next_stage: ExemplarStage | None = None
) -> Step[Exemplar]:
    permission = PROCEDURE.permit(exemplar_act, exemplar.stage, act.actor, {}, act.at)
    return build_case_step(exemplar, exemplar, permission, act, {}, to=next_stage)


def erase_exemplar_content(exemplar: Exemplar) -> Exemplar:
    """Erase all but an allowlist of fields for the yearly report, so that new fields are erased by default."""
    is_counted = exemplar.stage is not ExemplarStage.AWARD_LOST
    uptakes = {unit_id: replace(uptake, remark="", proof=None) for unit_id, uptake in exemplar.uptakes.items()}
    return Exemplar(
        id=exemplar.id,
        province_id=exemplar.province_id,
        standing_body_id=exemplar.standing_body_id,
        nomination_id=exemplar.nomination_id,
        unit_id=exemplar.unit_id,
        award=replace(exemplar.award, honoured_name=""),
        stage=exemplar.stage,
        stage_since=exemplar.stage_since,
        sector=exemplar.sector,
        published_on=exemplar.published_on if is_counted else None,
        uptakes=uptakes if is_counted else {},
        revision=exemplar.revision,
    )
