"""Creating a model from its nomination, and correcting, withdrawing and erasing it along with that."""

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from decimal import Decimal

from suyton.domain.decision.decision import Decision
from suyton.domain.errors import NotAwarded
from suyton.domain.exemplar.exemplar import (
    AWARD_STANDS,
    PROCEDURE,
    Exemplar,
    ExemplarAct,
    ExemplarAward,
    ExemplarStage,
    Gain,
    Method,
    ShownPerson,
    exemplar_id,
)
from suyton.domain.names import is_same_name
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import Act, Step, make_step
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.score_table import ranks
from suyton.domain.rules.terms import SubjectKind


def read_award(case: Nomination, decision: Decision | None, round_: BlocRound | None) -> ExemplarAward:
    """Build a model's award details. Only the unit itself gets the bloc's score and rank."""
    award = ExemplarAward(
        case.named_award,
        case.year,
        case.honoured_name,
        case.subject_kind is not SubjectKind.COLLECTIVE,
        case.decision_number,
        decision.code if decision and decision.is_public else "",
    )
    if round_ is None or case.honoured_id != case.unit_id:
        return award
    place = ranks(round_.scores).get(case.unit_id, 0)
    return replace(award, score=round_.line(case.unit_id).final_score, place=place)


def begin_exemplar(case: Nomination, award: ExemplarAward, at: datetime) -> Exemplar:
    """Build the new model of a nomination, before it is opened."""
    whose = case.province_id, case.standing_body_id, case.id, case.unit_id
    method = Method(tuple(find_gains(case.summary)))
    return Exemplar(exemplar_id(case.id), *whose, award, ExemplarStage.NEW, at, method=method)


def check_awarded(case: Nomination) -> None:
    """Raise NotAwarded unless the nomination is awarded and its dossier still exists."""
    if case.stage is not NominationStage.AWARDED or case.destroyed_at:
        raise NotAwarded(nomination=case.id)


_FIGURE = r"(\d{1,3}(?:\.\d{3}){1,3}|\d{1,12}(?:,\d{1,2})?)(?![.,]?\d)"
_CHANGE = re.compile(
    rf"([^.,;:\n]{{3,80}}?) từ {_FIGURE}[^\d.,;]{{0,20}}? (?:lên|xuống còn|xuống|còn) {_FIGURE} ?(%|\w*)"
)


def find_gains(summary: str) -> Iterator[Gain]:
    """Extract before and after figures from text like “Giảm giờ chờ từ 45 xuống 12 phút”."""
    for what, *figures, measure in _CHANGE.findall(summary):
        before, after = (Decimal(one.replace(".", "").replace(",", ".")) for one in figures)
        yield Gain(what.strip(), before, after, measure)


def follow_case(model: Exemplar, case: Nomination, award: ExemplarAward, act: Act) -> Step[Exemplar] | None:
    """Return the automatic step that updates a model after an act on its nomination, or None."""
    if case.destroyed_at and model.stage is not ExemplarStage.FORGOTTEN:
        return step_by_process(forget_exemplar(model), ExemplarAct.FORGET, act)
    if model.stage not in AWARD_STANDS:
        return None
    if case.stage is not NominationStage.AWARDED:
        return step_by_process(model, ExemplarAct.LOSE_AWARD, act)
    if award == model.award:
        return None
    was, now = model.award.honoured_name, award.honoured_name
    # A consent is for the name that was signed: a corrected name may be another person's.
    people = tuple(
        ShownPerson(now, one.consents and is_same_name(was, now)) if is_same_name(one.name, was) else one
        for one in model.people
    )
    after = replace(model, award=award, people=people)
    hidden = ExemplarStage.TO_WRITE if after.is_public and after.without_consent else None
    return step_by_process(after, ExemplarAct.FOLLOW_AWARD, act, hidden)


def step_by_process(model: Exemplar, what: ExemplarAct, act: Act, to: ExemplarStage | None = None) -> Step[Exemplar]:
    """Build the step that records the given model under an automatic act."""
    permission = PROCEDURE.permit(what, model.stage, act.actor, {}, act.at)
    return make_step(model, model, permission, act, {}, to=to)


def forget_exemplar(model: Exemplar) -> Exemplar:
    """Erase everything but what the yearly report counts.

    The fields to keep are listed, so that a new field is erased by default.
    """
    is_counted = model.stage is not ExemplarStage.AWARD_LOST
    uptakes = {unit: replace(one, remark="", proof=None) for unit, one in model.uptakes.items()}
    return Exemplar(
        *(model.id, model.province_id, model.standing_body_id, model.nomination_id, model.unit_id),
        replace(model.award, honoured_name=""),
        model.stage,
        model.stage_since,
        sector=model.sector,
        published_on=model.published_on if is_counted else None,
        uptakes=uptakes if is_counted else {},
        revision=model.revision,
    )
