"""What the public check says of an issued decision, and of its later corrections and cancellations."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date

from suyton.domain.decision.corrections import PaperValidity, derive_present_state, list_later_changes
from suyton.domain.decision.namesakes import Namesake, describe_namesake, find_namesake_positions
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import (
    Decision,
    DecisionKind,
    Recipient,
)


@dataclass(frozen=True)
class LaterChange:
    """A later decision that corrects or cancels part of a paper."""

    kind: DecisionKind
    number: str
    dated_on: date | None
    names: tuple[str, ...]
    """The recipients concerned, as the original paper names them."""
    corrected_names: tuple[str, ...] = ()
    """In a correction of names: the new name of each."""
    code: str = ""
    """The later decision's lookup code, if it is published. An amendment's status has none: it may name other people."""
    namesakes: tuple[Namesake | None, ...] = ()
    """For each of ``names``: what distinguishes it from a namesake, if it has one."""
    quoted_names: tuple[str, ...] = ()
    """For each of ``names``: the name as the later decision quotes it, which is after any earlier corrections."""


@dataclass(frozen=True)
class AmendedDecision:
    """The decision that a paper corrects or cancels."""

    number: str
    dated_on: date | None
    cited_numbers: tuple[str, ...] = ()
    """The number by which the paper cites it, if that was corrected since."""


@dataclass(frozen=True)
class PaperStanding:
    """An issued decision as printed, with the later corrections and cancellations that concern its recipients."""

    code: str
    """The lookup code."""
    number: str
    dated_on: date | None
    title: str
    award_id: str
    kind: DecisionKind
    province_id: str
    signer_name: str
    capacity: str
    """How the signer signed: ``chairman`` or ``for_the_chairman``."""
    recipients: tuple[str, ...]
    """The recipients' names."""
    changes: tuple[LaterChange, ...]
    sha256: str
    """SHA-256 hash of the issued file, against which a copy can be checked."""
    is_on_paper: bool = False
    """Whether the original was signed by hand and stamped; the file is its scan."""
    namesakes: tuple[Namesake | None, ...] = ()
    """For each of ``recipients``: what distinguishes it from a namesake, if it has one."""
    amends: AmendedDecision | None = None
    corrected_names: tuple[str, ...] = ()
    """In a correction of names: the new name of each of ``recipients``."""
    validity: PaperValidity = PaperValidity.ISSUED
    """Whether later decisions have corrected it, or cancelled it in whole or in part."""
    present_names: tuple[str, ...] = ()
    """The name that each of ``recipients`` has today."""
    cancelled_indexes: tuple[int, ...] = ()
    """The positions in ``recipients``, from 0, of those whose award was cancelled."""
    cancels_in_part: bool = False
    """Whether it is a cancellation that names only some of its decision's recipients."""
    cited_numbers: tuple[str, ...] = ()
    """Its former numbers by which corrections and cancellations cite it."""


def build_public_decision_status(
    decision: Decision, amendments: Iterable[Decision], amended_decision: Decision | None = None
) -> PaperStanding | None:
    """Build the public status of a decision; None if it is not issued.

    ``amendments`` are its corrections and cancellations or, if it is one itself, those of ``amended_decision``.
    """
    if decision.stage is not DecisionStage.ISSUED or decision.issued_paper is None:
        return None

    names_by_id = {recipient.nomination_id: recipient.honoured_name for recipient in decision.current_recipients}

    # Recipients who share a name are told apart by their position in the original decision. A correction or
    # cancellation has stored that position in `recipient.place`, which is 0 for a unique name.
    is_correction_or_cancellation = bool(decision.refers_to)
    namesake_positions_by_id = (
        {} if is_correction_or_cancellation else find_namesake_positions(decision.current_recipients)
    )
    namesakes_by_id = {
        recipient.nomination_id: describe_namesake(
            recipient, namesake_positions_by_id.get(recipient.nomination_id, recipient.place)
        )
        for recipient in decision.current_recipients
    }

    later_changes = list_later_changes(decision, amendments)
    amends = None
    if amended_decision:
        later_changes = [replace(change, code="") for change in later_changes]
        cited_numbers = _list_former_numbers_cited(amended_decision, [decision])
        amends = AmendedDecision(amended_decision.number, amended_decision.dated_on, cited_numbers)

    present_state = derive_present_state(decision, later_changes, amended_decision)
    changed_recipients = present_state.changed_recipients
    present_names_by_id = names_by_id | {recipient.nomination_id: recipient.name for recipient in changed_recipients}
    cancelled_ids = {recipient.nomination_id for recipient in changed_recipients if recipient.is_cancelled}

    return PaperStanding(
        code=decision.code,
        number=decision.number,
        dated_on=decision.dated_on,
        title=decision.title,
        award_id=decision.award_id,
        kind=decision.kind,
        province_id=decision.province_id,
        signer_name=decision.signer_name,
        capacity=decision.capacity,
        recipients=tuple(names_by_id.values()),
        changes=tuple(_summarize_later_change(change, names_by_id, namesakes_by_id) for change in later_changes),
        sha256=decision.issued_paper.sha256,
        is_on_paper=decision.is_on_paper,
        namesakes=tuple(namesakes_by_id.values()),
        amends=amends,
        corrected_names=_list_corrected_names(decision.current_recipients),
        validity=present_state.validity or PaperValidity.ISSUED,
        present_names=tuple(present_names_by_id.values()),
        cancelled_indexes=tuple(
            index for index, nomination_id in enumerate(names_by_id) if nomination_id in cancelled_ids
        ),
        cancels_in_part=present_state.cancels_in_part,
        cited_numbers=_list_former_numbers_cited(decision, later_changes),
    )


def _list_former_numbers_cited(grant: Decision, amendments: Iterable[Decision]) -> tuple[str, ...]:
    cited_numbers = {amendment.refers_to_number for amendment in amendments if amendment.refers_to == grant.id}
    return tuple(sorted(cited_numbers - {grant.number}))


def _list_corrected_names(recipients: Sequence[Recipient]) -> tuple[str, ...]:
    if not any(recipient.corrected_name for recipient in recipients):
        return ()
    return tuple(recipient.corrected_name or recipient.honoured_name for recipient in recipients)


def _summarize_later_change(
    amendment: Decision, names_by_id: dict[str, str], namesakes_by_id: dict[str, Namesake | None]
) -> LaterChange:
    """Summarize a correction or cancellation for the public, under the names that the original decision printed."""
    recipients = [recipient for recipient in amendment.current_recipients if recipient.nomination_id in names_by_id]
    return LaterChange(
        kind=amendment.kind,
        number=amendment.number,
        dated_on=amendment.dated_on,
        names=tuple(names_by_id[recipient.nomination_id] for recipient in recipients),
        corrected_names=_list_corrected_names(recipients),
        code=amendment.code if amendment.is_public else "",
        namesakes=tuple(namesakes_by_id[recipient.nomination_id] for recipient in recipients),
        quoted_names=tuple(recipient.honoured_name for recipient in recipients),
    )
