"""Render a decision's drafts, certificates, money table and notices."""

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime
from enum import StrEnum

from api.services.papers.sources import (
    FILE_NAMES,
    PDF,
    PaperSources,
    Reader,
    RenderedFile,
    check_paper_exists,
)
from api.services.queries.explanations import find_rulebook
from api.services.visibility import find_decision, find_visible_nomination, may_read
from suyton.adapters.documents.rendering import Content
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.domain.calendar import HANOI
from suyton.domain.decision.changes import apply_changes
from suyton.domain.decision.citing import follow_grant
from suyton.domain.decision.decision import Decision, DecisionKind, DecisionStage
from suyton.domain.decision.issue import (
    add_prizes,
    check_may_print,
    decision_date,
    deduct_other_titles,
    has_same_prizes,
    may_print,
    signed_on,
    with_recipients,
)
from suyton.domain.decision.signing_mode import SigningWays
from suyton.domain.documents import DocumentKind, DraftPaper
from suyton.domain.errors import NotDrawn, PrizeUncertain
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.minutes import LineMinutes, minutes_of, minutes_of_round
from suyton.papers.certificate import certificates_of
from suyton.papers.decision import KINDS, build_decision_content
from suyton.papers.flag_order import flag_order_of
from suyton.papers.money_table import money_table_of
from suyton.papers.notices import notice_of_award, notice_of_non_award


def decision_draft(sources: PaperSources, decision_id: str, visibility: Visibility) -> RenderedFile:
    """Render a decision that grants an award as a Word draft."""
    decision = find_decision(sources.records, visibility, decision_id)
    check_paper_exists(DraftPaper.DECISION, decision_drafts(decision))
    content = _decision_of(sources, decision)
    return sources.drafted(DocumentKind.DECISION, content, decision.province_id, decision_id)


def decision_drafts(decision: Decision) -> tuple[DraftPaper, ...]:
    """List a decision's Word drafts. Only a grant has a template."""
    return (DraftPaper.DECISION,) if decision.kind is DecisionKind.GRANT else ()


def _decision_of(sources: PaperSources, decision: Decision) -> Content:
    """Build the decision's content, dated by its last stage change."""
    rulebook = rules_of(sources, decision)
    if decision.stage is DecisionStage.IN_SIGNING:
        decision = as_prepared_for_signing(sources, decision, rulebook, datetime.now(UTC))
        sources.record_print(decision)
    office = sources.office_of(decision.province_id)
    day = decision.stage_since.astimezone(HANOI).date()
    return build_decision_content(decision, office, rulebook, day)[1]


class DecisionPaper(StrEnum):
    """Papers rendered for a draft decision, or for an issued decision that grants awards."""

    DRAFT = "draft"
    PRINTED_DRAFT = "printed_draft"
    """The draft, for printing and signing by hand."""
    CERTIFICATE = DocumentKind.CERTIFICATE.value
    CERTIFICATE_OVERPRINT = DocumentKind.CERTIFICATE_OVERPRINT.value
    FLAG_ORDER_SHEET = DocumentKind.FLAG_ORDER_SHEET.value
    MONEY_TABLE = DocumentKind.MONEY_TABLE.value


class NoticePaper(StrEnum):
    """Notices that inform a unit of its nomination's result."""

    NOTICE_OF_AWARD = DocumentKind.NOTICE_OF_AWARD.value
    NOTICE_OF_NON_AWARD = DocumentKind.NOTICE_OF_NON_AWARD.value


OF_DRAFTS = (DecisionPaper.DRAFT, DecisionPaper.PRINTED_DRAFT)
_CERTIFICATES = frozenset({DecisionPaper.CERTIFICATE, DecisionPaper.CERTIFICATE_OVERPRINT})

_WITH_CERTIFICATES = frozenset({DecisionKind.GRANT, DecisionKind.CORRECT})

_NOT_AWARDED = frozenset(
    {
        NominationStage.NOT_ACCLAIMED,
        NominationStage.REFUSED,
        NominationStage.NOT_RECOMMENDED,
        NominationStage.NOT_GRANTED,
    }
)


def decision_papers(sources: PaperSources, decision: Decision) -> tuple[DecisionPaper, ...]:
    """List a decision's available papers.

    A draft can be read before signing. An issued grant has certificates, or an order sheet if the
    award is a flag. A correction has these papers for the names that it corrects.
    """
    if decision.stage is DecisionStage.SENT_BACK:
        return (DecisionPaper.DRAFT,)
    if decision.stage is DecisionStage.IN_SIGNING:
        return OF_DRAFTS
    if decision.stage is not DecisionStage.ISSUED or decision.kind not in _WITH_CERTIFICATES:
        return ()
    if not with_later_changes(sources, decision).standing:
        return ()
    flag = decision.award_id in sources.office_of(decision.province_id).flags
    left_out = {*OF_DRAFTS}
    left_out |= _CERTIFICATES if flag else {DecisionPaper.FLAG_ORDER_SHEET}
    if not decision.total_vnd or decision.kind is DecisionKind.CORRECT:
        left_out.add(DecisionPaper.MONEY_TABLE)
    return tuple(one for one in DecisionPaper if one not in left_out)


def with_later_changes(sources: PaperSources, decision: Decision) -> Decision:
    """Return an issued decision with later corrections and cancellations applied.

    For a correction, return the corrected decision with only the corrected recipients.
    """
    corrects = decision.kind is DecisionKind.CORRECT
    granted = sources.records.decision(decision.refers_to) if corrects else decision
    after = apply_changes(granted, sources.records.changes_of(granted.id))
    if not corrects:
        return after
    named = {one.nomination_id for one in decision.standing}
    return replace(
        after, recipients=tuple(one for one in after.recipients if one.nomination_id in named)
    )


def papers_for(
    sources: PaperSources, decision: Decision, reader: Reader
) -> tuple[DecisionPaper, ...]:
    """List a decision's papers for this user. Certificates need permission to print."""
    papers = decision_papers(sources, decision)
    if DecisionPaper.PRINTED_DRAFT in papers and not _ways_of(sources, decision).on_paper:
        return (DecisionPaper.DRAFT,)
    if may_print(decision, reader.actor, reader.at):
        return papers
    return tuple(one for one in papers if one not in _CERTIFICATES)


def _ways_of(sources: PaperSources, draft: Decision) -> SigningWays:
    return sources.office_of.own(draft.province_id).signing.ways_for(draft.stage_since)


def notices(visibility: Visibility, nomination: Nomination) -> tuple[NoticePaper, ...]:
    """List the notice of a finished nomination, for its unit and the province's centre."""
    if not may_read(visibility, nomination.unit_id):
        return ()
    if nomination.stage is NominationStage.AWARDED and nomination.decision_id:
        return (NoticePaper.NOTICE_OF_AWARD,)
    return (NoticePaper.NOTICE_OF_NON_AWARD,) if nomination.stage in _NOT_AWARDED else ()


def decision_paper(
    sources: PaperSources,
    decision_id: str,
    paper: DecisionPaper,
    reader: Reader,
    *,
    is_download: bool = False,
) -> RenderedFile:
    """Render a decision's paper as a PDF.

    Raises NotAuthorised for a certificate if the user may not print it.
    """
    decision = find_decision(sources.records, reader.visibility, decision_id)
    check_paper_exists(paper, decision_papers(sources, decision))
    if paper is DecisionPaper.PRINTED_DRAFT:
        _ways_of(sources, decision).check_on_paper()
    if paper in _CERTIFICATES:
        check_may_print(decision, reader.actor, reader.at)
    if paper in OF_DRAFTS:
        is_printed = paper is DecisionPaper.PRINTED_DRAFT
        return _draft(sources, decision, is_printed=is_printed, is_download=is_download)
    office, rulebook = sources.office_of(decision.province_id), rules_of(sources, decision)
    granted = with_later_changes(sources, decision)
    on = decision_date(granted)
    if paper is DecisionPaper.FLAG_ORDER_SHEET:
        content = flag_order_of(granted, office, rulebook, on)
    elif paper is DecisionPaper.MONEY_TABLE:
        content = money_table_of(granted, office, rulebook, signed_on(granted), on)
    else:
        content = certificates_of(
            granted, office, rulebook, on, address=sources.address_of(granted)
        )
    return sources.drawn(DocumentKind(paper.value), content, decision.stage_since, decision_id)


def _draft(
    sources: PaperSources, decision: Decision, *, is_printed: bool, is_download: bool
) -> RenderedFile:
    """Render exactly the PDF that the signer would be given now.

    The printed variant has blanks for the number and date, and its version in the footer.
    """
    rulebook = rules_of(sources, decision)
    referred = sources.records.decision(decision.refers_to) if decision.refers_to else None
    was_sent_back = decision.stage is DecisionStage.SENT_BACK
    at = decision.stage_since if was_sent_back else datetime.now(UTC)
    draft = as_prepared_for_signing(sources, decision, rulebook, at)
    if is_printed:
        draft = replace(draft, print_version=sources.record_print(draft, shows_version=True))
    elif is_download and not was_sent_back:
        sources.record_print(draft)
    refers_on = decision_date(referred) if referred else None
    pdf = sources.papers.prepare(draft, rulebook, refers_on, decision.stage_since)
    if is_printed:
        pdf = sources.papers.fill(draft, pdf)
    return RenderedFile(pdf, PDF, f"{FILE_NAMES[KINDS[decision.kind]]}-{decision.id}.pdf")


def as_prepared_for_signing(
    sources: PaperSources, decision: Decision, rulebook: Rulebook, at: datetime
) -> Decision:
    """Return the draft with the recipients' names and prize money valid at `at`."""
    priced = add_prizes(with_current_grant(sources.records, decision), rulebook, at)
    return with_recipients(priced, sources.names_on(priced, at))


def with_current_grant(records: RegisterQueries, decision: Decision) -> Decision:
    """Return a draft correction or cancellation as it describes its grant now, without a prepared
    file that says otherwise. Any other decision is returned as it is."""
    if not decision.refers_to or decision.stage is not DecisionStage.IN_SIGNING:
        return decision
    grant = records.decision(decision.refers_to)
    current = follow_grant(decision, grant, records.changes_of(grant.id))
    return decision if current == decision else replace(current, paper=None)


def render_notice(
    sources: PaperSources, nomination_id: str, paper: NoticePaper, visibility: Visibility
) -> RenderedFile:
    """Render the notice that informs a unit of its nomination's result."""
    nomination = find_visible_nomination(sources.records, visibility, nomination_id)
    check_paper_exists(paper, notices(visibility, nomination))
    if paper is NoticePaper.NOTICE_OF_AWARD:
        content = _build_award_notice(sources, nomination)
    else:
        content = _build_non_award_notice(sources, nomination)
    return sources.drawn(DocumentKind(paper.value), content, nomination.stage_since, nomination_id)


def _build_award_notice(sources: PaperSources, nomination: Nomination) -> Content:
    decision = with_later_changes(sources, sources.records.decision(nomination.decision_id))
    found = [one for one in decision.standing if one.nomination_id == nomination.id]
    if not found:
        raise NotDrawn(paper=NoticePaper.NOTICE_OF_AWARD.value)
    office = sources.office_of(decision.province_id)
    award = sources.rulebooks.of(nomination).award(nomination.award_id)
    if nomination.is_decided_above and nomination.decided_at:
        # Our decision is only the forwarding letter: cite the higher authority's number and date.
        granting = replace(decision, number=nomination.decision_number)
        day = nomination.decided_at.astimezone(HANOI).date()
        return notice_of_award(granting, found[0], office, award, day)
    address = sources.address_of(decision)
    return notice_of_award(
        decision, found[0], office, award, decision_date(decision), address=address
    )


def _build_non_award_notice(sources: PaperSources, nomination: Nomination) -> Content:
    reason = sources.wording.retold("vi", nomination.reason)
    return notice_of_non_award(
        replace(nomination, reason=reason),
        sources.office(nomination),
        sources.rulebooks.of(nomination).award(nomination.award_id),
        sources.term("outcome.unit", nomination.outcome or nomination.stage.value),
        _count_of(sources, nomination),
    )


def _count_of(sources: PaperSources, nomination: Nomination) -> LineMinutes | None:
    """Return the nomination's line of the vote count that rejected it, if any."""
    lines: tuple[LineMinutes, ...] = ()
    if nomination.stage is NominationStage.NOT_RECOMMENDED and nomination.sitting_id:
        lines = minutes_of(sources.records.sitting(nomination.sitting_id)).lines
    elif nomination.stage is NominationStage.NOT_ACCLAIMED and nomination.round_id:
        round_ = sources.records.round(nomination.round_id)
        minutes = minutes_of_round(round_, find_rulebook(sources.rulebooks, round_))
        lines = minutes.lines if minutes else ()
    return next((one for one in lines if one.nomination_id == nomination.id), None)


def with_expected_prizes(
    sources: PaperSources, decisions: Iterable[Decision], at: datetime
) -> tuple[Decision, ...]:
    """Return the decisions, each draft with the prize money it would get if prepared at `at`.

    A prepared paper that shows other amounts is dropped.
    """
    every = tuple(with_current_grant(sources.records, one) for one in decisions)
    firsts = sources.records.nominations_by_id(
        one.recipients[0].nomination_id for one in every if one.stage is DecisionStage.IN_SIGNING
    )

    def with_money(one: Decision) -> Decision:
        first = firsts.get(one.recipients[0].nomination_id)
        if first is not None and one.stage is DecisionStage.IN_SIGNING:
            with suppress(PrizeUncertain):  # the signer gets this error when preparing it
                priced = add_prizes(one, sources.rulebooks.of(first), at)
                return priced if has_same_prizes(one, priced) else replace(priced, paper=None)
        return one

    priced = tuple(map(with_money, every))
    titles = {
        one.id: one for one in priced if one.is_title and one.stage is DecisionStage.IN_SIGNING
    }
    paid = sources.records.paid_by_other_titles(titles.values(), at)

    return tuple(deduct_other_titles(one, paid) if one.id in titles else one for one in priced)


def rules_of(sources: PaperSources, decision: Decision) -> Rulebook:
    """Return the decision's rulebook; all its nominations share one rule pack."""
    first = sources.records.nomination(decision.recipients[0].nomination_id)
    return sources.rulebooks.of(first)
