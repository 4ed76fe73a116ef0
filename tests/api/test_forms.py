"""A program's form is read as it was meant, or refused.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

import pytest

from suyton.adapters.persistence.accounts.directory import Account
from tests.api.callers import API, MERIT, make_unique_key, read_problem

URL_ENCODED = {"Content-Type": "application/x-www-form-urlencoded"}


async def test_a_vietnamese_password_needs_no_escaping(client_without_temporal, sqlite_database):
    password = "con mèo ngủ trên mái nhà"
    sqlite_database.credentials.change_password(Account("so-y-te", "so-y-te", "Sở Y tế"), password, "")
    body = f"login=so-y-te&password={password}"
    answer = await client_without_temporal.post(f"{API}/tokens", content=body.encode(), headers=URL_ENCODED)
    assert answer.status_code == 201


@pytest.mark.parametrize("password", [b"m\xe8o", b"m%E8o"])
async def test_a_password_in_another_encoding_is_not_called_wrong(client_without_temporal, password):
    body = b"login=so-y-te&password=" + password
    answer = await client_without_temporal.post(f"{API}/tokens", content=body, headers=URL_ENCODED)
    assert read_problem(answer) == (422, "request_invalid")
    assert "UTF-8" in answer.json()["detail"]


@pytest.mark.parametrize(
    ("parts", "told"),
    [
        ([("achievement", (None, b"C\xfd\xecu h\xf4\xf2"))], "“achievement” is not UTF-8"),
        ([("award_id", (None, "advanced_worker"))], "“award_id” takes one value"),
        ([("summary", ("summary.txt", b"text"))], "takes text"),
        ([("year", (None, "26"))], "four digits"),
        ([("other", ("a.txt", b"text"))] * 101, "more than 100 files"),
    ],
)
async def test_a_proposal_sent_as_a_form_is_refused_for_its_real_fault(unit, parts, told):
    sent = [("award_id", (None, MERIT)), ("kind", (None, "sudden")), *parts]
    headers = unit.headers | {"Idempotency-Key": make_unique_key(), "Accept-Language": "en"}
    answer = await unit.client.post(f"{API}/nominations", files=sent, headers=headers)
    assert read_problem(answer) == (422, "request_invalid")
    assert told in answer.text


async def test_a_file_input_that_a_browser_leaves_empty_is_left_out(unit):
    parts = {
        'name="award_id"': MERIT,
        'name="kind"': "sudden",
        'name="achievement"': "Cứu hộ",
        'name="other"; filename=""': "",
    }
    body = "".join(f"--x\r\nContent-Disposition: form-data; {head}\r\n\r\n{text}\r\n" for head, text in parts.items())
    headers = unit.headers | {"Idempotency-Key": make_unique_key(), "Content-Type": "multipart/form-data; boundary=x"}
    answer = await unit.client.post(f"{API}/nominations", content=f"{body}--x--\r\n", headers=headers)
    assert read_problem(answer) == (422, "dossier_incomplete")


@pytest.mark.parametrize("path", ["/tokens", "/nominations", "/rounds", "/nominations/any/withdrawal"])
@pytest.mark.parametrize(
    "content_type", [URL_ENCODED, {"Content-Type": "text/plain"}, {}], ids=["curl", "fetch", "no header"]
)
async def test_json_without_its_content_type_is_told_so(unit, path, content_type):
    headers = unit.headers | content_type | {"Idempotency-Key": make_unique_key()}
    answer = await unit.client.post(API + path, content='{"login": "so-y-te", "password": "hush=1"}\n', headers=headers)
    assert read_problem(answer) == (422, "request_invalid")
    assert "Content-Type: application/json" in answer.json()["detail"]
    assert "hush" not in answer.text


async def test_the_sign_in_that_takes_only_a_form_does_not_ask_for_json(client_without_temporal):
    answer = await client_without_temporal.post(f"{API}/tokens/oauth2", content="{}", headers=URL_ENCODED)
    assert read_problem(answer) == (422, "request_invalid")
    assert "JSON" not in answer.json()["detail"]
