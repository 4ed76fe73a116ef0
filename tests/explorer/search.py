"""The breadth-first search, and the graph of states that it returns."""

from collections import defaultdict
from dataclasses import dataclass, field
from functools import cached_property

from suyton.domain.procedure import STATE_RESTORING_ACTS
from tests.explorer.case_types import get_noun, list_open_tasks
from tests.explorer.moves import list_moves
from tests.explorer.moves.base import Move
from tests.explorer.scenario import Scenario
from tests.explorer.state_key import build_key
from tests.explorer.world import MAIN, World

MAX_STATES = 20_000


@dataclass(eq=False)
class State:
    """The first world that had a key, and the shortest path to it."""

    world: World
    path: tuple[str, ...]

    @cached_property
    def cases(self):
        """The cases to check: all but the rivals, which cannot do most acts."""
        return [case for chain, case in self.world.cases.items() if chain == MAIN or get_noun(chain) != "nomination"]

    @cached_property
    def tasks(self):
        return [task for case in self.cases for task in list_open_tasks(case)]

    @cached_property
    def awaited_acts(self):
        return {(get_noun(task.subject), task.act) for task in self.tasks}


@dataclass(eq=False)
class Edge:
    """An accepted move. ``after`` is the world that it really made, which only has the same key as ``target``."""

    source: State
    move: Move
    after: World
    target: State

    @property
    def before(self):
        return self.source.world

    @property
    def path(self):
        return (*self.source.path, self.move.name)

    @cached_property
    def recorded_acts(self):
        own = (record for record in self.after.records if record.noun != "nomination" or record.after.chain == MAIN)
        return {(record.noun, record.row.act) for record in own}


@dataclass
class Graph:
    """The states that a scenario can reach, and the moves between them."""

    scenario: Scenario
    states: list[State] = field(default_factory=list)
    """The states from which the search went on."""
    stops: list[State] = field(default_factory=list)
    """The states in which the scenario stops."""
    edges: list[Edge] = field(default_factory=list)

    @cached_property
    def _edges_by_target(self):
        edges = defaultdict(list)
        for edge in self.edges:
            edges[edge.target].append(edge)
        return edges

    def find_states_leading_to(self, goals, may_take):
        """Return the goals, and the states from which edges that satisfy ``may_take`` lead to one."""
        reached_states = set(goals)
        unvisited = list(goals)
        while unvisited:
            for edge in self._edges_by_target[unvisited.pop()]:
                if edge.source not in reached_states and may_take(edge):
                    reached_states.add(edge.source)
                    unvisited.append(edge.source)
        return reached_states


def explore(scenario):
    start = State(scenario.build_world(), scenario.opening)
    graph = Graph(scenario, [start])
    known = {build_key(start.world, scenario): start}
    for state in graph.states:  # the list grows, and so is the queue
        for move in list_moves(state.world):
            if not (_is_worth_trying(scenario, move) and (after := state.world.play(move))):
                continue
            key = build_key(after, scenario)
            if key not in known:
                known[key] = State(after, (*state.path, move.name))
                (graph.stops if scenario.stops_in(after) else graph.states).append(known[key])
            graph.edges.append(Edge(state, move, after, known[key]))
        assert len(known) < MAX_STATES, f"The scenario {scenario.name} is too large, or its key contains a counter."
    return graph


def _is_worth_trying(scenario, move):
    # An undo that follows its act at once leads to a known state. A check tries that one after every move.
    if move.act in STATE_RESTORING_ACTS:
        return move.case.last_act.act in scenario.late_undos and not move.is_by_rival
    return scenario.allows(move)
