"""The rule packs as a whole: read strictly once, then chosen by the dates of a case."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import MAXYEAR, MINYEAR, date
from functools import cache
from pathlib import Path

from suyton.data_file import DataFileFault
from suyton.domain.errors import DomainError, RulesMissing
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules import choice
from suyton.domain.rules.edition import Edition, edition_of
from suyton.domain.rules.own import OwnRule, OwnRules
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import CommendationKind, CutOff, RulesBy
from suyton.rules.assembling import rulebook_of
from suyton.rules.checks import check_apart, check_not_below, check_whole
from suyton.rules.laying import complete_packs, laid_over
from suyton.rules.own import as_far_as_they_hold
from suyton.rules.pack import HEAD, Pack, read_overlay, read_pack
from suyton.rules.showing import edition
from suyton.rules.tables import LAST_YEAR_UNTIL
from suyton.rules.working_calendar import WorkingCalendar, read_calendar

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
        """``state`` are the same packs without anything of the province; ``against`` says for each
        which rules of its own it does not allow, and why."""
        self._packs = packs
        self._state = state
        self._against = against
        self.calendar = calendar
        ends = (*(pack.valid_from for pack in packs[1:]), None)
        self._editions = tuple(
            replace(edition(pack), valid_to=end) for pack, end in zip(packs, ends, strict=True)
        )
        self._books = {
            pack.id: rulebook_of(pack, calendar, laid_open.sha256)
            for pack, laid_open in zip(packs, self._editions, strict=True)
        }

    @classmethod
    def load(cls, directory: Path | None = None, overlay: str = "bac-kan") -> "RulePacks":
        """The packs under ``directory`` with a province's overlay: its file, or its name here.

        Raises:
            DataFileFault: the first thing that is wrong, with file, key and what is allowed.
        """
        is_ours = directory is None and Path(overlay).suffix != ".toml"
        return _load_ours(overlay) if is_ours else cls._read(directory, overlay)

    @classmethod
    def _read(cls, directory: Path | None, overlay: str) -> "RulePacks":
        home = directory or HOME
        state = packs = _read_packs(home) if directory else _that_come_along()
        days = home / "calendar"
        days_of_its_own: Path | None = None
        if overlay:
            own = Path(overlay)
            if own.suffix != ".toml":
                own = home / "overlays" / f"{overlay}.toml"
            province = read_overlay(own)
            for pack in packs:
                check_not_below(pack, province)
            packs = laid_over(packs, province)
            for pack in packs:
                check_whole(pack)
            beside = own.parent if own == Path(overlay) else days
            days_of_its_own = beside / f"{province.calendar}.toml" if province.calendar else None
        return cls(packs, read_calendar(days / "vn.toml", days_of_its_own), state)

    def with_own(self, own: OwnRules) -> "RulePacks":
        """Return the packs with what the province has set itself over all that its files say.

        What a pack does not allow is left out of it, see :meth:`left_out`.
        """
        found = (
            as_far_as_they_hold(pack, own.rules, state)
            for pack, state in zip(self._packs, self._state, strict=True)
        )
        packs, against = zip(*found, strict=True)
        return RulePacks(packs, self.calendar.with_own(own.days), self._state, against)

    def left_out(self, on: date) -> Mapping[OwnRule, DomainError]:
        """Rules of the province's own that a pack of that day, or of later, does not allow."""
        over = (one.valid_to is not None and one.valid_to <= on for one in self._editions)
        found: dict[OwnRule, DomainError] = {}
        for is_over, against in zip(over, self._against, strict=False):
            found |= {} if is_over else against
        return found

    def allowed_after(self, before: "RulePacks", on: date) -> "RulePacks":
        """Return these packs if they still allow every rule of the province's own that held
        ``before``. Else raise the DomainError that stands in the way of the first one."""
        was_out = before.left_out(on)
        for one, why in self.left_out(on).items():
            if one not in was_out:
                raise why
        return self

    def years_worked_on(self, on: date) -> tuple[int, ...]:
        """The years whose awards are proposed and decided on a day, the one that ended first.

        Raises:
            RulesMissing: no pack holds on that day.
        """
        found = self._on(on).provisions.get(LAST_YEAR_UNTIL)
        until = found.value if found else None
        return until.years_open(on) if isinstance(until, CutOff) else (on.year,)

    def for_year(self, year: int) -> Rulebook:
        """The pack in force on 1 January after the emulation year, and why that one.

        A year's awards are decided after it closes, and the Law's transitional Article 95
        protects awards already given without keeping the old rules for cases still open.

        Raises:
            RulesMissing: no pack holds on that day.
        """
        day = _after(year)
        pack = self._on(day)
        return self._chosen(choice.BY_YEAR, pack, day, year)

    def for_case(self, kind: CommendationKind, year: int, received_on: date) -> Rulebook:
        """The rulebook of a nomination outside a bloc: by its year for merit, else by its receipt.

        What is not the work of a year is judged by the rules in force when the dossier comes, and so
        is merit where the later of the two packs says it (``policy.rules_by``).

        Raises:
            RulesMissing: no pack holds on that day.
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
        """The rulebook that already judges a case, with the reason recorded there.

        Raises:
            RulesMissing: no pack of its edition and hash is among the files.
        """
        judging = (nomination.pack_id, nomination.pack_sha256)
        for book in self.packs():
            if (book.pack_id, book.pack_sha256) == judging:
                return replace(book, chosen_because=nomination.pack_reason)
        raise RulesMissing(date=f"{nomination.pack_id}, {nomination.year}")

    def packs(self) -> tuple[Rulebook, ...]:
        """Every pack as a rulebook, oldest first; the reason is the pack's own."""
        return tuple(self._books.values())

    def sources(self) -> tuple[Pack, ...]:
        """The packs with every provision and its source, oldest first."""
        return self._packs

    def editions(self) -> tuple[Edition, ...]:
        """Every pack laid open for reading, oldest first."""
        return self._editions

    # --- as the port ``Rulebooks``, where a register has nothing to add ---------------------------

    def in_force(self, _province_id: str) -> "RulePacks":
        return self

    def proposed(self, _province_id: str, own: OwnRules, on: date) -> "RulePacks":
        return self.with_own(own).allowed_after(self, on)

    def read(self, _province_id: str, edition_id: str) -> tuple[Edition, Rulebook]:
        """An edition laid open and as it judges; raises Unknown."""
        found = edition_of(self._editions, edition_id)
        return found, next(book for book in self.packs() if book.pack_id == found.id)

    def _on(self, day: date) -> Pack:
        """The latest that has begun: it holds until another follows."""
        for pack in reversed(self._packs):
            if pack.valid_from <= day:
                return pack
        raise RulesMissing(date=day.isoformat())

    def _chosen(self, why: str, pack: Pack, day: date, year: int) -> Rulebook:
        said = why.format(pack=pack.edition, day=day, year=year, because=pack.because)
        return replace(self._books[pack.id], chosen_because=said)


def _read_packs(home: Path) -> tuple[Pack, ...]:
    """Every pack of a folder, whole and oldest first; raises DataFileFault."""
    files = sorted(home.glob(f"packs/*/{HEAD}"))
    if not files:
        raise DataFileFault(str(home.name), "packs", "holds no pack", f"packs/<id>/{HEAD}")
    packs = tuple(read_pack(file) for file in files)
    check_apart(packs)
    packs = complete_packs(packs)
    for pack in packs:
        check_whole(pack)
    return packs


@cache
def _that_come_along() -> tuple[Pack, ...]:
    """Read this version's packs, once in a process, however often they are laid under others."""
    return _read_packs(HOME)


@cache
def _load_ours(overlay: str) -> RulePacks:
    """What comes along does not change while a process runs."""
    return RulePacks._read(None, overlay)


def _after(year: int) -> date:
    """The day on which the year is over; raises RulesMissing for one that no calendar has."""
    if not MINYEAR <= year < MAXYEAR:
        raise RulesMissing(date=str(year))
    return date(year + 1, 1, 1)
