"""A user's bookmarks and notices."""

from starlette.responses import Response

from api.pages.base.context import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import MAX_STORED_URL_CHARS, Form, FormError, local_path
from api.web.routing import page_router
from suyton.adapters.persistence.personal import MOST_LINKS

router = page_router()

MAX_BOOKMARK_NAME_LENGTH = 80


@router.get("/links")
def list_kept_links(ctx: SignedIn) -> Response:
    """List the user's bookmarks."""
    return ctx.page("links.html", kept=ctx.kept)


@router.post("/links")
@form_route(list_kept_links, str)
def keep_link(ctx: SignedIn, form: Form) -> str:
    """Bookmark a page of this site under a name, and redirect back to it."""
    name, address = form.text("name")[:MAX_BOOKMARK_NAME_LENGTH], local_path(form.text("address"))
    if not name:
        raise FormError("link_unnamed")
    if len(address) > MAX_STORED_URL_CHARS:
        raise FormError("link_too_long")
    personal = ctx.container.database.personal
    if not personal.keep(ctx.actor.account_id, name, address):
        raise FormError("links_full", most=str(MOST_LINKS))
    return address


@router.post("/links/{link_id}/drop")
@form_route(list_kept_links, "/links")
def drop_link(link_id: int, ctx: SignedIn, form: Form) -> None:
    """Delete a bookmark."""
    ctx.container.database.personal.drop(ctx.actor.account_id, link_id)


@router.get("/notices")
def list_notices(ctx: SignedIn, cursor: str = "") -> Response:
    """List the user's notices, newest first, and mark them as seen."""
    personal, account_id = ctx.container.database.personal, ctx.actor.account_id
    seen_at = personal.seen_at(account_id)
    if not cursor:
        personal.mark_notices_seen(account_id, ctx.now)
    notices = ctx.container.records.notices(ctx.actor, ctx.now, cursor)
    return ctx.page("notices.html", notices=notices, seen_at=seen_at)
