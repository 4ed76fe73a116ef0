"""The certificates of a decision, either complete or as text for preprinted stock.

Decree 98/2023/NĐ-CP Art. 104 sets the layout of a unit's certificate of merit and of the emulation
fighter's. The provincial certificate has its own article, whose text was unavailable: its size and
border are taken from Art. 104 and are unconfirmed.
"""

from dataclasses import asdict
from datetime import date

from suyton.domain.calendar import format_official_date
from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.names import strip_namesake_suffix
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import SubjectKind
from suyton.papers.award_names import award_facts, award_name, award_verb
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import Content, posts, recipient_facts, verification_facts


def certificates_of(
    decision: Decision, office: IssuingOffice, rulebook: Rulebook, on: date, *, address: str = ""
) -> Content:
    """Build one certificate page per recipient of an issued decision, dated ``on``."""
    award = rulebook.award(decision.award_id)
    return {
        "title": decision.title,
        "authority": office.authority,
        "province": office.province,
        "award": award_facts(award, decision.standing),
        "decision": {"number": decision.number, "dated": format_official_date(on)},
        "dated": office.dated(on),
        "posts": posts(decision, office),
        "signer": decision.signer_name,
        "recipients": [
            {
                **recipient_facts(one),
                "name": _name_alone(one),
                "granting": award_verb([one]),
                "award": award_name(award, [one]),
                "golden_number": f"{one.golden_number or place:02}",
            }
            for place, one in enumerate(decision.standing, 1)
        ],
        "spots": {name: asdict(spot) for name, spot in office.overprint.items()},
        "stock": asdict(office.stock_of(decision.award_id)),
        **verification_facts(address),
    }


def _name_alone(one: Recipient) -> str:
    """Return the recipient's name without the mark that distinguishes namesakes."""
    is_person = one.subject_kind is SubjectKind.INDIVIDUAL
    name = strip_namesake_suffix(one.honoured_name) if is_person else one.honoured_name
    return one.particulars.name(name)
