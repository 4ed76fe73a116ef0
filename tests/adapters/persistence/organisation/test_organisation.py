"""The province's bodies are stored as they were set up, and may be saved again."""

from dataclasses import replace

from suyton.adapters.persistence.database import Database
from suyton.domain.units.organisation import Bloc, BlocYear, Council, Province, Seat, Unit

PROVINCE = Province(
    id="bac-kan",
    name="Bắc Kạn",
    standing_body_id="so-noi-vu",
    standing_body_name="Sở Nội vụ",
    council_id="hoi-dong-tdkt",
)
UNITS = (Unit("ban-dan-toc", "Ban Dân tộc", "BDT"), Unit("so-y-te", "Sở Y tế"))
BLOC = Bloc("vhxh", "Khối Văn hóa - Xã hội", "bac-kan")
YEAR = BlocYear(
    bloc_id="vhxh",
    year=2023,
    leader_unit_id="so-y-te",
    deputy_unit_id="ban-dan-toc",
    member_unit_ids=("so-y-te", "ban-dan-toc"),
)
SEATS = (Seat("uv-2", "Ủy viên 2", "chair", on_committee=True), Seat("uv-1", "Ủy viên 1", "member"))
COUNCIL = Council(
    id="hoi-dong-tdkt", name="Hội đồng", province_id="bac-kan", founding_decision="12/QĐ-UBND", seats=SEATS
)


def _save_all(database: Database) -> None:
    database.organisation.save_province(PROVINCE)
    for unit in UNITS:
        database.organisation.save_unit(unit)
    database.organisation.save_bloc(BLOC)
    database.organisation.save_bloc_year(YEAR)
    database.organisation.save_bloc_year(replace(YEAR, year=2024))
    database.organisation.save_council(COUNCIL)


def test_bodies_are_stored_as_they_were_set_up_however_often(database):
    for _ in range(2):
        _save_all(database)
    queries = database.case_queries
    assert queries.list_provinces() == (PROVINCE,)
    assert queries.list_units() == UNITS
    assert queries.get_unit("so-y-te") == UNITS[1]
    assert queries.list_blocs() == (BLOC,)
    assert queries.get_bloc("vhxh") == BLOC
    assert queries.get_bloc_year("vhxh", 2023) == YEAR
    assert [bloc_year.year for bloc_year in queries.list_bloc_years("vhxh")] == [2024, 2023]
    assert queries.get_council("hoi-dong-tdkt") == COUNCIL


def test_a_changed_body_is_stored_as_it_was_saved_last(database):
    _save_all(database)
    fewer = replace(COUNCIL, seats=SEATS[1:], founding_decision="99/QĐ-UBND")
    database.organisation.save_council(fewer)
    joined = replace(YEAR, member_unit_ids=(*YEAR.member_unit_ids, "cao-dang"))
    database.organisation.save_bloc_year(joined)
    assert database.case_queries.get_council("hoi-dong-tdkt") == fewer
    assert database.case_queries.get_bloc_year("vhxh", 2023) == joined
