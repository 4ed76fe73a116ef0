"""The choices and defaults of the forms on a nomination's page."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from api.pages.base.act_forms import (
    FileField,
    FormOptions,
    FormOptionsByRequest,
    list_consultable_agencies,
    list_recent_reasons,
)
from api.pages.base.context import PageContext
from api.pages.nominations.nomination_view import NominationView
from api.pages.nominations.record_rename_warnings import describe_other_uses
from suyton.domain.nomination import requests as nomination_requests
from suyton.domain.nomination.incidents.holds import DIRECT_HOLD_CAUSES
from suyton.domain.nomination.procedure import LISTED_STAGES, NominationStage
from suyton.domain.nomination.state import Nomination, get_complaint_answerer_role
from suyton.domain.record.record import Answer
from suyton.domain.request import Request
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.rules.policies import Unproven


def _build_appraisal_form_options(
    ctx: PageContext, view: NominationView, suggested_remarks: tuple[str, ...]
) -> FormOptions:
    """Build the appraisal form's options. If conditions are unproven, the remark is required and has no default."""
    file_fields = [FileField("appraisal", is_folded=True)]
    if view.conditions.eligibility and view.conditions.eligibility.answer is Answer.NOT_ELIGIBLE:
        return FormOptions(file_fields=file_fields, intro_sentences=[ctx.say("page.eligibility.unmet")])
    if view.conditions.eligibility is None or view.conditions.eligibility.answer is not Answer.CANNOT_TELL:
        return FormOptions(file_fields=file_fields, suggestions={"remark": suggested_remarks})
    if not view.conditions.has_unproven_conditions:  # only a namesake leaves the verdict open
        return FormOptions(file_fields=file_fields, required={"remark": True})
    if view.conditions.may_ticks_replace_remark or view.rulebook.unproven is not Unproven.NOTE:
        return FormOptions(file_fields=file_fields)
    return FormOptions(
        file_fields=file_fields, intro_sentences=[ctx.say("page.eligibility.open")], required={"remark": True}
    )


def build_act_form_options(
    ctx: PageContext, view: NominationView, offered_requests: Collection[type[Request[Nomination]]]
) -> FormOptionsByRequest:
    say = ctx.say
    nomination = view.nomination
    money_due_vnd = nomination.recovery.money_left_vnd if nomination.recovery else None
    required_paper_kinds = view.award_rule.papers(nomination.kind, nomination.ground_id)

    def list_reasons_if_offered(request_class: type[Request[Nomination]]) -> tuple[str, ...]:
        return list_recent_reasons(ctx, request_class) if request_class in offered_requests else ()

    return {
        nomination_requests.PassAppraisal: _build_appraisal_form_options(
            ctx, view, list_reasons_if_offered(nomination_requests.PassAppraisal)
        ),
        nomination_requests.Resubmit: _build_resubmission_form_options(view, required_paper_kinds),
        nomination_requests.RecordUnitDecision: FormOptions(
            file_fields=[FileField("award_decision")],
            intro_sentences=_list_move_warnings(ctx, nomination)
            if nomination_requests.RecordUnitDecision in offered_requests
            else [],
        ),
        nomination_requests.ReturnForSupplement: FormOptions(
            {"to_bring": ctx.build_select_options("paper", dict.fromkeys((*required_paper_kinds, "confirmation")))},
            required={"reason": False},
            suggestions={"reason": list_reasons_if_offered(nomination_requests.ReturnForSupplement)},
            free_text_fields=["to_bring"],
            intro_sentences=_list_return_warnings(ctx, nomination),
        ),
        nomination_requests.CorrectSpelling: _build_spelling_form_options(ctx, view, offered_requests),
        nomination_requests.Refuse: FormOptions(is_irreversible=True),
        nomination_requests.Complain: FormOptions(
            intro_sentences=[say("page.incident.answered_by", role=get_complaint_answerer_role(nomination))]
        ),
        nomination_requests.AnnulPaperVote: FormOptions(is_irreversible=True),
        nomination_requests.Withdraw: FormOptions(
            intro_sentences=[say("page.nomination.withdrawal_final")] if nomination.stage in LISTED_STAGES else [],
            is_irreversible=True,
        ),
        **_build_hold_form_options(ctx, nomination),
        **_build_consultation_form_options(ctx, nomination, offered_requests),
        nomination_requests.RecordRecovery: FormOptions(
            intro_sentences=[] if money_due_vnd is None else [say("page.incident.money_due", due=money_due_vnd)]
        ),
    }


def _list_move_warnings(ctx: PageContext, nomination: Nomination) -> list[str]:
    return [warning.text for warning in ctx.move_warnings.list_warnings([nomination])]


def _list_return_warnings(ctx: PageContext, nomination: Nomination) -> list[str]:
    if not nomination.rests_on_council_vote:
        return []
    warnings = [ctx.say("page.spelling.vote_lost")]
    if nomination_requests.CorrectSpelling.may_reword(nomination):
        warnings.append(ctx.say("page.spelling.instead_of_return"))
    return warnings


def _build_resubmission_form_options(view: NominationView, required_paper_kinds: Sequence[str]) -> FormOptions:
    nomination = view.nomination
    sent_paper_kinds = [paper.kind for paper in view.dossier.files_sent_by_unit]
    file_fields = []
    for paper_kind in dict.fromkeys((*nomination.to_bring, *required_paper_kinds, *sent_paper_kinds)):
        if paper_kind in nomination.to_bring:
            file_fields.append(FileField(paper_kind, is_required=True))
        else:
            file_names = [paper.name for paper in view.dossier.current_files if paper.kind == paper_kind]
            file_fields.append(FileField(paper_kind, stored_file_name=", ".join(file_names)))

    particulars = nomination.particulars
    is_person = nomination.subject_kind is SubjectKind.INDIVIDUAL
    return FormOptions(
        defaults={
            "summary": nomination.summary,
            "merit": nomination.merit,
            "honorific": particulars.honorific or "",
            "post": particulars.post,
            "address": particulars.address,
            "printed_details": particulars.printed_details,
        },
        hidden=("remove",) if is_person else ("remove", "honorific", "post", "address"),
        file_fields=file_fields,
    )


def _build_spelling_form_options(
    ctx: PageContext, view: NominationView, offered_requests: Collection[type[Request[Nomination]]]
) -> FormOptions:
    nomination = view.nomination
    particulars = nomination.particulars
    order_options = {"state_order": [(order, order) for order in view.award_rule.orders]}
    order_default = {"state_order": particulars.state_order}
    if not nomination_requests.CorrectSpelling.may_reword(nomination):
        word_fields = ("name", "honorific", "post", "address", "printed_details")
        return FormOptions(order_options, order_default, hidden=word_fields)

    hidden_fields = [] if nomination.subject_kind is SubjectKind.INDIVIDUAL else ["honorific", "post"]
    if not nomination_requests.CorrectSpelling.may_name_state_order(nomination):
        hidden_fields.append("state_order")
    return FormOptions(
        order_options,
        defaults={
            **order_default,
            "name": nomination.subject_name,
            "honorific": particulars.honorific or "",
            "post": particulars.post,
            "address": particulars.address,
            "printed_details": particulars.printed_details,
        },
        hidden=hidden_fields,
        intro_sentences=list(_introduce_spelling_form(ctx, view))
        if nomination_requests.CorrectSpelling in offered_requests
        else [],
    )


def _introduce_spelling_form(ctx: PageContext, view: NominationView) -> Iterator[str]:
    nomination = view.nomination
    name_on_record = ctx.container.database.subject_records.current_names([nomination]).get(nomination.id)
    printed_case = replace(nomination, subject_name=name_on_record or nomination.subject_name)
    yield ctx.say("page.spelling.printed", line=printed_case.name_on_paper)
    if name_on_record:
        yield ctx.say("page.spelling.restore", name=nomination.subject_name)

    yield ctx.say("page.spelling.limits")
    if other_uses := describe_other_uses(ctx, nomination, view.conditions.nominee_facts):
        yield ctx.say("page.spelling.shared_record", items=other_uses)


def _build_hold_form_options(ctx: PageContext, nomination: Nomination) -> FormOptionsByRequest:
    hold_options = [
        (hold.id, f"{ctx.get_label('hold_cause', hold.cause)}: {hold.note or hold.reason}")
        for hold in nomination.open_holds
    ]
    is_in_draft = nomination.stage is NominationStage.IN_SIGNING
    return {
        nomination_requests.OpenHold: FormOptions(
            {"cause": ctx.build_select_options("hold_cause", DIRECT_HOLD_CAUSES)},
            intro_sentences=[ctx.say("page.nomination.hold_leaves_draft")] if is_in_draft else [],
            is_irreversible=True,
        ),
        nomination_requests.CloseHold: FormOptions({"hold_id": hold_options}),
    }


def _build_consultation_form_options(
    ctx: PageContext, nomination: Nomination, offered_requests: Collection[type[Request[Nomination]]]
) -> FormOptionsByRequest:
    consultations = nomination.open_consultations
    standing_body_id = nomination.standing_body_id
    required_consultation_ids = {consultation.id for consultation in consultations if consultation.is_required}
    answerable_consultation_ids = {
        consultation.id
        for consultation in consultations
        if ctx.actor.holds(Role.AGENCY_OFFICER, consultation.agency_id, ctx.now)
        or (consultation.is_on_paper and ctx.actor.holds(Role.STANDING_OFFICER, standing_body_id, ctx.now))
    }

    answer_options = (
        ("yes", ctx.get_label("agency_answer", "positive")),
        ("no", ctx.get_label("agency_answer", "negative")),
    )
    agency_options = (
        list_consultable_agencies(ctx, nomination.unit_id) if nomination_requests.Consult in offered_requests else ()
    )
    return {
        nomination_requests.Consult: FormOptions({"agency_id": agency_options}, free_text_fields=["agency_id"]),
        nomination_requests.AnswerConsultation: FormOptions(
            {
                "consultation_id": [
                    (consultation.id, consultation.label)
                    for consultation in consultations
                    if consultation.id in answerable_consultation_ids
                ],
                "agrees": answer_options,
            },
            file_fields=[
                FileField(
                    "agency_answer",
                    is_required=bool(answerable_consultation_ids)
                    and answerable_consultation_ids <= required_consultation_ids,
                )
            ],
        ),
    }
