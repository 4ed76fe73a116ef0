"""Codes in the audit log are displayed as text."""

from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any

import pytest

from api.pages.base.formatting import PageFormatter
from suyton.domain.nomination.incidents.consultations import AgencyAnswer
from suyton.domain.nomination.incidents.holds import HoldCause, HoldConclusion
from suyton.domain.nomination.outcomes.codes import CancellationGround, Outcome, RefusalGround
from suyton.wording import LANGUAGES, Wording

CODES = (
    *(("cause", cause) for cause in HoldCause),
    *(("conclusion", conclusion) for conclusion in HoldConclusion),
    *(("ground", ground) for ground in (*RefusalGround, *CancellationGround)),
    *(("answer", answer) for answer in AgencyAnswer),
    *(("outcome", outcome) for outcome in Outcome),
)


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize(("name", "code"), CODES)
def test_a_code_in_the_audit_log_is_displayed_in_words(name, code, language):
    words: Any = PageFormatter()
    words.container = SimpleNamespace(wording=Wording.load())
    words.language = language
    words.now = datetime.now(UTC)
    words.name_lookup = SimpleNamespace(names_by_account_id={}, get_unit_name=str, get_role_scope_name=str)
    assert words.format_audit_fact_value(name, code.value) != code.value


def test_a_login_is_not_replaced_by_the_name_of_its_account():
    words: Any = PageFormatter()
    words.container = SimpleNamespace(wording=Wording.load())
    words.language = "vi"
    words.name_lookup = SimpleNamespace(
        names_by_account_id={"le.van.an": "Lê Văn An"}, get_unit_name=str, get_role_scope_name=str
    )
    assert words.format_audit_fact_value("login", "le.van.an") == "le.van.an"


@pytest.mark.parametrize(("language", "label"), [("en", "Until"), ("vi", "Thời hạn đến")])
def test_the_label_of_a_deadline_does_not_claim_an_extension(language, label):
    assert Wording.load().get_label(language, "fact", "until") == label


def test_a_counted_vote_says_which_number_is_the_votes_needed():
    words: Any = PageFormatter()
    words.container = SimpleNamespace(wording=Wording.load())
    words.language = "en"
    words.name_lookup = SimpleNamespace(get_unit_name=str, get_role_scope_name=str)
    assert words.format_audit_fact_value("n-1", "14/12 carried") == "14 in favour, 12 needed: Chosen"
