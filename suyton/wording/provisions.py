"""Formatting of the provisions of rule packs for the command line."""

from suyton.domain.rules.edition import Stated
from suyton.wording.locale_formats import Language
from suyton.wording.wording import Wording


def format_provision(wording: Wording, language: Language, provision: Stated) -> str:
    words = wording.format_message(language, f"provision.{provision.code}", **dict(provision.facts))
    papers = ", ".join(wording.get_label(language, "paper", kind) for kind in provision.papers)
    name = provision.name_vi if language == "vi" else provision.name_en
    named = f"{name} ({words})" if name else words
    return f"{named}; {wording.format_message(language, 'provision.papers', papers=papers)}" if papers else named
