"""Adds to a round's acts what they need to know of its nominations."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.database import Database
from suyton.domain.decision.procedure import SIGNED_STAGES
from suyton.domain.nomination.procedure import GRANTED_STAGES, NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.request import Request
from suyton.domain.round import top_rank_awards
from suyton.domain.round.ballot import is_result_contested
from suyton.domain.round.requests import Adoption
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.rulebook import Rulebook
from suyton.ports import Rulebooks


def add_round_facts(database: Database, rulebooks: Rulebooks, round_: BlocRound, request: Request[Any]) -> Request[Any]:
    """Add the state of the round's nominations to an adoption of scores."""
    if not isinstance(request, Adoption):
        return request

    cases = database.cases.nominations_of_round(round_.id)
    rulebook = rulebooks.of(round_)
    return replace(
        request,
        is_contested=is_result_contested(cases),
        contenders=top_rank_awards.list_contenders(cases, rulebook),
        is_signed=are_awards_signed(database.case_queries, cases, rulebook),
    )


def are_awards_signed(queries: CaseQueries, cases: Sequence[Nomination], rulebook: Rulebook) -> bool:
    cases_in_signing = [case for case in cases if case.stage is NominationStage.IN_SIGNING]
    drafts_by_id = (
        queries.find_decisions_by_id({case.decision_id for case in cases_in_signing}) if cases_in_signing else {}
    )
    signed_case_ids = {case.id for case in cases if case.stage in GRANTED_STAGES}
    signed_case_ids |= {case.id for case in cases_in_signing if drafts_by_id[case.decision_id].stage in SIGNED_STAGES}
    return top_rank_awards.are_awards_signed(cases, signed_case_ids, rulebook)
