"""The real day of receipt decides whether a dossier is late."""

from dataclasses import replace
from datetime import timedelta

from suyton.domain.authority import Role
from suyton.domain.nomination.bodies import record_dossier_arrival
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import SetDayOfReceipt
from suyton.domain.rules.terms import CutOff
from tests.domain.cases import NOW, done, nomination, rulebook, someone


def test_a_dossier_is_in_time_on_its_last_day_and_late_on_the_next():
    rules = rulebook(*(replace(one, cut_off=CutOff(3, 31, 0, one.citation)) for one in rulebook().awards))
    case = record_dossier_arrival(nomination(NominationStage.IN_APPRAISAL), rules, NOW)
    last_day = case.lateness.last_day.date()
    request = SetDayOfReceipt(someone(Role.STANDING_OFFICER), last_day, "Sổ văn bản đến")
    in_time = done(case, request, rules)
    assert (in_time.state.lateness, in_time.state.outcome) == (None, "")
    assert in_time.entry.facts["day_of_receipt_before"] == NOW.date().isoformat()
    late = done(in_time.state, replace(request, received_on=last_day + timedelta(days=1)), rules).state
    assert (late.lateness.last_day.date(), late.outcome) == (last_day, "late")
