"""The page of the user's own account: password, sessions, tokens, e-mail preferences and absences."""

from collections.abc import Iterator
from datetime import timedelta
from functools import partial
from tempfile import TemporaryFile
from typing import Any

from fastapi import APIRouter
from pydantic import TypeAdapter
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.accounts.staff_accounts import list_substitute_options
from api.pages.base.act_forms import FormOptions, FormOptionsByRequest, build_fillable_act_forms
from api.pages.base.act_submission import submit_act_form
from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.form_parsing import (
    Form,
    FormError,
    read_form_password,
)
from api.pages.decisions.signing_certificate_trial import can_test_signing_certificate
from api.web.auth.authentication import change_password, read_session_secret
from api.web.files import stream_file
from api.web.route_classes import SnapshotRoute
from suyton.adapters.persistence.history.entry_filters import HistoryFilter
from suyton.adapters.persistence.paging import iterate_pages
from suyton.domain.accounts.requests import (
    EndAbsence,
    EnterAbsence,
)
from suyton.domain.accounts.state import Person
from suyton.domain.email_preferences import EMAIL_ADDRESS_PATTERN, EmailFrequency, EmailPreferences, EmailTopic
from suyton.domain.roles_and_permissions import STAND_IN_ROLES
from suyton.domain.waits.redaction import remove_tasks_hidden_from_author
from suyton.services.errors import SignInRefused

router = APIRouter(route_class=SnapshotRoute)


@router.get("/account")
def show_own_account(ctx: SignedIn) -> Response:
    credentials = ctx.container.database.credentials
    account_id = ctx.actor.account_id
    person = ctx.container.database.people.get_person(account_id)
    return_requests = [EndAbsence] if person.list_unexpired_substitutes(ctx.now) else []
    options_by_request: FormOptionsByRequest = {
        EnterAbsence: FormOptions({"substitute": list_substitute_options(ctx, person)})
    }
    return ctx.render_page(
        "account/own_account.html",
        appointments=ctx.current_appointments,
        sessions=credentials.list_open_sessions(
            account_id,
            read_session_secret(ctx.request),
            ctx.now,
            timedelta(minutes=ctx.container.settings.session_idle_minutes),
        ),
        api_tokens=credentials.list_api_tokens(account_id),
        may_try_signing=can_test_signing_certificate(ctx),
        substitutes=person.list_unexpired_substitutes(ctx.now),
        forms=build_fillable_act_forms(ctx, [EnterAbsence, *return_requests], options_by_request)
        if _has_role_allowing_stand_in(person, ctx)
        else [],
        passkeys=ctx.container.database.passkeys.list_passkeys(account_id),
        email_preferences=ctx.container.database.emails.find_preferences(account_id),
        last_email=next(iter(ctx.container.database.emails.list_sent_emails(account_id)), None),
        topic_options=ctx.build_select_options("told", EmailTopic),
        frequency_options=ctx.build_select_options("rhythm", EmailFrequency),
    )


@router.get("/account/data.json")
def download_own_data(ctx: SignedIn) -> Response:
    with ctx.container.exports.hold_slot():
        file = TemporaryFile()  # noqa: SIM115 (closed once it is sent)
        file.writelines(_generate_own_data_json(ctx))
    file.seek(0)
    return stream_file(file, f"{ctx.actor.account_id}.json", "application/json")


def _generate_own_data_json(ctx: PageContext) -> Iterator[bytes]:
    """Yield one JSON object in pieces, because the acts of many years are too large to hold in memory."""
    to_json = partial(TypeAdapter(Any).dump_json, indent=2)
    yield b"{\n"
    for name, value in _collect_own_personal_data(ctx).items():
        yield b"%s: %s,\n" % (to_json(name), to_json(value))

    filters = HistoryFilter(account_id=ctx.actor.account_id, visible_to=ctx.visibility.unredacted)
    pages = iterate_pages(partial(ctx.container.database.case_queries.list_audit_entries, filters))
    yield b'"acts": ['
    for index, entry in enumerate(entry for page in pages for entry in page):
        yield (b",\n" if index else b"\n") + to_json(remove_tasks_hidden_from_author(entry))
    yield b"\n]\n}\n"


def _collect_own_personal_data(ctx: PageContext) -> dict[str, object]:
    database = ctx.container.database
    account_id = ctx.actor.account_id
    return {
        "person": database.people.get_person(account_id),
        "sessions": database.credentials.list_open_sessions(account_id, read_session_secret(ctx.request), ctx.now),
        "tokens": database.credentials.list_api_tokens(account_id),
        "passkeys": [
            (passkey.name, passkey.created_at, passkey.used_at)
            for passkey in database.passkeys.list_passkeys(account_id)
        ],
        "letters_to": database.emails.find_preferences(account_id),
        "letters": database.emails.list_sent_emails(account_id),
        "kept_pages": ctx.sidebar_data.bookmarks,
        "drafts": ctx.saved_form_drafts,
    }


def _has_role_allowing_stand_in(person: Person, ctx: PageContext) -> bool:
    return any(
        appointment.role in STAND_IN_ROLES and not appointment.in_place_of
        for appointment in person.list_unexpired_appointments(ctx.now)
    )


@router.post("/account/acts/{name}")
async def submit_own_absence_act(name: str, ctx: SignedIn) -> Response:
    chain = f"account:{ctx.actor.account_id}"
    render_form = partial(show_own_account, ctx)
    return await submit_act_form(ctx, chain, (EnterAbsence, EndAbsence), name, render_form, redirect_to="/account")


@router.post("/account/password")
@form_route(show_own_account, "/account?changed=yes")
async def change_own_password(ctx: SignedIn, form: Form) -> None:
    """Change the user's password, end their other sessions and revoke their API tokens."""
    current_password = read_form_password(form, "secret")
    new_password = read_twice_typed_password(form)
    account = await run_in_threadpool(ctx.container.database.accounts.get_account, ctx.actor.account_id)
    try:
        await change_password(ctx.request, account, current_password, new_password, ctx.now)
    except SignInRefused:
        raise FormError("password_wrong", "secret") from None


@router.post("/account/sessions")
@form_route(show_own_account, "/account")
def end_other_sessions(ctx: SignedIn, form: Form) -> None:
    ctx.container.database.credentials.end_other_sessions(ctx.actor.account_id, read_session_secret(ctx.request))


@router.post("/account/mail")
@form_route(show_own_account, "/account")
def save_email_preferences(ctx: SignedIn, form: Form) -> None:
    """Save the user's e-mail preferences; an empty address turns e-mail off."""
    email_address = form.get_text("address")
    if email_address and not EMAIL_ADDRESS_PATTERN.fullmatch(email_address):
        raise FormError("address_unreadable", "address", given=email_address)
    frequencies_by_topic = {topic.value: form.parse_choice(topic.value, EmailFrequency) for topic in EmailTopic}
    preferences = EmailPreferences(ctx.actor.account_id, email_address, ctx.language, ctx.now, **frequencies_by_topic)
    ctx.container.database.emails.save_preferences(preferences)


@router.post("/account/tokens/{token_id}/end")
@form_route(show_own_account, "/account")
def revoke_api_token(token_id: str, ctx: SignedIn, form: Form) -> None:
    ctx.container.database.credentials.revoke_token(ctx.actor.account_id, token_id)


def read_twice_typed_password(form: Form) -> str:
    password = read_form_password(form, "password")
    if form.fields.get("again") != password:
        raise FormError("password_differs", "again")
    return password
