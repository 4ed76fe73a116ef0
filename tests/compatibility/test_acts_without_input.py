"""A program that sends whatever `next_acts` lists must not do a new act by accident."""

from api.routes.act_route_generation import build_body_model
from suyton.domain.possible_acts import REQUESTS_BY_CASE
from suyton.domain.request import get_request_name
from suyton.services.queries.possible_steps import FIELDS_FROM_CASE

RELEASED_ACTS_WITHOUT_INPUT = {
    "nomination": {"pass_appraisal", "conclude_opinions", "resubmit", "invite_objections", "take_back"},
    "round": {"confirm_paper_count", "report_round", "take_back_round_act"},
    "sitting": {"open_item", "close_item", "confirm_paper_count", "take_back_sitting_act"},
    "decision": {"prepare", "hand_in_signed", "number", "annul_entry", "publish_decision", "take_back_draft"},
}
"""Add no optional act here. Give it a required field instead, such as a reason."""


def needs_input(request_class):
    model = build_body_model(request_class)
    fields = model.model_fields if model else {}
    return any(field.is_required() for name, field in fields.items() if name not in FIELDS_FROM_CASE)


def test_every_new_act_needs_a_field_that_the_case_does_not_supply():
    acts_without_input = {noun: set() for noun in RELEASED_ACTS_WITHOUT_INPUT}
    for request_classes in REQUESTS_BY_CASE.values():
        for request_class in request_classes:
            if "endpoint" in vars(request_class) and not needs_input(request_class):
                acts_without_input[request_class.procedure.case_type].add(get_request_name(request_class))
    acts_without_input["decision"].remove("clear_draft")  # not optional: it is the task of the only role that may do it
    assert acts_without_input == RELEASED_ACTS_WITHOUT_INPUT
