"""Documents, named by their SHA-256; their kinds; and which files may be handed in."""

import re
import unicodedata
from dataclasses import dataclass
from enum import StrEnum


@dataclass(frozen=True)
class DocumentReference:
    """One stored file: ``sha256`` in hexadecimal, ``size`` in bytes, ``media_type`` as in RFC 6838."""

    sha256: str
    size: int
    media_type: str
    name: str = ""
    kind: str = "other"
    """What the paper is in the dossier: a key of the award's dossier list in the rule pack."""


class DocumentKind(StrEnum):
    """Also the name of the template: ``decision`` is drawn by ``decision.typ``."""

    SUBMISSION_LETTER = "submission_letter"
    """Of a unit or bloc: proposes (tờ trình)."""
    ACHIEVEMENT_REPORT = "achievement_report"
    BLOC_MINUTES = "bloc_minutes"
    VOTE_COUNT_RECORD = "vote_count_record"
    COUNCIL_MINUTES = "council_minutes"
    SUBMISSION_TO_CHAIRMAN = "submission_to_chairman"
    """Of the standing body: lays the council's recommendation before the Chairman."""
    DECISION = "decision"
    SUBMISSION_TO_GOVERNMENT = "submission_to_government"
    """What the Chairman signs where a higher authority decides."""
    CORRECTION_DECISION = "correction_decision"
    CANCELLATION_DECISION = "cancellation_decision"
    CERTIFICATE = "certificate"
    CERTIFICATE_OVERPRINT = "certificate_overprint"
    """The variable text alone, for stock that is printed already."""
    FLAG_ORDER_SHEET = "flag_order_sheet"
    NOTICE_OF_AWARD = "notice_of_award"
    NOTICE_OF_NON_AWARD = "notice_of_non_award"
    MONEY_TABLE = "money_table"
    YEARLY_TABLE = "yearly_table"
    """Of the standing body, for the ministry."""
    CASE_HISTORY = "case_history"
    SIGNING_TEST = "signing_test"
    """Of no value: on it somebody tries whether they can sign."""


class DraftPaper(StrEnum):
    """The papers that offices edit by hand, in Word, before anything is signed."""

    SUBMISSION_LETTER = DocumentKind.SUBMISSION_LETTER.value
    DECISION = DocumentKind.DECISION.value


ALLOWED = ("txt", "rtf", "doc", "docx", "odt", "pdf", "csv", "xls", "xlsx", "ods", "png", "jpg")
"""Kinds of file that can be told by their content, each by its usual ending."""

NAME_LETTERS = 50

UNUSED_MB = 500
UNUSED_DAYS = 30
"""How long a file that no case uses counts against the one who handed it in."""

SENT_NAME_LETTERS = 150
"""Of a name as its sender wrote it; some file systems take 255 bytes, and ours have accents."""

MEDIA_TYPES = {
    "txt": "text/plain",
    "csv": "text/csv",
    "rtf": "application/rtf",
    "pdf": "application/pdf",
    "doc": "application/msword",
    "xls": "application/vnd.ms-excel",
    "docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
    "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    "odt": "application/vnd.oasis.opendocument.text",
    "ods": "application/vnd.oasis.opendocument.spreadsheet",
    "png": "image/png",
    "jpg": "image/jpeg",
}

_SAME = {"jpeg": "jpg", "jpe": "jpg", "jfif": "jpg"}
_LONGEST_ENDING = 5
"""Letters after the last dot that are still an ending; more of them are part of the name."""
_NAMELESS = "tep"
_DEVICES = frozenset(
    {"con", "prn", "aux", "nul"} | {f"{port}{n}" for port in ("com", "lpt") for n in range(10)}
)
"""Names that Windows keeps for itself, whatever their ending."""


@dataclass(frozen=True)
class UploadRule:
    """A province's rule for what is handed in; ``name_letters`` counts the ending."""

    kinds: tuple[str, ...] = ALLOWED
    name_letters: int = NAME_LETTERS
    unused_mb: int = UNUSED_MB
    """How much one account may hand in that no case uses yet."""


def is_list(paper: str) -> bool:
    """Whether this kind of paper is a table that the service reads."""
    return paper.endswith("_list")


def is_scan(paper: str) -> bool:
    """Tell whether this kind of paper is the scan of a decision: a PDF, or a photo of each page."""
    return paper in {"paper_original", "assignment_scan"}


def kind_named(name: str) -> str:
    """The kind that a name's ending speaks of, in lower case; empty where it has no ending."""
    _, dot, ending = _without_folders(name).rpartition(".")
    ending = ending.strip().lower()
    # “Tờ trình số 15.2026” has none.
    if not dot or not ending.isalnum() or ending.isdigit() or len(ending) > _LONGEST_ENDING:
        return ""
    return _SAME.get(ending, ending)


def kept_name(given: str, kind: str, letters: int = NAME_LETTERS) -> str:
    """``given`` as a file may be called: ASCII, no special signs, at most ``letters`` letters.

    Vietnamese letters lose their marks (``Đề nghị.PDF`` becomes ``De-nghi.pdf``), everything else
    becomes a hyphen. The ending is that of ``kind``, so that the name never says another.
    """
    own = _without_folders(given)
    stem = own.rpartition(".")[0] if kind_named(own) else own
    stem = _plain(stem)[: letters - len(kind) - 1].rstrip("-")
    if not stem or stem.lower() in _DEVICES:
        stem = f"{_NAMELESS}-{stem}".rstrip("-")
    return f"{stem}.{kind}"


def clean_name(name: str) -> str:
    """The file's own name without folders, control characters or marks that turn text around.

    Letters are composed (NFC), since some systems send Vietnamese letters taken apart.
    """
    own = _without_folders(unicodedata.normalize("NFC", name))
    shown = "".join(letter for letter in own if unicodedata.category(letter)[0] != "C").strip()
    stem, dot, ending = shown.rpartition(".")
    if len(shown) <= SENT_NAME_LETTERS or not dot or len(ending) > 10:
        return shown[:SENT_NAME_LETTERS]
    return f"{stem[: SENT_NAME_LETTERS - len(ending) - 1]}.{ending}"


def name_to_give(name: str) -> str:
    """A name under which a file may be given to somebody who will open it by a double click.

    Names travel with references and in addresses, which anyone can write: text that was taken in as
    ``a.txt`` must not reach a colleague's machine as ``a.bat``. Any ending that is not one of ours
    is followed by ``.txt``.
    """
    shown = clean_name(name)
    _, dot, ending = shown.rpartition(".")
    ending = ending.lower()
    return shown if not dot or _SAME.get(ending, ending) in ALLOWED else f"{shown}.txt"


def _without_folders(name: str) -> str:
    return re.split(r"[\\/]", name)[-1]


def _plain(text: str) -> str:
    """Letters and digits of ASCII, with single hyphens between them and none at the ends."""
    taken_apart = unicodedata.normalize("NFKD", text.replace("đ", "d").replace("Đ", "D"))
    without_marks = "".join(sign for sign in taken_apart if not unicodedata.combining(sign))
    return "-".join(re.findall("[A-Za-z0-9]+", without_marks))
