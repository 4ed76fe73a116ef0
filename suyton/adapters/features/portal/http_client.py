"""The HTTP client of the portal. All guesses about its API are in this file.

No specification was available. The names of services and fields, the session and the ten statuses
come from public code of other systems (mainly OpenCPS). Our own guesses are marked, and must be
tested with the province's account before going live.
"""

from base64 import b64decode
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Annotated, Any, Self

import httpx
from pydantic import BaseModel, BeforeValidator, ConfigDict, Field

from suyton.adapters.toml_reader import Section
from suyton.domain.audit import Entry, SealedEntry
from suyton.domain.nomination.procedure import NOT_AWARDED_STAGES, NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.working_days import HANOI, start_of_day
from suyton.ports import PortalUnavailable
from suyton.settings import Settings
from suyton.wording import Wording

TIMEOUT_SECONDS = 20
SOURCE = "dichvucong.gov.vn"
"""The inbox source of dossiers filed at the portal. Their event id is the portal's number."""

STATUS_NEW = "1"
STATUS_NOT_RECEIVED = "3"
STATUS_UNDER_WAY = "4"
STATUSES: Mapping[NominationStage, str] = {
    **dict.fromkeys((NominationStage.IN_BLOC, NominationStage.AWAITING_UNIT_DECISION), "2"),
    NominationStage.RETURNED: "5",
    NominationStage.WITHDRAWN: "7",
    **dict.fromkeys(
        NOT_AWARDED_STAGES,
        "8",
    ),
    NominationStage.FORWARDED: "9",
    **dict.fromkeys((NominationStage.AWARDED, NominationStage.CANCELLED), "10"),
}
"""The portal's status by stage: 2 received, 4 under way, 5 to be supplemented, 7 withdrawn, 8
stopped, 9 done, 10 result given. The mapping is guessed; all other stages are under way.
"""

LIST_DOSSIERS_SERVICE = "LayDanhSachHoSo"
"""Guessed. In public code, new dossiers are pushed, with these fields, and never polled."""

FETCH_FILE_SERVICE = "getfile"
"""Guessed. In public code, files are fetched by their `DuongDan`, in base64, from a provincial adapter."""

PERSON = "1"
ORGANISATION = "2"

Json = dict[str, Any]


@dataclass(frozen=True)
class PortalConfig:
    url: str
    sign_in_path: str
    service_path: str
    destination_code: str
    agency_code: str
    user: str
    password: str
    since: datetime
    """Dossiers proposed before this are not reported."""
    procedure_codes_by_award_id: Mapping[str, str]
    """The national procedure code by award. Awards without one are not reported."""
    unit_ids_by_filer: Mapping[str, str]
    """Our unit ids by the filer's portal number (`MaDoiTuong`). If empty, nothing is fetched."""
    file_kinds_by_part: Mapping[str, str]
    """Our kinds of paper by the national code of a dossier's part."""
    public_url: str
    """The base URL of the links to our papers that the portal shows."""

    @classmethod
    def from_settings(cls, settings: Settings) -> Self | None:
        file = settings.portal_file
        return cls.from_file(file, settings.public_url) if file else None

    @classmethod
    def from_file(cls, file: Path, public_url: str) -> Self:
        root = Section.from_toml_file(file)
        password_file = Path(root.get_text("password_file"))
        if not password_file.is_file():
            root.raise_invalid_key("password_file", f"{password_file} is not there", "a readable file")

        config = cls(
            url=root.get_text("address").rstrip("/"),
            sign_in_path=root.get_text("sign_in"),
            service_path=root.get_text("report"),
            destination_code=root.get_text("destination", ""),
            agency_code=root.get_text("unit"),
            user=root.get_text("user"),
            password=password_file.read_text("utf-8").strip(),
            since=start_of_day(root.get_date("since")),
            procedure_codes_by_award_id=_read_text_mapping(root.get_table("procedures")),
            unit_ids_by_filer=_read_text_mapping(root.get_table("units")) if root.has_key("units") else {},
            file_kinds_by_part=_read_text_mapping(root.get_table("papers")) if root.has_key("papers") else {},
            public_url=public_url,
        )
        root.check_all_keys_read()
        return config


def _read_text_mapping(section: Section) -> Mapping[str, str]:
    return {name: section.get_text(name) for name in section.list_keys()}


CoercedText = Annotated[str, BeforeValidator(lambda value: "" if value is None else str(value))]


class FiledPaper(BaseModel):
    name: CoercedText = Field(alias="TenTepDinhKem")
    part: CoercedText = Field("", alias="MaThanhPhanHoSo")
    path: CoercedText = Field(alias="DuongDanTaiTepTin")
    is_deleted: CoercedText = Field("", alias="IsDeleted")

    model_config = ConfigDict(extra="allow")


class FiledDossier(BaseModel):
    """A dossier filed at the portal that waits to be received. Unknown fields are kept."""

    number: CoercedText = Field(alias="MaHoSo", pattern=r"^\S{1,90}$")
    procedure: CoercedText = Field(alias="MaTTHC")
    filer: CoercedText = Field("", alias="MaDoiTuong")
    owner: CoercedText = Field("", alias="ChuHoSo")
    owner_kind: CoercedText = Field("", alias="LoaiDoiTuong")
    summary: CoercedText = Field("", alias="TrichYeuHoSo")
    papers: tuple[FiledPaper, ...] = Field((), alias="TaiLieuNop")

    model_config = ConfigDict(extra="allow")

    @property
    def nominated_person_name(self) -> str | None:
        """The nominated person's name, or None if the unit itself is nominated."""
        return self.owner if self.owner_kind == PERSON else None


class PortalSession:
    """A signed-in HTTP session with the National Public Service Portal; any failure raises PortalUnavailable."""

    def __init__(self, config: PortalConfig) -> None:
        self.config = config
        try:
            self._http = httpx.Client(
                base_url=config.url, headers={"dstcode": config.destination_code}, timeout=TIMEOUT_SECONDS
            )
        except httpx.InvalidURL:  # its message may quote a part of a password
            raise PortalUnavailable("the portal's or the proxy's URL is not valid") from None

        credentials = {"username": config.user, "password": config.password}
        try:
            self._session_token = self._post_json(config.sign_in_path, credentials).get("session")
        except PortalUnavailable:
            self.close()
            raise

    def close(self) -> None:
        self._http.close()

    def report_dossier_status(self, case: Nomination, proposal: SealedEntry, stage_change: Entry) -> None:
        """Report a dossier's status, the act that changed it and the office that acted.

        Officials' names and reasons are not sent. Papers are sent as URLs behind our own permission
        check; that the portal accepts URLs is guessed.
        """
        proposed_at = proposal.entry.at.astimezone(HANOI)
        serial = int(proposal.hash[:8], 16)
        generated_number = f"{self.config.agency_code}-{proposed_at:%y%m%d}-{serial:010}"  # a guessed form
        number = find_portal_number(proposal.entry) or generated_number

        is_person = case.subject_kind in {SubjectKind.INDIVIDUAL, SubjectKind.HOUSEHOLD}
        dossier = {
            "MaHoSo": number,
            "MaTTHC": self.config.procedure_codes_by_award_id[case.award_id],
            "ChuHoSo": case.subject_name or case.unit_name,
            "LoaiDoiTuong": PERSON if is_person else ORGANISATION,
            "NgayTiepNhan": _format_portal_time(case.received_at or case.proposed_at),
            "NgayHenTra": _format_portal_time(case.due_at),
            "NgayTra": _format_portal_time(case.decided_at),
            "TrangThaiHoSo": STATUSES.get(case.stage, STATUS_UNDER_WAY),
            "HinhThuc": "0",
            "DonViXuLy": _translate_to_vietnamese("role", Role.STANDING_OFFICER),
            "TaiLieuNop": [
                {
                    "TepDinhKemId": file.sha256,
                    "TenTepDinhKem": file.name,
                    "IsDeleted": "False",
                    "MaThanhPhanHoSo": file.kind,
                    "DuongDanTaiTepTin": f"{self.config.public_url}/papers/{file.sha256}",
                }
                for file in case.dossier
            ],
        }

        is_registered = bool(self._call_service("TraCuuHoSo", MaHoSo=number).get("result"))
        status = STATUSES.get(NominationStage(stage_change.stage_to), STATUS_UNDER_WAY)
        self._send_progress(
            dossier,
            is_registered,
            stage_change.role,
            stage_change.at,
            _translate_to_vietnamese("tag", stage_change.tag),
            status,
        )

    def report_dossier_refused(self, filed_dossier: FiledDossier, reason: str) -> None:
        dossier = filed_dossier.model_dump(by_alias=True) | {"TrangThaiHoSo": STATUS_NOT_RECEIVED}
        self._send_progress(
            dossier,
            is_registered=True,
            role=Role.STANDING_OFFICER,
            at=datetime.now(UTC),
            description=reason,
            status=STATUS_NOT_RECEIVED,
        )

    def list_filed_dossiers(self, procedure: str) -> Mapping[str, Json]:
        dossiers = (
            self._call_service(LIST_DOSSIERS_SERVICE, MaTTHC=procedure, TrangThaiHoSo=STATUS_NEW).get("result") or []
        )
        if not isinstance(dossiers, list) or not all(isinstance(dossier, dict) for dossier in dossiers):
            raise PortalUnavailable(f"{LIST_DOSSIERS_SERVICE}: no list")
        return {str(dossier.get("MaHoSo")): dossier for dossier in dossiers}

    def download_dossier_files(self, filed_dossier: FiledDossier) -> Iterator[tuple[str, str, bytes]]:
        """Yield each file's name, our kind of paper, and its content."""
        for file in filed_dossier.papers:
            if file.is_deleted == "True":
                continue
            try:
                base64_content = self._call_service(FETCH_FILE_SERVICE, DuongDan=file.path)["result"]
                content = b64decode(base64_content, validate=True)
            except (KeyError, TypeError, ValueError) as error:
                raise PortalUnavailable(f"{FETCH_FILE_SERVICE}: {file.name}: {type(error).__name__}") from error
            yield file.name, self.config.file_kinds_by_part.get(file.part, file.part or "other"), content

    def _send_progress(
        self, dossier: Json, is_registered: bool, role: str, at: datetime, description: str, status: str
    ) -> None:
        """Send the dossier, then its progress: the portal needs to know the dossier first."""
        progress = {
            "MaHoSo": dossier["MaHoSo"],
            "NguoiXuLy": _translate_to_vietnamese("role", role),
            "ThoiDiemXuLy": _format_portal_time(at),
            "NoiDungXuLy": description,
            "TrangThai": status,
        }
        self._call_service("DongBoHoSoMC", isUpdating=str(is_registered), data=[dossier])
        self._call_service("CapNhatTienDoHoSoMC", data=[progress])

    def _call_service(self, service: str, /, **params: Any) -> Json:
        envelope = {"session": self._session_token, "madonvi": self.config.agency_code, "service": service}
        return self._post_json(self.config.service_path, envelope | params)

    def _post_json(self, path: str, body: Json) -> Json:
        service = body.get("service", "sign-in")
        try:
            response: Json = self._http.post(path, json=body).raise_for_status().json()
            error_code = int(response.get("error_code") or 0)
        except httpx.HTTPStatusError as error:
            raise PortalUnavailable(f"{service}: HTTP {error.response.status_code}") from None  # it quotes the URL
        except (httpx.HTTPError, ValueError, TypeError, AttributeError) as error:
            raise PortalUnavailable(f"{service}: {type(error).__name__}") from error
        if error_code:
            raise PortalUnavailable(f"{service}: error_code {error_code}")
        return response


def find_portal_number(proposal: Entry) -> str:
    """Return the dossier's number at the portal, or an empty string if it was not filed there."""
    _, _, source_and_number = proposal.key.partition(":")
    source, _, number = source_and_number.partition(" ")
    return number if source == SOURCE else ""


def _format_portal_time(timestamp: datetime | None) -> str:
    return f"{timestamp.astimezone(HANOI):%Y%m%d%H%M%S}" if timestamp else ""


def _translate_to_vietnamese(vocabulary: str, code: str) -> str:
    return Wording.load().get_label("vi", vocabulary, code)
