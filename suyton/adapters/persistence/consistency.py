"""Read the whole database in pages and run the checks of ``suyton.domain.consistency`` on it.

Each page is read in a transaction of its own, with a fixed number of queries.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any, TypeVar, cast

from pydantic import ValidationError
from sqlalchemy import JSON, ColumnElement, Select, and_, or_, select, type_coerce
from sqlalchemy.orm import Session

from suyton.adapters.persistence.accounts import add_derived_appointments
from suyton.adapters.persistence.decision_changes import is_overtaken
from suyton.adapters.persistence.mapping import columns_of, fact_from, from_row
from suyton.adapters.persistence.organisation_queries import read_provinces
from suyton.adapters.persistence.subject_names import list_differing
from suyton.adapters.persistence.tables.audit_log import EntryRow, NoticeRow, TaskRow
from suyton.adapters.persistence.tables.ballots import RollRow
from suyton.adapters.persistence.tables.base import type_adapter_for
from suyton.adapters.persistence.tables.bodies import AppointmentRow, AssignmentRow
from suyton.adapters.persistence.tables.cases import (
    CaseRow,
    DecisionPrintRow,
    DecisionRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.adapters.persistence.tables.rules import RulebookRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.consistency import decisions, nominations, records, remedies, votes
from suyton.domain.consistency.decisions import GivenNumbers, LoggedAct
from suyton.domain.consistency.nominations import SentNotice
from suyton.domain.decision import assignment
from suyton.domain.decision.decision import SIGNED, Decision, DecisionKind, DecisionStage
from suyton.domain.decision.issue import decision_date
from suyton.domain.invariants import VIOLATION_ACCEPTED, Invariant, Violation
from suyton.domain.nomination.appraisal import honour_id
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, NominationStage, tags_of
from suyton.domain.person import ABSENCE, APPOINTED, chain_of
from suyton.domain.record.keeping import RecordedFact, Subject
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules.terms import BaseWage
from suyton.domain.sitting import sitting as sittings
from suyton.domain.sitting.state import Sitting, SittingStage
from suyton.domain.task import Task

T = TypeVar("T")

SETTLING = timedelta(minutes=10)
"""Signals and notices may still be on their way for this long after an act."""
PAGE = 500
"""How many nominations or subjects are read at once."""
LISTS_PAGE = 20
"""How many rounds, sittings or decisions are read at once; each may name 1,000 nominations."""

_ROWS: Mapping[type, type[CaseRow]] = {
    Nomination: NominationRow,
    BlocRound: RoundRow,
    Sitting: SittingRow,
    Decision: DecisionRow,
}


@dataclass(frozen=True)
class Snapshot:
    """One read transaction, and the chains whose last act may not have had all its effects yet."""

    session: Session
    now: datetime
    moving: frozenset[str]

    def is_settled(self, *chains: str) -> bool:
        return self.moving.isdisjoint(chains)


Check = Callable[[Snapshot, Sequence[str]], Iterable[Violation]]


class ConsistencyChecks(Queries):
    """Finds violations of the invariants that span cases."""

    def find_violations(self, settling: timedelta = SETTLING) -> Iterator[Violation]:
        """Yield each violation that nobody has accepted.

        Cases with an act within ``settling`` are not compared with others; with zero, all are.
        """
        accepted = select(EntryRow.facts).where(EntryRow.tag == VIOLATION_ACCEPTED)
        seen = {facts.get("violation") for facts in self._list(accepted)}
        for violation in self._check_all(settling):
            if violation.code not in seen:
                seen.add(violation.code)
                yield violation

    def _check_all(self, settling: timedelta) -> Iterator[Violation]:
        with self._transactions.read() as session:
            tables = {table.wages for table in read_wage_tables(session)}
            found = [*_check_own_roles(session), *_check_staffing(session, datetime.now(UTC))]
            found += _check_substitutes(session, datetime.now(UTC))
        yield from found
        pages = partial(self._check_pages, settling)
        yield from pages(select(RoundRow.id), LISTS_PAGE, _check_rounds)
        yield from pages(select(SittingRow.id), LISTS_PAGE, _check_sittings)
        check_decisions = partial(_check_decisions, tables, GivenNumbers())
        yield from pages(select(DecisionRow.id), LISTS_PAGE, check_decisions)
        yield from pages(select(NominationRow.id), PAGE, _check_nominations)
        yield from pages(_RENAMED, PAGE, _check_names)

    def _check_pages(
        self, settling: timedelta, ids: Select[str], size: int, check: Check
    ) -> Iterator[Violation]:
        for page in _split(sorted(self._list(ids)), size):
            with self._transactions.read() as session:
                now = datetime.now(UTC)
                recent = select(EntryRow.chain).where(EntryRow.at > now - settling)
                moving = frozenset(session.scalars(recent) if settling else ())
                found = [*check(Snapshot(session, now, moving), page)]
            yield from found


# --- accounts ------------------------------------------------------------------------------------


def _check_own_roles(session: Session) -> Iterator[Violation]:
    """Find accounts that gave themselves a role, an absent person's roles or signing authority."""
    row = EntryRow
    own_chain = row.chain == chain_of("") + row.account_id
    own_authority = select("assignment:" + AssignmentRow.id).filter_by(signer_id=row.account_id)
    given = select(row.chain, row.sequence, row.account_id).where(
        or_(
            and_(row.tag == APPOINTED, own_chain),
            and_(row.tag == ABSENCE, row.facts["substitute"].as_string() == row.account_id),
            and_(row.tag == assignment.ENTERED, row.chain.in_(own_authority.correlate(row))),
        )
    )
    for chain, sequence, account_id in session.execute(given.order_by(row.id)):
        detail = f"the account {account_id} gave itself a role by entry {sequence}"
        yield Violation(Invariant.TWO_ACCOUNTS, chain, detail, remedies.REVIEW_ROLE)


def _check_substitutes(session: Session, now: datetime) -> Iterator[Violation]:
    """Find administrators who stand in for somebody, or are to."""
    row = AppointmentRow
    held = select(row.account_id).where(or_(row.valid_to.is_(None), row.valid_to > now))
    administrators = held.where(row.role == Role.ADMINISTRATOR).correlate(None)
    found = held.where(row.in_place_of != "", row.account_id.in_(administrators))
    for account_id, absent in sorted(session.execute(found.add_columns(row.in_place_of))):
        detail = f"the administrator {account_id} is its substitute"
        yield Violation(Invariant.TWO_ACCOUNTS, chain_of(absent), detail, remedies.REVIEW_ROLE)


def _check_staffing(session: Session, now: datetime) -> Iterator[Violation]:
    """Find roles that have tasks and that nobody holds."""
    held = session.scalars(select(columns_of(Appointment, AppointmentRow)))
    live = tuple(one for one in (Appointment(*row) for row in held) if one.is_live(now))
    everybody = Actor(
        "", "", add_derived_appointments(session, live, partial(read_provinces, session))
    )
    awaited = select(TaskRow.role, TaskRow.scope_id).filter_by(account_id="").distinct()
    for role, scope_id in sorted(session.execute(awaited)):
        if not everybody.holds(role, scope_id, now):
            subject, detail = f"role:{role}/{scope_id}", "it has tasks, and nobody holds it"
            yield Violation(Invariant.NO_DEAD_END, subject, detail, remedies.APPOINT)


# --- rounds and sittings -------------------------------------------------------------------------


def _check_rounds(snapshot: Snapshot, ids: Sequence[str]) -> Iterator[Violation]:
    rounds = read_cases(snapshot.session, BlocRound, ids).values()
    tasks = _read_tasks(snapshot.session, [one.chain for one in rounds])
    for one in rounds:
        yield from votes.check_count(one.chain, one.tally, len(one.scores))
        awaited = bloc_round.awaited_tasks(one)
        yield from nominations.check_stored_tasks(one.chain, awaited, tasks[one.chain])


def _check_sittings(snapshot: Snapshot, ids: Sequence[str]) -> Iterator[Violation]:
    session = snapshot.session
    found = read_cases(session, Sitting, ids).values()
    tasks = _read_tasks(session, [one.chain for one in found])
    cancelled = [one.chain for one in found if one.stage is SittingStage.CANCELLED]
    notices = _read_notices(session, cancelled, Role.COUNCIL_MEMBER)
    ballots = [vote.ballot_id for one in found for vote in one.item_votes]
    voted = select(RollRow.ballot_id, RollRow.voter_id).where(RollRow.has_voted)
    voters = _group(session.execute(voted.where(RollRow.ballot_id.in_(ballots))))
    for one in found:
        yield from votes.check_count(one.chain, one.tally, one.members)
        yield from votes.check_voices(one, voters)
        awaited = sittings.awaited_tasks(one)
        yield from nominations.check_stored_tasks(one.chain, awaited, tasks[one.chain])
        if snapshot.is_settled(one.chain):
            yield from votes.check_called_off(one, notices[one.chain], snapshot.now)


# --- decisions -----------------------------------------------------------------------------------


@dataclass(frozen=True)
class WageTable:
    """The base wages and their rounding, as known from ``known_since`` on."""

    known_since: datetime
    wages: tuple[BaseWage, ...]
    rounding: int


def read_wage_tables(session: Session) -> list[WageTable]:
    """List the wage tables that were ever in force, oldest first.

    Rule packs are stored together, and the newest of them has the longest table.
    """
    content = type_coerce(RulebookRow.content, JSON)
    query = select(RulebookRow.kept_at, content["base_wages"], content["prize_rounding"])
    adapter = type_adapter_for(tuple[BaseWage, ...])
    tables = [
        WageTable(at, adapter.validate_python(wages), rounding)
        for at, wages, rounding in session.execute(query)
        if wages
    ]
    tables.sort(key=lambda table: (table.known_since, len(table.wages)))
    return [*{table.known_since: table for table in tables}.values()]


def _check_decisions(
    tables: Collection[Sequence[BaseWage]],
    numbers: GivenNumbers,
    snapshot: Snapshot,
    ids: Sequence[str],
) -> Iterator[Violation]:
    session = snapshot.session
    page = read_cases(session, Decision, ids)
    issued = [one for one in page.values() if one.stage is DecisionStage.ISSUED]
    grants = read_cases(session, Decision, {one.refers_to for one in issued if one.refers_to})
    later = _read_states(session, Decision, DecisionRow.refers_to.in_(ids))
    changes = _group((one.refers_to, one) for one in later)
    named = {one.nomination_id for decision in page.values() for one in decision.standing}
    cases = read_cases(session, Nomination, named)
    logs = _read_logs(session, [one.chain for one in issued])
    printed = select(DecisionPrintRow).where(DecisionPrintRow.decision_id.in_(ids))
    prints = {(row.decision_id, row.version): row.content for row in session.scalars(printed)}
    tasks = _read_tasks(session, [one.chain for one in page.values()])
    for one in page.values():
        yield from decisions.check_awaits(one, tasks[one.chain])
        if is_overtaken(session, one):
            yield from decisions.check_overtaken(one, tasks[one.chain])
        if one.stage.has_number and snapshot.is_settled(one.chain):
            yield from numbers.add(one)
        if snapshot.is_settled(one.chain, *(change.chain for change in changes[one.id])):
            yield from decisions.check_cases(
                one, changes[one.id], _list_settled(snapshot, one, cases)
            )
    for one in issued:
        if log := logs[one.chain]:
            yield from decisions.check_two_accounts(one, log)
            yield from decisions.check_day(one, log, grants.get(one.refers_to))
            yield from decisions.check_print(one, log, prints.get((one.id, one.print_version)))
        yield from decisions.check_wage(one, tables, changes[one.id])
    yield from _check_deductions(session, issued, cases)


def _list_settled(
    snapshot: Snapshot, decision: Decision, cases: Mapping[str, Nomination]
) -> list[Nomination]:
    named = (cases.get(one.nomination_id) for one in decision.standing)
    return [case for case in named if case and snapshot.is_settled(case.chain)]


def _check_deductions(
    session: Session, issued: Sequence[Decision], cases: Mapping[str, Nomination]
) -> Iterator[Violation]:
    """Compare what was deducted from titles with the other titles of their days."""
    deducting = [one for one in issued if any(name.paid_before_vnd for name in one.standing)]
    if not deducting:
        return
    row = DecisionRow
    days = {decision_date(one) for one in deducting}
    around = or_(row.dated_on.in_(days), row.dated_on.is_(None))
    is_title = row.state["is_title"].as_boolean()
    signed = row.kind == DecisionKind.GRANT, row.stage.in_(SIGNED), around, is_title
    titles = [one for one in _read_states(session, Decision, *signed) if decision_date(one) in days]
    units = {name.unit_id for one in deducting for name in one.standing if name.paid_before_vnd}
    named = {name.nomination_id for one in titles for name in one.standing if name.unit_id in units}
    everyone = {**cases, **read_cases(session, Nomination, named - cases.keys())}
    for one in deducting:
        yield from decisions.check_deductions(one, titles, everyone)


# --- nominations and records ---------------------------------------------------------------------


def _check_nominations(snapshot: Snapshot, ids: Sequence[str]) -> Iterator[Violation]:
    session = snapshot.session
    cases = read_cases(session, Nomination, ids).values()
    chains = [case.chain for case in cases]
    tasks = _read_tasks(session, chains)
    notices = _read_notices(session, chains, Role.UNIT_OFFICER)
    honours = read_honours(session, cases)
    cancelled = find_cancelled(session, cases)
    is_listed = _read_lists(session, {nominations.holder_of(case) for case in cases})
    for case in cases:
        yield from nominations.check_tasks(case, tasks[case.chain])
        yield from nominations.check_day(case)
        fact = honours.get(honour_id(case))
        yield from records.check_honour(case, fact, was_cancelled=case.chain in cancelled)
        if snapshot.is_settled(case.chain, nominations.holder_of(case)):
            yield from nominations.check_holder(case, is_listed=is_listed(case))
            yield from nominations.check_announced(case, notices[case.chain])
    for case, names in list_differing(session, cases):
        yield from records.check_same_person(case, names)


def read_honours(session: Session, cases: Iterable[Nomination]) -> dict[str, RecordedFact]:
    """Read the honours that these cases have on record, by fact id."""
    rows = session.scalars(select(FactRow).where(FactRow.id.in_([*map(honour_id, cases)])))
    return {row.id: fact_from(row) for row in rows}


def find_cancelled(session: Session, cases: Iterable[Nomination]) -> set[str]:
    """Find the chains of the cases whose award last ended by a cancellation."""
    awarded = NominationStage.AWARDED
    chains = [case.chain for case in cases if case.stage is not awarded]
    endings = select(EntryRow.chain, EntryRow.stage_to).where(
        EntryRow.chain.in_(chains), EntryRow.stage_from == awarded, EntryRow.stage_to != awarded
    )
    last = dict(session.execute(endings.order_by(EntryRow.chain, EntryRow.sequence)).all())
    return {chain for chain, stage in last.items() if stage == NominationStage.IN_RECOVERY}


def _read_lists(session: Session, chains: Collection[str]) -> Callable[[Nomination], bool]:
    """Return a predicate: is the list that a case waits for open, and does it name the case?"""
    ids = _group(chain.partition(":")[::2] for chain in chains)
    open_rounds = select(RoundRow.id).where(RoundRow.id.in_(ids["round"]), ~RoundRow.is_closed)
    rounds = {f"round:{one}" for one in session.scalars(open_rounds)}
    listed = {
        (one.chain, item.nomination_id)
        for one in read_cases(session, Sitting, ids["sitting"]).values()
        for item in (() if one.is_closed else one.agenda)
    } | {
        (one.chain, name.nomination_id)
        for one in read_cases(session, Decision, ids["decision"]).values()
        for name in (() if one.is_closed else one.standing)
    }
    holder = nominations.holder_of
    return lambda case: holder(case) in rounds or (holder(case), case.id) in listed


_SUBJECT_ID = NominationRow.state["subject_id"].as_string()
_RENAMING = select(EntryRow.chain).where(
    EntryRow.tag.in_(tags_of(NominationAct.CORRECT, NominationAct.PROPOSE)), EntryRow.sequence > 1
)
_RENAMED = select(SubjectRow.id).where(
    or_(
        SubjectRow.name == "",
        SubjectRow.id.in_(
            select(_SUBJECT_ID).where(("nomination:" + NominationRow.id).in_(_RENAMING))
        ),
    )
)
"""The records whose name can have changed: one of their cases was corrected or proposed again."""


def _check_names(snapshot: Snapshot, ids: Sequence[str]) -> Iterator[Violation]:
    for subject, own, decided in _read_name_sources(snapshot.session, ids):
        if snapshot.is_settled(*(case.chain for case in own), *(one.chain for one in decided)):
            yield from records.check_name(subject, records.derive_name(subject, own, decided))
            yield from records.check_later_grants(subject, own, decided)


def derive_names(session: Session, ids: Sequence[str]) -> Iterator[tuple[Subject, str, list[str]]]:
    """Yield each subject with the name that it should have, and the chains that this follows from."""
    for subject, own, decided in _read_name_sources(session, ids):
        sources = [*(case.chain for case in own), *(one.chain for one in decided)]
        yield subject, records.derive_name(subject, own, decided), sources


def _read_name_sources(
    session: Session, ids: Sequence[str]
) -> Iterator[tuple[Subject, list[Nomination], list[Decision]]]:
    """Yield each subject with its cases, their grants and the decisions that change those."""
    rows = session.scalars(select(SubjectRow).where(SubjectRow.id.in_(ids)).order_by(SubjectRow.id))
    subjects = [from_row(row, Subject) for row in rows]
    of_units = NominationRow.unit_id.in_({one.unit_id for one in subjects})
    found = _read_states(session, Nomination, of_units, _SUBJECT_ID.in_(ids))
    cases = _group(((case.subject_id, case.unit_id), case) for case in found)
    granted = {case.decision_id for case in found if case.decision_id}
    deciding = or_(DecisionRow.id.in_(granted), DecisionRow.refers_to.in_(granted))
    by_grant = _group(
        (one.refers_to or one.id, one) for one in _read_states(session, Decision, deciding)
    )
    for subject in subjects:
        own = cases[subject.id, subject.unit_id]
        decided = [one for grant in {case.decision_id for case in own} for one in by_grant[grant]]
        yield subject, own, decided


# --- reading -------------------------------------------------------------------------------------


def read_cases(session: Session, kind: type[T], ids: Collection[str]) -> dict[str, T]:
    """Read the cases with these ids, in the order of their ids."""
    pages = _split(sorted(ids), PAGE)
    found: list[Any] = [
        one for page in pages for one in _read_states(session, kind, _ROWS[kind].id.in_(page))
    ]
    return {one.id: one for one in found}


def _read_states(session: Session, kind: type[T], *where: ColumnElement[bool]) -> list[T]:
    """Read the matching states, skipping invalid ones: audit log verification reports those."""
    row, adapter, states = _ROWS[kind], type_adapter_for(cast(type, kind)), []
    for state in session.scalars(
        select(type_coerce(row.state, JSON)).where(*where).order_by(row.id)
    ):
        with suppress(ValidationError):
            states.append(adapter.validate_python(state))
    return states


def _read_tasks(session: Session, chains: Collection[str]) -> Mapping[str, list[Task]]:
    rows = session.scalars(select(TaskRow).where(TaskRow.subject.in_(chains)))
    return _group((row.subject, from_row(row, Task)) for row in rows)


def _read_notices(
    session: Session, chains: Collection[str], role: Role
) -> Mapping[str, list[SentNotice]]:
    row = NoticeRow
    # The role is compared here: SQLite would prefer its index to the one on the subject.
    sent = select(row.subject, row.role, row.code, row.at, row.facts).where(row.subject.in_(chains))
    return _group(
        (one.subject, SentNotice(one.code, one.at, one.facts.get("number", "")))
        for one in session.execute(sent)
        if one.role is role
    )


def _read_logs(session: Session, chains: Collection[str]) -> Mapping[str, list[LoggedAct]]:
    row = EntryRow
    logged = select(row.chain, row.tag, row.account_id, row.at).where(row.chain.in_(chains))
    found = session.execute(logged.order_by(row.chain, row.sequence))
    return _group((one.chain, LoggedAct(one.tag, one.account_id, one.at)) for one in found)


def _group(pairs: Iterable[tuple[Any, T]]) -> defaultdict[Any, list[T]]:
    groups = defaultdict(list)
    for key, value in pairs:
        groups[key].append(value)
    return groups


def _split(ids: Sequence[str], size: int) -> Iterator[Sequence[str]]:
    return (ids[start : start + size] for start in range(0, len(ids), size))
