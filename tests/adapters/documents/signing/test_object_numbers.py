"""Every object number of a paper has an entry (ISO 32000-1, 7.5.4); other signing software relies on it.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from io import BytesIO

import pytest
from pypdf import PdfReader

from suyton.adapters.documents.signing.signer import PadesLevel
from tests.adapters.documents.signing.sealed_papers import sign_and_seal_at


def find_unused_numbers(pdf):
    reader = PdfReader(BytesIO(pdf))
    return set(range(1, reader.trailer["/Size"])) - reader.xref[0].keys() - reader.xref_objStm.keys()


@pytest.mark.parametrize("stage", ["paper", "signed", "numbered", "sealed"])
def test_no_stage_of_a_paper_skips_an_object_number(kit, stage):
    assert find_unused_numbers(getattr(kit, stage)) == set()


@pytest.mark.slow
def test_validation_data_and_archive_time_stamps_skip_no_object_number(kit):
    assert find_unused_numbers(sign_and_seal_at(kit, PadesLevel.ARCHIVE)) == set()
