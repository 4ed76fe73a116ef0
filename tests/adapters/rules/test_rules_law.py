"""Every quotation in the packs is in the text of the Law, even if it covers only part of a rule."""

import re

from suyton.adapters.rules.legal_texts import read_cited_text
from suyton.adapters.rules.pack_parsing import Pack
from tests.environments.province import load_rule_packs
from tests.support.rows import check_each_row

LAW = "Luật 06/2022/QH15"


def _quotations(pack: Pack) -> list[tuple[str, str]]:
    """Citation and phrase of each award and each provision."""
    awards = [(a.citation.source, a.phrase) for a in pack.awards]
    return awards + [(p.citation.source, p.phrase) for p in pack.provisions.values()]


QUOTED = {
    f"pack {pack.id}, {source}: {phrase}": (source, phrase)
    for pack in load_rule_packs().list_source_packs()
    for source, phrase in _quotations(pack)
    if source.startswith(LAW)
}


@check_each_row(QUOTED)
def test_a_clause_cited_from_the_law_says_what_the_pack_quotes(source, phrase):
    assert phrase, "it is cited without being quoted"
    assert phrase in read_cited_text(source)


def test_every_order_and_medal_of_the_law_can_be_asked_for():
    lists = "\n".join(read_cited_text(f"{LAW} Điều {article} khoản 2") for article in (33, 54))
    listed = [
        f"{name} {class_name}".strip()
        for name, classes in re.findall(r"\) (“.+?”)(.*)[;.]", lists)
        for class_name in re.findall(r"hạng \w+", classes) or [""]
    ]
    assert len(listed) == 26
    for rulebook in load_rule_packs().packs()[1:]:
        assert sorted(rulebook.award("state_order").orders) == sorted(listed)


def test_the_packs_cite_the_law_at_all():
    assert len(QUOTED) >= 10


def test_the_law_came_into_force_on_the_day_its_pack_begins():
    day = next(pack.valid_from for pack in load_rule_packs().list_source_packs() if pack.id == "2024-01")
    words = f"{day.day:02} tháng {day.month:02} năm {day.year}"
    assert words in read_cited_text(f"{LAW} Điều 94 khoản 1")  # Article 94, clause 1
