"""A picture that was stored without a check gives a clear error, before a number is spent."""

from tests.adapters.documents.signing.desk import AT, CHAIRMAN, OFFICE, SECRET, refused
from tests.support.signature_pictures import BAD_PICTURES, GOOD_PICTURE


def test_a_stored_picture_that_cannot_be_drawn_is_named(own_desk):
    keys = own_desk.folder / "keys"
    for content, refusal in BAD_PICTURES:
        for name in ("chu-tich.png", "seal_bac-kan.png"):
            (keys / name).write_bytes(content)
        assert refused(lambda: own_desk.signer.ready(OFFICE, SECRET, AT)) == refusal
        assert refused(lambda: own_desk.signed_by(CHAIRMAN, own_desk.paper)) == refusal
    (keys / "chu-tich.png").write_bytes(GOOD_PICTURE)
    own_desk.check(own_desk.signed)
