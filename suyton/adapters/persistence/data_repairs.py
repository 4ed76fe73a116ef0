"""Repair stored copies whose right value can be derived, and accept violations that cannot be.

Every repair derives its value again under the lock of the chain that it writes to, so it is safe to
repeat and to run while people work. State that the audit log hashes changes only with a new entry.
"""

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import (
    NOBODY,
    Concern,
    append_entry,
    insert_if_absent,
    insert_notice,
    lock_chain,
    read_chain,
    replace_tasks,
)
from suyton.adapters.persistence.consistency import derive_names, find_cancelled, read_honours, read_wage_tables
from suyton.adapters.persistence.mapping import content_to_json, fact_row, to_columns
from suyton.adapters.persistence.member_notices import list_member_notices
from suyton.adapters.persistence.signing import paid_by_other_titles
from suyton.adapters.persistence.stalled_drafts import update_tasks
from suyton.adapters.persistence.state_hashes import compute_state_hashes
from suyton.adapters.persistence.tables.audit_log import ChainRow, EntryRow
from suyton.adapters.persistence.tables.bodies import AssignmentRow, ProvinceRow
from suyton.adapters.persistence.tables.cases import DecisionRow, NominationRow, RoundRow, SittingRow
from suyton.adapters.persistence.tables.records import FactRow, SubjectRow
from suyton.adapters.persistence.tables.rules import RulebookRow
from suyton.adapters.persistence.transactions import Queries, Transactions
from suyton.domain.audit import Entry
from suyton.domain.authority import PROCESS, Role
from suyton.domain.calendar import end_of
from suyton.domain.consistency import records
from suyton.domain.consistency.decisions import list_number_notes
from suyton.domain.decision import decision as drafting
from suyton.domain.decision.issue import add_prizes, decision_date, deduct_other_titles
from suyton.domain.errors import RulesMissing, Unknown
from suyton.domain.invariants import DECISION_REPAIRED, RECORD_REPAIRED, VIOLATION_ACCEPTED, Invariant, Violation
from suyton.domain.nomination import appraisal
from suyton.domain.nomination import tasks as nomination_tasks
from suyton.domain.nomination.bodies import apply_body_act
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.notices import list_notice_facts
from suyton.domain.procedure import Act, Step
from suyton.domain.round import bloc_round
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting import sitting
from suyton.domain.task import Task
from suyton.ports import CaseRegister, Notice


class BrokenChain(Exception):
    """The stored state does not match the hash in its last audit entry. A new one would hide that."""


class DataRepairs(Queries):
    """Repairs violations whose remedy is ``remedies.REPAIR_DATA``, and records accepted ones."""

    def __init__(self, transactions: Transactions, register: CaseRegister) -> None:
        super().__init__(transactions)
        self._register = register

    def repair(self, violation: Violation, at: datetime) -> None:
        """Rewrite the data that a violation is about.

        Raises BrokenChain, and DomainError if a case changed meanwhile.
        """
        noun, _, id_ = violation.subject.partition(":")
        if (violation.invariant, noun) == (Invariant.ONE_SOURCE, "nomination"):
            self._renumber(id_, at)
        with self._transactions.write() as session:
            head = _lock_intact(session, violation.subject)
            match violation.invariant, noun:
                case Invariant.ONE_SOURCE, "nomination":
                    _rewrite_honour(session, session.get_one(NominationRow, id_).state, at)
                case Invariant.ONE_SOURCE, "subject":
                    _rename(session, head, id_, at)
                case Invariant.MONEY_FOLLOWS_DATE, "decision":
                    _recalculate_prizes(session, head, session.get_one(DecisionRow, id_), at)
                case Invariant.NO_DEAD_END, "decision":
                    update_tasks(session, session.get_one(DecisionRow, id_).state, at)
                case Invariant.NO_DEAD_END, _:
                    replace_tasks(session, violation.subject, _derive_tasks(session, noun, id_))
                case Invariant.OUTCOME_ANNOUNCED, _:
                    for notice in _derive_notices(session, noun, id_):
                        insert_notice(session, replace(notice, at=max(at, notice.at)))

    def accept(self, violation: Violation, reason: str, at: datetime) -> None:
        """Record in the province's audit log that a violation was reviewed and stays as it is."""
        with self._transactions.write() as session:
            head = _lock_intact(session, f"province:{_find_province(session, violation.subject)}")
            facts = {"violation": violation.code, "invariant": violation.invariant.value}
            entry = _make_entry(head, VIOLATION_ACCEPTED, at, facts)
            append_entry(session, head, replace(entry, reason=reason), NOBODY)

    def _renumber(self, nomination_id: str, at: datetime) -> None:
        """Copy the numbers and date of its grant and cancellation to a nomination.

        This uses the same act as a corrected entry. A running workflow reads the new state before
        its next write.
        """
        with self._transactions.write() as session:
            _lock_intact(session, f"nomination:{nomination_id}")
            case = session.get_one(NominationRow, nomination_id).state
            deciding = case.decision_id
            query = select(DecisionRow.state).where((DecisionRow.id == deciding) | (DecisionRow.refers_to == deciding))
            notes = [*list_number_notes(case, session.scalars(query).all())] if deciding else []
            if not notes:
                return
            rulebook = _read_rulebook(session, case)
        for note in notes:
            act = Act(f"repair:{case.revision + 1}", PROCESS, at)
            step = apply_body_act(case, note, act, rulebook)
            self._register.record_nomination(step)
            case = step.state


def _lock_intact(session: Session, chain: str) -> ChainRow:
    head = lock_chain(session, chain)
    last = select(EntryRow.state_sum).filter_by(chain=chain, sequence=head.length)
    logged_hash = session.scalar(last)
    if logged_hash and logged_hash != compute_state_hashes(session, [chain]).get(chain):
        raise BrokenChain(chain)
    return head


def _make_entry(head: ChainRow, tag: str, at: datetime, facts: dict[str, str], stage: str = "") -> Entry:
    actor = PROCESS.account_id, PROCESS.name, Role.PROCESS.value, ""
    key = f"repair:{head.length + 1}"
    return Entry(head.chain, key, tag, at, *actor, stage, stage, facts=facts)


def _rewrite_honour(session: Session, case: Nomination, at: datetime) -> None:
    fact = read_honours(session, [case]).get(appraisal.honour_id(case))
    was_cancelled = case.chain in find_cancelled(session, [case])
    right = records.derive_honour(case, fact, was_cancelled=was_cancelled)
    if right is None or right == fact:
        return
    subject = appraisal.subject_of(case)
    head = _lock_intact(session, subject.chain)
    if row := session.get(FactRow, right.id):
        row.standing, row.content = right.standing, content_to_json(right.content, right.kind)
    else:
        insert_if_absent(session, SubjectRow, **to_columns(subject, SubjectRow))
        session.add(fact_row(right, at))
    facts = {"fact": right.id, "fact_kind": right.kind.value, "year": str(right.year)}
    entry = _make_entry(head, RECORD_REPAIRED, at, facts)
    append_entry(session, head, entry, Concern(case.unit_id, award_id=case.award_id))


def _rename(session: Session, head: ChainRow, subject_id: str, at: datetime) -> None:
    row = session.get_one(SubjectRow, subject_id, with_for_update=True)
    ((_, name, _),) = derive_names(session, [subject_id])
    if name not in {"", row.name}:
        entry = _make_entry(head, RECORD_REPAIRED, at, {"before": row.name, "after": name})
        row.name = name
        append_entry(session, head, entry, Concern(row.unit_id))


def _recalculate_prizes(session: Session, head: ChainRow, row: DecisionRow, at: datetime) -> None:
    """Calculate the prizes for the decision's day, from the wages known when that was entered."""
    before, tables = row.state, read_wage_tables(session)
    dating = {drafting.ISSUED_ON_PAPER, drafting.ENTRY_CORRECTED}
    entered = max(one.entry.at for one in read_chain(session, before.chain) if one.entry.tag in dating)
    table = [tables[0], *(one for one in tables if one.known_since <= entered)][-1]
    case = session.get_one(NominationRow, before.standing[0].nomination_id).state
    rules = _read_rulebook(session, case)
    rules = replace(rules, base_wages=table.wages, prize_rounding=table.rounding)
    after = add_prizes(before, rules, end_of(decision_date(before)))
    if after.is_title:
        after = deduct_other_titles(after, paid_by_other_titles(session, [after], decision_date(after)))
    if after != before:
        row.state = replace(after, revision=before.revision + 1)
        facts = {"total_vnd": str(after.total_vnd), "total_vnd_before": str(before.total_vnd)}
        entry = _make_entry(head, DECISION_REPAIRED, at, facts, before.stage)
        append_entry(session, head, entry, Concern(award_id=before.award_id))


def _read_rulebook(session: Session, case: Nomination) -> Rulebook:
    row = session.get(RulebookRow, (case.pack_id, case.pack_sha256))
    if row is None:
        raise RulesMissing(date=case.pack_id)
    return row.content


def _derive_tasks(session: Session, noun: str, id_: str) -> tuple[Task, ...]:
    if noun == "round":
        return bloc_round.awaited_tasks(session.get_one(RoundRow, id_).state)
    if noun == "sitting":
        return sitting.awaited_tasks(session.get_one(SittingRow, id_).state)
    return nomination_tasks.awaited_tasks(session.get_one(NominationRow, id_).state)


def _derive_notices(session: Session, noun: str, id_: str) -> Iterator[Notice]:
    if noun == "sitting":
        cancelled = session.get_one(SittingRow, id_).state
        *_, last = read_chain(session, cancelled.chain)
        yield from list_member_notices(cancelled, Step(cancelled, last.entry))
        return
    case = session.get_one(NominationRow, id_).state
    if case.is_closed and case.destroyed_at is None:
        key, code = f"{case.chain}:{case.revision}:repair", f"nomination_{case.stage}"
        to = Role.UNIT_OFFICER, case.unit_id
        yield Notice(key, *to, case.chain, code, case.stage_since, facts=list_notice_facts(case))


def _find_province(session: Session, subject: str) -> str:
    """Return the province of a case or signing authority, and for anything else the first one."""
    noun, _, id_ = subject.partition(":")
    own = {
        "nomination": select(NominationRow.state["province_id"].as_string()).filter_by(id=id_),
        "round": select(RoundRow.state["province_id"].as_string()).filter_by(id=id_),
        "sitting": select(SittingRow.province_id).filter_by(id=id_),
        "decision": select(DecisionRow.province_id).filter_by(id=id_),
        "assignment": select(AssignmentRow.province_id).filter_by(id=id_),
    }
    first = select(ProvinceRow.id).order_by(ProvinceRow.merged_into, ProvinceRow.id).limit(1)
    province_id: str | None = session.scalar(own.get(noun, first))
    if province_id is None:
        raise Unknown(noun="province", id=subject)
    return province_id
