"""Display titles of the cases that audit log entries refer to."""

from collections.abc import Iterable
from functools import cached_property

from api.pages.base.formatting import Words
from api.pages.base.forms import parse_year
from api.services.visibility import may_read
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.domain.decision.decision import DecisionKind

_DECISIONS = {
    (False, True): "page.history.decision",
    (False, False): "page.history.draft",
    (True, True): "page.history.letter",
    (True, False): "page.history.letter_draft",
}
"""The wording key of a decision's title, by (is a submission letter, has a number)."""

_CASES = frozenset({"ballot", "decision", "round", "sitting"})


def find_case_in_fact(fact: str, value: str) -> str:
    """Return the chain of the case that an audit entry's fact refers to, or an empty string."""
    if fact == "source" and ":" in value:
        return value
    return f"{fact}:{value}" if fact in _CASES else ""


class CaseTitles:
    """Looks up the titles of many cases with one database query per case type."""

    def __init__(self, words: Words, visibility: Visibility, chains: Iterable[str]) -> None:
        self._words = words
        self._visibility = visibility
        every = set(chains)
        self._found = words.container.records.called({*every, *map(_ballot_owner_chain, every)}, visibility)

    def name(self, chain: str) -> str:
        """Return the title of a case, or the name of its type if nothing more is known."""
        noun, _, subject = chain.partition(":")
        say, names = self._words.say, self._words.names
        facts = self._found[chain].facts if chain in self._found else {}
        match noun:
            case "nomination" if facts:
                return say("page.history.nomination", name=self._found[chain].title, **facts)
            case "decision" if facts:
                key = _DECISIONS[facts["kind"] == DecisionKind.FORWARD, bool(facts["number"])]
                return say(key, title=self._found[chain].title, **facts)
            case "sitting" if facts:
                return say("page.history.sitting", day=self._words.day_of(facts["meets_at"]))
            case "round":
                year, _, bloc_id = subject.partition(".")
                return say("page.history.round", year=year, bloc=names.bloc(bloc_id))
            case "ballot":
                return say("page.history.ballot", owner=self.name(_ballot_owner_chain(chain)))
            case "subject" if subject in names.units:
                return say("page.history.record", name=names.unit(subject))
            case "unit":
                return names.unit(subject)
            case "account" if self._visibility.is_central:
                return names.people.get(subject, subject)
            case "bloc":
                return names.bloc(subject)
        titles = self._titles if noun in {"movement", "exemplar"} else {}
        return titles.get(chain) or self._words.term("noun", noun)

    @cached_property
    def _titles(self) -> dict[str, str]:
        """The titles of all movements and visible exemplars, of which a province has few."""
        database = self._words.container.database
        return {one.chain: one.name for one in database.movements.every()} | {
            one.chain: one.title
            for one in database.exemplars.every()
            if one.title and (one.is_public or may_read(self._visibility, one.unit_id))
        }


def _ballot_owner_chain(chain: str) -> str:
    """Return the chain of a ballot's round or sitting; return any other chain unchanged."""
    noun, _, subject = chain.partition(":")
    if noun != "ballot":
        return chain
    owner = subject.rpartition(".")[0]
    return f"round:{owner}" if parse_year(owner.partition(".")[0]) else f"sitting:{owner}"
