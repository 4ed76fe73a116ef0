"""The columns of a list of proposals, and the ways in which offices write them."""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from api.services.imports.context import ImportContext
from suyton.adapters.spreadsheets.choice_lists import Column, FindCode, ListFormat
from suyton.adapters.spreadsheets.headings import Clues
from suyton.adapters.spreadsheets.mapping import IGNORED, ListMapping
from suyton.domain import office_phrases as phrases
from suyton.domain.names import fix_all_caps, is_same_name
from suyton.domain.nomination.particulars import INDIVIDUAL_ONLY_FIELDS, Honorific, requires_state_order
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import NON_UNIT_SUBJECT_KINDS, CommendationKind, Occupation, SubjectKind
from suyton.wording import Language

NAME_HEADINGS = ("Họ và tên", "Họ tên", "Tên cá nhân")
NAME_PATTERN = "(cap bac |hoc ham |hoc vi |chuc danh |va )*ho (va )?ten"
NAME_PARTS = "ho( va)?|ten|(ho (va )?)?(ten |chu )?(dem|lot)"

_OTHER_NAMES = re.compile(
    r"\b(dai dien|truong|lanh dao|dung dau|giam doc|chu tich|phu trach|lien he|dau moi|nguoi (ky|lap)|ghi chu|que)\b"
)
"""Headings of columns whose names are not those of the nominees."""
NAME_CLUES = Clues(
    pattern=(
        f"{NAME_PATTERN}|ten (cua )?(tap the|ca nhan)|(nguoi|doi tuong) (duoc|de nghi)"
        "|(tap the|ca nhan) (va |hoac )?(ca nhan|tap the|duoc|de nghi)"
    ),
    parts=NAME_PARTS,
    fallbacks=("tap the|ca nhan", "(ten )?(co quan )?don vi( duoc .*)?", "doi tuong"),
    recognize=lambda text: phrases.is_person_name(text) or phrases.is_unit_name(text),
    outranks_fallbacks=lambda heading, text: (
        not _OTHER_NAMES.search(heading) and phrases.is_person_rather_than_unit(text)
    ),
)
AWARD_CLUES = Clues(
    pattern="hinh thuc|danh hieu|de nghi( khen| tang| cong nhan| xet|$)|(muc|loai) khen|khen thuong$",
    read_label=phrases.get_label_if_names_award,
    split=phrases.split_awards,
)
_SUMMARY_CLUES = Clues(
    pattern="(tom tat |trich ngang |noi dung )?thanh tich|tom tat|ly do|noi dung|trich yeu",
    recognize=lambda text: text.count(" ") >= 3 and not phrases.is_job_title(text),
)
BIRTH_CLUES = Clues(pattern="((ngay|thang|nam|va) )+sinh|sinh (ngay|nam)|(ns|ntns)$|(date|year) of birth")
STAFF_NUMBER_CLUES = Clues(pattern="(ma( so)?|so hieu) (can bo|cong chuc|vien chuc|nhan vien|cb|nv)|staff number")


def list_proposal_columns(
    ctx: ImportContext, rules: Collection[AwardRule], kind: CommendationKind, *languages: Language
) -> list[Column]:
    """List the columns that these awards use, with choices in these languages."""

    def label(vocabulary: str, codes: Iterable[str]) -> dict[str, str]:
        unique = list(dict.fromkeys(codes))
        return {ctx.wording.get_label(lang, vocabulary, c): c for lang in languages for c in unique}

    occupations = label("occupation", (occupation.value for occupation in Occupation))
    grounds = {
        (ground.name_vi if language == "vi" else ground.name_en): ground.name_vi
        for language in languages
        for rule in rules
        for ground in rule.grounds
        if kind in ground.kinds
    }
    columns = [
        Column(
            "subject_name",
            ctx.say("list.subject_name"),
            30,
            is_needed=True,
            also_headed=(*NAME_HEADINGS, "Tập thể, cá nhân", "Tên tập thể"),
            clues=NAME_CLUES,
        ),
        Column(
            "subject_kind",
            ctx.say("list.subject_kind"),
            choices=label("subject_kind", (subject for rule in rules for subject in rule.subjects)),
            clues=Clues(pattern="loai doi tuong", read_label=phrases.read_subject_kind_label),
        ),
        Column(
            "occupation",
            ctx.say("page.proposal.occupation"),
            30,
            occupations,
            guess=phrases.guess_occupation,
            clues=Clues(recognize=occupations.get),
            derived_from="post",
            asks_if_empty=True,
        ),
        Column(
            "award_id",
            ctx.say("list.award_id"),
            44,
            label("award", (rule.id for rule in rules)),
            is_needed=True,
            guess=phrases.guess_award,
            clues=AWARD_CLUES,
            asks_if_empty=True,
        ),
        Column(
            "summary",
            ctx.say("list.summary"),
            70,
            also_headed=("Tóm tắt thành tích", "Thành tích"),
            clues=_SUMMARY_CLUES,
            asks_if_empty=True,
        ),
        Column("initiatives", ctx.say("list.initiatives"), 40),
        Column("ground_id", ctx.say("list.ground_id"), 44, grounds),
        Column(
            "honorific",
            ctx.say("field.honorific"),
            24,
            label("honorific", Honorific),
            guess=lambda text: {"ông": "mr", "bà": "ms"}.get(text.lower().strip(":."), IGNORED),
            clues=Clues(pattern="gioi tinh|ong ba|ong$|danh xung|nam nu", date_field="birth"),
        ),
        Column(
            "post",
            ctx.say("field.post"),
            24,
            clues=Clues(
                "chuc (vu|danh)|cong viec|vi tri|nghe nghiep|nhiem vu (duoc|chinh|dam)", recognize=phrases.is_job_title
            ),
        ),
        Column(
            "address",
            ctx.say("field.address"),
            24,
            also_headed=("Đơn vị công tác", "Nơi công tác"),
            clues=Clues(
                "(ten |thuoc )?(don vi|co quan)(?! tinh)|dia chi|noi (o|lam)|phong ban|khoa|truong$", spans_rows=True
            ),
        ),
        Column("nationality", ctx.say("field.nationality"), 24),
        Column(
            "is_posthumous", ctx.say("field.is_posthumous"), 24, dict.fromkeys(label("field", ["is_posthumous"]), "yes")
        ),
        Column(
            "state_order",
            ctx.say("field.state_order"),
            24,
            {order: order for rule in rules for order in rule.orders},
            derived_from="award_id",
            asks_if_empty=True,
        ),
    ]
    has_people = any(SubjectKind.INDIVIDUAL in rule.subjects for rule in rules)
    is_used = dict.fromkeys((*INDIVIDUAL_ONLY_FIELDS, "occupation"), has_people) | {
        "initiatives": any(rule.asks_for_initiatives(kind) for rule in rules),
        "ground_id": bool(grounds),
        "state_order": any(map(requires_state_order, rules)),
    }
    return [column for column in columns if is_used.get(column.id, True)]


def build_proposal_spreadsheet_format(
    ctx: ImportContext, unit_id: str, awards: Mapping[str, AwardRule], kind: CommendationKind, mapping: ListMapping
) -> ListFormat:
    columns = list_proposal_columns(ctx, awards.values(), kind, *ctx.languages)
    if any(column.id == "post" for column in columns):  # these only tell namesakes apart, so the template lacks them
        columns.append(Column("birth", ctx.say("list.birth"), clues=BIRTH_CLUES))
        columns.append(Column("staff_number", ctx.say("field.staff_number"), clues=STAFF_NUMBER_CLUES))
    by_id = {column.id: column for column in columns}
    refiner = _ProposalRefiner(ctx.name_lookup.get_unit_name(unit_id), awards, by_id, mapping.fix_capitals)
    return ListFormat(
        columns, refiner.normalise_row, _row_lacks_award_and_summary, has_doubtful_name=_has_doubtful_name
    )


def _has_doubtful_name(texts: Mapping[str, str], find_code: FindCode) -> bool:
    is_person = find_code("subject_kind", texts["subject_kind"]) == SubjectKind.INDIVIDUAL
    return phrases.has_several_names_or_remark(texts["subject_name"], is_person=is_person)


def _row_lacks_award_and_summary(texts: Mapping[str, str], mapped: Collection[str]) -> bool:
    return "award_id" in mapped and not (texts["award_id"] or texts["summary"])


@dataclass(frozen=True)
class _ProposalRefiner:
    """Works out a row's kind of nominee, and the fields that depend on it."""

    unit_name: str
    awards: Mapping[str, AwardRule]
    columns: Mapping[str, Column]
    fix_capitals: bool

    def normalise_row(self, texts: dict[str, str], find_code: FindCode) -> None:
        rule = self.awards.get(find_code("award_id", texts["award_id"]))
        if not texts["subject_kind"]:
            texts["subject_kind"] = self._guess_subject_kind(texts["subject_name"], texts.get("post", ""), rule)
        kind = find_code("subject_kind", texts["subject_kind"])
        if kind == SubjectKind.INDIVIDUAL and "occupation" in texts:
            self._normalise_individual_row(texts, find_code)
        else:
            self._normalise_collective_row(texts, rule, kind)
        if is_same_name(texts["address"], self.unit_name):
            texts["address"] = ""
        if self.fix_capitals:
            name, is_person = texts["subject_name"], kind in NON_UNIT_SUBJECT_KINDS
            texts["subject_name"] = fix_all_caps(name, is_person=is_person)
        if texts.get("state_order") == "":
            if not (rule and requires_state_order(rule)):
                del texts["state_order"]
            elif not self.columns["award_id"].find_choice(texts["award_id"]):
                texts["state_order"] = texts["award_id"]  # “Huân chương Lao động hạng Ba”

    def _guess_subject_kind(self, name: str, post: str, rule: AwardRule | None) -> str:
        subjects = rule.subjects if rule else tuple(SubjectKind)
        is_unit = is_same_name(name, self.unit_name)
        guess = phrases.guess_subject_kind(name) or (SubjectKind.COLLECTIVE if is_unit else "")
        if guess == SubjectKind.ENTERPRISE and guess not in subjects:
            guess = SubjectKind.COLLECTIVE
        if guess and (guess in subjects or SubjectKind.INDIVIDUAL in subjects):
            return guess
        # A household goes by its head's name, and a name of two words may be a village's.
        is_named_person = not guess and phrases.is_person_name(fix_all_caps(name, is_person=True))
        is_person = is_named_person and (len(name.split()) > 2 or phrases.is_job_title(post))
        if SubjectKind.INDIVIDUAL in subjects or (is_person and SubjectKind.HOUSEHOLD not in subjects):
            return SubjectKind.INDIVIDUAL
        return subjects[0]

    def _normalise_individual_row(self, texts: dict[str, str], find_code: FindCode) -> None:
        person = phrases.split_person_cell(texts["subject_name"])
        texts["subject_name"] = person.name
        texts["honorific"] = texts["honorific"] or person.honorific
        post = (person.post if texts["post"] in person.post else texts["post"]).replace("\n", ", ")
        if self.columns["occupation"].find_choice(post):
            texts["occupation"], post = texts["occupation"] or post, ""
        if not texts["occupation"]:
            # “Giám đốc” tells nothing without the workplace.
            placed = f"{post}, {texts['address'] or self.unit_name}"
            needs_place = phrases.is_job_title(post) and not find_code("occupation", post)
            texts["occupation"] = placed if needs_place else post
        # Papers print the unit after the post anyway.
        texts["post"] = re.sub(rf"(?i)(,| [-–]) {re.escape(self.unit_name)}$", "", post)

    def _normalise_collective_row(self, texts: dict[str, str], rule: AwardRule | None, kind: str) -> None:
        texts["address"] = texts["address"] or texts.get("post", "")  # “Chức vụ, đơn vị công tác”
        for name in ("occupation", "post", "honorific", "birth", "staff_number"):
            texts.pop(name, None)
        is_for_people = rule and rule.id == "advanced_worker" and kind == SubjectKind.COLLECTIVE
        if is_for_people and "advanced_labour_collective" in self.awards:
            texts["award_id"] = "advanced_labour_collective"  # both are shortened to “LĐTT”
