"""Prints of a draft for signing by hand, and the checks that tie a signed sheet to its draft.

Each print with new content gets the next version number. A signed sheet can be entered only while
the draft still says what that print said.
"""

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from unicodedata import normalize

from suyton.domain import errors
from suyton.domain.authority import Assignment
from suyton.domain.calendar import to_local_date
from suyton.domain.decision.issuing import (
    LOOKUP_CODE_LENGTH,
    deduct_prize_already_paid,
    format_lookup_code,
    with_recipients,
)
from suyton.domain.decision.procedure import PROCEDURE, DecisionAct
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination

MAX_CHANGES_LISTED = 10
"""An error message lists this many differences and only counts the others."""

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
    """The name with post and unit, as printed on the sheet."""
    merit: str
    prize_vnd: int


@dataclass(frozen=True)
class PrintContent:
    """The parts of a sheet that can change while the decision is a draft."""

    signer_id: str
    signer_name: str
    names: tuple[PrintedName, ...]
    grant: str = ""
    """In a correction or cancellation: the number and date of the decision that it changes."""

    @property
    def total_vnd(self) -> int:
        return sum(name.prize_vnd for name in self.names)


@dataclass(frozen=True)
class Print:
    version: int
    """The print's version number, counted from 1 for each decision."""
    content: PrintContent
    printed_at: datetime
    """When this version was first printed."""
    shows_version: bool = True
    """False if it was downloaded only as a copy without a version, such as the Word draft."""


def extract_print_content(draft: Decision) -> PrintContent:
    names = tuple(
        PrintedName(recipient.nomination_id, str(recipient.line), recipient.merit, recipient.prize_vnd)
        for recipient in draft.current_recipients
    )
    day = draft.refers_to_day
    grant = f"{draft.refers_to_number} ({day:%d/%m/%Y})" if day else ""
    return PrintContent(draft.signer_id, draft.signer_name, names, grant)


def find_print(prints: Sequence[Print], version: int) -> Print | None:
    """Return the print with this version, or raise PrintUnknown. For version 0, return the last print, or None.

    For version 0, prints that show their version are preferred; other copies count only if there is no such print.
    """
    if not version:
        preferred_prints = [print_ for print_ in prints if print_.shows_version] or prints
        return preferred_prints[-1] if preferred_prints else None

    for print_ in prints:
        if print_.version == version:
            return print_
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
    what: ChangedPart
    name: str = ""
    before: str = ""
    after: str = ""


def list_changes_since_print(printed: PrintContent, current: PrintContent) -> Iterator[DraftChange]:
    """List how a draft differs from its print. A draft can lose names but never gain one."""
    if printed.signer_id != current.signer_id:
        yield DraftChange(ChangedPart.SIGNER, "", printed.signer_name, current.signer_name)
    if printed.grant and printed.grant != current.grant:
        yield DraftChange(ChangedPart.GRANT, "", printed.grant, current.grant)

    current_names_by_id = {name.nomination_id: name for name in current.names}
    for before in printed.names:
        after = current_names_by_id.get(before.nomination_id)
        if after is None:
            yield DraftChange(ChangedPart.REMOVED, before.name)
            continue
        for changed_part, old_value, new_value in (
            (ChangedPart.NAME, before.name, after.name),
            (ChangedPart.MERIT, before.merit, after.merit),
            (ChangedPart.PRIZE, str(before.prize_vnd), str(after.prize_vnd)),
        ):
            if old_value != new_value:
                yield DraftChange(changed_part, before.name, old_value, new_value)


def with_undeducted_prizes_as_printed(entered: Decision, printed: Print) -> Decision:
    """Restore a recipient's full prize if the signed sheet shows it without the deduction for same-day titles."""
    printed_prizes = {name.nomination_id: name.prize_vnd for name in printed.content.names}
    recipients = []
    for recipient in entered.recipients:
        fully_paid_recipient = deduct_prize_already_paid(recipient, 0)
        is_printed_in_full = printed_prizes.get(recipient.nomination_id) == fully_paid_recipient.prize_vnd
        recipients.append(fully_paid_recipient if is_printed_in_full else recipient)
    return entered if tuple(recipients) == entered.recipients else with_recipients(entered, recipients)


def check_unchanged_since_print(printed: Print, current: PrintContent) -> None:
    changes = list(list_changes_since_print(printed.content, current))
    if changes:
        raise errors.DraftChanged(
            version=printed.version,
            changes=json.dumps([vars(change) for change in changes[:MAX_CHANGES_LISTED]], ensure_ascii=False),
            count=len(changes),
        )


def check_submission_before_answers(submission: Decision, nominations: Iterable[Nomination]) -> None:
    """Raise LetterDatedAfterItsAnswer if a letter to the higher level is dated after an answer to it."""
    for case in nominations:
        is_answered = case.decision_id == submission.id and case.stage is not NominationStage.FORWARDED
        if case.is_decided_above and is_answered and case.decided_at and submission.dated_on:
            day = to_local_date(case.decided_at)
            if day < submission.dated_on:
                raise errors.LetterDatedAfterItsAnswer(number=case.decision_number, day=day.isoformat())


def check_authority_at_print(assignment: Assignment, printed: Print, entered: Decision) -> None:
    """Raise AuthorityEndedBeforePrint if a sheet dated on its day of printing was printed after the authority ended.

    The sheet shows only a date, and the signer's authority may have been revoked earlier on that day.
    """
    has_ended = assignment.valid_to is not None and assignment.valid_to <= printed.printed_at
    if has_ended and entered.dated_on == to_local_date(printed.printed_at):
        raise errors.AuthorityEndedBeforePrint(signer=entered.signer_name, version=printed.version)


_QR_CODE = re.compile(rf"/verify/(?P<code>\w{{{LOOKUP_CODE_LENGTH}}})(?:#print-(?P<version>\d{{1,6}}))?$")


def build_print_qr_url(verify_url: str, version: int) -> str:
    return f"{verify_url}#print-{version}"


def read_print_version_from_qr(decision: Decision, qr_codes: Iterable[str]) -> int | None:
    """Return the print version in a scan's QR code: 0 if it has none, None without a readable code.

    Raises ScanOfOtherDecision if the QR code has the lookup code of another decision.
    """
    matches = [match for match in map(_QR_CODE.search, qr_codes) if match]
    own_matches = [match for match in matches if match["code"] == decision.code]
    if matches and not own_matches:
        raise errors.ScanOfOtherDecision(code=format_lookup_code(matches[0]["code"]))
    return int(own_matches[0]["version"] or 0) if own_matches else None


def choose_print_version(entered_version: int | None, on_scan: int | None, prints: Sequence[Print]) -> int | None:
    """Return the version of the print with which a signed sheet is compared; None means the last print.

    A sheet that shows no version may be any copy of the draft, so it is compared with the first print. Raises
    ScanOfOtherPrint if the clerk names one version and the scan shows another.
    """
    if on_scan and entered_version and on_scan != entered_version:
        raise errors.ScanOfOtherPrint(on_scan=on_scan, version=entered_version)
    first_version = prints[0].version if prints and on_scan == 0 else None
    return entered_version or on_scan or first_version


_DRAFT_FOOTER_TEXTS = ("Mã tra cứu", "Bản in số")


def check_scan_is_not_draft(decision: Decision, text: str, *, has_image: bool) -> None:
    """Raise ScanIsDraft if the uploaded scan has a draft's text and no image.

    Comparing text instead of hashes also detects a draft that was saved again.
    """
    if has_image:
        return
    words = _casefold_and_remove_spaces(text)
    if any(_casefold_and_remove_spaces(mark) in words for mark in (*_DRAFT_FOOTER_TEXTS, decision.signer_name)):
        raise errors.ScanIsDraft()


def _casefold_and_remove_spaces(text: str) -> str:
    return "".join(normalize("NFC", text).casefold().split())
