"""The published result of a ballot, from which any authorised reader can recount it.

One list has the hashes of the encrypted papers and another the decrypted papers; nothing links the
two. This follows the public bulletin board of Belenios and Helios, as far as possible when the
service itself holds the key.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from enum import StrEnum

from suyton.domain.audit import SealedEntry
from suyton.domain.authority import Actor, Role
from suyton.domain.ballot.ballot import (
    Ballot,
    BallotReceipt,
    Choice,
    Choices,
    LineResult,
    Tally,
    TallyLine,
    Voter,
    complete_paper,
    count,
    count_lines,
    group_choices_by_candidate,
    own_lines,
)
from suyton.domain.errors import DomainError
from suyton.domain.rules.rulebook import BallotRule


@dataclass(frozen=True)
class PublishedPaper:
    """A decrypted paper. It names its voter in an open ballot, never in a secret one."""

    choices: Mapping[str, Choice]
    voter_id: str = ""
    voter_name: str = ""


@dataclass(frozen=True)
class PublishedLine:
    """All choices on one candidate, sorted so that they cannot be linked across candidates."""

    nomination_id: str
    choices: tuple[Choice, ...]


@dataclass(frozen=True)
class PublishedCount:
    """Everything needed to recount a ballot and to check a voter's receipt.

    ``ballot`` omits candidates withdrawn before the count. ``sealed`` are the sorted SHA-256 hashes
    (64 hexadecimal digits) of the encrypted papers; ``papers`` are the decrypted ones in random
    order; ``opinions`` are the written opinions of absent members, which are not secret.
    """

    ballot: Ballot
    sealed: tuple[str, ...]
    papers: tuple[PublishedPaper, ...]
    opinions: tuple[Choices, ...]
    ranking: tuple[tuple[str, ...], ...]
    tally: Tally
    format: int = 1
    lines: tuple[PublishedLine, ...] = ()
    """Replaces ``papers`` if a secret ballot has recused voters: the choices grouped by candidate.

    A whole paper would reveal its voter by the missing line.
    """


def publish_count(
    ballot: Ballot,
    sealed: tuple[str, ...],
    papers: tuple[PublishedPaper, ...],
    opinions: tuple[Choices, ...],
    ranking: tuple[tuple[str, ...], ...],
) -> PublishedCount:
    """Count the decrypted papers and build the published result.

    Papers are split by candidate if a whole one would reveal a recused voter.
    """
    tally = count(ballot, [*(paper.choices for paper in papers), *opinions], ranking)
    if not ballot.secret or not any(ballot.recused(one) for one in ballot.slate):
        return PublishedCount(ballot, sealed, papers, opinions, ranking, tally)
    by_candidate = group_choices_by_candidate(ballot, [paper.choices for paper in papers])
    lines = tuple(PublishedLine(name, tuple(sorted(choices))) for name, choices in by_candidate.items())
    return PublishedCount(ballot, sealed, (), opinions, ranking, tally, lines=lines)


def recount(published: PublishedCount) -> Tally:
    """Recount the tally from the published papers, or their lines, and the written opinions."""
    ballot, opinions = published.ballot, published.opinions
    if not published.lines:
        choices = [*(paper.choices for paper in published.papers), *opinions]
        return count(ballot, choices, published.ranking)
    written = group_choices_by_candidate(ballot, opinions)
    lines = {line.nomination_id: [*line.choices, *written[line.nomination_id]] for line in published.lines}
    cast = len(published.sealed) + len(opinions)
    return count_lines(ballot, cast, lines, published.ranking)


@dataclass(frozen=True)
class LineSum:
    """For one candidate: ``needed`` is the least whole number that ``share`` of ``base`` allows."""

    nomination_id: str
    unit_name: str
    award_id: str
    share: str
    """Such as ``4/5``, or ``>1/2`` for more than a half."""
    base: int
    """N of this line."""
    needed: int
    yes: int
    result: LineResult
    recused: int = 0


@dataclass(frozen=True)
class QuotaSum:
    """An award with more successful candidates than its quota: ``passed`` had enough votes,
    ``carried`` got a place.
    """

    award_id: str
    quota: int
    passed: int
    carried: int


@dataclass(frozen=True)
class Arithmetic:
    """The arithmetic behind one count."""

    quorum_share: str
    """The strictest quorum among the awards on the slate; empty if no candidate is left."""
    lines: tuple[LineSum, ...]
    quotas: tuple[QuotaSum, ...]


def arithmetic(ballot: Ballot, tally: Tally) -> Arithmetic:
    """Return the thresholds and quotas that explain a tally."""
    bases = {one.nomination_id: ballot.base(one) for one in ballot.slate}
    counted = tuple(dict.fromkeys(line.award_id for line in tally.lines))
    quorums = [ballot.rule(award_id).quorum for award_id in counted]
    strictest = max(quorums, key=lambda share: share.least_of(tally.electorate), default=None)
    return Arithmetic(
        "" if strictest is None else str(strictest),
        tuple(
            LineSum(
                line.nomination_id,
                line.unit_name,
                line.award_id,
                str(ballot.rule(line.award_id).threshold),
                bases[line.nomination_id],
                line.needed,
                line.yes,
                line.result,
                line.recused,
            )
            for line in tally.lines
        ),
        tuple(found for one in counted if (found := _quota_sum(ballot, tally, one))),
    )


def _quota_sum(ballot: Ballot, tally: Tally, award_id: str) -> QuotaSum | None:
    quota = ballot.rule(award_id).quota
    lines = [line for line in tally.lines if line.award_id == award_id]
    passed = sum(line.yes >= line.needed for line in lines)
    if quota is None or passed <= quota or not tally.quorum_met:
        return None
    carried = sum(line.result is LineResult.CARRIED for line in lines)
    return QuotaSum(award_id, quota, passed, carried)


CAST_TAG = "voter:ballot:cast"
PAPER_FACT = "paper"
"""Key in the audit entry of a vote: the hash of the encrypted paper."""
PUBLISHED_FACT = "published"
"""Key in the audit entry of a count: the hash of the published result."""


def receipt_of(cast: SealedEntry) -> BallotReceipt:
    """Build the voter's receipt from the audit entry of a vote."""
    facts = cast.entry.facts
    return BallotReceipt(
        cast.entry.chain.removeprefix("ballot:"),
        facts["voter"],
        cast.entry.at,
        cast.sequence,
        cast.hash,
        facts.get(PAPER_FACT, ""),  # older, unencrypted papers have no hash
    )


def own_receipts(entries: Iterable[SealedEntry], actor: Actor, at: datetime) -> tuple[BallotReceipt, ...]:
    """Return the receipts among ``entries`` that the actor may see now.

    A member sees their own. A unit's current officers see the unit's, whoever cast the paper.
    """
    return tuple(receipt_of(entry) for entry in entries if _is_own(entry, actor, at))


def _is_own(cast: SealedEntry, actor: Actor, at: datetime) -> bool:
    if cast.entry.tag != CAST_TAG:
        return False
    voter = cast.entry.facts["voter"]
    if cast.entry.role == Role.UNIT_OFFICER:
        return actor.holds(Role.UNIT_OFFICER, voter, at)
    return voter == actor.account_id


SHA256 = re.compile(r"[0-9a-f]{64}")


@dataclass(frozen=True)
class CountFinding:
    """The result of one check, by its stable code. ``facts`` fill its message."""

    code: str
    holds: bool
    facts: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class CountedLine:
    """One candidate's published result beside the recounted one."""

    published: TallyLine
    counted: TallyLine

    @property
    def holds(self) -> bool:
        return self.published == self.counted


@dataclass(frozen=True)
class CountExamination:
    """The result of verifying a count.

    ``lines`` is empty if no recount is possible; a finding says why.
    """

    findings: tuple[CountFinding, ...]
    lines: tuple[CountedLine, ...]

    @property
    def faults(self) -> tuple[str, ...]:
        """The codes of failed checks and the nominations whose result differs; empty if all agree."""
        return (
            *(one.code for one in self.findings if not one.holds),
            *(line.published.nomination_id for line in self.lines if not line.holds),
        )

    @property
    def wrong(self) -> int:
        """The number of discrepancies."""
        return len(self.faults)


def examine(published: PublishedCount) -> CountExamination:
    """Verify a published count and recount it."""
    sound = tuple(_check_countable(published))
    if not all(finding.holds for finding in sound):
        return CountExamination((*sound, *_check_paper_lists(published)), ())
    counted = recount(published)
    findings = (*sound, *_check_paper_lists(published), *_check_totals(published.tally, counted))
    named = {line.nomination_id: line for line in published.tally.lines}
    lines = tuple(CountedLine(named[line.nomination_id], line) for line in counted.lines if line.nomination_id in named)
    return CountExamination(findings, lines)


def receipt_stands(published: PublishedCount, paper: str) -> bool:
    """Return whether a paper's hash is in the published list, ignoring case and outer spaces."""
    return paper.strip().lower() in published.sealed


def _check_countable(published: PublishedCount) -> Iterator[CountFinding]:
    """Check what must hold before anything can be counted: rules, slate and papers."""
    ballot = published.ballot
    known = {line.award_id for line in ballot.rules if (line.rule.quota or 0) >= 0}
    lacking = sorted({one.award_id for one in ballot.slate} - known)
    yield CountFinding("rules", not lacking, {"awards": ", ".join(lacking)})
    twice = _find_duplicates(one.nomination_id for one in ballot.slate)
    yield CountFinding("slate", not twice, {"twice": ", ".join(twice)})
    if lacking or twice:
        return  # without these the papers cannot be validated
    papers = [(_own_of(ballot, paper), paper.choices) for paper in published.papers]
    papers += [(frozenset(), opinion) for opinion in published.opinions]
    faulty = next((place for place, one in enumerate(papers, 1) if not _valid(ballot, *one)), 0)
    yield CountFinding("valid", not faulty, {"count": str(len(papers)), "faulty": str(faulty)})
    yield CountFinding("cut", _is_split_correctly(published))


def _own_of(ballot: Ballot, paper: PublishedPaper) -> frozenset[str]:
    """Return the nominations from which a paper's voter is recused; none for a secret paper."""
    return own_lines(ballot.slate, ballot.rules, Voter(paper.voter_id, paper.voter_name))


def _is_split_correctly(published: PublishedCount) -> bool:
    """Return whether papers are split by candidate exactly when secrecy requires it."""
    ballot = published.ballot
    reveals_voter = ballot.secret and any(ballot.recused(one) for one in ballot.slate)
    if not published.lines:
        return not (reveals_voter and published.papers)
    slate = [one.nomination_id for one in ballot.slate]
    named = [line.nomination_id for line in published.lines]
    in_order = all(list(line.choices) == sorted(line.choices) for line in published.lines)
    return reveals_voter and not published.papers and sorted(named) == sorted(slate) and in_order


def _check_paper_lists(published: PublishedCount) -> Iterator[CountFinding]:
    """Compare the lists of encrypted and decrypted papers with each other and with the roll."""
    ballot, sealed, papers = published.ballot, published.sealed, published.papers
    yield _check_paper_counts(published)
    broken = [one for one in sealed if not SHA256.fullmatch(one)]
    yield CountFinding("sums", not broken, {"broken": ", ".join(broken)})
    twice = _find_duplicates(sealed)
    yield CountFinding("once", not twice, {"twice": ", ".join(twice)})
    yield CountFinding("sorted", list(sealed) == sorted(sealed))
    doubled = _find_duplicates(voter.id for voter in ballot.roll)
    cast = max(len(sealed), len(papers))
    roll = {"cast": str(cast), "roll": str(len(ballot.roll)), "twice": ", ".join(doubled)}
    yield CountFinding("roll", not doubled and cast <= len(ballot.roll), roll)
    answered = (len(sealed) if published.lines else len(papers)) + len(published.opinions)
    total = {"answered": str(answered), "electorate": str(ballot.electorate)}
    yield CountFinding("electorate", answered <= ballot.electorate, total)
    yield CountFinding("names_secret" if ballot.secret else "names_open", _are_voter_names_valid(published))


def _check_paper_counts(published: PublishedCount) -> CountFinding:
    """Check that as many papers were decrypted as cast. A line may lack recused voters."""
    ballot, sealed = published.ballot, len(published.sealed)
    if not published.lines:
        lengths = {"sealed": str(sealed), "papers": str(len(published.papers))}
        return CountFinding("lengths", sealed == len(published.papers), lengths)
    recused = {one.nomination_id: ballot.recused(one) for one in ballot.slate}
    wrong = [
        line.nomination_id
        for line in published.lines
        if not sealed - recused.get(line.nomination_id, 0) <= len(line.choices) <= sealed
    ]
    return CountFinding("line_lengths", not wrong, {"sealed": str(sealed), "wrong": ", ".join(wrong)})


def _are_voter_names_valid(published: PublishedCount) -> bool:
    """Return whether secret papers have no names, and open ones name distinct voters on the roll."""
    names = [(paper.voter_id, paper.voter_name) for paper in published.papers]
    if published.ballot.secret:
        return not any(any(name) for name in names)
    roll = {(voter.id, voter.name) for voter in published.ballot.roll}
    return not _find_duplicates(voter_id for voter_id, _ in names) and roll.issuperset(names)


def _check_totals(published: Tally, counted: Tally) -> Iterator[CountFinding]:
    whose = [line.nomination_id for line in published.lines]
    same = whose == [line.nomination_id for line in counted.lines]
    yield CountFinding("candidates", same)
    pairs = {
        "ballot": (published.ballot_id, counted.ballot_id),
        "electorate": (published.electorate, counted.electorate),
        "cast": (published.cast, counted.cast),
        "quorum_needed": (published.quorum_needed, counted.quorum_needed),
        "quorum_met": (published.quorum_met, counted.quorum_met),
    }
    wrong = [f"{name} {stated} ≠ {found}" for name, (stated, found) in pairs.items() if stated != found]
    facts = {
        "cast": str(counted.cast),
        "electorate": str(counted.electorate),
        "quorum": str(counted.quorum_needed),
        "wrong": "; ".join(wrong),
    }
    yield CountFinding("totals", not wrong, facts)


def _valid(ballot: Ballot, own: frozenset[str], choices: Choices) -> bool:
    """Return whether a paper has exactly the choices that it must have."""
    try:
        return complete_paper(ballot.slate, ballot.rules, choices, own) == choices
    except DomainError:
        return False


def _find_duplicates(names: Iterable[str]) -> list[str]:
    return sorted(name for name, times in Counter(names).items() if times > 1)


class Leak(StrEnum):
    """One thing that the count can give away."""

    ALL = "all"
    """A single paper is known as soon as it is counted."""
    EACH_OTHER = "each_other"
    """Of two, each learns how the other voted."""
    UNANIMOUS = "unanimous"
    """If all vote alike, everyone knows every vote."""
    ALL_BUT_ONE = "all_but_one"
    """If one paper differs, all others know that it is not theirs, and its voter knows all of theirs."""
    TOGETHER = "together"
    """If all voters but one compare their votes, they know the remaining one."""


@dataclass(frozen=True)
class Revealing:
    """How much secrecy a ballot can offer, as stated before it begins.

    ``hidden`` is the maximum number of anonymous papers; written opinions are open, so they do not
    count. ``least`` is the smallest number for which the rule pack promises secrecy, or None if it
    states none.
    """

    secret: bool
    hidden: int
    least: int | None
    leaks: tuple[Leak, ...]

    @property
    def promised(self) -> bool:
        """Whether there are enough papers for the rule pack to promise secrecy."""
        return self.secret and (self.least is None or self.hidden >= self.least)


def revealing(papers: int, rules: Sequence[BallotRule]) -> Revealing:
    """Tell what a count of at most ``papers`` papers can reveal, under the rules on the slate.

    A ballot is secret where any award on it is voted on in secret, and the largest of the least
    numbers that the awards state holds for all of it.
    """
    secret = any(rule.secret for rule in rules)
    stated = [rule.secrecy_least for rule in rules if rule.secrecy_least is not None]
    return Revealing(secret, papers, max(stated, default=None), _leaks(papers) if secret else ())


def _leaks(papers: int) -> tuple[Leak, ...]:
    if papers <= 1:
        return (Leak.ALL,)
    if papers == 2:
        return (Leak.EACH_OTHER,)
    return (Leak.UNANIMOUS, Leak.ALL_BUT_ONE, Leak.TOGETHER)
