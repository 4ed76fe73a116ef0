"""The package for the historical archive, in the terms of Circular 05/2025/TT-BNV."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from io import BytesIO
from typing import Any, BinaryIO

from suyton.adapters.features.archive.bagit_zip import stream_bagit_zip
from suyton.adapters.persistence.database import Database
from suyton.adapters.spreadsheets.cells import Value
from suyton.adapters.spreadsheets.lazy_writers import list_export
from suyton.domain.case_references import parse_chain
from suyton.domain.decision.state import Decision
from suyton.domain.documents import DocumentReference, make_safe_file_name
from suyton.domain.errors import NothingToHandOver
from suyton.domain.working_days import HANOI, to_local_date
from suyton.services.errors import LogUnsigned
from suyton.services.features.archive.case_files import build_case_file, list_named_papers
from suyton.services.papers.dependencies import PaperSources, Reader
from suyton.services.queries.archive_retention import (
    Dossier,
    format_dossier_title,
    get_dossier_end_date,
    get_dossier_start_date,
    list_awaiting_handover,
    list_missing_papers,
)


@dataclass(frozen=True)
class ArchivePackage:
    """A BagIt package: one verifiable case file per dossier, plus tables of contents."""

    database: Database
    sources: PaperSources
    province_id: str
    year: int
    dossiers: Sequence[Dossier]
    reader: Reader

    @property
    def name(self) -> str:
        return f"nop-luu-{self.province_id}-{self.year}"

    def stream_zip(self) -> Iterator[bytes]:
        province = self.sources.case_queries.get_province(self.province_id)
        bag_info = {
            "Source-Organization": province.standing_body_name,
            "External-Identifier": self.name,
            "External-Description": self._format_archive_text("description", year=self.year),
            "Bagging-Date": f"{self.reader.at.astimezone(HANOI):%Y-%m-%d}",
        }
        return stream_bagit_zip(self.name, bag_info, self._generate_payload_files(), self.reader.at)

    def _generate_payload_files(self) -> Iterator[tuple[str, BinaryIO]]:
        dossier_rows: list[Sequence[Value]] = []
        paper_rows: list[Sequence[Value]] = []
        for number, case in enumerate(self.dossiers, start=1):
            path = f"ho-so/{make_safe_file_name(f'{number:04} {case.title}', 'zip')}"
            yield path, build_case_file(self.database, self.sources, self.reader, case)

            entries = self.sources.case_queries.list_chain_entries(case.chain)
            named_papers = list_named_papers(self.sources, (audit_entry.entry for audit_entry in entries))
            missing_papers = [paper for *_, paper in named_papers if not self.sources.store.has(paper.sha256)]
            dossier_rows.append(self._build_dossier_index_row(number, case, path, len(named_papers), missing_papers))
            for position, (file_name, entry, paper) in enumerate(named_papers, start=1):
                kind_label = self._translate_code("paper", paper.kind)
                day = to_local_date(entry.at)
                paper_rows.append((number, position, kind_label, day, paper.size, file_name, paper.sha256))

        yield "muc-luc-ho-so.xlsx", self._build_index_workbook("archive_file", dossier_rows)
        yield "muc-luc-tai-lieu.xlsx", self._build_index_workbook("archive_paper", paper_rows)
        yield "doc-truoc.txt", BytesIO(self._format_archive_text("read_me", year=self.year).encode("utf-8-sig"))

    def _build_dossier_index_row(
        self, number: int, case: Dossier, path: str, paper_count: int, missing_papers: Sequence[DocumentReference]
    ) -> Sequence[Value]:
        missing_kinds = [
            *list_missing_papers(case, self.sources.rulebooks),
            *(paper.kind for paper in missing_papers),
        ]
        missing_labels = ", ".join(self._translate_code("paper", kind) for kind in dict.fromkeys(missing_kinds))
        is_public = isinstance(case, Decision)
        return (
            number,
            parse_chain(case.chain).id,
            format_dossier_title(self._translate_code, case),
            get_dossier_start_date(case),
            get_dossier_end_date(case),
            self._format_archive_text("for_ever"),
            self._format_archive_text("access_public" if is_public else "access_personal"),
            self._format_archive_text("language"),
            paper_count,
            path,
            self._format_archive_text("lacking", papers=missing_labels) if missing_labels else "",
        )

    def _build_index_workbook(self, vocabulary: str, rows: Sequence[Sequence[Value]]) -> BinaryIO:
        sentences = self.sources.wording.sentences["vi"]
        headings = [heading for key, heading in sentences.items() if key.startswith(f"{vocabulary}.")]
        return BytesIO(list_export.build_xlsx_bytes(self._translate_code("archive_list", vocabulary), headings, rows))

    def _translate_code(self, vocabulary: str, code: str) -> str:
        return self.sources.wording.get_label("vi", vocabulary, code)

    def _format_archive_text(self, key: str, **params: Any) -> str:
        return self.sources.wording.format_message("vi", f"archive.{key}", **params)


def prepare_archive_package(
    database: Database, sources: PaperSources, reader: Reader, province_id: str, year: int
) -> ArchivePackage:
    """Select the year's dossiers that the archive has not yet received.

    Raises:
        NothingToHandOver: none is left, or the year has not ended.
        LogUnsigned: the service has no signed transparency log.
    """
    dossiers = list_awaiting_handover(database, sources.rulebooks, province_id, year, to_local_date(reader.at))
    if not dossiers:
        raise NothingToHandOver(year=year)
    if database.transparency_log.public_key is None:
        raise LogUnsigned()
    return ArchivePackage(database, sources, province_id, year, dossiers, reader)
