"""Formats a case's summary in the reader's language, for pages and papers alike."""

from collections.abc import Iterator
from functools import partial

from api.services.queries.finding_text import format_what_would_change_finding
from suyton.domain.ballot.ballot import LineResult
from suyton.domain.calendar import HANOI
from suyton.domain.nomination.summary import CaseSummary, UnclearPass, VoteResult
from suyton.domain.record.eligibility import parse_needed_fact_code
from suyton.domain.record.record import FactKind
from suyton.wording import Language, Wording


def list_summary_lines(wording: Wording, language: Language, summary: CaseSummary) -> Iterator[tuple[str, str]]:
    """Yield a label and a text for each known part, except the nominee and the award, which head a summary."""
    say, label = partial(wording.format_message, language), partial(wording.get_label, language)
    if summary.merit:
        yield say("summary.merit"), summary.merit
    for vote in summary.votes:
        yield label("voted_in", vote.body), format_vote(wording, language, vote)
    if summary.unclear:
        yield say("summary.unclear"), format_unclear_conditions(wording, language, summary.unclear)
    if (grant := summary.grant) is None:
        return
    if grant.number:
        key = "summary.number_and_day" if grant.decided_on else "summary.number"
        yield say("summary.decision"), say(key, number=grant.number, day=grant.decided_on)
    if grant.signer_name:
        signed_for = say("summary.for_chairman", name=grant.signer_name)
        yield say("summary.signer"), signed_for if grant.is_signed_for_chairman else grant.signer_name
    if grant.prize_vnd is not None:
        yield say("summary.prize"), say("summary.money" if grant.prize_vnd else "summary.no_prize", vnd=grant.prize_vnd)


def format_vote(wording: Wording, language: Language, vote: VoteResult) -> str:
    """Format the votes in favour, every other count that is not zero, the day, and a result that is not a pass."""
    say = partial(wording.format_message, language)
    others = {"no": vote.no, "abstain": vote.abstain, "recused": vote.recused, "not_cast": vote.not_cast}
    counts = [say(f"summary.votes.{name}", count=count) for name, count in others.items() if count]
    parts = [", ".join((say("summary.yes", yes=vote.yes, of=vote.of), *counts))]
    if vote.counted_at:
        day = vote.counted_at.astimezone(HANOI).date()
        parts.append(say("summary.held_on_paper" if vote.is_from_paper else "summary.counted", day=day))
    if vote.result is not LineResult.CARRIED:
        parts.append(wording.get_label(language, "result", vote.result))
    return " · ".join(parts)


def format_unclear_conditions(wording: Wording, language: Language, unclear: UnclearPass) -> str:
    needed = [(code, *parse_needed_fact_code(code)) for code in unclear.needed_facts]
    # A confirmation paper is only a way to prove the conditions that stand beside it.
    names = (
        wording.format_message(language, "summary.attestation", **parts)
        if kind == FactKind.ATTESTATION
        else format_what_would_change_finding(wording, language, code)
        for code, kind, parts in needed
        if kind != "paper" or len(needed) == 1
    )
    return "; ".join(names) or wording.format_message(language, "summary.unclear_unnamed")
