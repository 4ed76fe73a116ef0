"""File uploads and downloads over HTTP."""

from collections.abc import Iterator
from typing import Any, BinaryIO
from urllib.parse import quote

from starlette.datastructures import FormData, UploadFile
from starlette.responses import Response, StreamingResponse

from api.errors import ApiFault
from api.services.files import CHUNK_BYTES
from suyton.adapters.documents.uploads.kinds import detect_file_kind
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.adapters.spreadsheets.sheet_writing import SheetToFill, write
from suyton.domain.documents import MEDIA_TYPES
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.scores import table_of
from suyton.wording import Language, Wording

REQUIRED = "Field required"
"""FastAPI's message for a missing field."""


def require_form_file(fields: FormData, name: str = "file") -> UploadFile:
    """Return the form's file `name`; raise ApiFault request_invalid if it is missing."""
    given = fields.get(name)
    if not isinstance(given, UploadFile):
        raise ApiFault("request_invalid", **{f"body.{name}": REQUIRED})
    return given


def read_form_text(fields: FormData, name: str, default: str, longest: int) -> str:
    """Return the form's text `name`; raise ApiFault request_invalid if it is too long."""
    given = fields.get(name, default)
    if not isinstance(given, str) or len(given) > longest:
        raise ApiFault("request_invalid", **{f"body.{name}": f"Text of at most {longest} signs"})
    return given


def file_form(**texts: dict[str, Any]) -> dict[str, Any]:
    """Return the OpenAPI request body of a form with one file and these text fields."""
    file = {"type": "string", "format": "binary"}
    fields = {name: {"type": "string", **more} for name, more in texts.items()}
    schema = {"type": "object", "required": ["file"], "properties": {"file": file, **fields}}
    return {
        "requestBody": {"required": True, "content": {"multipart/form-data": {"schema": schema}}}
    }


def stream_file(
    content: BinaryIO, name: str, media_type: str = "application/octet-stream"
) -> StreamingResponse:
    """Stream a file as a download. Uploads get the generic media type."""
    return StreamingResponse(_chunks(content), media_type=media_type, headers=download_as(name))


def stream_decision_file(content: BinaryIO, stem: str) -> StreamingResponse:
    """Stream a decision's file with its detected type: old scans may not be PDFs."""
    kind = detect_file_kind(content)
    content.seek(0)
    kind = kind if kind in MEDIA_TYPES else "pdf"
    return stream_file(content, f"{stem}.{kind}", MEDIA_TYPES[kind])


def download_as(name: str) -> dict[str, str]:
    """Return the Content-Disposition header for a download with this name."""
    return {"Content-Disposition": f"attachment; filename*=UTF-8''{quote(name, safe='')}"}


def _chunks(content: BinaryIO) -> Iterator[bytes]:
    with content:
        while chunk := content.read(CHUNK_BYTES):
            yield chunk


MEDIA_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
_VOCABULARIES = ("sheet_file.", "criterion_kind.")


def sheet_to_fill(records: RegisterQueries, round_: BlocRound, unit_id: str) -> SheetToFill:
    """Return the unit's current self-score sheet; raise NotAMember or NoScoreTable."""
    line, table = round_.line(unit_id), table_of(round_)
    own = records.score_sheets(round_)[line.self_sheet.sha256].lines if line.self_sheet else ()
    return SheetToFill(round_.id, unit_id, table, own)


def download(sheet: SheetToFill, wording: Wording, language: Language) -> Response:
    """Return a score sheet as an XLSX download."""
    labels = {
        key.removeprefix(prefix): label
        for prefix in _VOCABULARIES
        for key, label in wording.sentences[language].items()
        if key.startswith(prefix)
    }
    headers = download_as(f"{sheet.round_id}-{sheet.unit_id}.xlsx")
    return Response(write(sheet, labels), media_type=MEDIA_TYPE, headers=headers)
