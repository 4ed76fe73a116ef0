"""Formatting of the provisions of rule packs for the command line."""

from suyton.domain.rules.edition import Stated
from suyton.wording.figures import Language
from suyton.wording.wording import Wording


def format_provision(wording: Wording, language: Language, one: Stated) -> str:
    """Format a provision's value, with the name of its ground and the required papers."""
    words = wording.say(language, f"provision.{one.code}", **dict(one.facts))
    papers = ", ".join(wording.term(language, "paper", kind) for kind in one.papers)
    name = one.name_vi if language == "vi" else one.name_en
    named = f"{name} ({words})" if name else words
    return f"{named}; {wording.say(language, 'provision.papers', papers=papers)}" if papers else named
