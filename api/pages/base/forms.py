"""Parsing of posted forms in Vietnamese formats, with form errors, reviews and receipts."""

import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, time
from decimal import Decimal
from enum import StrEnum
from hmac import compare_digest
from itertools import count, takewhile
from typing import Any, TypeVar
from urllib.parse import quote, unquote, urlsplit

from starlette.datastructures import FormData, UploadFile
from starlette.requests import Request

from api.schemas.fields import (
    MAX_TEXT_LENGTH,
    UNPRINTABLE,
    check_date_range,
    check_document_reference,
    check_time_range,
)
from api.web.auth.identity import language_of
from api.web.middleware.body_limit import MAX_ANONYMOUS_FIELDS, MOST_FIELDS, may_carry_files
from api.web.openapi import KEY_LENGTH
from api.web.templating import case_address
from suyton.domain.audit import Receipt, sum_of
from suyton.domain.ballot.ballot import BallotReceipt
from suyton.domain.ballot.published import CAST_TAG
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentReference
from suyton.domain.event import TO_UNDO
from suyton.domain.names import fix_all_caps, has_visible_text, tidy
from suyton.domain.sitting.state import SittingAct
from suyton.wording import Language

EnumT = TypeVar("EnumT", bound=StrEnum)

MOST_FILES = 1000
"""More than any form has file fields; size limits are in `api/web/middleware/body_limit.py`."""

PAPER_FIELD = "paper:"
"""A file field is named `paper:<kind>`; files stored by an earlier attempt come as `kept`."""
OWN_FIELDS = frozenset({"csrf", "act", "key", "kept", "review", "seen", "onward", "confirms"})
"""Control fields that the page adds to a form and the user does not fill in."""
SECRETS = frozenset({"secret", "password", "again"})
PASTED = "pasted"
"""The field for a table pasted from a spreadsheet, which has a higher length limit."""
CHOICE_FIELD = "choice:"
"""The prefix of a choice on a ballot paper; the nomination id follows it."""
VOTING = frozenset({"cast", SittingAct.GIVE_OPINION.value, SittingAct.RECORD_OPINION.value})
"""Forms that disclose how somebody votes, if only through a remark."""


MAX_DRAFT_CHARS = 200_000
"""The most characters in a saved form draft; the longest score sheet needs a tenth."""
MAX_STORED_URL_CHARS = 2000
"""The most characters in a stored URL; one with a hundred ticked cases is too long."""
DAY_ENDS = time(23, 59)


class FormError(Exception):
    """A validation error in a form; `code` names a message under `fault.` in the wording.

    `field` names the invalid field, if the error concerns one.
    """

    def __init__(self, code: str, field: str = "", /, **facts: str) -> None:
        self.code = code
        self.field = field
        self.facts = facts
        super().__init__(code)

    @property
    def faults(self) -> "tuple[FormError, ...]":
        return (self,)


class FormErrors(FormError):
    """Several validation errors, so that the user can fix all fields at once."""

    def __init__(self, faults: Sequence[FormError]) -> None:
        self._faults = tuple(faults)
        super().__init__(faults[0].code, faults[0].field, **faults[0].facts)

    @property
    def faults(self) -> tuple[FormError, ...]:
        return self._faults


def check_capitals(name: str, field: str = "", *, is_person: bool = False) -> None:
    """Raise `FormError`, suggesting the usual spelling, if a name is typed all in capitals."""
    better = fix_all_caps(name, is_person=is_person)
    if better != name:
        raise FormError("in_capitals", field, better=better)


def read_all(readers: Mapping[str, Callable[[], Any]]) -> dict[str, Any]:
    """Call each field's reader and return the values, or raise `FormErrors` with all errors."""
    read: dict[str, Any] = {}
    faults: list[FormError] = []
    for name, reader in readers.items():
        try:
            read[name] = reader()
        except FormError as error:
            faults += error.faults
    if faults:
        raise FormErrors(faults)
    return read


@dataclass(frozen=True)
class Form:
    """A posted form; `act` identifies which of the page's forms it is."""

    fields: FormData
    stored: list[DocumentReference] = field(default_factory=list)
    """The uploads stored so far; a browser cannot refill a file input."""
    language: Language = "vi"

    def check(self, csrf: str) -> None:
        """Raise `FormError` if the CSRF token is wrong or a text is too long or unprintable.

        The form then shows unprintable characters as “�”.
        """
        if not compare_digest(self.text("csrf").encode(), csrf.encode()):
            raise FormError("not_from_here")
        for name, value in self.fields.multi_items():
            text = value if isinstance(value, str) else ""
            if UNPRINTABLE.search(name + text):
                raise FormError("text_unprintable")
            if len(text) > (MAX_DRAFT_CHARS if name == PASTED else MAX_TEXT_LENGTH):
                raise FormError("text_too_long", name, most=str(MAX_TEXT_LENGTH))

    @property
    def asks_for_review(self) -> bool:
        """Whether the form was submitted to preview its act."""
        return self.text("review") == "first"

    @property
    def is_confirmation(self) -> bool:
        """Whether the form comes from a review page."""
        return bool(self.text("confirms"))

    def confirms(self, hashes: Iterable[str]) -> bool:
        """Return whether the preview that this form confirms, if any, showed all these steps.

        Fewer steps than were shown are fine: the form may have been sent before.
        """
        return not self.is_confirmation or set(hashes) <= set(self.many("confirms"))

    @property
    def act(self) -> str:
        return self.text("act")

    @property
    def key(self) -> str:
        """The form's idempotency key, so that submitting it twice does one act."""
        key = self.text("key")
        if not 0 < len(key) <= KEY_LENGTH:
            raise FormError("key_missing")
        return key

    def text(self, name: str) -> str:
        value = self.fields.get(name, "")
        return _mark_unprintable(value).strip() if isinstance(value, str) else ""

    def needed(self, name: str) -> str:
        """Return a required text, or raise `FormError` if it is blank."""
        if not has_visible_text(self.text(name)):
            raise FormError("missing", name)
        return self.text(name)

    def name(self, name: str, *, is_person: bool = False) -> str:
        """Return a required name, or raise `FormError` if it is blank or all in capitals."""
        check_capitals(self.needed(name), name, is_person=is_person)
        return self.text(name)

    def many(self, name: str) -> tuple[str, ...]:
        return tuple(_mark_unprintable(value) for value in self.fields.getlist(name) if isinstance(value, str))

    @property
    def typed(self) -> Iterator[tuple[str, str]]:
        """The (name, value) pairs of all text fields except secrets and control fields."""
        for name, value in self.fields.multi_items():
            if isinstance(value, str) and name not in OWN_FIELDS | SECRETS:
                yield name, _mark_unprintable(value)

    @property
    def is_secret(self) -> bool:
        """Whether the form holds a password, a PIN or a vote, and so must never be stored."""
        secret_fields = (name in SECRETS or name.startswith(CHOICE_FIELD) for name in self.fields)
        return self.act in VOTING or any(secret_fields)

    def starting(self, prefix: str) -> dict[str, str]:
        """Return the text fields whose name starts with `prefix`, keyed by the rest of the name."""
        return {name.removeprefix(prefix): self.text(name) for name in self.fields if name.startswith(prefix)}

    def time(self, name: str, alone: time = DAY_ENDS) -> datetime:
        """Parse a date and time in Vietnam time into UTC, or raise `FormError`.

        `alone` is the time for a date without one; the default, the end of the day, suits
        deadlines.
        """
        try:
            return check_time_range(parse_vietnam_datetime(self.text(name), alone)).astimezone(UTC)
        except ValueError:
            raise FormError("time_unreadable", name, given=self.text(name)) from None

    def one_of(self, name: str, choices: Iterable[EnumT]) -> EnumT:
        """Return the selected member of `choices`, or raise `FormError`."""
        chosen = find_choice(choices, self.text(name))
        if chosen is None:
            raise FormError("choice_unknown", name, given=self.text(name))
        return chosen

    def day(self, name: str) -> date:
        """Parse a date, or raise `FormError`."""
        try:
            return check_date_range(parse_vietnam_datetime(self.text(name)).date())
        except ValueError:
            raise FormError("day_unreadable", name, given=self.text(name)) from None

    def optional_day(self, name: str) -> date | None:
        return self.day(name) if self.text(name) else None

    def is_yes(self, name: str) -> bool:
        """Parse a yes/no choice, or raise `FormError` if neither was selected."""
        given = self.text(name)
        if given not in {"yes", "no"}:
            raise FormError("choice_unknown", name, given=given)
        return given == "yes"

    def optional_time(self, name: str) -> datetime | None:
        return self.time(name) if self.text(name) else None

    def score(self, name: str) -> Decimal:
        """Parse a score with a decimal comma or point, or raise `FormError`."""
        return parse_score(self.text(name), name)

    def figure(self, name: str) -> Decimal:
        """Parse a measurement such as `12,5` or `1.240`, or raise `FormError`.

        The thousands separator depends on the form's language.
        """
        given = self.text(name)
        apart, point = (".", ",") if self.language == "vi" else (",", ".")
        if re.fullmatch(rf"-?[1-9]\d{{0,2}}([{apart}]\d{{3}})+([{point}]\d+)?", given):
            given = given.replace(apart, "")
        try:
            return parse_score(given)
        except FormError:
            raise FormError("figure_unreadable", name, given=self.text(name)) from None

    def rows(self, name: str, first: str) -> Iterator[str]:
        """Yield the prefixes `name.0`, `name.1`, … of non-blank rows; each has a field `first`."""
        present = takewhile(lambda row: f"{row}.{first}" in self.fields, (f"{name}.{at}" for at in count()))
        return (row for row in present if any(self.starting(f"{row}.").values()))

    def whole(self, name: str) -> int:
        """Parse a whole number, such as a year or an amount, or raise `FormError`.

        A paper's number may be followed by its symbol, as in `3127/QĐ-UBND`.
        """
        given = self.text(name)
        found = re.fullmatch(r"(\d{1,15})(?:/[^\W\d].*)?", given)
        if found is None:
            raise FormError("number_unreadable", name, given=given)
        return int(found[1])

    def file(self, name: str) -> UploadFile | None:
        """Return the file uploaded in a field, if any."""
        chosen = self.fields.get(name)
        return chosen if isinstance(chosen, UploadFile) and chosen.filename else None

    def required_file(self, name: str) -> UploadFile:
        """Return the file uploaded in a field, or raise `FormError`."""
        chosen = self.file(name)
        if chosen is None:
            raise FormError("file_missing", name)
        return chosen

    @property
    def uploads(self) -> tuple[tuple[str, UploadFile], ...]:
        """The uploaded files, each with its kind of paper."""
        return tuple(
            (name.removeprefix(PAPER_FIELD), value)
            for name, value in self.fields.multi_items()
            if name.startswith(PAPER_FIELD) and isinstance(value, UploadFile) and value.filename
        )

    @property
    def kept(self) -> tuple[DocumentReference, ...]:
        """The files stored by an earlier attempt, so that they need not be uploaded again."""
        try:
            return tuple(_paper(value) for value in self.many("kept"))
        except (ValueError, TypeError, RecursionError):
            raise FormError("paper_unreadable") from None


async def read_posted_form(request: Request) -> Form:
    """Parse the posted form; files are accepted only on routes marked with `takes_files`.

    Raises `BodyRefused`, or `HTTPException` 400 if the body cannot be parsed.
    """
    most = MOST_FILES if may_carry_files(request.scope) else 0
    fields = MOST_FIELDS if hasattr(request.state, "actor") else MAX_ANONYMOUS_FIELDS
    sent = await request.form(max_files=most, max_fields=fields)
    return Form(sent, language=language_of(request))


def read_key_secret(form: Form, or_file: str = "") -> str:
    """Read the password or PIN of a key, or raise `FormError`.

    If the form has no such field and `or_file` is set, the error names that missing file instead.
    """
    if or_file and "secret" not in form.fields:
        raise FormError("file_missing", f"{PAPER_FIELD}{or_file}")
    if not form.fields.get("secret"):
        raise FormError("secret_missing", "secret")
    return read_form_password(form, "secret")


def read_form_password(form: Form, name: str) -> str:
    """Read a password without stripping its spaces, or raise `FormError` if it is empty."""
    given = form.fields.get(name)
    if not isinstance(given, str) or not given:
        raise FormError("missing", name)
    return given


_CLOCK = r"(?P<hour>\d{1,2})[:hg](?P<minute>\d{2})"
_DAY = r"(?P<day>\d{1,2})[/.-](?P<month>\d{1,2})[/.-](?P<year>\d{4})"
_TYPED = [re.compile(form) for form in (rf"{_DAY}(?:,? +{_CLOCK})?", rf"{_CLOCK},? +{_DAY}")]


def parse_vietnam_datetime(text: str, alone: time = time.min) -> datetime:
    """Parse `31/12/2026 17:00`, `17:00 31/12/2026`, `31/12/2026` or ISO text as Vietnam time.

    `alone` is the time for a date without one.

    Raises:
        ValueError: the format is unknown or the date does not exist.
    """
    found = next(filter(None, (form.fullmatch(text) for form in _TYPED)), None)
    if found is not None:
        text = "{year}-{month:0>2}-{day:0>2}".format(**found.groupdict())
        if found["hour"]:
            text += f"T{found['hour']:0>2}:{found['minute']}"
    parsed = datetime.fromisoformat(text)
    return datetime.combine(parsed, parsed.time() if "T" in text else alone, HANOI)


def parse_score(text: str, field: str = "") -> Decimal:
    """Parse `96,5` or `96.5` as a decimal, or raise `FormError`."""
    written = text.replace(" ", "").replace(",", ".")
    if not re.fullmatch(r"[+-]?(\d{1,12}(\.\d{0,8})?|\.\d{1,8})", written):
        raise FormError("score_unreadable", field, given=text)
    return Decimal(written)


def parse_criterion_points(text: str, criterion: str, field: str = "") -> Decimal:
    """Parse a criterion's points, or raise a `FormError` that names the criterion."""
    try:
        return parse_score(text)
    except FormError:
        raise FormError("points_unreadable", field, criterion=criterion, given=text) from None


def find_choice(choices: Iterable[EnumT], text: str | None) -> EnumT | None:
    """Return the member of `choices` that equals `text`, or None."""
    return next((one for one in choices if one == text), None)


def parse_count(text: str) -> int | None:
    """Parse a non-negative integer that the page put into a field or URL; None if invalid."""
    return int(text) if re.fullmatch(r"\d{1,9}", text, re.ASCII) else None


def parse_year(text: str) -> int:
    """Parse a year from 1000 to 2999; return 0 if invalid."""
    return int(text) if re.fullmatch(r"[12]\d{3}", text, re.ASCII) else 0


def _mark_unprintable(text: str) -> str:
    """Normalise a text and replace unprintable characters with “�”."""
    return UNPRINTABLE.sub("�", tidy(text))


def _paper(value: str) -> DocumentReference:
    return check_document_reference(DocumentReference(**json.loads(value)))


RECEIPT_COOKIE = "suyton_receipt"
RECEIPT_SECONDS = 60

AnyReceipt = Receipt | BallotReceipt


def receipt_chain(receipt: AnyReceipt) -> str:
    """Return the case (`noun:id`) that a receipt is for."""
    return receipt.chain if isinstance(receipt, Receipt) else f"ballot:{receipt.ballot_id}"


def receipt_case_url(receipt: AnyReceipt) -> str:
    """Return the URL of the case that a receipt is for."""
    return case_address(receipt_chain(receipt))


_FORM = re.compile(r"([a-z_:]{1,60})\.(\d{1,9})\.([0-9a-f]{12})\.([a-z]+:[\w.%-]{1,300})", re.ASCII)


@dataclass(frozen=True)
class ShownReceipt:
    """A receipt as the next page shows it: audit tag, sequence number, short hash and case."""

    tag: str
    sequence: int
    seal: str
    chain: str

    @property
    def undone_by(self) -> str:
        """The act that undoes this one while nobody else has acted on the case; empty if none."""
        return TO_UNDO.get(self.tag, "")


def receipt_to_cookie(receipt: AnyReceipt) -> str:
    tag = receipt.tag if isinstance(receipt, Receipt) else CAST_TAG
    noun, _, case = receipt_chain(receipt).partition(":")
    return f"{tag}.{receipt.sequence}.{receipt.hash[:12]}.{noun}:{quote(case, safe='')}"


def receipt_from_cookie(said: str) -> ShownReceipt | None:
    """Parse a receipt cookie; return None if it is empty or malformed."""
    found = _FORM.fullmatch(said)
    return found and ShownReceipt(found[1], int(found[2]), found[3], unquote(found[4]))


@dataclass(frozen=True)
class FieldError:
    """An error message, with the name of the form field that it concerns, if any."""

    sentence: str
    field: str = ""


@dataclass(frozen=True)
class Review:
    """A preview of an act's effects, shown before the act is recorded."""

    said: Sequence[tuple[str, str]] = ()
    """(label, value) pairs in the user's language."""
    page: str = "review.html"
    details: Any = None
    """Other data that the template shows or the act depends on."""

    @property
    def content_hash(self) -> str:
        # Ignore whitespace: a hidden field may return line breaks in another form.
        return sum_of([(name, value.split()) for name, value in self.said], self.details)


class ConfirmationNeeded(Exception):
    """Nothing was recorded: show the review, or without one the form as it was filled in."""

    def __init__(self, review: Review | None = None) -> None:
        self.review = review or Review()
        super().__init__()


@dataclass(frozen=True)
class Refusal:
    """A form that was not carried out and is shown again: refused, or awaiting confirmation."""

    sentence: str
    form: Form
    status: int
    key: str = ""
    """The idempotency key to reuse if the act may have succeeded; empty to get a new one."""
    papers: tuple[DocumentReference, ...] = ()
    """Files stored before the refusal; a browser cannot refill a file input."""
    faults: tuple[FieldError, ...] = ()
    """All errors, where `sentence` does not cover them."""
    review: Review | None = None
    """Set if there is no error and the user only has to confirm."""

    def typed(self, act: str, name: str, default: str) -> str:
        """Return the submitted value of a field if the form is `act`, otherwise `default`."""
        if self.form.act != act or name not in self.form.fields:
            return default
        return self.form.text(name)

    def chosen(self, act: str, name: str, default: tuple[str, ...]) -> tuple[str, ...]:
        """Return the ticked values of a field if the form is `act`, otherwise `default`."""
        return self.form.many(name) if self.form.act == act else default

    def wrong(self, act: str, name: str) -> str:
        """Return the error message for a field of the form `act`, or an empty string."""
        if self.form.act != act:
            return ""
        return next((one.sentence for one in self.faults if one.field == name), "")


def local_path(url: str) -> str:
    """Return the URL if it is a path on this site, otherwise `/`, to prevent open redirects."""
    try:
        parts = urlsplit(url)
    except ValueError:
        return "/"
    if parts.scheme or parts.netloc or not url.startswith("/") or "\\" in url:
        return "/"
    if UNPRINTABLE.search(unquote(url)):  # as a bookmark, it would break every page
        return "/"
    return "/" if url.startswith("//") else url
