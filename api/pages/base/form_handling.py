"""Handling of submitted forms: perform the act, then redirect or show the errors.

``forms.py`` parses the fields. ``handle_submitted_form`` performs the act and redirects with the receipt, or
renders the form again with the typed values and the error message.
"""

import inspect
from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial
from typing import Any, TypeVar
from urllib.parse import quote

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.errors import status_of
from api.pages.base.concurrent_changes import find_conflicting_entry
from api.pages.base.context import PageContext, PasskeyNeeded
from api.pages.base.forms import (
    MAX_DRAFT_CHARS,
    MAX_STORED_URL_CHARS,
    PAPER_FIELD,
    AnyReceipt,
    ConfirmationNeeded,
    FieldError,
    Form,
    FormError,
    Refusal,
    local_path,
    parse_count,
    read_posted_form,
    receipt_case_url,
)
from api.web.middleware.request_metrics import note_refusal
from suyton.adapters.persistence.form_drafts import FormDraft
from suyton.domain.audit import Entry
from suyton.domain.documents import DocumentReference, is_scan
from suyton.domain.errors import DomainError, DossierIncomplete, KeyNeeded
from workflows.base.ids import update_id

Done = TypeVar("Done")
"""An act's result: a receipt, which the next page shows, or any other value."""


ShowPage = Callable[..., Response]


def form_route(
    page: ShowPage, then: str | Callable[[Any], str] = receipt_case_url
) -> Callable[[Callable[..., Any]], Any]:
    """Turn a function that handles a ``form`` into a route; see :func:`handle_submitted_form`.

    ``page`` is the route that renders the form. It receives those of this route's parameters that
    it declares, and they also fill the braces in ``then``. A function that is not ``async`` runs in
    a thread.
    """

    def make_route(doing: Callable[..., Any]) -> Any:
        signature, page_params = inspect.signature(doing), inspect.signature(page).parameters
        do = doing if inspect.iscoroutinefunction(doing) else partial(run_in_threadpool, doing)

        async def answer(**given: Any) -> Response:
            quoted = {name: quote(one) for name, one in given.items() if isinstance(one, str)}
            return await handle_submitted_form(
                given["ctx"],
                lambda form: do(form=form, **given),
                then=then.format(**quoted) if isinstance(then, str) else then,
                again=partial(page, **{name: given[name] for name in given if name in page_params}),
            )

        # FastAPI reads the route's parameters from its signature.
        route_params = [one for one in signature.parameters.values() if one.name != "form"]
        answer.__signature__ = inspect.Signature(route_params, return_annotation=Response)  # type: ignore[attr-defined]
        answer.__name__ = doing.__name__
        return answer

    return make_route


async def handle_submitted_form(
    ctx: PageContext, doing: Callable[[Form], Awaitable[Done]], *, then: str | Callable[[Done], str], again: ShowPage
) -> Response:
    """Handle the submitted form with ``doing``, and redirect to ``then``.

    If the form is refused or needs confirmation, render it with ``again`` instead.
    """
    form = await read_posted_form(ctx.request)
    try:
        answer = await _answer(ctx, form, doing, then)
        if isinstance(answer, Response):
            return answer
        ctx.refusal = answer
        return await run_in_threadpool(again)
    finally:
        await form.fields.close()


async def _answer(
    ctx: PageContext, form: Form, doing: Callable[[Form], Awaitable[Done]], then: str | Callable[[Done], str]
) -> Response | Refusal:
    try:
        form.check(ctx.csrf)
        if form.text("review") == "keep":
            await store_files(ctx, form)
            await run_in_threadpool(save_form_draft, ctx, form)
            return ctx.go_on(local_path(ctx.asked.get("then", ctx.place)))
        if news := await run_in_threadpool(_find_concurrent_change, ctx, form):
            await store_files(ctx, form)  # so that the user need not upload them again
            raise FormError("case_moved", **ctx.entry_facts(news))
        if form.text("review") == "change":
            form.stored[:] = form.kept
            raise ConfirmationNeeded
        done = await doing(form)
    except ConfirmationNeeded as needed:
        return Refusal("", form, 200, form.text("key"), tuple(form.stored), review=needed.review)
    except FormError as exc:
        note_refusal(ctx.request, exc.code)
        faults = tuple(FieldError(ctx.format_form_error(one), one.field) for one in exc.faults)
        return Refusal(faults[0].sentence, form, 422, papers=tuple(form.stored), faults=faults)
    except KeyNeeded:
        with suppress(FormError):  # save a draft, to restore after the passkey prompt
            await run_in_threadpool(save_form_draft, ctx, form)
        raise PasskeyNeeded(ctx, then if isinstance(then, str) else "") from None
    except DomainError as error:
        note_refusal(ctx.request, error.code)
        status = status_of(error)
        # Temporal may have accepted the act despite the timeout, so a retry reuses the key.
        key = form.text("key") if status == 503 else ""
        sentence, faults = await run_in_threadpool(_format_refusal, ctx, error, form)
        return Refusal(sentence, form, status, key, tuple(form.stored), faults)
    forget = ctx.container.database.form_drafts.forget
    await run_in_threadpool(forget, ctx.actor.account_id, ctx.place, form.act)
    receipt = done if isinstance(done, AnyReceipt) else None
    if onward := form.text("onward"):
        return ctx.go_on(local_path(onward), receipt)
    return ctx.go_on(then if isinstance(then, str) else then(done), receipt)


async def store_files(ctx: PageContext, form: Form) -> tuple[DocumentReference, ...]:
    """Store the uploaded files, and add those from an earlier attempt at the same form."""
    form.stored[:] = form.kept
    uploaded: list[DocumentReference] = []
    for kind, upload in form.uploads:
        try:
            paper = await ctx.container.take_in(upload, kind, ctx.actor.account_id, ctx.now)
        except DomainError as refusal:
            refusal.concerns = (f"{PAPER_FIELD}{kind}",)
            raise
        # A new file replaces those stored for the same kind; a scan can be several photos.
        pages = uploaded if is_scan(kind) else []
        form.stored[:] = [kept for kept in form.stored if kept.kind != kind or kept in pages]
        form.stored.append(paper)
        uploaded.append(paper)
    return tuple(form.stored)


def save_form_draft(ctx: PageContext, form: Form) -> None:
    """Save the form as a draft, unless it contains a secret or a vote.

    Raises:
        FormError: the draft is too long.
    """
    if form.is_secret or not form.act:
        return
    typed = tuple(form.typed)
    length = sum(len(name) + len(value) for name, value in typed)
    if length > MAX_DRAFT_CHARS or len(ctx.place + form.act) > MAX_STORED_URL_CHARS:
        raise FormError("draft_too_long")
    draft = FormDraft(
        ctx.actor.account_id,
        ctx.place,
        form.act,
        ctx.about or ctx.case_title(ctx.case),
        typed,
        tuple(form.stored),
        ctx.now,
    )
    ctx.container.database.form_drafts.keep(draft)
    ctx.saved_at = ctx.now


def _find_concurrent_change(ctx: PageContext, form: Form) -> Entry | None:
    """Find an audit entry, newer than the form's page, that might change the user's mind.

    Return None if this same form has already been recorded.
    """
    seen = parse_count(form.text("seen"))
    if not ctx.case or seen is None:
        return None
    entries = ctx.container.database.watching.since(ctx.case, seen)
    if update_id(ctx.actor.account_id, form.text("key")) in {one.key for one in entries}:
        return None
    return find_conflicting_entry(form.act, entries, ctx.actor, ctx.now)


def _format_refusal(ctx: PageContext, error: DomainError, form: Form) -> tuple[str, tuple[FieldError, ...]]:
    """Return a refusal's message, and the field errors to show in the form."""
    sentence = ctx.refused(error)
    if isinstance(error, DossierIncomplete):
        missing = (f"{PAPER_FIELD}{kind}" for kind in error.facts["missing"].split(", "))
        lacking = ctx.say("fault.paper_missing")
        return sentence, tuple(FieldError(lacking, field) for field in missing)
    field = next((one for one in error.concerns if one in form.fields), "")
    return sentence, (FieldError(sentence, field),)
