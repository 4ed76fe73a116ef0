"""The download of the archive package from the province's settings."""

from fastapi import APIRouter
from starlette.responses import Response

from api.features.archive.package_download import stream_archive_package
from api.pages.admin.provinces import check_archive_access
from api.pages.base.dependencies import SignedIn
from api.schemas.fields import Year
from api.web.route_classes import SnapshotRoute

router = APIRouter(prefix="/provinces", route_class=SnapshotRoute)


@router.get("/{province_id}/archive/package")
def download_archive_package(province_id: str, year: Year, ctx: SignedIn) -> Response:
    check_archive_access(ctx, province_id)
    return stream_archive_package(ctx.container, province_id, year, ctx.reader)
