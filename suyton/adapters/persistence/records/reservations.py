"""Reads which cases have reserved an achievement, year, award or initiative, and for which period."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from datetime import date

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.records.record_links import split_for_queries
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.adapters.persistence.tables.records import ClaimedAchievementRow
from suyton.domain.record.periods import AchievementPeriod
from suyton.domain.record.record import InitiativeUse

ClaimKey = tuple[str, str]
"""The kind and key of a `Reservation`."""

_SELECT_PERIODS = select(
    NominationRow.id,
    NominationRow.kind,
    NominationRow.year,
    NominationRow.state["achieved_from"].as_string(),
    NominationRow.state["achieved_to"].as_string(),
).where(NominationRow.id.in_(bindparam("ids", expanding=True)))


def format_shared_claim_name(what: str, key: str) -> str:
    """Build the ``what`` column value for a claim on ``key`` that several cases may hold at once."""
    return f"{what} {key}"


def read_claim_holders(session: Session, claims: Iterable[ClaimKey]) -> Mapping[ClaimKey, list[str]]:
    """Map each claim to the ids of the cases that hold it."""
    table = ClaimedAchievementRow
    claims_by_name = {format_shared_claim_name(*claim): claim for claim in claims}
    holders: defaultdict[ClaimKey, list[str]] = defaultdict(list)
    for names in split_for_queries(claims_by_name):
        kinds, keys = zip(*(claims_by_name[name] for name in names), strict=True)
        # An exclusive claim is stored by kind and key. A shared claim has both in `what`, joined into one name.
        query = select(table.what, table.key, table.nomination_id).where(
            (table.what.in_(set(kinds)) & table.key.in_(keys)) | table.what.in_(names)
        )
        for kind_or_name, key, holder_id in session.execute(query.order_by(table.nomination_id)):
            claim = claims_by_name.get(kind_or_name, (kind_or_name, key))
            if holder_id not in holders[claim]:
                holders[claim].append(holder_id)
    return holders


def read_initiative_uses(session: Session, initiative_ids: Iterable[str]) -> dict[str, list[InitiativeUse]]:
    holders = read_claim_holders(session, (("initiative", initiative_id) for initiative_id in initiative_ids))
    award_ids: dict[str, str] = {}
    for batch in split_for_queries({case_id for case_ids in holders.values() for case_id in case_ids}):
        award_ids |= session.execute(
            select(NominationRow.id, NominationRow.award_id).where(NominationRow.id.in_(batch))
        ).all()
    return {
        initiative_id: [InitiativeUse(initiative_id, case_id, award_ids[case_id]) for case_id in case_ids]
        for (_, initiative_id), case_ids in holders.items()
    }


def read_achievement_periods(session: Session, nomination_ids: Collection[str]) -> dict[str, AchievementPeriod]:
    periods = {}
    for ids in split_for_queries(nomination_ids):
        for case_id, kind, year, *stated_days in session.execute(_SELECT_PERIODS, {"ids": ids}):
            periods[case_id] = AchievementPeriod(
                kind, year, *(date.fromisoformat(day) if day else None for day in stated_days)
            )
    return periods
