"""Confirms the facts that an appraiser finds proven, in the transaction of the pass."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import read_chain_entries
from suyton.adapters.persistence.mapping import to_row
from suyton.adapters.persistence.records.eligibility_evidence import read_eligibility_evidence
from suyton.adapters.persistence.records.linked_record_loading import read_subject_files
from suyton.adapters.persistence.records.record_links import find_record_of_unit, lock_people
from suyton.adapters.persistence.records.subject_records import read_subject, save_fact_step, save_new_fact
from suyton.adapters.persistence.tables.records import TickRow
from suyton.domain.hashing import hash_text
from suyton.domain.nomination import appraisal
from suyton.domain.nomination.history.dossier_versions import sort_dossier_versions
from suyton.domain.nomination.requests.main_steps import ProvenFact
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Act
from suyton.domain.record import fact_acts, linking
from suyton.domain.record.confirmable_facts import OpenConditions
from suyton.domain.record.fact_acts import FactStanding, RecordedFact, Tick
from suyton.domain.record.record import Fact
from suyton.domain.rules.rulebook import Rulebook


def confirm_facts_and_judge(
    session: Session, case: Nomination, proven_facts: Sequence[ProvenFact], rulebook: Rulebook, pass_act: Act
) -> appraisal.Judgement:
    """Confirm the facts, and judge the case on the record that results; raise ConditionNotOpen or FactInvalid."""
    lock_people(session)  # no fact is confirmed or struck until the pass is stored
    judgement = _judge(session, case, rulebook, pass_act)
    if not proven_facts:
        return judgement

    nominee = appraisal.build_nomination_subject(case)
    nominee = find_record_of_unit(session, nominee.id, nominee.unit_id) or nominee
    (subject_file,) = read_subject_files(session, [nominee])
    dossier = sort_dossier_versions(case, list(read_chain_entries(session, case.chain)))
    conditions = OpenConditions(case, rulebook, judgement, subject_file.facts, dossier, pass_act.at)
    declared_facts, missing_facts = conditions.select_facts_to_confirm({fact.key: fact.value for fact in proven_facts})

    statuses_if_lapsed = [(fact, FactStanding.DECLARED) for fact in declared_facts]
    for code, content in missing_facts.items():
        statuses_if_lapsed.append((_declare(session, conditions, code, content, pass_act), FactStanding.STRUCK))

    record_facts = list(subject_file.facts)
    for fact, status_if_lapsed in statuses_if_lapsed:
        subject = read_subject(session, fact.subject_id)
        step = fact_acts.confirm_fact(subject, fact, _build_fact_act(case, pass_act, f"confirm:{fact.id}"))
        linking.check_rating_fits(step.state, record_facts)
        record_facts.append(step.state)
        save_fact_step(session, subject, step)
        session.merge(to_row(Tick(fact.id, case.id, pass_act.actor.account_id, status_if_lapsed), TickRow))
    return _judge(session, case, rulebook, pass_act)


def _judge(session: Session, case: Nomination, rulebook: Rulebook, pass_act: Act) -> appraisal.Judgement:
    evidence = read_eligibility_evidence(session, appraisal.build_evidence_query(case))
    return appraisal.judge_nomination_eligibility(case, evidence, rulebook, pass_act.at)


def _declare(session: Session, conditions: OpenConditions, code: str, content: Fact, pass_act: Act) -> RecordedFact:
    subject = read_subject(session, conditions.case.honoured_id)
    act = _build_fact_act(conditions.case, pass_act, f"declare:{code}")
    fact_id = f"f-{hash_text(act.key)[:16]}"
    step = fact_acts.declare_fact(subject, fact_id, content, conditions.evidence_for_new_facts, act)
    save_new_fact(session, subject, step)
    return step.state


def _build_fact_act(case: Nomination, pass_act: Act, part: str) -> Act:
    return Act(f"{case.chain}:{case.revision + 1}:{part}", pass_act.actor, pass_act.at)
