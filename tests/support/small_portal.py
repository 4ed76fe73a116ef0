"""A public-service portal as public code speaks to one: it keeps what it is told, and what people file.

It is as strict as the real one is known to be: nobody without a session, no dossier begun twice, no
progress of a dossier that it does not know.
"""

from base64 import b64encode
from typing import Any

from fastapi import FastAPI, HTTPException

from suyton.adapters.persistence.audit_order import AuditLogOrder
from tests.support.plain_papers import pdf

Json = dict[str, Any]
SESSION = "session-1"
NO: Json = {"error_code": "99"}
PROCEDURE = "1.000898"


class SmallPortal:
    def __init__(self) -> None:
        self.dossiers: dict[str, Json] = {}
        self.progress: list[Json] = []
        self.files: dict[str, bytes] = {}
        self.stumbles_over = ""
        """The dossier at which it breaks down."""
        self.app = FastAPI()
        self.app.post("/login")(self._sign_in)
        self.app.post("/share")(self._asked)

    def file(self, number: str, filer: str, *papers: str, person: str = "", content: bytes = pdf()) -> None:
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

    def _sign_in(self, asked: Json) -> Json:
        is_right = asked == {"username": "bac-kan", "password": "secret"}
        return {"error_code": "0", "session": SESSION} if is_right else NO

    def _asked(self, asked: Json) -> Json:
        if (asked["session"], asked["madonvi"]) != (SESSION, "000.00.00.H03"):
            return NO
        if self.stumbles_over and self.stumbles_over in str(asked):
            raise HTTPException(500)
        answer = getattr(self, f"_{asked['service']}", lambda _: NO)
        return {"error_code": "00"} | answer(asked)

    def _TraCuuHoSo(self, asked: Json) -> Json:  # noqa: N802 (the portal's names)
        found = self.dossiers.get(asked["MaHoSo"])
        return {"result": [found] if found else []}

    def _LayDanhSachHoSo(self, asked: Json) -> Json:  # noqa: N802
        wanted = {name: asked[name] for name in ("MaTTHC", "TrangThaiHoSo")}
        return {"result": [one for one in self.dossiers.values() if one | wanted == one]}

    def _getfile(self, asked: Json) -> Json:
        return {"result": b64encode(self.files[asked["DuongDan"]]).decode()}

    def _DongBoHoSoMC(self, asked: Json) -> Json:  # noqa: N802
        for one in asked["data"]:
            if (one["MaHoSo"] in self.dossiers) != (asked["isUpdating"] == "True"):
                return NO
            self.dossiers[one["MaHoSo"]] = one
        return {}

    def _CapNhatTienDoHoSoMC(self, asked: Json) -> Json:  # noqa: N802
        if any(one["MaHoSo"] not in self.dossiers for one in asked["data"]):
            return NO
        self.progress += asked["data"]
        return {}


class PlainPortal:
    """The Portal port: hears of the book two entries at a time, and remembers from where."""

    def __init__(self, order: AuditLogOrder) -> None:
        self._order = order
        self.heard_from: list[int] = []

    def tell(self, place: int) -> int:
        self.heard_from.append(place)
        self._order.last()
        return max((one.place for one in self._order.after(place, 2)), default=place)
