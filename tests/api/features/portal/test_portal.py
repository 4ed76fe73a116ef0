"""Dossiers from the public-service portal, and the progress that is reported to it.

``anonymous_client`` and ``service`` belong to one shared service with Temporal. The logins are those of
tests/seed-data.md.
"""

import asyncio
from copy import copy
from datetime import timedelta
from pathlib import Path

import pytest

from api.features.portal.service import PortalIntake
from suyton.adapters.features.portal.http_client import SOURCE, PortalConfig
from suyton.adapters.features.portal.progress_reporter import PublicServicePortal
from suyton.adapters.toml_reader import DataFileFault
from suyton.domain.units.organisation import Unit
from suyton.ports import PortalUnavailable
from tests.api.callers import API, KINDS, sign_in_client
from tests.environments.browser import serve_app
from tests.support.papers.plain_papers import build_plain_pdf
from tests.support.servers.small_portal import SmallPortal

pytestmark = pytest.mark.slow

UNIT = "so-cong-thuong"
STANDING = "so-noi-vu"
NUMBER = "000.00.00.H03-261224-0017"
FILE = """
address = "{address}"
sign_in = "/login"
report = "/share"
unit = "000.00.00.H03"
user = "bac-kan"
password_file = "{password}"
since = 2020-01-01

[procedures]
provincial_certificate_of_merit = "1.000898"

[units]
"G22.1" = "so-y-te"
"G22.2" = "ban-quan-ly"
"""


def load_portal_config(folder: Path, url: str) -> PortalConfig:
    password = folder / "password"
    file = folder / "portal.toml"
    password.write_text("secret\n", "utf-8")
    file.write_text(FILE.format(address=url, password=password), "utf-8")
    return PortalConfig.from_file(file, "https://t.vn")


async def report_all(portal: PublicServicePortal, position: int = 0) -> int:
    """Report progress until nothing is left, and return the position reached."""
    while (next_ := await asyncio.to_thread(portal.tell, position)) != position:
        position = next_
    return position


async def test_the_portal_is_notified_of_each_step_of_dossiers_filed_there_or_here(
    service, anonymous_client, tmp_path, monkeypatch
):
    unit = await sign_in_client(anonymous_client, UNIT)
    standing_body = await sign_in_client(anonymous_client, STANDING)
    filed = {
        "specversion": "1.0",
        "source": "dichvucong.gov.vn",
        "id": NUMBER,
        "type": "unit:nomination:proposed",
        "data": await unit.build_sudden_proposal(UNIT, "Chữa cháy chợ"),
    }
    taken = await anonymous_client.post(f"{API}/inbox", json=filed, headers=unit.headers)
    assert taken.status_code == 200, taken.text
    await unit.post_act_ok("/nominations", await unit.build_sudden_proposal(UNIT, "Cứu đập"), 201)
    case = taken.json()["chain"].removeprefix("nomination:")
    where = f"/nominations/{case}"
    held = {"cause": "discipline", "reason": "Đang xem xét kỷ luật."}  # "Discipline is being considered."
    await standing_body.post_act_ok(f"{where}/holds", held)
    small = SmallPortal()
    async with serve_app(small.app) as url:
        portal = PublicServicePortal(service.database, load_portal_config(tmp_path, url))
        monkeypatch.setattr("suyton.adapters.features.portal.progress_reporter.RETRY_DELAY", timedelta())
        small.stumbles_over = NUMBER
        place = await report_all(portal)
        assert place == service.database.audit_order.assign_and_get_last_position(), (
            "one that is refused holds up no other"
        )
        assert NUMBER not in small.dossiers
        (waits,) = service.database.portal_backlog.list_items_by_chain().values()
        assert (waits.chain, waits.reason) == (f"nomination:{case}", "TraCuuHoSo: HTTP 500")
        small.stumbles_over = ""
        await report_all(portal, place)
        assert not service.database.portal_backlog.list_items_by_chain()
        assert small.dossiers[NUMBER]["TrangThaiHoSo"] == "4"
        assert small.dossiers[NUMBER]["MaTTHC"] == "1.000898"
        assert small.dossiers[NUMBER]["ChuHoSo"] == "Sở Công Thương"
        ours = [dossier for dossier in small.dossiers.values() if dossier["ChuHoSo"] == "Sở Công Thương"]
        assert len(ours) == 2
        back = {"reason": "Thiếu số liệu về thiệt hại."}
        await standing_body.post_act_ok(f"{where}/return", back)
        await report_all(portal, place)
        assert small.dossiers[NUMBER]["TrangThaiHoSo"] == "5"
    received = [step for step in small.progress if step["MaHoSo"] == NUMBER]
    assert [step["TrangThai"] for step in received] == ["4", "5"]
    assert "kỷ luật" not in str(received), "what the office notes on the way is not told"  # "discipline"
    assert back["reason"] not in str(received)
    with pytest.raises(PortalUnavailable):
        await asyncio.to_thread(portal.tell, place)


async def test_a_portal_dossier_is_proposed_once_or_is_answered_or_left_waiting(service, anonymous_client, tmp_path):
    small = SmallPortal()
    container = service.app.state.container
    standing_body = await sign_in_client(anonymous_client, STANDING)
    # In no bloc, so that none takes its proposals, whatever other tests have begun.
    service.database.organisation.save_unit(Unit("ban-quan-ly", "Ban Quản lý dự án", province_id="bac-kan"))
    small.file("H03-1", "G22.1", *KINDS, person="Nguyễn Thị Hoa")
    small.file("H03-2", "G22.2", "submission_letter", person="Trần Văn Nam")
    small.file("H03-3", "G22.2", *KINDS, person="Trần Văn Nam", content=b"MZ\0")
    small.file("H03-4", "G22.2", *KINDS)
    small.file("H03-5", "G22.9", *KINDS)
    small.file("H03-6", "G22.1")
    small.dossiers["H03-6"]["TaiLieuNop"] = "?"
    async with serve_app(small.app) as url:
        portal = PublicServicePortal(service.database, load_portal_config(tmp_path, url))
        # As the service has put it together, but for where the portal is.
        intake = copy(next(task for task in container.background_tasks if isinstance(task, PortalIntake)))
        intake._access = load_portal_config(tmp_path, url)
        place = service.database.audit_order.assign_and_get_last_position()
        for _ in range(2):
            await intake.run_once()
        service.database.audit_order.assign_and_get_last_position()
        entered = [
            placed_entry.sealed.entry for placed_entry in service.database.audit_order.list_entries_after(place, 99)
        ]
        (entry,) = [entry for entry in entered if entry.account_id.startswith(SOURCE)]
        assert (entry.tag, entry.on_behalf_of) == ("unit:nomination:proposed", "so-y-te")
        assert [paper.kind for paper in entry.attachments] == [*KINDS]
        place = await report_all(portal, place)
        refused = {step["MaHoSo"]: step["NoiDungXuLy"] for step in small.progress}
        assert "Báo cáo thành tích" in refused["H03-2"]  # "Achievement report"
        assert "chương trình" in refused["H03-3"]  # "program"
        assert "chưa thuộc khối thi đua nào" in refused["H03-4"]  # "belongs to no bloc yet"
        standing = [dossier["TrangThaiHoSo"] for dossier in small.dossiers.values()]
        assert standing == ["4", "3", "3", "3", "1", "1"]
        waits = {"H03-5": "unknown, noun: unit, id: G22.9", "H03-6": "ValidationError"}
        assert intake.waiting == waits

        case = entry.chain.removeprefix("nomination:")
        await standing_body.post_act_ok(f"/nominations/{case}/return", {"reason": "Thiếu số liệu."})
        place = await report_all(portal, place)
        small.file("H03-1", "G22.1", *KINDS, person="Nguyễn Thị Hoa", content=build_plain_pdf("more"))
        for _ in range(2):
            await intake.run_once()
        await report_all(portal, place)
    steps = [step["TrangThai"] for step in small.progress if step["MaHoSo"] == "H03-1"]
    assert steps == ["4", "5", "4"]


def test_an_error_in_the_file_is_reported_with_its_key(tmp_path):
    load_portal_config(tmp_path, "https://lgsp.example.vn")
    file = tmp_path / "portal.toml"
    file.write_text(file.read_text("utf-8").replace("since = 2020-01-01", "since = 2020"), "utf-8")
    with pytest.raises(DataFileFault, match="since"):
        PortalConfig.from_file(file, "https://t.vn")
