"""Loads all rule packs and selects the one that applies to a case by its dates."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import MAXYEAR, MINYEAR, date
from functools import cache
from pathlib import Path

from suyton.adapters.rules.assembling import rulebook_of
from suyton.adapters.rules.checks import check_distinct_start_dates, check_not_below, check_pack_complete
from suyton.adapters.rules.laying import apply_overlay, complete_packs
from suyton.adapters.rules.own import apply_allowed_rules
from suyton.adapters.rules.pack import HEAD, Pack, read_overlay, read_pack
from suyton.adapters.rules.showing import edition
from suyton.adapters.rules.tables import LAST_YEAR_UNTIL
from suyton.adapters.rules.working_calendar import WorkingCalendar, read_calendar
from suyton.adapters.toml_reader import DataFileFault
from suyton.domain.errors import DomainError, RulesMissing
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules import choice
from suyton.domain.rules.edition import Edition, edition_of
from suyton.domain.rules.own import OwnRule, OwnRules
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import CommendationKind, CutOff, RulesBy

HOME = Path(__file__).parent


class RulePacks:
    """All packs of one province, oldest first; implements the port ``Rulebooks``."""

    def __init__(
        self,
        packs: tuple[Pack, ...],
        calendar: WorkingCalendar,
        state: tuple[Pack, ...],
        against: tuple[Mapping[OwnRule, DomainError], ...] = (),
    ) -> None:
        """Build the rulebook and edition of each pack.

        ``state`` has the same packs without provincial provisions. ``against`` has, for each pack,
        the province's rules that it rejects, with the errors.
        """
        self._packs = packs
        self._state = state
        self._rejected = against
        self.calendar = calendar
        ends = (*(pack.valid_from for pack in packs[1:]), None)
        self._editions = tuple(replace(edition(pack), valid_to=end) for pack, end in zip(packs, ends, strict=True))
        self._rulebooks = {
            pack.id: rulebook_of(pack, calendar, pack_edition.sha256)
            for pack, pack_edition in zip(packs, self._editions, strict=True)
        }

    @classmethod
    def load(cls, directory: Path | None = None, overlay: str = "bac-kan") -> "RulePacks":
        """Load the packs in ``directory`` with an overlay, given as a path or by name.

        Raises:
            DataFileFault: the first error, with its file, key and allowed values.
        """
        is_ours = directory is None and Path(overlay).suffix != ".toml"
        return _load_built_in(overlay) if is_ours else cls._read(directory, overlay)

    @classmethod
    def _read(cls, directory: Path | None, overlay: str) -> "RulePacks":
        home = directory or HOME
        state = packs = _read_packs(home) if directory else _load_built_in_packs()
        days = home / "calendar"
        days_of_its_own: Path | None = None
        if overlay:
            own = Path(overlay)
            if own.suffix != ".toml":
                own = home / "overlays" / f"{overlay}.toml"
            province = read_overlay(own)
            for pack in packs:
                check_not_below(pack, province)
            packs = apply_overlay(packs, province)
            for pack in packs:
                check_pack_complete(pack)
            beside = own.parent if own == Path(overlay) else days
            days_of_its_own = beside / f"{province.calendar}.toml" if province.calendar else None
        return cls(packs, read_calendar(days / "vn.toml", days_of_its_own), state)

    def with_own(self, own: OwnRules) -> "RulePacks":
        """Return the packs with the province's own rules and calendar days applied.

        Rules that a pack does not allow are skipped; see :meth:`left_out`.
        """
        found = (
            apply_allowed_rules(pack, own.rules, state) for pack, state in zip(self._packs, self._state, strict=True)
        )
        packs, against = zip(*found, strict=True)
        return RulePacks(packs, self.calendar.with_own(own.days), self._state, against)

    def left_out(self, on: date) -> Mapping[OwnRule, DomainError]:
        """Return the province's rules that a pack in force on or after that day rejects."""
        over = (one.valid_to is not None and one.valid_to <= on for one in self._editions)
        found: dict[OwnRule, DomainError] = {}
        for is_over, against in zip(over, self._rejected, strict=False):
            found |= {} if is_over else against
        return found

    def allowed_after(self, before: "RulePacks", on: date) -> "RulePacks":
        """Return these packs, or raise the error of the first newly rejected rule."""
        was_out = before.left_out(on)
        for one, why in self.left_out(on).items():
            if one not in was_out:
                raise why
        return self

    def years_worked_on(self, on: date) -> tuple[int, ...]:
        """Return the award years being worked on at a date, earliest first.

        Raises RulesMissing if no pack is in force on that day.
        """
        found = self._on(on).provisions.get(LAST_YEAR_UNTIL)
        until = found.value if found else None
        return until.years_open(on) if isinstance(until, CutOff) else (on.year,)

    def for_year(self, year: int) -> Rulebook:
        """Return the rulebook in force on 1 January after the emulation year, with the reason.

        A year's awards are decided after it closes, and the Law's transitional Article 95 protects
        awards already given without keeping the old rules for cases still open.

        Raises RulesMissing if no pack is in force on that day.
        """
        day = _after(year)
        pack = self._on(day)
        return self._chosen(choice.BY_YEAR, pack, day, year)

    def for_case(self, kind: CommendationKind, year: int, received_on: date) -> Rulebook:
        """Select the rulebook of a nomination outside a bloc, by its year or date of receipt.

        Yearly merit goes by its year, unless ``policy.rules_by`` in the later of the two packs says
        otherwise. All other kinds go by the rules in force when the dossier is received.

        Raises RulesMissing if no pack is in force on that day.
        """
        pack = self._on(received_on)
        why = choice.NOT_OF_A_YEAR
        if kind is CommendationKind.MERIT:
            later = max(pack, self._on(_after(year)), key=lambda one: one.valid_from)
            by = later.provisions.get("policy.rules_by")
            if by is None or by.value is RulesBy.YEAR:
                return self.for_year(year)
            why = choice.BY_RECEIPT
        return self._chosen(why, pack, received_on, year)

    def of(self, nomination: Nomination | BlocRound) -> Rulebook:
        """Return the rulebook that a case was opened under, with the reason it recorded.

        Raises RulesMissing if no loaded pack has that edition and hash.
        """
        judging = (nomination.pack_id, nomination.pack_sha256)
        for rulebook in self.packs():
            if (rulebook.pack_id, rulebook.pack_sha256) == judging:
                return replace(rulebook, chosen_because=nomination.pack_reason)
        raise RulesMissing(date=f"{nomination.pack_id}, {nomination.year}")

    def packs(self) -> tuple[Rulebook, ...]:
        """Return every pack as a rulebook with the pack's own reason, oldest first."""
        return tuple(self._rulebooks.values())

    def sources(self) -> tuple[Pack, ...]:
        """Return the packs with all their provisions and citations, oldest first."""
        return self._packs

    def editions(self) -> tuple[Edition, ...]:
        """Return every pack in its form for display, oldest first."""
        return self._editions

    # --- the ``Rulebooks`` port without a database ---

    def in_force(self, _province_id: str) -> "RulePacks":
        return self

    def proposed(self, _province_id: str, own: OwnRules, on: date) -> "RulePacks":
        return self.with_own(own).allowed_after(self, on)

    def read(self, _province_id: str, edition_id: str) -> tuple[Edition, Rulebook]:
        """Return an edition and its rulebook. Raises Unknown."""
        found = edition_of(self._editions, edition_id)
        return found, next(rulebook for rulebook in self.packs() if rulebook.pack_id == found.id)

    def _on(self, day: date) -> Pack:
        """Return the pack in force on a day: the latest that has begun."""
        for pack in reversed(self._packs):
            if pack.valid_from <= day:
                return pack
        raise RulesMissing(date=day.isoformat())

    def _chosen(self, why: str, pack: Pack, day: date, year: int) -> Rulebook:
        reason = why.format(pack=pack.edition, day=day, year=year, because=pack.because)
        return replace(self._rulebooks[pack.id], chosen_because=reason)


def _read_packs(home: Path) -> tuple[Pack, ...]:
    """Parse, merge and validate a folder's packs, oldest first. Raises DataFileFault."""
    files = sorted(home.glob(f"packs/*/{HEAD}"))
    if not files:
        raise DataFileFault(str(home.name), "packs", "holds no pack", f"packs/<id>/{HEAD}")
    packs = tuple(read_pack(file) for file in files)
    check_distinct_start_dates(packs)
    packs = complete_packs(packs)
    for pack in packs:
        check_pack_complete(pack)
    return packs


@cache
def _load_built_in_packs() -> tuple[Pack, ...]:
    """Load the built-in packs, once per process."""
    return _read_packs(HOME)


@cache
def _load_built_in(overlay: str) -> RulePacks:
    """Load the built-in packs with an overlay. Cached, as they never change at run time."""
    return RulePacks._read(None, overlay)


def _after(year: int) -> date:
    """Return 1 January after the year. Raises RulesMissing if the year is out of range."""
    if not MINYEAR <= year < MAXYEAR:
        raise RulesMissing(date=str(year))
    return date(year + 1, 1, 1)
