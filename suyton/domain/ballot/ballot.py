"""One ballot over a slate: who votes, what a paper may say, and how papers are counted."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum

from suyton.domain import errors
from suyton.domain.procedure import drop_empty_values
from suyton.domain.roles_and_permissions import Actor, Role
from suyton.domain.rules.award_rules import PaperForm, Recusal, TieRule
from suyton.domain.rules.rulebook import AwardRule, BallotRule, Rulebook


class Choice(StrEnum):
    YES = "yes"
    NO = "no"
    ABSTAIN = "abstain"


REVEALS_VOTE = {"tells_vote": True}
"""Metadata of a dataclass field that shows how somebody voted. The codec hides such fields."""


@dataclass(frozen=True)
class Candidate:
    """A nomination on the ballot."""

    nomination_id: str
    unit_id: str
    unit_name: str
    """The name on the ballot paper: the unit, or the person or household with their unit."""
    award_id: str


@dataclass(frozen=True)
class Withdrawal:
    """A candidate who withdrew during the vote. They stay on the papers but are not counted."""

    candidate: Candidate
    at: datetime
    is_displaced: bool = False
    """True if the nomination left the ballot because its unit lost the top score in a correction."""


@dataclass(frozen=True)
class AwardBallotRule:
    """The ballot rule that applies to one award on the ballot."""

    award_id: str
    rule: BallotRule
    exempt_ids: tuple[str, ...] = ()
    """The nominations that the quota does not limit, such as an upheld complainant's beside annulled results."""


@dataclass(frozen=True)
class Voter:
    """An entry on the voter list: a member unit in a bloc, or an account on the council."""

    id: str
    name: str


def is_voter_recused(candidate: Candidate, rule: BallotRule, voter: Voter) -> bool:
    """Return whether the rule bars the voter from voting because the candidate is their own unit's."""
    return rule.recusal is not Recusal.NONE and candidate.unit_id == voter.id


@dataclass(frozen=True)
class Ballot:
    """A vote by the members of a bloc or council on a list of nominations.

    ``owner`` is the chain of the round or sitting (``round:...`` or ``sitting:...``). ``electorate`` is the number
    of all voting members. It exceeds the length of the voter list if absent council members answer in writing
    instead.
    """

    id: str
    owner: str
    """The chain of the round or sitting."""
    workflow_id: str
    slate: tuple[Candidate, ...]
    """The candidates."""
    rules: tuple[AwardBallotRule, ...]
    voter_role: Role
    roll: tuple[Voter, ...]
    """The voters, who get a ballot paper."""
    electorate: int
    opens_at: datetime
    closes_at: datetime
    secret: bool
    title: str = ""
    quorum_by_votes: bool = False
    """Whether only papers and written opinions count toward the quorum, not members who are merely present."""

    def rule(self, award_id: str) -> BallotRule:
        """Return an award's ballot rule. Raise KeyError if the award is not on the slate."""
        return {award_rule.award_id: award_rule.rule for award_rule in self.rules}[award_id]

    def recused(self, candidate: Candidate) -> int:
        """Count the voters on the roll who are recused from voting on this candidate."""
        return sum(is_voter_recused(candidate, self.rule(candidate.award_id), voter) for voter in self.roll)

    def base(self, candidate: Candidate) -> int:
        """Count the voters of which the threshold is a share, excluding recused voters if the rule says so."""
        drops_recused = self.rule(candidate.award_id).recusal is Recusal.DROPS
        return self.electorate - (self.recused(candidate) if drops_recused else 0)


Choices = Mapping[str, Choice]
"""The choices on one ballot paper, by nomination id."""


def list_ballot_rules_by_award(
    slate: tuple[Candidate, ...], rulebook: Rulebook, pick_rule: Callable[[AwardRule], BallotRule]
) -> tuple[AwardBallotRule, ...]:
    """List the ballot rule of each award; ``pick_rule`` picks the bloc's or council's."""
    award_ids = dict.fromkeys(candidate.award_id for candidate in slate)
    return tuple(AwardBallotRule(award_id, pick_rule(rulebook.award(award_id))) for award_id in award_ids)


class BallotStage(StrEnum):
    OPEN = "open"
    CLOSED = "closed"
    COUNTED = "counted"
    VOID = "void"
    """The encrypted papers were destroyed unread: they were too few, or could not be counted."""


@dataclass(frozen=True)
class Turnout:
    """How many ballot papers were cast, and who has yet to vote. It never contains anyone's choices."""

    ballot_id: str
    cast: int
    """The number of votes cast."""
    roll: int
    """The number of voters."""
    awaited: tuple[Voter, ...] = ()
    """The voters who have not voted yet."""


@dataclass(frozen=True)
class BallotReceipt:
    """A voter's receipt, which proves that the paper was cast but does not show its choices."""

    ballot_id: str
    voter_id: str
    cast_at: datetime
    sequence: int
    hash: str
    paper: str = ""
    """The hash (SHA-256) of the encrypted ballot paper. After the count, the voter finds it in the published list."""


def get_voter_for_actor(ballot: Ballot, actor: Actor, at: datetime) -> Voter:
    """Return the voter on the voter list for whom ``actor`` may cast a ballot paper.

    In a bloc the unit votes, through any of its officers. On the council the member votes, and must still have the
    appointment.

    Raises:
        NotOnRoll: the actor acts for nobody on the roll.
    """
    has_voter_role = actor.is_on_council(at) or ballot.owner in actor.list_sittings_as_stand_in(at)
    for voter in ballot.roll:
        if ballot.voter_role is Role.UNIT_OFFICER:
            if actor.without_inherited_roles().holds(Role.UNIT_OFFICER, voter.id, at):
                return voter
        elif has_voter_role and voter.id == actor.account_id:
            return voter
    raise errors.NotOnRoll(ballot=ballot.id)


def list_absorbed_voters(
    has_voted_by_unit_id: Mapping[str, bool], successor_ids_by_unit_id: Mapping[str, str]
) -> set[str]:
    """List the units on a voter list that lose their vote, since units that have merged share a single vote.

    A unit that has already voted keeps the shared vote; otherwise the successor does. Only the merged units
    have a successor.
    """
    voter_ids_by_successor_id: dict[str, str] = {}
    for unit_id in sorted(
        has_voted_by_unit_id,
        key=lambda unit_id: (not has_voted_by_unit_id[unit_id], unit_id in successor_ids_by_unit_id),
    ):
        voter_ids_by_successor_id.setdefault(successor_ids_by_unit_id.get(unit_id, unit_id), unit_id)
    return {unit_id for unit_id in has_voted_by_unit_id if not has_voted_by_unit_id[unit_id]} - {
        *voter_ids_by_successor_id.values()
    }


class LineResult(StrEnum):
    """The result of the count for one candidate."""

    CARRIED = "carried"
    BELOW_THRESHOLD = "below_threshold"
    OVER_QUOTA = "over_quota"
    QUORUM_MISSED = "quorum_missed"
    TIE_OPEN = "tie_open"
    """Tied for the last place under a quota; the chair must choose."""
    TIE_LOST = "tie_lost"
    TIE_AGAIN = "tie_again"
    """Tied for the last place; a second ballot among those tied comes first."""
    ANNULLED = "annulled"
    """Entered from paper and annulled since. It is only shown: no count gives it."""


@dataclass(frozen=True)
class TallyLine:
    """One candidate's tally: yes + no + abstain + recused + not cast = electorate."""

    nomination_id: str
    unit_name: str
    award_id: str
    yes: int
    no: int
    abstain: int
    needed: int
    """The number of yes votes that reaches the threshold."""
    result: LineResult
    ballot_id: str = ""
    """The second ballot in which these votes were cast; empty for the tally's own ballot."""
    recused: int = 0
    """The number of voters who are recused because the nomination is their own."""
    electorate: int = 0
    """The electorate of that second ballot, if the members have changed since the first; otherwise 0."""
    is_exempt: bool = False
    """Whether the ballot exempts the candidate from its quota, so that they take none of its places."""

    def competes_for(self, award_id: str) -> bool:
        """Return whether the candidate needs a place in this award's quota."""
        return self.award_id == award_id and not self.is_exempt


@dataclass(frozen=True)
class Tally:
    """The result of a ballot."""

    ballot_id: str
    electorate: int
    cast: int
    """The number of votes cast: ballot papers in the box plus written opinions."""
    quorum_needed: int
    quorum_met: bool
    lines: tuple[TallyLine, ...]
    """The tally of each candidate."""

    def line(self, nomination_id: str) -> TallyLine:
        """Return a candidate's line. Raise KeyError if they were not on the slate."""
        return {candidate_tally.nomination_id: candidate_tally for candidate_tally in self.lines}[nomination_id]

    def get_electorate(self, line: TallyLine) -> int:
        return line.electorate or self.electorate

    @property
    def counted_lines(self) -> tuple[TallyLine, ...]:
        """The candidates' tally lines; empty if the ballot papers were destroyed unopened for lack of a quorum."""
        is_opened = self.quorum_met or any(
            candidate_tally.yes + candidate_tally.no + candidate_tally.abstain for candidate_tally in self.lines
        )
        return self.lines if is_opened else ()

    def facts(self) -> dict[str, str]:
        """Return the audit facts: each nomination's votes, votes needed and result."""
        return {
            candidate_tally.nomination_id: f"{candidate_tally.yes}/{candidate_tally.needed} {candidate_tally.result}"
            for candidate_tally in self.counted_lines
        }


Ranking = Sequence[Sequence[str]]
"""Nomination ids from best to worst by another measure (a bloc's adopted scores), equals together."""


ChoicesByCandidate = Mapping[str, Sequence[Choice]]
"""The votes on each candidate by nomination id, in no meaningful order."""


def tally_ballot(ballot: Ballot, ballot_papers: Sequence[Choices], ranking: Ranking = ()) -> Tally:
    """Count all ballot papers and written opinions of one ballot.

    The award's tie rule says how a tie for the last place under a quota is settled: by ``ranking``, by the chair,
    or not at all. If the ranking is tied too, none of the tied candidates wins.
    """
    return tally_grouped_choices(ballot, len(ballot_papers), group_choices_by_candidate(ballot, ballot_papers), ranking)


def group_choices_by_candidate(ballot: Ballot, ballot_papers: Sequence[Choices]) -> ChoicesByCandidate:
    """Group the papers' choices by candidate; raise KeyError if one omits a candidate with no recusals."""
    choices_by_candidate = {}
    for candidate in ballot.slate:
        nomination_id = candidate.nomination_id
        choices_by_candidate[nomination_id] = [
            ballot_paper[nomination_id]
            for ballot_paper in ballot_papers
            if nomination_id in ballot_paper or not ballot.recused(candidate)
        ]
    return choices_by_candidate


def tally_grouped_choices(
    ballot: Ballot, votes_cast: int, choices_by_candidate: ChoicesByCandidate, ranking: Ranking = ()
) -> Tally:
    award_ids = {candidate.award_id for candidate in ballot.slate}
    quorums = (ballot.rule(award_id).quorum for award_id in award_ids)
    quorum_needed = max((quorum.least_of(ballot.electorate) for quorum in quorums), default=0)
    quorum_met = _count_quorum_participants(ballot, votes_cast) >= quorum_needed

    candidate_tallies = [
        _tally_candidate(ballot, candidate, choices_by_candidate[candidate.nomination_id], quorum_met)
        for candidate in ballot.slate
    ]
    candidate_tallies = apply_award_quotas(candidate_tallies, ballot.rules, ranking)
    return Tally(
        ballot_id=ballot.id,
        electorate=ballot.electorate,
        cast=votes_cast,
        quorum_needed=quorum_needed,
        quorum_met=quorum_met,
        lines=tuple(candidate_tallies),
    )


def tally_turnout(
    ballot: Ballot, voter_ids: Collection[str], opinion_count: int, opinion_author_ids: Sequence[str]
) -> Tally:
    """Return a tally with only the turnout and the quorum, before any ballot paper is decrypted.

    ``voter_ids`` are those who cast a ballot paper, and ``opinion_author_ids`` are the accounts of the members for whom
    a written opinion was given.

    Raises:
        TooManyVotes: somebody would be counted twice, or there are more votes than voters.
    """
    votes_cast = len(voter_ids) + opinion_count
    participant_ids = (*voter_ids, *opinion_author_ids)
    if votes_cast > ballot.electorate or len(set(participant_ids)) < len(participant_ids):
        raise errors.TooManyVotes(ballot=ballot.id)
    return tally_grouped_choices(ballot, votes_cast, {candidate.nomination_id: () for candidate in ballot.slate})


def apply_award_quotas(
    candidate_tallies: list[TallyLine], rules: Sequence[AwardBallotRule], ranking: Ranking = ()
) -> list[TallyLine]:
    for award_rule in rules:
        if award_rule.rule.quota is not None:
            tie_ranking = ranking if award_rule.rule.tie is TieRule.RANKING else ()
            tie_result = get_unsettled_tie_result(award_rule.rule)
            candidate_tallies = _apply_quota(
                candidate_tallies, award_rule.award_id, award_rule.rule.quota, tie_ranking, tie_result
            )
    return candidate_tallies


def get_unsettled_tie_result(rule: BallotRule) -> LineResult:
    """Return the result of a tie that no ranking settles: second ballot, chair's choice or lost."""
    if rule.second_ballots > 0:
        return LineResult.TIE_AGAIN
    return LineResult.TIE_OPEN if rule.tie is TieRule.CASTING else LineResult.TIE_LOST


def _count_quorum_participants(ballot: Ballot, votes_cast: int) -> int:
    """Count the ballot papers or, unless ``quorum_by_votes``, all on a council's voter list.

    Source: Decree 98/2023 Art. 30.7.
    """
    if ballot.voter_role is Role.COUNCIL_MEMBER and not ballot.quorum_by_votes:
        return max(len(ballot.roll), votes_cast)
    return votes_cast


def _tally_candidate(ballot: Ballot, candidate: Candidate, choices: Sequence[Choice], quorum_met: bool) -> TallyLine:
    yes_votes = choices.count(Choice.YES)
    votes_needed = ballot.rule(candidate.award_id).count_votes_needed(ballot.base(candidate))
    if not quorum_met:
        result = LineResult.QUORUM_MISSED
    elif yes_votes >= votes_needed:
        result = LineResult.CARRIED
    else:
        result = LineResult.BELOW_THRESHOLD

    return TallyLine(
        nomination_id=candidate.nomination_id,
        unit_name=candidate.unit_name,
        award_id=candidate.award_id,
        yes=yes_votes,
        no=choices.count(Choice.NO),
        abstain=choices.count(Choice.ABSTAIN),
        needed=votes_needed,
        result=result,
        recused=ballot.recused(candidate),
        is_exempt=any(candidate.nomination_id in award_rule.exempt_ids for award_rule in ballot.rules),
    )


def _apply_quota(
    candidate_tallies: list[TallyLine], award_id: str, quota: int, ranking: Ranking, tie_result: LineResult
) -> list[TallyLine]:
    """Pass the top candidates up to the quota; those tied at the cut-off get ``tie_result``, the rest lose."""
    ranks_by_id: dict[str, int] = {}
    for ranking_position, nomination_ids in enumerate(ranking):
        ranks_by_id |= dict.fromkeys(nomination_ids, ranking_position)

    def ranking_sort_key(candidate_tally: TallyLine) -> tuple[int, int]:
        return (-candidate_tally.yes, ranks_by_id.get(candidate_tally.nomination_id, len(ranks_by_id)))

    passed_tallies = [
        candidate_tally
        for candidate_tally in candidate_tallies
        if candidate_tally.competes_for(award_id) and candidate_tally.result is LineResult.CARRIED
    ]
    if len(passed_tallies) <= quota:
        return candidate_tallies

    passed_tallies.sort(key=ranking_sort_key)
    cut_off_key = ranking_sort_key(passed_tallies[quota])  # that of the first candidate without a place
    is_tie_at_cut_off = quota > 0 and ranking_sort_key(passed_tallies[quota - 1]) == cut_off_key

    new_tallies_by_old = {}
    for candidate_tally in passed_tallies:
        if is_tie_at_cut_off and ranking_sort_key(candidate_tally) == cut_off_key:
            new_tallies_by_old[candidate_tally] = replace(candidate_tally, result=tie_result)
        elif ranking_sort_key(candidate_tally) >= cut_off_key:
            new_tallies_by_old[candidate_tally] = replace(candidate_tally, result=LineResult.OVER_QUOTA)
    return [new_tallies_by_old.get(candidate_tally, candidate_tally) for candidate_tally in candidate_tallies]


@dataclass(frozen=True)
class Meeting:
    """The place of a vote and its tellers. An empty field is printed as a dotted line."""

    place: str = ""
    """The location."""
    tellers: tuple[str, ...] = ()
    """The counting team: its head, then its secretary, then its members."""


def build_meeting_place_and_tellers(location: str, tellers: tuple[str, ...]) -> Meeting | None:
    """Build a meeting with trimmed texts and no duplicate names, or None if all is empty."""
    teller_names = dict.fromkeys(" ".join(name.split()) for name in tellers)
    meeting = Meeting(" ".join(location.split()), tuple(name for name in teller_names if name))
    return meeting if meeting.place or meeting.tellers else None


def build_meeting_audit_facts(meeting: Meeting | None) -> dict[str, str]:
    if meeting is None:
        return {}
    details = {"place": meeting.place, "tellers": ", ".join(meeting.tellers)}
    return drop_empty_values(details)


@dataclass(frozen=True)
class BallotPaperSection:
    """The candidates for one award on a ballot paper, and the rule for voting on them."""

    award_id: str
    rule: BallotRule
    candidates: tuple[Candidate, ...]
    exempt_ids: tuple[str, ...] = ()

    @property
    def competitors(self) -> list[Candidate]:
        """The candidates whom the quota limits."""
        return [candidate for candidate in self.candidates if candidate.nomination_id not in self.exempt_ids]

    @property
    def max_winners(self) -> int:
        surplus = 0 if self.rule.quota is None else max(0, len(self.competitors) - self.rule.quota)
        return len(self.candidates) - surplus

    @property
    def is_contested(self) -> bool:
        return self.max_winners < len(self.candidates)

    @property
    def max_yes_votes(self) -> int | None:
        """How many candidates a voter may support; None if they may support all."""
        marks = self.rule.marks
        return None if marks is None or marks >= len(self.candidates) else marks

    def is_choice_missing(self, candidate: Candidate, choices: Choices) -> bool:
        return self.rule.form is PaperForm.EACH and candidate.nomination_id not in choices


def split_paper_by_award(
    slate: Sequence[Candidate], rules: Sequence[AwardBallotRule]
) -> tuple[BallotPaperSection, ...]:
    award_rules_by_id = {award_rule.award_id: award_rule for award_rule in rules}
    sections = []
    for award_id in dict.fromkeys(candidate.award_id for candidate in slate):
        candidates = tuple(candidate for candidate in slate if candidate.award_id == award_id)
        award_rule = award_rules_by_id[award_id]
        sections.append(BallotPaperSection(award_id, award_rule.rule, candidates, award_rule.exempt_ids))
    return tuple(sections)


def list_recused_nominations(
    slate: Sequence[Candidate], rules: Sequence[AwardBallotRule], voter: Voter
) -> frozenset[str]:
    rules_by_award_id = {award_rule.award_id: award_rule.rule for award_rule in rules}
    return frozenset(
        candidate.nomination_id
        for candidate in slate
        if is_voter_recused(candidate, rules_by_award_id[candidate.award_id], voter)
    )


def validate_ballot_paper(
    slate: Sequence[Candidate],
    rules: Sequence[AwardBallotRule],
    choices: Choices,
    recused_ids: Collection[str] = (),
    default_choice: Choice | None = None,
) -> Choices:
    """Validate a voter's choices and return the full paper, with one choice per candidate.

    The paper omits ``recused_ids``. ``default_choice`` fills blank lines where a choice is required. Where voters only
    mark candidates, an unmarked one counts as “no”. Raises BallotPaperHasUnknownNames, VoteOnOwnNomination,
    PaperIncomplete, NotAMark or TooManyMarks.
    """
    _check_names_on_paper(slate, choices, recused_ids)
    candidates = [candidate for candidate in slate if candidate.nomination_id not in recused_ids]
    sections = split_paper_by_award(candidates, rules)

    all_choices = dict(choices) | _fill_blank_lines(sections, choices, default_choice)
    for section in sections:
        if section.rule.form is PaperForm.CHOOSE:
            all_choices |= _fill_unmarked_with_no(section, choices)
        _check_yes_votes_within_limit(section, all_choices)
    return {candidate.nomination_id: all_choices[candidate.nomination_id] for candidate in candidates}


def _check_names_on_paper(slate: Sequence[Candidate], choices: Choices, recused_ids: Collection[str]) -> None:
    """Refuse a choice for somebody who is not on the slate, or from whom the voter is recused."""
    unknown_ids = sorted(set(choices) - {candidate.nomination_id for candidate in slate})
    if unknown_ids:
        raise errors.BallotPaperHasUnknownNames(names=errors.ListFact(unknown_ids))

    forbidden_ids = set(recused_ids) & set(choices)
    forbidden_names = [candidate.unit_name for candidate in slate if candidate.nomination_id in forbidden_ids]
    if forbidden_names:
        raise errors.VoteOnOwnNomination(names=errors.ListFact(forbidden_names))


def _fill_blank_lines(
    sections: Sequence[BallotPaperSection], choices: Choices, default_choice: Choice | None
) -> dict[str, Choice]:
    """Return the default for each required choice that is missing. Raise PaperIncomplete if there is no default."""
    blank_candidates = []
    for section in sections:
        for candidate in section.candidates:
            if section.is_choice_missing(candidate, choices):
                blank_candidates.append(candidate)

    if not blank_candidates:
        return {}
    if default_choice is None:
        raise errors.PaperIncomplete(
            missing=errors.ListFact(candidate.unit_name for candidate in blank_candidates),
            nomination_ids=errors.ListFact(candidate.nomination_id for candidate in blank_candidates),
        )
    return {candidate.nomination_id: default_choice for candidate in blank_candidates}


def _check_yes_votes_within_limit(section: BallotPaperSection, choices: Choices) -> None:
    yes_votes = sum(choices[candidate.nomination_id] is Choice.YES for candidate in section.candidates)
    if section.max_yes_votes is not None and yes_votes > section.max_yes_votes:
        raise errors.TooManyMarks(award=section.award_id, most=str(section.max_yes_votes), marked=str(yes_votes))


def _fill_unmarked_with_no(section: BallotPaperSection, choices: Choices) -> dict[str, Choice]:
    choices_by_id = {
        candidate.nomination_id: choices.get(candidate.nomination_id, Choice.NO) for candidate in section.candidates
    }
    abstained_names = [
        candidate.unit_name
        for candidate in section.candidates
        if choices_by_id[candidate.nomination_id] is Choice.ABSTAIN
    ]
    if abstained_names:
        raise errors.NotAMark(names=errors.ListFact(abstained_names))
    return choices_by_id
