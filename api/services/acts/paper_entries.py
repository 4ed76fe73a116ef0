"""Completes the entry of a decision signed on paper before it is sent to the workflow."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from api.services.files import FileAccess
from api.services.papers.of_decisions import as_prepared_for_signing, rules_of
from api.services.papers.sources import PaperSources
from suyton.domain.calendar import end_of
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.prints import Print, check_not_draft, choose_version, read_print_version
from suyton.domain.decision.requests import CorrectEntry, IssueOnPaper
from suyton.domain.procedure import Step


def attach_scan(
    files: FileAccess, decision: Decision, prints: Sequence[Print], request: IssueOnPaper | CorrectEntry
) -> IssueOnPaper | CorrectEntry:
    """Return the request with its scan as one PDF, and with the print version that the scan shows.

    Raises:
        ScanIsDraft, ScanOfOtherDecision, ScanOfOtherPrint, and as :meth:`FileAccess.read_scan`.
    """
    if not request.attached:
        return request
    scan = files.read_scan(request.actor, request.attached)
    on_scan = read_print_version(decision, scan.qr_codes)
    check_not_draft(decision, scan.text, has_image=scan.has_image)
    if isinstance(request, IssueOnPaper):
        version = choose_version(request.print_version, on_scan, prints)
        request = replace(request, print_version=version)
    else:
        choose_version(decision.print_version, on_scan, prints)
    return replace(request, scan=scan.document, photos=())


def try_entry(
    sources: PaperSources, decision: Decision, request: IssueOnPaper | CorrectEntry, at: datetime
) -> Step[Decision]:
    """Return the step that the workflow would make of a completed request, without recording it."""
    rulebook = replace(rules_of(sources, decision), base_wages=request.base_wages)
    request.check_new(decision, at)
    if isinstance(request, IssueOnPaper):
        decision = as_prepared_for_signing(sources, decision, rulebook, min(at, end_of(request.signed_on)))
    return request.step(decision, request.to_act("preview", at), rulebook)
