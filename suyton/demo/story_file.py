"""Parsing of a story file: the nominations, the votes and the expected results."""

from collections.abc import Mapping
from dataclasses import dataclass
from decimal import Decimal, InvalidOperation
from pathlib import Path

from suyton.adapters.toml_reader import Section


@dataclass(frozen=True)
class CandidateScript:
    """A unit's scripted nomination: its scores, and the yes votes it gets in its bloc."""

    unit_id: str
    award_id: str
    self_score: Decimal
    checked_score: Decimal
    yes_vote_count: int


@dataclass(frozen=True)
class RoundScript:
    bloc_id: str
    year: int
    leader_login: str
    candidates: tuple[CandidateScript, ...]

    @property
    def id(self) -> str:
        return f"{self.year}.{self.bloc_id}"

    def get_cross_checker_id(self, candidate: CandidateScript) -> str:
        index = self.candidates.index(candidate)
        return self.candidates[(index + 1) % len(self.candidates)].unit_id


@dataclass(frozen=True)
class SittingScript:
    """A sitting's scripted attendance, “no” votes and written opinions; ``votes`` are the expected totals."""

    member_count: int
    present: tuple[str, ...]
    """The logins of the members who attend."""
    against: Mapping[str, tuple[str, ...]]
    """The logins of those who vote “no”, by award id."""
    opinions: tuple[str, ...]
    """The logins of the members who answer in writing."""
    votes: Mapping[str, int]
    """The expected number of yes votes, by award id."""


@dataclass(frozen=True)
class DecisionScript:
    award_id: str
    title: str
    signer_login: str


@dataclass(frozen=True)
class ReportedResult:
    """A unit's award as the article reports it, with the article's wording."""

    unit_id: str
    award_id: str
    wording: str


@dataclass(frozen=True)
class NewspaperArticle:
    source: str
    member_count: int
    leader_unit_id: str
    deputy_unit_id: str
    outcomes: tuple[ReportedResult, ...]


@dataclass(frozen=True)
class Story:
    id: str
    title: str
    article: NewspaperArticle
    round: RoundScript
    sitting: SittingScript
    decisions: tuple[DecisionScript, ...]


def read_story(file: Path) -> Story:
    root = Section.from_toml_file(file)
    story = Story(
        id=root.get_text("id"),
        title=root.get_text("title"),
        article=_parse_newspaper_article(root.get_table("article")),
        round=_parse_round_script(root.get_table("round")),
        sitting=_parse_sitting_script(root.get_table("sitting")),
        decisions=tuple(_parse_decision_script(section) for section in root.get_tables("decision")),
    )
    root.check_all_keys_read()
    return story


def _parse_newspaper_article(section: Section) -> NewspaperArticle:
    outcomes = []
    for table in section.get_tables("outcome"):
        outcomes.append(ReportedResult(table.get_text("unit"), table.get_text("award"), table.get_text("wording")))
        table.check_all_keys_read()
    for key_prefix in ("bloc", "leader", "deputy"):
        section.get_text(f"{key_prefix}_wording")  # the file must quote its source, though nothing shows the quotation

    article = NewspaperArticle(
        source=section.get_text("source"),
        member_count=section.get_positive_int("members"),
        leader_unit_id=section.get_text("leader"),
        deputy_unit_id=section.get_text("deputy"),
        outcomes=tuple(outcomes),
    )
    section.check_all_keys_read()
    return article


def _parse_round_script(section: Section) -> RoundScript:
    round_ = RoundScript(
        bloc_id=section.get_text("bloc_id"),
        year=section.get_positive_int("year"),
        leader_login=section.get_text("leader_login"),
        candidates=tuple(_parse_candidate_script(item) for item in section.get_tables("candidate")),
    )
    section.check_all_keys_read()
    return round_


def _parse_candidate_script(section: Section) -> CandidateScript:
    _check_marked_as_invented(section)
    candidate = CandidateScript(
        unit_id=section.get_text("unit"),
        award_id=section.get_text("award"),
        self_score=_parse_score(section, "self_score"),
        checked_score=_parse_score(section, "checked_score"),
        yes_vote_count=_parse_vote_count(section, "votes"),
    )
    section.check_all_keys_read()
    return candidate


def _parse_sitting_script(section: Section) -> SittingScript:
    _check_marked_as_invented(section)
    against_table = section.get_table("against")
    votes_table = section.get_table("votes")
    sitting = SittingScript(
        member_count=section.get_positive_int("members"),
        present=section.get_texts("present"),
        against={award_id: against_table.get_texts(award_id) for award_id in against_table.list_keys()},
        opinions=section.get_texts("opinions"),
        votes={award_id: _parse_vote_count(votes_table, award_id) for award_id in votes_table.list_keys()},
    )
    section.check_all_keys_read()
    return sitting


def _parse_decision_script(section: Section) -> DecisionScript:
    _check_marked_as_invented(section)
    decision = DecisionScript(section.get_text("award"), section.get_text("title"), section.get_text("signer"))
    section.check_all_keys_read()
    return decision


def _check_marked_as_invented(section: Section) -> None:
    if not section.get_bool("invented"):
        section.raise_invalid_key("invented", "is false", "true: the article gives no such figure")


def _parse_score(section: Section, key: str) -> Decimal:
    """Parse a score, which is written as a string because a float would round it."""
    try:
        return Decimal(section.get_text(key))
    except InvalidOperation:
        section.raise_invalid_key(key, f"is {section.get_text(key)!r}", 'a score such as "97.5"')


def _parse_vote_count(section: Section, key: str) -> int:
    value = section.get_raw_value(key, "a whole number from 0")
    if not isinstance(value, int) or isinstance(value, bool) or value < 0:
        section.raise_invalid_key(key, f"is {value!r}", "a whole number from 0")
    return value
