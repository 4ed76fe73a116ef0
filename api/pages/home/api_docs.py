"""The HTML manual of the JSON API, generated from the OpenAPI description."""

import re
from collections import Counter

from fastapi import HTTPException
from markupsafe import Markup, escape
from starlette.responses import Response

from api.pages.base.context import AnyDesk, Desk
from api.web.api_reference import GROUPS, DescribedOperation, group_of, operations, place_of
from api.web.routing import page_router

router = page_router("/api/v1/docs")


@router.get("")
def overview(desk: AnyDesk, q: str = "") -> Response:
    """List the groups of operations; with `q`, the operations that contain all of its words."""
    every = list(operations(desk.request.app.openapi()))
    words, many = q.split(), Counter(group_of(one.id) for one in every)
    return desk.page(
        "manual/overview.html",
        groups=[(group, many[group]) for group in GROUPS],
        found=[
            (group_of(one.id), one) for one in every if one.says(words, _title_operation(desk, one))
        ]
        if words
        else None,
        q=q,
        address=str(desk.parts.settings.public_url or desk.request.base_url).rstrip("/"),
        titled=lambda one: _title_operation(desk, one),
    )


@router.get("/{group}")
def of_group(group: str, desk: AnyDesk) -> Response:
    """Show the operations of one group."""
    if group not in GROUPS:
        raise HTTPException(404)
    return desk.page(
        "manual/group.html",
        group=group,
        groups=tuple(GROUPS),
        operations=sorted(operations(desk.request.app.openapi(), group), key=place_of),
        titled=lambda one: _title_operation(desk, one),
        marked=mark_code,
    )


def _title_operation(desk: Desk, one: DescribedOperation) -> str:
    """Return an act's translated name if there is one, otherwise the English summary."""
    key = f"act.{one.name}"
    is_act = one.method != "GET" and desk.parts.wording.has(desk.language, key)
    return desk.say(key) if is_act and desk.language != "en" else one.summary


def mark_code(text: str) -> Markup:
    """Escape text as HTML and turn backtick spans into `<code>` elements."""
    return Markup(re.sub(r"`+([^`]+)`+", r"<code>\1</code>", str(escape(text))))  # noqa: S704
