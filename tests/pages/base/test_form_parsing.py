"""Form input is parsed by Vietnamese conventions, and cross-site requests are refused."""

import io
from datetime import UTC, date, datetime
from decimal import Decimal

import pytest
from hypothesis import example, given
from hypothesis import strategies as st
from pydantic import TypeAdapter, ValidationError
from starlette.datastructures import FormData, UploadFile

from api.pages.base.form_parsing import Form, FormError, FormErrors, read_fields_collecting_errors, to_safe_local_path
from api.pages.base.receipt_cookie import receipt_from_cookie, receipt_to_cookie
from api.schemas.fields import Count, Day, Moment, Points, Text
from api.web.templating import serialize_file_reference_to_json
from suyton.domain.audit import Receipt
from suyton.domain.documents import DocumentReference


def build_form(**fields: str) -> Form:
    return Form(FormData(list(fields.items())))


@pytest.mark.parametrize(
    ("typed", "meant"), [("96,5", "96.5"), ("96.5", "96.5"), (" 100 ", "100"), ("0", "0"), ("97,25", "97.25")]
)
def test_a_score_may_have_a_comma_or_a_point(typed, meant):
    assert build_form(score=typed).parse_score_field("score") == Decimal(meant)


@pytest.mark.parametrize("typed", ["", "chín", "9,5,1", "96.5.2", "--1", "NaN", "Infinity", "1e999999"])  # "nine"
def test_an_invalid_score_is_reported(typed):
    with pytest.raises(FormError) as error:
        build_form(score=typed).parse_score_field("score")
    assert error.value.code == "score_unreadable"


def test_a_time_is_taken_as_vietnam_time():
    assert build_form(until="2024-01-05T17:00").parse_datetime("until") == datetime(2024, 1, 5, 10, 0, tzinfo=UTC)


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("31/12/2026 17:00", datetime(2026, 12, 31, 10, 0, tzinfo=UTC)),
        ("17:00 31/12/2026", datetime(2026, 12, 31, 10, 0, tzinfo=UTC)),
        ("17h00, 31-12-2026", datetime(2026, 12, 31, 10, 0, tzinfo=UTC)),
        ("31/12/2026", datetime(2026, 12, 31, 16, 59, tzinfo=UTC)),
        ("2026-12-31", datetime(2026, 12, 31, 16, 59, tzinfo=UTC)),
    ],
)
def test_a_time_is_accepted_in_common_formats_and_a_bare_day_means_its_end(typed, meant):
    assert build_form(until=typed).parse_datetime("until") == meant


def test_a_day_is_accepted_in_common_formats():
    for typed in ("5/1/2024", "05.01.2024", "2024-01-05"):
        assert build_form(on=typed).parse_date("on") == date(2024, 1, 5)
    with pytest.raises(FormError) as error:
        build_form(on="31/02/2024").parse_date("on")
    assert (error.value.code, error.value.field) == ("day_unreadable", "on")


def test_all_unreadable_fields_are_reported_at_once():
    typed = build_form(score="chín", until="mai", year="2024")  # "nine"
    readers = {
        "score": lambda: typed.parse_score_field("score"),
        "year": lambda: typed.parse_whole_number("year"),
        "until": lambda: typed.parse_datetime("until"),
    }
    with pytest.raises(FormErrors) as refused:
        read_fields_collecting_errors(readers)
    assert [error.field for error in refused.value.all_errors] == ["score", "until"]


@pytest.mark.parametrize("typed", ["", "mai", "2024-13-01T10:00", "9999-12-31T23:59", "0001-01-01T00:00"])
def test_an_invalid_time_is_reported(typed):
    with pytest.raises(FormError) as error:
        build_form(until=typed).parse_datetime("until")
    assert error.value.code == "time_unreadable"


def test_a_form_without_the_sessions_csrf_token_is_refused():
    build_form(csrf="abc").check_csrf("abc")
    for wrong in ("", "abd", "abcd"):
        with pytest.raises(FormError):
            build_form(csrf=wrong).check_csrf("abc")


def test_an_unprintable_character_is_refused_and_located():
    form = build_form(csrf="abc", reason="Chậm\0 một báo cáo\r\n\tvà hai")
    with pytest.raises(FormError) as error:
        form.check_text_limits()
    assert error.value.code == "text_unprintable"
    assert form.get_text("reason") == "Chậm� một báo cáo\r\n\tvà hai"
    assert form.get_all_values("reason") == ("Chậm� một báo cáo\r\n\tvà hai",)


@pytest.mark.parametrize("typed", ["", "2024.5", "9" * 16, "9" * 5_000])
def test_an_invalid_integer_is_reported(typed):
    with pytest.raises(FormError) as error:
        build_form(year=typed).parse_whole_number("year")
    assert error.value.code == "number_unreadable"


def test_a_form_without_a_key_is_refused():
    assert build_form(key="k").idempotency_key == "k"
    with pytest.raises(FormError):
        _ = build_form().idempotency_key


def test_uploads_are_read_with_their_kind_of_paper_and_empty_fields_are_left_out():
    chosen = UploadFile(io.BytesIO(b"x"), filename="tờ trình.pdf")
    empty = UploadFile(io.BytesIO(b""), filename="")
    fields = FormData([("paper:submission_letter", chosen), ("paper:other", empty)])
    assert Form(fields).uploads_with_paper_kind == (("submission_letter", chosen),)


def test_papers_saved_from_an_earlier_try_come_back_whole():
    paper = DocumentReference(
        sha256="ab" * 32, size=12, media_type="application/pdf", name="báo cáo “1”.pdf", kind="other"
    )
    assert build_form(kept=serialize_file_reference_to_json(paper)).previously_stored_files == (paper,)


def test_a_secret_is_never_shown_again():
    sent = build_form(act="sign", key="k", reason="Sai tên", secret="4711", password="x")
    assert list(sent.user_entered_values) == [("reason", "Sai tên")]


@pytest.mark.parametrize("forged", ["{}", "[]", "no json", '{"sha256": "x", "weight": 1}'])
def test_forged_papers_are_refused(forged):
    with pytest.raises(FormError):
        _ = build_form(kept=forged).previously_stored_files


@pytest.mark.parametrize(
    "wanted",
    [
        "https://elsewhere.test/",
        "//elsewhere.test",
        "//[",
        "/\\elsewhere.test",
        "/\t/elsewhere.test",
        "x",
        "/nominations?award_id=%00",
    ],
)
def test_signing_in_never_leads_to_another_site(wanted):
    assert to_safe_local_path(wanted) == "/"


def test_signing_in_leads_back_to_the_page_that_was_asked_for():
    assert to_safe_local_path("/rounds/2024.vhxh?x=1") == "/rounds/2024.vhxh?x=1"


def test_a_receipt_comes_back_from_its_cookie():
    receipt = Receipt(
        chain="round:r",
        sequence=7,
        key="k",
        tag="bloc:score:adopted",
        at=datetime.now(UTC),
        stage="adopted",
        hash="0a" * 32,
    )
    decoded = receipt_from_cookie(receipt_to_cookie(receipt))
    assert decoded is not None
    assert (decoded.tag, decoded.sequence, decoded.hash_prefix) == ("bloc:score:adopted", 7, "0a" * 6)
    assert decoded.chain == "round:r"


@given(st.text())
def test_a_forged_receipt_is_never_shown(said):
    assert receipt_from_cookie(said) is None


SENT = {
    "get_text": Text,
    "parse_datetime": Moment,
    "parse_date": Day,
    "parse_score_field": Points,
    "parse_whole_number": Count,
}
"""For each way to read a field, the kind of field that programs send."""


@pytest.mark.parametrize("reader", SENT)
@given(typed=st.text() | st.datetimes().map(datetime.isoformat) | st.decimals().map(str) | st.integers().map(str))
@example(typed="x" * 20_001)
@example(typed="9" * 12 + "," + "9" * 8)
def test_a_form_gives_nothing_that_api_clients_may_not_send(reader, typed):
    sent = build_form(csrf="abc", said=typed)
    try:
        sent.check_text_limits()
        value = getattr(sent, reader)("said")
    except FormError:
        return
    try:
        TypeAdapter(SENT[reader]).validate_python(value)
    except ValidationError as error:
        pytest.fail(f"the form accepts {typed!r}, but the API does not: {error}")
