"""The act that corrects a typing slip before the signature."""

from dataclasses import field, replace
from typing import Annotated, Literal

from suyton.domain import errors
from suyton.domain.audit import HASHED_IF_SET, OLD_NAME_FACT, RESTORED_NAME_FACT
from suyton.domain.endpoint_declaration import Endpoint
from suyton.domain.name_matching import check_not_in_capitals
from suyton.domain.nomination.incidents.spelling_corrections import SpellingCorrection
from suyton.domain.nomination.nominee_details import Honorific, Particulars
from suyton.domain.nomination.requests.base import OnNomination
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Act, Change
from suyton.domain.record.name_check import differ_by_typo
from suyton.domain.request import LookedUp, Reason
from suyton.domain.rules.award_rules import NON_UNIT_SUBJECT_KINDS
from suyton.domain.rules.rulebook import Rulebook


class CorrectSpelling(OnNomination):
    """The standing body corrects the words by which papers name the nominee. Empty fields stay unchanged.

    The votes stand, and the case counts for the same record, unit and allowances. If the case is in a draft decision,
    withdraw that draft first.
    """

    reason: Reason
    name: str = ""
    """It may differ from the proposed name in diacritics and in one letter. The nominee's record gets it too.
    If the record has got another name, the case's own name without other changes restores it."""
    honorific: Honorific | None = None
    post: str = ""
    address: str = ""
    """The printed workplace or address. The nominee's record keeps its own."""
    printed_details: str = field(default="", kw_only=True, metadata=HASHED_IF_SET)
    """The exact words after the name, or `-` for none. They replace those from the post and the address."""
    state_order: str = field(default="", kw_only=True, metadata=HASHED_IF_SET)
    """The order or medal with its class, for a nomination that was proposed without one."""
    erase: tuple[Literal["honorific", "post", "address", "printed_details"], ...] = ()
    """The fields to empty, unless they are given a new value."""
    name_on_record: Annotated[str | None, LookedUp] = field(default=None, kw_only=True)
    """The name on the nominee's record, which drafts print, if it is no longer the case's."""
    endpoint = Endpoint("/spelling", "Correct a typing slip before the signature", stage="awaiting_decision")
    example = {"post": "Chuyên viên", "reason": "Lỗi đánh máy."}
    refusals = [
        errors.NomineeIsUnit,
        errors.SpellingUnchanged,
        errors.NotARespelling,
        errors.NameInCapitals,
        errors.StateOrderSettled,
        errors.StateOrderUnknown,
        errors.NameOfColleague,
        errors.NameInDraft,
        errors.NameOnIssuedDecision,
        errors.ParticularUnfit,
        errors.LineTooLong,
        errors.PrintedDetailsOutdated,
    ]

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        """Apply the correction. Without any change, sending the case's own name restores it on the record."""
        after = self._name_state_order(self._reword(case))
        old_line = case.name_on_paper
        new_line = after.name_on_paper
        if after.particulars.state_order != case.particulars.state_order:
            old_line = ", ".join(filter(None, (old_line, case.particulars.state_order)))
            new_line = f"{new_line}, {after.particulars.state_order}"
        if after == case:
            if not (self.name.strip() and self.name_on_record):
                raise errors.SpellingUnchanged()
            old_line = replace(case, subject_name=self.name_on_record).name_on_paper
        if after.particulars != case.particulars:
            after.particulars.check_printed_details_follow(case.particulars)
            after.particulars.check(case.subject_kind, rulebook.award(case.award_id))

        correction = SpellingCorrection(
            at=act.at,
            corrected_by=act.actor.name,
            reason=self.reason,
            old_line=old_line,
            new_line=new_line,
            old_name=case.subject_name,
            old_particulars=case.particulars,
            printed_address=after.particulars.address,
            stated_address=case.stated_address,
        )
        details = {"old_line": correction.old_line, "new_line": correction.new_line}
        if after.subject_name != case.subject_name:
            details[OLD_NAME_FACT] = case.subject_name
        elif after == case:
            details[RESTORED_NAME_FACT] = case.subject_name
        return Change(replace(after, spelling_corrections=(*case.spelling_corrections, correction)), details)

    def _reword(self, case: Nomination) -> Nomination:
        if self.may_reword(case):
            return replace(case, subject_name=self._respell_name(case), particulars=self._rewrite_particulars(case))
        has_words = any((self.name, self.honorific, self.post, self.address, self.printed_details, self.erase))
        if has_words or not self.may_name_state_order(case):
            raise errors.NomineeIsUnit()
        return case

    def _name_state_order(self, case: Nomination) -> Nomination:
        if self.state_order in {"", case.particulars.state_order}:
            return case
        if case.first_particulars.state_order:
            raise errors.StateOrderSettled(order=case.first_particulars.state_order)
        return replace(case, particulars=replace(case.particulars, state_order=self.state_order))

    def _respell_name(self, case: Nomination) -> str:
        name = " ".join(self.name.split()) or case.subject_name
        if name == case.subject_name:
            return name

        check_not_in_capitals(name, "name", is_person=case.subject_kind in NON_UNIT_SUBJECT_KINDS)
        # Compared with the first spelling, or small steps would add up to any name.
        if not differ_by_typo(name, case.first_spelling):
            raise errors.NotARespelling(name=name, proposed_name=case.first_spelling)
        return name

    def _rewrite_particulars(self, case: Nomination) -> Particulars:
        old_particulars = case.particulars
        return replace(
            old_particulars,
            honorific=self.honorific or (None if "honorific" in self.erase else old_particulars.honorific),
            post=self.post.strip() or ("" if "post" in self.erase else old_particulars.post),
            address=self.address.strip()
            or (case.home_unit_name if "address" in self.erase else old_particulars.address),
            printed_details=self.printed_details.strip()
            or ("" if "printed_details" in self.erase else old_particulars.printed_details),
        )

    @classmethod
    def is_called_for(cls, case: Nomination) -> bool:
        return cls.may_reword(case) or cls.may_name_state_order(case)

    @staticmethod
    def may_reword(case: Nomination) -> bool:
        return bool(case.subject_name) and not case.is_other_unit_itself

    @staticmethod
    def may_name_state_order(case: Nomination) -> bool:
        return case.first_particulars.lacks_state_order(case.award_id)
