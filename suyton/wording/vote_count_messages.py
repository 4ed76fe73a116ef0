"""Messages about a published vote count, shared by the command line and the pages."""

from suyton.domain.ballot.ballot import Ballot, TallyLine
from suyton.domain.ballot.published_count import CountFinding, RecountedLine
from suyton.wording.locale_formats import Language
from suyton.wording.wording import Wording


def format_count_check_result(wording: Wording, language: Language, finding: CountFinding) -> str:
    outcome = "holds" if finding.holds else "fails"
    return wording.format_message(language, f"count.{outcome}.{finding.code}", **finding.facts)


def format_vote_arithmetic(wording: Wording, language: Language, ballot: Ballot, candidate_tally: TallyLine) -> str:
    params: dict[str, object] = {
        "uncast": ballot.electorate
        - candidate_tally.yes
        - candidate_tally.no
        - candidate_tally.abstain
        - candidate_tally.recused,
        "electorate": ballot.electorate,
        "threshold": ballot.rule(candidate_tally.award_id).threshold,
    }
    if not candidate_tally.recused:
        return wording.format_message(
            language, "count.arithmetic", **_get_vote_totals_and_result(candidate_tally), **params
        )

    (candidate,) = (candidate for candidate in ballot.slate if candidate.nomination_id == candidate_tally.nomination_id)
    params |= {"recused": candidate_tally.recused, "base": ballot.base(candidate)}
    return wording.format_message(
        language, "count.arithmetic_recused", **_get_vote_totals_and_result(candidate_tally), **params
    )


def format_candidate_recount(wording: Wording, language: Language, ballot: Ballot, recount: RecountedLine) -> str:
    """Format a candidate's count, with the published and recounted totals side by side if they differ."""
    candidate_params = {"name": recount.counted.unit_name, "award": recount.counted.award_id}
    if recount.holds:
        arithmetic = format_vote_arithmetic(wording, language, ballot, recount.counted)
        return wording.format_message(language, "count.line", **candidate_params, arithmetic=arithmetic)

    totals = {
        source: wording.format_message(language, "count.figures", **_get_vote_totals_and_result(tally_line))
        for source, tally_line in (("published", recount.published), ("counted", recount.counted))
    }
    return wording.format_message(language, "count.line_differs", **candidate_params, **totals)


def _get_vote_totals_and_result(line: TallyLine) -> dict[str, object]:
    return {"yes": line.yes, "no": line.no, "abstain": line.abstain, "needed": line.needed, "result": line.result}
