"""Prints of a draft for signing by hand, and the checks that tie a signed sheet to its draft.

Each print with new content gets the next version number. A signed sheet can be entered only while
the draft still says what that print said.
"""

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum
from unicodedata import normalize

from suyton.domain import errors
from suyton.domain.authority import Assignment
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import PROCEDURE, Decision, DecisionAct, Recipient
from suyton.domain.decision.issue import LENGTH, format_lookup_code
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage

MAX_CHANGES_LISTED = 10
"""An error lists this many differences and only counts the others."""

DRAFT_CHANGE_TAGS = frozenset(
    row.tag
    for row in PROCEDURE.transitions
    if row.act in {DecisionAct.STRIKE, DecisionAct.STRIKE_RECIPIENT, DecisionAct.WORD_MERIT}
)
"""The audit tags of the acts that change a draft's names or citations."""


@dataclass(frozen=True)
class PrintedName:
    nomination_id: str
    name: str
    """With post and unit, as the sheet has it."""
    merit: str
    prize_vnd: int


@dataclass(frozen=True)
class PrintContent:
    """The parts of a sheet that can change while the decision is a draft."""

    signer_id: str
    signer_name: str
    names: tuple[PrintedName, ...]
    grant: str = ""
    """In a correction or cancellation: the number and day of the decision that it changes."""

    @property
    def total_vnd(self) -> int:
        return sum(name.prize_vnd for name in self.names)


@dataclass(frozen=True)
class Print:
    version: int
    """Counts from 1 for each decision."""
    content: PrintContent
    printed_at: datetime
    """When this version was first printed."""
    shows_version: bool = True
    """False if it was downloaded only as a copy without a version, such as the Word draft."""


def printed_name(recipient: Recipient) -> str:
    """Return the name with post and unit, as a decision prints it."""
    return recipient.particulars.line(recipient.name, recipient.unit_name)


def print_content(draft: Decision) -> PrintContent:
    """Extract the content that a print of this draft would have."""
    names = tuple(PrintedName(one.nomination_id, printed_name(one), one.merit, one.prize_vnd) for one in draft.standing)
    day = draft.refers_to_day
    grant = f"{draft.refers_to_number} ({day:%d/%m/%Y})" if day else ""
    return PrintContent(draft.signer_id, draft.signer_name, names, grant)


def find_print(prints: Sequence[Print], version: int) -> Print | None:
    """Return the print with this version, or for version 0 the last one, if there is any.

    A copy without a version counts as the last print only if no sheet was printed for signing.

    Raises PrintUnknown.
    """
    if not version:
        candidates = [one for one in prints if one.shows_version] or prints
        return candidates[-1] if candidates else None
    for candidate in prints:
        if candidate.version == version:
            return candidate
    raise errors.PrintUnknown(version=version)


class ChangedPart(StrEnum):
    SIGNER = "signer"
    GRANT = "grant"
    REMOVED = "removed"
    NAME = "name"
    MERIT = "merit"
    PRIZE = "prize"


@dataclass(frozen=True)
class DraftChange:
    """One difference between a print and the draft."""

    what: ChangedPart
    name: str = ""
    before: str = ""
    after: str = ""


def list_changes(printed: PrintContent, current: PrintContent) -> Iterator[DraftChange]:
    """List the differences since a print. A draft can lose names but never gains one."""
    if printed.signer_id != current.signer_id:
        yield DraftChange(ChangedPart.SIGNER, "", printed.signer_name, current.signer_name)
    if printed.grant and printed.grant != current.grant:
        yield DraftChange(ChangedPart.GRANT, "", printed.grant, current.grant)
    remaining = {name.nomination_id: name for name in current.names}
    for before in printed.names:
        after = remaining.get(before.nomination_id)
        if after is None:
            yield DraftChange(ChangedPart.REMOVED, before.name)
            continue
        for what, old, new in (
            (ChangedPart.NAME, before.name, after.name),
            (ChangedPart.MERIT, before.merit, after.merit),
            (ChangedPart.PRIZE, str(before.prize_vnd), str(after.prize_vnd)),
        ):
            if old != new:
                yield DraftChange(what, before.name, old, new)


def check_unchanged(printed: Print, current: PrintContent) -> None:
    """Raise DraftChanged, with the differences, unless the draft still says what was printed."""
    changes = list(list_changes(printed.content, current))
    if changes:
        raise errors.DraftChanged(
            version=printed.version,
            changes=json.dumps([vars(one) for one in changes[:MAX_CHANGES_LISTED]], ensure_ascii=False),
            count=len(changes),
        )


def check_signing_day(day: date, drafted_at: datetime, changes: Iterable[Decision]) -> None:
    """Check that a decision is dated after its draft and before the decisions that change it.

    Raises DayBeforeDraft, DayAfterChange.
    """
    drafted_on = drafted_at.astimezone(HANOI).date()
    if day < drafted_on:
        raise errors.DayBeforeDraft(day=day.isoformat(), drafted_on=drafted_on.isoformat())
    for change in changes:
        if change.dated_on is not None and change.dated_on < day:
            raise errors.DayAfterChange(number=change.number, day=change.dated_on.isoformat())


def check_not_changed_since(day: date, changed_at: datetime | None) -> None:
    """Raise DayBeforeDraft if the draft last changed after the day on which it was signed."""
    if changed_at is not None and day < (changed_on := changed_at.astimezone(HANOI).date()):
        days = {"day": day.isoformat(), "drafted_on": changed_on.isoformat()}
        raise errors.DayBeforeDraft(**days, variant="changed")


def check_before_answers(letter: Decision, nominations: Iterable[Nomination]) -> None:
    """Raise DayAfterAnswer if a letter to the higher level is dated after an answer to it."""
    for case in nominations:
        is_answered = case.decision_id == letter.id and case.stage is not NominationStage.FORWARDED
        if case.is_decided_above and is_answered and case.decided_at and letter.dated_on:
            day = case.decided_at.astimezone(HANOI).date()
            if day < letter.dated_on:
                raise errors.DayAfterAnswer(number=case.decision_number, day=day.isoformat())


def check_authority_at_print(assignment: Assignment, printed: Print, entered: Decision) -> None:
    """Raise AuthorityEndedBeforePrint if the signer's authority ended before the sheet existed.

    A sheet bears only a day, and an authority may have been revoked earlier on that day.
    """
    ended = assignment.valid_to is not None and assignment.valid_to <= printed.printed_at
    if ended and entered.dated_on == printed.printed_at.astimezone(HANOI).date():
        raise errors.AuthorityEndedBeforePrint(signer=entered.signer_name, version=printed.version)


_QR_CODE = re.compile(rf"/verify/(?P<code>\w{{{LENGTH}}})(?:#print-(?P<version>\d{{1,6}}))?$")


def print_url(verify_url: str, version: int) -> str:
    """Return the URL for a print's QR code, which identifies the version in a scan."""
    return f"{verify_url}#print-{version}"


def read_print_version(decision: Decision, qr_codes: Iterable[str]) -> int | None:
    """Return the print version in a scan's QR code: 0 if it has none, None without a readable code.

    Raises ScanOfOtherDecision if the QR code has the lookup code of another decision.
    """
    found = [match for match in map(_QR_CODE.search, qr_codes) if match]
    own = [match for match in found if match["code"] == decision.code]
    if found and not own:
        raise errors.ScanOfOtherDecision(code=format_lookup_code(found[0]["code"]))
    return int(own[0]["version"] or 0) if own else None


def choose_version(named: int | None, on_scan: int | None, prints: Sequence[Print]) -> int | None:
    """Return the version that a sheet is compared with; None means the last print.

    A sheet that shows no version may be any copy of the draft, so it is compared with the first.
    Raises ScanOfOtherPrint if the clerk names one version and the scan shows another.
    """
    if on_scan and named and on_scan != named:
        raise errors.ScanOfOtherPrint(on_scan=on_scan, version=named)
    first = prints[0].version if prints and on_scan == 0 else None
    return named or on_scan or first


_DRAFT_MARKS = ("Mã tra cứu", "Bản in số")
"""What the footer of every draft says."""


def check_not_draft(decision: Decision, text: str, *, has_image: bool) -> None:
    """Raise ScanIsDraft if the file has a draft's text and no image, so is not a scan.

    This checks the text and not the file's hash, because a draft may have been saved again.
    """
    if has_image:
        return
    words = _compact(text)
    if any(_compact(mark) in words for mark in (*_DRAFT_MARKS, decision.signer_name)):
        raise errors.ScanIsDraft()


def _compact(text: str) -> str:
    return "".join(normalize("NFC", text).casefold().split())
