"""Random dossiers for one year of a demo province, covering all that the rules allow.

Each award is proposed about as often as in a real province, cycling through its routes, grounds and
kinds of subject. All names are invented. The same seed gives the same dossiers and fates.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from itertools import cycle, product
from random import Random

from suyton.client import Json
from suyton.demo.invented_nominees import DemoNominees, UnitSubjects

SURNAMES = "Nguyễn Trần Lê Phạm Hoàng Huỳnh Phan Vũ Võ Đặng Bùi Đỗ Hồ Ngô Dương Lý Nông Triệu"
MALE_NAMES = ("Văn Đức Hữu Quang Công Xuân Minh", "An Bình Dũng Đạt Hùng Khánh Nam Phúc Quân Sơn Tâm Tuấn")
FEMALE_NAMES = ("Thị Ngọc Thu Hồng Thanh", "An Chi Giang Hà Hạnh Lan Linh Mai Oanh Tâm Trang Yến")
"""Middle and given names."""
FEMALE_MIDDLE_NAMES = frozenset(FEMALE_NAMES[0].split())


AWARD_PERCENTAGES = {
    "provincial_certificate_of_merit": 34,
    "grassroots_emulation_fighter": 14,
    "excellent_labour_collective": 10,
    "advanced_worker": 10,
    "provincial_emulation_fighter": 8,
    "advanced_labour_collective": 6,
    "letter_of_praise": 4,
    "provincial_emulation_flag": 3,
    "prime_minister_certificate_of_merit": 3,
    "state_order": 3,
}
"""The approximate percentage of dossiers for each award; 1 for awards not listed."""


class Fate(StrEnum):
    """The event that the demo scripts for a dossier. It occurs only if the dossier reaches the stage for it."""

    NOTHING = "nothing"
    RETURNED = "returned"
    HELD = "held"
    AT_FAULT = "at_fault"
    ASKED_ABOUT = "asked_about"
    OBJECTED = "objected"
    REFUSED = "refused"
    WITHDRAWN = "withdrawn"
    PUT_OFF = "put_off"
    """PUT_OFF, SENT_BACK and HELD_THERE are decided by the sitting."""
    SENT_BACK = "sent_back"
    HELD_THERE = "held_there"
    VOTED_DOWN = "voted_down"
    STRUCK = "struck"
    """Struck by the signer, before signing."""
    WITHDRAWN_LATE = "withdrawn_late"
    CORRECTED = "corrected"
    """CORRECTED and CANCELLED are done by a later decision."""
    CANCELLED = "cancelled"
    COMPLAINED_OF = "complained_of"


@dataclass(frozen=True)
class PossibleClaim:
    """A combination of award, kind, subject and ground that the rules allow."""

    award_id: str
    kind: str
    subject_kind: str
    ground_id: str = ""
    units_alone: bool = False
    """Whether a bloc gives the award only to its units, never to a subject within one."""


@dataclass(frozen=True)
class Dossier:
    """A generated nomination. Without a subject name, the unit itself is nominated."""

    number: int
    claim: PossibleClaim
    unit_id: str
    subject_name: str
    deed: str
    fate: Fate


def cycle_nomination_variants(awards: Iterable[Json]) -> Iterator[PossibleClaim]:
    """Yield award, kind, subject and ground combinations endlessly, starting with one of each award."""
    claims_by_award = {award["id"]: cycle(_list_nomination_variants(award)) for award in awards}
    weights = {award_id: AWARD_PERCENTAGES.get(award_id, 1) for award_id in claims_by_award}
    for turn in cycle(range(max(weights.values()))):
        yield from (
            next(award_claims) for award_id, award_claims in claims_by_award.items() if turn < weights[award_id]
        )


def _list_nomination_variants(award: Json) -> Iterator[PossibleClaim]:
    kinds = dict.fromkeys(route["kind"] for route in award["routes"])
    for kind, subject_kind in product(kinds, award["subjects"]):
        is_only_for_units = get_award_route(award, kind, within=True)["stations"][0] == "bloc"
        if is_only_for_units and subject_kind != "collective":
            continue
        if not award["grounds"]:
            yield PossibleClaim(award["id"], kind, subject_kind, units_alone=is_only_for_units)
        for ground in award["grounds"]:
            if kind in ground["kinds"] and subject_kind in ground["subjects"]:
                yield PossibleClaim(
                    award_id=award["id"],
                    kind=kind,
                    subject_kind=subject_kind,
                    ground_id=ground["id"],
                    units_alone=is_only_for_units,
                )


def get_award_route(award: Json, kind: str, *, within: bool) -> Json:
    """Return the award's route for this type of commendation; ``within`` prefers the route for nominees in a unit."""
    routes_by_within = {route["within"]: route for route in award["routes"] if route["kind"] == kind}
    preferred_route: Json = routes_by_within.get(within, routes_by_within[False])
    return preferred_route


def generate_dossiers(
    seed: int, dossier_count: int, claims: Iterator[PossibleClaim], unit_ids: Sequence[str], demo_nominees: DemoNominees
) -> list[Dossier]:
    """Generate demo nominations spread evenly over the units; every second one gets a scripted event."""
    rng = Random(f"season:{seed}")  # noqa: S311 (a game, no secret)
    person_names = rng.sample(list(generate_person_names()), dossier_count)
    fates = cycle(rng.sample(list(Fate)[1:], len(Fate) - 1))
    counts_by_unit_id = dict.fromkeys(rng.sample(unit_ids, len(unit_ids)), 0)
    taken_nominations: set[tuple[str, str, str]] = set()
    dossiers: list[Dossier] = []

    for claim in claims:
        number = len(dossiers)
        if number == dossier_count:
            break

        # Take the unit with the fewest dossiers that can still propose somebody for this award.
        free_subjects = (
            (unit_id, subject_name)
            for unit_id in sorted(counts_by_unit_id, key=counts_by_unit_id.__getitem__)
            for subject_name in _list_nominable_subjects(
                claim, demo_nominees.get_unit_subjects(unit_id), person_names[number]
            )
            if (claim.award_id, unit_id, subject_name) not in taken_nominations
        )
        unit_id, subject_name = next(free_subjects, ("", ""))
        if not unit_id:
            continue  # every possible subject has already been proposed

        counts_by_unit_id[unit_id] += 1
        taken_nominations.add((claim.award_id, unit_id, subject_name))
        deed = _invent_achievement(
            claim, demo_nominees.get_unit_subjects(unit_id), subject_name, f"{seed}:{number}", demo_nominees
        )
        fate = next(fates) if number % 2 else Fate.NOTHING
        dossiers.append(
            Dossier(number=number, claim=claim, unit_id=unit_id, subject_name=subject_name, deed=deed, fate=fate)
        )
    return dossiers


def _list_nominable_subjects(claim: PossibleClaim, unit_subjects: UnitSubjects, person_name: str) -> tuple[str, ...]:
    """List the nominee names that a unit can propose for this award and kind of nominee.

    An empty string in the result means that the unit nominates itself.
    """
    honorific = "bà" if person_name.split()[1] in FEMALE_MIDDLE_NAMES else "ông"
    match claim.subject_kind, claim.award_id:
        case "individual", _:
            return (f"{honorific.capitalize()} {person_name}",)
        case "household", _:
            return (f"Hộ gia đình {honorific} {person_name}",) if unit_subjects.villages else ()
        case "enterprise", _:
            return unit_subjects.enterprises
        case _, "cultural_village":
            return unit_subjects.villages
        case _, "exemplary_commune":
            return ("",) if unit_subjects.villages else ()
    return ("",) if claim.units_alone else ("", *unit_subjects.parts)


def _invent_achievement(
    claim: PossibleClaim, unit_subjects: UnitSubjects, subject_name: str, seed: str, demo_nominees: DemoNominees
) -> str:
    if claim.kind == "sudden":
        return demo_nominees.invent_achievement("sudden", seed)
    if claim.subject_kind != "collective":
        return demo_nominees.invent_achievement(claim.subject_kind, seed)
    if subject_name:
        return demo_nominees.invent_achievement("village" if subject_name in unit_subjects.villages else "part", seed)
    return demo_nominees.invent_achievement("collective", seed, unit_subjects.unit_id)


def generate_person_names() -> Iterator[str]:
    for middle_names, given_names in (MALE_NAMES, FEMALE_NAMES):
        for name in product(SURNAMES.split(), middle_names.split(), given_names.split()):
            yield " ".join(name)
