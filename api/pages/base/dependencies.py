"""The FastAPI dependencies that give a page its `PageContext`, and require a sign-in or a passkey."""

from dataclasses import replace
from datetime import UTC, datetime
from typing import Annotated

from fastapi import Depends, Request

from api.pages.base.context import PageContext
from api.pages.base.nomination_filter_parsing import parse_past_day
from api.web.auth.authentication import get_request_language, identify_user_by_session
from api.web.auth.passkeys import needs_passkey_check
from api.web.container import READ_METHODS, get_app_container
from api.web.templating import build_case_url


def build_page_context(request: Request) -> PageContext:
    container = get_app_container(request)
    ctx = PageContext(request, container, get_request_language(request), datetime.now(UTC))
    with container.database.bypass_snapshot():
        identity = identify_user_by_session(request, ctx.now)
    if identity is None or identity.session is None:
        return ctx

    ctx.name_lookup.provinces_by_id = dict(identity.provinces)
    ctx.actor = replace(identity.actor, is_unproved=needs_passkey_check(identity, ctx.now))
    ctx.csrf = identity.session.csrf
    request.state.actor = ctx.actor
    return ctx


AnyContext = Annotated[PageContext, Depends(build_page_context)]


class SignInNeeded(Exception):
    """The user must sign in, and is then redirected back."""

    def __init__(self, ctx: PageContext, redirect_url: str = "") -> None:
        self.ctx = ctx
        self._then = redirect_url
        super().__init__()

    @property
    def return_url(self) -> str:
        path = self.ctx.request.url.path
        page_path, is_act, _ = path.partition("/acts/")
        if is_act:
            return page_path
        if self.ctx.request.method in READ_METHODS:
            return self.ctx.current_url
        return self._then or build_case_url(self.ctx.case_chain) or "/"


class PasskeyNeeded(SignInNeeded):
    """The user must confirm with their passkey before continuing."""


def require_signed_in(ctx: AnyContext) -> PageContext:
    if not ctx.is_signed_in:
        raise SignInNeeded(ctx)
    if ctx.case_chain and ctx.request.method in READ_METHODS:
        # Read the revision before the case, so that the page is never older than its revision.
        _ = ctx.seen_revision
    return ctx


SignedIn = Annotated[PageContext, Depends(require_signed_in)]


def require_passkey_confirmation(ctx: SignedIn) -> PageContext:
    if ctx.actor.is_unproved:
        raise PasskeyNeeded(ctx)
    return ctx


PasskeyConfirmed = Annotated[PageContext, Depends(require_passkey_confirmation)]


def set_viewed_past_day(ctx: SignedIn, on: str = "") -> PageContext:
    ctx.past_day = parse_past_day(on, ctx.now)
    if ctx.past_day:
        # Show units under the names that they had on that day.
        ctx.name_lookup = ctx.build_name_lookup(ctx.past_day)
    return ctx


SignedInAsOfDay = Annotated[PageContext, Depends(set_viewed_past_day)]
