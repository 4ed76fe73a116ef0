"""A province's paper settings: letterhead, Word templates, numbers, signing mode and archive."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from enum import StrEnum
from functools import partial

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.admin.provinces import (
    check_archive,
    check_province_staff,
    open_acts,
    render_province_tab,
)
from api.pages.base.act_forms import (
    FileField,
    Offer,
    Offers,
    build_form,
    build_forms,
    do_act,
    read_act,
    takes_papers_of,
)
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import handle_submitted_form
from api.pages.base.forms import AnyReceipt, Form, Refusal, Review, parse_year
from api.pages.base.reviews import check_reviewed
from api.schemas.fields import Year
from api.services.papers.previews import PaperShown, build_inline_preview
from api.services.papers.samples import sample_draft, sample_paper, samples, template_of
from api.services.queries.retention import (
    list_awaiting_handover,
    list_missing_papers,
    since,
    title,
    until,
)
from api.web.archive_package import pack_year
from api.web.files import send_paper
from api.web.routing import page_router
from suyton.adapters.rules.retention import retention
from suyton.domain.decision.signing_mode import SigningMode
from suyton.domain.documents import DocumentKind, DraftPaper
from suyton.domain.request import name_of
from suyton.domain.units.centre import (
    ChooseSigningMode,
    ContinueNumbers,
    DropTemplate,
    EnterOffice,
    HandOver,
    OnCentre,
    ShareRegister,
    UseTemplate,
    format_office_field,
)
from suyton.domain.units.own_papers import OwnOffice
from suyton.papers.draft_samples import SAMPLED
from suyton.papers.office import Basis

router = page_router("/provinces")

GROUPS = {
    "standing": (
        ("standing_name",),
        ("standing_parent", "standing_lines"),
        ("standing_symbol", "standing_head", "standing_head_name"),
        ("standing_division", "standing_address"),
    ),
    "committee": (("committee_name",), ("committee_lines", "committee_symbol", "place_name")),
    "council": (("council_lines", "council_symbol"),),
    "decisions": (("carried_out_by",), ("copies_to",)),
}
"""The letterhead form's fields by group and row. Those that change most often come first."""


class PapersPart(StrEnum):
    """The tabs of the province's page that concern its papers."""

    OFFICE = "office"
    TEMPLATES = "templates"
    NUMBERS = "numbers"
    SIGNING = "signing"
    ARCHIVE = "archive"


@router.get("/{province_id}/office")
def show_office(province_id: str, ctx: SignedIn) -> Response:
    """Show the header and footer details of papers, which the administrator can edit."""
    offices = ctx.container.papers.office_of
    along = offices.along(province_id)
    return render_province_tab(
        ctx,
        province_id,
        PapersPart.OFFICE,
        may_enter=EnterOffice.act in open_acts(ctx, province_id),
        groups=GROUPS,
        shown_now=_find_own_office(ctx, province_id),
        along=along.said,
        laws=[
            (one.text, _describe_legal_basis(ctx, one))
            for one in along.bases
            if one.is_needed(ctx.today)
        ],
        looks=_render_previews(ctx, province_id, ctx.refusal) if ctx.refusal else {},
    )


@router.get("/{province_id}/templates")
def list_templates(province_id: str, ctx: SignedIn) -> Response:
    """List the papers, each with a sample and the template that it uses."""
    sources = ctx.container.papers
    own = sources.office_of.own(province_id).templates
    acts = open_acts(ctx, province_id)
    drafts = ctx.worded("draft", DraftPaper)
    offers: Offers = {
        UseTemplate: Offer({"draft": drafts}, papers=[FileField("draft_template", needed=True)]),
        DropTemplate: Offer({"draft": [one for one in drafts if one[0] in own]}),
    }
    offered: list[type[OnCentre]] = [UseTemplate, *([DropTemplate] if own else [])]
    return render_province_tab(
        ctx,
        province_id,
        PapersPart.TEMPLATES,
        own=own,
        drafts=tuple(DraftPaper),
        sampled=SAMPLED,
        kinds=[one for one in DocumentKind if one not in SAMPLED],
        is_own=sources.renderer.is_own,
        forms=build_forms(ctx, [one for one in offered if one.act in acts], offers),
    )


@router.get("/{province_id}/numbers")
def list_number_series(province_id: str, ctx: SignedIn) -> Response:
    """List each number series with its next number."""
    symbols = ctx.container.papers.office_of(province_id).symbols
    given = ctx.container.database.centres.next_numbers(province_id, ctx.register_year, symbols)
    may = ContinueNumbers.act in open_acts(ctx, province_id)
    is_shared = ctx.container.papers.office_of.own(province_id).is_register_shared
    offers: Offers = {
        ContinueNumbers: Offer({"symbol": [(one, one) for one in symbols]}),
        ShareRegister: Offer(defaults={"is_shared": is_shared}),
    }
    return render_province_tab(
        ctx,
        province_id,
        PapersPart.NUMBERS,
        numbers=given,
        forms=build_forms(ctx, [ContinueNumbers, ShareRegister], offers) if may else [],
    )


@router.get("/{province_id}/signing")
def show_signing_mode(province_id: str, ctx: SignedIn) -> Response:
    """Show how the province signs; its administrator chooses it here."""
    policy = ctx.container.papers.office_of.own(province_id).signing
    return render_province_tab(
        ctx,
        province_id,
        PapersPart.SIGNING,
        policy=policy,
        modes=tuple(SigningMode),
        may_choose=ChooseSigningMode.act in open_acts(ctx, province_id),
    )


@router.get("/{province_id}/archive")
def show_archive(province_id: str, ctx: SignedIn) -> Response:
    """Show a year's dossiers due for the historical archive, and past handovers."""
    check_archive(ctx, province_id)
    container, asked = ctx.container, ctx.given("year")
    taken = container.database.centres.handovers(province_id)
    known = container.records.years(container.records.visibility_of_centre(province_id))
    years = range(known.start, ctx.register_year) if known else range(0)
    of_year = partial(
        list_awaiting_handover,
        container.database,
        container.rulebooks,
        province_id,
        today=ctx.today,
    )
    # Default to the oldest year that has dossiers to hand over, and no handover yet.
    untouched = (one for one in years if one not in {of.year for of in taken} and of_year(one))
    year = parse_year(asked) or next(untouched, ctx.register_year - 1)
    dossiers = of_year(year)
    may = dossiers and HandOver.act in open_acts(ctx, province_id)
    offer = Offer(defaults={"year": year}, hidden=["year"])
    return render_province_tab(
        ctx,
        province_id,
        PapersPart.ARCHIVE,
        year=year,
        years=years,
        due=retention().archived_until(year),
        source=retention().archived_by.source,
        dossiers=dossiers,
        taken=[one for one in taken if one.year == year],
        former=[one for one in ctx.names.provinces.values() if one.merged_into == province_id],
        title_of=partial(title, ctx.term),
        since=since,
        until=until,
        lacks=partial(list_missing_papers, rulebooks=container.rulebooks),
        forms=[build_form(ctx, HandOver, offer)] if may else [],
    )


@router.get("/{province_id}/archive/package")
def download_archive(province_id: str, year: Year, ctx: SignedIn) -> Response:
    """Download a year's dossiers as one archive package."""
    check_archive(ctx, province_id)
    return pack_year(ctx.container, province_id, year, ctx.now)


@router.get("/{province_id}/papers/{kind}")
def show_sample_paper(
    province_id: str, kind: DocumentKind, ctx: SignedIn, page: int = 0
) -> Response:
    """Render a sample paper with the province's current settings."""
    check_province_staff(ctx, province_id)
    paper = sample_paper(ctx.container.papers, province_id, kind, ctx.now)
    return send_paper(paper, page)


@router.get("/{province_id}/drafts/{draft}")
def download_sample_draft(province_id: str, draft: DraftPaper, ctx: SignedIn) -> Response:
    """Download a Word draft filled with sample data."""
    check_province_staff(ctx, province_id)
    return send_paper(sample_draft(ctx.container.papers, province_id, draft, ctx.now))


@router.get("/{province_id}/drafts/{draft}/template")
def download_province_template(province_id: str, draft: DraftPaper, ctx: SignedIn) -> Response:
    """Download the Word template that the province uses."""
    check_province_staff(ctx, province_id)
    return send_paper(template_of(ctx.container.papers, draft, province_id))


@router.post("/{province_id}/{part}/acts/{name}")
@takes_papers_of([UseTemplate])
async def do_papers_act(province_id: str, part: PapersPart, name: str, ctx: SignedIn) -> Response:
    """Handle a form submitted from one of the paper settings tabs."""
    here = f"/provinces/{province_id}/{part}"
    again = partial(_PAGES[part], province_id, ctx)
    if name == name_of(EnterOffice):
        return await handle_submitted_form(
            ctx, partial(_enter, ctx, province_id), then=here, again=again
        )
    allowed = (
        UseTemplate,
        DropTemplate,
        ContinueNumbers,
        ShareRegister,
        ChooseSigningMode,
        HandOver,
    )
    return await do_act(ctx, f"province:{province_id}", allowed, name, again, then=here)


# --- letterhead details ---


def _describe_legal_basis(ctx: PageContext, basis: Basis) -> str:
    """Describe a legal basis of papers, noting if its title is unconfirmed."""
    key = "page.office.law" if basis.confirmed else "page.office.law_unread"
    return ctx.say(key, text=basis.text, since=basis.valid_from)


def _find_own_office(ctx: PageContext, province_id: str) -> OwnOffice:
    """Return the details that papers print today, to prefill the form."""
    offices = ctx.container.papers.office_of
    own = offices.own(province_id).office
    return replace(offices(province_id).said, left_out=own.left_out, bases=own.bases)


def _read_own_office(ctx: PageContext, province_id: str, form: Form) -> EnterOffice:
    """Read the form into a request with only the province's overrides. Raises FormErrors."""
    offices = ctx.container.papers.office_of
    typed = read_act(form, EnterOffice, ctx.actor).with_content_sum()
    own = typed.beyond(
        offices.along(province_id).said,
        _find_own_office(ctx, province_id),
        offices.own(province_id).office,
    )
    return EnterOffice(ctx.actor, **vars(own), asked=typed.asked)


async def _enter(ctx: PageContext, province_id: str, form: Form) -> AnyReceipt:
    wanted = await run_in_threadpool(_read_own_office, ctx, province_id, form)
    await check_reviewed(ctx, form, partial(_review_office_changes, ctx, province_id, wanted))
    return await ctx.container.acts.do(province_id, form.key, wanted)


def _review_office_changes(ctx: PageContext, province_id: str, request: EnterOffice) -> Review:
    """Describe the changes for review. Raises if papers could not be rendered with them."""
    sources = ctx.container.papers
    check_province_staff(ctx, province_id)
    samples(sources, province_id, request, ctx.now)
    after = sources.office_of.along(province_id).with_overrides(request)
    proposed = replace(after.said, left_out=request.left_out, bases=request.bases)
    before = _find_own_office(ctx, province_id)
    changed = proposed.changes(before)
    rows = [
        (ctx.field(name_of(EnterOffice), name), format_office_field(one))
        for name, one in changed.items()
    ] or [(ctx.say("page.office.changes"), ctx.say("page.office.no_changes"))]
    return Review(rows, details=before)


def _render_previews(
    ctx: PageContext, province_id: str, refusal: Refusal
) -> Mapping[DocumentKind, PaperShown]:
    """Render sample papers with the typed details, to show beside the review."""
    if refusal.review is None or not refusal.review.said:
        return {}
    request = _read_own_office(ctx, province_id, refusal.form)
    pdfs = samples(ctx.container.papers, province_id, request, ctx.now)
    return {kind: build_inline_preview(pdf) for kind, pdf in pdfs.items()}


_PAGES: Mapping[PapersPart, Callable[..., Response]] = {
    PapersPart.OFFICE: show_office,
    PapersPart.TEMPLATES: list_templates,
    PapersPart.NUMBERS: list_number_series,
    PapersPart.SIGNING: show_signing_mode,
    PapersPart.ARCHIVE: show_archive,
}
