"""What the book keeps as a code is read in words."""

from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any

import pytest

from api.pages.base.formatting import Words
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
def test_a_code_in_the_book_is_said_in_words(name, code, language):
    words: Any = Words()
    words.container = SimpleNamespace(wording=Wording.load())
    words.language, words.now = language, datetime.now(UTC)
    words.names = SimpleNamespace(people={}, unit=str)
    assert words.fact_value(name, code.value) != code.value
