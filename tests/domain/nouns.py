"""Everything that has a procedure: its acts, its stages, and where each role counts for a sample."""

from enum import StrEnum
from typing import Any, NamedTuple

from suyton.domain import subscription
from suyton.domain.authority import Role
from suyton.domain.decision import assignment, certificates, decision
from suyton.domain.decision.assignment import AssignmentAct, AssignmentStage
from suyton.domain.decision.certificates import CertificateAct, CertificateStage
from suyton.domain.decision.decision import DecisionAct, DecisionStage
from suyton.domain.exemplar import exemplar
from suyton.domain.exemplar.exemplar import ExemplarAct, ExemplarStage
from suyton.domain.movement import movement
from suyton.domain.movement.movement import MovementAct, MovementStage
from suyton.domain.nomination import nomination
from suyton.domain.nomination import procedure as nomination_procedure
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.person import PROCEDURE as OF_PEOPLE
from suyton.domain.person import PersonAct, PersonStage
from suyton.domain.procedure import Procedure, Scopes
from suyton.domain.record import carrying
from suyton.domain.record import keeping as fact_keeping
from suyton.domain.record.carrying import RecordAct, RecordStanding
from suyton.domain.record.keeping import FactAct, FactStanding, YearAct, YearStanding
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import RoundAct, RoundStage
from suyton.domain.sitting.state import PROCEDURE, SittingAct, SittingStage, scopes
from suyton.domain.subscription import SubscriptionAct, SubscriptionStage
from suyton.domain.units import blocs, centre
from suyton.domain.units import changes as unit_changes
from suyton.domain.units.blocs import BlocAct, BlocYearStage
from suyton.domain.units.centre import CentreAct, CentreStage
from suyton.domain.units.changes import UnitAct, UnitStage
from tests.domain import cases
from tests.domain.cases import SCOPE_OF, UNIT


class Noun(NamedTuple):
    procedure: Procedure[Any, Any]
    acts: type[StrEnum]
    stages: type[StrEnum]
    scopes: Scopes


AT_NOMINATION = nomination.scopes(cases.nomination(), cases.AGENCY)
AT_ROUND = bloc_round.scopes(cases.bloc_round(), UNIT)
AT_DECISION = decision.scopes(cases.decision())
AT_ASSIGNMENT = assignment.scopes(cases.assignment(), "so-noi-vu")
AT_CERTIFICATE = certificates.scopes(cases.bound_certificate())
AT_RECORD = fact_keeping.scopes(cases.subject())
ADMINISTRATION = {Role.ADMINISTRATOR: cases.PROVINCE}
KEEPERS = unit_changes.scopes(cases.BODY, cases.PROVINCE)
BODY_AND_UNIT = {Role.STANDING_OFFICER: cases.BODY, Role.UNIT_OFFICER: UNIT}

NOUNS = {
    "nomination": Noun(nomination_procedure.PROCEDURE, NominationAct, NominationStage, AT_NOMINATION),
    "round": Noun(bloc_round.PROCEDURE, RoundAct, RoundStage, AT_ROUND),
    "sitting": Noun(PROCEDURE, SittingAct, SittingStage, scopes(cases.sitting())),
    "decision": Noun(decision.PROCEDURE, DecisionAct, DecisionStage, AT_DECISION),
    "assignment": Noun(assignment.PROCEDURE, AssignmentAct, AssignmentStage, AT_ASSIGNMENT),
    "certificate": Noun(certificates.PROCEDURE, CertificateAct, CertificateStage, AT_CERTIFICATE),
    "subscription": Noun(subscription.PROCEDURE, SubscriptionAct, SubscriptionStage, ADMINISTRATION),
    "province": Noun(centre.PROCEDURE, CentreAct, CentreStage, centre.scopes(cases.PROVINCE)),
    "account": Noun(OF_PEOPLE, PersonAct, PersonStage, SCOPE_OF),
    "fact": Noun(fact_keeping.PROCEDURE, FactAct, FactStanding, AT_RECORD),
    "fact_year": Noun(fact_keeping.YEARS, YearAct, YearStanding, AT_RECORD),
    "record": Noun(carrying.PROCEDURE, RecordAct, RecordStanding, AT_RECORD),
    "unit": Noun(unit_changes.PROCEDURE, UnitAct, UnitStage, KEEPERS),
    "bloc": Noun(blocs.PROCEDURE, BlocAct, BlocYearStage, KEEPERS),
    "exemplar": Noun(exemplar.PROCEDURE, ExemplarAct, ExemplarStage, BODY_AND_UNIT),
    "movement": Noun(movement.PROCEDURE, MovementAct, MovementStage, BODY_AND_UNIT),
}
