"""Responds with an exemplar's attachment, for the pages and the JSON API."""

from starlette.responses import Response

from api.web.container import Container
from api.web.files import stream_file
from suyton.adapters.documents.uploads.file_types import detect_file_kind
from suyton.adapters.persistence.transactions import require_found
from suyton.domain.documents import MEDIA_TYPES, make_safe_download_name
from suyton.domain.features.exemplars.model import Exemplar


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
