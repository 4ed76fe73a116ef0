"""The agencies' opinions that a nomination needs, and the public's objections to it.

In the appraisal the standing body chooses whom to ask. At the station after the council the rules
name the bodies and their order, so these consultations open by themselves; publication follows them.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime

from suyton.domain.audit import Entry
from suyton.domain.errors import ConsultationOpen, ListFact, OpinionRequired, ScanOfAnotherAnswer, ScanOfAnotherBody
from suyton.domain.name_matching import is_same_name
from suyton.domain.nomination.incidents.complaints import Publication
from suyton.domain.nomination.incidents.consultations import AgencyAnswer, Consultation, consultation_deadline
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_audit_tags
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.rulebook import AwardRule, Rulebook

_OPINIONS_STAGE = NominationStage.AWAITING_OPINIONS
ANSWER_TAGS = list_audit_tags(NominationAct.ANSWER_CONSULTATION)


@dataclass(frozen=True)
class ScanUse:
    """One use of a scanned letter as an agency's answer on a case."""

    chain: str
    """The chain of the nomination."""
    agency_name: str
    answer: AgencyAnswer

    @classmethod
    def from_entry(cls, entry: Entry) -> "ScanUse":
        return cls(entry.chain, entry.facts["agency"], AgencyAnswer(entry.facts["answer"]))

    def is_of_another_body(self, other: "ScanUse") -> bool:
        return not is_same_name(self.agency_name, other.agency_name)

    def is_opposite_of(self, other: "ScanUse") -> bool:
        """Return whether both uses give different answers on the same case. Answers on different cases may differ."""
        return self.chain == other.chain and self.answer is not other.answer


def check_scan_fits_earlier_uses(new_use: ScanUse, earlier_uses: Iterable[ScanUse]) -> None:
    for earlier_use in earlier_uses:
        if new_use.is_of_another_body(earlier_use):
            raise ScanOfAnotherBody(agency=new_use.agency_name)
        if new_use.is_opposite_of(earlier_use):
            raise ScanOfAnotherAnswer(agency=new_use.agency_name)


def check_opinions_and_objections_settled(case: Nomination, at: datetime, *, is_after_council: bool) -> None:
    """Raise OpinionRequired or ConsultationOpen while an agency's answer is awaited.

    Also call ``Publication.check_over`` if the period for public objections belongs to this step: before or after
    the council.
    """
    if awaited_opinions := list_awaited_opinions(case):
        raise OpinionRequired(agency=", ".join(opinion.agency_name for opinion in awaited_opinions))
    if agency_names := [consultation.agency_name for consultation in case.open_consultations]:
        raise ConsultationOpen(agencies=ListFact(agency_names))
    if case.publication is not None and case.publication.is_after_council == is_after_council:
        case.publication.check_over(at)


def is_publication_due(case: Nomination) -> bool:
    """Return whether the nominee's name must be published now. After the council, agencies' opinions come first."""
    publication = case.publication
    if publication is None or publication.until is not None:
        return False
    if not publication.is_after_council:
        return True
    return case.stage is _OPINIONS_STAGE and not (case.is_held or list_awaited_opinions(case))


def list_awaited_opinions(case: Nomination) -> tuple[Consultation, ...]:
    return tuple(consultation for consultation in case.open_consultations if consultation.is_required)


def list_agencies_yet_to_agree(case: Nomination, award: AwardRule) -> tuple[str, ...]:
    """List the agencies that have not agreed yet, from the first group of required opinions that has any."""
    latest_answers_by_agency_name = {
        opinion.agency_name: opinion.answer for opinion in case.consultations if opinion.is_required
    }
    for agency_group in award.opinions:
        agency_names = tuple(
            agency_name
            for agency_name in agency_group
            if latest_answers_by_agency_name.get(agency_name) is not AgencyAnswer.POSITIVE
        )
        if agency_names:
            return agency_names
    return ()


def advance_opinions(stage_before: NominationStage, case: Nomination, at: datetime, rulebook: Rulebook) -> Nomination:
    """Start, continue or abandon the required consultations as an act enters, stays at or leaves the opinions stage."""
    if case.stage is _OPINIONS_STAGE:
        after = case if stage_before is _OPINIONS_STAGE else _begin_opinions(case, rulebook.award(case.award_id))
        return after if after.is_held else _ask_next_agencies(after, at, rulebook)
    if stage_before is _OPINIONS_STAGE and case.stage is not NominationStage.AWAITING_DECISION:
        return _abandon_opinions(case, at)
    return case


def _begin_opinions(case: Nomination, award: AwardRule) -> Nomination:
    """Stop counting earlier opinions, since the dossier may have changed, and reset any period for objections."""
    case = replace(
        case, consultations=tuple(replace(consultation, is_required=False) for consultation in case.consultations)
    )
    if not award.publication_after_council:
        return case
    objections = case.publication.objections if case.publication else ()
    return replace(
        case, publication=Publication(award.publication_after_council, objections=objections, is_after_council=True)
    )


def _ask_next_agencies(case: Nomination, at: datetime, rulebook: Rulebook) -> Nomination:
    """Open a consultation with each body whose required opinion comes next, and that is not being asked yet."""
    asked_agency_names = {opinion.agency_name for opinion in list_awaited_opinions(case)}
    next_agency_names = [
        agency_name
        for agency_name in list_agencies_yet_to_agree(case, rulebook.award(case.award_id))
        if agency_name not in asked_agency_names
    ]
    new_consultations = (
        Consultation(
            id=f"c{number}",
            agency_id=agency_name,
            agency_name=agency_name,
            question="",
            asked_at=at,
            due_at=consultation_deadline(at, rulebook),
            is_required=True,
        )
        for number, agency_name in enumerate(next_agency_names, len(case.consultations) + 1)
    )
    return replace(case, consultations=(*case.consultations, *new_consultations))


def _abandon_opinions(case: Nomination, at: datetime) -> Nomination:
    """Let the awaited opinions lapse, and stop a period for objections that follows the council."""
    awaited_opinions = list_awaited_opinions(case)
    publication = case.publication
    consultations = tuple(
        replace(opinion, answer=AgencyAnswer.LAPSED, answered_at=at) if opinion in awaited_opinions else opinion
        for opinion in case.consultations
    )
    if publication is not None and publication.is_after_council:
        publication = replace(publication, until=None)
    return replace(case, consultations=consultations, publication=publication)
