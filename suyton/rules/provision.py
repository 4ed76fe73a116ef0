"""A provision: one thing that a rule pack says, where it stands, and whether that was checked."""

from collections.abc import Mapping
from dataclasses import dataclass

from suyton.data_file import Section
from suyton.domain.rules.edition import Origin
from suyton.domain.rules.terms import Citation, Limit
from suyton.rules.quotation import quote_source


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
    """``citation`` and ``confirmed`` of a table; both must be there.

    Raises:
        DataFileFault: one is missing, or it is called confirmed without a phrase of that clause.
    """
    citation = Citation(section.text("citation"), section.flag("confirmed"))
    phrase = section.text("phrase", "")
    if citation.confirmed and not (phrase and phrase in quote_source(citation.source)):
        problem = f"is not found in {citation.source}, as far as its text lies in rules/instruments"
        section.fault("phrase", problem, "words that stand there, or confirmed = false")
    return citation


def read_provision(section: Section, value: object) -> Provision:
    """The provision that a table gives, once its value was read; unknown keys are refused."""
    citation = read_citation(section)
    phrase, note = section.text("phrase", ""), section.text("note", "")
    section.finish()
    return Provision(value, citation, phrase, note, section.file)


def refuse_unknown(section: Section, known: tuple[str, ...]) -> None:
    """Raises DataFileFault for the first key of a table that is none of these."""
    for name in section.names():
        if name not in known:
            section.fault(name, "is not known here", ", ".join(known))
