"""The printable form of one of the ministry's yearly statistical tables."""

from datetime import date

from suyton.domain.ministry_report_tables import CategoryCounts, YearlyTable, get_reporting_period
from suyton.papers.formatting import Content
from suyton.papers.issuing_office import IssuingOffice

HONOURS = {"rows_by": "Đối tượng, phương thức", "left_out": ""}
MOVEMENTS = {
    "rows_by": "Phạm vi, thời gian, phương thức",
    "left_out": " Chưa gồm phong trào do Trung ương hoặc do cơ quan, đơn vị phát động.",
}


def build_yearly_table_paper(
    table: YearlyTable, category_counts: CategoryCounts, year: int, office: IssuingOffice, counted_on: date
) -> Content:
    first_day, last_day = get_reporting_period(year)
    return {
        "title": f"{table.name_vi}, năm {year}",
        "letterhead": office.build_letterhead(office.standing_body, "BC", day=counted_on),
        "number": f"{table.code}.N/BNV-TĐKT",
        "source": table.citation.source,
        "period": f"{first_day:%d/%m/%Y} đến {last_day:%d/%m/%Y}",
        **(MOVEMENTS if table.is_about_movements else HONOURS),
        "columns": [column.name_vi for column in table.columns],
        "rows": [
            {
                "name": row.name_vi,
                "number": row.number,
                "figures": [str(count or "") for count in table.count_row_by_column(category_counts, row)],
            }
            for row in table.list_shown_rows(category_counts)
        ],
        "signer": {"post": office.standing_body.head, "name": office.standing_body.head_name},
    }
