"""Office files are parsed strictly, and a province's own file takes precedence."""

from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path

import pytest

from suyton.adapters.documents.letterheads import BUILT_IN_OFFICES_DIR, IssuingOffices, read_office_file
from suyton.adapters.toml_reader import DataFileFault
from suyton.domain.errors import BasesMissing, PeriodReversed, SymbolFaulty, TemplateFailed
from suyton.domain.units.document_settings import OwnBasis, OwnOffice
from suyton.domain.units.organisation import Province
from suyton.papers.issuing_office import build_default_issuing_office

each_province = pytest.mark.parametrize("province", [file.stem for file in sorted(BUILT_IN_OFFICES_DIR.glob("*.toml"))])
SHIPPED_OFFICE_FILE = (BUILT_IN_OFFICES_DIR / "bac-kan.toml").read_text("utf-8")


def write_own_office_file(folder: Path, text: str) -> None:
    (folder / "offices").mkdir(exist_ok=True)
    (folder / "offices" / "bac-kan.toml").write_text(text, "utf-8")


@each_province
def test_every_office_that_comes_along_can_be_read(province):
    assert read_office_file(province).province_id == province


@each_province
def test_every_basis_says_where_it_was_read_and_one_of_each_is_named_on_every_day(province):
    office = read_office_file(province)
    assert all(basis.source for basis in office.legal_bases)
    day = date(2020, 7, 1)
    while day < date(2028, 1, 1):
        named = office.list_legal_basis_texts(day)
        kinds = ("Luật Tổ chức chính quyền", "Luật Thi đua", "Nghị định")
        bases_per_kind = [[basis for basis in named if basis.startswith(f"Căn cứ {kind}")] for kind in kinds]
        assert [len(bases) for bases in bases_per_kind] == [1, 1, 1], day
        assert len(named) == 3 + (day >= date(2026, 10, 1)), day  # and the Ministry's circular
        day += timedelta(days=1)


def test_only_the_legal_bases_of_october_2026_are_unconfirmed():
    unconfirmed_bases = [basis for basis in read_office_file("bac-kan").legal_bases if not basis.confirmed]
    assert {basis.valid_from for basis in unconfirmed_bases} == {date(2026, 10, 1)}
    texts = " ".join(basis.text for basis in unconfirmed_bases)
    assert all(
        phrase in texts for phrase in ("23 tháng 4 năm 2026", "368/2026/NĐ-CP", "25/2026/TT-BNV")
    )  # 23 April 2026


@each_province
def test_circular_25_is_cited_as_of_1_october_2026_and_unconfirmed(province):
    (circular,) = [basis for basis in read_office_file(province).legal_bases if "25/2026/TT-BNV" in basis.text]
    assert "25/2026/TT-BNV ngày 01 tháng 10 năm 2026" in circular.text
    assert not circular.confirmed


def test_a_basis_of_a_provinces_own_without_a_source_counts_as_unconfirmed(tmp_path):
    lines = SHIPPED_OFFICE_FILE.splitlines(keepends=True)
    remaining = [line for line in lines if not line.startswith(("source =", "confirmed ="))]
    write_own_office_file(tmp_path, "".join(remaining))
    assert not any(basis.confirmed or basis.source for basis in read_office_file("bac-kan", tmp_path).legal_bases)


def test_a_provinces_own_office_comes_before_ours(tmp_path):
    write_own_office_file(tmp_path, SHIPPED_OFFICE_FILE.replace("listed_up_to = 10", "listed_up_to = 3"))
    assert read_office_file("bac-kan", tmp_path).listed_up_to == 3
    assert read_office_file("son-ha", tmp_path) == read_office_file("son-ha")


@pytest.mark.parametrize(
    ("before", "after", "key"),
    [
        ('place = "Bắc Kạn"', 'palce = "Bắc Kạn"', "place"),
        ("listed_up_to = 10", "listed_up_to = 0", "decisions.listed_up_to"),
        ("left = 28", "left = -1", "overprint.decision.left"),
        ("shift_down = 0", "shift_down = -60", "stock.shift_down"),
        ('align = "left"', 'align = "middle"', "overprint.decision.align"),
        ('province_id = "bac-kan"', 'province_id = "son-ha"', "province_id"),
        ('symbol = "SNV"', 'symbol = "SNV"\ncolour = "red"', "standing.colour"),
    ],
)
def test_an_error_is_named_with_its_key(tmp_path, before, after, key):
    assert before in SHIPPED_OFFICE_FILE
    write_own_office_file(tmp_path, SHIPPED_OFFICE_FILE.replace(before, after))
    with pytest.raises(DataFileFault) as error:
        read_office_file("bac-kan", tmp_path)
    assert error.value.key == key


def test_an_invalid_file_is_reported_when_a_paper_is_prepared_and_can_be_fixed(tmp_path):
    office_of = IssuingOffices(tmp_path)
    write_own_office_file(tmp_path, SHIPPED_OFFICE_FILE.replace('place = "Bắc Kạn"', 'palce = "Bắc Kạn"'))
    with pytest.raises(TemplateFailed) as refusal:
        office_of("bac-kan")
    assert refusal.value.facts["template"] == "offices/bac-kan.toml"
    assert refusal.value.facts["problem"].startswith("place: ")
    write_own_office_file(tmp_path, SHIPPED_OFFICE_FILE)
    assert office_of("bac-kan") == read_office_file("bac-kan")


def test_a_province_that_begins_heads_its_papers_by_its_own_names(tmp_path):
    model = read_office_file("bac-kan")
    of_its_own = Province(
        id="bac-kan",
        name="Tỉnh Bắc Kạn",
        standing_body_id="snv",
        standing_body_name="Sở Nội vụ (cơ quan thường trực)",
        council_id="hd",
    )
    undivided = replace(model.standing_body, division="")
    assert build_default_issuing_office(of_its_own, model) == replace(model, standing_body=undivided)
    new = Province(
        id="hue",
        name="Thành phố Huế",
        standing_body_id="ban",
        standing_body_name="Ban Thi đua - Khen thưởng",
        council_id="hd",
    )
    office = IssuingOffices(tmp_path, lambda _: (new, None))("hue")
    assert (office.province, office.place) == ("thành phố Huế", "Huế")  # Huế city
    assert office.committee.lines == ("ỦY BAN NHÂN DÂN", "THÀNH PHỐ HUẾ")  # People's Committee
    # In English: short for the awards board; head of the board
    assert (office.standing_body.symbol, office.standing_body.head) == ("BTĐKT", "Trưởng ban")
    assert "Bắc Kạn" not in str(office)
    assert "Nội vụ" not in str((office.standing_body, office.carried_out_by, office.copies_to))  # home affairs
    assert "Trưởng ban Ban Thi đua - Khen thưởng" in office.carried_out_by  # head of the awards board
    assert "TT Thành ủy, TT HĐND thành phố (b/c)" in office.copies_to  # the city's Party and Council, for information
    assert office.legal_bases == model.legal_bases


def test_a_missing_office_file_is_reported(tmp_path):
    with pytest.raises(TemplateFailed) as refusal:
        IssuingOffices(tmp_path)("nowhere")
    assert refusal.value.facts["template"] == "offices/nowhere.toml"


def test_texts_that_name_the_standing_body_follow_its_new_name():
    office = read_office_file("bac-kan").apply_province_overrides(OwnOffice(standing_name="Ban Thi đua - Khen thưởng"))
    assert office.standing_body.lines == ("BAN THI ĐUA - KHEN THƯỞNG",)  # the awards board
    # In English: short for the awards board; head of the board
    assert (office.standing_body.symbol, office.standing_body.head) == ("BTĐKT", "Trưởng ban")
    assert "Trưởng ban Ban Thi đua - Khen thưởng" in office.carried_out_by  # head of the awards board
    assert "Sở Nội vụ" not in str(office)
    again = office.apply_province_overrides(OwnOffice(standing_name="Sở Nội vụ và Lao động"))
    assert "Giám đốc Sở Tài chính" in again.carried_out_by  # Director of Finance
    assert "Thủ trưởng Sở Nội vụ và Lao động" not in again.carried_out_by  # head of the renamed department
    assert "Giám đốc Sở Nội vụ và Lao động" in again.carried_out_by  # director of the renamed department
    # In English: the central awards board, for information
    assert "Ban Thi đua - Khen thưởng Trung ương (b/c)" in again.copies_to, "that is another body"


def test_a_province_adds_bases_of_its_own_and_leaves_others_out():
    along = read_office_file("bac-kan")
    today = date(2026, 12, 24)
    law, *others = along.list_legal_basis_texts(today)
    typed = "Quyết định số 31/2024/QĐ-UBND ngày 05 tháng 8 năm 2024;"
    own = OwnOffice(
        left_out=(law,),
        bases=(
            OwnBasis(typed, date(2024, 8, 20)),
            OwnBasis("Căn cứ Luật Tổ chức chính quyền", date(2025, 6, 16), source="Công báo"),
            OwnBasis("Căn cứ Quyết định của năm sau", date(2027, 1, 1)),
        ),
    )
    office = along.apply_province_overrides(own)
    assert set(office.list_legal_basis_texts(today)) == {
        *others,
        "Căn cứ Luật Tổ chức chính quyền",  # pursuant to the law on local government
        "Căn cứ Quyết định số 31/2024/QĐ-UBND ngày 05 tháng 8 năm 2024",  # pursuant to Decision 31/2024
    }
    # In English: pursuant to Decision
    assert office.list_legal_basis_texts(today)[-1].startswith("Căn cứ Quyết định"), "laws come first"
    assert [basis.confirmed for basis in office.legal_bases if basis.source == "Công báo"] == [True]  # the gazette


def test_only_overrides_are_stored_so_that_the_rest_follows_the_file():
    along = read_office_file("bac-kan")
    overrides = OwnOffice(standing_head_name="Nguyễn Văn A", place_name="Thành phố Bắc Kạn")
    effective = along.apply_province_overrides(overrides).overridable_details
    typed = replace(effective, standing_name="Ban Thi đua - Khen thưởng", place_name="Bắc Kạn")
    own = typed.extract_overrides(along.overridable_details, effective, overrides)
    # In English: the awards board
    assert own == OwnOffice(standing_head_name="Nguyễn Văn A", standing_name="Ban Thi đua - Khen thưởng")


@pytest.mark.parametrize(
    ("own", "refusal", "field"),
    [
        (OwnOffice(standing_symbol="s n v"), SymbolFaulty, "standing_symbol"),
        (OwnOffice(committee_symbol="UBND/QĐ"), SymbolFaulty, "committee_symbol"),
        # In English: pursuant to X
        (OwnOffice(bases=(OwnBasis("Căn cứ X", date(2025, 1, 1), date(2024, 1, 1)),)), PeriodReversed, ""),
        (
            OwnOffice(left_out=tuple(basis.text for basis in read_office_file("bac-kan").legal_bases)),
            BasesMissing,
            "left_out",
        ),
    ],
)
def test_office_settings_that_cannot_be_printed_are_refused(own, refusal, field):
    with pytest.raises(refusal) as refused:
        read_office_file("bac-kan").apply_province_overrides(own).check_symbols_and_legal_bases(date(2026, 12, 24))
    assert not field or field in refused.value.concerns
