"""The public transparency log: immutable tiles and a changing checkpoint.

It follows C2SP's tlog-tiles format, outside the JSON API, so that standard log clients work.
"""

from fastapi import APIRouter, Request, Response
from fastapi.responses import PlainTextResponse

from api.web.auth.identity import address_of
from api.web.container import AppContainer
from suyton.adapters.persistence.transactions import require_found
from suyton.domain.errors import Unknown
from suyton.transparency.tiles import read_path
from suyton.transparency.tree import ProofFault

CACHE_FOREVER = "public, max-age=31536000, immutable"
CACHE_BRIEFLY = "public, max-age=5"

router = APIRouter(prefix="/log")


@router.get("/checkpoint")
def checkpoint(request: Request, container: AppContainer) -> Response:
    """Return the newest signed checkpoint: the log's size and root hash."""
    container.public_limits.questions.take(address_of(request))
    found = require_found(container.database.log.newest(), "log", "checkpoint")
    return PlainTextResponse(str(found), headers={"Cache-Control": CACHE_BRIEFLY})


@router.get("/tile/{path:path}")
def tile(path: str, request: Request, container: AppContainer) -> Response:
    """Return a tile of up to 256 hashes, or under ``entries`` the length-prefixed leaves."""
    container.public_limits.tiles.take(address_of(request))
    log, is_entries = container.database.log, path.startswith("entries/")
    try:
        level, index, width = read_path(path.replace("entries/", "0/", 1) if is_entries else path)
    except ProofFault as error:
        raise Unknown(noun="log", id=path[:64]) from error
    if is_entries:
        found = [len(seal).to_bytes(2) + seal for seal in log.read_entry_hashes(index, width)]
    else:
        found = [*log.tile(level, index, width)]
    if len(found) < width:
        raise Unknown(noun="log", id=path[:64])
    headers = {"Cache-Control": CACHE_FOREVER}
    return Response(b"".join(found), media_type="application/octet-stream", headers=headers)
