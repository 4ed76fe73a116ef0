"""Serves the style sheets, scripts and other files of `api/static/`."""

from fastapi import APIRouter, HTTPException
from starlette.responses import FileResponse, Response

from api.web.route_classes import SnapshotRoute
from api.web.templating import STATIC, hash_static_files

router = APIRouter(route_class=SnapshotRoute)

CACHE_SECONDS = 365 * 24 * 3600


@router.get("/static/{version}/{name}")
def serve_static_file(version: str, name: str) -> Response:
    """Serve a static file, cached for a year because its URL changes with its content."""
    file = next((path for path in STATIC.iterdir() if path.name == name), None)
    if file is None:
        raise HTTPException(404)
    max_age = CACHE_SECONDS if version == hash_static_files() else 0
    return FileResponse(file, headers={"Cache-Control": f"public, max-age={max_age}"})
