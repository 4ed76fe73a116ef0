"""Factories for the four kinds of case before their first act; ``fields`` overrides defaults."""

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination, build_nomination_id
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.round.state import BlocRound, build_round_id
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.units.organisation import BlocYear, Council

FLAG = "provincial_emulation_flag"
MERIT = "provincial_certificate_of_merit"

_PROVINCE: dict[str, Any] = {"province_id": "bac-kan", "standing_body_id": "so-noi-vu"}
_NO_PACK: dict[str, Any] = {"pack_id": "", "pack_sha256": "", "pack_reason": ""}


def pack_of(rules: Rulebook) -> dict[str, str]:
    """Return the fields by which a round or a nomination refers to its rule pack."""
    return {"pack_id": rules.pack_id, "pack_sha256": rules.pack_sha256, "pack_reason": rules.chosen_because}


def blank_round(of: BlocYear, at: datetime, /, **fields: Any) -> BlocRound:
    """Build a round with scores due in ten days; the bloc's and units' names are their ids."""
    blank = BlocRound(
        id=build_round_id(of.bloc_id, of.year),
        bloc_id=of.bloc_id,
        bloc_name=of.bloc_id,
        year=of.year,
        leader_unit_id=of.leader_unit_id,
        deputy_unit_id=of.deputy_unit_id,
        stage=RoundStage.NEW,
        stage_since=at,
        scores=tuple(ScoreLine(unit, unit) for unit in of.member_unit_ids),
        scores_due_at=at + timedelta(days=10),
        **_PROVINCE | _NO_PACK,
    )
    return replace(blank, **fields)


def blank_nomination(in_round: str, unit_id: str, award_id: str, at: datetime, /, **fields: Any) -> Nomination:
    """Build a nomination of the unit itself; the unit's name is its id."""
    year, _, bloc_id = in_round.partition(".")
    blank = Nomination(
        id=build_nomination_id(in_round, unit_id, award_id),
        round_id=in_round,
        bloc_id=bloc_id,
        year=int(year),
        unit_id=unit_id,
        unit_name=unit_id,
        award_id=award_id,
        stage=NominationStage.NEW,
        stage_since=at,
        **_PROVINCE | _NO_PACK,
    )
    return replace(blank, **fields)


def blank_sitting(sitting_id: str, council: Council, at: datetime, /, **fields: Any) -> Sitting:
    """Build a sitting of the whole council that meets at ``at``, with an empty agenda."""
    blank = Sitting(
        id=sitting_id,
        council_id=council.id,
        council_name=council.name,
        founding_decision=council.founding_decision,
        seats=council.seats,
        agenda=(),
        stage=SittingStage.NEW,
        stage_since=at,
        meets_at=at,
        pack_id="",
        **_PROVINCE,
    )
    return replace(blank, **fields)


def blank_decision(decision_id: str, award_id: str, title: str, at: datetime, /, **fields: Any) -> Decision:
    """Build a decision without recipients, for the first vice-chairman to sign."""
    blank = Decision(
        id=decision_id,
        award_id=award_id,
        title=title,
        recipients=(),
        signer_id="pho-chu-tich",
        signer_name="Lê Thị Hạnh",
        stage=DecisionStage.NEW,
        stage_since=at,
        **_PROVINCE,
    )
    return replace(blank, **fields)
