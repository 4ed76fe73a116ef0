"""How the portal is spoken to: all that is guessed of it stands in this file.

No description of the portal's interface was at hand. The names of services and fields, the session
and the ten statuses are those that public code of other systems uses (OpenCPS above all); what is
our own guess says so here, and is to be tried with the province's account before it goes live.
"""

from base64 import b64decode
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Annotated, Any, Self

import httpx
from pydantic import BaseModel, BeforeValidator, ConfigDict, Field

from suyton.data_file import Section
from suyton.domain.audit import Entry, SealedEntry
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.nomination.nomination import Nomination, NominationStage
from suyton.domain.person import midnight
from suyton.domain.rules.terms import SubjectKind
from suyton.ports import PortalAway
from suyton.settings import Settings
from suyton.wording import Wording

PATIENCE_SECONDS = 20
SOURCE = "dichvucong.gov.vn"
"""By which the inbox knows a dossier that was filed at the portal; its id is the number there."""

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
"""Of the portal's ten: 2 received, 4 under way, 5 to be supplemented, 7 withdrawn, 8 stopped, 9 done,
10 result given. Which of our stages is which is guessed; all others are under way."""

LIST_FILED, FETCH_PAPER = "LayDanhSachHoSo", "getfile"
"""Guessed. Public code has new dossiers handed to it, with these fields; nobody's asks for them. A file
it fetches by its ``DuongDan``, in base64, from an adapter of its province."""

PERSON, ORGANISATION = "1", "2"

Json = dict[str, Any]


@dataclass(frozen=True)
class Access:
    """How the province reaches the portal, as its file says."""

    address: str
    sign_in: str
    report: str
    destination: str
    unit: str
    user: str
    password: str
    since: datetime
    """Dossiers from before are not told."""
    procedures: Mapping[str, str]
    """The procedure's code in the national list, by award; an award without one is not told."""
    units: Mapping[str, str]
    """Which unit of ours somebody is who files at the portal, by their number there (``MaDoiTuong``).
    Without any nothing is fetched."""
    papers: Mapping[str, str]
    """What a part of a dossier is here, by its code in the national list."""
    public_url: str
    """Where the portal sends people for our papers."""

    @classmethod
    def of(cls, settings: Settings) -> Self | None:
        """None without a file."""
        file = settings.portal_file
        return cls.read(file, settings.public_url) if file else None

    @classmethod
    def read(cls, file: Path, public_url: str) -> Self:
        """Raises DataFileFault."""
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
    """A dossier that was filed at the portal and waits to be received, with all that it says there."""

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
        """Who is put forward; None where it is the unit itself."""
        return self.owner if self.owner_kind == PERSON else None


class PortalLine:
    """One session at the portal, until it is closed. Signing in and all that is asked raise PortalAway
    where there is no answer, or it is no."""

    def __init__(self, access: Access) -> None:
        self.access = access
        self._http = httpx.Client(
            base_url=access.address,
            headers={"dstcode": access.destination},
            timeout=PATIENCE_SECONDS,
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
        """Tell where a dossier stands, what was done and in which office. Names and reasons stay behind
        our own access check, and so do the papers: that the portal takes their addresses is guessed."""
        day = proposed.entry.at.astimezone(HANOI)
        ours = f"{self.access.unit}-{day:%y%m%d}-{int(proposed.hash[:8], 16):010}"  # a guessed form
        number = number_in(proposed.entry) or ours
        is_person = case.subject_kind in {SubjectKind.INDIVIDUAL, SubjectKind.HOUSEHOLD}
        dossier = {
            "MaHoSo": number,
            "MaTTHC": self.access.procedures[case.award_id],
            "ChuHoSo": case.subject_name or case.unit_name,
            "LoaiDoiTuong": PERSON if is_person else ORGANISATION,
            "NgayTiepNhan": _write_moment(case.received_at or case.proposed_at),
            "NgayHenTra": _write_moment(case.due_at),
            "NgayTra": _write_moment(case.decided_at),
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
        is_there = bool(self._ask("TraCuuHoSo", MaHoSo=number).get("result"))
        status = STATUSES.get(NominationStage(move.stage_to), UNDER_WAY)
        self._tell(dossier, is_there, move.role, move.at, _term("tag", move.tag), status)

    def refuse(self, filed: Filed, reason: str) -> None:
        """Tell whoever filed a dossier why it was not received."""
        dossier = filed.model_dump(by_alias=True) | {"TrangThaiHoSo": NOT_RECEIVED}
        self._tell(dossier, True, Role.STANDING_OFFICER, datetime.now(UTC), reason, NOT_RECEIVED)

    def list_filed(self, procedure: str) -> Mapping[str, Json]:
        """The dossiers of one procedure that wait to be received, by their numbers; see :class:`Filed`."""
        found = self._ask(LIST_FILED, MaTTHC=procedure, TrangThaiHoSo=NEW).get("result") or []
        if not isinstance(found, list) or not all(isinstance(one, dict) for one in found):
            raise PortalAway(f"{LIST_FILED}: no list")
        return {str(one.get("MaHoSo")): one for one in found}

    def fetch_papers(self, filed: Filed) -> Iterator[tuple[str, str, bytes]]:
        """Each file of a dossier: its name, what kind of paper it is here, and its content."""
        for one in (one for one in filed.papers if one.is_deleted != "True"):
            try:
                given = self._ask(FETCH_PAPER, DuongDan=one.path)["result"]
                content = b64decode(given, validate=True)
            except (KeyError, TypeError, ValueError) as fault:
                raise PortalAway(f"{FETCH_PAPER}: {one.name}: {type(fault).__name__}") from fault
            yield one.name, self.access.papers.get(one.part, one.part or "other"), content

    def _tell(
        self, dossier: Json, is_there: bool, role: str, at: datetime, what: str, status: str
    ) -> None:
        """The dossier first: progress is told of those that the portal knows."""
        progress = {
            "MaHoSo": dossier["MaHoSo"],
            "NguoiXuLy": _term("role", role),
            "ThoiDiemXuLy": _write_moment(at),
            "NoiDungXuLy": what,
            "TrangThai": status,
        }
        self._ask("DongBoHoSoMC", isUpdating=str(is_there), data=[dossier])
        self._ask("CapNhatTienDoHoSoMC", data=[progress])

    def _ask(self, service: str, /, **asked: Any) -> Json:
        bearing = {"session": self._session, "madonvi": self.access.unit, "service": service}
        return self._post(self.access.report, bearing | asked)

    def _post(self, path: str, asked: Json) -> Json:
        service = asked.get("service", "sign-in")
        try:
            answer: Json = self._http.post(path, json=asked).raise_for_status().json()
            said = int(answer.get("error_code") or 0)
        except httpx.HTTPStatusError as fault:
            raise PortalAway(f"{service}: HTTP {fault.response.status_code}") from fault
        except (httpx.HTTPError, ValueError, TypeError, AttributeError) as fault:
            raise PortalAway(f"{service}: {type(fault).__name__}") from fault
        if said:
            raise PortalAway(f"{service}: error_code {said}")
        return answer


def number_in(proposed: Entry) -> str:
    """The portal's number of a dossier that was filed there; empty for any other."""
    source, _, given = proposed.key.partition(":")[2].partition(" ")
    return given if source == SOURCE else ""


def _write_moment(moment: datetime | None) -> str:
    return f"{moment.astimezone(HANOI):%Y%m%d%H%M%S}" if moment else ""


def _term(vocabulary: str, code: str) -> str:
    return Wording.load().term("vi", vocabulary, code)
