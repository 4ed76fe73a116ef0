"""The preview of a decision's latest file: its scan, its stored PDF or its draft."""

from typing import Any
from urllib.parse import quote

from api.pages.base.context import PageContext
from api.pages.decisions.drafting import list_provinces_user_may_draft_in
from api.pages.decisions.hand_signed_entry import build_scan_preview
from suyton.adapters.documents.uploads.previews import PREVIEWABLE_MEDIA_TYPES
from suyton.domain.decision.issuing.paper import PaperStage, map_files_by_stage
from suyton.domain.decision.state import Decision
from suyton.domain.errors import DomainError, NotAScan
from suyton.services.files import open_decision_pdf
from suyton.services.papers.decisions import DecisionPaper, render_decision_pdf
from suyton.services.papers.previews import build_inline_preview, build_paper_preview


def read_stored_decision_pdf(ctx: PageContext, decision_id: str, stage: PaperStage) -> bytes:
    queries = ctx.queries_as_of_day
    store = ctx.container.store
    with open_decision_pdf(queries, store, ctx.visibility, decision_id, stage) as content:
        return content.read()


def build_decision_preview(ctx: PageContext, decision: Decision) -> dict[str, Any]:
    """Return template variables to preview the decision's latest file; on failure `preview_error` says why."""
    papers_url = f"/decisions/{quote(decision.id)}/papers"
    stored_stages = [stage for stage, file in map_files_by_stage(decision).items() if file is not None]
    context: dict[str, object] = {
        "preview": None,
        "preview_error": "",
        "has_unconfirmed_legal_basis": False,
    }
    try:
        if decision.scan:
            if decision.scan.media_type not in PREVIEWABLE_MEDIA_TYPES:
                raise NotAScan(name=decision.scan.name)
            scan_url = f"/papers/{decision.scan.sha256}" if ctx.past_day else f"{papers_url}/issued"
            return context | {"preview": build_scan_preview(ctx, decision.scan, scan_url)}
        if stored_stages:
            content = read_stored_decision_pdf(ctx, decision.id, stored_stages[-1])
            if ctx.past_day:
                return context | {"preview": build_inline_preview(content)}
            return context | {"preview": build_paper_preview(content, f"{papers_url}/{stored_stages[-1]}")}
        if not decision.current_recipients:
            return context | {"preview_error": ctx.say("page.decision.no_names")}
        if ctx.past_day:
            return context | {"preview_error": ctx.say("page.past.no_paper")}
        draft_pdf = render_decision_pdf(ctx.container.paper_sources, decision.id, DecisionPaper.DRAFT, ctx.reader)
        office = ctx.container.paper_sources.issuing_offices(decision.province_id)
        may_draft = bool(list_provinces_user_may_draft_in(ctx))
        are_bases_confirmed = all(basis.confirmed for basis in office.list_legal_bases_in_force(ctx.today))
        return context | {
            "preview": build_paper_preview(draft_pdf.content, f"{papers_url}/drawn/draft"),
            "has_unconfirmed_legal_basis": may_draft and not are_bases_confirmed,
        }
    except DomainError as error:
        return context | {"preview_error": ctx.format_domain_error(error)}
