"""Each field of a case declares who may see it, its value on past days, and its retention."""

from dataclasses import replace
from datetime import date

from suyton.adapters.persistence.tables.cases import NominationHistoryRow
from suyton.domain.audit import UNMET_CONDITIONS_FACT, Entry, SealedEntry
from suyton.domain.nomination import requests as of_nomination
from suyton.domain.nomination.field_annotations import Past, ReadBy, map_field_disclosures, reset_undisclosed_fields
from suyton.domain.nomination.history.as_of import rewind_nomination
from suyton.domain.nomination.incidents.holds import HoldCause, HoldConclusion
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.redaction import (
    redact_entry_for_other_units,
    redact_for_other_units,
    remove_hold_cause_from_entry,
)
from suyton.domain.nomination.state import Nomination, without_personal_data
from suyton.domain.roles_and_permissions import Role
from tests.domain.cases import AGENCY, DAY, NOW, apply_request, build_actor, build_document, build_nomination

STANDING_OFFICER = build_actor(Role.STANDING_OFFICER)
UNIT_OFFICER = build_actor(Role.UNIT_OFFICER)
DISCLOSURES = map_field_disclosures(Nomination)
CONSULT = of_nomination.Consult(STANDING_OFFICER, AGENCY, "Any case?", "Công an tỉnh")
OPEN_HOLD = of_nomination.OpenHold(STANDING_OFFICER, HoldCause.PRESS, "in the papers", "who said it")
REQUESTS_IN_ORDER = (
    CONSULT,
    of_nomination.ReturnForSupplement(STANDING_OFFICER, "a copy is missing"),
    of_nomination.AnswerConsultation(build_actor(Role.AGENCY_OFFICER), "c1", agrees=True, remark="no opinion"),
    of_nomination.Resubmit(UNIT_OFFICER, summary="", dossier=(build_document("copy"),), remark="here it is"),
    OPEN_HOLD,
    of_nomination.CloseHold(STANDING_OFFICER, "h1", HoldConclusion.NO_FAULT, "nothing found"),
    of_nomination.Refuse(STANDING_OFFICER, "not enough", RefusalGround.STANDARDS),
    of_nomination.KeepDossier(STANDING_OFFICER, date(2040, 1, 1), "a court asks for it"),
    of_nomination.KeepDossier(STANDING_OFFICER, date(2050, 1, 1), "it still does"),
)


def test_lists_store_the_history_of_the_fields_that_declare_it():
    versioned = {name for name, disclosure in DISCLOSURES.items() if disclosure.past is Past.IN_LISTS}
    assert versioned <= {column.key for column in NominationHistoryRow.__table__.columns}


def test_a_past_day_shows_the_case_as_it_was():
    steps = []
    case = build_nomination(NominationStage.IN_APPRAISAL)
    for day, request in enumerate(REQUESTS_IN_ORDER):
        steps.append(apply_request(case, request, at=NOW + day * DAY))
        case = steps[-1].state
    of_lists = [name for name, disclosure in DISCLOSURES.items() if disclosure.past is Past.IN_LISTS]
    for then in steps:
        now = replace(case, **{name: getattr(then.state, name) for name in of_lists})
        rewound = rewind_nomination(now, [step.entry for step in steps], then.entry.at)
        assert rewound == reset_undisclosed_fields(then.state, lambda field: field.past is Past.FORGOTTEN)


def test_the_bloc_reads_nothing_written_above_it_and_nothing_outlives_the_dossier():
    case = build_nomination(NominationStage.IN_APPRAISAL)
    for request in (CONSULT, OPEN_HOLD):
        case = apply_request(case, request).state
    case = replace(case, subject_name="Somebody", summary="Did well")
    read = redact_for_other_units(case)
    left = without_personal_data(case, NOW)
    assert (read.holds, read.consultations, read.reason, read.outcome) == ((), (), "", "")
    assert read.subject_name == "Somebody"
    assert (left.holds, left.subject_name, left.summary, left.outcome) == ((), "", "", "held")
    assert all(DISCLOSURES[name].read_by is ReadBy.UNIT for name in ("holds", "complaint", "recovery"))


def test_the_history_hides_an_allowances_reason_from_rivals_and_the_award_check_from_the_unit():
    facts = {"allowance_reason": "Đơn vị lớn", UNMET_CONDITIONS_FACT: "[{}]"}
    entry = Entry(
        chain="nomination:n",
        key="k",
        tag="unit:nomination:proposed",
        at=NOW,
        account_id="a",
        account_name="An",
        role="unit_officer",
        scope_id="u",
        stage_from="new",
        stage_to="in_bloc",
    )
    sealed = SealedEntry(sequence=1, previous_hash="0", hash="1", entry=replace(entry, facts=facts))
    assert "allowance_reason" not in redact_entry_for_other_units(sealed).entry.facts
    assert remove_hold_cause_from_entry(sealed).entry.facts == {"allowance_reason": "Đơn vị lớn"}  # a large unit
