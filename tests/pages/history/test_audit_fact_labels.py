"""Codes in the audit log are displayed as text."""

from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any

import pytest

from api.pages.base.formatting import PageFormatter
from suyton.domain.nomination.incidents import (
    AgencyAnswer,
    CancellationGround,
    HoldCause,
    HoldConclusion,
    Outcome,
    RefusalGround,
)
from suyton.wording import LANGUAGES, Wording

CODES = (
    *(("cause", one) for one in HoldCause),
    *(("conclusion", one) for one in HoldConclusion),
    *(("ground", one) for one in (*RefusalGround, *CancellationGround)),
    *(("answer", one) for one in AgencyAnswer),
    *(("outcome", one) for one in Outcome),
)


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize(("name", "code"), CODES)
def test_a_code_in_the_audit_log_is_displayed_in_words(name, code, language):
    words: Any = PageFormatter()
    words.container = SimpleNamespace(wording=Wording.load())
    words.language, words.now = language, datetime.now(UTC)
    words.name_lookup = SimpleNamespace(names_by_account_id={}, get_unit_name=str)
    assert words.format_audit_fact_value(name, code.value) != code.value
