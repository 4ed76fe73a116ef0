"""A user's bookmarks and notices."""

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.case_titles import CaseTitles
from api.pages.base.dependencies import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.form_parsing import MAX_STORED_URL_CHARS, Form, FormError, to_safe_local_path
from api.web.route_classes import SnapshotRoute
from suyton.adapters.persistence.accounts.user_data import MAX_BOOKMARKS
from suyton.domain.case_references import get_ballot_owner_chain

router = APIRouter(route_class=SnapshotRoute)

MAX_BOOKMARK_NAME_LENGTH = 80


@router.get("/links")
def list_bookmarks(ctx: SignedIn) -> Response:
    return ctx.render_page("bookmarks.html", bookmarks=ctx.counted_bookmarks)


@router.post("/links")
@form_route(list_bookmarks, str)
def add_bookmark(ctx: SignedIn, form: Form) -> str:
    name = form.get_text("name")[:MAX_BOOKMARK_NAME_LENGTH]
    url = to_safe_local_path(form.get_text("address"))
    if not name:
        raise FormError("link_unnamed")
    if len(url) > MAX_STORED_URL_CHARS:
        raise FormError("link_too_long")
    user_data = ctx.container.database.user_data
    if not user_data.save_bookmark(ctx.actor.account_id, name, url):
        raise FormError("links_full", most=str(MAX_BOOKMARKS))
    return url


@router.post("/links/{link_id}/drop")
@form_route(list_bookmarks, "/links")
def delete_bookmark(link_id: int, ctx: SignedIn, form: Form) -> None:
    ctx.container.database.user_data.delete_bookmark(ctx.actor.account_id, link_id)


@router.get("/notices")
def list_notices(ctx: SignedIn, cursor: str = "", new_after: float | None = None) -> Response:
    """List the user's notices; opening the first page marks them as seen.

    The link to the next page therefore carries `new_after`, the time of the previous visit, to tell which are new.
    """
    user_data = ctx.container.database.user_data
    account_id = ctx.actor.account_id
    if new_after is None:
        seen_at = user_data.find_notices_seen_at(account_id)
        new_after = seen_at.timestamp() if seen_at else 0
    if not cursor:
        user_data.mark_notices_seen(account_id, ctx.now)
    notices = ctx.container.case_queries.list_notices(ctx.actor, ctx.now, cursor)

    # The stored title of a sitting or a decision does not tell it from others.
    owner_chains_by_chain = {notice.subject: get_ballot_owner_chain(notice.subject) for notice in notices.items}
    titled_owners_by_chain = {
        chain: owner_chain
        for chain, owner_chain in owner_chains_by_chain.items()
        if owner_chain.startswith(("sitting:", "decision:"))
    }
    titles = CaseTitles(ctx, ctx.visibility, titled_owners_by_chain.values())
    titles_by_chain = {
        chain: titles.format_case_title(owner_chain) for chain, owner_chain in titled_owners_by_chain.items()
    }
    return ctx.render_page(
        "notices.html", notices=notices, titles_by_chain=titles_by_chain, last_seen_timestamp=new_after
    )
