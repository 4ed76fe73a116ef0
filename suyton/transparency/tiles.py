"""The URL paths of a log's tiles, and fetching tiles over HTTP (C2SP, tlog-tiles)."""

import re

from suyton.transparency.http_client import send_http_request
from suyton.transparency.merkle_tree import HASHES_PER_TILE, Hashes, ProofFault, ReadTile

HASH_BYTES = 32

_PATH = re.compile(r"([0-9]|[1-5][0-9]|6[0-3])/((?:x[0-9]{3}/){0,4}[0-9]{3})(?:\.p/([1-9][0-9]{0,2}))?")


def format_tile_path(level: int, index: int, width: int) -> str:
    """Format a tile's path, such as ``0/x001/x234/067``, or ``0/000.p/17`` for a partial tile."""
    groups = f"{index:,}".split(",")
    folders = "".join(f"x{int(group):03}/" for group in groups[:-1])
    part = "" if width == HASHES_PER_TILE else f".p/{width}"
    return f"{level}/{folders}{int(groups[-1]):03}{part}"


def parse_tile_path(path: str) -> tuple[int, int, int]:
    """Return level, index and width; raise ProofFault for an invalid path."""
    match = _PATH.fullmatch(path)
    level_text, index_text, width_text = match.groups() if match else ("0", "0", "0")
    level = int(level_text)
    index = int(re.sub("[x/]", "", index_text))
    width = int(width_text or HASHES_PER_TILE)
    if format_tile_path(level, index, width) != path or not 0 < width <= HASHES_PER_TILE:
        raise ProofFault(f"no tile has the path {path[:100]}")
    return level, index, width


def fetch_url(url: str) -> bytes:
    """Return the response body; raise OSError unless the status is 200."""
    status, body = send_http_request("GET", url)
    if status != 200:
        raise OSError(f"{url} answers with {status}")
    return body


def make_tile_fetcher(url: str) -> ReadTile:
    def fetch_tile(level: int, index: int, width: int) -> Hashes:
        body = fetch_url(f"{url}/tile/{format_tile_path(level, index, width)}")
        if len(body) != width * HASH_BYTES:
            raise ProofFault("a tile of the log has another length than it should")
        return [body[start : start + HASH_BYTES] for start in range(0, len(body), HASH_BYTES)]

    return fetch_tile
