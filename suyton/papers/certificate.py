"""The certificates of a decision, either complete or as text for preprinted stock.

Decree 98/2023/NĐ-CP Art. 104 sets the layout of a unit's certificate of merit and of the emulation
fighter's. The provincial certificate has its own article, whose text was unavailable: its size and
border are taken from Art. 104 and are unconfirmed.
"""

from dataclasses import asdict
from datetime import date

from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.name_matching import strip_namesake_suffix
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import format_official_date
from suyton.papers.award_names import build_award_fields, format_award_name, format_granting_verb
from suyton.papers.formatting import (
    Content,
    build_recipient_fields,
    build_verification_link_fields,
    list_signer_title_lines,
)
from suyton.papers.issuing_office import IssuingOffice


def build_certificate_pages(
    decision: Decision, office: IssuingOffice, rulebook: Rulebook, decided_on: date, *, verification_url: str = ""
) -> Content:
    award = rulebook.award(decision.award_id)
    return {
        "title": decision.title,
        "authority": office.authority,
        "province": office.province,
        "award": build_award_fields(award, decision.current_recipients),
        "decision": {"number": decision.number, "dated": format_official_date(decided_on)},
        "dated": office.format_place_and_date(decided_on),
        "posts": list_signer_title_lines(decision, office),
        "signer": decision.signer_name,
        "recipients": [
            {
                **build_recipient_fields(recipient),
                **_build_name_fields(recipient, office),
                "granting": format_granting_verb([recipient]),
                "award": format_award_name(award, [recipient]),
                "golden_number": f"{recipient.golden_number or position:02}",
            }
            for position, recipient in enumerate(decision.current_recipients, 1)
        ],
        "spots": {name: asdict(print_position) for name, print_position in office.overprint.items()},
        "stock": asdict(office.get_certificate_stock(decision.award_id)),
        **build_verification_link_fields(verification_url),
    }


def _build_name_fields(recipient: Recipient, office: IssuingOffice) -> dict[str, str]:
    """Build the name, without the suffix that distinguishes namesakes, and the line below it."""
    recipient_line = recipient.line
    name = (
        strip_namesake_suffix(recipient_line.name)
        if recipient.subject_kind is SubjectKind.INDIVIDUAL
        else recipient_line.name
    )
    if recipient.printed_line is None:  # an older decision's certificates stay as they were
        return {"name": name, "below_name": recipient_line.details or office.province}
    is_unit_itself = not recipient.name
    if not is_unit_itself or recipient.particulars.printed_details or recipient_line.mentions(office.place):
        return {"name": name, "below_name": recipient_line.details}

    # A unit is followed by its province, which completes a name such as “Thanh tra tỉnh”.
    province_kind = office.province.removesuffix(f" {office.place}")
    if name.endswith(f" {province_kind}"):
        return {"name": f"{name} {office.place}", "below_name": ""}
    return {"name": name, "below_name": office.province}
