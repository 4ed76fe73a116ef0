"""Reads how much of each allowance the cases use, and checks an act against that in the act's transaction."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any
from weakref import WeakKeyDictionary

from sqlalchemy import ColumnElement, Engine, and_, func, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.bodies import MovementRow, ProvinceRow, UnitRow
from suyton.adapters.persistence.tables.cases import NominationRow, RoundRow
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.adapters.persistence.tables.rules import RulebookRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.authority import Role
from suyton.domain.errors import AllowanceBelowUse
from suyton.domain.movement.movement import Movement
from suyton.domain.nomination import allowance_use
from suyton.domain.nomination.allowance_use import (
    DECIDED_STAGES,
    HOLDING_STAGES,
    LIVE_STAGES,
    AllowanceUse,
    Excess,
    PlaceClaim,
    Pool,
)
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import Step
from suyton.domain.record.award_names import AwardIdsByName, find_award_id, index_awards_by_name
from suyton.domain.record.fact_acts import FactStanding
from suyton.domain.record.record import FactKind
from suyton.domain.rules.allowance import Allowance, Milestone, ShareBase, select_allowances_for_unit
from suyton.domain.rules.terms import CommendationKind, SubjectKind

AllowancesByAward = Mapping[str, tuple[Allowance, ...]]

_ALLOWANCES_BY_EDITION: WeakKeyDictionary[Engine, dict[tuple[str, str], AllowancesByAward]] = WeakKeyDictionary()
"""A cache of the archived rulebooks' allowances, which never change."""
_AWARD_NAMES_BY_EDITION: WeakKeyDictionary[Engine, dict[tuple[str, str], AwardIdsByName]] = WeakKeyDictionary()

_CLAIM_COLUMNS: dict[str, Any] = {
    name: getattr(NominationRow, name) if hasattr(NominationRow, name) else NominationRow.state[name].as_string()
    for name in PlaceClaim.__dataclass_fields__
}


def _match_movement(movement_id: str) -> ColumnElement[bool]:
    return and_(NominationRow.kind == CommendationKind.MOVEMENT, _CLAIM_COLUMNS["achievement_id"] == movement_id)


class AllowanceReader:
    """Reads allowances and their use within one transaction.

    ``pending`` cases count as if they were stored, and take their places in the given order. With ``at_most``, a share
    of nominees has the largest size that it can ever have had, and awards without a case take no place, since they can
    be imported at any time.
    """

    def __init__(self, session: Session, pending: Iterable[Nomination] = (), *, at_most: bool = False) -> None:
        self._session = session
        self._pending = {one.id: PlaceClaim.from_nomination(one) for one in pending}
        self._at_most = at_most
        self._uses: dict[Pool, AllowanceUse] = {}
        self._movements: dict[str, Movement | None] = {}
        self._editions_read: set[tuple[str, str]] = set()
        self._award_ids_by_name: dict[str, str] = {}

    def list_pools(self, claim: PlaceClaim) -> list[Pool]:
        """List the pools in which a case needs a place, by its own rules and by its movement's."""
        movement = self._find_movement(claim.movement_id)
        of_movement = tuple(one for one in (movement.allowances if movement else ()) if one.award_id == claim.award_id)
        found: list[Allowance] = []
        for source in (self._read_rule_allowances(claim).get(claim.award_id, ()), of_movement):
            names_kinds = any(one.unit_kind for one in source)
            kind = self._kinds_by_unit_id.get(claim.unit_id) if names_kinds else None
            found += select_allowances_for_unit(source, claim.unit_id, kind)
        return [pool for one in found if (pool := allowance_use.find_pool(one, claim))]

    def list_uses(self, case: Nomination) -> list[AllowanceUse]:
        return [self.read_use(pool) for pool in self.list_pools(PlaceClaim.from_nomination(case))]

    def read_use(self, pool: Pool) -> AllowanceUse:
        if pool not in self._uses:
            stored = {one.id: one for one in self._read_claims(*self._match_pool(pool))}
            awards = {pool.allowance.award_id, pool.allowance.of_award}
            claims = {key: one for key, one in (stored | self._pending).items() if one.award_id in awards}
            in_scope = [*filter(pool.includes, claims.values())]
            size = pool.allowance.compute_size(self._count_base(pool, in_scope))
            outside = self._count_places_taken_outside(pool, in_scope)
            holders = {key for key, one in claims.items() if pool.is_held_by(one)}
            earlier = [key for key, one in stored.items() if key in holders and pool.is_held_by(one)]
            if outside + len(holders) > size:
                earlier = self._sort_by_time_of_taking(earlier, pool.allowance.milestone)
            later = [key for key in self._pending if key in holders]
            self._uses[pool] = AllowanceUse(pool, size, tuple(dict.fromkeys((*earlier, *later))), outside)
        return self._uses[pool]

    def list_excesses(self, *where: ColumnElement[bool], only_binding: bool = False) -> Iterator[Excess]:
        """Yield each matching case that is over one of its allowances, once for each."""
        found = [
            (claim.id, use)
            for claim in self._read_claims(NominationRow.stage.in_(LIVE_STAGES), *where)
            for pool in self.list_pools(claim)
            if pool.allowance.is_binding or not only_binding
            for use in [self.read_use(pool)]
            if claim.id in use.excess_ids
        ]
        query = select(NominationRow.state).where(NominationRow.id.in_({case_id for case_id, _ in found}))
        cases = {case.id: case for case in self._session.scalars(query)} if found else {}
        return (Excess(cases[case_id], use) for case_id, use in found)

    @cached_property
    def _kinds_by_unit_id(self) -> dict[str, Any]:
        return dict(self._session.execute(select(UnitRow.id, UnitRow.kind)).all())

    def _read_rule_allowances(self, claim: PlaceClaim) -> AllowancesByAward:
        cache = _ALLOWANCES_BY_EDITION.setdefault(self._session.get_bind().engine, {})
        names = _AWARD_NAMES_BY_EDITION.setdefault(self._session.get_bind().engine, {})
        key = claim.pack_id, claim.pack_sha256
        if key not in cache and key not in self._editions_read:
            self._editions_read.add(key)
            if row := self._session.get(RulebookRow, key):
                names[key] = index_awards_by_name(row.content.awards)
                cache[key] = {rule.id: rule.list_allowances() for rule in row.content.awards}
        self._award_ids_by_name |= names.get(key, {})
        return cache.get(key, {})

    def _find_movement(self, movement_id: str) -> Movement | None:
        if movement_id and movement_id not in self._movements:
            self._movements[movement_id] = self._session.scalar(select(MovementRow.state).filter_by(id=movement_id))
        return self._movements.get(movement_id)

    def _read_claims(self, *where: ColumnElement[bool]) -> Iterator[PlaceClaim]:
        for row in self._session.execute(
            select(*_CLAIM_COLUMNS.values()).where(*where).order_by(NominationRow.id)
        ).all():
            claim = PlaceClaim(*row)
            yield replace(claim, returned_from=NominationStage(claim.returned_from)) if claim.returned_from else claim

    @staticmethod
    def _match_pool(pool: Pool) -> Iterator[ColumnElement[bool]]:
        yield NominationRow.award_id.in_({pool.allowance.award_id, pool.allowance.of_award})
        for name in ("year", "unit_id", "round_id", "sitting_id"):
            if value := getattr(pool, name):
                yield _CLAIM_COLUMNS[name] == value
        if pool.movement_id:
            yield _match_movement(pool.movement_id)

    def _read_outside_holders(self, pool: Pool, *award_ids: str) -> list[tuple[str, SubjectKind, CommendationKind]]:
        """List who has these awards on record in the pool's year without a case, such as by an import."""
        if not pool.counts_outside_awards:
            return []
        standings = {FactStanding.CONFIRMED, FactStanding.STRUCK} if self._at_most else {FactStanding.CONFIRMED}
        standing_body = select(ProvinceRow.standing_body_id).filter_by(id=pool.province_id).scalar_subquery()
        award = FactRow.content["award_id"].as_string()
        honours = (
            select(SubjectRow.id, SubjectRow.kind, FactRow.content)
            .join(FactRow, FactRow.subject_id == SubjectRow.id)
            .where(SubjectRow.unit_id == pool.unit_id if pool.unit_id else SubjectRow.standing_body_id == standing_body)
            .where(FactRow.year == pool.year, FactRow.kind == FactKind.HONOUR, FactRow.standing.in_(standings))
        )
        on_record = self._session.scalars(honours.with_only_columns(award, maintain_column_froms=True).distinct())
        wanted = [one for one in on_record if find_award_id(one, self._award_ids_by_name) in award_ids]
        rows = self._session.execute(honours.where(award.in_(wanted))).all() if wanted else []
        return [
            (subject_id, subject_kind, CommendationKind(honour["kind"]))
            for subject_id, subject_kind, honour in rows
            if not honour.get("cancelled")
        ]

    def _count_places_taken_outside(self, pool: Pool, claims: Collection[PlaceClaim]) -> int:
        """Count the awards without a case. Their ground is unknown, so none counts where a ground is excepted."""
        rule = pool.allowance
        if self._at_most or rule.except_ground:
            return 0
        holders = self._read_outside_holders(pool, rule.award_id)
        counted = {subject_id for subject_id, subject_kind, kind in holders if rule.counts(kind, subject_kind, "")}
        return len(counted - {one.nominee_id for one in claims if pool.is_held_by(one)})

    def _count_base(self, pool: Pool, claims: Collection[PlaceClaim]) -> int:
        movement = self._find_movement(pool.movement_id)
        match pool.allowance.share_of:
            case ShareBase.AWARD_NOMINEES:
                holders = self._read_outside_holders(pool, pool.allowance.award_id, pool.allowance.of_award)
                ids = {subject_id for subject_id, _, _ in holders}
                return allowance_use.count_award_nominees(pool.allowance, claims, ids, at_most=self._at_most)
            case ShareBase.BLOC_MEMBERS:
                return len(self._session.scalars(select(RoundRow.state).filter_by(id=pool.round_id)).one().scores)
            case ShareBase.MOVEMENT_UNITS if movement:
                return len(movement.registrations)
            case ShareBase.MOVEMENT_PEOPLE if movement:
                return sum(movement.headcounts.values())
        return 0

    def _sort_by_time_of_taking(self, ids: Sequence[str], milestone: Milestone) -> list[str]:
        """Sort cases by the audit entry with which each last took its place."""
        stages = HOLDING_STAGES[milestone]
        takings = select(EntryRow.chain, func.max(EntryRow.id)).where(
            EntryRow.chain.in_([f"nomination:{one}" for one in ids]),
            EntryRow.stage_from.not_in(stages),
            EntryRow.stage_to.in_(stages - {NominationStage.RETURNED}),
        )
        taken_at = dict(self._session.execute(takings.group_by(EntryRow.chain)).all())
        return sorted(ids, key=lambda one: taken_at.get(f"nomination:{one}", 0))


def check_step_within_allowances(session: Session, before: Nomination | None, step: Step[Nomination]) -> None:
    """Raise AllowanceUsedUp or AllowanceReasonNeeded for a user's act. A vote's result is never refused."""
    if step.entry.role == Role.PROCESS or step.state.stage not in LIVE_STAGES:
        return
    reader = AllowanceReader(session, [step.state])
    pools = reader.list_pools(PlaceClaim.from_nomination(step.state))
    if checked := list(allowance_use.list_pools_to_check(before, step, pools)):
        _lock_award_allowances(session, step.state.award_id)
        allowance_use.check_within_allowances(step.state, map(reader.read_use, checked))


def check_may_be_decided(session: Session, cases: Collection[Nomination]) -> None:
    """Raise as `check_within_allowances` does unless all these cases may have their award."""
    reader = AllowanceReader(session, [replace(one, stage=NominationStage.AWARDED) for one in cases])
    for case in cases:
        allowance_use.check_within_allowances(case, reader.list_uses(case))


def _lock_award_allowances(session: Session, award_id: str) -> None:
    """Keep two acts from both taking the last place. SQLite has only one writer anyway."""
    if session.get_bind().dialect.name == "postgresql":
        session.execute(select(func.pg_advisory_xact_lock(func.hashtext(f"allowance:{award_id}"))))


def list_unjustified_excesses(session: Session, *where: ColumnElement[bool]) -> Iterator[Excess]:
    """Yield the decided cases that are over a binding allowance without a reason, even by its largest size."""
    reader = AllowanceReader(session, at_most=True)
    found = reader.list_excesses(NominationRow.stage.in_(DECIDED_STAGES), *where, only_binding=True)
    return (one for one in found if one.case.allowance_reason is None and one.case.destroyed_at is None)


def save_movement_within_allowances(session: Session, movement: Movement) -> None:
    """Store a movement; raise AllowanceBelowUse if that puts a decided case over an allowance."""
    known = {one.case.id for one in list_unjustified_excesses(session, _match_movement(movement.id))}
    session.merge(MovementRow(state=movement))
    session.flush()
    for excess in list_unjustified_excesses(session, _match_movement(movement.id)):
        if excess.case.id not in known:
            raise AllowanceBelowUse(used=excess.use.used, size=excess.use.size)


class AllowanceQueries(Queries):
    def list_uses(self, cases: Sequence[Nomination], *, are_pending: bool = False) -> dict[str, list[AllowanceUse]]:
        """Map each case's id to the use of its allowances. Pending cases count as if stored, in this order."""
        with self._transactions.open_read_session() as session:
            reader = AllowanceReader(session, cases if are_pending else ())
            return {case.id: reader.list_uses(case) for case in cases}

    def check_proposal(self, step: Step[Nomination]) -> None:
        """Raise as recording the proposal would now."""
        uses = {one.pool: one for one in self.list_uses([step.state], are_pending=True)[step.state.id]}
        checked = allowance_use.list_pools_to_check(None, step, list(uses))
        allowance_use.check_within_allowances(step.state, (uses[pool] for pool in checked))

    def list_cases_over_allowance(self, year: int) -> list[Excess]:
        """List the live and awarded cases of a year that are over an allowance, with or without a reason."""
        with self._transactions.open_read_session() as session:
            return list(AllowanceReader(session).list_excesses(NominationRow.year == year))

    def count_places_for_council(self, agenda: Sequence[Nomination]) -> dict[str, int]:
        """Count, by award, the most items that a council may recommend under refusing allowances.

        An award is left out if one of its items is not limited. An allowance that only some items share is checked
        again when the decision is drafted.
        """
        tightest: dict[str, set[AllowanceUse | None]] = {}
        for case, uses in zip(agenda, self.list_uses(agenda).values(), strict=True):
            limits = (one for one in uses if one.pool.allowance.is_quota_at(Milestone.RECOMMENDATION))
            tightest.setdefault(case.award_id, set()).add(
                min(limits, key=lambda one: one.size - one.used, default=None)
            )
        return {
            award_id: sum(max(one.size - one.used, 0) for one in uses if one)
            for award_id, uses in tightest.items()
            if None not in uses
        }
