"""Lets the appraiser settle an unclear condition on the nomination's own page."""

from api.pages.base.concurrent_changes import find_last_stage_change
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form, FormError, parse_count_or_none
from api.pages.nominations.nominations import show_nomination_papers
from api.pages.nominations.proposal_facts import choose_evidence, parse_form_facts
from api.pages.nominations.view import NominationView
from api.services.acts.openings import derive_id_from_key, derive_part_act_id
from api.services.visibility import check_visible
from api.web.routing import create_page_router
from suyton.domain.authority import Role

router = create_page_router("/nominations/{nomination_id}")


@router.post("/conditions")
@form_route(show_nomination_papers, "/nominations/{nomination_id}")
def settle_condition(nomination_id: str, ctx: SignedIn, form: Form) -> AnyReceipt | None:
    """Declare and confirm a fact as the record's page does in two steps, with the dossier as its evidence."""
    case, records, receipt = NominationView(ctx, nomination_id), ctx.container.database.subject_records, None
    nominee_id, standing_body_id = case.nomination.honoured_id, case.nomination.standing_body_id
    check_visible(ctx.actor.holds(Role.STANDING_OFFICER, standing_body_id, ctx.now), "nomination", nomination_id)
    facts = parse_form_facts(ctx, form, case.nomination.record_unit_id)
    if not facts:
        raise FormError("no_fact_ticked")
    evidence = choose_evidence(case.dossier.current)
    for code, content in facts.items():
        declare_id, confirm_id = (derive_part_act_id(ctx.actor, form.idempotency_key, f"{code}:{n}") for n in (1, 2))
        if not ctx.container.records.has_used_idempotency_key(ctx.actor.account_id, declare_id):
            _check_still_offered(ctx, case, form, code)
        fact_id = derive_id_from_key(declare_id, "f")
        records.declare(nominee_id, fact_id, content, evidence, ctx.actor, declare_id, ctx.now)
        receipt = records.confirm(nominee_id, fact_id, ctx.actor, confirm_id, ctx.now)
    return receipt


def _check_still_offered(ctx: PageContext, case: NominationView, form: Form, code: str) -> None:
    """Raise FormError if the dossier has moved since the page was shown, or the page would not offer this fact now."""
    seen = parse_count_or_none(form.get_text("seen")) or 0
    if moved := find_last_stage_change(one.entry for one in case.audit_entries if one.sequence > seen):
        raise FormError("case_moved", **ctx.format_entry_act_and_time(moved))
    findings = case.eligibility.findings if case.eligibility else ()
    if code not in {offered for one in findings for _, _, offered in case.list_facts_to_settle(one)}:
        raise FormError("condition_changed")
