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
from suyton.domain.decision.issuing.lookup_codes import LOOKUP_CODE_LENGTH, format_lookup_code
from suyton.domain.decision.issuing.prizes import deduct_prize_already_paid, with_recipients
from suyton.domain.decision.procedure import PROCEDURE, DecisionAct
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import Assignment
from suyton.domain.working_days import to_local_date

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
    """The citation."""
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
    grant_date = draft.refers_to_day
    grant_citation = f"{draft.refers_to_number} ({grant_date:%d/%m/%Y})" if grant_date else ""
    return PrintContent(draft.signer_id, draft.signer_name, names, grant_citation)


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
    """The kind of change."""
    name: str = ""
    """The recipient as printed; empty if the change concerns the whole draft."""
    before: str = ""
    after: str = ""


def list_changes_since_print(printed_content: PrintContent, current_content: PrintContent) -> Iterator[DraftChange]:
    """List how a draft differs from its print. A draft can lose names but never gain one."""
    if printed_content.signer_id != current_content.signer_id:
        yield DraftChange(ChangedPart.SIGNER, before=printed_content.signer_name, after=current_content.signer_name)
    if printed_content.grant and printed_content.grant != current_content.grant:
        yield DraftChange(ChangedPart.GRANT, before=printed_content.grant, after=current_content.grant)

    current_names_by_id = {name.nomination_id: name for name in current_content.names}
    for printed_name in printed_content.names:
        current_name = current_names_by_id.get(printed_name.nomination_id)
        if current_name is None:
            yield DraftChange(ChangedPart.REMOVED, printed_name.name)
            continue
        for changed_part, old_value, new_value in (
            (ChangedPart.NAME, printed_name.name, current_name.name),
            (ChangedPart.MERIT, printed_name.merit, current_name.merit),
            (ChangedPart.PRIZE, str(printed_name.prize_vnd), str(current_name.prize_vnd)),
        ):
            if old_value != new_value:
                yield DraftChange(changed_part, printed_name.name, old_value, new_value)


def with_undeducted_prizes_as_printed(entered_decision: Decision, signed_print: Print) -> Decision:
    """Restore a recipient's full prize if the signed sheet shows it without the deduction for same-day titles."""
    printed_vnd_by_nomination_id = {name.nomination_id: name.prize_vnd for name in signed_print.content.names}
    recipients = []
    for recipient in entered_decision.recipients:
        fully_paid_recipient = deduct_prize_already_paid(recipient, paid_vnd=0)
        is_printed_in_full = printed_vnd_by_nomination_id.get(recipient.nomination_id) == fully_paid_recipient.prize_vnd
        recipients.append(fully_paid_recipient if is_printed_in_full else recipient)
    return (
        entered_decision
        if tuple(recipients) == entered_decision.recipients
        else with_recipients(entered_decision, recipients)
    )


def check_unchanged_since_print(signed_print: Print, current_content: PrintContent) -> None:
    changes = list(list_changes_since_print(signed_print.content, current_content))
    if changes:
        raise errors.DraftChanged(
            version=signed_print.version,
            changes=json.dumps([vars(change) for change in changes[:MAX_CHANGES_LISTED]], ensure_ascii=False),
            count=len(changes),
        )


def check_submission_before_answers(submission: Decision, nominations: Iterable[Nomination]) -> None:
    """Raise LetterDatedAfterItsAnswer if a letter to the higher level is dated after an answer to it."""
    for case in nominations:
        is_answered = case.decision_id == submission.id and case.stage is not NominationStage.FORWARDED
        if case.is_decided_above and is_answered and case.decided_at and submission.dated_on:
            answer_day = to_local_date(case.decided_at)
            if answer_day < submission.dated_on:
                raise errors.LetterDatedAfterItsAnswer(number=case.decision_number, day=answer_day.isoformat())


def check_authority_at_print(assignment: Assignment, signed_print: Print, entered_decision: Decision) -> None:
    """Raise AuthorityEndedBeforePrint if a sheet dated on its day of printing was printed after the authority ended.

    The sheet shows only a date, and the signer's authority may have been revoked earlier on that day.
    """
    has_ended = assignment.valid_to is not None and assignment.valid_to <= signed_print.printed_at
    if has_ended and entered_decision.dated_on == to_local_date(signed_print.printed_at):
        raise errors.AuthorityEndedBeforePrint(signer=entered_decision.signer_name, version=signed_print.version)


_QR_CODE = re.compile(rf"/verify/(?P<code>\w{{{LOOKUP_CODE_LENGTH}}})(?:#print-(?P<version>\d{{1,6}}))?$")
_COVER_QR_ENDING = "#cover"


def build_print_qr_url(verify_url: str, version: int) -> str:
    return f"{verify_url}#print-{version}"


def build_cover_qr_url(verify_url: str) -> str:
    return f"{verify_url}{_COVER_QR_ENDING}"


def check_scan_has_no_cover(qr_codes: Iterable[str]) -> None:
    """Raise ScanIsDraft if a scan includes the print's cover, whose warnings would be issued with the decision."""
    if any(qr_code.endswith(_COVER_QR_ENDING) for qr_code in qr_codes):
        raise errors.ScanIsDraft(variant="cover")


def read_print_version_from_qr(decision: Decision, qr_codes: Iterable[str]) -> int | None:
    """Return the print version in a scan's QR code: 0 if it has none, None without a readable code.

    Raises ScanOfOtherDecision if the QR code has the lookup code of another decision.
    """
    matches = [match for match in map(_QR_CODE.search, qr_codes) if match]
    own_matches = [match for match in matches if match["code"] == decision.code]
    if matches and not own_matches:
        raise errors.ScanOfOtherDecision(code=format_lookup_code(matches[0]["code"]))
    return int(own_matches[0]["version"] or 0) if own_matches else None


def check_scan_shows_version(version: int | None, version_on_scan: int | None) -> None:
    if version_on_scan and version and version_on_scan != version:
        raise errors.ScanOfOtherPrint(on_scan=version_on_scan, version=version)


def choose_print_version(
    entered_version: int | None, version_on_scan: int | None, prints: Sequence[Print]
) -> int | None:
    """Return the version of the print with which a signed sheet is compared; None means the first print, if any.

    A sheet that shows no version may be any copy of the draft, so it is compared with the first print. Raises
    ScanOfOtherPrint if the clerk names one version and the scan shows another, and PrintVersionMissing if the draft
    was printed again and neither says which print was signed.
    """
    check_scan_shows_version(entered_version, version_on_scan)
    first_version = prints[0].version if prints and version_on_scan == 0 else None
    version = entered_version or version_on_scan or first_version

    last_print = find_print(prints, version=0)
    if not version and last_print and last_print.version > 1:
        raise errors.PrintVersionMissing(last=last_print.version)
    return version


_DRAFT_FOOTER_TEXTS = ("Mã tra cứu", "Bản in số")


def check_scan_is_not_draft(decision: Decision, text: str, *, has_image: bool) -> None:
    """Raise ScanIsDraft if the uploaded scan has a draft's text and no image.

    Comparing text instead of hashes also detects a draft that was saved again.
    """
    if has_image:
        return
    compact_text = _casefold_and_remove_spaces(text)
    if any(
        _casefold_and_remove_spaces(draft_text) in compact_text
        for draft_text in (*_DRAFT_FOOTER_TEXTS, decision.signer_name)
    ):
        raise errors.ScanIsDraft()


def _casefold_and_remove_spaces(text: str) -> str:
    return "".join(normalize("NFC", text).casefold().split())
