"""A Temporal codec server: decrypts protobuf ``Payloads``, sent as JSON, for auditors in the Temporal UI."""

import json
from collections.abc import Callable
from dataclasses import MISSING, fields
from typing import Any

from fastapi import APIRouter, Request, Response
from google.protobuf.json_format import MessageToJson, Parse, ParseError
from starlette.concurrency import run_in_threadpool
from starlette.middleware.cors import CORSMiddleware
from starlette.types import ASGIApp, Receive, Scope, Send
from temporalio.api.common.v1 import Payload, Payloads
from temporalio.converter import PayloadCodec

from api.web.auth.authentication import ReadOnlyCaller
from api.web.container import AppContainer
from suyton.adapters.payloads.cipher import PayloadUnreadable
from suyton.domain.ballot.ballot import REVEALS_VOTE
from suyton.domain.ballot.vote_progress import BallotCount
from suyton.domain.sitting.requests import REQUESTS
from suyton.domain.sitting.state import Opinion
from suyton.services.errors import PathNotFound, RequestInvalid
from suyton.services.visibility import may_read_temporal_histories

PREFIX = "/codec"


def _find_vote_revealing_fields(*classes: type) -> dict[str, set[str]]:
    """Map each required field marked ``REVEALS_VOTE`` to all marked fields of its class.

    JSON does not name its class, so an object is recognised by such a required field.
    """
    names_by_required_name: dict[str, set[str]] = {}
    for data_class in classes:
        marked_fields = [field for field in fields(data_class) if field.metadata == REVEALS_VOTE]
        marked_names = {field.name for field in marked_fields}
        for field in marked_fields:
            if field.default is MISSING:
                names_by_required_name.setdefault(field.name, set()).update(marked_names)
    return names_by_required_name


VOTE_REVEALING_FIELDS = _find_vote_revealing_fields(*REQUESTS, Opinion, BallotCount)
"""The fields that reveal a council member's written vote. Secret votes never reach Temporal."""

router = APIRouter(prefix=PREFIX)


class CodecCorsMiddleware:
    """ASGI middleware: CORS with credentials for the Temporal UI, on the codec's paths only."""

    def __init__(self, app: ASGIApp, temporal_ui_url: str) -> None:
        self._app = app
        self._with_cors = CORSMiddleware(
            app,
            allow_origins=[temporal_ui_url] if temporal_ui_url else [],
            allow_credentials=True,
            allow_methods=["POST"],
            allow_headers=["content-type", "x-namespace"],
        )

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        is_codec = scope["type"] == "http" and scope["path"].startswith(f"{PREFIX}/")
        await (self._with_cors if is_codec else self._app)(scope, receive, send)


@router.post("/decode", name="decode")
async def decrypt_temporal_payloads(request: Request, caller: ReadOnlyCaller, container: AppContainer) -> Response:
    """Decrypt the payloads, mask votes, and log the reader of a disciplinary measure.

    A payload with a missing key or invalid JSON is returned unchanged, so that the rest can be
    read.

    Raises:
        ApiFault: NotSignedIn, RequestInvalid, or PathNotFound unless the caller may read every
            history.
    """
    if not await run_in_threadpool(may_read_temporal_histories, container.case_queries, caller.actor, caller.at):
        raise PathNotFound()
    try:
        encrypted_batch = Parse(await request.body(), Payloads())
    except (ParseError, ValueError) as error:
        raise RequestInvalid(payloads=str(error)) from error

    codec = container.client.data_converter.payload_codec
    unit_ids_by_disciplined_record_id: dict[str, str] = {}

    def inspect_object(json_object: dict[str, Any]) -> dict[str, Any]:
        match json_object:
            case {"disciplines": [_, *_], "subject_id": str(record_id), "unit_id": str(unit_id)}:  # a `SubjectRecord`
                unit_ids_by_disciplined_record_id[record_id] = unit_id
        return _mask_vote_fields(json_object)

    decrypted_batch = Payloads(
        payloads=[await _decrypt_payload(codec, payload, inspect_object) for payload in encrypted_batch.payloads]
    )
    for record_id, unit_id in unit_ids_by_disciplined_record_id.items():
        log_read = container.database.user_data.log_discipline_read
        await run_in_threadpool(log_read, record_id, unit_id, caller.actor, caller.at)
    return Response(MessageToJson(decrypted_batch), media_type="application/json")


async def _decrypt_payload(
    codec: PayloadCodec | None, encrypted_payload: Payload, object_hook: Callable[[dict[str, Any]], object]
) -> Payload:
    try:
        (plain_payload,) = await codec.decode([encrypted_payload]) if codec else [encrypted_payload]
    except PayloadUnreadable:
        return encrypted_payload

    if plain_payload.metadata.get("encoding") == b"json/plain":
        try:
            masked_json = json.loads(plain_payload.data, object_hook=object_hook)
            plain_payload.data = json.dumps(masked_json, ensure_ascii=False).encode()
        except (ValueError, RecursionError):
            return encrypted_payload
    return plain_payload


def _mask_vote_fields(json_object: dict[str, Any]) -> dict[str, Any]:
    """Mask written votes, which are secret until the count."""
    masked_names = {
        name for key in VOTE_REVEALING_FIELDS.keys() & json_object.keys() for name in VOTE_REVEALING_FIELDS[key]
    }
    return {name: "…" if name in masked_names else value for name, value in json_object.items()}
