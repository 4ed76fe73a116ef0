"""The votes, approvers and decision of nominations, for their summaries and the list of approvals."""

from collections.abc import Iterable, Sequence

from api.schemas.nomination_summary import Approvals, DecisionChange, DecisionSummary, VoteSummary
from api.web.container import Container
from api.web.route_classes import API_PREFIX
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.decision.issuing.paper import PaperStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.nomination.summary import CaseSummary, VoteResult, get_reason_of_setback
from suyton.domain.rules.award_rules import Station
from suyton.services.queries.case_summaries import load_case_summaries
from suyton.services.texts import case_summary_text
from suyton.wording import Language, Wording


def build_approvals(
    container: Container, visibility: Visibility, language: Language, cases: Sequence[Nomination]
) -> list[Approvals]:
    """Build a row for each of these redacted nominations."""
    wording = container.wording
    summaries = load_case_summaries(
        container.case_queries, container.rulebooks, visibility, cases, with_citations=False
    )

    rows = []
    for case, summary in zip(cases, summaries.values(), strict=True):
        bloc_vote, council_vote = build_vote_summaries(wording, language, summary.votes)
        row = Approvals(
            id=case.id,
            nominee=summary.nominee_name,
            unit_id=case.unit_id,
            nominated_by=case.unit_name,
            award_id=case.award_id,
            award_name=wording.get_label(language, "award", summary.award_id),
            year=case.year,
            achievement=case.deed.achievement,
            stage=case.stage,
            status=case_summary_text.format_status(wording, language, case, summary, is_own=False, is_off_ballot=False),
            is_closed=case.is_closed,
            reason=get_reason_of_setback(case),
            bloc_vote=bloc_vote,
            appraisal=summary.appraisal,
            refusal=summary.refusal,
            council_vote=council_vote,
            reviews=summary.reviews,
            decision=build_decision_summary(wording, language, case, summary),
        )
        rows.append(row)
    return rows


def build_decision_summary(
    wording: Wording, language: Language, case: Nomination, summary: CaseSummary
) -> DecisionSummary | None:
    grant = summary.grant
    if grant is None:
        return None
    decision_id = case.decision_id if grant.signer_name else None
    pdf_href = f"{API_PREFIX}/decisions/{decision_id}/papers/{PaperStage.ISSUED}"
    return DecisionSummary(
        is_issued=grant.is_issued,
        number=grant.number or None,
        date=grant.decided_on,
        signer=grant.signer_name or None,
        signer_id=grant.signer_id,
        signed_at=grant.signed_at,
        is_signed_for_chairman=grant.is_signed_for_chairman,
        prize_vnd=grant.prize_vnd,
        later_changes=tuple(
            DecisionChange(
                kind=change.kind,
                number=change.number,
                date=change.decided_on,
                signer=change.signer_name,
                to_recover_vnd=change.recovered_vnd,
            )
            for change in grant.later_decisions
        ),
        id=decision_id,
        pdf_href=pdf_href if decision_id and grant.is_issued else None,
        citation=summary.citation,
        text=" · ".join(map(": ".join, case_summary_text.list_grant_lines(wording, language, grant))),
    )


def build_vote_summaries(
    wording: Wording, language: Language, votes: Iterable[VoteResult]
) -> tuple[VoteSummary | None, VoteSummary | None]:
    """Return the bloc's vote and the council's."""
    bloc_vote = None
    council_vote = None
    for vote in votes:
        vote_summary = VoteSummary(
            result=vote.result,
            yes=vote.yes,
            out_of=vote.base_voter_count,
            no=vote.no,
            abstained=vote.abstain,
            recused=vote.recused,
            did_not_vote=vote.not_cast,
            counted_at=vote.counted_at,
            is_superseded=vote.is_superseded,
            text=case_summary_text.format_vote(wording, language, vote),
        )
        if vote.body is Station.BLOC:
            bloc_vote = vote_summary
        else:
            council_vote = vote_summary
    return bloc_vote, council_vote
