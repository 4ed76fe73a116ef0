"""The HTML manual of the JSON API, generated from the OpenAPI description."""

import re
from collections import Counter

from fastapi import HTTPException
from markupsafe import Markup, escape
from starlette.responses import Response

from api.pages.base.context import AnyContext, PageContext
from api.web.api_reference import GROUPS, DescribedOperation, group_of, operations, position_in_group
from api.web.routing import page_router

router = page_router("/api/v1/docs")


@router.get("")
def overview(ctx: AnyContext, q: str = "") -> Response:
    """List the groups of operations; with `q`, the operations that contain all of its words."""
    every = list(operations(ctx.request.app.openapi()))
    words, many = q.split(), Counter(group_of(one.id) for one in every)
    return ctx.page(
        "manual/overview.html",
        groups=[(group, many[group]) for group in GROUPS],
        found=[(group_of(one.id), one) for one in every if one.says(words, _title_operation(ctx, one))]
        if words
        else None,
        q=q,
        address=str(ctx.container.settings.public_url or ctx.request.base_url).rstrip("/"),
        titled=lambda one: _title_operation(ctx, one),
    )


@router.get("/{group}")
def of_group(group: str, ctx: AnyContext) -> Response:
    """Show the operations of one group."""
    if group not in GROUPS:
        raise HTTPException(404)
    return ctx.page(
        "manual/group.html",
        group=group,
        groups=tuple(GROUPS),
        operations=sorted(operations(ctx.request.app.openapi(), group), key=position_in_group),
        titled=lambda one: _title_operation(ctx, one),
        marked=mark_code,
    )


def _title_operation(ctx: PageContext, one: DescribedOperation) -> str:
    """Return an act's translated name if there is one, otherwise the English summary."""
    key = f"act.{one.name}"
    is_act = one.method != "GET" and ctx.container.wording.has(ctx.language, key)
    return ctx.say(key) if is_act and ctx.language != "en" else one.summary


def mark_code(text: str) -> Markup:
    """Escape text as HTML and turn backtick spans into `<code>` elements."""
    return Markup(re.sub(r"`+([^`]+)`+", r"<code>\1</code>", str(escape(text))))  # noqa: S704
