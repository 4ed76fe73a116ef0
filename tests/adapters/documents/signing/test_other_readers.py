"""Poppler's pdfsig and pyHanko agree with our check on every kind of signed file.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

import asyncio
from io import BytesIO

import pytest
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.validation import async_validate_pdf_signature

from suyton.adapters.documents.signing.allowed_additions import POLICY
from suyton.adapters.documents.signing.signer import PadesLevel
from suyton.ports.documents import SEAL, SIGNATURE
from tests.adapters.documents.signing.kit import (
    SIGNED_AT,
)
from tests.adapters.documents.signing.sealed_papers import GOOD, run_pdfsig, sign_and_seal_at
from tests.support.not_run import needs_pdfsig, needs_softhsm
from tests.support.papers.softhsm import PIN


@needs_pdfsig
@pytest.mark.parametrize("level", list(PadesLevel))
def test_all_readers_agree_at_every_level(kit, level, tmp_path):
    sealed = sign_and_seal_at(kit, level)
    ours = kit.checker.examine(sealed)
    assert [(signature.fault, signature.level) for signature in ours.signatures] == [("", level.upper())] * 2
    # An archive's proofs of time are in fields of their own, and beyond pdfsig.
    poppler = run_pdfsig(sealed, tmp_path)
    assert (poppler[SIGNATURE], poppler[SEAL]) == (GOOD, GOOD)
    for signature in PdfFileReader(BytesIO(sealed)).embedded_regular_signatures:
        context = kit.trust.load_snapshot().build_path_context(SIGNED_AT, signature.other_embedded_certs)
        status = asyncio.run(
            async_validate_pdf_signature(
                signature, context, diff_policy=POLICY if level is PadesLevel.ARCHIVE else None
            )
        )
        assert status.bottom_line


@needs_pdfsig
@needs_softhsm
@pytest.mark.parametrize("on_token", ["p256", "rsa"], indirect=True)
def test_all_readers_agree_on_a_key_on_a_token(kit, tokens, on_token, tmp_path):
    signed = kit.sign_as_any_holder(str(on_token), kit.paper, PIN)
    assert run_pdfsig(signed, tmp_path) == {SIGNATURE: GOOD}
    assert [signature.fault for signature in kit.checker.examine(signed).signatures] == [""]


@needs_pdfsig
def test_all_readers_agree_on_an_altered_file(kit, tmp_path):
    altered = kit.sealed.replace(b"/MediaBox", b"/MediaBoX", 1)
    assert GOOD not in run_pdfsig(altered, tmp_path).values()
    assert not any(signature.intact for signature in kit.checker.examine(altered).signatures)
