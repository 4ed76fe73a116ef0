"""The public transparency log in C2SP's tlog-tiles format, outside the JSON API, for standard log clients."""

from fastapi import APIRouter, Request, Response
from fastapi.responses import PlainTextResponse

from api.web.auth.authentication import get_client_ip
from api.web.container import AppContainer
from suyton.adapters.persistence.transactions import require_found
from suyton.domain.errors import Unknown
from suyton.transparency.merkle_tree import ProofFault
from suyton.transparency.tiles import parse_tile_path

CACHE_FOREVER = "public, max-age=31536000, immutable"
CACHE_BRIEFLY = "public, max-age=5"

router = APIRouter(prefix="/log")


@router.get("/checkpoint")
def get_log_checkpoint(request: Request, container: AppContainer) -> Response:
    """Return the newest signed checkpoint: the log's size and root hash."""
    container.public_limits.lookups.consume_token(get_client_ip(request))
    checkpoint = require_found(container.database.transparency_log.get_recent_or_sign_checkpoint(), "log", "checkpoint")
    return PlainTextResponse(str(checkpoint), headers={"Cache-Control": CACHE_BRIEFLY})


@router.get("/tile/{path:path}")
def get_log_tile(path: str, request: Request, container: AppContainer) -> Response:
    """Return a tile of up to 256 hashes, or under ``entries`` the length-prefixed leaves."""
    container.public_limits.tiles.consume_token(get_client_ip(request))
    transparency_log = container.database.transparency_log
    asks_for_entries = path.startswith("entries/")
    try:
        level, tile_index, hash_count = parse_tile_path(path.replace("entries/", "0/", 1) if asks_for_entries else path)
    except ProofFault as error:
        raise Unknown(noun="log", id=path[:64]) from error

    if asks_for_entries:
        chunks = [
            len(entry_hash).to_bytes(2) + entry_hash
            for entry_hash in transparency_log.read_entry_hashes(tile_index, hash_count)
        ]
    else:
        chunks = [*transparency_log.read_tile_hashes(level, tile_index, hash_count)]
    if len(chunks) < hash_count:
        raise Unknown(noun="log", id=path[:64])

    headers = {"Cache-Control": CACHE_FOREVER}
    return Response(b"".join(chunks), media_type="application/octet-stream", headers=headers)
