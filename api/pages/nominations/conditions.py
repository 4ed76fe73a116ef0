"""Confirms the facts that the appraiser ticks or types in the appraisal form."""

from http import HTTPStatus

from starlette.concurrency import run_in_threadpool

from api.errors import get_http_status
from api.pages.base.act_forms import parse_act_request, submit_acts_in_order
from api.pages.base.concurrent_changes import find_last_stage_change
from api.pages.base.context import PageContext
from api.pages.base.form_handling import store_uploaded_files
from api.pages.base.forms import AnyReceipt, Form, FormError, parse_count_or_none
from api.pages.nominations.proposal_facts import choose_evidence, parse_form_facts
from api.pages.nominations.view import NominationView
from api.services.acts.openings import derive_id_from_key, derive_part_act_id
from api.services.visibility import check_visible
from suyton.domain.authority import Role
from suyton.domain.errors import DomainError
from suyton.domain.nomination.appraisal import check_eligible_to_pass_appraisal
from suyton.domain.nomination.requests import PassAppraisal
from suyton.domain.record.fact_acts import FactStanding, Tick

_NOT_A_REFUSED_PASS = {HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND, HTTPStatus.SERVICE_UNAVAILABLE}
"""After these errors the ticks stay: the user could tick nothing, or the pass may still be recorded."""


async def confirm_facts_and_pass(ctx: PageContext, nomination_id: str, form: Form) -> AnyReceipt:
    request = parse_act_request(form, PassAppraisal, ctx.actor, await store_uploaded_files(ctx, form))
    try:
        await run_in_threadpool(confirm_form_facts, ctx, nomination_id, form, request)
        return await submit_acts_in_order(ctx, nomination_id, form.idempotency_key, (request.with_input_hash(),))
    except DomainError as refusal:
        if get_http_status(refusal) not in _NOT_A_REFUSED_PASS:
            await run_in_threadpool(ctx.container.database.subject_records.sync_ticks, nomination_id, ctx.now)
        raise


def confirm_form_facts(
    ctx: PageContext, nomination_id: str, form: Form, passing: PassAppraisal | None = None
) -> AnyReceipt | None:
    """Confirm the ticked declarations, and declare and confirm the other facts with the dossier as their evidence.

    With the act ``passing``, which passes the appraisal, the facts count only while that pass stands, and nothing is
    recorded if it would be refused even with them.
    """
    case, records, receipt = NominationView(ctx, nomination_id), ctx.container.database.subject_records, None
    nomination, key = case.nomination, form.idempotency_key
    declared = [one for one, _ in case.facts_to_confirm if one.id in form.get_all_values("fact_id")]
    typed = parse_form_facts(ctx, form, nomination.record_unit_id)
    if not (declared or typed):
        return None
    is_officer = ctx.actor.holds(Role.STANDING_OFFICER, nomination.standing_body_id, ctx.now)
    check_visible(is_officer, "nomination", nomination_id)
    act_ids = {code: [derive_part_act_id(ctx.actor, key, f"{code}:{n}") for n in (1, 2)] for code in typed}
    is_used = ctx.container.case_queries.has_used_idempotency_key
    new = {code: fact for code, fact in typed.items() if not is_used(ctx.actor.account_id, act_ids[code][0])}
    for code in new:
        _check_still_offered(ctx, case, form, code)
    unconfirmed = [*(one.content for one in declared), *new.values()]
    if passing and unconfirmed and (verdict := case.judge_with_facts(unconfirmed)):
        passing.validate_and_apply(nomination, passing.to_act(key, ctx.now), case.rulebook)
        check_eligible_to_pass_appraisal(verdict, case.rulebook, passing.remark)

    def confirm(subject_id: str, fact_id: str, act_id: str, lapses_to: FactStanding) -> AnyReceipt:
        if passing is None:
            return records.confirm(subject_id, fact_id, ctx.actor, act_id, ctx.now)
        tick = Tick(fact_id, nomination_id, ctx.actor.account_id, lapses_to)
        return records.tick(subject_id, tick, ctx.actor, act_id, ctx.now)

    for fact in declared:
        receipt = confirm(fact.subject_id, fact.id, derive_part_act_id(ctx.actor, key, fact.id), FactStanding.DECLARED)
    evidence = choose_evidence(case.dossier.current)
    for code, (declare_id, confirm_id) in act_ids.items():
        fact_id = derive_id_from_key(declare_id, "f")
        records.declare(nomination.honoured_id, fact_id, typed[code], evidence, ctx.actor, declare_id, ctx.now)
        receipt = confirm(nomination.honoured_id, fact_id, confirm_id, FactStanding.STRUCK)
    return receipt


def _check_still_offered(ctx: PageContext, case: NominationView, form: Form, code: str) -> None:
    """Raise FormError if the case changed stage since the page was shown, or the form no longer asks for this fact."""
    seen = parse_count_or_none(form.get_text("seen")) or 0
    if moved := find_last_stage_change(one.entry for one in case.audit_entries if one.sequence > seen):
        raise FormError("case_moved", **ctx.format_entry_act_and_time(moved))
    findings = case.eligibility.findings if case.eligibility else ()
    if code not in {offered for one in findings for _, _, offered in case.list_facts_to_settle(one)}:
        raise FormError("condition_changed")
