"""Load the rules that a sitting or a decision follows, from the rulebooks of its cases."""

from collections.abc import Iterable, Mapping, Sequence

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.decision.decision import Decision
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules import sharing
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.sharing import CaseRules
from suyton.domain.sitting.state import Sitting
from suyton.ports import Rulebooks


def list_case_rules(rulebooks: Rulebooks, cases: Iterable[Nomination]) -> list[CaseRules]:
    return [CaseRules(rulebooks.of(one), one.award_id, one.subject_kind) for one in cases]


def list_agenda_rules(queries: CaseQueries, rulebooks: Rulebooks, sitting: Sitting) -> list[CaseRules]:
    """List the rules for each award on a sitting's agenda, taken from one nomination per award."""
    return list_rules_of_agendas(queries, rulebooks, [sitting])[0]


def list_rules_of_agendas(
    queries: CaseQueries, rulebooks: Rulebooks, sittings: Iterable[Sitting]
) -> list[list[CaseRules]]:
    """List the agenda rules of each sitting, with one query."""
    agendas = [
        _list_first_id_of_each_group((one.award_id, one.nomination_id) for one in sitting.all_items)
        for sitting in sittings
    ]
    cases = queries.find_nominations_by_id([one for ids in agendas for one in ids])
    return [list_case_rules(rulebooks, (cases[one] for one in ids)) for ids in agendas]


def load_sitting_rulebook(queries: CaseQueries, rulebooks: Rulebooks, sitting: Sitting) -> Rulebook:
    """Build a sitting's rulebook from its agenda items, or from its former items if all were withdrawn."""
    rules = list_agenda_rules(queries, rulebooks, sitting)
    return sharing.build_sitting_rulebook(
        rules or list_case_rules(rulebooks, map(queries.get_nomination, sitting.numbers))
    )


def load_decision_rulebooks(
    queries: CaseQueries, rulebooks: Rulebooks, decisions: Sequence[Decision]
) -> Mapping[str, Rulebook]:
    """Map each decision's id to its rulebook, with one query. A draft whose nominations are not stored is left out."""
    ids = {one.id: _list_first_recipient_of_each_kind(one) for one in decisions}
    cases = queries.find_nominations_by_id(id_ for some in ids.values() for id_ in some)
    return {
        one.id: _build_decision_rulebook(rulebooks, one, (cases[id_] for id_ in ids[one.id]))
        for one in decisions
        if all(id_ in cases for id_ in ids[one.id])
    }


def load_decision_rulebook(queries: CaseQueries, rulebooks: Rulebooks, decision: Decision) -> Rulebook:
    cases = map(queries.get_nomination, _list_first_recipient_of_each_kind(decision))
    return _build_decision_rulebook(rulebooks, decision, cases)


def _build_decision_rulebook(rulebooks: Rulebooks, decision: Decision, cases: Iterable[Nomination]) -> Rulebook:
    rules = [CaseRules(rulebooks.of(one), decision.award_id, one.subject_kind) for one in cases]
    return sharing.build_decision_rulebook(rules)


def _list_first_recipient_of_each_kind(decision: Decision) -> list[str]:
    # A case that was struck out may have been proposed again since, under other rules.
    recipients = decision.standing or decision.recipients
    return _list_first_id_of_each_group((one.subject_kind, one.nomination_id) for one in recipients)


def _list_first_id_of_each_group(groups_and_ids: Iterable[tuple[str, str]]) -> list[str]:
    first_ids: dict[str, str] = {}
    for group, id_ in groups_and_ids:
        first_ids.setdefault(group, id_)
    return list(first_ids.values())
