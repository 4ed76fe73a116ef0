"""Explores scenarios, and collects what the checks find."""

from dataclasses import dataclass, field

from tests.explorer.checks import CHECKS
from tests.explorer.search import explore


@dataclass(frozen=True)
class Violation:
    """A broken rule, with the scenario and the moves that lead to it."""

    sentence: str
    scenario: str
    path: tuple[str, ...]

    def __str__(self):
        return f"{self.sentence}\n    {self.scenario}: {' > '.join(self.path)}"


@dataclass
class Report:
    """The violations found in the explored scenarios, and the rows of the procedures that they reached."""

    violations: dict[str, Violation] = field(default_factory=dict)
    """By sentence, the violation with the shortest path."""
    rows_reached: set[tuple[str, str]] = field(default_factory=set)

    def add(self, scenario):
        """Explore and check a scenario, and return its graph."""
        graph = explore(scenario)
        worlds = (graph.states[0].world, *(edge.after for edge in graph.edges))
        self.rows_reached |= {(record.noun, record.entry.tag) for world in worlds for record in world.records}
        for check in CHECKS:
            for sentence, place in check(graph):
                known = self.violations.get(sentence)
                if known is None or len(place.path) < len(known.path):
                    self.violations[sentence] = Violation(sentence, scenario.name, place.path)
        return graph
