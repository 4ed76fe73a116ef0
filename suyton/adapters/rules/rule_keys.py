"""Every key that a rule file may have. The parser's "Allowed:" messages and ``suyton rules keys`` come from here."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from suyton.adapters.rules import table_parsing, value_parsing
from suyton.adapters.toml_reader import Section
from suyton.domain.record.record import DISCIPLINE_LEVELS, INITIATIVE_SCOPES, RatingLevel
from suyton.domain.rules import allowance, award_rules
from suyton.domain.rules.policies import POLICIES, Policy, PolicyType
from suyton.domain.rules.rulebook import CandidateRule

ANY_NAME = "<name>"
"""Stands for a key that the file's author chooses, such as an award's id."""


@dataclass(frozen=True)
class KeySpec:
    meaning: str
    content: "str | TableSpec"
    """The values that are allowed, or the table below this key."""


@dataclass(frozen=True)
class TableSpec:
    keys: Mapping[str, KeySpec]
    title: str = ""
    """Set if the reference gives the table a section of its own. Otherwise its keys are listed with its parent's."""
    has_source: bool = False

    @property
    def all_keys(self) -> Mapping[str, KeySpec]:
        return {**self.keys, **SOURCE.keys} if self.has_source else self.keys


def _describe_choice(choices: Iterable[str]) -> str:
    return "one of " + ", ".join(f"`{choice}`" for choice in choices)


def _describe_list(choices: Iterable[str]) -> str:
    return "a list of " + ", ".join(f"`{choice}`" for choice in choices)


def _value(meaning: str, allowed_values: str) -> KeySpec:
    return KeySpec(meaning, TableSpec({"value": KeySpec(meaning, allowed_values)}, has_source=True))


def _each(meaning: str, names: Iterable[str], table: TableSpec) -> KeySpec:
    return KeySpec(meaning, TableSpec(dict.fromkeys(names, KeySpec(meaning, table))))


TEXT = "a text"
COUNT = "a whole number from 1"
YES_NO = "`true` or `false`"
DATE = "a date"
SHARE = 'a share such as `"4/5"`'
PAPERS = "a list of kinds of paper"
AWARDS = "a list of award ids"

SOURCE = TableSpec(
    {
        "citation": KeySpec("The regulation and its article. Required.", TEXT),
        "confirmed": KeySpec(
            "Whether `phrase` was found in the Law's text. Required; `false` for other texts.", YES_NO
        ),
        "phrase": KeySpec("The words of the source.", TEXT),
        "note": KeySpec("A remark for readers of the rules.", TEXT),
    },
    "Source",
)
LAST_DAY = TableSpec(
    {
        "month": KeySpec("The month. Required.", COUNT),
        "day": KeySpec("The day. Required.", COUNT),
        "years_later": KeySpec(
            "1 for a day in the year after the one under review. Left out: that year itself.", COUNT
        ),
    },
    "Last day",
    has_source=True,
)
BALLOT = TableSpec(
    {
        "threshold": _value("The votes needed, of all members.", f'{SHARE}, or `">1/2"`'),
        "quorum": _value("The members who must vote.", SHARE),
        "secret": _value("Whether the vote is secret.", YES_NO),
        "quota": _value(
            "The most candidates that one ballot puts forward.", f'{COUNT}, or `"{value_parsing.UNLIMITED}"`'
        ),
        "tie": _value("What settles a tie for the last place.", _describe_choice(award_rules.TieRule)),
        "form": _value(
            "Whether a voter answers for each candidate or marks some.", _describe_choice(award_rules.PaperForm)
        ),
        "choose_at_most": _value("The most marks on a paper of the form `choose`.", COUNT),
        "caps_yes": _value("Whether a paper may have no more yes votes than the quota.", YES_NO),
        "second_ballots": _value("How often tied candidates are voted on again.", COUNT),
        "recusal": _value(
            "What a unit does about its own nomination. Only for blocs.", _describe_choice(award_rules.Recusal)
        ),
        "secrecy_least": _value("The fewest papers for which secrecy is promised.", COUNT),
    },
    "Ballot",
)
EARLIER_AWARD = TableSpec(
    {
        "award": KeySpec("The award. Required.", "an award id"),
        "times": KeySpec("How often it was received.", COUNT),
        "within": KeySpec("It falls in this many years, ending with the year under review.", COUNT),
        "before": KeySpec("It is at least this many years old.", COUNT),
        "apart": KeySpec("The most years between two of them.", COUNT),
        "besides": KeySpec("What must be on record for the same years.", "a list of award ids and ratings"),
    },
    "Earlier award",
)
CONDITION = TableSpec(
    {
        "measure": KeySpec("What is checked. Required.", _describe_choice(award_rules.Measure)),
        "any_of": KeySpec(
            "What counts. Required for every measure that has a choice.",
            f"award ids; for ratings {_describe_list(RatingLevel)}; for initiatives {_describe_list(INITIATIVE_SCOPES)}; "
            f"for discipline {_describe_list(DISCIPLINE_LEVELS)}; or the name of one share or attested fact",
        ),
        "years": KeySpec("The number of years in a row, ending with the year under review.", COUNT),
        "count": KeySpec("The fewest initiatives, members or years of a movement.", COUNT),
        "at_least": KeySpec("The least share. Required for `share`.", SHARE),
        "evidence": KeySpec("The papers that prove it.", PAPERS),
        "held": KeySpec("Earlier awards, any of which proves an attested fact. A list of tables.", EARLIER_AWARD),
        "kinds": KeySpec(
            "The kinds of commendation that it is for. Left out: all.", _describe_list(award_rules.CommendationKind)
        ),
        "name_vi": KeySpec("The wording of a province's own attested fact.", TEXT),
        "name_en": KeySpec("The same in English.", TEXT),
        "formerly": KeySpec(
            "Earlier names of the condition and of its attested fact, which still count.", "a list of names"
        ),
    },
    "Condition",
    has_source=True,
)
GROUND = TableSpec(
    {
        "name_vi": KeySpec("The name. Required, unless the table only changes conditions.", TEXT),
        "name_en": KeySpec("The same in English.", TEXT),
        "kinds": KeySpec(
            "The kinds of commendation that it is for. Required for a new ground.",
            _describe_list(award_rules.CommendationKind),
        ),
        "subjects": KeySpec(
            "The nominees that it is for. Required for a new ground.", _describe_list(award_rules.SubjectKind)
        ),
        "evidence": KeySpec("The papers that it needs besides the dossier.", PAPERS),
        "condition": _each("A condition that must hold on this ground.", [ANY_NAME], CONDITION),
    },
    "Ground",
    has_source=True,
)
ALLOWANCE = TableSpec(
    {
        "per": KeySpec("Who shares the places. Required.", _describe_choice(allowance.AllowanceScope)),
        "if_exceeded": KeySpec("What happens to a case over it. Required.", _describe_choice(allowance.IfExceeded)),
        "number": KeySpec("The number of places. Give this or `share`.", "a whole number from 0"),
        "share": KeySpec("The places as a share.", 'a share such as `"10%"` or `"1/3"`'),
        "share_of": KeySpec("What `share` is a share of.", _describe_choice(allowance.ShareBase)),
        "rounding": KeySpec("How a share is rounded. Left out: down.", _describe_choice(allowance.Rounding)),
        "of_award": KeySpec("The other award whose nominees are the base of `award_nominees`.", "an award id"),
        "except_ground": KeySpec("Nominees on this ground take no place.", "a ground's name"),
        "counted_from": KeySpec("The step at which a case takes its place.", _describe_choice(allowance.Milestone)),
        "recipients": KeySpec(
            "The nominees that are counted. Left out: all.", _describe_choice(allowance.RecipientGroup)
        ),
        "commendation": KeySpec("Only for this kind of commendation.", _describe_choice(award_rules.CommendationKind)),
        "bloc_ids": KeySpec(
            "Only for each of these blocs, instead of the other allowances per bloc.", "a list of bloc ids"
        ),
        "unit_ids": KeySpec("Only for each of these units.", "a list of unit ids"),
        "unit_kind": KeySpec(
            "Only for each unit of this kind that no allowance names.", _describe_choice(award_rules.UnitKind)
        ),
        "other_units": KeySpec("Only for each unit that no allowance names by id or kind.", YES_NO),
    },
    "Allowance",
    has_source=True,
)
ROUTE = TableSpec(
    {
        "stations": KeySpec(
            "The bodies in order. Required.",
            _describe_list(station for station in award_rules.Station if station != "opinions"),
        ),
        "dossier": KeySpec(
            "The papers that replace the award's `dossier`. Not for a route that ends in `_within`.", PAPERS
        ),
    },
    "Route",
    has_source=True,
)
PRIZE = TableSpec(
    {
        "multiple": KeySpec("The multiple of the base wage. Give this or `vnd`.", 'a text such as `"1.5"`'),
        "vnd": KeySpec("A fixed sum.", COUNT),
        "by_class": KeySpec("The multiples for the first, second and third class of `order`.", "a list of three texts"),
        "order": KeySpec("The State order that carries the prize.", TEXT),
    },
    "Prize",
    has_source=True,
)
DEFAULTS = TableSpec(
    {
        "candidates": _value(
            "Who stands in a bloc's ballot: any member, or those who lead.", _describe_choice(CandidateRule)
        ),
        "signed_for_by": _value("Who may sign for the Chairman.", _describe_list(("vice_chairman", "chairman"))),
        "publication": _value("The working days for which a name is open to objections.", COUNT),
        "bloc_ballot": KeySpec("The bloc's vote.", BALLOT),
        "council_ballot": KeySpec("The council's vote.", BALLOT),
        table_parsing.UNIT_CUT_OFF: _each(
            "The last day for this kind of unit, instead of `cut_off`.", award_rules.UnitKind, LAST_DAY
        ),
    },
    "Defaults",
)
AWARD = TableSpec(
    {
        "name_vi": KeySpec("The name of a new award.", TEXT),
        "name_en": KeySpec("The same in English.", TEXT),
        "category": KeySpec("Whether a new award is a title.", _describe_choice(award_rules.AwardCategory)),
        "created_by": KeySpec("The text that creates a new award.", SOURCE),
        "subjects": _value("Who may receive it.", _describe_list(award_rules.SubjectKind)),
        "units": _value("The kinds of unit that may receive it.", _describe_list(award_rules.UnitKind)),
        "decided_by": _value("Who decides.", _describe_choice(award_rules.LAST_STATION_BY_AUTHORITY)),
        "dossier": _value("The papers that a nomination needs.", PAPERS),
        "cut_off": KeySpec("The last day to send a year's dossier.", LAST_DAY),
        table_parsing.UNCONFIRMED_CUT_OFF: _each(
            "An earlier last day for this kind of unit that only causes a warning.", award_rules.UnitKind, LAST_DAY
        ),
        "route": _each(
            "The route for this kind; with `_within`, for a unit's people and teams.", value_parsing.ROUTES, ROUTE
        ),
        "requirement": _each("A condition that must hold on every ground.", [ANY_NAME], CONDITION),
        "ground": _each("One of the alternative grounds for the award.", [ANY_NAME], GROUND),
        "allowance": _each("A limit on the number of awards.", [ANY_NAME], ALLOWANCE),
        "prize": _each("The prize for this kind of nominee.", award_rules.SubjectKind, PRIZE),
        "opinions": _value("The bodies that are asked after the council.", "names, with `;` in turn and `+` together"),
        "publication_after_council": _value("The working days of publication after those opinions.", COUNT),
        "orders": _value("The State orders that it may be.", "a list of names"),
        "medals": _value("The State medals that it may be.", "a list of names"),
        "given_name": _value("The province's name for the commemorative medal.", TEXT),
        "given_name_en": _value("The same in English.", TEXT),
        "retired": _value("Whether the province no longer gives its own award.", YES_NO),
        **DEFAULTS.keys,
    },
    "Award",
)


def _describe_policy(policy: Policy) -> KeySpec:
    match policy.type:
        case PolicyType.CHOICE:
            return _value(policy.meaning, _describe_choice(policy.options))
        case PolicyType.LIST:
            return _value(policy.meaning, _describe_list(policy.options))
        case PolicyType.TEXT:
            return _value(policy.meaning, TEXT)
        case PolicyType.LAST_DAY:
            return KeySpec(policy.meaning, LAST_DAY)


POLICY_TABLE = TableSpec({name: _describe_policy(policy) for name, policy in POLICIES.items()}, "Policies")
GENERAL_RULE = TableSpec(
    {
        "awards": KeySpec("The awards between which it applies. Left out: all.", AWARDS),
        "except_between": KeySpec("The awards between which it does not apply.", AWARDS),
        "months_left": KeySpec("The months after a disciplinary period that let the rest of a year count.", COUNT),
    },
    "Rule across awards",
    has_source=True,
)
_BASE_WAGE = TableSpec(
    {"valid_from": KeySpec("Its first day. Required.", DATE), "vnd": KeySpec("The monthly amount. Required.", COUNT)},
    "Base wage",
    has_source=True,
)
_VERSION = KeySpec("Raise it when you change the file after cases were opened.", COUNT)
_OVERLAY_HEADER = {
    "id": KeySpec("The file's name in the editions of the rules. Required.", TEXT),
    "province_id": KeySpec("The province. Required.", TEXT),
    "version": _VERSION,
    "calendar": KeySpec("The name, without `.toml`, of a file of days off beside this one.", TEXT),
}
_PACK_HEADER = {
    "id": KeySpec("The name of the pack's folder. Required.", TEXT),
    "title": KeySpec("The texts that it implements. Required.", TEXT),
    "valid_from": KeySpec("Its first day. Required.", DATE),
    "because": KeySpec("Why cases follow it, in Vietnamese. Required.", TEXT),
    "version": _VERSION,
    "based_on": KeySpec("The pack whose rules it inherits.", "a pack's id"),
    "without": KeySpec("The inherited rules that it leaves out.", "a list of paths"),
    "amends": KeySpec("The texts that have been amended since.", "a list of names"),
}
_LIMITS = dict.fromkeys(table_parsing.LIMITS, _value("A time limit, or the score scale.", COUNT))
_MONEY = {
    "base_wage": KeySpec("The base wages. A list of tables.", _BASE_WAGE),
    "rounding": _value("Prizes are rounded up to a multiple of this amount.", COUNT),
}
RULE_FILE = TableSpec(
    {
        "overlay": KeySpec("The head of a province's file.", TableSpec(_OVERLAY_HEADER, "Overlay")),
        "pack": KeySpec("The head of a national pack.", TableSpec(_PACK_HEADER, "Pack")),
        "award": _each("The rules of one award.", [ANY_NAME], AWARD),
        "default": KeySpec(
            "The rules for every award for which the file sets none. They never loosen a pack's rule.", DEFAULTS
        ),
        "policy": KeySpec("How the province works.", POLICY_TABLE),
        "general": _each("A rule across awards. It applies if it is there.", award_rules.GeneralRuleId, GENERAL_RULE),
        "limit": KeySpec("", TableSpec(_LIMITS)),
        "bloc_score_maximum": KeySpec(
            "", TableSpec({ANY_NAME: _value("The score scale of the bloc with this id.", COUNT)})
        ),
        "money": KeySpec("", TableSpec(_MONEY)),
    },
    "File",
)


def check_keys_known(section: Section, table: TableSpec = RULE_FILE) -> None:
    """Raise DataFileFault for the first unknown key at any depth, listing the keys that its table allows."""
    keys = table.all_keys
    for name in section.list_keys():
        key_spec = keys.get(name) or keys.get(ANY_NAME)
        if key_spec is None:
            section.raise_invalid_key(name, "is not known here", ", ".join(keys))
        if isinstance(key_spec.content, TableSpec):
            for inner_section in section.list_inner_tables(name):
                check_keys_known(inner_section, key_spec.content)
