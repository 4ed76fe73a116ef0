"""Known facts, written in random layouts and spellings, are read exactly, and no stray word goes unseen.

The lists are previewed for the small province of history_lists.py. In a list, `|` separates cells, and `list_awards`
gives each award as given name, award, year and decision.

Words of the lists. Họ (và) tên: name; STT: row number; Năm: year; Danh hiệu: award; Thành tích: achievement; Đơn vị:
unit; Ngày sinh: date of birth; Quyết định, QĐ: decision; UBND: People's Committee; LĐTT: advanced worker; CSTĐCS:
grassroots emulation fighter; Bằng khen, BK: certificate of merit.
"""

from dataclasses import dataclass, replace
from datetime import date
from itertools import groupby
from random import Random

import pytest

from suyton.domain.name_matching import fold_for_search
from tests.adapters.spreadsheets.file_builders import build_workbook
from tests.imports.earlier_awards.history_lists import UNITS, list_changes, list_open_questions, preview_import

SEEDS = range(150)
SPELLINGS = {
    "advanced_worker": ("LĐTT", "Lao động tiên tiến", "LAO ĐỘNG TIÊN TIẾN", "Lao dong tien tien"),
    "grassroots_emulation_fighter": ("CSTĐCS", "Chiến sỹ thi đua cơ sở", "CSTĐ cấp cơ sở"),
    "provincial_certificate_of_merit": ("Bằng khen UBND tỉnh", "BK của Chủ tịch UBND tỉnh Bắc Kạn", "Bằng khen"),
    "prime_minister_certificate_of_merit": ("Bằng khen của Thủ tướng Chính phủ", "BK TTCP"),
    "a ministry's certificate": ("Bằng khen của Bộ Y tế", "BK Bộ Y tế"),
    "an unknown body's certificate": ("Bằng khen của {}", "BK đột xuất do {} tặng"),
}
MINISTRY, UNKNOWN = list(SPELLINGS)[-2:]
SYMBOLS = dict(zip(SPELLINGS, ("SYT", "SYT", "UBND", "TTg", "BYT", "KT"), strict=True))
UNKNOWN_BODIES = (
    # In English: "Supreme People's Court"
    *("Tòa án nhân dân tối cao", "Thanh tra Chính phủ", "Ngân hàng Nhà nước", "Đại học Thái Nguyên"),
    *("Tập đoàn Điện lực (EVN)", "Hãng phim Nà Pài"),
)
BRACKETS = "(Thu Lan)", "(Thu Lan, Hồng Lan)", "(Trường Giang)", "(nghệ danh: Mai Lan; Kim Lan)"  # "(stage names: …)"
STRAY_WORDS = (
    "{} Xoài",  # xoài (mango) is a word that no list explains
    "{} (Xoài)",
    "{} (xoài, ổi)",
    "{}, xoài",
    "Xoài {}",
    "{} của Xoài",
    "{} về việc xoài",
    "{}\nXoài",
)
DATE_STYLES = (
    lambda day: day,
    lambda day: (day - date(1899, 12, 30)).days,
    lambda day: f"{day:%d/%m/%Y}",
    lambda day: f"{day.day}-{day.month}-{day:%y}",
    lambda day: f"{day:%Y-%m-%d}",
    lambda day: f"{day:%d %b %Y}",
    lambda day: f"ngày {day.day} tháng {day.month} năm {day.year}",
)
YEAR_STYLES = (str, "Năm {}".format, lambda year: f"Năm học {year - 1}-{year}", lambda year: f"NH {year - 1} – {year}")


@dataclass(frozen=True, order=True)
class Fact:
    """One award of one person, which a list must give back however it is written."""

    name: str
    birth: date
    unit: str
    year: int
    award: str
    number: str = ""
    day: date | None = None


def invent_facts(random, has_decisions):
    """Invent the awards of a few people, of whom several share a name."""
    awards = list(SPELLINGS)[: random.choice((2, 4, 5, 6, 6))]
    for age in random.sample(range(9000), random.randint(1, 5)):
        name = random.choice(("Hoàng Thị Lan", "Ma Văn Khải"))
        birth = date.fromordinal(720_000 + age)
        unit_id = random.choice(list(UNITS))
        for year in random.sample(range(2019, 2024), random.randint(1, 3)):
            for award in random.sample(awards, random.randint(1, 2)):
                day = date(year, random.randint(1, 12), random.randint(1, 28))
                number = f"{random.randint(1, 999)}/QĐ-{SYMBOLS[award]}" if has_decisions else ""
                yield Fact(
                    name=name,
                    birth=birth,
                    unit=unit_id,
                    year=year,
                    award=award,
                    number=number,
                    day=day if has_decisions else None,
                )


class ListWriter:
    """Writes facts as a list, with randomly chosen styles of dates, years and spelling."""

    def __init__(self, random):
        self.random = random
        self.write_date = random.choice(DATE_STYLES)
        self.write_year = random.choice(YEAR_STYLES)
        self.has_accents = random.random() < 0.8
        self.body = random.choice(UNKNOWN_BODIES)
        self.brackets = random.choice(BRACKETS)

    def head(self, *headings):
        headings = ("STT", "Họ và tên", "Ngày sinh", "Đơn vị công tác", *headings)  # "Date of birth"
        return list(headings if self.has_accents else map(fold_for_search, headings))

    def write_person(self, fact):
        name = self.random.choice(
            (fact.name, fact.name.upper(), f"Đ/c {fact.name}", f"{fact.name} {self.brackets}, Kế toán")
        )
        return [1, name, self.write_date(fact.birth), UNITS[fact.unit]]

    def write_award(self, fact):
        return self.random.choice(SPELLINGS[fact.award]).format(self.body)

    def write_award_and_decision(self, fact):
        """Write an unknown body only after the decision."""
        decision = f"Quyết định số {fact.number} ngày {fact.day:%d/%m/%Y}"
        if fact.award != UNKNOWN:
            return self.write_award(fact), decision
        return "Bằng khen", decision + self.random.choice((" của ", ", ", "; ", " ")) + self.body

    def write_rows(self, facts):
        is_name_written_once, is_decision_one_cell = (self.random.random() < 0.5 for _ in "12")
        yield self.head(
            "Năm", "Danh hiệu", *(["Số, ngày quyết định"] if is_decision_one_cell else ["Số QĐ", "Ngày ký"])
        )
        for _, own in groupby(facts, lambda fact: fact.birth):
            for position, fact in enumerate(own):
                person = [None] * 4 if position and is_name_written_once else self.write_person(fact)
                cells = (
                    self.write_award_and_decision(fact)
                    if is_decision_one_cell
                    else [self.write_award(fact), fact.number, self.write_date(fact.day)]
                )
                yield [*person, self.write_year(fact.year), *cells]

    def write_groups(self, facts):
        yield self.head()
        for fact in facts:
            award, decision = self.write_award_and_decision(fact)
            yield ["I", f"{award} năm {fact.year} ({decision})"]
            yield self.write_person(fact)

    def write_years_across(self, facts):
        years = sorted({fact.year for fact in facts})
        separator = self.random.choice(("; ", ", ", "\n", " + "))
        yield self.head(*map(self.write_year, years))
        for _, group in groupby(facts, lambda fact: fact.birth):
            own = list(group)
            cells = (separator.join(self.write_award(fact) for fact in own if fact.year == year) for year in years)
            yield [
                *self.write_person(own[0]),
                *(cell or self.random.choice((None, "-", "Không xét")) for cell in cells),  # "Not considered"
            ]

    def write_awards_across(self, facts):
        examples = list({fact.award: fact for fact in facts}.values())
        yield self.head(*map(self.write_award, examples))
        for _, group in groupby(facts, lambda fact: fact.birth):
            own = list(group)
            cells = (
                ", ".join(self.write_year(fact.year) for fact in own if fact.award == example.award)
                for example in examples
            )
            yield [*self.write_person(own[0]), *cells]

    def write_one_cell(self, facts):
        style = self.random.choice(("{award} năm {year}", "{year}: {award}", "{award} ({year})"))
        yield self.head("Thành tích khen thưởng")  # "Achievements and awards"
        for _, group in groupby(facts, lambda fact: fact.birth):
            own = list(group)
            texts = (style.format(award=self.write_award(fact), year=fact.year) for fact in own)
            yield [*self.write_person(own[0]), self.random.choice(("; ", "\n", ", ")).join(texts)]


def list_stored_facts(checked):
    for change in list_changes(checked):
        birth = date.fromisoformat(change.subject.birth)
        for honour in change.honours:
            yield Fact(
                name=change.subject.name,
                birth=birth,
                unit=change.subject.unit_id,
                year=honour.year,
                award=honour.award_id,
                number=honour.decision_number,
                day=honour.decided_on,
            )


def write_random_list(random):
    writer = ListWriter(random)
    layouts = (
        writer.write_rows,
        writer.write_groups,
        writer.write_years_across,
        writer.write_awards_across,
        writer.write_one_cell,
    )
    layout = random.choice(layouts)
    facts = sorted(invent_facts(random, has_decisions=layout in layouts[:2]))
    return facts, list(layout(facts)), fold_for_search(writer.body.partition(" (")[0])


def name_kind(award, unknown_body):
    words = fold_for_search(award)
    return UNKNOWN if unknown_body in words else MINISTRY if "bo y te" in words else award


@pytest.mark.slow
def test_a_random_list_is_read_exactly_and_asks_only_about_unknown_bodies(sqlite_database):
    for seed in SEEDS:
        facts, rows, body = write_random_list(Random(seed))
        checked = preview_import(sqlite_database, build_workbook(*rows))
        if questions := list_open_questions(checked):
            assert all(field == "award" and body in fold_for_search(text) for field, text in questions), (seed, rows)
            checked = preview_import(
                sqlite_database, build_workbook(*rows), {"award": {text: text for _, text in questions}}
            )
        assert bool(questions) == any(fact.award == UNKNOWN for fact in facts), (seed, rows)
        stored = (replace(fact, award=name_kind(fact.award, body)) for fact in list_stored_facts(checked))
        assert sorted(stored) == facts, (seed, rows)
        assert not any("not stored" in warning for warning in checked.preview.warnings), (seed, rows)


@pytest.mark.slow
def test_a_stray_word_in_any_cell_is_shown(sqlite_database):
    for seed in SEEDS:
        random = Random(seed)
        _, rows, _ = write_random_list(random)
        number = random.choice([number for number, row in enumerate(rows) if number and row[0] != "I"])
        column = random.choice([column for column, cell in enumerate(rows[number]) if column and isinstance(cell, str)])
        rows[number][column] = random.choice(STRAY_WORDS).format(rows[number][column])
        preview = preview_import(sqlite_database, build_workbook(*rows)).preview
        [row] = [row for table in preview.tables for row in table.rows if row.number == number + 1]
        questions = [preview.questions[position].text for positions in row.questions for position in positions]
        shown = (row.entries or row.text, row.left_out, questions, preview.warnings)
        assert "xoài" in str(shown).casefold(), (seed, rows[number])
