"""Queries on exemplars, shared by the pages and the JSON API."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime

from starlette.responses import Response

from api.web.container import Container
from api.web.files import stream_file
from suyton.adapters.documents.uploads.file_types import detect_file_kind
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.adapters.persistence.transactions import require_found
from suyton.domain.documents import MEDIA_TYPES, make_safe_download_name
from suyton.domain.errors import Unknown
from suyton.domain.features.exemplars.model import Exemplar, ExemplarCounts, ExemplarStage, count_exemplars_in_year
from suyton.domain.features.exemplars.public_view import ShownExemplar, build_public_exemplar
from suyton.domain.working_days import HANOI
from suyton.services.visibility import check_visible, may_read_unit_data

PUBLIC = Visibility(reads_everything=False)


def get_visible_exemplar(container: Container, exemplar_id: str, visibility: Visibility = PUBLIC) -> Exemplar:
    """Load an exemplar; raise Unknown unless it is published or the reader may read its unit's data."""
    exemplar = container.case_queries.get_exemplar(exemplar_id)
    if not may_read_unit_data(visibility, exemplar.unit_id):
        check_exemplar_public(exemplar, visibility)
    return exemplar


def check_exemplar_public(exemplar: Exemplar, visibility: Visibility) -> None:
    """Raise Unknown unless the exemplar is published; for a reader whose unit adopted it, say “no longer public”."""
    if not exemplar.is_public and any(may_read_unit_data(visibility, unit_id) for unit_id in exemplar.uptakes):
        raise Unknown(noun="exemplar", id=exemplar.id, variant="no_longer_public")
    check_visible(exemplar.is_public, "exemplar", exemplar.id)


def list_exemplars_of_visible_units(container: Container, visibility: Visibility) -> list[Exemplar]:
    visible_exemplars = (
        exemplar
        for exemplar in container.database.exemplars.list_exemplars()
        if may_read_unit_data(visibility, exemplar.unit_id)
    )
    sorted_exemplars = sorted(visible_exemplars, key=lambda exemplar: exemplar.stage_since, reverse=True)
    return [keep_visible_adoptions(exemplar, visibility) for exemplar in sorted_exemplars]


def keep_visible_adoptions(exemplar: Exemplar, visibility: Visibility) -> Exemplar:
    uptakes = {
        unit_id: uptake for unit_id, uptake in exemplar.uptakes.items() if may_read_unit_data(visibility, unit_id)
    }
    return replace(exemplar, uptakes=uptakes)


def list_published_exemplars(container: Container) -> list[ShownExemplar]:
    get_unit_name = build_unit_name_lookup(container)
    return [
        build_public_exemplar(exemplar, get_unit_name)
        for exemplar in container.database.exemplars.list_exemplars(ExemplarStage.ON_SHOW)
    ]


def build_unit_name_lookup(container: Container) -> Callable[[str], str]:
    units = container.case_queries.get_unit_histories()
    today = datetime.now(HANOI).date()
    return lambda unit_id: units.get_history(unit_id).name_on(today)


def send_exemplar_attachment(container: Container, exemplar: Exemplar, sha256: str) -> Response:
    """Respond with an attachment, an image re-encoded as JPEG; raise Unknown if there is no such file."""
    matching_paper = next((paper for paper in exemplar.method.papers if paper.sha256 == sha256), None)
    paper = require_found(matching_paper, "document", sha256[:64])
    with container.store.open(sha256) as content:
        # Detect the type from the content: the uploader's media type is untrusted.
        is_picture = MEDIA_TYPES.get(detect_file_kind(content), "").startswith("image/")
    if is_picture or paper in exemplar.method.pictures:
        return Response(container.previews.render_photo_jpeg(sha256), media_type="image/jpeg")
    return stream_file(container.store.open(sha256), make_safe_download_name(paper.name or sha256))


def count_exemplars(container: Container, province_id: str, year: int, as_of: date | None) -> ExemplarCounts:
    exemplars = container.database.exemplars.list_exemplars()
    return count_exemplars_in_year(
        (exemplar for exemplar in exemplars if exemplar.province_id == province_id), year, as_of
    )
