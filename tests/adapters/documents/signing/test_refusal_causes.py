"""A refused file is called malformed or altered according to what is wrong with it, and the log says more.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

import re

import pytest

from tests.adapters.documents.signing.kit import catch_refusal_code


def with_too_small_a_size(pdf):
    """Allocate more objects than the trailer admits, as LibreOffice 7.4 can."""
    *_, last = re.finditer(rb"/Size (\d+)", pdf)
    return pdf[: last.start(1)] + b"1".ljust(len(last[1])) + pdf[last.end(1) :]


def with_an_unknown_kind_of_signature(pdf):
    return pdf.replace(b"/ETSI.CAdES.detached", b"/ETSI.CAdES.unheardo")


@pytest.mark.parametrize(
    ("damage", "code", "logged"),
    [
        (with_too_small_a_size, "document_malformed", "Xref table size mismatch"),
        (with_an_unknown_kind_of_signature, "document_malformed", "SubFilter"),
        (lambda pdf: pdf[:-2000], "document_malformed", "EOF marker not found"),
        (lambda pdf: pdf + b"x" * 2000, "document_altered", "bytes_after_signature"),
        (lambda pdf: pdf.replace(b"/MediaBox", b"/MediaBoX", 1), "document_altered", "other_original"),
    ],
)
def test_a_refusal_names_and_logs_its_cause(kit, caplog, damage, code, logged):
    assert catch_refusal_code(lambda: kit.check(damage(kit.signed))) == code
    (record,) = (log_record for log_record in caplog.records if log_record.name == "suyton.signing")
    assert (record.levelname, record.getMessage()) == ("WARNING", f"signed_file.refused {code}")
    assert logged in record.cause


def test_a_refusal_for_the_certificate_is_logged_without_its_holder(kit, caplog):
    assert catch_refusal_code(lambda: kit.check(kit.signed, by=kit.office)) == "wrong_certificate"
    assert caplog.messages == ["signed_file.refused wrong_certificate"]
