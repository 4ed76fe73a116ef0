"""Case files for inspectors and archives: ZIPs of audit entries, proofs, papers and counts."""

from collections.abc import Collection, Iterator
from io import BytesIO
from typing import BinaryIO

from fastapi.responses import StreamingResponse

from api.errors import ApiFault
from api.services.queries.finding_text import format_entry_actor
from api.services.visibility import check_visible, get_visible_nomination
from api.web.container import Container
from api.web.files import stream_file
from suyton.adapters.ballot_encryption import count_file
from suyton.adapters.evidence.case_file import build_case_file_zip
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.domain.audit import SealedEntry
from suyton.domain.ballot.ballot import BallotStage
from suyton.domain.decision.decision import Decision
from suyton.domain.documents import MEDIA_TYPES, DocumentKind, DocumentReference, make_safe_file_name
from suyton.domain.nomination.nomination import Nomination
from suyton.papers.case_history import build_case_history_paper


def stream_nomination_case_file(container: Container, visibility: Visibility, nomination_id: str) -> StreamingResponse:
    case = get_visible_nomination(container.records, visibility, nomination_id)
    check_visible(visibility.can_read_whole_province(case.province_id), "nomination", nomination_id)
    return stream_file(build_case_file(container, case), f"{case.chain.replace(':', '-')}.zip")


def stream_decision_case_file(container: Container, visibility: Visibility, decision_id: str) -> StreamingResponse:
    """Stream a decision's case file, which excludes its nominations' case files."""
    case = container.records.get_decision(decision_id)
    check_visible(visibility.can_read_whole_province(case.province_id), "decision", decision_id)
    return stream_file(build_case_file(container, case), f"{case.chain.replace(':', '-')}.zip")


def build_case_file(container: Container, case: Nomination | Decision) -> BinaryIO:
    """Build the ZIP, for a nomination with its ballots and decision; raise ApiFault without a signed log."""
    if isinstance(case, Decision):
        return _pack_case_zip(container, case)
    owners = {
        audit_entry.entry.facts.get("source", "") for audit_entry in container.records.list_chain_entries(case.chain)
    }
    ballots = [
        found.ballot.id
        for owner in sorted(owners - {""})
        for found in container.records.list_ballot_views(owner)
        if found.stage is BallotStage.COUNTED and any(one.nomination_id == case.id for one in found.ballot.slate)
    ]
    extra_chains = [f"decision:{case.decision_id}"] if case.decision_id else []
    return _pack_case_zip(container, case, ballots, extra_chains)


def _pack_case_zip(
    container: Container, case: Nomination | Decision, ballots: Collection[str] = (), extra_chains: Collection[str] = ()
) -> BinaryIO:
    log, chain = container.database.log, case.chain
    key, proofs = (
        log.public_key,
        log.build_inclusion_proofs([chain, *(f"ballot:{one}" for one in ballots), *extra_chains]),
    )
    if key is None or not proofs:
        raise ApiFault("log_unsigned")
    entries = log.list_entries_with_positions([chain, *extra_chains])
    content = build_case_history_paper(
        case.title,
        [(one.place, _format_entry_author(container, one.sealed), one.sealed.entry) for one in entries],
        container.papers.office_of(case.province_id),
        container.papers.get_vietnamese_label,
    )
    at = entries[-1].sealed.entry.at
    rendered = container.papers.renderer.render(DocumentKind.CASE_HISTORY, content, at)
    papers = {paper.sha256: paper for one in entries for paper in one.sealed.entry.attachments}

    def list_attached_files() -> Iterator[tuple[str, BinaryIO]]:
        for sha256, paper in papers.items():
            if container.store.has(sha256):
                yield build_zip_entry_name(paper), container.store.open(sha256)
        for ballot in ballots:
            text = count_file.serialize_published_count(container.database.box.published(ballot))
            yield f"{ballot}.count.json", BytesIO(text.encode())
        judged = any("rules_sha256" in one.sealed.entry.facts for one in entries)
        if judged and isinstance(case, Nomination):
            edition, _ = container.rulebooks.read(case.province_id, case.pack_id)
            if edition.text:
                yield f"{edition.id}.rules.json", BytesIO(edition.text.encode())

    return build_case_file_zip(proofs, key, list_attached_files(), rendered.pdf)


def _format_entry_author(container: Container, audit_entry: SealedEntry) -> str:
    return format_entry_actor(container.wording, "vi", audit_entry) or audit_entry.entry.account_name


_EXTENSION_BY_MEDIA_TYPE = {media_type: ending for ending, media_type in MEDIA_TYPES.items()}


def build_zip_entry_name(paper: DocumentReference) -> str:
    """Return a portable file name with a known extension; the given name is untrusted."""
    extension = _EXTENSION_BY_MEDIA_TYPE.get(paper.media_type, "txt")
    return f"{paper.sha256[:12]}-{make_safe_file_name(paper.name or paper.kind, extension)}"
