"""The wording of award names and granting verbs, which depends on the recipients."""

import re
from collections.abc import Collection

from suyton.domain.decision.state import Recipient
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import AwardCategory
from suyton.domain.rules.rulebook import AwardRule
from suyton.papers.formatting import Content

Honoured = Collection[Nomination | Recipient]

_PLACES = "xã|phường|thị trấn|đặc khu|thôn|tổ dân phố"
_PLACE_TITLE_PATTERN = re.compile(rf"((?:{_PLACES})(?:, (?:{_PLACES}))+) (.+)", re.IGNORECASE)


def format_award_name(award: AwardRule, recipients: Honoured = ()) -> str:
    """Return the award's name for these recipients.

    A state order is named with its class if all recipients get the same one. A title for several
    kinds of places keeps only the recipients' kinds: ``Xã, phường, đặc khu tiêu biểu`` becomes ``Xã
    tiêu biểu`` for a commune.
    """
    state_orders = {recipient.particulars.state_order for recipient in recipients}
    if len(state_orders) == 1 and (state_order := state_orders.pop()):
        return state_order

    title_match = _PLACE_TITLE_PATTERN.fullmatch(award.name_vi)
    if title_match is None:
        return award.name_vi

    places_text = title_match[1]
    place_kinds = places_text.lower().split(", ")
    recipient_kinds = {_find_place_kind(recipient.honoured_name, place_kinds) for recipient in recipients}
    if recipient_kinds and "" not in recipient_kinds:
        places_text = ", ".join(kind for kind in place_kinds if kind in recipient_kinds)
    return f"{places_text.capitalize()} {title_match[2]}"


def _find_place_kind(name: str, kinds: Collection[str]) -> str:
    return next((kind for kind in kinds if f" {kind} " in f" {name.lower()}"), "")


def format_full_award_name(award: AwardRule, nomination: Nomination) -> str:
    """Format the award's full name, such as ``Truy tặng “Huân chương Lao động” hạng Ba``."""
    name = format_award_name(award, [nomination])
    return f"Truy tặng {name}" if nomination.particulars.is_posthumous else name


def build_award_fields(award: AwardRule, recipients: Honoured = ()) -> Content:
    return {
        "name": format_award_name(award, recipients),
        "is_title": award.category is AwardCategory.TITLE,
        "decided_by": award.decided_by,
    }


def format_award_in_sentence(award: AwardRule, recipients: Honoured = ()) -> str:
    """Format the award for running text, such as ``Giấy khen`` or ``danh hiệu “Lao động tiên tiến”``."""
    name = format_award_name(award, recipients)
    return f"danh hiệu “{name}”" if award.category is AwardCategory.TITLE else name


def format_granting_verb(recipients: Honoured) -> str:
    """Return ``tặng``, ``truy tặng`` (posthumously), or both (Law 06/2022/QH15 Art. 12.1, 74.1)."""
    posthumous_flags = sorted({recipient.particulars.is_posthumous for recipient in recipients})
    return ", ".join("truy tặng" if is_posthumous else "tặng" for is_posthumous in posthumous_flags)


def describe_award_difference(recipient: Recipient, recipients: Honoured) -> str:
    """Name the recipient's State order or posthumous grant, where the others' differ."""
    particulars = recipient.particulars
    differences = []
    if particulars.is_posthumous and not all(peer.particulars.is_posthumous for peer in recipients):
        differences.append("truy tặng")
    state_orders = {peer.particulars.state_order for peer in recipients}
    if particulars.state_order and state_orders != {particulars.state_order}:
        differences.append(particulars.state_order)
    return " ".join(differences)
