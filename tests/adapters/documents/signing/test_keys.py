"""Keys in files and on tokens: each error names its cause and never reveals a secret.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

import logging
import traceback
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from suyton.adapters.documents.signing.key_files import has_key
from suyton.adapters.documents.signing.keys import KeyRing
from suyton.domain.errors import DomainError, WrongSecret
from tests.adapters.documents.signing.kit import (
    CHAIRMAN,
    ON_TOKEN,
    SEAL_HOLDER,
    SECRET,
    SIGNED_AT,
    SigningKit,
    catch_refusal_code,
)
from tests.support.not_run import needs_softhsm
from tests.support.papers.pki import generate_key
from tests.support.papers.softhsm import PIN


def test_a_key_in_a_file_is_ready_and_names_its_certificate(kit):
    assert kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT) == kit.chairman.described
    assert kit.signer.ready(SEAL_HOLDER, SECRET, SIGNED_AT) == kit.office.described


def test_a_wrong_password_is_distinguished_from_a_missing_key(kit):
    assert catch_refusal_code(lambda: kit.signer.ready(CHAIRMAN, "sai", SIGNED_AT)) == "wrong_secret"
    assert catch_refusal_code(lambda: kit.signer.ready(CHAIRMAN, "", SIGNED_AT)) == "wrong_secret"
    assert catch_refusal_code(lambda: kit.signer.ready("ai-do", SECRET, SIGNED_AT)) == "key_missing"


@pytest.mark.parametrize("secret", ["a\0b", f"{SECRET}\0", "a\ud800"], ids=ascii)
def test_a_password_that_no_key_can_have_is_wrong(kit, secret):
    assert catch_refusal_code(lambda: kit.signer.ready(CHAIRMAN, secret, SIGNED_AT)) == "wrong_secret"


@pytest.mark.parametrize("holder", ["../keys/chu-tich", "", "chu-tich\n", "a/b", ".", "chu tich"])
def test_a_holder_never_leads_out_of_the_folder(kit, holder):
    assert catch_refusal_code(lambda: kit.signer.ready(holder, SECRET, SIGNED_AT)) == "key_missing"


def test_without_a_folder_there_is_no_key_and_no_picture():
    ring = KeyRing(None)
    assert not has_key(folder=None, holder=CHAIRMAN)
    assert ring.find_signature_image(CHAIRMAN) is None
    with pytest.raises(DomainError) as refusal, ring.unlock_key(CHAIRMAN, SECRET):
        pass
    assert refusal.value.code == "key_missing"


def test_a_file_may_lie_elsewhere(own_kit):
    keys = own_kit.folder / "keys"
    (keys / f"{CHAIRMAN}.p12").rename(own_kit.folder / "elsewhere.p12")
    (keys / f"{CHAIRMAN}.toml").write_text('file = "../elsewhere.p12"\n', encoding="utf-8")
    assert has_key(own_kit.folder / "keys", CHAIRMAN)
    assert own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT) == own_kit.chairman.described


@pytest.mark.parametrize("says", ["module = 1", "key = [", 'module = "m"\ntoken = "t"\n'])
def test_a_misconfigured_key_counts_as_missing(own_kit, says):
    (own_kit.folder / "keys" / f"{CHAIRMAN}.toml").write_text(says, encoding="utf-8")
    assert catch_refusal_code(lambda: own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "key_missing"


def test_a_certificate_out_of_its_time_signs_nothing(own_kit):
    from_ = datetime(2023, 1, 1, tzinfo=UTC)
    to = datetime(2023, 12, 31, tzinfo=UTC)
    own_kit.save_key(CHAIRMAN, own_kit.authority.issue("Cũ", "p256", from_, to))
    assert catch_refusal_code(lambda: own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "certificate_expired"
    assert catch_refusal_code(lambda: own_kit.sign_as(CHAIRMAN, own_kit.paper)) == "certificate_expired"
    early = datetime(2022, 12, 31, tzinfo=UTC)
    assert catch_refusal_code(lambda: own_kit.signer.ready(CHAIRMAN, SECRET, early)) == "certificate_expired"


def test_a_revoked_certificate_signs_nothing_once_the_list_is_here(own_kit):
    own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)
    own_kit.revoke(own_kit.chairman, datetime(2024, 1, 4, tzinfo=UTC))
    assert catch_refusal_code(lambda: own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "certificate_revoked"
    assert catch_refusal_code(lambda: own_kit.sign_as(CHAIRMAN, own_kit.paper)) == "certificate_revoked"


def test_an_untrusted_certificate_signs_nothing(own_kit, tmp_path):
    untrusted = SigningKit(tmp_path / "stranger")
    own_kit.save_key(CHAIRMAN, untrusted.chairman)
    assert catch_refusal_code(lambda: own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "certificate_untrusted"


@needs_softhsm
@pytest.mark.parametrize("on_token", ["p256", "rsa"], indirect=True)
def test_a_key_on_a_token_signs_as_one_in_a_file_does(kit, on_token):
    certificate = kit.signer.ready(on_token, PIN, SIGNED_AT)
    signed = kit.sign_as_any_holder(on_token, kit.paper, PIN)
    facts = kit.checker.check_added(kit.paper, signed, "Signature", (certificate.fingerprint,))
    assert facts.intact
    assert facts.valid
    assert facts.trusted


@needs_softhsm
@pytest.mark.parametrize("on_token", ["p256"], indirect=True)
def test_a_wrong_pin_and_a_token_pulled_out_are_told_apart(kit, tokens, on_token):
    assert catch_refusal_code(lambda: kit.signer.ready(on_token, "0000", SIGNED_AT)) == "wrong_secret"
    assert catch_refusal_code(lambda: kit.signer.ready(on_token, "", SIGNED_AT)) == "wrong_secret"
    kit.signer.ready(on_token, PIN, SIGNED_AT)
    tokens.pull_out()
    assert catch_refusal_code(lambda: kit.signer.ready(on_token, PIN, SIGNED_AT)) == "token_absent"
    tokens.put_back()
    kit.signer.ready(on_token, PIN, SIGNED_AT)


@needs_softhsm
@pytest.mark.parametrize("on_token", ["unplugged"], indirect=True)
def test_a_token_that_was_never_there_is_absent(kit, on_token):
    assert catch_refusal_code(lambda: kit.signer.ready(on_token, PIN, SIGNED_AT)) == "token_absent"


def test_a_module_that_is_not_there_is_an_absent_token(own_kit):
    key_file = own_kit.folder / "keys" / f"{ON_TOKEN}.toml"
    key_file.write_text('module = "/nowhere/p11.so"\ntoken = "t"\nkey = "k"\n', encoding="utf-8")
    assert catch_refusal_code(lambda: own_kit.signer.ready(ON_TOKEN, PIN, SIGNED_AT)) == "token_absent"


@needs_softhsm
@pytest.mark.parametrize("on_token", ["mixed-up"], indirect=True)
def test_a_key_with_the_wrong_certificate_is_found_before_a_number_is_given(kit, tokens, on_token):
    tokens.plug_in("mixed-up")
    mixed_up = replace(kit.authority.issue("Nhầm"), key=generate_key())
    tokens.put("mixed-up", mixed_up)
    assert catch_refusal_code(lambda: kit.signer.ready(on_token, PIN, SIGNED_AT)) == "key_missing"


def test_no_refusal_and_no_log_reveals_the_secret(kit, caplog):
    caplog.set_level(logging.DEBUG)
    secret = "bí-mật-này-không-ai-được-thấy"
    with pytest.raises(WrongSecret) as refusal:
        kit.signer.ready(CHAIRMAN, secret, SIGNED_AT)
    traceback_text = "".join(traceback.format_exception(refusal.value))
    assert secret not in traceback_text + str(refusal.value.facts) + caplog.text
    assert refusal.value.__cause__ is None


@pytest.mark.parametrize(("folder", "code"), [("keys", "store_away"), ("trust", "checker_busy")])
def test_a_folder_that_is_away_is_an_outage(own_kit, folder, code):
    (own_kit.folder / folder).rename(own_kit.folder / "away")
    assert catch_refusal_code(lambda: own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == code
