"""The acts on a sitting: convene it, open it, give opinions, set items aside, settle a tie.

"The office" is the council's secretary or the standing body. Casting a ballot paper is not an act
on the sitting; see the ballot.
"""

from collections.abc import Mapping
from dataclasses import field, replace
from datetime import date, datetime, time, timedelta
from typing import Annotated, Self

from suyton.domain import errors
from suyton.domain.ballot import paper_count, ties
from suyton.domain.ballot.ballot import (
    REVEALS_VOTE,
    Choice,
    build_meeting_audit_facts,
    build_meeting_place_and_tellers,
    validate_ballot_paper,
)
from suyton.domain.ballot.paper_count import PaperCount, PaperVotes
from suyton.domain.calendar import HANOI, check_deadline_extension, check_deadline_in_future
from suyton.domain.decision import decision
from suyton.domain.documents import DocumentReference
from suyton.domain.endpoint import EXAMPLE_ID, Endpoint, example_file
from suyton.domain.nomination.incidents import HoldCause
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.procedure import Act, Change, Scopes, Step, build_case_step, undo_last_act
from suyton.domain.request import File, LookedUp, Reason, Remark, Request, Text, find_requests
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.sharing import CaseRules, check_can_share_sitting
from suyton.domain.rules.terms import StandIns, VoteBy
from suyton.domain.sitting import items as sitting_items
from suyton.domain.sitting import paper_vote, vote_entitlement
from suyton.domain.sitting import people as sitting_people
from suyton.domain.sitting.ballot import build_council_ballot_rule, list_opinion_items_and_rules
from suyton.domain.sitting.procedure import PROCEDURE, SittingAct, SittingStage
from suyton.domain.sitting.sitting import compute_attendance_quorum, require_chair_seat
from suyton.domain.sitting.state import (
    Aside,
    DifferingOpinion,
    Guest,
    ItemVote,
    Opinion,
    SetAside,
    Sitting,
    StandIn,
    TieBreak,
    build_role_scopes,
    require_permission,
)
from suyton.domain.units.organisation import Seat


class OnSitting(Request[Sitting]):
    """Base class of the acts on a sitting."""

    procedure = PROCEDURE

    def get_role_scopes(self, case: Sitting) -> Scopes:
        return build_role_scopes(case)


class Convene(OnSitting):
    """The office convenes the sitting, with its agenda and the current membership."""

    nominations: Annotated[tuple[Nomination, ...] | None, LookedUp] = None
    """The nominations on the agenda; None until the handler has loaded them."""

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        if not case.voting:
            raise errors.NoSeats(body=case.body.value)
        if not case.agenda:
            raise errors.NoCandidates()
        check_deadline_in_future(case.meets_at, act.at)
        if self.nominations is not None:
            decision.check_ready_for_sitting(self.nominations, case.body)
        facts = {
            "meets_at": case.meets_at.isoformat(),
            "members": str(case.members),
            "founding_decision": case.founding_decision,
            "body": case.body.value,
        }
        numbered = tuple(one.nomination_id for one in case.agenda)
        return Change(replace(case, numbered=numbered), facts)


class AddItems(OnSitting):
    """The office adds nominations to the end of the agenda. No item's number changes.

    This is possible until the vote opens or, if the council votes item by item, until the first
    written opinion. An item that was set aside gets its old number back.
    """

    nomination_ids: tuple[str, ...]
    nominations: Annotated[tuple[Nomination, ...] | None, LookedUp] = None
    """The nominations with these ids; None until the handler has loaded them."""
    rulebook: Annotated[Rulebook | None, LookedUp] = None
    """The rules of these nominations' awards. None in older workflow histories, where the editions had to be equal."""
    endpoint = Endpoint("/items", "Add items to an agenda")
    example = {"nomination_ids": [EXAMPLE_ID]}
    refusals = "list_voted_on no_candidates nomination_not_ready not_for_this_body mixed_rules"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        if not sitting_items.can_add_items(case):
            raise errors.ListVotedOn()
        if not self.nomination_ids:
            raise errors.NoCandidates()
        added = self.nominations or ()
        decision.check_ready_for_sitting(added, case.body)
        if self.rulebook is not None:
            listed = CaseRules.for_awards(rulebook, (one.award_id for one in case.all_items))
            check_can_share_sitting([*listed, *CaseRules.for_awards(self.rulebook, (one.award_id for one in added))])
        elif len(packs := {case.pack_id, *(one.pack_id for one in added)}) > 1:
            raise errors.MixedRules(packs=", ".join(sorted(packs)))
        after = sitting_items.add_agenda_items(case, tuple(map(decision.build_ballot_candidate, added)))
        numbers = (f"{after.numbers[one.id]}: {one.id}" for one in added)
        return Change(after, {"added": ", ".join(numbers)})


def _postpone_sitting(sitting: Sitting, meets_at: datetime, act: Act) -> Change[Sitting]:
    check_deadline_in_future(meets_at, act.at)
    after = replace(sitting, meets_at=meets_at, times_postponed=sitting.times_postponed + 1, stage_since=act.at)
    return Change(after, {"meets_at": meets_at.isoformat()})


# --- who is there --------------------------------------------------------------------------------


def _get_voting_seat(sitting: Sitting, account_id: str, name: str) -> Seat:
    seat = sitting.seat_of(account_id)
    if seat is None or not seat.votes:
        raise errors.NotASeat(names=errors.ListFact([name]))
    return seat


def _check_voting_open(sitting: Sitting, at: datetime) -> None:
    if sitting.closes_at is not None and at >= sitting.closes_at:
        raise errors.BallotClosed()


EARLY_OPENING_MARGIN = timedelta(hours=1)
"""How long before its day begins a sitting may be opened, for one convened just after midnight."""


def has_sitting_day_come(sitting: Sitting, at: datetime) -> bool:
    """Return whether the sitting may be opened, so that nobody is marked absent before its day."""
    return sitting.meets_at < compute_first_time_too_early_to_open(at)


def compute_first_time_too_early_to_open(at: datetime) -> datetime:
    """Return the start of the first day whose sittings cannot be opened yet."""
    today = (at + EARLY_OPENING_MARGIN).astimezone(HANOI).date()
    return datetime.combine(today + timedelta(days=1), time(), HANOI)


class RecordPresence(OnSitting):
    """The secretary records attendance. With a quorum the vote opens.

    Members present and stand-ins cast ballot papers, and absent members answer in writing, all
    until ``closes_at``. Without a quorum the sitting is postponed to ``postpone_to``, which is
    required only then.
    """

    present: tuple[str, ...]
    closes_at: datetime
    postpone_to: datetime | None = None
    guests: tuple[Guest, ...] = ()
    """The guests who attend without a vote."""
    place: str = ""
    tellers: tuple[str, ...] = ()
    """The counting team: its head, then its secretary, then its members."""
    places_left: Annotated[Mapping[str, int] | None, LookedUp] = None
    """See ``Sitting.places_left``. None in older workflow histories."""
    endpoint = Endpoint("/presence", "Record who is present")
    example = {"present": ["uy-vien-01", "uy-vien-02"], "closes_at": "2024-01-15T11:00:00+07:00",
               "postpone_to": "2024-01-18T08:00:00+07:00",
               "place": "Hội trường Sở Giáo dục và Đào tạo",
               "tellers": ["Nguyễn Văn Đếm", "Trần Thị Ghi", "Lê Văn Xem"]}  # fmt: skip
    refusals = """paper_count_pending sitting_not_yet not_a_seat member_came no_candidates new_time_missing
        deadline_in_past"""

    @property
    def possible_audit_tags(self) -> frozenset[str]:
        missed = (row.tag for row in PROCEDURE.transitions if row.act is SittingAct.MISS_QUORUM)
        return super().possible_audit_tags | frozenset(missed)

    def check_before_accepting(self, case: Sitting, at: datetime) -> None:
        paper_count.check_no_count_pending(case.paper_counts)
        if not has_sitting_day_come(case, at):
            raise errors.SittingNotYet(meets_at=case.meets_at.isoformat())

    def validate_and_apply(self, case: Sitting, act: Act, rulebook: Rulebook) -> Step[Sitting]:
        permission = self.require_permission(case, act.at)
        present = tuple(dict.fromkeys(self.present))  # a name given twice is one member
        after = sitting_people.record_attendance(case, present)
        attendance = len(after.roll)
        if not case.agenda:
            raise errors.NoCandidates()
        needed = compute_attendance_quorum(case, rulebook)
        facts = {"present": str(attendance), "quorum": str(needed), "members": str(case.members)}
        if attendance < needed:
            if self.postpone_to is None:
                raise errors.NewTimeMissing(present=attendance, quorum=needed)
            permission = require_permission(case, SittingAct.MISS_QUORUM, act)
            postponed = _postpone_sitting(case, self.postpone_to, act)
            return build_case_step(case, postponed.state, permission, act, facts | dict(postponed.facts))
        check_deadline_in_future(self.closes_at, act.at)
        one_paper = case.vote_by is VoteBy.ONE_PAPER
        ballot_id = f"{case.id}.b{case.times_postponed + 1}" if one_paper else ""
        meeting = build_meeting_place_and_tellers(self.place, self.tellers)
        after = replace(
            after,
            guests=self.guests,
            meeting=meeting,
            closes_at=self.closes_at,
            ballot_id=ballot_id,
            opinions=(),
            tally=None,
            places_left=self.places_left or {},
        )
        facts |= {"ballot": ballot_id} if ballot_id else {}
        facts |= sitting_people.build_guest_and_stand_in_facts(after)
        return build_case_step(case, after, permission, act, facts | build_meeting_audit_facts(meeting))


class CorrectPresence(OnSitting):
    """The office corrects the attendance during the vote, for a late arrival or a mistake.

    Those present cast ballot papers. Members answer in writing the items that they miss, before
    they come or after they leave. An opinion that the office entered for a member who then comes is
    removed.
    """

    present: tuple[str, ...]
    """Everyone who is present now."""
    asks_absent_only: Annotated[bool, LookedUp] = False
    """True in the workflow histories of earlier releases; see ``Sitting.asks_absent_only``."""
    endpoint = Endpoint("/presence-correction", "Correct who is present")
    example = {"present": ["uy-vien-01", "uy-vien-02", "uy-vien-03"]}
    refusals = "not_a_seat member_came already_voted ballot_closed quorum_lost"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        _check_voting_open(case, act.at)
        after = sitting_people.record_attendance(
            vote_entitlement.freeze_closed_vote_rolls(case), tuple(dict.fromkeys(self.present))
        )
        attendance, needed = len(after.roll), compute_attendance_quorum(case, rulebook)
        if attendance < needed:
            raise errors.QuorumLost(present=attendance, quorum=needed)
        arrived = [seat for seat in case.absent if seat not in after.absent]
        after = vote_entitlement.remove_scanned_opinions(after, *arrived)
        for seat in arrived:
            _check_no_opinion_on_open_items(after, seat)
        after = replace(after, asks_absent_only=self.asks_absent_only)
        came = (one.name for one in after.roll if one not in case.roll)
        left = (one.name for one in case.roll if one not in after.roll)
        facts = {"present": str(attendance), "came": ", ".join(came), "left": ", ".join(left)}
        return Change(after, {name: value for name, value in facts.items() if value})


def _check_no_opinion_on_open_items(sitting: Sitting, seat: Seat) -> None:
    """Raise AlreadyVoted if the member has answered in writing an item that is not closed."""
    closed = {vote.nomination_id for vote in vote_entitlement.list_closed_item_votes(sitting)}
    set_aside_ids = {one.item.nomination_id for one in sitting.set_aside} if closed else set()
    for opinion in vote_entitlement.list_member_opinions(sitting, seat.account_id):
        if opinion.choices.keys() - closed - set_aside_ids:
            raise errors.AlreadyVoted(voter=seat.name)


# --- votes and opinions ---------------------------------------------------------------------------


class OpenItem(OnSitting):
    """The office opens the vote on one item; each has a ballot of its own."""

    nomination_id: str
    endpoint = Endpoint("/items/{nomination_id}/vote", "Open the vote on one item")
    refusals = "not_by_item item_open item_unknown item_counted ballot_closed"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        if case.vote_by is not VoteBy.ITEM_BY_ITEM:
            raise errors.NotByItem()
        _check_voting_open(case, act.at)
        item = sitting_items.get_agenda_item(case, self.nomination_id)
        under_way = sitting_items.find_open_item_vote(case)
        if under_way is not None:
            voted_on = sitting_items.get_agenda_item(case, under_way.nomination_id)
            raise errors.ItemOpen(name=voted_on.unit_name)
        if sitting_items.find_item_vote(case, self.nomination_id) is not None:
            raise errors.ItemCounted(name=item.unit_name)
        number = case.items_opened + 1
        vote = ItemVote(self.nomination_id, f"{case.id}.i{number}", act.at)
        after = replace(case, item_votes=(*case.item_votes, vote), items_opened=number, ballot_id=vote.ballot_id)
        return Change(after, {"nomination": self.nomination_id, "ballot": vote.ballot_id})


class CloseItem(OnSitting):
    """The office closes the vote on the open item, even if someone present has not voted."""

    ballot_id: str
    endpoint = Endpoint("/item-votes/{ballot_id}/end", "End the vote on an item")
    refusals = "item_unknown"

    def validate_and_apply(self, case: Sitting, act: Act, rulebook: Rulebook) -> Step[Sitting]:
        return sitting_items.close_item_vote(case, self.ballot_id, act)


class GiveOpinion(OnSitting):
    """A member gives a written opinion on the items that they missed.

    It is not secret and is part of the minutes. It replaces any opinion that the office entered for
    them. Answers on other items are ignored.
    """

    choices: Mapping[str, Choice] = field(metadata=REVEALS_VOTE)
    remark: Text = field(default="", metadata=REVEALS_VOTE)
    """Written to the audit log only with the count, because the log is readable during the vote."""
    rest: Choice | None = field(default=None, metadata=REVEALS_VOTE)
    """The answer on each item that ``choices`` leaves out."""
    endpoint = Endpoint("/opinions", "Give a written opinion")
    example = {"choices": {EXAMPLE_ID: "yes"}, "remark": ""}
    refusals = """not_a_seat not_absent already_voted ballot_closed paper_incomplete paper_foreign
        not_a_mark too_many_marks"""

    def with_input_hash(self, *besides: object) -> Self:
        """Return the request without a content hash, which could reveal the opinion too early."""
        return self

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        seat = _get_voting_seat(case, act.actor.account_id, name=act.actor.name)
        cleared = vote_entitlement.remove_scanned_opinions(case, seat)
        after = _add_written_opinion(cleared, seat, self, act, rulebook)
        return Change(after, {} if cleared == case else {"replaces_opinion_of": seat.name})


class RecordOpinion(OnSitting):
    """The office enters an absent member's opinion from paper, with the scan.

    The minutes and the audit log say that it came on paper. The opinion and its scan stay hidden
    until the count. The member is notified.
    """

    member_id: str
    choices: Mapping[str, Choice] = field(metadata=REVEALS_VOTE)
    paper: File = field(default=None, metadata=REVEALS_VOTE)
    remark: Text = field(default="", metadata=REVEALS_VOTE)
    rest: Choice | None = field(default=None, metadata=REVEALS_VOTE)
    """The answer on each item that ``choices`` leaves out."""
    endpoint = Endpoint("/paper-opinions", "Record a written opinion that came on paper")
    example = {"member_id": "uy-vien-14", "choices": {}, "rest": "yes",
               "paper": example_file("written_opinion", "phieu-y-kien.pdf")}  # fmt: skip
    refusals = """not_a_seat not_absent already_voted ballot_closed paper_incomplete paper_foreign
        not_a_mark too_many_marks scan_missing scan_of_another_member"""

    def with_input_hash(self, *besides: object) -> Self:
        """Return the request without a content hash, which could reveal the opinion too early."""
        return self

    def to_act(self, key: str, at: datetime) -> Act:
        """Build the act without the scan, which the audit log records only with the count."""
        return replace(super().to_act(key, at), attachments=())

    def check_before_accepting(self, case: Sitting, at: datetime) -> None:
        """Raise ScanOfAnotherMember if the scan was entered for somebody else."""
        for one in (*case.first_opinions, *case.opinions):
            is_same = one.paper and self.paper and one.paper.sha256 == self.paper.sha256
            if is_same and one.account_id != self.member_id:
                raise errors.ScanOfAnotherMember(member=one.name)

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        seat = _get_voting_seat(case, self.member_id, name=self.member_id)
        if self.paper is None:
            raise errors.ScanMissing(member=seat.name)
        after = _add_written_opinion(case, seat, self, act, rulebook, self.paper)
        return Change(after, {"member": seat.name})


def _add_written_opinion(
    case: Sitting,
    seat: Seat,
    request: GiveOpinion | RecordOpinion,
    act: Act,
    rulebook: Rulebook,
    paper: DocumentReference | None = None,
) -> Sitting:
    """Add a member's written opinion on the items on which they have not voted."""
    slate, rules = list_opinion_items_and_rules(case, seat, rulebook)
    if seat not in vote_entitlement.list_seats_owing_opinion(case):
        has_answered = vote_entitlement.list_member_opinions(case, seat.account_id)
        if has_answered or seat in case.absent:
            raise errors.AlreadyVoted(voter=seat.name)
        raise errors.NotAbsent()
    _check_voting_open(case, act.at)
    # A signed paper, or a client's request, may answer the whole list.
    not_asked = {one.nomination_id for one in sitting_items.list_agenda_or_revote_items(case)}
    not_asked -= {one.nomination_id for one in slate}
    relevant = {name: choice for name, choice in request.choices.items() if name not in not_asked}
    choices = validate_ballot_paper(slate, rules, relevant, default_choice=request.rest)
    opinion = Opinion(seat.account_id, seat.name, choices, act.at, request.remark, paper)
    return replace(case, opinions=(*case.opinions, opinion))


class RemoveOpinion(OnSitting):
    """The office removes an opinion that it entered, before the count. The member is notified."""

    member_id: str
    reason: Reason
    endpoint = Endpoint("/paper-opinions/{member_id}/removal", "Remove an opinion that was entered from paper")
    example = {"reason": "Ghi nhầm thành viên."}
    refusals = "not_a_seat no_opinion_entered ballot_closed"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        seat = _get_voting_seat(case, self.member_id, name=self.member_id)
        if seat not in vote_entitlement.list_seats_with_scanned_opinion(case):
            raise errors.NoOpinionEntered(member=seat.name)
        return Change(vote_entitlement.remove_scanned_opinions(case, seat), {"member": seat.name})


# --- a tie at the last place ---------------------------------------------------------------------


class BreakTie(OnSitting):
    """The chair decides, with a reason, which of the tied nominations are recommended."""

    nomination_ids: tuple[str, ...]
    reason: Reason
    gone: Annotated[tuple[str, ...], LookedUp] = ()
    """Nominations withdrawn since the count. They do not use up the quota."""
    endpoint = Endpoint("/tie", "Break a tie at a sitting", defaults={"nomination_ids": ()})
    example = {"nomination_ids": ["2023.vhxh.ban-dan-toc.provincial_certificate_of_merit"],
               "reason": "Thành tích nổi trội hơn trong phong trào chung"}  # fmt: skip
    refusals = "paper_count_pending tie_break_wrong second_ballot_due not_in_the_chair"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        seat = require_chair_seat(case, act.actor)
        rules = {rule.id: build_council_ballot_rule(case, rule) for rule in rulebook.awards}
        tally = ties.apply_chairs_tie_choice(case.tally, self.nomination_ids, rules, self.gone)
        broken = TieBreak(seat.account_id, seat.name, seat.post, self.reason, act.at)
        after = replace(case, tally=tally, tie_break=broken)
        return Change(after, {"post": seat.post, **tally.facts()})

    def check_before_accepting(self, case: Sitting, at: datetime) -> None:
        paper_count.check_no_count_pending(case.paper_counts)


class HoldSecondBallot(OnSitting):
    """The chair opens a second ballot on the tied nominations, if the rule pack allows one.

    Those present vote again. Absent members are asked in writing again, because their opinions on
    the whole agenda do not rank the tied nominations.
    """

    closes_at: datetime
    gone: Annotated[tuple[str, ...], LookedUp] = ()
    """Nominations withdrawn since the count."""
    holds_again: Annotated[bool, LookedUp] = True
    """Whether a void second ballot is held again. False in older workflow histories."""
    endpoint = Endpoint("/second-ballot", "Hold a second ballot at a sitting")
    example = {"closes_at": "2023-12-20T17:00:00+07:00"}
    refusals = "paper_count_pending not_in_the_chair no_second_ballot deadline_in_past"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        seat = require_chair_seat(case, act.actor)
        rules = {rule.id: build_council_ballot_rule(case, rule) for rule in rulebook.awards}
        second = ties.build_next_second_ballot(case.tally, case.agenda, rules, case.second, self.gone)
        check_deadline_in_future(self.closes_at, act.at)
        second = replace(second, holds_again=self.holds_again)
        after = replace(
            case,
            ballot_id=f"{case.id}.again{second.number}",
            closes_at=self.closes_at,
            second=second,
            opinions=(),
            first_opinions=(*case.first_opinions, *case.opinions),
        )
        facts = {"post": seat.post, "ballot": after.ballot_id, **second.facts(self.closes_at)}
        return Change(after, facts)

    def check_before_accepting(self, case: Sitting, at: datetime) -> None:
        paper_count.check_no_count_pending(case.paper_counts)


# --- a vote that was held on paper ----------------------------------------------------------------


class EnterPaperCount(OnSitting):
    """The office enters, from its minutes, the count of a vote that the council held on paper.

    It stands for the ballot that is due: on the agenda, or a second one. It counts once another account has confirmed
    it; until then, entering it again corrects it. It never replaces a vote that is open here.
    """

    held_at: datetime
    """When the vote was held, which may be before the sitting was created here."""
    ballot_papers: int
    """The number of valid ballot papers."""
    votes: tuple[PaperVotes, ...]
    """The votes on every candidate."""
    present: tuple[str, ...]
    """The accounts of the members and stand-ins who attended."""
    written_opinions: int = 0
    """How many absent members answered in writing."""
    minutes: File = None
    """The scan of the signed minutes. A correction may leave it out."""
    gone: Annotated[tuple[str, ...], LookedUp] = ()
    """Nominations withdrawn since the first count."""
    places_left: Annotated[Mapping[str, int] | None, LookedUp] = None
    """See ``Sitting.places_left``."""
    earliest: Annotated[datetime | None, LookedUp] = None
    """The latest event that must precede the vote on an item of the agenda."""
    earliest_cause: Annotated[str, LookedUp] = ""
    """See ``EarliestDay.cause``."""
    endpoint = Endpoint("/paper-counts", "Enter a council's vote that was held on paper")
    example = {"held_at": "2024-01-15T09:00:00+07:00", "ballot_papers": 2, "present": ["uy-vien-01", "uy-vien-02"],
               "votes": [{"nomination_id": EXAMPLE_ID, "yes": 2}],
               "minutes": example_file("ballot_minutes", "bien-ban-kiem-phieu.pdf")}  # fmt: skip
    refusals = f"not_a_seat member_came quorum_lost {paper_count.ENTRY_REFUSALS}"
    prefers_own_role = True

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        if case.stage is SittingStage.TIED:
            paper_count.check_time_of_vote(self.held_at, case.meets_at, act.at)
        else:
            paper_count.check_time_of_vote(self.held_at, self.earliest, act.at, self.earliest_cause)
        count = PaperCount(
            f"{case.id}.paper{case.revision}",
            self.held_at,
            self.ballot_papers,
            self.votes,
            paper_count.choose_minutes_scan(case.paper_counts, self.minutes),
            act.actor.account_id,
            act.actor.name,
            act.at,
            self.require_permission(case, act.at).capacity.role,
            self.present,
            self.written_opinions,
        ).with_author(self.name_author(case, act.at), act.actor, self.get_role_scopes(case))
        case = paper_vote.with_places_left(case, self.places_left)
        voting = paper_vote.with_paper_meeting(paper_vote.with_paper_ballot(case, rulebook, act.at, self.gone), count)
        ballot = paper_vote.build_paper_ballot(voting, count, rulebook)
        paper_count.check_only_candidates_listed(ballot, count)
        paper_vote.check_council_paper_count(voting, count, rulebook)
        after = replace(case, paper_counts=(*paper_count.list_confirmed_counts(case.paper_counts), count))
        return Change(after, count.facts() | paper_count.tally_paper_count(ballot, count).facts())


class ConfirmPaperCount(OnSitting):
    """A second person confirms that the pending count matches the minutes. It is checked again, and then counts."""

    ballot_id: str
    """The `ballot_id` of the pending entry in `paper_counts`."""
    gone: Annotated[tuple[str, ...], LookedUp] = ()
    """Nominations withdrawn since the first count."""
    places_left: Annotated[Mapping[str, int] | None, LookedUp] = None
    """See ``Sitting.places_left``."""
    earliest: Annotated[datetime | None, LookedUp] = None
    """See ``EnterPaperCount.earliest``. The agenda may have changed since the entry."""
    earliest_cause: Annotated[str, LookedUp] = ""
    endpoint = Endpoint("/paper-counts/{ballot_id}/confirmation", "Confirm a sitting's count from paper")
    refusals = f"own_paper_count not_a_seat quorum_lost {paper_count.ENTRY_REFUSALS}"
    prefers_own_role = True

    def check_before_accepting(self, case: Sitting, at: datetime) -> None:
        pending = paper_count.get_pending_count(case.paper_counts, self.ballot_id)
        paper_count.check_second_person(pending, self.name_author(case, at))

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        count = paper_count.confirm_count(paper_count.get_pending_count(case.paper_counts, self.ballot_id), act)
        if self.earliest and case.stage is not SittingStage.TIED:
            paper_count.check_time_of_vote(count.held_at, self.earliest, act.at, self.earliest_cause)
        case = paper_vote.with_places_left(case, self.places_left)
        voting = paper_vote.with_paper_meeting(paper_vote.with_paper_ballot(case, rulebook, act.at, self.gone), count)
        paper_vote.check_council_paper_count(voting, count, rulebook)
        counts = (*paper_count.list_confirmed_counts(case.paper_counts), count)
        return Change(replace(voting, paper_counts=counts), count.facts() | {"present": str(len(voting.roll))})


class RefusePaperCount(OnSitting):
    """Whoever may enter a count from paper discards the pending one, and says why."""

    ballot_id: str
    """The `ballot_id` of the pending entry in `paper_counts`."""
    reason: Reason
    endpoint = Endpoint("/paper-counts/{ballot_id}/refusal", "Refuse a sitting's count from paper")
    example = {"reason": "Số phiếu không khớp biên bản."}

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        pending = paper_count.get_pending_count(case.paper_counts, self.ballot_id)
        return Change(replace(case, paper_counts=paper_count.list_confirmed_counts(case.paper_counts)), pending.facts())


# --- changes to the sitting -----------------------------------------------------------------------


class RecordStandIn(OnSitting):
    """The office records a member's stand-in, appointed in writing, replacing any earlier one."""

    member_id: str
    account_id: str
    number: str
    """The number of the written appointment."""
    dated_on: date
    paper: File = None
    name: Annotated[str, LookedUp] = ""
    endpoint = Endpoint("/stand-ins", "Record a stand-in")
    example = {"member_id": "uy-vien-09", "account_id": "pho-giam-doc-so-y-te",
               "number": "12/GUQ-SYT", "dated_on": "2024-01-12",
               "paper": example_file("stand_in_appointment", "giay-cu.pdf")}  # fmt: skip
    refusals = """stand_ins_not_allowed own_substitute not_a_seat stand_in_has_seat
        stand_in_incomplete stand_in_not_appointed"""

    def check_before_accepting(self, case: Sitting, at: datetime) -> None:
        super().check_before_accepting(case, at)
        if self.account_id in self.name_author(case, at).people:
            raise errors.OwnSubstitute()

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        if rulebook.stand_ins is not StandIns.ALLOWED:
            raise errors.StandInsNotAllowed(pack=rulebook.pack_id)
        member = _get_voting_seat(case, self.member_id, name=self.member_id)
        others = tuple(one for one in case.stand_ins if one.member_id != self.member_id)
        taken = {seat.account_id for seat in case.seats} | {one.account_id for one in others}
        if self.account_id in taken:
            raise errors.StandInHasSeat(name=self.name, member=member.name)
        if not self.number.strip() or self.paper is None:
            raise errors.StandInIncomplete()
        sent = StandIn(self.member_id, self.account_id, self.name, self.number, self.dated_on, self.paper)
        facts = {
            "member": member.name,
            "stand_in": self.name,
            "number": self.number,
            "dated_on": self.dated_on.isoformat(),
        }
        return Change(replace(case, stand_ins=(*others, sent)), facts)


class RecordDiffering(OnSitting):
    """A member records a differing opinion on one item or on the whole agenda.

    It is not secret, appears in the minutes and does not affect the count. Source: 86/2025/QĐ-UBND
    of Bắc Ninh Art. 8.4 (differing opinions are reported to the Chairman).
    """

    text: Text
    nomination_id: str = ""
    endpoint = Endpoint("/differing-opinions", "Record a differing opinion", stage="voting")
    example = {"text": "Đề nghị xem lại tiêu chí về sáng kiến.", "nomination_id": ""}
    refusals = "not_a_seat text_missing item_unknown"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        who = act.actor.account_id
        names = {voter.id: voter.name for voter in case.roll}
        names |= {seat.account_id: seat.name for seat in case.voting}
        if who not in names:
            raise errors.NotASeat(names=errors.ListFact([act.actor.name]))
        if not self.text.strip():
            raise errors.TextMissing()
        if self.nomination_id:
            sitting_items.get_agenda_item(case, self.nomination_id)
        opinion = DifferingOpinion(who, names[who], self.text.strip(), act.at, self.nomination_id)
        facts = {"text": opinion.text}
        if self.nomination_id:
            facts["nomination"] = self.nomination_id
        return Change(replace(case, differing=(*case.differing, opinion)), facts)


class SetAsideItem(OnSitting):
    """The office puts off, sends back or holds one item, with a reason. The others go on.

    An open vote on the item ends without a count. For a held item, ``cause`` defaults to an
    inspection.
    """

    nomination_id: str
    way: Aside
    reason: Reason
    cause: HoldCause | None = None
    counting: Annotated[bool, LookedUp] = False
    """Whether the ballot boxes are closed and being counted."""
    endpoint = Endpoint("/items/{nomination_id}/set-aside", "Set aside an item")
    example = {"way": "put_off", "reason": "Chờ bổ sung báo cáo.", "cause": None}
    refusals = "item_unknown item_counted only_unit_withdraws"

    def check_before_accepting(self, case: Sitting, at: datetime) -> None:
        """Raise OnlyUnitWithdraws if the office tries to mark an item as withdrawn."""
        if self.way is Aside.WITHDRAWN:
            raise errors.OnlyUnitWithdraws()

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        item = sitting_items.get_agenda_item(case, self.nomination_id)
        if self.counting or item not in sitting_items.list_items_without_closed_vote(case):
            raise errors.ItemCounted(name=item.unit_name)
        held = (self.cause or HoldCause.INSPECTION) if self.way is Aside.HELD else None
        after = sitting_items.set_item_aside(case, SetAside(item, self.way, self.reason, act.at, held))
        return Change(after, {"nomination": self.nomination_id, "way": self.way.value})


class ExtendSitting(OnSitting):
    """The office extends the deadline for votes and written opinions, with a reason."""

    until: datetime
    reason: Reason
    endpoint = Endpoint("/extension", "Extend the council's voting")
    example = {"until": "2023-12-15T17:00:00+07:00", "reason": "Chờ hai đơn vị"}
    refusals = "ballot_closed deadline_in_past deadline_not_later"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        check_deadline_extension(self.until, case.closes_at, act.at)
        return Change(replace(case, closes_at=self.until), {"until": self.until.isoformat()})


class Postpone(OnSitting):
    """The office moves the sitting to another time, with a reason."""

    meets_at: datetime
    reason: Reason
    endpoint = Endpoint("/postponement", "Postpone a sitting")
    example = {"meets_at": "2024-01-18T08:00:00+07:00", "reason": "Trùng kỳ họp HĐND"}
    refusals = "deadline_in_past"

    def apply_change(self, case: Sitting, act: Act, rulebook: Rulebook) -> Change[Sitting]:
        return _postpone_sitting(case, self.meets_at, act)


class Cancel(OnSitting):
    """The office cancels the sitting. Its items await another one."""

    reason: Reason
    endpoint = Endpoint("/cancellation", "Cancel a sitting")
    example = {"reason": "Chưa đủ hồ sơ để xét."}


class TakeBackSittingAct(OnSitting):
    """The office undoes its last act on the sitting, provided nobody has acted since.

    Undoing the convening cancels the sitting. The opening of a vote can be undone only before a
    ballot paper is cast.
    """

    remark: Remark = ""
    before: Annotated[Sitting | None, LookedUp] = None
    """The sitting as it was before that act."""
    endpoint = Endpoint("/taking-back", "Undo the last step at a sitting")
    example = {"remark": "Bấm nhầm."}
    refusals = "acted_on_since ballot_closed"

    def validate_and_apply(self, case: Sitting, act: Act, rulebook: Rulebook) -> Step[Sitting]:
        permission, before = self.require_permission(case, act.at), self.before
        if case.last_act is not None and case.last_act.act == SittingAct.CONVENE:
            before = replace(case, stage=SittingStage.CANCELLED, stage_since=act.at, revision=case.revision - 1)
        elif before is not None:
            # Keep the counters, so that no item number or ballot id is used twice.
            before = replace(
                before,
                times_postponed=case.times_postponed + (before.stage is not case.stage),
                items_opened=case.items_opened,
                numbered=case.numbered,
                returned=case.returned,
                # An earlier release may have stored ``before`` without these.
                asks_absent_only=case.asks_absent_only,
                item_votes=tuple(
                    sitting_items.find_item_vote(case, one.nomination_id) or one for one in before.item_votes
                ),
            )
        return undo_last_act(case, before, permission, act)


REQUESTS = find_requests(globals(), OnSitting)
"""All acts that a user can perform on a sitting, in display order."""
