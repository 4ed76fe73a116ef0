"""Messages about a published vote count, shared by the command line and the pages."""

from suyton.domain.ballot.ballot import Ballot, TallyLine
from suyton.domain.ballot.published_count import CountFinding, RecountedLine
from suyton.wording.locale_formats import Language
from suyton.wording.wording import Wording


def format_count_check_result(wording: Wording, language: Language, finding: CountFinding) -> str:
    outcome = "holds" if finding.holds else "fails"
    return wording.format_message(language, f"count.{outcome}.{finding.code}", **finding.facts)


def format_vote_arithmetic(wording: Wording, language: Language, ballot: Ballot, line: TallyLine) -> str:
    facts: dict[str, object] = {
        "uncast": ballot.electorate - line.yes - line.no - line.abstain - line.recused,
        "electorate": ballot.electorate,
        "threshold": ballot.rule(line.award_id).threshold,
    }
    if not line.recused:
        return wording.format_message(language, "count.arithmetic", **_get_vote_totals_and_result(line), **facts)

    (candidate,) = (candidate for candidate in ballot.slate if candidate.nomination_id == line.nomination_id)
    facts |= {"recused": line.recused, "base": ballot.base(candidate)}
    return wording.format_message(language, "count.arithmetic_recused", **_get_vote_totals_and_result(line), **facts)


def format_candidate_recount(wording: Wording, language: Language, ballot: Ballot, line: RecountedLine) -> str:
    """Format a candidate's count, with the published and recounted totals side by side if they differ."""
    candidate_facts = {"name": line.counted.unit_name, "award": line.counted.award_id}
    if line.holds:
        arithmetic = format_vote_arithmetic(wording, language, ballot, line.counted)
        return wording.format_message(language, "count.line", **candidate_facts, arithmetic=arithmetic)

    totals = {
        source: wording.format_message(language, "count.figures", **_get_vote_totals_and_result(tally_line))
        for source, tally_line in (("published", line.published), ("counted", line.counted))
    }
    return wording.format_message(language, "count.line_differs", **candidate_facts, **totals)


def _get_vote_totals_and_result(line: TallyLine) -> dict[str, object]:
    return {"yes": line.yes, "no": line.no, "abstain": line.abstain, "needed": line.needed, "result": line.result}
