"""The way of a form that was sent: it is read, its act is done, and the next page follows.

``forms.py`` reads what was typed. ``answer_form`` has the act done, and goes on to the next page with
the receipt, or shows the form again with what was typed and the sentence that stands in the way.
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
from api.pages.desk import Desk, ProofNeeded
from api.pages.forms import (
    LETTERS_KEPT,
    LETTERS_OF_A_PLACE,
    PAPER_FIELD,
    AnyReceipt,
    ConfirmationNeeded,
    FieldFault,
    Form,
    FormFault,
    Refusal,
    case_of,
    count_of,
    local_path,
    sent_form,
)
from api.pages.news import news_before
from api.request_metrics import note_refusal
from suyton.domain.audit import Entry
from suyton.domain.documents import DocumentReference, is_scan
from suyton.domain.errors import DomainError, DossierIncomplete, KeyNeeded
from suyton.persistence.form_drafts import FormDraft
from workflows.addresses import update_id

Done = TypeVar("Done")
"""What an act gives: a receipt, which the next page shows, or anything else that names it."""


ShowPage = Callable[..., Response]


def answers_form(
    page: ShowPage, then: str | Callable[[Any], str] = case_of
) -> Callable[[Callable[..., Any]], Any]:
    """Make a route of a function that does what its ``form`` asks; see :func:`answer_form`.

    ``page`` is the route that shows the form. It is given what it takes of this one's address, and so are
    the braces of ``then``. A function that is not ``async`` runs in a thread.
    """

    def make_route(doing: Callable[..., Any]) -> Any:
        takes, shown = inspect.signature(doing), inspect.signature(page).parameters
        do = doing if inspect.iscoroutinefunction(doing) else partial(run_in_threadpool, doing)

        async def answer(**given: Any) -> Response:
            quoted = {name: quote(one) for name, one in given.items() if isinstance(one, str)}
            return await answer_form(
                given["desk"],
                lambda form: do(form=form, **given),
                then=then.format(**quoted) if isinstance(then, str) else then,
                again=partial(page, **{name: given[name] for name in given if name in shown}),
            )

        # FastAPI reads from the signature what to take from the request.
        asked = [one for one in takes.parameters.values() if one.name != "form"]
        answer.__signature__ = inspect.Signature(asked, return_annotation=Response)  # type: ignore[attr-defined]
        answer.__name__ = doing.__name__
        return answer

    return make_route


async def answer_form(
    desk: Desk,
    doing: Callable[[Form], Awaitable[Done]],
    *,
    then: str | Callable[[Done], str],
    again: ShowPage,
) -> Response:
    """Have ``doing`` do what the sent form asks, and go on to ``then``; where it is refused or to be
    looked at once more, show the form ``again``."""
    form = await sent_form(desk.request)
    try:
        answer = await _answer(desk, form, doing, then)
        if isinstance(answer, Response):
            return answer
        desk.refusal = answer
        return await run_in_threadpool(again)
    finally:
        await form.fields.close()


async def _answer(
    desk: Desk,
    form: Form,
    doing: Callable[[Form], Awaitable[Done]],
    then: str | Callable[[Done], str],
) -> Response | Refusal:
    try:
        form.check(desk.csrf)
        if form.text("review") == "keep":
            await store_files(desk, form)
            await run_in_threadpool(keep_draft, desk, form)
            return desk.go_on(local_path(desk.asked.get("then", desk.place)))
        if news := await run_in_threadpool(_find_news, desk, form):
            await store_files(desk, form)  # so that nobody need choose them again
            raise FormFault("case_moved", **desk.entry_facts(news))
        if form.text("review") == "change":
            form.stored[:] = form.kept
            raise ConfirmationNeeded
        done = await doing(form)
    except ConfirmationNeeded as needed:
        return Refusal("", form, 200, form.text("key"), tuple(form.stored), review=needed.review)
    except FormFault as fault:
        note_refusal(desk.request, fault.code)
        faults = tuple(FieldFault(desk.say_fault(one), one.field) for one in fault.faults)
        return Refusal(faults[0].sentence, form, 422, papers=tuple(form.stored), faults=faults)
    except KeyNeeded:
        with suppress(FormFault):  # what was typed waits where the form stands
            await run_in_threadpool(keep_draft, desk, form)
        raise ProofNeeded(desk, then if isinstance(then, str) else "") from None
    except DomainError as error:
        note_refusal(desk.request, error.code)
        status = status_of(error)
        # The engine may have taken the act in although it did not answer in time.
        key = form.text("key") if status == 503 else ""
        sentence, faults = await run_in_threadpool(_say_refusal, desk, error, form)
        return Refusal(sentence, form, status, key, tuple(form.stored), faults)
    forget = desk.parts.database.form_drafts.forget
    await run_in_threadpool(forget, desk.actor.account_id, desk.place, form.act)
    receipt = done if isinstance(done, AnyReceipt) else None
    if onward := form.text("onward"):
        return desk.go_on(local_path(onward), receipt)
    return desk.go_on(then if isinstance(then, str) else then(done), receipt)


async def store_files(desk: Desk, form: Form) -> tuple[DocumentReference, ...]:
    """Store the chosen files and add those kept from an earlier try of the same form."""
    form.stored[:] = form.kept
    uploaded: list[DocumentReference] = []
    for kind, upload in form.uploads:
        try:
            paper = await desk.parts.take_in(upload, kind, desk.actor.account_id, desk.now)
        except DomainError as refusal:
            refusal.concerns = (f"{PAPER_FIELD}{kind}",)
            raise
        # A new file replaces those stored for the same kind; a scan can be several photos.
        pages = uploaded if is_scan(kind) else []
        form.stored[:] = [kept for kept in form.stored if kept.kind != kind or kept in pages]
        form.stored.append(paper)
        uploaded.append(paper)
    return tuple(form.stored)


def keep_draft(desk: Desk, form: Form) -> None:
    """Keep a form as it is typed so far; one with a secret or a vote is kept nowhere.

    Raises:
        FormFault: it is longer than any form that people fill in.
    """
    if form.is_secret or not form.act:
        return
    typed = tuple(form.typed)
    letters = sum(len(name) + len(value) for name, value in typed)
    if letters > LETTERS_KEPT or len(desk.place + form.act) > LETTERS_OF_A_PLACE:
        raise FormFault("draft_too_long")
    draft = FormDraft(
        desk.actor.account_id,
        desk.place,
        form.act,
        desk.about or desk.case_title(desk.case),
        typed,
        tuple(form.stored),
        desk.now,
    )
    desk.parts.database.form_drafts.keep(draft)
    desk.saved_at = desk.now


def _find_news(desk: Desk, form: Form) -> Entry | None:
    """What somebody did to the case since the form's page was read, where that may change the
    person's mind. The same form sent again is no news."""
    seen = count_of(form.text("seen"))
    if not desk.case or seen is None:
        return None
    entries = desk.parts.database.watching.since(desk.case, seen)
    if update_id(desk.actor.account_id, form.text("key")) in {one.key for one in entries}:
        return None
    return news_before(form.act, entries, desk.actor, desk.now)


def _say_refusal(desk: Desk, error: DomainError, form: Form) -> tuple[str, tuple[FieldFault, ...]]:
    """A refusal in words, and beside which fields of the form it stands."""
    sentence = desk.refused(error)
    if isinstance(error, DossierIncomplete):
        missing = (f"{PAPER_FIELD}{kind}" for kind in error.facts["missing"].split(", "))
        lacking = desk.say("fault.paper_missing")
        return sentence, tuple(FieldFault(lacking, field) for field in missing)
    field = next((one for one in error.concerns if one in form.fields), "")
    return sentence, (FieldFault(sentence, field),)
