"""Queries on exemplary models, shared by the pages and the JSON API."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import date, datetime

from starlette.responses import Response

from api.services.visibility import check_visible, may_read
from api.web.container import Container
from api.web.files import stream_file
from suyton.adapters.documents.uploads.kinds import detect_file_kind
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.adapters.persistence.transactions import require_found
from suyton.domain.calendar import HANOI
from suyton.domain.documents import MEDIA_TYPES, DocumentReference, make_download_name
from suyton.domain.exemplar.exemplar import Exemplar, ExemplarCounts, ExemplarStage, count_year
from suyton.domain.exemplar.showing import ShownExemplar, show_exemplar

PUBLIC = Visibility(everything=False)


def find_exemplar(
    container: Container, exemplar_id: str, visibility: Visibility = PUBLIC
) -> Exemplar:
    """Return a model that is published or the reader's own; else raise Unknown."""
    model = container.records.exemplar(exemplar_id)
    check_visible(model.is_public or may_read(visibility, model.unit_id), "exemplar", exemplar_id)
    return model


def list_own_exemplars(container: Container, visibility: Visibility) -> list[Exemplar]:
    """List the models of the visible units, most recent stage change first."""
    own = (one for one in container.database.exemplars.every() if may_read(visibility, one.unit_id))
    latest = sorted(own, key=lambda one: one.stage_since, reverse=True)
    return [with_own_uptakes(one, visibility) for one in latest]


def with_own_uptakes(model: Exemplar, visibility: Visibility) -> Exemplar:
    """Return the model with only the uptakes of units that the reader may see."""
    uptakes = {unit: one for unit, one in model.uptakes.items() if may_read(visibility, unit)}
    return replace(model, uptakes=uptakes)


def list_shown_exemplars(container: Container) -> list[ShownExemplar]:
    """List all published models."""
    name = name_units(container)
    return [
        show_exemplar(one, name)
        for one in container.database.exemplars.every(ExemplarStage.ON_SHOW)
    ]


def name_units(container: Container) -> Callable[[str], str]:
    """Return a function from a unit's id to its current name."""
    units, today = container.records.unit_histories(), datetime.now(HANOI).date()
    return lambda unit_id: units.of(unit_id).name_on(today)


def send_method_file(container: Container, model: Exemplar, sha256: str) -> Response:
    """Send a file of the model, re-encoding a picture as JPEG; or raise Unknown."""
    found = next((one for one in model.method.papers if one.sha256 == sha256), None)
    paper = require_found(found, "document", sha256[:64])
    with container.store.open(sha256) as content:
        # Detect the type from the content: the uploader's media type is untrusted.
        is_picture = MEDIA_TYPES.get(detect_file_kind(content), "").startswith("image/")
    if is_picture or paper in model.method.pictures:
        return Response(container.previews.photo(sha256), media_type="image/jpeg")
    return stream_file(container.store.open(sha256), make_download_name(paper.name or sha256))


def list_earned_proofs(
    container: Container, unit_id: str, round_chain: str
) -> Iterator[tuple[str, DocumentReference]]:
    """Yield title and proof of the unit's confirmed uptakes that no other round has used."""
    for model in container.database.exemplars.every():
        uptake = model.uptakes.get(unit_id)
        if uptake and uptake.confirmed_on and uptake.proof:
            used = container.database.handed_in.list_referring_chains(uptake.proof.sha256)
            if all(one == round_chain for one in used if one.startswith("round:")):
                yield model.title, uptake.proof


def count_exemplars(
    container: Container, province_id: str, year: int, on: date | None
) -> ExemplarCounts:
    """Count a province's models for its yearly report."""
    every = container.database.exemplars.every()
    return count_year((one for one in every if one.province_id == province_id), year, on)
