"""Scoring in a bloc: self-score, cross-check by another unit, adoption by the conference.

The same code serves two scales: the bloc's table of criteria or, without one, a sheet whose only
criterion is the total. All three scores of a unit are stored, and each difference from the previous
one needs a reason.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from decimal import Decimal

from suyton.domain import errors
from suyton.domain.audit import ABOVE_CHECK_FACT, CORRECTED_SCORES_FACT, UNRANKED_FACT
from suyton.domain.authority import Actor, Role
from suyton.domain.procedure import Change, drop_empty_values
from suyton.domain.round import score_table
from suyton.domain.round.parent_units import limit_actor_to_round
from suyton.domain.round.procedure import RoundAct
from suyton.domain.round.score_table import (
    ZERO,
    CriterionKind,
    KeptSheet,
    ScoreLine,
    ScoreSheet,
    ScoreTable,
    SheetKind,
    SheetLine,
)
from suyton.domain.round.state import BlocRound, with_unit_scores
from suyton.domain.rules.policies import EqualScores
from suyton.domain.rules.rulebook import Rulebook

NO_SCORE = "–"
"""Stands in a refusal for a score that was never given."""

TOTAL_CRITERION_CODE = ""
"""The code of the only criterion when a unit gets just a total score."""

# --- the scales ----------------------------------------------------------------------------------


@dataclass(frozen=True)
class FilledSheet:
    """The points entered for one unit. ``reason`` applies to the whole sheet."""

    unit_id: str
    lines: tuple[SheetLine, ...]
    reason: str = ""


@dataclass(frozen=True)
class SheetScore:
    total: Decimal
    sheet: ScoreSheet | None = None
    """The sheet to store in the database; None for a bare total, which the round's state holds."""
    changes: Mapping[str, str] = field(default_factory=dict)
    """The audit facts for each criterion whose points changed."""

    @property
    def sheet_hash_and_points(self) -> KeptSheet | None:
        return self.sheet.kept if self.sheet else None


@dataclass(frozen=True)
class TotalScale:
    maximum: int

    def validate_and_score(self, kind: SheetKind, unit: ScoreLine, by_unit: str, filled: FilledSheet) -> SheetScore:
        (score,) = (line.points for line in filled.lines)
        if not score.is_finite() or not 0 <= score <= self.maximum:
            raise errors.ScoreOutOfRange(maximum=self.maximum, given=str(score), unit=unit.unit_name)
        if kind is not SheetKind.SELF:
            before = unit.self_score if kind is SheetKind.CROSS else unit.latest
            _check_score_change_has_reason(unit, before, score, filled.reason)
        return SheetScore(score)


@dataclass(frozen=True)
class TableScale:
    table: ScoreTable

    def validate_and_score(self, kind: SheetKind, unit: ScoreLine, by_unit: str, filled: FilledSheet) -> SheetScore:
        """Validate and total a score sheet, and describe how it differs from the unit's previous sheet."""
        table = self.table
        lines = filled.lines
        previous_sheet = {SheetKind.CROSS: unit.self_sheet, SheetKind.FINAL: unit.latest_sheet}.get(kind)
        if kind is SheetKind.SELF:
            for error in score_table.find_missing_evidence(table, lines):
                raise error

        if kind is SheetKind.FINAL and previous_sheet:  # omitted criteria keep their points
            filled_codes = {line.code for line in lines}
            previous_points = zip(table.criteria, previous_sheet.points, strict=True)
            lines += tuple(
                SheetLine(criterion.code, points)
                for criterion, points in previous_points
                if criterion.code not in filled_codes
            )
        lines = score_table.validate_and_fill_sheet(table, lines)

        sheet = ScoreSheet(
            kind=kind, unit_id=unit.unit_id, by_unit_id=by_unit, table_version=table.version, lines=lines
        )
        total = score_table.compute_total_score(table, sheet.kept.points)

        if previous_sheet:
            descriptions_by_code = score_table.describe_point_changes(
                table, previous_sheet.points, lines, unit.unit_name
            )
            changes = {f"criterion:{code}": description for code, description in descriptions_by_code.items()}
            return SheetScore(total, sheet, changes)
        if kind is SheetKind.FINAL:
            _check_score_change_has_reason(unit, None, total, filled.reason)
        return SheetScore(total, sheet)


Scale = TotalScale | TableScale


def get_total_only_scale(round_: BlocRound, rulebook: Rulebook) -> TotalScale:
    """Return the scale for total scores. Raise ScoredByTable if the bloc has a table."""
    if round_.table is not None:
        raise errors.ScoredByTable(version=round_.table.version)
    return TotalScale(rulebook.get_score_maximum(round_.bloc_id))


def get_table_scale(round_: BlocRound, version: int) -> TableScale:
    """Return the score table's scale. Raise NoScoreTable, or ScoreSheetOutdated if ``version`` is not current."""
    table = get_score_table(round_)
    if table.version != version:
        raise errors.ScoreSheetOutdated(given=version, version=table.version)
    return TableScale(table)


def get_score_table(round_: BlocRound) -> ScoreTable:
    if round_.table is None:
        raise errors.NoScoreTable()
    return round_.table


def build_total_only_sheet(unit_id: str, score: Decimal, reason: str = "") -> FilledSheet:
    return FilledSheet(unit_id, (SheetLine(TOTAL_CRITERION_CODE, score),), reason)


def _check_score_change_has_reason(unit: ScoreLine, before: Decimal | None, after: Decimal, reason: str) -> None:
    if before != after and not reason.strip():
        old_score = NO_SCORE if before is None else str(before)
        raise errors.DifferenceUnexplained(unit=unit.unit_name, before=old_score, after=str(after))


# --- the three scores ----------------------------------------------------------------------------


@dataclass(frozen=True)
class ScoredChange(Change[BlocRound]):
    sheets: tuple[ScoreSheet, ...] = ()


def apply_self_score(round_: BlocRound, scale: Scale, filled: FilledSheet) -> ScoredChange:
    """Apply a self-score. Changed points void the earlier cross-check."""
    line = round_.line(filled.unit_id)
    score = scale.validate_and_score(SheetKind.SELF, line, line.unit_id, filled)
    if (line.self_score, line.self_sheet) != (score.total, score.sheet_hash_and_points):
        line = replace(
            line.unscored,
            self_score=score.total,
            self_sheet=score.sheet_hash_and_points,
            earlier_cross_score=line.last_cross_score,
        )
    return _build_score_change(round_, line, score)


def apply_cross_check(
    round_: BlocRound,
    scale: Scale,
    filled: FilledSheet,
    by_unit: str,
    role: Role,
    endings: Mapping[str, date] | None = None,
) -> ScoredChange:
    """Apply a cross-check. Leader and deputy may check only in their own unit's name.

    ``endings`` decide who may check. They are not stored, since a merger may still be taken back.
    """
    round_.line(by_unit)  # raises NotAMember
    unit_ids_by_role = {Role.BLOC_LEADER: round_.leader_unit_id, Role.BLOC_DEPUTY: round_.deputy_unit_id}
    if unit_ids_by_role.get(role, by_unit) != by_unit:
        raise errors.NotAuthorised(act=RoundAct.CROSS_CHECK_SCORE.value, roles=Role.UNIT_OFFICER.value)

    line = round_.line(filled.unit_id)
    if by_unit == line.unit_id:
        raise errors.OwnScore(unit=line.unit_name)
    round_today = round_.with_endings(endings)
    checker_id = _find_sole_checker_id(round_today, round_today.line(line.unit_id))
    if checker_id and by_unit not in {checker_id, line.checker}:
        raise errors.CheckedByAnother(unit=line.unit_name, by=round_.line(checker_id).unit_name)
    if line.self_score is None:
        raise errors.ScoreMissing(units=errors.ListFact([line.unit_name]), unit_ids=errors.ListFact([line.unit_id]))

    score = scale.validate_and_score(SheetKind.CROSS, line, by_unit, filled)
    checked_line = replace(line, cross_score=score.total, cross_sheet=score.sheet_hash_and_points)
    checked_line = replace(checked_line, cross_reason=filled.reason, cross_checked_by=by_unit)
    return _build_score_change(round_, checked_line, score, by_unit=by_unit)


def check_not_own_score(round_: BlocRound, unit_id: str, actor: Actor, at: datetime) -> None:
    """Raise OwnScore if the actor also acts for the checked unit: as its officer, a substitute or its parent."""
    if limit_actor_to_round(actor, round_, at).holds(Role.UNIT_OFFICER, unit_id, at):
        raise errors.OwnScore(unit=round_.line(unit_id).unit_name)


def may_cross_check(round_: BlocRound, line: ScoreLine, by_unit: str) -> bool:
    """Return whether ``by_unit`` is another unit and, if one has to do the check, that one."""
    return by_unit != line.unit_id and _find_sole_checker_id(round_, line) in {None, by_unit}


def _find_sole_checker_id(round_: BlocRound, line: ScoreLine) -> str | None:
    """Any member may check an ended unit's score, because the assigned one may have absorbed that unit."""
    return None if line.ended_on else round_.find_checker_id(line)


def list_checks_due_from(round_: BlocRound, unit_ids: Collection[str]) -> list[ScoreLine]:
    """List the self-scores that these units still have to cross-check."""
    return [line for line in round_.scores if line.awaits_cross_check and round_.find_checker_id(line) in unit_ids]


def _build_score_change(round_: BlocRound, line: ScoreLine, scored: SheetScore, **extra_facts: str) -> ScoredChange:
    facts = {"unit": line.unit_id, "score": str(scored.total), **extra_facts}
    if scored.sheet is None:
        return ScoredChange(with_unit_scores(round_, line), facts)
    facts |= {"sheet_sha256": scored.sheet.sha256, **scored.changes}
    return ScoredChange(with_unit_scores(round_, line), facts, (scored.sheet,))


def count_scores_awaited(round_: BlocRound, at: datetime) -> int:
    """Count the units that have no score yet; return 0 once the scoring deadline has passed."""
    return sum(line.latest is None for line in round_.voters) if at < round_.scores_due_at else 0


def list_unchecked_scores(round_: BlocRound) -> list[ScoreLine]:
    return [line for line in round_.scores if line.awaits_cross_check]


def is_scoring_method_open(round_: BlocRound) -> bool:
    """Return whether the bloc has neither adopted a table nor begun to score by totals."""
    return round_.table is None and all(line.self_score is None for line in round_.scores)


def are_checks_unassigned(round_: BlocRound) -> bool:
    """Return whether a cross-check is still to come, and no unit has been assigned one."""
    is_check_missing = any(line.cross_score is None for line in round_.voters)
    return is_check_missing and not any(line.checker for line in round_.voters)


def adopt_final_scores(
    round_: BlocRound, scale: Scale, finals: Sequence[FilledSheet], at: datetime, rulebook: Rulebook
) -> ScoredChange:
    """Apply the final scores. A unit may be left unranked only after the scoring deadline."""
    sheets_by_unit_id = {round_.line(sheet.unit_id).unit_id: sheet for sheet in finals}
    missing_lines = [line for line in round_.voters if line.unit_id not in sheets_by_unit_id]
    if missing_lines and at < round_.scores_due_at:
        raise errors.ScoreMissing(
            units=errors.ListFact(line.unit_name for line in missing_lines),
            unit_ids=errors.ListFact(line.unit_id for line in missing_lines),
        )

    scores_by_unit_id = {}
    for line in round_.scores:
        if line.unit_id in sheets_by_unit_id:
            sheet = sheets_by_unit_id[line.unit_id]
            scores_by_unit_id[line.unit_id] = sheet, scale.validate_and_score(SheetKind.FINAL, line, "", sheet)

    unranked_notes = (f"{line.unit_name}: {line.latest}" for line in missing_lines if line.latest is not None)
    return _apply_final_scores(round_, scores_by_unit_id, rulebook, {UNRANKED_FACT: "; ".join(unranked_notes)})


def correct_final_scores(
    round_: BlocRound, scale: Scale, finals: Sequence[FilledSheet], reason: str, rulebook: Rulebook
) -> ScoredChange:
    """Replace adopted scores. Omitted units keep their scores, and ``reason`` is the default reason for each change."""
    scores_by_unit_id = {}
    changes = []
    for final_sheet in finals:
        line = round_.line(final_sheet.unit_id)
        # Put the adopted score in the self-score's field, so that the correction is compared with it.
        adopted_line = replace(line.unscored, self_score=line.final_score, self_sheet=line.final_sheet)
        sheet_lines = tuple(replace(sheet_line, reason=sheet_line.reason or reason) for sheet_line in final_sheet.lines)
        explained_sheet = FilledSheet(line.unit_id, sheet_lines, final_sheet.reason or reason)

        score = scale.validate_and_score(SheetKind.FINAL, adopted_line, "", explained_sheet)
        if score.changes or score.total != line.final_score:
            scores_by_unit_id[line.unit_id] = explained_sheet, score
            old_total = NO_SCORE if line.final_score is None else line.final_score
            changes.append(f"{line.unit_name}: {old_total} → {score.total}")

    facts = {CORRECTED_SCORES_FACT: "; ".join(changes)} if changes else {}
    return _apply_final_scores(round_, scores_by_unit_id, rulebook, facts)


def add_reason(earlier: str, later: str) -> str:
    return "; ".join(dict.fromkeys(filter(None, (*earlier.split("; "), *later.split("; ")))))


def with_earlier_reasons(before: BlocRound, corrected: BlocRound) -> BlocRound:
    """Keep why the conference changed each score, since a correction's reason only says what was wrong with it."""
    lines = []
    for line in corrected.scores:
        reason = add_reason(before.line(line.unit_id).final_reason, line.final_reason)
        lines.append(replace(line, final_reason=reason))
    return replace(corrected, scores=tuple(lines))


def _apply_final_scores(
    round_: BlocRound,
    scores: Mapping[str, tuple[FilledSheet, SheetScore]],
    rulebook: Rulebook,
    extra_facts: dict[str, str],
) -> ScoredChange:
    """Store each unit's final score and rank in the round, and build the audit facts."""
    facts: dict[str, str] = {}
    sheets = []
    above_check_notes = []
    for unit_id, (final_sheet, score) in scores.items():
        line = round_.line(unit_id)
        adopted_line = replace(
            line, final_score=score.total, final_sheet=score.sheet_hash_and_points, final_reason=final_sheet.reason
        )
        round_ = with_unit_scores(round_, adopted_line)

        facts[unit_id] = str(score.total)
        if score.sheet:
            sheets.append(score.sheet)
            sheet_facts = {"sheet": score.sheet.sha256, **score.changes}
            facts |= {f"{unit_id}:{name}": value for name, value in sheet_facts.items()}
        elif final_sheet.reason:
            facts[f"{unit_id}:reason"] = final_sheet.reason

        if line.is_above_check(score.total):
            reason = final_sheet.reason or score_table.join_sheet_reasons(final_sheet.lines)
            note = f"{line.unit_name}: {line.last_cross_score} → {score.total}"
            above_check_notes.append(f"{note} ({reason})" if reason else note)

    if round_.table:
        for unit_id, rank in rank_units_with_tie_break(round_.scores, round_.table, rulebook).items():
            round_ = with_unit_scores(round_, replace(round_.line(unit_id), place=rank))
            facts[f"{unit_id}:place"] = str(rank)

    facts |= drop_empty_values(extra_facts | {ABOVE_CHECK_FACT: "; ".join(above_check_notes)})
    return ScoredChange(round_, facts, tuple(sheets))


# --- the places ----------------------------------------------------------------------------------


def rank_units_with_tie_break(lines: Sequence[ScoreLine], table: ScoreTable, rulebook: Rulebook) -> dict[str, int]:
    """Rank the units that have a final sheet, from 1. Equals share a rank and the next is skipped.

    The rule pack may break equal totals by bonus points or by a group of criteria. Ranks are stored
    on adoption, so that later readers need no rules.
    """
    scores_by_unit = {
        line.unit_id: (line.final_score, _compute_tie_break_points(line.final_sheet.points, table, rulebook))
        for line in lines
        if line.final_score is not None and line.final_sheet is not None
    }

    ranks_by_unit = {}
    for unit_id, score in scores_by_unit.items():
        units_ahead = sum(rival_score > score for rival_score in scores_by_unit.values())
        ranks_by_unit[unit_id] = units_ahead + 1
    return ranks_by_unit


def _compute_tie_break_points(points: Sequence[Decimal], table: ScoreTable, rulebook: Rulebook) -> Decimal:
    scored_criteria = zip(table.criteria, points, strict=True)
    group = rulebook.equal_scores_group
    if rulebook.equal_scores is EqualScores.BONUS:
        bonus = sum((value for criterion, value in scored_criteria if criterion.kind is CriterionKind.BONUS), ZERO)
        return min(bonus, table.bonus_maximum)
    if rulebook.equal_scores is EqualScores.GROUP and group:
        group_points = (
            -value if criterion.kind is CriterionKind.DEDUCTION else value
            for criterion, value in scored_criteria
            if criterion.group == group
        )
        return sum(group_points, ZERO)
    return ZERO
