"""The tables themselves: every road ends, no stage is out of reach, every line can be told apart."""

from enum import StrEnum
from itertools import product
from typing import Any

import pytest

from suyton.domain import subscription
from suyton.domain.decision import assignment, certificates, decision
from suyton.domain.decision.assignment import AssignmentStage
from suyton.domain.decision.certificates import CertificateStage
from suyton.domain.decision.decision import DecisionStage
from suyton.domain.exemplar import exemplar
from suyton.domain.exemplar.exemplar import ExemplarStage
from suyton.domain.movement import movement
from suyton.domain.movement.movement import MovementStage
from suyton.domain.nomination import nomination
from suyton.domain.nomination.nomination import (
    ANSWERED_ABOVE,
    CLOSED,
    NominationAct,
    NominationStage,
)
from suyton.domain.person import PROCEDURE as OF_PEOPLE
from suyton.domain.person import PersonStage
from suyton.domain.procedure import Procedure, Transition
from suyton.domain.record import carrying
from suyton.domain.record import keeping as fact_keeping
from suyton.domain.record.carrying import RecordStanding
from suyton.domain.record.keeping import FactStanding, YearStanding
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import RoundStage
from suyton.domain.sitting.state import PROCEDURE, SittingStage
from suyton.domain.subscription import SubscriptionStage

AnyProcedure = Procedure[Any, Any]
ENDS: dict[str, tuple[AnyProcedure, type[StrEnum], frozenset[StrEnum]]] = {
    "nomination": (nomination.PROCEDURE, NominationStage, frozenset(CLOSED)),
    "round": (bloc_round.PROCEDURE, RoundStage, frozenset({RoundStage.REPORTED})),
    "sitting": (
        PROCEDURE,
        SittingStage,
        frozenset({SittingStage.CONCLUDED, SittingStage.CANCELLED}),
    ),
    "decision": (
        decision.PROCEDURE,
        DecisionStage,
        frozenset({DecisionStage.ISSUED, DecisionStage.SENT_BACK, DecisionStage.LAPSED}),
    ),
    "assignment": (assignment.PROCEDURE, AssignmentStage, frozenset({AssignmentStage.REVOKED})),
    "certificate": (
        certificates.PROCEDURE,
        CertificateStage,
        frozenset({CertificateStage.UNBOUND}),
    ),
    "exemplar": (exemplar.PROCEDURE, ExemplarStage, frozenset({ExemplarStage.FORGOTTEN})),
    "movement": (movement.PROCEDURE, MovementStage, frozenset({MovementStage.REVIEWED})),
    "account": (OF_PEOPLE, PersonStage, frozenset({PersonStage.GONE})),
    "subscription": (
        subscription.PROCEDURE,
        SubscriptionStage,
        frozenset({SubscriptionStage.ENDED}),
    ),
    "fact": (
        fact_keeping.PROCEDURE,
        FactStanding,
        frozenset({FactStanding.STRUCK, FactStanding.ANNULLED}),
    ),
    "fact_year": (fact_keeping.YEARS, YearStanding, frozenset({YearStanding.CLOSED})),
    "record": (carrying.PROCEDURE, RecordStanding, frozenset({RecordStanding.JOINED})),
}
each_noun = pytest.mark.parametrize("noun", ENDS)


BY_ROUTE: dict[StrEnum, set[StrEnum]] = {
    NominationAct.RESUBMIT: {NominationStage.IN_BLOC, NominationStage.IN_APPRAISAL},
    NominationAct.PROPOSE: {NominationStage.IN_BLOC, NominationStage.AWAITING_UNIT_DECISION},
    NominationAct.REPORT: {NominationStage.IN_APPRAISAL},
    NominationAct.PASS_APPRAISAL: {NominationStage.AWAITING_COUNCIL},
    NominationAct.RECOMMEND: {NominationStage.AWAITING_DECISION},
    NominationAct.ANSWER_COMPLAINT: {NominationStage.AWAITING_FRESH_BALLOT},
}
"""Where an act may lead that the case's route, or what went wrong, sends on."""


def leads_to(row: Transition[Any, Any]) -> set[StrEnum]:
    """Where a row may lead; a resubmission goes back to whoever returned the case."""
    if row.to is not None:
        return {row.to}
    return BY_ROUTE.get(row.act, set())


def reachable(procedure: AnyProcedure, start: StrEnum) -> set[StrEnum]:
    seen: set[StrEnum] = {start}
    while True:
        more = {
            to
            for row in procedure.transitions
            if row.at & seen
            for to in leads_to(row)
            if to not in seen
        }
        if not more:
            return seen
        seen |= more


@each_noun
def test_from_every_stage_some_end_can_be_reached(noun):
    procedure, stages, ends = ENDS[noun]
    for stage in stages:
        assert reachable(procedure, stage) & ends, stage


@each_noun
def test_every_stage_can_be_reached_from_the_first(noun):
    procedure, stages, _ = ENDS[noun]
    assert reachable(procedure, next(iter(stages))) == set(stages)


AFTER_THE_END: dict[str, set[tuple[str, str]]] = {
    "account": {("readmit_person", "gone")},
    "record": {("part_records", "record_joined")},
    "movement": {("review_movement", "reviewed")},
    "round": {("open_ballot", "reported")},
    "decision": {("correct_entry", "issued")},
    "nomination": {
        ("propose", "withdrawn"),
        ("resubmit", "refused"),
        ("correct", "awarded"),
        ("cancel_award", "awarded"),
        *(("note_number", stage) for stage in ("awarded", "forwarded", "award_cancelled")),
        *(
            (act, stage.value)
            for act in ("complain", "answer_complaint")
            for stage in CLOSED - {NominationStage.WITHDRAWN, NominationStage.NOT_GRANTED}
        ),
        *(
            (act, stage.value)
            for act in ("record_higher_decision", "record_higher_refusal")
            for stage in ANSWERED_ABOVE
        ),
        *(
            (act, stage.value)
            for act in ("keep_dossier", "destroy_dossier", "take_back")
            for stage in CLOSED
        ),
    },
}
"""A withdrawn case may be proposed anew, and one refused for its papers sent again; a result may be
complained of, corrected, cancelled; a bloc votes afresh after a complaint; a dossier is kept longer or
destroyed, and the last act taken back; a higher level answers; who has left may come back; a
movement's review is put right."""


@each_noun
def test_an_end_is_an_end(noun):
    procedure, _, ends = ENDS[noun]
    after = {
        (row.act.value, stage.value)
        for row in procedure.transitions
        for stage in ends
        if stage in row.at
    }
    assert after == AFTER_THE_END.get(noun, set())


@each_noun
def test_an_act_has_one_line_for_one_stage_and_role(noun):
    procedure, _, _ = ENDS[noun]
    lines = [(row.act, *one) for row in procedure.transitions for one in product(row.at, row.roles)]
    assert len(set(lines)) == len(lines)


@each_noun
def test_every_tag_says_source_subject_and_act(noun):
    procedure, _, _ = ENDS[noun]
    tags = [tag for tag, _ in {(row.tag, row.act) for row in procedure.transitions}]
    assert len(set(tags)) == len(tags), "one tag stands for two acts"
    for tag in tags:
        parts = tag.split(":")
        assert len(parts) == 3
        assert all(part.replace("_", "").isalpha() for part in parts)
        assert tag == tag.lower()


def test_the_unit_can_leave_wherever_its_case_is_still_open():
    withdraw = next(
        row
        for row in nomination.PROCEDURE.transitions
        if row.act is nomination.NominationAct.WITHDRAW
    )
    over = CLOSED | {NominationStage.NEW, NominationStage.IN_RECOVERY}
    assert withdraw.at == set(NominationStage) - over
