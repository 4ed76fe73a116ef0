"""What a person typed into a form, read with Vietnamese habits, and why a form came back."""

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

from api.identity import language_of
from api.limits import FIELDS_OF_A_STRANGER, MOST_FIELDS, may_carry_files
from api.openapi import KEY_LENGTH
from api.rendering import case_address
from api.schemas.fields import (
    LETTERS_OF_A_TEXT,
    UNPRINTABLE,
    on_record,
    sound,
    within_reach,
)
from suyton.domain.audit import Receipt, sum_of
from suyton.domain.ballot.ballot import BallotReceipt
from suyton.domain.ballot.published import CAST_TAG
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentReference
from suyton.domain.event import TO_UNDO
from suyton.domain.names import is_seen, tidy, write_small
from suyton.domain.sitting.state import SittingAct
from suyton.wording import Language

EnumT = TypeVar("EnumT", bound=StrEnum)

MOST_FILES = 1000
"""More than any form has fields for; how much they may weigh is said in ``api/limits.py``."""

PAPER_FIELD = "paper:"
"""A file field is named ``paper:<kind>``; a paper kept from an earlier try ``kept``."""
OWN_FIELDS = frozenset({"csrf", "act", "key", "kept", "review", "seen", "onward", "confirms"})
"""What every form brings along without being asked for it."""
SECRETS = frozenset({"secret", "password", "again"})
PASTED = "pasted"
"""A whole table from a spreadsheet, which may be longer than any other text."""
CHOICE_FIELD = "choice:"
"""On a voting paper: what is said of the nomination named behind it."""
VOTING = frozenset({"cast", SittingAct.GIVE_OPINION.value, SittingAct.RECORD_OPINION.value})
"""Forms that say how somebody votes, if only by the remark beside it."""


LETTERS_KEPT = 200_000
"""Of one form that is not sent yet; the longest sheet of scores has a tenth."""
LETTERS_OF_A_PLACE = 2000
"""Of an address that is kept; one with a hundred ticked cases is not."""
DAY_ENDS = time(23, 59)


class FormFault(Exception):
    """What cannot be read; ``code`` names a sentence under ``fault.`` in the wording.

    ``field`` is the one it stands in, if it stands in one.
    """

    def __init__(self, code: str, field: str = "", /, **facts: str) -> None:
        self.code = code
        self.field = field
        self.facts = facts
        super().__init__(code)

    @property
    def faults(self) -> "tuple[FormFault, ...]":
        return (self,)


class FormFaults(FormFault):
    """Several of them at once, so that nobody mends a form one field at a time."""

    def __init__(self, faults: Sequence[FormFault]) -> None:
        self._faults = tuple(faults)
        super().__init__(faults[0].code, faults[0].field, **faults[0].facts)

    @property
    def faults(self) -> tuple[FormFault, ...]:
        return self._faults


def check_capitals(name: str, field: str = "", *, is_person: bool = False) -> None:
    """Raises FormFault with the usual writing of a name that is typed in capitals throughout."""
    better = write_small(name, is_person=is_person)
    if better != name:
        raise FormFault("in_capitals", field, better=better)


def read_all(readers: Mapping[str, Callable[[], Any]]) -> dict[str, Any]:
    """What each field's reader gives; raises FormFaults naming all that cannot be read."""
    read: dict[str, Any] = {}
    faults: list[FormFault] = []
    for name, reader in readers.items():
        try:
            read[name] = reader()
        except FormFault as fault:
            faults += fault.faults
    if faults:
        raise FormFaults(faults)
    return read


@dataclass(frozen=True)
class Form:
    """The fields of one posted form. ``act`` says which form of the page it was."""

    fields: FormData
    stored: list[DocumentReference] = field(default_factory=list)
    """Its files as far as they are stored; they cannot be put back into a form."""
    language: Language = "vi"

    def check(self, csrf: str) -> None:
        """Raises FormFault where the session's token is missing: another site may have sent it;
        or where a text is too long, or holds a sign that nobody can read, which the form then shows
        as “�”."""
        if not compare_digest(self.text("csrf").encode(), csrf.encode()):
            raise FormFault("not_from_here")
        for name, value in self.fields.multi_items():
            text = value if isinstance(value, str) else ""
            if UNPRINTABLE.search(name + text):
                raise FormFault("text_unprintable")
            if len(text) > (LETTERS_KEPT if name == PASTED else LETTERS_OF_A_TEXT):
                raise FormFault("text_too_long", name, most=str(LETTERS_OF_A_TEXT))

    @property
    def asks_for_review(self) -> bool:
        """Whether the form was sent to see what its act will do."""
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
        """The idempotency key made with the form; sending the form twice is one act."""
        key = self.text("key")
        if not 0 < len(key) <= KEY_LENGTH:
            raise FormFault("key_missing")
        return key

    def text(self, name: str) -> str:
        value = self.fields.get(name, "")
        return _mark_unprintable(value).strip() if isinstance(value, str) else ""

    def needed(self, name: str) -> str:
        """A text that may not be left out; raises FormFault."""
        if not is_seen(self.text(name)):
            raise FormFault("missing", name)
        return self.text(name)

    def name(self, name: str, *, is_person: bool = False) -> str:
        """A name that may not be left out; raises FormFault, as :func:`check_capitals` does."""
        check_capitals(self.needed(name), name, is_person=is_person)
        return self.text(name)

    def many(self, name: str) -> tuple[str, ...]:
        return tuple(
            _mark_unprintable(value)
            for value in self.fields.getlist(name)
            if isinstance(value, str)
        )

    @property
    def typed(self) -> Iterator[tuple[str, str]]:
        """Every text field with its name, but for secrets and what the form itself brought."""
        for name, value in self.fields.multi_items():
            if isinstance(value, str) and name not in OWN_FIELDS | SECRETS:
                yield name, _mark_unprintable(value)

    @property
    def is_secret(self) -> bool:
        """Whether it holds a password, a PIN or how somebody votes: such a form is kept nowhere."""
        tells = (name in SECRETS or name.startswith(CHOICE_FIELD) for name in self.fields)
        return self.act in VOTING or any(tells)

    def starting(self, prefix: str) -> dict[str, str]:
        """The text fields named ``prefix`` + something, by that something."""
        return {
            name.removeprefix(prefix): self.text(name)
            for name in self.fields
            if name.startswith(prefix)
        }

    def time(self, name: str, alone: time = DAY_ENDS) -> datetime:
        """A moment in Vietnam time, as a field or a person writes it; raises FormFault.

        ``alone`` is the hour that a day without one means: of a limit, the day's end.
        """
        try:
            return within_reach(moment_of(self.text(name), alone)).astimezone(UTC)
        except ValueError:
            raise FormFault("time_unreadable", name, given=self.text(name)) from None

    def one_of(self, name: str, choices: Iterable[EnumT]) -> EnumT:
        """A choice from a list; raises FormFault where none of it was chosen."""
        chosen = find_choice(choices, self.text(name))
        if chosen is None:
            raise FormFault("choice_unknown", name, given=self.text(name))
        return chosen

    def day(self, name: str) -> date:
        """A day, as a field or a person writes it; raises FormFault."""
        try:
            return on_record(moment_of(self.text(name)).date())
        except ValueError:
            raise FormFault("day_unreadable", name, given=self.text(name)) from None

    def optional_day(self, name: str) -> date | None:
        return self.day(name) if self.text(name) else None

    def is_yes(self, name: str) -> bool:
        """A choice between yes and no; raises FormFault where neither was chosen."""
        given = self.text(name)
        if given not in {"yes", "no"}:
            raise FormFault("choice_unknown", name, given=given)
        return given == "yes"

    def optional_time(self, name: str) -> datetime | None:
        return self.time(name) if self.text(name) else None

    def score(self, name: str) -> Decimal:
        """A score with decimal comma or point; raises FormFault."""
        return score_of(self.text(name), name)

    def figure(self, name: str) -> Decimal:
        """Something measured, such as ``12,5`` or ``1.240``, its thousands set apart as the form's
        language does it. Raises FormFault."""
        given = self.text(name)
        apart, point = (".", ",") if self.language == "vi" else (",", ".")
        if re.fullmatch(rf"-?[1-9]\d{{0,2}}([{apart}]\d{{3}})+([{point}]\d+)?", given):
            given = given.replace(apart, "")
        try:
            return score_of(given)
        except FormFault:
            raise FormFault("figure_unreadable", name, given=self.text(name)) from None

    def rows(self, name: str, first: str) -> Iterator[str]:
        """The rows ``name.0``, ``name.1`` … in which anything is typed; each has a field ``first``."""
        there = takewhile(
            lambda row: f"{row}.{first}" in self.fields, (f"{name}.{at}" for at in count())
        )
        return (row for row in there if any(self.starting(f"{row}.").values()))

    def whole(self, name: str) -> int:
        """A whole number such as a year or a sum of money; that of a paper may come with its symbol,
        as in ``3127/QĐ-UBND``. Raises FormFault."""
        given = self.text(name)
        found = re.fullmatch(r"(\d{1,15})(?:/[^\W\d].*)?", given)
        if found is None:
            raise FormFault("number_unreadable", name, given=given)
        return int(found[1])

    def file(self, name: str) -> UploadFile | None:
        """The file that was chosen in a field, if one was."""
        chosen = self.fields.get(name)
        return chosen if isinstance(chosen, UploadFile) and chosen.filename else None

    def needed_file(self, name: str) -> UploadFile:
        """Raises FormFault where none was chosen."""
        chosen = self.file(name)
        if chosen is None:
            raise FormFault("file_missing", name)
        return chosen

    @property
    def uploads(self) -> tuple[tuple[str, UploadFile], ...]:
        """Files chosen by the person, each with the kind of paper it is."""
        return tuple(
            (name.removeprefix(PAPER_FIELD), value)
            for name, value in self.fields.multi_items()
            if name.startswith(PAPER_FIELD) and isinstance(value, UploadFile) and value.filename
        )

    @property
    def kept(self) -> tuple[DocumentReference, ...]:
        """Papers stored at an earlier try; a refused form need not be given its files again."""
        try:
            return tuple(_paper(value) for value in self.many("kept"))
        except (ValueError, TypeError, RecursionError):
            raise FormFault("paper_unreadable") from None


async def sent_form(request: Request) -> Form:
    """The posted form. A file is taken only by a route that says so: see :func:`takes_files`.

    Raises: BodyRefused; HTTPException 400 where it cannot be read.
    """
    most = MOST_FILES if may_carry_files(request.scope) else 0
    fields = MOST_FIELDS if hasattr(request.state, "actor") else FIELDS_OF_A_STRANGER
    sent = await request.form(max_files=most, max_fields=fields)
    return Form(sent, language=language_of(request))


def secret_of(form: Form, or_file: str = "") -> str:
    """Read the password or PIN of a key; raises FormFault. A form without that field lacks the
    signed file of the kind ``or_file`` instead."""
    if or_file and "secret" not in form.fields:
        raise FormFault("file_missing", f"{PAPER_FIELD}{or_file}")
    if not form.fields.get("secret"):
        raise FormFault("secret_missing", "secret")
    return password_of(form, "secret")


def password_of(form: Form, name: str) -> str:
    """A password as typed: blanks at its ends may belong to it; raises FormFault."""
    given = form.fields.get(name)
    if not isinstance(given, str) or not given:
        raise FormFault("missing", name)
    return given


_CLOCK = r"(?P<hour>\d{1,2})[:hg](?P<minute>\d{2})"
_DAY = r"(?P<day>\d{1,2})[/.-](?P<month>\d{1,2})[/.-](?P<year>\d{4})"
_TYPED = [re.compile(form) for form in (rf"{_DAY}(?:,? +{_CLOCK})?", rf"{_CLOCK},? +{_DAY}")]


def moment_of(text: str, alone: time = time.min) -> datetime:
    """``31/12/2026 17:00``, ``17:00 31/12/2026``, ``31/12/2026`` or what a date field sends.

    ``alone`` is the hour that a day without one means. Raises:
        ValueError: it is none of these, or there is no such day.
    """
    found = next(filter(None, (form.fullmatch(text) for form in _TYPED)), None)
    if found is not None:
        text = "{year}-{month:0>2}-{day:0>2}".format(**found.groupdict())
        if found["hour"]:
            text += f"T{found['hour']:0>2}:{found['minute']}"
    there = datetime.fromisoformat(text)
    return datetime.combine(there, there.time() if "T" in text else alone, HANOI)


def score_of(text: str, field: str = "") -> Decimal:
    """``96,5`` or ``96.5`` as an exact number; raises FormFault."""
    written = text.replace(" ", "").replace(",", ".")
    if not re.fullmatch(r"[+-]?(\d{1,12}(\.\d{0,8})?|\.\d{1,8})", written):
        raise FormFault("score_unreadable", field, given=text)
    return Decimal(written)


def points_of(text: str, criterion: str, field: str = "") -> Decimal:
    """The same for the points of a criterion; its FormFault names that."""
    try:
        return score_of(text)
    except FormFault:
        raise FormFault("points_unreadable", field, criterion=criterion, given=text) from None


def find_choice(choices: Iterable[EnumT], text: str | None) -> EnumT | None:
    """The choice that a field or an address names; None where it names none of these."""
    return next((one for one in choices if one == text), None)


def count_of(text: str) -> int | None:
    """The number that the page itself put into a field or an address; None where it is none."""
    return int(text) if re.fullmatch(r"\d{1,9}", text, re.ASCII) else None


def year_of(text: str) -> int:
    """The year that a field or an address names; 0 where it names none that we could count with."""
    return int(text) if re.fullmatch(r"[12]\d{3}", text, re.ASCII) else 0


def _mark_unprintable(text: str) -> str:
    """A text as it is kept, with “�” for what cannot be."""
    return UNPRINTABLE.sub("�", tidy(text))


def _paper(value: str) -> DocumentReference:
    return sound(DocumentReference(**json.loads(value)))


RECEIPT_COOKIE = "suyton_receipt"
RECEIPT_SECONDS = 60

AnyReceipt = Receipt | BallotReceipt


def chain_of(receipt: AnyReceipt) -> str:
    """The case ``noun:id`` that a receipt is for."""
    return receipt.chain if isinstance(receipt, Receipt) else f"ballot:{receipt.ballot_id}"


def case_of(receipt: AnyReceipt) -> str:
    """The page of the case that a receipt is for."""
    return case_address(chain_of(receipt))


_FORM = re.compile(r"([a-z_:]{1,60})\.(\d{1,9})\.([0-9a-f]{12})\.([a-z]+:[\w.%-]{1,300})", re.ASCII)


@dataclass(frozen=True)
class ShownReceipt:
    """What the next page says of an act: its audit tag, its place in the book, its seal, its case."""

    tag: str
    sequence: int
    seal: str
    chain: str

    @property
    def undone_by(self) -> str:
        """The act by which whoever did it may undo it, as long as nobody has acted on it; or none."""
        return TO_UNDO.get(self.tag, "")


def receipt_to_cookie(receipt: AnyReceipt) -> str:
    """The receipt as the cookie carries it."""
    tag = receipt.tag if isinstance(receipt, Receipt) else CAST_TAG
    noun, _, case = chain_of(receipt).partition(":")
    return f"{tag}.{receipt.sequence}.{receipt.hash[:12]}.{noun}:{quote(case, safe='')}"


def receipt_from_cookie(said: str) -> ShownReceipt | None:
    """The receipt in a cookie; None for none, or for anything this service did not write."""
    found = _FORM.fullmatch(said)
    return found and ShownReceipt(found[1], int(found[2]), found[3], unquote(found[4]))


@dataclass(frozen=True)
class FieldFault:
    """One thing that stands in the way: its sentence, and the field it stands beside, if any."""

    sentence: str
    field: str = ""


@dataclass(frozen=True)
class Review:
    """What an act will do, as it is shown before it is recorded."""

    said: Sequence[tuple[str, str]] = ()
    """Names with their values, in the reader's language."""
    page: str = "review.html"
    details: Any = None
    """Whatever else the template shows, or the act depends on."""

    @property
    def content_hash(self) -> str:
        # A line break may come back from a hidden field in another form.
        return sum_of([(name, value.split()) for name, value in self.said], self.details)


class ConfirmationNeeded(Exception):
    """Nothing is recorded yet: the review is shown, or without one the form as it was typed."""

    def __init__(self, review: Review | None = None) -> None:
        self.review = review or Review()
        super().__init__()


@dataclass(frozen=True)
class Refusal:
    """One form that did nothing yet, as its page shows it again: refused, or to be reviewed."""

    sentence: str
    form: Form
    status: int
    key: str = ""
    """The form's own key where the act may have been done after all; else a new one is made."""
    papers: tuple[DocumentReference, ...] = ()
    """Papers that were stored before the refusal; files cannot be put back into a form."""
    faults: tuple[FieldFault, ...] = ()
    """All that is known to be wrong, where it is more than the one ``sentence``."""
    review: Review | None = None
    """Set where nothing is wrong: the person shall see what is about to be recorded."""

    def typed(self, act: str, name: str, default: str) -> str:
        """What was typed into a field of the form ``act``, else ``default``."""
        if self.form.act != act or name not in self.form.fields:
            return default
        return self.form.text(name)

    def chosen(self, act: str, name: str, default: tuple[str, ...]) -> tuple[str, ...]:
        """Which boxes were ticked in the form ``act``, else ``default``."""
        return self.form.many(name) if self.form.act == act else default

    def wrong(self, act: str, name: str) -> str:
        """What is wrong with a field of the form ``act``; empty for nothing."""
        if self.form.act != act:
            return ""
        return next((one.sentence for one in self.faults if one.field == name), "")


def local_path(wanted: str) -> str:
    """``wanted`` where it is a path on this site, else the first page: never someone else's site."""
    try:
        parts = urlsplit(wanted)
    except ValueError:
        return "/"
    if parts.scheme or parts.netloc or not wanted.startswith("/") or "\\" in wanted:
        return "/"
    if UNPRINTABLE.search(unquote(wanted)):  # kept, it would break every page that counts it
        return "/"
    return "/" if wanted.startswith("//") else wanted
