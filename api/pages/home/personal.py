"""A user's bookmarks and notices."""

from starlette.responses import Response

from api.pages.base.context import SignedIn
from api.pages.base.form_handling import answers_form
from api.pages.base.forms import LETTERS_OF_A_PLACE, Form, FormFault, local_path
from api.web.routing import page_router
from suyton.adapters.persistence.personal import MOST_LINKS

router = page_router()

LETTERS_OF_A_NAME = 80


@router.get("/links")
def list_kept_links(ctx: SignedIn) -> Response:
    """List the user's bookmarks."""
    return ctx.page("links.html", kept=ctx.kept)


@router.post("/links")
@answers_form(list_kept_links, str)
def keep_link(ctx: SignedIn, form: Form) -> str:
    """Bookmark a page of this site under a name, and redirect back to it."""
    name, address = form.text("name")[:LETTERS_OF_A_NAME], local_path(form.text("address"))
    if not name:
        raise FormFault("link_unnamed")
    if len(address) > LETTERS_OF_A_PLACE:
        raise FormFault("link_too_long")
    personal = ctx.container.database.personal
    if not personal.keep(ctx.actor.account_id, name, address):
        raise FormFault("links_full", most=str(MOST_LINKS))
    return address


@router.post("/links/{link_id}/drop")
@answers_form(list_kept_links, "/links")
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
