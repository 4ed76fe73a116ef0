"""Routes for sessions and tokens, and for the caller's tasks, notices and audit log search."""

from datetime import UTC, datetime, timedelta
from typing import Annotated

from fastapi import Depends, Request, Response
from pydantic import AwareDatetime
from starlette.concurrency import run_in_threadpool

from api.routes.query_params import CallerVisibility, WantedPage
from api.schemas import examples
from api.schemas.answers import Listed, TaskShown
from api.schemas.people import (
    Me,
    ProgramJoining,
    ProgramSignIn,
    SessionOpened,
    SignIn,
    TokenIssued,
    TokenWanted,
)
from api.services.queries.explanations import DeadlineSources
from api.services.queries.recent_acts import RecentAct, find_recent_acts
from api.web.auth.identity import SignedIn, admit_person, finish_session, start_session
from api.web.container import AppContainer, Container, container_of
from api.web.openapi import listing, operation
from api.web.routing import json_router
from suyton.adapters.persistence.accounts import Account
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.credentials import TokenInfo
from suyton.domain.audit import SealedEntry
from suyton.domain.errors import KeyNeeded
from suyton.ports import Notice

router = json_router(tags=["sign-in"])

_TOKEN = TokenIssued.of("st_…", examples.TOKEN)
_SESSION = {"account": examples.ACCOUNT, "csrf": "b7c1…", "expires_at": "2023-12-27T19:30:00Z"}
_ME = {"account": examples.ACCOUNT, "appointments": [examples.APPOINTMENT]}

BY_PASSWORD = ("sign_in_refused", "key_needed", "too_many_attempts")
"""Problems of signing in by password."""


async def _by_password(
    request: Request, credentials: SignIn | ProgramSignIn, now: datetime
) -> Account:
    """Authenticate by password; raise as :func:`admit_person` does.

    Raises KeyNeeded for an account with a passkey, which must sign in on the pages.
    """
    account = await admit_person(request, credentials.login, credentials.password, now)
    if await run_in_threadpool(container_of(request).database.passkeys.has, account.id):
        raise KeyNeeded()
    return account


@router.post(
    "/session",
    **operation(
        "Sign in with a browser's session", _SESSION, *BY_PASSWORD, status=201, public=True
    ),
)
async def open_session(
    wanted: SignIn, request: Request, response: Response, container: AppContainer
) -> SessionOpened:
    """Set the session cookie, and return the token that acts must send in X-CSRF-Token."""
    now = datetime.now(UTC)
    account = await _by_password(request, wanted, now)
    _, session = await run_in_threadpool(start_session, container, response, account, now)
    response.headers["Location"] = "/api/v1/me"
    return SessionOpened(account=account, csrf=session.csrf, expires_at=session.expires_at)


@router.delete(
    "/session", **operation("Sign out of the browser's session", None, "csrf_missing", status=204)
)
def end_session(caller: SignedIn, request: Request, response: Response) -> None:
    """End the session and delete its cookie."""
    finish_session(request, response)


@router.get("/me", **operation("Who I am, and the appointments I hold now", _ME))
def me(caller: SignedIn) -> Me:
    """Get the caller's account and current appointments."""
    held = [one for one in caller.actor.appointments if one.is_live(caller.at)]
    return Me(account=caller.account, appointments=held)


@router.post(
    "/tokens",
    **operation("Get a token for a program", _TOKEN, *BY_PASSWORD, status=201, public=True),
)
async def issue_token(
    wanted: ProgramSignIn, request: Request, response: Response, container: AppContainer
) -> TokenIssued:
    """Issue a token, which is shown only once. Send it as `Authorization: Bearer …`.

    A form with the same fields returns the token as plain text, for a shell.
    """
    now = datetime.now(UTC)
    account = await _by_password(request, wanted, now)
    return await run_in_threadpool(_issue_token, container, response, account, wanted, now)


def _issue_token(
    container: Container, response: Response, account: Account, options: TokenWanted, now: datetime
) -> TokenIssued:
    expires_at = None if options.days is None else now + timedelta(days=options.days)
    secret, known = container.database.credentials.issue_token(
        account.id, options.name, now, expires_at, reads_only=options.reads_only, only=options.only
    )
    response.headers["Location"] = f"/api/v1/tokens/{known.id}"
    return TokenIssued.of(secret, known)


@router.post(
    "/tokens/of-programs",
    **operation(
        "Get the token of a program with its own account",
        _TOKEN,
        "link_used",
        status=201,
        public=True,
    ),
)
def join_program(
    wanted: ProgramJoining, response: Response, container: AppContainer
) -> TokenIssued:
    """Redeem an account's single-use invitation link for an API token.

    The account can then no longer sign in with a password. A new link revokes the token.
    """
    now, code = datetime.now(UTC), wanted.link.rpartition("/")[2]
    account = container.database.credentials.make_service_account(code, now)
    return _issue_token(container, response, account, wanted, now)


@router.get("/tokens", **listing("My tokens", examples.TOKEN))
def tokens(caller: SignedIn, container: AppContainer) -> Listed[TokenInfo]:
    """List the caller's tokens, without their secrets."""
    return Listed(items=list(container.database.credentials.tokens(caller.account.id)))


@router.delete(
    "/tokens/{token_id}", **operation("End a token", None, "unknown", "csrf_missing", status=204)
)
def revoke_token(token_id: str, caller: SignedIn, container: AppContainer) -> None:
    """Revoke one of the caller's tokens immediately."""
    container.database.credentials.revoke_token(caller.account.id, token_id)


work_router = json_router(tags=["work"])


@work_router.get("/tasks", **listing("My tasks", examples.TASK))
def tasks(caller: SignedIn, container: AppContainer) -> Listed[TaskShown]:
    """List the tasks of the caller's current roles, soonest due first, with their clauses.

    Tasks that are waiting for an opinion come last.
    """
    found = {one.task: one.agencies for one in container.records.todos(caller.actor, caller.at)}
    dues = DeadlineSources(container.records, container.rulebooks)
    return Listed(items=TaskShown.every(found, dues, caller.at))


@work_router.get(
    "/recent-acts", **operation("My recent acts", [RecentAct(examples.AUDIT_ENTRY, "take_back")])
)
def recent_acts(caller: SignedIn, container: AppContainer) -> tuple[RecentAct, ...]:
    """List the last seven days' acts, newest first. `undone_by` names the act that undoes one."""
    return tuple(find_recent_acts(container.database, caller.account.id, caller.at))


@work_router.get("/notices", **listing("My notices", examples.NOTICE))
def notices(caller: SignedIn, container: AppContainer, page: WantedPage) -> Listed[Notice]:
    """List notices, newest first. `code` names a message, and `facts` are its values."""
    found = container.records.notices(caller.actor, caller.at, page.cursor, page.limit)
    return Listed.of(found)


def read_filter(
    visibility: CallerVisibility,
    noun: str = "",
    chain: str = "",
    unit_id: str = "",
    bloc_id: str = "",
    award_id: str = "",
    stage: str = "",
    account_id: str = "",
    tag: str = "",
    since: AwareDatetime | None = None,
    before: AwareDatetime | None = None,
    signer_id: str = "",
) -> HistoryFilter:
    """Build the audit log filter from the query parameters and the caller's visibility."""
    return HistoryFilter(
        chain=chain,
        noun=noun,
        unit_id=unit_id,
        bloc_id=bloc_id,
        award_id=award_id,
        stage=stage,
        account_id=account_id,
        tag=tag,
        since=since,
        before=before,
        signer_id=signer_id,
        visible_to=visibility,
    )


@work_router.get("/history", **listing("Search the audit log", examples.AUDIT_ENTRY))
def history(
    wanted: Annotated[HistoryFilter, Depends(read_filter)],
    container: AppContainer,
    page: WantedPage,
) -> Listed[SealedEntry]:
    """Search the audit log: newest first, or in order for a single chain.

    `account_id` finds the entries that a person made. `signer_id` finds the decisions that they
    signed, whoever entered them: one entry each, none that was corrected or annulled. `signature`
    names the signer of such an entry.
    """
    return Listed.of(container.records.history(wanted, page.cursor, page.limit))
