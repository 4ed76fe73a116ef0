"""Formats findings, refusals and the authors of audit entries in the reader's language."""

import json
import re
from collections.abc import Mapping

from suyton.domain.audit import Cause, RecordedSignature, SealedEntry, SignatureStatus
from suyton.domain.record.eligibility import parse_needed_fact_code
from suyton.wording import Language, Wording
from suyton.wording.provisions import format_provision_value

_VOCABULARY_BY_FIELD = {"scope": "initiative_scope", "level": "discipline_level", "cause": "hold_cause"}


def format_refusal_facts(wording: Wording, language: Language, facts: Mapping[str, str]) -> dict[str, str]:
    """Translate the structured values in a refusal for its message. Of several findings, keep only the first."""
    formatted_facts = dict(facts)
    if vocabulary := _VOCABULARY_BY_FIELD.get(facts.get("field", "")):
        codes = facts["allowed"].split(", ")
        formatted_facts["allowed"] = ", ".join(wording.get_label(language, vocabulary, code) for code in codes)
    if "issuer" in facts and "cause" not in facts:
        # Older stored facts of `certificate_untrusted` name no cause.
        formatted_facts |= {"cause": "unspecified", "authority": facts["issuer"]}
    if "findings" in facts:
        formatted_facts["findings"] = "".join(format_findings(wording, language, facts["findings"])[:1])
    if "cells" in facts:
        formatted_facts["cells"] = "; ".join(format_cell_errors(wording, language, facts["cells"]))
    if "changes" in facts:
        formatted_facts["changes"] = _format_changes_since_print(
            wording, language, facts["changes"], int(facts["count"])
        )
    if "provision" in facts:
        provision = json.loads(facts["provision"])
        formatted_facts["provision"] = format_provision_value(wording, language, provision["code"], provision["facts"])
    return formatted_facts


def _format_changes_since_print(wording: Wording, language: Language, changes_json: str, change_count: int) -> str:
    change_texts = [
        wording.format_message(language, f"draft_change.{change['what']}", **change)
        for change in json.loads(changes_json)
    ]
    if change_count > len(change_texts):
        change_texts.append(
            wording.format_message(language, "draft_change.more", count=change_count - len(change_texts))
        )
    return "; ".join(change_texts)


def format_cell_errors(wording: Wording, language: Language, errors_json: str) -> list[str]:
    lines = []
    for error in json.loads(errors_json):
        message = wording.format_message(language, error["sentence"], **error["facts"])
        lines.append(": ".join(filter(None, (error["place"], message))))
    return lines


def format_findings(wording: Wording, language: Language, findings_json: str) -> list[str]:
    return [
        format_finding(wording, language, finding["code"], finding["facts"]) for finding in json.loads(findings_json)
    ]


def format_finding(wording: Wording, language: Language, code: str, params: Mapping[str, str]) -> str:
    return wording.format_message(language, f"finding.{code}", **params)


def format_what_would_change_finding(wording: Wording, language: Language, needed_fact_code: str) -> str:
    fact_kind, params = parse_needed_fact_code(needed_fact_code)
    key = f"change.{fact_kind}"
    return wording.format_message(language, key, **params) if wording.has_message(language, key) else needed_fact_code


def format_lacking_fact(wording: Wording, language: Language, needed_fact_code: str) -> str:
    """Format a fact that a nominee still lacks for a suggested award. An attestation gets its own wording."""
    fact_kind, params = parse_needed_fact_code(needed_fact_code)
    if fact_kind == "attestation":
        return wording.format_message(language, "lacking.attestation", **params)
    return format_what_would_change_finding(wording, language, needed_fact_code)


def format_entry_actor(wording: Wording, language: Language, audit_entry: SealedEntry, *details: str) -> str:
    """Format who is responsible for an audit entry, or "" if that is simply its actor."""
    signature = audit_entry.signature
    cause = audit_entry.caused_by
    if signature and signature.entered_by:
        text = format_signer_and_entered_by(wording, language, signature, cause.number if cause else "", *details)
        if signature.is_from_later_correction:
            return wording.format_message(language, "signature.from_later_correction", signature=text)
        return text
    return format_entry_cause(wording, language, cause, *details) if cause else ""


def format_signer_and_entered_by(
    wording: Wording, language: Language, signature: RecordedSignature, decision_number: str, *details: str
) -> str:
    """Format who signed and who entered the signature; ``details`` follow the name of the person who entered it."""
    entered_by = ", ".join((signature.entered_by, *details))
    if signature.status is not SignatureStatus.CURRENT:
        key = f"signature.{signature.status}"
        return wording.format_message(language, key, name=signature.name, entered_by=entered_by)

    key = "cause.signed_for" if signature.capacity == "for_the_chairman" else "cause.signed"
    signer_text = ", ".join(filter(None, (wording.format_message(language, key, name=signature.name), decision_number)))
    return wording.format_message(language, "signature.current", signed=signer_text, entered_by=entered_by)


def format_entry_cause(wording: Wording, language: Language, cause: Cause, *details: str) -> str:
    """Format who caused an automatic audit entry, with the votes and the decision number if any.

    ``details`` follow the person's name, unless the cause has a message of its own in the wording. ``cause.of`` is
    the
    number of voters.
    """
    has_vote_count = cause.of is not None
    votes_text = wording.format_message(language, "cause.votes", **vars(cause)) if has_vote_count else ""

    event = "signed_for" if cause.capacity == "for_the_chairman" else cause.tag.rpartition(":")[2]
    key = f"cause.{event}"
    if cause.name and wording.has_message(language, key):
        author_parts = [wording.format_message(language, key, name=cause.name)]
    else:
        author_parts = [cause.name, *details]
    author_text = ", ".join(filter(None, (*author_parts, cause.number)))
    return ". ".join(filter(None, (votes_text, author_text)))


_PHRASES = {
    "does not lead the bloc": "used.not_leading",
    "leads the bloc": "used.leading",
    "used before": "used.spent",
    "not so": "used.denied",
    "so": "used.affirmed",
    "since": "used.since",
    "imported": "used.imported",
    "years": "used.years",
    "scores": "used.scores",
    "movement": "used.movement",
}
"""Wording keys of the rules engine's fixed phrases, longer phrases first."""

_FACT_VOCABULARIES = (
    "fact_kind",
    "rating_level",
    "commendation_kind",
    "initiative_scope",
    "discipline_level",
    "hold_cause",
    "attestation",
    "counted_share",
    "award",
)
"""Vocabularies for the codes in a fact. Only its first word can be a ``fact_kind``."""

_WORD = re.compile(rf"(?<![\w-])(?:{'|'.join(_PHRASES)}|[a-z_][a-z0-9_]*)(?![\w-])")


def translate_fact_used_by_rule(wording: Wording, language: Language, fact_text: str) -> str:
    """Translate a fact that a rule used, such as ``rating 2023: excellent``."""

    def translate_match(match: re.Match[str]) -> str:
        word = match[0]
        if word in _PHRASES:
            return wording.format_message(language, _PHRASES[word])
        # The first vocabulary has the kinds of fact, and only the first word can be a kind.
        vocabularies = _FACT_VOCABULARIES if match.start() == 0 else _FACT_VOCABULARIES[1:]
        labels = (wording.get_label(language, vocabulary, word) for vocabulary in vocabularies)
        return next((label for label in labels if label != word), word)

    return _WORD.sub(translate_match, fact_text)
