"""Which addresses e-mails may be sent to."""

import pytest

from suyton.domain.email_preferences import EMAIL_ADDRESS_PATTERN


@pytest.mark.parametrize("good", ["lan@example.vn", "Nguyen.Lan+khen@so-y-te.backan.gov.vn"])
def test_an_address_that_every_server_takes(good):
    assert EMAIL_ADDRESS_PATTERN.fullmatch(good)


@pytest.mark.parametrize(
    "bad",
    [
        "nguyễn.lan@example.vn",  # needs SMTPUTF8
        "lan@bắckạn.vn",
        "lan(1)@example.vn",  # a comment: it would go to lan@example.vn
        "lan..n@example.vn",
        "lan@example..vn",
        "lan@example",
        "lan@-example.vn",
        f"{'l' * 65}@example.vn",
        f"lan@{'example.' * 32}vn",
    ],
)
def test_an_address_that_some_server_refuses(bad):
    assert not EMAIL_ADDRESS_PATTERN.fullmatch(bad)
