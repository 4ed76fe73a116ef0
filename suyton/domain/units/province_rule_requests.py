"""The acts by which a province sets its own rules, allowances, awards and working days."""

from abc import abstractmethod
from dataclasses import field, replace
from datetime import date
from typing import Annotated

from suyton.domain import errors
from suyton.domain.endpoint_declaration import Endpoint
from suyton.domain.name_matching import slugify_name
from suyton.domain.procedure import Act, Change, drop_empty_values
from suyton.domain.request import LookedUp, Remark
from suyton.domain.rules.allowance import Allowance, AllowanceTerms, check_allowance
from suyton.domain.rules.award_rules import AwardCategory, Citation
from suyton.domain.rules.province_rules import (
    ALLOWANCE_RULE,
    BASE_WAGE_RULE,
    AwardAdviser,
    OwnAward,
    OwnDay,
    OwnRule,
    OwnRules,
    move_wage_date_to_path,
)
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.text.money_parsing import parse_vnd
from suyton.domain.units.province_settings import OnProvinceSettings, ProvinceSettings


class OnOwnRules(OnProvinceSettings):
    """Base class of the acts that create a new edition of the province's own rules. Open cases keep their edition."""

    editions: Annotated[tuple[str, str], LookedUp] = field(default=("", ""), kw_only=True)
    """The editions for new cases before and after this act."""

    @abstractmethod
    def apply_to_own_rules(self, province_rules: OwnRules) -> Change[OwnRules]: ...

    def apply_change(self, case: ProvinceSettings, act: Act, rulebook: Rulebook) -> Change[ProvinceSettings]:
        change = self.apply_to_own_rules(case.rules)
        old_edition_id, new_edition_id = self.editions
        details = {**change.facts, "edition_before": old_edition_id, "edition": new_edition_id}
        return Change(replace(case, rules=change.state), drop_empty_values(details))


def _build_legal_source_details(source: str, *, is_checked: bool) -> dict[str, str]:
    return {"source": source, "checked": "confirmed" if is_checked else "unconfirmed"}


class SetRule(OnOwnRules):
    """Set a rule of the province's own, for one award or for all, citing its legal source.

    `rule` is the provision's path in a rule pack, without the award. `value` is one text, the
    stations of a route, or empty for no limit.
    """

    rule: str
    value: tuple[str, ...]
    source: str
    is_checked: bool
    """Whether somebody checked the rule against its source."""
    award_id: str = ""
    remark: Remark = ""
    endpoint = Endpoint("/rules", "Set a provincial rule")
    example = {"rule": "council_ballot.quorum", "value": ["3/4"],
               "source": "Quyết định 12/2026/QĐ-UBND Điều 5", "is_checked": True, "award_id": "",
               "remark": ""}  # fmt: skip
    refusals = [
        errors.RuleValueWrong,
        errors.RuleBelowLaw,
        errors.RequiredRuleMissing,
        errors.RuleConflict,
        errors.AwardUnknown,
        errors.RuleAlreadySet,
    ]

    @property
    def province_rule(self) -> OwnRule:
        citation = Citation(self.source, self.is_checked)
        rule, value = move_wage_date_to_path(self.rule, self.value)
        return OwnRule(rule=rule, award_id=self.award_id, value=value, citation=citation, note=self.remark)

    def apply_to_own_rules(self, province_rules: OwnRules) -> Change[OwnRules]:
        if self.rule.startswith(BASE_WAGE_RULE) and self.value and parse_vnd(self.value[0]) is None:
            raise errors.RuleValueWrong(rule="base_wage", shape="wage")
        details = {"own_rule": self.rule, "award": self.award_id, "own_value": ", ".join(self.value)}
        return Change(
            province_rules.with_override(self.province_rule),
            details | _build_legal_source_details(self.source, is_checked=self.is_checked),
        )


class SetAllowance(AllowanceTerms, OnOwnRules):
    """Limit how many of an award a unit, bloc, movement, sitting or year may have.

    It replaces the award's allowance of the same name. To remove it, take back the rule `allowance.<id>`.
    """

    name: str
    """Tells the award's allowances apart."""
    award_id: str
    """The award that is limited."""
    source: str
    """The regulation and article that set it."""
    is_checked: bool
    """Whether somebody checked the allowance against its source."""
    endpoint = Endpoint("/allowances", "Set a provincial allowance")
    example = {"name": "Mỗi năm", "award_id": "provincial_emulation_fighter", "per": "year", "number": 10,
               "other_units": False, "if_exceeded": "refuse", "source": "Quyết định 12/2026/QĐ-UBND Điều 3",
               "is_checked": True}  # fmt: skip
    refusals = [
        errors.AllowanceInvalid,
        errors.RuleValueWrong,
        errors.RuleBelowLaw,
        errors.RuleConflict,
        errors.AwardUnknown,
        errors.RuleAlreadySet,
    ]

    @property
    def rule(self) -> str:
        return f"{ALLOWANCE_RULE}.{slugify_name(self.name)}"

    def apply_to_own_rules(self, province_rules: OwnRules) -> Change[OwnRules]:
        check_allowance(
            Allowance(id=slugify_name(self.name), award_id=self.award_id, source=self.source, **self.get_terms())
        )
        rule_request = SetRule(
            actor=self.actor,
            rule=self.rule,
            value=self.list_term_texts(),
            source=self.source,
            is_checked=self.is_checked,
            award_id=self.award_id,
        )
        return rule_request.apply_to_own_rules(province_rules)


class TakeBackRule(OnOwnRules):
    """Remove a rule of the province's own, so that the common rule applies again."""

    rule: str
    award_id: str = ""
    remark: Remark = ""
    endpoint = Endpoint("/rules/end", "Use the common rule again")
    example = {"rule": "council_ballot.quorum", "award_id": "",
               "remark": "Quy chế mới không còn quy định"}  # fmt: skip
    refusals = [errors.RequiredRuleMissing, errors.RuleConflict]

    def apply_to_own_rules(self, province_rules: OwnRules) -> Change[OwnRules]:
        changed_rules = province_rules.without_override(province_rules.get_rule(self.rule, self.award_id))
        return Change(changed_rules, {"own_rule": self.rule, "award": self.award_id})


class SetAward(OnOwnRules):
    """Create an award of the province's own or, with `award_id`, change one. The Chairman decides it.

    Its ballots, last day and other rules are set like those of any award. The rule `retired` ends it.
    """

    name_vi: str
    category: AwardCategory
    subjects: tuple[str, ...]
    """Who may receive it: `collective`, `enterprise`, `individual`, `household`."""
    kinds: tuple[str, ...]
    """The kinds of commendation that it is given for, such as `merit` or `external`."""
    advised_by: AwardAdviser
    dossier: tuple[str, ...]
    """The kinds of paper that a nomination needs."""
    source: str
    is_checked: bool
    name_en: str = ""
    """The English name; by default the Vietnamese one."""
    begins_in_bloc: bool = False
    """Whether a bloc first votes on the units that are nominated for yearly merit."""
    conditions: tuple[str, ...] = ()
    """Any of `never_held`, `not_posthumous`, `never_disciplined` and `foreigner`."""
    standards: tuple[str, ...] = ()
    """Further conditions in the province's own words. Each must be attested on the nominee's record."""
    prize_multiple: str = ""
    """The prize as a multiple of the base wage, such as `1.5`."""
    prize_vnd: str = ""
    """The prize as a fixed sum, instead of a multiple."""
    award_id: str = ""
    endpoint = Endpoint("/awards", "Create or change a provincial award")
    example = {"name_vi": "Công dân ưu tú", "category": "emulation_title", "subjects": ["individual"],
               "kinds": ["merit"], "advised_by": "council", "dossier": ["submission_letter", "achievement_report"],
               "source": "Quyết định 71/2026/QĐ-UBND Điều 3", "is_checked": True, "name_en": "Outstanding citizen",
               "begins_in_bloc": False, "conditions": ["never_held", "not_posthumous"], "standards": [],
               "prize_multiple": "", "prize_vnd": "20000000", "award_id": ""}  # fmt: skip
    refusals = [errors.OwnAwardInvalid, errors.RuleConflict, errors.NameTaken, errors.RuleAlreadySet]

    def apply_to_own_rules(self, province_rules: OwnRules) -> Change[OwnRules]:
        name = " ".join(self.name_vi.split())
        award = OwnAward(
            id=province_rules.get_award(self.award_id).id
            if self.award_id
            else province_rules.choose_new_award_id(name),
            name_vi=name,
            name_en=" ".join(self.name_en.split()) or name,
            category=self.category,
            subjects=self.subjects,
            kinds=self.kinds,
            begins_in_bloc=self.begins_in_bloc,
            advised_by=self.advised_by,
            conditions=self.conditions,
            standards=self.standards,
            dossier=self.dossier,
            prize_multiple=self.prize_multiple,
            prize_vnd=self.prize_vnd,
            citation=Citation(self.source, self.is_checked),
        )
        details = {"award": award.id, "new_name": name}
        return Change(
            province_rules.with_award(award),
            details | _build_legal_source_details(self.source, is_checked=self.is_checked),
        )


class SetDay(OnOwnRules):
    """Make a day a working day, or a day off, in this province only."""

    day: date
    is_worked: bool
    occasion: str
    source: str
    is_checked: bool
    endpoint = Endpoint("/days", "Set a provincial day off or working day")
    example = {"day": "2026-06-12", "is_worked": False, "occasion": "Ngày thành lập tỉnh",
               "source": "Quyết định 40/QĐ-UBND", "is_checked": True}  # fmt: skip
    refusals = [errors.RuleAlreadySet]

    def apply_to_own_rules(self, province_rules: OwnRules) -> Change[OwnRules]:
        citation = Citation(self.source, self.is_checked)
        changed_rules = province_rules.with_override(OwnDay(self.day, self.is_worked, self.occasion, citation))
        detail_name = "day_worked" if self.is_worked else "day_off"
        details = {detail_name: self.day.isoformat(), "occasion": self.occasion}
        return Change(changed_rules, details | _build_legal_source_details(self.source, is_checked=self.is_checked))


class TakeBackDay(OnOwnRules):
    """Remove the province's own setting for a day, so that the common calendar applies again."""

    day: date
    remark: Remark = ""
    endpoint = Endpoint("/days/end", "Withdraw a provincial day off or working day")
    example = {"day": "2026-06-12", "remark": ""}

    def apply_to_own_rules(self, province_rules: OwnRules) -> Change[OwnRules]:
        return Change(
            province_rules.without_override(province_rules.get_day_override(self.day)),
            {"day_taken_back": self.day.isoformat()},
        )


OWN_RULE_REQUESTS: tuple[type[OnOwnRules], ...] = (SetRule, SetAllowance, TakeBackRule, SetAward, SetDay, TakeBackDay)
