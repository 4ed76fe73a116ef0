"""Responds with the package for the historical archive, for the pages and the JSON API."""

from collections.abc import Iterator
from itertools import chain

from fastapi.responses import StreamingResponse

from api.web.container import Container
from suyton.services.features.archive.package import prepare_archive_package
from suyton.services.papers.dependencies import Reader
from suyton.services.rate_limits import ExportSlots


def stream_archive_package(container: Container, province_id: str, year: int, reader: Reader) -> StreamingResponse:
    """Stream the year's package as a ZIP; raise ExportsBusy if no export slot is free."""
    package = prepare_archive_package(container.database, container.paper_sources, reader, province_id, year)
    headers = {"Content-Disposition": f'attachment; filename="{package.name}.zip"'}
    # Start the generator while an error response is still possible. Once started, it always
    # releases its slot.
    chunks = _stream_holding_export_slot(container.exports, package.stream_zip())
    body = chain([next(chunks)], chunks)
    return StreamingResponse(body, media_type="application/zip", headers=headers)


def _stream_holding_export_slot(slots: ExportSlots, chunks: Iterator[bytes]) -> Iterator[bytes]:
    with slots.hold_slot():
        yield from chunks
