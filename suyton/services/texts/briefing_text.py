"""Words the unusual facts of a signer's briefing, for the pages and the API."""

from functools import partial

from suyton.domain.consistency.repair_instructions import REMEDY_CODES
from suyton.domain.decision.signer_briefing import IrregularityKind, UnusualFact
from suyton.domain.text.points_parsing import format_stored_scores
from suyton.services.texts.case_summary_text import format_unclear_conditions
from suyton.services.texts.finding_text import format_finding
from suyton.wording import Language, Wording
from suyton.wording.locale_formats import format_local_number


def format_unusual_fact(wording: Wording, language: Language, fact: UnusualFact) -> str:
    """Say what is unusual, with its details, who was concerned, what they wrote, and the answer."""
    label = wording.get_label(language, "unusual", fact.kind)
    details = format_details(wording, language, fact)
    if fact.statement:
        quotation = f"“{wording.translate_stored_reason(language, fact.statement)}”"
        details = f"{details}: {quotation}" if fact.party_name else f"{details} {quotation}"
    if fact.standing_body_answer:
        answer_label = wording.format_message(language, "page.incident.answer")
        details = f"{details} {answer_label}: “{wording.translate_stored_reason(language, fact.standing_body_answer)}”"
    return f"{label}: {details.strip()}" if details else f"{label}."


def format_details(wording: Wording, language: Language, fact: UnusualFact) -> str:
    """Say what the service has found, and who was concerned.

    ``fact.by`` is normally a name. For corrected scores, it holds the scores as they were stored.
    """
    say = partial(wording.format_message, language)
    sentences = [format_finding(wording, language, finding.code, dict(finding.facts)) for finding in fact.findings]
    if violation := fact.violation:
        sentences.append(say(f"invariant.{violation.invariant}") + ".")
        sentences.append(say(f"remedy.{REMEDY_CODES[violation.repair]}", code=violation.code))
    if spelling := fact.spelling:
        sentences.append(say("page.spelling.change", old_line=spelling.old_line, new_line=spelling.new_line))
    if change := fact.name_change:
        sentences.append(say("page.spelling.other_name", nominated=change.nominated, printed=change.printed))
    if fact.unproven_pass:
        sentences.append(format_unclear_conditions(wording, language, fact.unproven_pass) + ".")

    if fact.kind is IrregularityKind.SCORES_CORRECTED:
        sentences.append(format_stored_scores(fact.party_name, partial(format_local_number, language=language)))
    elif fact.party_name:
        sentences.append(fact.party_name)
    return " ".join(sentences)
