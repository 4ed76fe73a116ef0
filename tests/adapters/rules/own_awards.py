"""A province's own award, and functions that load rule files written by a test."""

from suyton.adapters.rules import RulePacks
from suyton.domain.rules.award_rules import AwardCategory, Citation
from suyton.domain.rules.province_rules import AwardAdviser, OwnAward


def write_rules(*rules):
    """Return a file's text. Each rule is a dotted key with an inline table, which gets a citation."""
    lines = (f'{rule[:-1]}, citation = "Điều 1", confirmed = false }}' for rule in rules)
    return "\n".join(('overlay = { id = "x", province_id = "x" }', *lines))


def load_rules(tmp_path, award_id, *rules):
    return load_file(tmp_path, write_rules(*(f"award.{award_id}.{rule}" for rule in rules)))


def allow(terms, name="x"):
    return f'allowance.{name} = {{ if_exceeded = "refuse", {terms}}}'


SOURCE = Citation("Quyết định 71/2026/QĐ-UBND Điều 3", confirmed=True)
CITIZEN = OwnAward(
    id="own_citizen",
    name_vi="Công dân danh dự",
    name_en="Honorary citizen",
    category=AwardCategory.TITLE,
    subjects=("individual",),
    kinds=("merit",),
    begins_in_bloc=False,
    advised_by=AwardAdviser.COUNCIL,
    conditions=("foreigner", "never_held", "not_posthumous", "never_disciplined"),
    standards=(),
    dossier=("submission_letter",),
    prize_multiple="",
    prize_vnd="20.000.500",
    citation=SOURCE,
)
CITED = 'citation = "Quyết định 71/2026/QĐ-UBND Điều 3", confirmed = false'


def load_file(tmp_path, text):
    (file := tmp_path / "own.toml").write_text(text, "utf-8")
    return RulePacks.load(overlay=str(file))
