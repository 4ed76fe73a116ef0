"""The ledger's own account of who must clear each draft and who has, and of what reviewers and units may read."""

import re
from dataclasses import dataclass, field

from suyton.domain.audit import IN_PLACE_OF_FACT
from suyton.domain.invariants import Invariant
from suyton.domain.roles_and_permissions import Role
from tests.simulation.checks import Finding, Findings, Turn, compare
from tests.simulation.view import View

_RULE = Invariant.CLEARED_BEFORE_SIGNING
_DRAFTING_MOVES = {"decision.draft", "decision.correct", "decision.cancel"}
_REVIEWING_MOVES = {"decision.clear_draft", "decision.return_draft"}
_SIGNING_MOVES = {"decision.sign", "decision.hand_in_signed", "decision.issue_on_paper"}


@dataclass
class Review:
    body_ids: list[str]
    """The province's list when the draft was made."""
    author_ids: set[str]
    clearances: list[set[str]] = field(default_factory=list)
    """For each step since the last rewording: who cleared the draft, and whom they stood in for."""

    @property
    def awaited_body_ids(self) -> list[str]:
        return self.body_ids[len(self.clearances) :]

    @property
    def cleared_by_ids(self) -> set[str]:
        return set().union(*self.clearances)


class ReviewChecks:
    def __init__(self, view: View) -> None:
        self._view = view
        self._listed_body_ids: list[str] = []
        self._reviews_by_chain: dict[str, Review] = {}
        self._remarks: set[str] = set()
        self._authors_by_case_and_citation: dict[tuple[str, str], set[str]] = {}

    def check_act(self, turn: Turn) -> Findings:
        """Enter an accepted act, and check it against the acts before it."""
        step = turn.step
        chain = turn.answer.get("chain", "")
        if step.move == "province.choose_reviewing_bodies":
            self._listed_body_ids = list(step.body.get("reviewer_body_ids", ()))
        elif step.move in _DRAFTING_MOVES:
            author_ids = self._list_people(turn) | self._list_earlier_authors(chain)
            self._reviews_by_chain[chain] = Review(self._listed_body_ids, author_ids)
        elif step.move == "decision.word_merit":
            self._reviews_by_chain[chain].clearances.clear()
            self._reviews_by_chain[chain].author_ids |= self._list_people(turn)
            for recipient in self._view.states[chain].current_recipients:
                if recipient.nomination_id in (step.body.get("nomination_ids") or [recipient.nomination_id]):
                    self._authors_by_case_and_citation[recipient.nomination_id, recipient.merit] = self._list_people(
                        turn
                    )
        elif step.move in _REVIEWING_MOVES:
            yield from self._check_review(turn, self._reviews_by_chain[chain])
        elif step.move in _SIGNING_MOVES:
            yield from self._check_signature(turn, self._reviews_by_chain[chain])
        yield from self._check_open_drafts()

    def _list_people(self, turn: Turn) -> set[str]:
        """List who acted, and whom they stood in for."""
        entry = self._view.find_entry(turn.answer)
        return {turn.step.login, entry.facts.get(IN_PLACE_OF_FACT, "")} - {""}

    def _list_earlier_authors(self, chain: str) -> set[str]:
        """List who worded, in earlier drafts, the citations with which this award's draft begins."""
        draft = self._view.states[chain]
        recipients = draft.recipients if draft.kind.is_grant_or_forward else ()
        keys = [(recipient.nomination_id, recipient.merit) for recipient in recipients]
        return set().union(*(self._authors_by_case_and_citation.get(key, ()) for key in keys))

    def _check_review(self, turn: Turn, review: Review) -> Findings:
        step = turn.step
        people = self._list_people(turn)
        body_id = self._view.find_entry(turn.answer).scope_id
        yield from compare(_RULE, "a body reviews out of turn", step.chain, [body_id], review.awaited_body_ids[:1])
        if people & review.author_ids:
            yield Finding(_RULE, "an author reviews their own draft", step.chain)
        if people & review.cleared_by_ids:
            yield Finding(_RULE, "one person does two steps of a review", step.chain)

        if step.move == "decision.clear_draft":
            review.clearances.append(people)
        if remark := step.body.get("remark") or step.body.get("reason"):
            self._remarks.add(remark)

    def _check_signature(self, turn: Turn, review: Review) -> Findings:
        step = turn.step
        if review.awaited_body_ids:
            kind = f"{step.move} is accepted before the last clearance"
            yield Finding(_RULE, kind, f"{step.chain} awaits {review.awaited_body_ids}")
        if self._view.states[step.chain].signer_id in review.cleared_by_ids:
            yield Finding(_RULE, "a reviewer signs what they cleared", step.chain)

    def _check_open_drafts(self) -> Findings:
        """Check that each draft keeps its own list, and loses clearances only by rewording."""
        for draft in self._view.list_states("decision", "in_signing"):
            awaited_body_ids = [step.body_id for step in draft.review.steps if step.clearance is None]
            expected_ids = self._reviews_by_chain[draft.chain].awaited_body_ids
            yield from compare(_RULE, "a draft awaits the wrong bodies", draft.chain, awaited_body_ids, expected_ids)

    def check_read(self, turn: Turn, text: str) -> Findings:
        """Check the sheet for signing, and what somebody reads who has no central office."""
        step = turn.step
        match = re.fullmatch("/decisions/([^/]+)(/.+)?", step.path)
        chain = f"decision:{match[1]}" if match else ""
        review = self._reviews_by_chain.get(chain)
        is_read = turn.status < 300
        if review and review.awaited_body_ids and is_read and match[2] == "/drawn/printed_draft":
            yield Finding(_RULE, "the sheet for signing is printed before the last clearance", chain)

        offices = [office for office in turn.actor.appointments if office.is_live(step.at)] if turn.actor else []
        if any(office.role not in {Role.DRAFT_REVIEWER, Role.UNIT_OFFICER} for office in offices):
            return
        is_listed = any(
            office.role is Role.DRAFT_REVIEWER and office.scope_id in self._listed_body_ids for office in offices
        )
        if not is_listed and any(remark in text for remark in self._remarks):
            yield Finding(Invariant.VISIBILITY, "a reviewer's remark is read outside the central offices", step.path)
        if review and not match[2] and self._view.states[chain].stage != "issued":
            kind = "the list of reviewing bodies does not decide who reads a draft"
            yield from compare(Invariant.VISIBILITY, kind, f"{step.login} on {chain}", is_read, is_listed)
