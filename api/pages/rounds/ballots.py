"""Ballot pages: the voting paper, the turnout, the count and the voter's receipts."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.act_forms import Offer, parse_vote_choices
from api.pages.base.candidates import build_candidate_results, find_profiles
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.formatting import Options
from api.pages.base.forms import CHOICE_FIELD, AnyReceipt, Form, FormError, FormErrors
from api.services.visibility import find_visible_ballot, receipts_for
from api.web.routing import page_router
from suyton.adapters.ballot_encryption import count_file
from suyton.adapters.persistence.register_queries import BallotView, RegisterQueries
from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import (
    Ballot,
    BallotStage,
    Candidate,
    Choice,
    LineResult,
    PaperPart,
    Tally,
    TallyLine,
    Voter,
    own_lines,
    parts,
    voter_of,
)
from suyton.domain.ballot.published import (
    Revealing,
    arithmetic,
    examine,
    own_receipts,
    receipt_stands,
    revealing,
)
from suyton.domain.ballot.ties import SecondBallot, is_due
from suyton.domain.errors import NotOnRoll, PaperIncomplete, Unknown
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.rulebook import AwardRule, BallotRule
from suyton.domain.sitting.state import Aside
from suyton.wording.counts import format_count_finding, format_vote_arithmetic


def assess_vote_secrecy(
    ctx: PageContext,
    nominations: Iterable[Nomination],
    papers: int,
    body: Callable[[AwardRule], BallotRule],
) -> Revealing:
    """Work out what a count of at most `papers` papers can reveal about individual votes.

    `body` selects the voting body's ballot rule from each award.
    """
    one_of_each = {one.award_id: one for one in nominations}
    rulebooks = ctx.container.rulebooks
    rules = [body(rulebooks.of(one).award(award)) for award, one in one_of_each.items()]
    return revealing(papers, rules)


def may_break_tie(tally: Tally | None, records: RegisterQueries) -> bool:
    """Return whether the chair may be offered the form that breaks a tie.

    Not while a second ballot is due, unless a tied candidate has withdrawn since: all the others
    may then fit, which the domain decides.
    """
    if not is_due(tally):
        return True
    return any(records.nomination(line.nomination_id).is_closed for line in ties.open_ties(tally))


def list_candidate_options(ctx: PageContext, items: Iterable[Candidate | TallyLine]) -> Options:
    """List candidates as form options, labelled by unit and award."""
    return [
        (one.nomination_id, f"{one.unit_name} – {ctx.term('award', one.award_id)}") for one in items
    ]


def tie_offer(ctx: PageContext, tied: Iterable[TallyLine]) -> Offer:
    """Offer the tied candidates, so that the chair can tick who is selected."""
    options = list_candidate_options(ctx, tied)
    return Offer({"nomination_ids": options}, lead=[ctx.say("page.ballot.tie_lead")])


def offer_second_ballot(
    ctx: PageContext, tied: Iterable[TallyLine], second: SecondBallot | None
) -> Offer:
    """Build the offer for a second ballot: its candidates, and why the last one was void."""
    again = list_candidate_options(ctx, (one for one in tied if one.result is LineResult.TIE_AGAIN))
    names = "; ".join(name for _, name in again)
    why = [ctx.retold(second.void)] if second and second.void else []
    return Offer(lead=[*why, ctx.say("page.ballot.again_lead"), names], reveals=True)


router = page_router("/ballots")


@router.get("/{ballot_id}")
def show_ballot(ballot_id: str, ctx: SignedIn) -> Response:
    """Show the voting paper if the user has yet to vote, otherwise the turnout or the count."""
    view = _view(ctx, ballot_id)
    ballot, voter = view.ballot, _find_pending_voter(ctx, view)
    facts: dict[str, Any] = {
        "view": view,
        "ballot": ballot,
        "secrecy": revealing(len(ballot.roll), [line.rule for line in ballot.rules]),
        "parts": parts(ballot.slate, ballot.rules),
        "known": find_profiles(ctx.container.records, ballot.slate),
        "gone": _find_gone(ctx.container.records, ballot.owner),
    }
    if voter is not None:
        return ctx.page(
            "ballot/paper.html",
            **facts,
            voter=voter,
            own=own_lines(ballot.slate, ballot.rules, voter),
            choices=list(Choice),
            numbers=_number_candidates(ctx.container.records, ballot),
        )
    entries = ctx.container.records.chain(f"ballot:{ballot_id}")
    return ctx.page(
        "ballot/page.html",
        **facts,
        came=build_candidate_results(view.tally),
        arithmetic=arithmetic(ballot, view.tally) if view.tally else None,
        entries=entries,
        receipts=own_receipts(entries, ctx.actor, ctx.now),
    )


def _view(ctx: PageContext, ballot_id: str) -> BallotView:
    return find_visible_ballot(ctx.container.records, ctx.visibility, ballot_id)


def _number_candidates(records: RegisterQueries, ballot: Ballot) -> Mapping[str, int]:
    """Return the candidates' numbers: those of the sitting's agenda, or from 1 in a round."""
    noun, _, owner_id = ballot.owner.partition(":")
    if noun == "sitting":
        return records.sitting(owner_id).numbers
    return {one.nomination_id: number for number, one in enumerate(ballot.slate, 1)}


@dataclass(frozen=True)
class CandidateExit:
    """How and when a candidate left the ballot while it was open."""

    way: Aside
    at: datetime


def _find_gone(records: RegisterQueries, owner: str) -> dict[str, CandidateExit]:
    """Find the candidates who were withdrawn or set aside, by nomination id."""
    noun, _, owner_id = owner.partition(":")
    if noun == "round":
        withdrawn = records.round(owner_id).withdrawn
        return {
            one.candidate.nomination_id: CandidateExit(Aside.WITHDRAWN, one.at) for one in withdrawn
        }
    set_aside = records.sitting(owner_id).set_aside
    return {one.item.nomination_id: CandidateExit(one.way, one.at) for one in set_aside}


def _find_pending_voter(ctx: PageContext, view: BallotView) -> Voter | None:
    """Return the roll entry for which the user has yet to vote, if any."""
    if view.stage is not BallotStage.OPEN:
        return None
    try:
        still = replace(view.ballot, roll=view.turnout.awaited)
        return voter_of(still, ctx.actor, ctx.now)
    except NotOnRoll:
        return None


def parse_default_choice(form: Form) -> Choice | None:
    """Return the choice that the voter applies to all blank lines, if any."""
    return form.one_of("rest", Choice) if form.text("rest") else None


def list_unanswered_errors(form: Form, asked: Iterable[PaperPart]) -> FormErrors:
    """Return an error for each unanswered candidate, so that the page can link to it."""
    choices = parse_vote_choices(form)
    blank = [one for part in asked for one in part.candidates if part.is_blank(one, choices)]
    return FormErrors(
        [
            FormError("unanswered", f"{CHOICE_FIELD}{one.nomination_id}", name=one.unit_name)
            for one in blank
        ]
    )


@router.post("/{ballot_id}/papers")
@form_route(show_ballot, "/ballots/{ballot_id}")
async def cast_paper(ballot_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Cast a vote; the choices are stored only in the ballot box.

    The confirmation step runs in the browser, so the choices are sent only once.
    """
    if form.text("unread"):
        raise FormError("paper_unread")
    try:
        return await ctx.container.acts.votes.cast_vote(
            ctx.actor, form.key, ballot_id, parse_vote_choices(form), parse_default_choice(form)
        )
    except PaperIncomplete:
        ballot = (await run_in_threadpool(_view, ctx, ballot_id)).ballot
        raise list_unanswered_errors(form, parts(ballot.slate, ballot.rules)) from None


# --- the turnout ---------------------------------------------------------------------------------

REFRESH_SECONDS = 15


@router.get("/{ballot_id}/turnout")
def show_turnout(ballot_id: str, ctx: SignedIn) -> Response:
    """Show who has yet to vote; the page reloads itself while the ballot is open."""
    view = _view(ctx, ballot_id)
    return ctx.page(
        "ballot/turnout.html",
        view=view,
        ballot=view.ballot,
        seconds=REFRESH_SECONDS,
        refresh=REFRESH_SECONDS if view.stage is BallotStage.OPEN else 0,
    )


# --- the count -----------------------------------------------------------------------------------

MOST = 200
"""The most papers and hashes shown on the page; the download has all of them."""


@router.get("/{ballot_id}/count")
def show_count(ballot_id: str, ctx: SignedIn, paper: str = "") -> Response:
    """Recount and show the published result; `paper` is a receipt's hash to look up."""
    view = _view(ctx, ballot_id)
    try:
        published = ctx.container.database.box.published(ballot_id)
    except Unknown:  # counted before papers were encrypted: only totals were stored
        return ctx.page("ballot/count.html", ballot=view.ballot, published=None)
    ballot, wording, paper = published.ballot, ctx.container.wording, paper.strip()
    found = examine(published)
    return ctx.page(
        "ballot/count.html",
        ballot=ballot,
        published=published,
        parts=parts(ballot.slate, ballot.rules),
        came=build_candidate_results(published.tally),
        sum=count_file.sum_of(count_file.to_text(published)),
        findings=[
            (one.holds, format_count_finding(wording, ctx.language, one)) for one in found.findings
        ],
        wrong=found.wrong,
        arithmetic={
            line.nomination_id: format_vote_arithmetic(wording, ctx.language, ballot, line)
            for line in published.tally.lines
        },
        quotas=[line for line in ballot.rules if line.rule.quota is not None],
        asked=paper,
        stands=receipt_stands(published, paper),
        most=MOST,
    )


receipts_router = page_router()

RECEIPTS_SHOWN = 100


@receipts_router.get("/receipts")
def list_receipts(ctx: SignedIn) -> Response:
    """List the user's own voting receipts, newest first."""
    records = ctx.container.records
    found = receipts_for(records, ctx.actor, ctx.now)
    newest, older = found[:RECEIPTS_SHOWN], found[RECEIPTS_SHOWN:]
    ballots = {one.ballot_id: records.ballot(one.ballot_id) for one in newest}
    return ctx.page("ballot/receipts.html", receipts=newest, ballots=ballots, older=older)
