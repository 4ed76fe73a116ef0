"""A provision: one value in a rule pack, with its citation and whether that is confirmed."""

from collections.abc import Mapping
from dataclasses import dataclass

from suyton.adapters.rules.quotation import quote_source
from suyton.adapters.toml_reader import Section
from suyton.domain.rules.edition import Origin
from suyton.domain.rules.terms import Citation, Limit


@dataclass(frozen=True)
class Provision:
    """One value and its source. ``phrase`` is quoted word for word from the instrument.

    ``value`` is a whole number, a text, a term of the domain (such as a Ratio, a Route or a
    Condition), a tuple of texts or of terms, or None for a quota without limit.
    """

    value: object
    citation: Citation
    phrase: str = ""
    note: str = ""
    file: str = ""
    origin: Origin = Origin.STATE

    @property
    def limit(self) -> Limit:
        return Limit(int(str(self.value)), self.citation)


Provisions = Mapping[str, Provision]
"""By path, such as ``award.provincial_emulation_flag.bloc_ballot.quota``."""


def read_citation(section: Section) -> Citation:
    """Read a table's required ``citation`` and ``confirmed`` keys.

    Raises:
        DataFileFault: a key is missing, or a confirmed citation lacks a phrase from the cited
            clause.
    """
    citation = Citation(section.text("citation"), section.flag("confirmed"))
    phrase = section.text("phrase", "")
    if citation.confirmed and not (phrase and phrase in quote_source(citation.source)):
        problem = f"is not found in {citation.source}, as far as its text lies in rules/instruments"
        section.fault("phrase", problem, "words that stand there, or confirmed = false")
    return citation


def read_provision(section: Section, value: object) -> Provision:
    """Build a provision from a table and its parsed value, rejecting unknown keys."""
    citation = read_citation(section)
    phrase, note = section.text("phrase", ""), section.text("note", "")
    section.finish()
    return Provision(value, citation, phrase, note, section.file)


def refuse_unknown(section: Section, known: tuple[str, ...]) -> None:
    """Raise DataFileFault for the first key of a table that is not in ``known``."""
    for name in section.names():
        if name not in known:
            section.fault(name, "is not known here", ", ".join(known))
