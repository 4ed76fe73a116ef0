"""Known facts, written in random layouts and spellings, are read exactly or the list is not ready."""

from dataclasses import dataclass
from datetime import date
from itertools import groupby
from random import Random

from suyton.domain.names import fold_for_search
from tests.adapters.spreadsheets.file_builders import build_workbook
from tests.api.features.history_import.history_lists import UNITS, check_list, list_changes

SEEDS = range(150)
SPELLINGS = {
    "advanced_worker": ("LĐTT", "Lao động tiên tiến", "LAO ĐỘNG TIÊN TIẾN", "Lao dong tien tien"),
    "grassroots_emulation_fighter": ("CSTĐCS", "Chiến sỹ thi đua cơ sở", "CSTĐ cấp cơ sở"),
    "provincial_certificate_of_merit": ("Bằng khen UBND tỉnh", "BK của Chủ tịch UBND tỉnh Bắc Kạn", "Bằng khen"),
    "prime_minister_certificate_of_merit": ("Bằng khen của Thủ tướng Chính phủ", "BK TTCP"),
    "a ministry's certificate": ("Bằng khen của Bộ Y tế", "BK Bộ Tài chính"),
}
SYMBOLS = dict(zip(SPELLINGS, ("SYT", "SYT", "UBND", "TTg", "BYT"), strict=True))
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
    name: str
    birth: date
    unit: str
    year: int
    award: str
    number: str = ""
    day: date | None = None


def invent_facts(random, has_decisions):
    """Invent the awards of a few people, of whom several share a name."""
    awards = list(SPELLINGS)[: random.choice((2, 4, 4, 5))]
    for age in random.sample(range(9000), random.randint(1, 5)):
        person = (
            random.choice(("Hoàng Thị Lan", "Ma Văn Khải")),
            date.fromordinal(720_000 + age),
            random.choice(list(UNITS)),
        )
        for year in random.sample(range(2019, 2024), random.randint(1, 3)):
            for award in random.sample(awards, random.randint(1, 2)):
                day = date(year, random.randint(1, 12), random.randint(1, 28))
                yield Fact(
                    *person,
                    year,
                    award,
                    *((f"{random.randint(1, 999)}/QĐ-{SYMBOLS[award]}", day) if has_decisions else ()),
                )


class ListWriter:
    def __init__(self, random):
        self.random = random
        self.write_date, self.write_year = random.choice(DATE_STYLES), random.choice(YEAR_STYLES)
        self.has_accents = random.random() < 0.8

    def head(self, *headings):
        headings = ("STT", "Họ và tên", "Ngày sinh", "Đơn vị công tác", *headings)
        return list(headings if self.has_accents else map(fold_for_search, headings))

    def write_person(self, fact):
        name = self.random.choice((fact.name, fact.name.upper(), f"Đ/c {fact.name}"))
        return [1, name, self.write_date(fact.birth), UNITS[fact.unit]]

    def write_award(self, fact):
        return self.random.choice(SPELLINGS[fact.award])

    def write_rows(self, facts):
        is_name_written_once, is_decision_one_cell = (self.random.random() < 0.5 for _ in "12")
        yield self.head(
            "Năm", "Danh hiệu", *(["Số, ngày quyết định"] if is_decision_one_cell else ["Số QĐ", "Ngày ký"])
        )
        for _, own in groupby(facts, lambda fact: fact.birth):
            for position, fact in enumerate(own):
                person = [None] * 4 if position and is_name_written_once else self.write_person(fact)
                decision = (
                    [f"QĐ số {fact.number} ngày {fact.day:%d/%m/%Y}"]
                    if is_decision_one_cell
                    else [fact.number, self.write_date(fact.day)]
                )
                yield [*person, self.write_year(fact.year), self.write_award(fact), *decision]

    def write_groups(self, facts):
        yield self.head()
        for fact in facts:
            decision = f"(Quyết định số {fact.number} ngày {fact.day:%d/%m/%Y})"
            yield ["I", f"{self.write_award(fact)} năm {fact.year} {decision}"]
            yield self.write_person(fact)

    def write_years_across(self, facts):
        years, separator = sorted({fact.year for fact in facts}), self.random.choice(("; ", ", ", "\n", " + "))
        yield self.head(*map(self.write_year, years))
        for _, group in groupby(facts, lambda fact: fact.birth):
            own = list(group)
            cells = (separator.join(self.write_award(fact) for fact in own if fact.year == year) for year in years)
            yield [
                *self.write_person(own[0]),
                *(cell or self.random.choice((None, "-", "Không xét")) for cell in cells),
            ]

    def write_awards_across(self, facts):
        examples = list({fact.award: fact for fact in facts}.values())
        yield self.head(*map(self.write_award, examples))
        for _, group in groupby(facts, lambda fact: fact.birth):
            own = list(group)
            cells = (
                ", ".join(self.write_year(fact.year) for fact in own if fact.award == one.award) for one in examples
            )
            yield [*self.write_person(own[0]), *cells]

    def write_one_cell(self, facts):
        style = self.random.choice(("{award} năm {year}", "{year}: {award}", "{award} ({year})"))
        yield self.head("Thành tích khen thưởng")
        for _, group in groupby(facts, lambda fact: fact.birth):
            own = list(group)
            texts = (style.format(award=self.write_award(fact), year=fact.year) for fact in own)
            yield [*self.write_person(own[0]), self.random.choice(("; ", "\n", ", ")).join(texts)]


def list_stored_facts(checked):
    for change in list_changes(checked):
        who = change.subject.name, date.fromisoformat(change.subject.birth), change.subject.unit_id
        for one in change.honours:
            yield Fact(*who, one.year, one.award_id, one.decision_number, one.decided_on)


def test_a_random_list_is_read_exactly_or_is_not_ready(sqlite_database):
    for seed in SEEDS:
        random = Random(seed)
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
        rows = list(layout(facts))
        checked = check_list(sqlite_database, build_workbook(*rows))
        # Only another body's award needs an answer.
        assert checked.preview.is_ready == all("ministry" not in fact.award for fact in facts), (
            seed,
            checked.preview.errors,
            rows,
        )
        if checked.preview.is_ready:
            assert sorted(list_stored_facts(checked)) == facts, (seed, rows)
