"""Every term in which a pack or a page speaks of a ballot has its words in both languages."""

import pytest

from suyton.domain.ballot.published_count import Leak
from suyton.domain.rules.award_rules import PaperForm, Recusal
from suyton.wording import LANGUAGES, Wording

WORDING = Wording.load()


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize(("vocabulary", "terms"), [("paper_form", PaperForm), ("recusal", Recusal), ("leak", Leak)])
def test_every_term_has_its_words(language, vocabulary, terms):
    assert all(WORDING.has_message(language, f"{vocabulary}.{term.value}") for term in terms)
