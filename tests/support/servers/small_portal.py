"""A fake public-service portal, modelled on public client code. It stores reports and filed dossiers.

It is as strict as the real one is known to be: no call without a session, no dossier begun twice, no progress of a
dossier that it does not know.
"""

from base64 import b64encode
from typing import Any

from fastapi import FastAPI, HTTPException

from suyton.adapters.persistence.history.log_positions import AuditLogOrder
from tests.support.papers.plain_papers import build_plain_pdf

Json = dict[str, Any]
SESSION = "session-1"
NO: Json = {"error_code": "99"}
PROCEDURE = "1.000898"


class SmallPortal:
    """A stand-in for the public service portal, which keeps its dossiers and files in memory."""

    def __init__(self) -> None:
        self.dossiers: dict[str, Json] = {}
        self.progress: list[Json] = []
        self.files: dict[str, bytes] = {}
        self.stumbles_over = ""
        """The dossier at which it breaks down."""
        self.app = FastAPI()
        self.app.post("/login")(self._sign_in)
        self.app.post("/share")(self._dispatch)

    def file(self, number: str, filer: str, *papers: str, person: str = "", content: bytes = build_plain_pdf()) -> None:
        """Somebody files a dossier with these papers, for themselves or for a person."""
        self.files |= {f"/{number}/{paper}": content + paper.encode() for paper in papers}
        self.dossiers[number] = {
            "MaHoSo": number,
            "MaTTHC": PROCEDURE,
            "MaDoiTuong": filer,
            "ChuHoSo": person or f"Đơn vị {filer}",
            "LoaiDoiTuong": 1 if person else 2,
            "TrichYeuHoSo": None,
            "TrangThaiHoSo": "1",
            "TaiLieuNop": [
                {"TenTepDinhKem": f"{paper}.pdf", "MaThanhPhanHoSo": paper, "DuongDanTaiTepTin": f"/{number}/{paper}"}
                for paper in papers
            ],
        }

    def _sign_in(self, body: Json) -> Json:
        is_right = body == {"username": "bac-kan", "password": "secret"}
        return {"error_code": "0", "session": SESSION} if is_right else NO

    def _dispatch(self, body: Json) -> Json:
        if (body["session"], body["madonvi"]) != (SESSION, "000.00.00.H03"):
            return NO
        if self.stumbles_over and self.stumbles_over in str(body):
            raise HTTPException(500)
        answer = getattr(self, f"_{body['service']}", lambda _: NO)
        return {"error_code": "00"} | answer(body)

    def _TraCuuHoSo(self, body: Json) -> Json:  # noqa: N802 (the portal's names)
        dossier = self.dossiers.get(body["MaHoSo"])
        return {"result": [dossier] if dossier else []}

    def _LayDanhSachHoSo(self, body: Json) -> Json:  # noqa: N802
        filters = {name: body[name] for name in ("MaTTHC", "TrangThaiHoSo")}
        return {"result": [dossier for dossier in self.dossiers.values() if dossier | filters == dossier]}

    def _getfile(self, body: Json) -> Json:
        return {"result": b64encode(self.files[body["DuongDan"]]).decode()}

    def _DongBoHoSoMC(self, body: Json) -> Json:  # noqa: N802
        for dossier in body["data"]:
            if (dossier["MaHoSo"] in self.dossiers) != (body["isUpdating"] == "True"):
                return NO
            self.dossiers[dossier["MaHoSo"]] = dossier
        return {}

    def _CapNhatTienDoHoSoMC(self, body: Json) -> Json:  # noqa: N802
        if any(update["MaHoSo"] not in self.dossiers for update in body["data"]):
            return NO
        self.progress += body["data"]
        return {}


class PlainPortal:
    """A fake Portal port that takes two audit entries at a time, and records each start position."""

    def __init__(self, order: AuditLogOrder) -> None:
        self._order = order
        self.heard_from: list[int] = []

    def tell(self, place: int) -> int:
        self.heard_from.append(place)
        self._order.assign_and_get_last_position()
        return max((entry.place for entry in self._order.list_entries_after(place, 2)), default=place)
