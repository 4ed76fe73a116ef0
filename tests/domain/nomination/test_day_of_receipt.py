"""The real day of receipt decides whether a dossier is late, and when its appraisal is due."""

from dataclasses import replace
from datetime import timedelta

from suyton.domain.nomination.acts_from_other_cases import record_dossier_arrival
from suyton.domain.nomination.incidents.holds import HoldCause, HoldConclusion
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.receipt_date import Beginning, read_original_rules_and_arrival, with_rulebook
from suyton.domain.nomination.requests import CloseHold, OpenHold, SetDayOfReceipt
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import CommendationKind, CutOff, SubjectKind
from tests.domain.cases import DAY, NOW, apply_request, build_actor, build_nomination, build_rulebook
from tests.environments.province import load_rule_packs
from tests.factories.blanks import MERIT, pack_of


def test_a_dossier_is_in_time_on_its_last_day_and_late_on_the_next():
    rules = build_rulebook(
        *(
            replace(award, cut_off=CutOff(month=3, day=31, years_later=0, citation=award.citation))
            for award in build_rulebook().awards
        )
    )
    case = record_dossier_arrival(build_nomination(NominationStage.IN_APPRAISAL), rules, NOW)
    last_day = case.lateness.last_day.date()
    request = SetDayOfReceipt(build_actor(Role.STANDING_OFFICER), last_day, "Sổ văn bản đến")
    in_time = apply_request(case, request, rules)
    assert (in_time.state.lateness, in_time.state.outcome) == (None, "")
    assert in_time.entry.facts["day_of_receipt_before"] == NOW.date().isoformat()
    late = apply_request(in_time.state, replace(request, received_on=last_day + timedelta(days=1)), rules).state
    assert (late.lateness.last_day.date(), late.outcome) == (last_day, "late")


def test_a_deadline_that_is_counted_from_the_day_of_receipt_keeps_its_pauses():
    office = build_actor(Role.STANDING_OFFICER)
    rules = build_rulebook()
    arrived = replace(build_nomination(NominationStage.IN_APPRAISAL), stage_since=NOW)
    day = NOW.date() - timedelta(days=7)
    beginning = Beginning(arrived.pack_id, arrived.pack_sha256, ground_id="", arrived_at=NOW)
    receiving = SetDayOfReceipt(office, day, "Sổ văn bản đến", beginning=beginning)
    holding = OpenHold(office, HoldCause.INSPECTION, "Thanh tra")
    closing = CloseHold(office, "h1", HoldConclusion.NO_FAULT, "Xong")
    in_order = apply_request(apply_request(arrived, receiving).state, holding, at=NOW + DAY).state
    held = apply_request(arrived, holding, at=NOW + DAY).state
    assert apply_request(held, receiving, at=NOW + 2 * DAY).state.clock == in_order.clock != held.clock
    resumed = apply_request(held, closing, rules, NOW + 14 * DAY).state
    assert (
        apply_request(resumed, receiving, at=NOW + 15 * DAY).state.due_at
        == apply_request(in_order, closing, at=NOW + 14 * DAY).state.due_at
    )


def test_a_ground_that_the_other_rules_lack_comes_back_with_the_old_day():
    rules = load_rule_packs().packs()[-1]
    bare = replace(rules, pack_id="bare", pack_sha256="1" * 64, awards=(replace(rules.award(MERIT), grounds=()),))
    sudden = {"award_id": MERIT, "kind": CommendationKind.SUDDEN, "ground_id": "collective_sudden"}
    case = replace(build_nomination(NominationStage.IN_APPRAISAL), **sudden, **pack_of(rules))
    request = SetDayOfReceipt(build_actor(Role.STANDING_OFFICER), NOW.date(), "Sổ văn bản đến", bare)
    moved = apply_request(case, request, rules)
    back = replace(request, rules=rules, beginning=read_original_rules_and_arrival(moved.state, [moved.entry]))
    assert (moved.state.ground_id, apply_request(moved.state, back, bare).state.ground_id) == ("", "collective_sudden")


def test_other_rules_keep_the_school_year_that_the_proposer_chose():
    rules = load_rule_packs().packs()[-1]
    other_rules = replace(rules, pack_id="other", pack_sha256="1" * 64, school_year_units=())
    teacher = {"subject_kind": SubjectKind.INDIVIDUAL, "subject_id": "co-giao", "award_id": MERIT}
    case = replace(build_nomination(NominationStage.IN_APPRAISAL), **teacher, is_school_year=True)

    assert with_rulebook(replace(case, stated_school_year=True), other_rules, "").is_school_year
    assert not with_rulebook(case, other_rules, "").is_school_year
