"""Opens what Temporal keeps encrypted, for its own page and whoever may read every case there.

The protocol is Temporal's: JSON of its protobuf ``Payloads``, in and out.
"""

import json
from dataclasses import MISSING, fields
from typing import Any

from fastapi import APIRouter, Request, Response
from google.protobuf.json_format import MessageToJson, Parse, ParseError
from starlette.concurrency import run_in_threadpool
from starlette.middleware.cors import CORSMiddleware
from starlette.types import ASGIApp, Receive, Scope, Send
from temporalio.api.common.v1 import Payload, Payloads
from temporalio.converter import PayloadCodec

from activities.ballots import BallotCount
from api.errors import ApiFault
from api.identity import Asking
from api.parts import TheParts
from api.sight import may_read_histories
from suyton.domain.ballot.ballot import TELLS_VOTE
from suyton.domain.sitting.requests import REQUESTS
from suyton.domain.sitting.state import Opinion
from suyton.payloads.cipher import PayloadUnreadable

PREFIX = "/codec"


def _find_vote_fields(*kinds: type) -> dict[str, set[str]]:
    """Map each required field marked ``TELLS_VOTE`` to all marked fields of its class.

    JSON does not name its class, so an object is recognised by such a required field.
    """
    found: dict[str, set[str]] = {}
    for kind in kinds:
        marked = [one for one in fields(kind) if one.metadata == TELLS_VOTE]
        for required in (one for one in marked if one.default is MISSING):
            found.setdefault(required.name, set()).update(one.name for one in marked)
    return found


VOTES = _find_vote_fields(*REQUESTS, Opinion, BallotCount)
"""What says how a council's member voted in writing. Secret papers never reach Temporal."""

router = APIRouter(prefix=PREFIX)


class OpenToTemporal:
    """ASGI middleware: a browser lets Temporal's page ask here, with its reader's session, and
    lets it ask nothing else of this site."""

    def __init__(self, app: ASGIApp, page: str) -> None:
        self._app = app
        self._opened = CORSMiddleware(
            app,
            allow_origins=[page] if page else [],
            allow_credentials=True,
            allow_methods=["POST"],
            allow_headers=["content-type", "x-namespace"],
        )

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        is_codec = scope["type"] == "http" and scope["path"].startswith(f"{PREFIX}/")
        await (self._opened if is_codec else self._app)(scope, receive, send)


@router.post("/decode")
async def decode(request: Request, caller: Asking, parts: TheParts) -> Response:
    """The payloads opened, without votes. One whose key is gone, or that is not valid JSON, comes back
    as it was, so that the rest is read.

    Raises:
        ApiFault: not_signed_in; not_found for whoever may not read every history; request_invalid.
    """
    if not await run_in_threadpool(may_read_histories, parts.records, caller.actor, caller.at):
        raise ApiFault("not_found")
    try:
        asked = Parse(await request.body(), Payloads())
    except (ParseError, ValueError) as fault:
        raise ApiFault("request_invalid", payloads=str(fault)) from fault
    codec = parts.client.data_converter.payload_codec
    opened = Payloads(payloads=[await _open_payload(codec, one) for one in asked.payloads])
    return Response(MessageToJson(opened), media_type="application/json")


async def _open_payload(codec: PayloadCodec | None, closed: Payload) -> Payload:
    try:
        (opened,) = await codec.decode([closed]) if codec else [closed]
    except PayloadUnreadable:
        return closed
    if opened.metadata.get("encoding") == b"json/plain":
        try:
            said = json.loads(opened.data, object_hook=_hide_votes)
            opened.data = json.dumps(said, ensure_ascii=False).encode()
        except (ValueError, RecursionError):
            return closed
    return opened


def _hide_votes(part: dict[str, Any]) -> dict[str, Any]:
    """Hide the fields of one JSON object that tell a vote, which nobody reads before the count."""
    hidden = {name for key in VOTES.keys() & part.keys() for name in VOTES[key]}
    return {name: "…" if name in hidden else held for name, held in part.items()}
