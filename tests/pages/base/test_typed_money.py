"""Every field for an amount of money takes what the product prints, and refuses what is not clearly an amount."""

import re
from dataclasses import replace
from datetime import date

import pytest
from starlette.datastructures import FormData

from api.pages.base.act_parsing import parse_act_request
from api.pages.base.form_parsing import Form, FormError
from suyton.adapters.rules.province_rules import parse_own_rule
from suyton.domain.errors import DomainError
from suyton.domain.nomination.requests import RecordRecovery
from suyton.domain.request import REQUEST_CLASSES, map_input_field_types
from suyton.domain.roles_and_permissions import Actor
from suyton.domain.rules.award_rules import Citation
from suyton.domain.rules.province_rules import OwnRule, OwnRules
from suyton.domain.units.province_rule_requests import SetRule
from suyton.wording import Wording
from tests.adapters.rules.own_awards import CITIZEN
from tests.environments.province import load_rule_packs

USER = Actor("", "")
MONEY_MESSAGES = ("page.decisions.money", "summary.money")
PRINTED = [
    Wording.load().format_message(language, key, vnd=3_800_000) for language in ("vi", "en") for key in MONEY_MESSAGES
]
TYPED = ["3800000", "3.800.000", "3,800,000", "3 800 000", "3.800.000đ", "3.800.000 VNĐ", "3\u00a0800\u00a0000 ₫"]
UNCLEAR = ["3,8", "3.800.00", "3,800,000.00", "38.00.000", "3,8 triệu", "3800000 USD", "-3800000", "đồng"]


def read_recovery(text):
    fields = FormData({"artefact_returned": "yes", "money_returned_vnd": text, "reason": "Biên bản", "is_final": "no"})
    return parse_act_request(Form(fields), RecordRecovery, USER).money_returned_vnd


def read_base_wage(text):
    request = SetRule(USER, "money.base_wage", (text, "2027-07-01"), "Nghị định", is_checked=True)
    request.apply_to_own_rules(OwnRules())
    return parse_own_rule(request.province_rule).value.vnd


def read_prize(text):
    rules = OwnRules().with_award(replace(CITIZEN, prize_vnd=text))
    rulebook = load_rule_packs().proposed("", rules, date(2026, 12, 1)).packs()[-1]
    return rulebook.award(CITIZEN.id).prizes[0].vnd


READERS = [read_recovery, read_base_wage, read_prize]


@pytest.mark.parametrize("read", READERS)
def test_an_amount_is_read_as_it_is_printed_or_usually_typed(read):
    texts = [*PRINTED, *TYPED]
    assert {text: read(text) for text in texts} == dict.fromkeys(texts, 3_800_000)


@pytest.mark.parametrize("read", READERS)
def test_an_unclear_amount_is_refused(read):
    for text in UNCLEAR:
        with pytest.raises((FormError, DomainError)):
            read(text)


def test_a_stored_base_wage_keeps_its_amount_however_its_digits_are_grouped():
    rule = OwnRule("money.base_wage.2027-07-01", "", ("2.750000",), Citation("Nghị định", confirmed=True))
    assert parse_own_rule(rule).value.vnd == 2_750_000


def test_no_other_field_of_an_act_is_an_amount():
    """A new one needs the type `Money`, and a reader in this file."""
    names = {name for request_class in REQUEST_CLASSES.values() for name in map_input_field_types(request_class)}
    assert {name for name in names if re.search("vnd|money|amount", name)} == {"money_returned_vnd", "prize_vnd"}
