"""What the API adds to the entry of a decision signed on paper before it goes to the workflow."""

from dataclasses import replace
from datetime import datetime

from api.case_papers import PaperSources, as_laid, rules_of
from api.files import FileSight
from suyton.domain.calendar import end_of
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.prints import check_not_draft, read_print_version
from suyton.domain.decision.requests import CorrectEntry, IssueOnPaper
from suyton.domain.errors import ScanOfOtherPrint
from suyton.domain.procedure import Step


def attach_scan(
    files: FileSight, decision: Decision, request: IssueOnPaper | CorrectEntry
) -> IssueOnPaper | CorrectEntry:
    """Return the request with its scan as one PDF, and with the print version that the scan shows.

    Raises:
        ScanIsDraft, ScanOfOtherDecision, ScanOfOtherPrint, and as :meth:`FileSight.read_scan`.
    """
    if not request.attached:
        return request
    scan = files.read_scan(request.actor, request.attached)
    check_not_draft(decision, scan.text, has_image=scan.has_image)
    on_scan = read_print_version(decision, scan.qr_codes)
    named = request.print_version if isinstance(request, IssueOnPaper) else decision.print_version
    if on_scan and named and on_scan != named:
        raise ScanOfOtherPrint(on_scan=on_scan, version=named)
    if isinstance(request, IssueOnPaper):
        request = replace(request, print_version=named or on_scan or None)
    return replace(request, scan=scan.document, photos=())


def try_entry(
    sources: PaperSources, decision: Decision, request: IssueOnPaper | CorrectEntry, at: datetime
) -> Step[Decision]:
    """Return the step that the workflow would make of a completed request, without recording it."""
    rulebook = replace(rules_of(sources, decision), base_wages=request.base_wages)
    request.check_new(decision, at)
    if isinstance(request, IssueOnPaper):
        decision = as_laid(sources, decision, rulebook, min(at, end_of(request.signed_on)))
    return request.step(decision, request.to_act("preview", at), rulebook)
