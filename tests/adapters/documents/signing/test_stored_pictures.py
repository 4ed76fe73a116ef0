"""A picture that was stored without a check gives a clear error, before a number is spent.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

import pytest

from tests.adapters.documents.signing.kit import CHAIRMAN, SEAL_HOLDER, SECRET, SIGNED_AT, catch_refusal_code
from tests.support.papers.signature_pictures import BAD_PICTURES, GOOD_PICTURE


@pytest.mark.slow
def test_a_stored_picture_that_cannot_be_rendered_is_named(own_kit):
    keys = own_kit.folder / "keys"
    for content, refusal in BAD_PICTURES:
        for name in ("chu-tich.png", "seal_bac-kan.png"):
            (keys / name).write_bytes(content)
        assert catch_refusal_code(lambda: own_kit.signer.ready(SEAL_HOLDER, SECRET, SIGNED_AT)) == refusal
        assert catch_refusal_code(lambda: own_kit.sign_as(CHAIRMAN, own_kit.paper)) == refusal
    (keys / "chu-tich.png").write_bytes(GOOD_PICTURE)
    own_kit.check(own_kit.signed)
