"""The fields of each kind of fact, and a fact in the reader's language."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, fields
from datetime import date

from suyton.domain.record.record import (
    DISCIPLINE_LEVELS,
    HOLD_CAUSES,
    INITIATIVE_SCOPES,
    Attestation,
    Fact,
    FactKind,
    RatingLevel,
    get_fact_kind,
    get_fact_year,
)
from suyton.wording import Language, Wording
from suyton.wording.locale_formats import format_local_date


@dataclass(frozen=True)
class FactField:
    """A field of a fact's form: its input control, and the vocabulary that labels its codes."""

    name: str
    control: str = "text"
    """``text``, ``number``, ``day``, ``code``, ``award`` or ``yes``."""
    vocabulary: str = ""
    codes: tuple[str, ...] = ()
    """The allowed codes; empty for all codes of the vocabulary."""
    required: bool = True


_YEAR = FactField("year", "number")
_AWARD = FactField("award_id", "award", "award")

FACT_FORM_FIELDS: Mapping[FactKind, tuple[FactField, ...]] = {
    FactKind.RATING: (_YEAR, FactField("level", "code", "rating_level", tuple(RatingLevel))),
    FactKind.HONOUR: (
        _YEAR,
        _AWARD,
        FactField("kind", "code", "commendation_kind"),
        FactField("achievement_name", required=False),
        FactField("decision_number", required=False),
    ),
    FactKind.INITIATIVE: (
        FactField("name"),
        FactField("scope", "code", "initiative_scope", INITIATIVE_SCOPES),
        FactField("recognised_on", "day"),
        FactField("decision_number", required=False),
    ),
    FactKind.DISCIPLINE: (
        FactField("level", "code", "discipline_level", DISCIPLINE_LEVELS),
        FactField("since", "day"),
        FactField("to", "day", required=False),
        FactField("of_member", "yes", required=False),
    ),
    FactKind.HOLD: (
        FactField("cause", "code", "hold_cause", HOLD_CAUSES),
        FactField("since", "day"),
        FactField("to", "day", required=False),
    ),
    FactKind.ATTESTATION: (
        _YEAR,
        FactField("what", "code", "attestation"),
        FactField("holds", "code", "page", ("yes", "no")),
    ),
    FactKind.SHARE: (_YEAR, FactField("what", "code", "counted_share"), FactField("value")),
    FactKind.MEMBER_HONOURS: (_YEAR, _AWARD, FactField("count", "number")),
}


def describe_fact(wording: Wording, language: Language, fact: Fact) -> str:
    """Format a fact with its year."""
    if isinstance(fact, Attestation) and fact.holds:
        text = wording.get_label(language, "attestation", fact.what)
        text += f" (“{fact.achievement_name}”)" if fact.achievement_name else ""
    else:
        text = format_fact(wording, language, get_fact_kind(fact), fact)
    return f"{get_fact_year(fact)}: {text}"


def format_fact(wording: Wording, language: Language, kind: FactKind, content: Fact) -> str:
    return "; ".join(_format_fact_fields(wording, language, kind, content))


def _format_fact_fields(wording: Wording, language: Language, kind: FactKind, content: Fact) -> Iterator[str]:
    form_fields = {field.name: field for field in FACT_FORM_FIELDS[kind]}
    for field in fields(content):
        value = getattr(content, field.name)
        form_field = form_fields.get(field.name)
        # False is shown only for fields that the form asks about; elsewhere it is the default.
        is_empty = value is None or value == "" or value == () or (value is False and form_field is None)
        if is_empty or field.name in {"id", "achievement_id", "year", "evidence", "nomination_id", "imported_from"}:
            continue
        text = _format_fact_value(wording, language, form_field.vocabulary if form_field else "", value)
        yield f"{wording.get_label(language, 'fact_field', field.name)}: {text}"


def _format_fact_value(wording: Wording, language: Language, vocabulary: str, value: object) -> str:
    if isinstance(value, bool):
        return wording.format_message(language, "page.yes" if value else "page.no")
    if isinstance(value, date):
        return format_local_date(value, language)
    if isinstance(value, tuple):
        return ", ".join(str(part) for part in value)
    return wording.get_label(language, vocabulary, str(value)) if vocabulary else str(value)
