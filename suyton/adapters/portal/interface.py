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
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.person import midnight
from suyton.domain.rules.terms import SubjectKind
from suyton.ports import PortalAway
from suyton.settings import Settings
from suyton.wording import Wording

PATIENCE_SECONDS = 20
SOURCE = "dichvucong.gov.vn"
"""The inbox source of dossiers filed at the portal. Their event id is the portal's number."""

_S = NominationStage
NEW, NOT_RECEIVED, UNDER_WAY = "1", "3", "4"
STATUSES: Mapping[NominationStage, str] = {
    **dict.fromkeys((_S.IN_BLOC, _S.AWAITING_UNIT_DECISION), "2"),
    _S.RETURNED: "5",
    _S.WITHDRAWN: "7",
    **dict.fromkeys((_S.NOT_ACCLAIMED, _S.REFUSED, _S.NOT_RECOMMENDED, _S.NOT_GRANTED), "8"),
    _S.FORWARDED: "9",
    **dict.fromkeys((_S.AWARDED, _S.CANCELLED), "10"),
}
"""The portal's status by stage: 2 received, 4 under way, 5 to be supplemented, 7 withdrawn, 8
stopped, 9 done, 10 result given. The mapping is guessed; all other stages are under way.
"""

LIST_FILED, FETCH_PAPER = "LayDanhSachHoSo", "getfile"
"""Guessed. In public code, new dossiers are pushed, with these fields, and never polled.

Files are fetched by their `DuongDan`, in base64, from a provincial adapter.
"""

PERSON, ORGANISATION = "1", "2"

Json = dict[str, Any]


@dataclass(frozen=True)
class Access:
    """The province's portal configuration, read from a TOML file."""

    address: str
    sign_in: str
    report: str
    destination: str
    unit: str
    user: str
    password: str
    since: datetime
    """Dossiers proposed before this are not reported."""
    procedures: Mapping[str, str]
    """The national procedure code by award. Awards without one are not reported."""
    units: Mapping[str, str]
    """Our unit ids by the filer's number at the portal (`MaDoiTuong`).

    If empty, nothing is fetched.
    """
    papers: Mapping[str, str]
    """Our kinds of paper by the national code of a dossier's part."""
    public_url: str
    """The base URL of the links to our papers that the portal shows."""

    @classmethod
    def of(cls, settings: Settings) -> Self | None:
        """Read the configured portal file, or return None if there is none."""
        file = settings.portal_file
        return cls.read(file, settings.public_url) if file else None

    @classmethod
    def read(cls, file: Path, public_url: str) -> Self:
        """Read the configuration from `file`; raises DataFileFault."""
        whole = Section.read(file)
        password = Path(whole.text("password_file"))
        if not password.is_file():
            whole.fault("password_file", f"{password} is not there", "a readable file")
        access = cls(
            whole.text("address").rstrip("/"),
            whole.text("sign_in"),
            whole.text("report"),
            whole.text("destination", ""),
            whole.text("unit"),
            whole.text("user"),
            password.read_text("utf-8").strip(),
            midnight(whole.day("since")),
            _texts(whole.section("procedures")),
            _texts(whole.section("units")) if whole.has("units") else {},
            _texts(whole.section("papers")) if whole.has("papers") else {},
            public_url,
        )
        whole.finish()
        return access


def _texts(section: Section) -> Mapping[str, str]:
    return {name: section.text(name) for name in section.names()}


Said = Annotated[str, BeforeValidator(lambda given: "" if given is None else str(given))]


class FiledPaper(BaseModel):
    """A file of a dossier at the portal."""

    name: Said = Field(alias="TenTepDinhKem")
    part: Said = Field("", alias="MaThanhPhanHoSo")
    path: Said = Field(alias="DuongDanTaiTepTin")
    is_deleted: Said = Field("", alias="IsDeleted")

    model_config = ConfigDict(extra="allow")


class Filed(BaseModel):
    """A dossier that was filed at the portal and waits to be received. Unknown fields are kept."""

    number: Said = Field(alias="MaHoSo", pattern=r"^\S{1,90}$")
    procedure: Said = Field(alias="MaTTHC")
    filer: Said = Field("", alias="MaDoiTuong")
    owner: Said = Field("", alias="ChuHoSo")
    owner_kind: Said = Field("", alias="LoaiDoiTuong")
    summary: Said = Field("", alias="TrichYeuHoSo")
    papers: tuple[FiledPaper, ...] = Field((), alias="TaiLieuNop")

    model_config = ConfigDict(extra="allow")

    @property
    def person(self) -> str | None:
        """The nominated person, or None if the unit itself is nominated."""
        return self.owner if self.owner_kind == PERSON else None


class PortalSession:
    """One signed-in HTTP session with the portal.

    Signing in and every call raise PortalAway if the portal is unavailable or returns an error.
    """

    def __init__(self, access: Access) -> None:
        self.access = access
        self._http = httpx.Client(
            base_url=access.address, headers={"dstcode": access.destination}, timeout=PATIENCE_SECONDS
        )
        signing_in = {"username": access.user, "password": access.password}
        try:
            self._session = self._post(access.sign_in, signing_in).get("session")
        except PortalAway:
            self.close()
            raise

    def close(self) -> None:
        self._http.close()

    def report(self, case: Nomination, proposed: SealedEntry, move: Entry) -> None:
        """Report a dossier's status, the act that changed it and the office that acted.

        Officials' names and reasons are not sent. Papers are sent as URLs behind our own permission
        check; that the portal accepts URLs is guessed.
        """
        day = proposed.entry.at.astimezone(HANOI)
        ours = f"{self.access.unit}-{day:%y%m%d}-{int(proposed.hash[:8], 16):010}"  # a guessed form
        number = find_portal_number(proposed.entry) or ours
        is_person = case.subject_kind in {SubjectKind.INDIVIDUAL, SubjectKind.HOUSEHOLD}
        dossier = {
            "MaHoSo": number,
            "MaTTHC": self.access.procedures[case.award_id],
            "ChuHoSo": case.subject_name or case.unit_name,
            "LoaiDoiTuong": PERSON if is_person else ORGANISATION,
            "NgayTiepNhan": _format_portal_time(case.received_at or case.proposed_at),
            "NgayHenTra": _format_portal_time(case.due_at),
            "NgayTra": _format_portal_time(case.decided_at),
            "TrangThaiHoSo": STATUSES.get(case.stage, UNDER_WAY),
            "HinhThuc": "0",
            "DonViXuLy": _term("role", Role.STANDING_OFFICER),
            "TaiLieuNop": [
                {
                    "TepDinhKemId": paper.sha256,
                    "TenTepDinhKem": paper.name,
                    "IsDeleted": "False",
                    "MaThanhPhanHoSo": paper.kind,
                    "DuongDanTaiTepTin": f"{self.access.public_url}/papers/{paper.sha256}",
                }
                for paper in case.dossier
            ],
        }
        is_there = bool(self._call_service("TraCuuHoSo", MaHoSo=number).get("result"))
        status = STATUSES.get(NominationStage(move.stage_to), UNDER_WAY)
        self._send_progress(dossier, is_there, move.role, move.at, _term("tag", move.tag), status)

    def refuse(self, filed: Filed, reason: str) -> None:
        """Report to the portal why a filed dossier was not received."""
        dossier = filed.model_dump(by_alias=True) | {"TrangThaiHoSo": NOT_RECEIVED}
        self._send_progress(dossier, True, Role.STANDING_OFFICER, datetime.now(UTC), reason, NOT_RECEIVED)

    def list_filed(self, procedure: str) -> Mapping[str, Json]:
        """Return one procedure's dossiers that wait to be received, by number; see `Filed`."""
        found = self._call_service(LIST_FILED, MaTTHC=procedure, TrangThaiHoSo=NEW).get("result") or []
        if not isinstance(found, list) or not all(isinstance(one, dict) for one in found):
            raise PortalAway(f"{LIST_FILED}: no list")
        return {str(one.get("MaHoSo")): one for one in found}

    def fetch_papers(self, filed: Filed) -> Iterator[tuple[str, str, bytes]]:
        """Download each file of a dossier, and yield its name, our kind of paper and its content."""
        for one in (one for one in filed.papers if one.is_deleted != "True"):
            try:
                given = self._call_service(FETCH_PAPER, DuongDan=one.path)["result"]
                content = b64decode(given, validate=True)
            except (KeyError, TypeError, ValueError) as error:
                raise PortalAway(f"{FETCH_PAPER}: {one.name}: {type(error).__name__}") from error
            yield one.name, self.access.papers.get(one.part, one.part or "other"), content

    def _send_progress(self, dossier: Json, is_there: bool, role: str, at: datetime, what: str, status: str) -> None:
        """Send the dossier, then its progress: the portal needs to know the dossier first."""
        progress = {
            "MaHoSo": dossier["MaHoSo"],
            "NguoiXuLy": _term("role", role),
            "ThoiDiemXuLy": _format_portal_time(at),
            "NoiDungXuLy": what,
            "TrangThai": status,
        }
        self._call_service("DongBoHoSoMC", isUpdating=str(is_there), data=[dossier])
        self._call_service("CapNhatTienDoHoSoMC", data=[progress])

    def _call_service(self, service: str, /, **params: Any) -> Json:
        envelope = {"session": self._session, "madonvi": self.access.unit, "service": service}
        return self._post(self.access.report, envelope | params)

    def _post(self, path: str, body: Json) -> Json:
        service = body.get("service", "sign-in")
        try:
            answer: Json = self._http.post(path, json=body).raise_for_status().json()
            error_code = int(answer.get("error_code") or 0)
        except httpx.HTTPStatusError as error:
            raise PortalAway(f"{service}: HTTP {error.response.status_code}") from error
        except (httpx.HTTPError, ValueError, TypeError, AttributeError) as error:
            raise PortalAway(f"{service}: {type(error).__name__}") from error
        if error_code:
            raise PortalAway(f"{service}: error_code {error_code}")
        return answer


def find_portal_number(proposed: Entry) -> str:
    """Return the portal's number of a dossier that was filed there, else an empty string."""
    source, _, given = proposed.key.partition(":")[2].partition(" ")
    return given if source == SOURCE else ""


def _format_portal_time(moment: datetime | None) -> str:
    return f"{moment.astimezone(HANOI):%Y%m%d%H%M%S}" if moment else ""


def _term(vocabulary: str, code: str) -> str:
    return Wording.load().term("vi", vocabulary, code)
