"""Invents ten years of awards, ratings and initiatives for a demo province, and imports them."""

import csv
from collections.abc import Iterator, Sequence
from datetime import UTC, date, datetime
from io import BytesIO, StringIO
from random import Random

from suyton.adapters.features.history_import.store import encode_batches
from suyton.adapters.persistence.database import Database
from suyton.demo.province_file import ProvinceFile
from suyton.domain.features.history_import.plan import HistoryRow, ListedFact
from suyton.domain.procedure import Act
from suyton.domain.record.identity import SubjectIdentity
from suyton.domain.record.record import Honour, Initiative, Rating, RatingLevel, build_initiative_id, get_fact_year
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.units.organisation import Unit
from suyton.ports import DocumentStore

YEARS = 10
PEOPLE_PER_UNIT = 4
IMPORT_ID = "h-demo"

_FAMILY_NAMES = ("Nguyễn", "Trần", "Lê", "Phạm", "Hoàng", "Vũ", "Đặng", "Bùi", "Đỗ", "Nông", "Hà", "Triệu")
_MIDDLE_NAMES = ("Khánh", "Gia", "Bảo", "Hoài", "Nhật", "Phương", "Tuệ", "Kim", "An", "Hải")
_GIVEN_NAMES = ("Anh", "Châu", "Giang", "Hà", "Khuê", "Lâm", "Linh", "Minh", "Nguyên", "Thanh", "Thủy", "Vân", "Xuân")
_TOPICS = ("Số hóa hồ sơ lưu trữ", "Rút ngắn quy trình thẩm định", "Tiếp nhận hồ sơ lưu động", "Sổ tay nghiệp vụ")
_LABELS = {
    "advanced_worker": "Lao động tiên tiến",
    "grassroots_emulation_fighter": "Chiến sĩ thi đua cơ sở",
    "advanced_labour_collective": "Tập thể lao động tiên tiến",
    "excellent_labour_collective": "Tập thể lao động xuất sắc",
    "provincial_certificate_of_merit": "Bằng khen của Chủ tịch UBND tỉnh",
    RatingLevel.EXCELLENT: "Hoàn thành xuất sắc nhiệm vụ",
    RatingLevel.GOOD: "Hoàn thành tốt nhiệm vụ",
}
_HEADINGS = (
    *("Họ và tên", "Năm sinh", "Mã cán bộ", "Nơi công tác", "Năm", "Xếp loại", "Danh hiệu"),
    *("Số quyết định", "Ngày quyết định", "Cơ quan quyết định", "Sáng kiến", "Phạm vi sáng kiến"),
)


def invent_history(units: Sequence[Unit], last_year: int, people_per_unit: int = PEOPLE_PER_UNIT) -> list[HistoryRow]:
    """Invent one row for each unit, person and year. The same arguments give the same rows."""
    rng = Random(last_year)  # noqa: S311 (a game, no secret)
    rows: list[HistoryRow] = []
    years = range(last_year - YEARS + 1, last_year + 1)
    for position, unit in enumerate(units):
        identity = SubjectIdentity(unit.id, SubjectKind.COLLECTIVE, unit.name)
        rows += (HistoryRow(identity, tuple(_invent_unit_year(unit, position, year)), is_unit=True) for year in years)

        for number in range(people_per_unit):
            name = " ".join(map(rng.choice, (_FAMILY_NAMES, _MIDDLE_NAMES, _GIVEN_NAMES)))
            birth = str(last_year - rng.randint(33, 55))
            staff_number = f"CB{position:02}{number:04}"
            person = SubjectIdentity(
                unit_id=unit.id,
                kind=SubjectKind.INDIVIDUAL,
                name=name,
                workplace="",
                birth=birth,
                staff_number=staff_number,
            )
            for year in years:
                # Each unit's first two people have excelled lately, so that they are due.
                is_excellent = (number < 2 and year > last_year - 2 - number) or rng.random() < 0.2
                has_initiative = number == 1 and year == last_year
                topic = rng.choice(_TOPICS)
                facts = _invent_person_year(unit, person, year, is_excellent, topic if has_initiative else "")
                rows.append(HistoryRow(person, tuple(facts)))
    return rows


def _invent_unit_year(unit: Unit, position: int, year: int) -> Iterator[ListedFact]:
    is_excellent = (year + position) % 6 != 0
    yield Rating(year, RatingLevel.EXCELLENT if is_excellent else RatingLevel.GOOD)
    if (year + position) % 6 == 5:
        yield _invent_honour("provincial_certificate_of_merit", year, deciding_body="UBND tỉnh")
    elif is_excellent:
        yield _invent_honour("excellent_labour_collective", year, deciding_body="UBND tỉnh")
    else:
        yield _invent_honour("advanced_labour_collective", year, deciding_body=unit.name)


def _invent_person_year(
    unit: Unit, person: SubjectIdentity, year: int, is_excellent: bool, topic: str
) -> Iterator[ListedFact]:
    yield Rating(year, RatingLevel.EXCELLENT if is_excellent else RatingLevel.GOOD)
    yield _invent_honour(
        "grassroots_emulation_fighter" if is_excellent else "advanced_worker", year, deciding_body=unit.name
    )
    if topic:
        name = f"{topic} ({person.staff_number})"
        yield Initiative(build_initiative_id(name, unit.id), name, "provincial", date(year, 12, 31))


def _invent_honour(award_id: str, year: int, deciding_body: str) -> Honour:
    number = f"{(year * len(award_id) + len(deciding_body)) % 900 + 100}/QĐ"
    return Honour(award_id, year, decision_number=number, decided_on=date(year, 12, 20), decided_by=deciding_body)


def format_history_as_csv(rows: Sequence[HistoryRow], units: Sequence[Unit]) -> bytes:
    """Write invented rows as the CSV file that an office would import."""
    text = StringIO()
    unit_names = {unit.id: unit.name for unit in units}
    writer = csv.writer(text)
    writer.writerow(_HEADINGS)

    for row in rows:
        identity = row.identity
        cells: list[object] = [identity.name, identity.birth, identity.staff_number, unit_names[identity.unit_id]]
        cells.append(get_fact_year(row.facts[0]))
        for fact in row.facts:
            match fact:
                case Rating():
                    cells.append(_LABELS[fact.level])
                case Honour():
                    cells += [_LABELS[fact.award_id], fact.decision_number, f"{fact.decided_on:%d/%m/%Y}"]
                    cells.append(fact.decided_by)
                case Initiative():
                    cells += [fact.name, "Cấp tỉnh"]
        writer.writerow(cells)
    return text.getvalue().encode("utf-8-sig")


def import_demo_history(database: Database, store: DocumentStore, province_file: ProvinceFile, last_year: int) -> None:
    """Import the years up to ``last_year`` as the standing body, synchronously, since no worker is running yet."""
    imports = database.history_imports
    rows = invent_history(province_file.units, last_year)
    file = store.put(
        BytesIO(format_history_as_csv(rows, province_file.units)), "text/csv", "khen-thuong.csv", "history_list"
    )
    plan = imports.plan_import(
        rows, province_file.province.standing_body_id, range(last_year - YEARS + 1, last_year + 1)
    )

    officer = database.accounts.get_actor(province_file.get_role_holder_login(Role.STANDING_OFFICER))
    import_act = Act("demo-history", officer, datetime.now(UTC))
    imports.start_import(IMPORT_ID, province_file.province, file, encode_batches(plan.changes), store, import_act)

    batch_number: int | None = 0
    while batch_number is not None:
        batch_number = imports.import_batch(IMPORT_ID, batch_number, store)
