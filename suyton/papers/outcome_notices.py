"""Notices of a nomination's outcome for its unit. They show vote counts, never who voted how."""

from datetime import date

from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import Station
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.sitting.minutes import LineMinutes
from suyton.domain.units.organisation import Unit
from suyton.papers.award_names import build_award_fields, format_granting_verb
from suyton.papers.citations import format_occasion
from suyton.papers.formatting import (
    Content,
    build_decision_reference,
    build_recipient_fields,
    build_verification_link_fields,
)
from suyton.papers.issuing_office import IssuingOffice
from suyton.papers.letterheads import build_unit_issuing_body
from suyton.papers.year_labels import format_award_year


def build_award_notice(
    decision: Decision,
    recipient: Recipient,
    office: IssuingOffice,
    award: AwardRule,
    decided_on: date,
    *,
    verification_url: str = "",
) -> Content:
    return {
        **_build_sender_fields(office, "Thông báo kết quả khen thưởng"),
        "to": _format_addressee(recipient.unit_id, recipient.unit_name, office),
        "award": build_award_fields(award, [recipient]),
        "granting": format_granting_verb([recipient]),
        "recipient": build_recipient_fields(recipient),
        "decision": build_decision_reference(decision, decided_on),
        "fund": decision.fund,
        **build_verification_link_fields(verification_url),
    }


def build_non_award_notice(
    nomination: Nomination,
    office: IssuingOffice,
    award: AwardRule,
    outcome_text: str,
    vote_count: LineMinutes | None = None,
) -> Content:
    if nomination.review_body is Station.STANDING_COMMITTEE:
        outcome_text = outcome_text.replace("Hội đồng", "Thường trực Hội đồng")
    return {
        **_build_sender_fields(office, "Thông báo kết quả xét khen thưởng"),
        "to": _format_addressee(nomination.unit_id, nomination.unit_name, office),
        "award": build_award_fields(award, [nomination]),
        "granting": format_granting_verb([nomination]),
        "nominee": nomination.name_on_paper,
        "occasion": format_occasion(nomination),
        "year": format_award_year(nomination),
        "outcome": outcome_text,
        "reason": nomination.reason,
        "vote": _format_yes_votes_and_percent(vote_count) if vote_count else None,
    }


def _format_addressee(unit_id: str, unit_name: str, office: IssuingOffice) -> str:
    """Name the body that receives a unit's letters, which for a commune is its People's Committee."""
    return build_unit_issuing_body(Unit(unit_id, unit_name), office).name


def _build_sender_fields(office: IssuingOffice, title: str) -> Content:
    standing_body = office.standing_body
    return {
        "title": title,
        "letterhead": office.build_letterhead(
            standing_body,
            "",
            symbol="-".join(filter(None, (standing_body.symbol, standing_body.division))),
            subject=f"V/v {title[0].lower()}{title[1:]}",
        ),
        "committee": office.committee.name,
        "recipients": ["Như trên", standing_body.filing_note],
        "standing": {"name": standing_body.name, "address": standing_body.address},
        "signer": {"post": standing_body.head, "name": standing_body.head_name},
    }


def _format_yes_votes_and_percent(candidate_tally: LineMinutes) -> Content:
    whole, parts = divmod(candidate_tally.hundredths, 100)
    return {
        "yes": str(candidate_tally.yes),
        "of": str(candidate_tally.of),
        "needed": str(candidate_tally.needed),
        "share": f"{whole},{parts:02}",
    }
