"""Poppler as the outside software. Unlike iText, it reuses any object number that a paper leaves unused.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from datetime import UTC, datetime
from unittest.mock import patch

import pytest

from suyton.adapters.documents.signing.incremental_update import Revision
from suyton.ports.documents import SEAL, SIGNATURE
from tests.adapters.documents.signing.kit import (
    CHAIRMAN,
    DATE_LINE,
    FIELDS,
    NUMBER_GIVEN,
    SEAL_HOLDER,
    catch_refusal_code,
    render_decision,
)
from tests.support.not_run import needs_poppler
from tests.support.papers.poppler import sign_with_poppler

pytestmark = needs_poppler


@pytest.mark.parametrize("by_poppler", [SIGNATURE, SEAL])
def test_poppler_and_a_key_in_the_service_sign_one_paper(kit, by_poppler):
    def hand_in(pdf, field, holder, key):
        signed = sign_with_poppler(pdf, key) if field == by_poppler else kit.sign_as(holder, pdf, datetime.now(UTC))
        kit.checker.check_added(pdf, signed, field, (key.fingerprint,))
        return signed

    numbered = FIELDS.fill_number_and_date(
        hand_in(kit.paper, SIGNATURE, CHAIRMAN, kit.chairman), NUMBER_GIVEN, DATE_LINE
    )
    examination = kit.checker.examine(hand_in(numbered, SEAL, SEAL_HOLDER, kit.office))
    assert (examination.whole, [signature.fault for signature in examination.signatures]) == (True, ["", ""])


def test_filling_the_gap_in_a_paper_of_a_released_version_is_not_called_an_alteration(kit):
    with patch("suyton.adapters.documents.signing.number_fields.Revision", SkippingRevision):
        paper = FIELDS.add_empty_fields(render_decision())
    signed = sign_with_poppler(paper, kit.chairman)
    assert catch_refusal_code(lambda: kit.checker.check_added(paper, signed, SIGNATURE, ())) == "document_malformed"


class SkippingRevision(Revision):
    def __init__(self, pdf):
        super().__init__(pdf)
        self._lastobj_id = self.prev.trailer["/Size"]
