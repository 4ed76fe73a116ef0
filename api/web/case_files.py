"""Case files for inspectors and archives: ZIPs of audit entries, proofs, papers and counts."""

from collections.abc import Collection, Iterator
from io import BytesIO
from typing import BinaryIO

from fastapi.responses import StreamingResponse

from api.errors import ApiFault
from api.services.queries.finding_text import format_entry_actor
from api.services.visibility import check_visible, find_visible_nomination
from api.web.container import Container
from api.web.files import stream_file
from suyton.adapters.ballot_encryption import count_file
from suyton.adapters.evidence.case_file import pack
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.domain.audit import SealedEntry
from suyton.domain.ballot.ballot import BallotStage
from suyton.domain.decision.decision import Decision
from suyton.domain.documents import MEDIA_TYPES, DocumentKind, DocumentReference, make_safe_file_name
from suyton.domain.nomination.nomination import Nomination
from suyton.papers.case_history import case_history


def stream_nomination_case_file(container: Container, visibility: Visibility, nomination_id: str) -> StreamingResponse:
    """Stream a nomination's case file to a user who may read the whole province."""
    case = find_visible_nomination(container.records, visibility, nomination_id)
    check_visible(visibility.has_all_of(case.province_id), "nomination", nomination_id)
    return stream_file(case_file(container, case), f"{case.chain.replace(':', '-')}.zip")


def stream_decision_case_file(container: Container, visibility: Visibility, decision_id: str) -> StreamingResponse:
    """Stream a decision's case file, which excludes its nominations' case files."""
    case = container.records.decision(decision_id)
    check_visible(visibility.has_all_of(case.province_id), "decision", decision_id)
    return stream_file(case_file(container, case), f"{case.chain.replace(':', '-')}.zip")


def case_file(container: Container, case: Nomination | Decision) -> BinaryIO:
    """Build the ZIP. A nomination's also covers its ballots and its decision.

    Raises ApiFault if the service has no signed transparency log.
    """
    if isinstance(case, Decision):
        return _pack_case(container, case)
    owners = {sealed.entry.facts.get("source", "") for sealed in container.records.chain(case.chain)}
    ballots = [
        found.ballot.id
        for owner in sorted(owners - {""})
        for found in container.records.ballots(owner)
        if found.stage is BallotStage.COUNTED and any(one.nomination_id == case.id for one in found.ballot.slate)
    ]
    also = [f"decision:{case.decision_id}"] if case.decision_id else []
    return _pack_case(container, case, ballots, also)


def _pack_case(
    container: Container, case: Nomination | Decision, ballots: Collection[str] = (), also: Collection[str] = ()
) -> BinaryIO:
    log, chain = container.database.log, case.chain
    key, proofs = log.key, log.proofs([chain, *(f"ballot:{one}" for one in ballots), *also])
    if key is None or not proofs:
        raise ApiFault("log_unsigned")
    placed = log.placed([chain, *also])
    content = case_history(
        case.title,
        [(one.place, _format_entry_author(container, one.sealed), one.sealed.entry) for one in placed],
        container.papers.office_of(case.province_id),
        container.papers.term,
    )
    at = placed[-1].sealed.entry.at
    rendered = container.papers.renderer.render(DocumentKind.CASE_HISTORY, content, at)
    papers = {paper.sha256: paper for one in placed for paper in one.sealed.entry.attachments}

    def files() -> Iterator[tuple[str, BinaryIO]]:
        for sha256, paper in papers.items():
            if container.store.has(sha256):
                yield file_name(paper), container.store.open(sha256)
        for ballot in ballots:
            text = count_file.to_text(container.database.box.published(ballot))
            yield f"{ballot}.count.json", BytesIO(text.encode())
        judged = any("rules_sha256" in one.sealed.entry.facts for one in placed)
        if judged and isinstance(case, Nomination):
            edition, _ = container.rulebooks.read(case.province_id, case.pack_id)
            if edition.text:
                yield f"{edition.id}.rules.json", BytesIO(edition.text.encode())

    return pack(proofs, key, files(), rendered.pdf)


def _format_entry_author(container: Container, sealed: SealedEntry) -> str:
    """Return who is responsible for an audit entry, in Vietnamese like all papers."""
    return format_entry_actor(container.wording, "vi", sealed) or sealed.entry.account_name


_ENDINGS = {media_type: ending for ending, media_type in MEDIA_TYPES.items()}


def file_name(paper: DocumentReference) -> str:
    """Return a portable file name with a known extension; the given name is untrusted."""
    ending = _ENDINGS.get(paper.media_type, "txt")
    return f"{paper.sha256[:12]}-{make_safe_file_name(paper.name or paper.kind, ending)}"
