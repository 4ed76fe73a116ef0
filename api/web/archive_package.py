"""The package for the historical archive, in the terms of Circular 05/2025/TT-BNV."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from io import BytesIO
from itertools import chain
from typing import Any, BinaryIO

from fastapi.responses import StreamingResponse

from api.errors import ApiFault
from api.services.queries.retention import Dossier, list_awaiting_handover, list_missing_papers, since, title, until
from api.services.rate_limits import ExportSlots
from api.web.case_files import case_file, file_name
from api.web.container import Container
from suyton.adapters.evidence.bag import stream_bagit_zip
from suyton.adapters.spreadsheets.list_writing import workbook
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import Decision
from suyton.domain.documents import DocumentReference, make_safe_file_name
from suyton.domain.errors import NothingToHandOver


def pack_year(container: Container, province_id: str, year: int, at: datetime) -> StreamingResponse:
    """Stream a ZIP of the year's dossiers that the archive has not yet received.

    Raises:
        NothingToHandOver: none is left, or the year has not ended.
        ApiFault: the service has no signed transparency log, or no export slot is free.
    """
    today = at.astimezone(HANOI).date()
    dossiers = list_awaiting_handover(container.database, container.rulebooks, province_id, year, today)
    if not dossiers:
        raise NothingToHandOver(year=year)
    if container.database.log.key is None:
        raise ApiFault("log_unsigned")
    package = Package(container, province_id, year, dossiers, at)
    named = {"Content-Disposition": f'attachment; filename="{package.name}.zip"'}
    # Start the generator while an error response is still possible. Once started, it always
    # releases its slot.
    chunks = _hold_export_slot(container.exports, package.written())
    whole = chain([next(chunks)], chunks)
    return StreamingResponse(whole, media_type="application/zip", headers=named)


def _hold_export_slot(slots: ExportSlots, chunks: Iterator[bytes]) -> Iterator[bytes]:
    with slots.take():
        yield from chunks


@dataclass(frozen=True)
class Package:
    """A BagIt package: one verifiable case file per dossier, plus tables of contents."""

    container: Container
    province_id: str
    year: int
    dossiers: Sequence[Dossier]
    at: datetime

    @property
    def name(self) -> str:
        return f"nop-luu-{self.province_id}-{self.year}"

    def written(self) -> Iterator[bytes]:
        province = self.container.records.province(self.province_id)
        info = {
            "Source-Organization": province.standing_body_name,
            "External-Identifier": self.name,
            "External-Description": self._say("description", year=self.year),
            "Bagging-Date": f"{self.at.astimezone(HANOI):%Y-%m-%d}",
        }
        return stream_bagit_zip(self.name, info, self._payload(), self.at)

    def _payload(self) -> Iterator[tuple[str, BinaryIO]]:
        files: list[Sequence[Value]] = []
        papers: list[Sequence[Value]] = []
        for number, case in enumerate(self.dossiers, start=1):
            path = f"ho-so/{make_safe_file_name(f'{number:04} {case.title}', 'zip')}"
            yield path, case_file(self.container, case)
            named = self._papers(case)
            missing = [paper for _, paper in named if not self.container.store.has(paper.sha256)]
            files.append(self._line(number, case, path, len(named), missing))
            for place, (at, paper) in enumerate(named, start=1):
                kind = self._term("paper", paper.kind)
                papers.append((number, place, kind, at, paper.size, file_name(paper), paper.sha256))
        yield "muc-luc-ho-so.xlsx", self._listed("archive_file", files)
        yield "muc-luc-tai-lieu.xlsx", self._listed("archive_paper", papers)
        yield "doc-truoc.txt", BytesIO(self._say("read_me", year=self.year).encode("utf-8-sig"))

    def _papers(self, case: Dossier) -> list[tuple[date, DocumentReference]]:
        """List each paper of a case once, with the date of its first audit entry."""
        found: dict[str, tuple[date, DocumentReference]] = {}
        for sealed in self.container.records.chain(case.chain):
            for paper in sealed.entry.attachments:
                found.setdefault(paper.sha256, (sealed.entry.at.astimezone(HANOI).date(), paper))
        return list(found.values())

    def _line(
        self, number: int, case: Dossier, path: str, papers: int, missing: Sequence[DocumentReference]
    ) -> Sequence[Value]:
        kinds = [*list_missing_papers(case, self.container.rulebooks), *(paper.kind for paper in missing)]
        lacking = ", ".join(self._term("paper", kind) for kind in dict.fromkeys(kinds))
        is_public = isinstance(case, Decision)
        return (
            number,
            case.chain.partition(":")[2],
            title(self._term, case),
            since(case),
            until(case),
            self._say("for_ever"),
            self._say("access_public" if is_public else "access_personal"),
            self._say("language"),
            papers,
            path,
            self._say("lacking", papers=lacking) if lacking else "",
        )

    def _listed(self, vocabulary: str, rows: Sequence[Sequence[Value]]) -> BinaryIO:
        words = self.container.wording.sentences["vi"]
        headings = [heading for key, heading in words.items() if key.startswith(f"{vocabulary}.")]
        return BytesIO(workbook(self._term("archive_list", vocabulary), headings, rows))

    def _term(self, vocabulary: str, code: str) -> str:
        return self.container.wording.term("vi", vocabulary, code)

    def _say(self, key: str, **facts: Any) -> str:
        return self.container.wording.say("vi", f"archive.{key}", **facts)
