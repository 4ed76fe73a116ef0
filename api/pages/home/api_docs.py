"""The HTML manual of the JSON API, generated from the OpenAPI description."""

import re
from collections import Counter

from fastapi import APIRouter, HTTPException
from markupsafe import Markup, escape
from starlette.responses import Response

from api.pages.base.context import AnyContext, PageContext
from api.web.api_reference import (
    GROUPS,
    WHOLE_ROUTE,
    DescribedOperation,
    get_operation_group,
    get_position_in_group,
    list_api_operations,
)
from api.web.routing import SnapshotRoute

router = APIRouter(prefix="/api/v1/docs", route_class=SnapshotRoute)


@router.get("")
def show_api_overview(ctx: AnyContext, q: str = "") -> Response:
    all_operations = list(list_api_operations(ctx.request.app.openapi()))
    words, group_sizes = q.split(), Counter(get_operation_group(one.id) for one in all_operations)
    by_id = {one.id: one for one in all_operations}
    return ctx.render_page(
        "manual/overview.html",
        route=[(get_operation_group(name), by_id[name], role) for name, role in WHOLE_ROUTE],
        groups=[(group, group_sizes[group]) for group in GROUPS],
        found=[
            (get_operation_group(one.id), one)
            for one in all_operations
            if one.matches_search_words(words, _get_operation_title(ctx, one))
        ]
        if words
        else None,
        q=q,
        address=str(ctx.container.settings.public_url or ctx.request.base_url).rstrip("/"),
        titled=lambda one: _get_operation_title(ctx, one),
    )


@router.get("/{group}")
def show_api_operation_group(group: str, ctx: AnyContext) -> Response:
    if group not in GROUPS:
        raise HTTPException(404)
    return ctx.render_page(
        "manual/group.html",
        group=group,
        groups=tuple(GROUPS),
        operations=sorted(list_api_operations(ctx.request.app.openapi(), group), key=get_position_in_group),
        titled=lambda one: _get_operation_title(ctx, one),
        marked=render_inline_code,
    )


def _get_operation_title(ctx: PageContext, operation: DescribedOperation) -> str:
    if ctx.container.wording.has_message(ctx.language, key := f"operation.{operation.id.replace('-', '_')}"):
        return ctx.say(key)
    key = f"act.{operation.name}"
    is_act = operation.method != "GET" and ctx.container.wording.has_message(ctx.language, key)
    return ctx.say(key) if is_act and ctx.language != "en" else operation.summary


def render_inline_code(text: str) -> Markup:
    return Markup(re.sub(r"`+([^`]+)`+", r"<code>\1</code>", str(escape(text))))  # noqa: S704
