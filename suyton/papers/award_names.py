"""The wording of award names and granting verbs, which depends on the recipients."""

import re
from collections.abc import Collection

from suyton.domain.decision.decision import Recipient
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import AwardCategory
from suyton.papers.phrases import Content

Honoured = Collection[Nomination | Recipient]

_PLACES = "xã|phường|thị trấn|đặc khu|thôn|tổ dân phố"
_PLACE_TITLE_PATTERN = re.compile(rf"((?:{_PLACES})(?:, (?:{_PLACES}))+) (.+)", re.IGNORECASE)


def format_award_name(award: AwardRule, recipients: Honoured = ()) -> str:
    """Return the award's name for these recipients.

    A state order is named with its class if all recipients get the same one. A title for several
    kinds of places keeps only the recipients' kinds: ``Xã, phường, đặc khu tiêu biểu`` becomes ``Xã
    tiêu biểu`` for a commune.
    """
    orders = {one.particulars.state_order for one in recipients}
    if len(orders) == 1 and (order := orders.pop()):
        return order
    several = _PLACE_TITLE_PATTERN.fullmatch(award.name_vi)
    if several is None:
        return award.name_vi
    kinds = several[1].lower().split(", ")
    own = {_find_place_kind(one.honoured_name, kinds) for one in recipients}
    named = ", ".join(one for one in kinds if one in own) if own and "" not in own else several[1]
    return f"{named.capitalize()} {several[2]}"


def _find_place_kind(name: str, kinds: Collection[str]) -> str:
    return next((one for one in kinds if f" {one} " in f" {name.lower()}"), "")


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
    words = {False: "tặng", True: "truy tặng"}
    return ", ".join(words[one] for one in sorted({one.particulars.is_posthumous for one in recipients}))


def describe_award_difference(recipient: Recipient, recipients: Honoured) -> str:
    """Name the recipient's State order or posthumous grant, where the others' differ."""
    particulars = recipient.particulars
    is_apart = particulars.is_posthumous and not all(each.particulars.is_posthumous for each in recipients)
    is_alike = {each.particulars.state_order for each in recipients} == {particulars.state_order}
    return " ".join(filter(None, ("truy tặng" * is_apart, "" if is_alike else particulars.state_order)))
