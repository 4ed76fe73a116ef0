"""What must hold of a whole pack, once all its files, its base and its overlay were read."""

from itertools import pairwise
from typing import cast

from suyton.data_file import DataFileFault
from suyton.domain.rules.terms import (
    Condition,
    EqualScores,
    Ground,
    PaperForm,
    Prize,
    Ratio,
    Recusal,
    Route,
    route_fault,
)
from suyton.rules.assembling import provision_of
from suyton.rules.pack import Overlay, Pack
from suyton.rules.provision import Provision
from suyton.rules.tables import BALLOT_KEYS, BODIES, CORE_LIMITS, PLAIN_KEYS

BALLOT_NEEDS = ("threshold", "quorum", "secret", "quota")


def check_apart(packs: tuple[Pack, ...]) -> None:
    """No two packs begin on the same day; raises DataFileFault naming both."""
    order = sorted(packs, key=lambda pack: pack.valid_from)
    for earlier, later in pairwise(order):
        if later.valid_from == earlier.valid_from:
            problem = f"is {later.valid_from}, when pack {earlier.id} begins"
            raise DataFileFault(later.file, "pack.valid_from", problem, "another day")


BINDING = ("Luật ", "Nghị định ")
"""How the sources begin below which a province may not go."""


class AsksLess(DataFileFault):
    """A province asks for less than the ``law`` that stands under ``key``."""

    def __init__(self, file: str, key: str, law: Provision, pack: Pack) -> None:
        self.law = law
        problem = f"asks for less than {law.citation.source}, by which pack {pack.id} goes"
        allowed = f"at least {law.value}" if isinstance(law.value, Ratio) else "what it says"
        super().__init__(file, key, problem, allowed)


class Unfounded(DataFileFault):
    """What stands under ``key`` rests on ``needs`` beside it, which says otherwise."""

    def __init__(self, file: str, key: str, problem: str, allowed: str, needs: str) -> None:
        self.needs = needs
        super().__init__(file, key, problem, allowed)


Papers = tuple[str, ...]


def check_not_below(pack: Pack, overlay: Overlay) -> None:
    """A province may ask for more than the State does; raises AsksLess."""
    for path, ours in overlay.provisions.items():
        if law := more_by_law(pack, path, ours.value):
            raise AsksLess(overlay.file, path, law, pack)


def more_by_law(pack: Pack, path: str, ours: object) -> Provision | None:
    """The provision of the State that asks for more than ``ours`` would under this path."""
    _, award_id, key = path.split(".", 2) if path.startswith("award.") else ("", "", path)
    law = provision_of(pack, award_id, key) if award_id else pack.provisions.get(path)
    if law is None or not law.citation.source.startswith(BINDING):
        return None
    if key.endswith("dossier"):
        return law if set(cast(Papers, law.value)) - set(cast(Papers, ours)) else None
    return law if _asks_less(ours, law.value) else None


def _asks_less(ours: object, law: object) -> bool:
    match ours, law:
        case bool(), bool():
            return law and not ours
        case Prize(), Prize():
            return ours.multiple < law.multiple
        case Ratio(), Ratio():
            return ours.least_of(_MANY) < law.least_of(_MANY)
        case Condition(), Condition():
            share = (ours.at_least, law.at_least)
            return (
                (ours.measure, ours.any_of) != (law.measure, law.any_of)
                or (ours.years < law.years or ours.count < law.count)
                or (None not in share and _asks_less(*share))
            )
    return False


_MANY = 10**6
"""An electorate in which any two shares that a rule would name come to different numbers."""


def check_whole(pack: Pack) -> None:
    """Everything that a rulebook needs is there and leads somewhere.

    Raises:
        DataFileFault: the first provision that is missing, or stands under an award or a ground
            that is not there, or a route that cannot be walked.
    """
    for name in CORE_LIMITS:
        if f"limit.{name}" not in pack.provisions:
            _missing(pack, f"limit.{name}", "a table with value and citation")
    for award in pack.awards:
        for key in (*PLAIN_KEYS, *(f"{body}.{name}" for body in BODIES for name in BALLOT_NEEDS)):
            if provision_of(pack, award.id, key) is None:
                _missing(pack, f"award.{award.id}.{key}", "a table with value and citation")
        _check_routes(pack, award.id)
        _check_recusal(pack, award.id)
        for body in BODIES:
            _check_paper(pack, award.id, body)
            _check_second_ballots(pack, award.id, body)
            _check_secrecy(pack, award.id, body)
    _check_equal_scores(pack)
    _check_rooted(pack)


def _check_routes(pack: Pack, award_id: str) -> None:
    """Every route ends where its award is decided, and every ground has a route to go."""
    base = f"award.{award_id}"
    decided_by = provision_of(pack, award_id, "decided_by")
    routes = {
        path: found for path, found in pack.provisions.items() if path.startswith(f"{base}.route.")
    }
    if not routes:
        _missing(pack, f"{base}.route", "a route for each kind of commendation, such as merit")
    kinds = set()
    for path, found in routes.items():
        assert isinstance(found.value, Route)  # noqa: S101 (the reader made it so)
        kinds.add(found.value.kind)
        if fault := route_fault(found.value.stations, str(decided_by.value if decided_by else "")):
            allowed = "bloc, appraisal, standing_committee or council, then the end; or its own end"
            raise DataFileFault(found.file, f"{path}.stations", fault, allowed)
    for path, found in pack.provisions.items():
        if path.startswith(f"{base}.ground.") and isinstance(found.value, Ground):
            for kind in found.value.kinds:
                if kind not in kinds:
                    problem = f"names {kind.value}, for which the award has no route"
                    raise DataFileFault(
                        found.file, f"{path}.kinds", problem, ", ".join(sorted(kinds))
                    )


def _check_paper(pack: Pack, award_id: str, body: str) -> None:
    """A limit on a paper's marks belongs to a form that has one, and there is something to limit by."""
    found = {key: provision_of(pack, award_id, f"{body}.{key}") for key in BALLOT_KEYS}
    said = {key: one.value for key, one in found.items() if one}
    chosen = said.get("form") is PaperForm.CHOOSE
    base = f"award.{award_id}.{body}"
    if chosen and said["quota"] is None and "choose_at_most" not in said:
        _missing(pack, f"{base}.choose_at_most", "how many may be chosen, or a quota")
    is_default = (
        f"{base}.choose_at_most" not in pack.provisions and f"{base}.form" in pack.provisions
    )
    if (figure := found["choose_at_most"]) and not chosen and not is_default:
        problem = "stands where candidates are not chosen"
        allowed = 'it with form "choose"'
        raise Unfounded(figure.file, f"{base}.choose_at_most", problem, allowed, "form")
    if (caps := found["caps_yes"]) and caps.value and (chosen or said["quota"] is None):
        problem = "caps by a quota that is not there, or a form that is capped already"
        needs = "form" if chosen else "quota"
        raise Unfounded(caps.file, f"{base}.caps_yes", problem, 'a quota, and form "each"', needs)


def _check_second_ballots(pack: Pack, award_id: str, body: str) -> None:
    """Check that second ballots stand only beside a quota: without one nobody is tied."""
    found = provision_of(pack, award_id, f"{body}.second_ballots")
    quota = provision_of(pack, award_id, f"{body}.quota")
    if found and (quota is None or quota.value is None):
        key = f"award.{award_id}.{body}.second_ballots"
        raise Unfounded(found.file, key, "stands where no quota makes a tie", "a quota", "quota")


def _check_secrecy(pack: Pack, award_id: str, body: str) -> None:
    """An open vote promises nobody anything."""
    found = provision_of(pack, award_id, f"{body}.secrecy_least")
    secret = provision_of(pack, award_id, f"{body}.secret")
    if found and not (secret and secret.value):
        key = f"award.{award_id}.{body}.secrecy_least"
        raise Unfounded(found.file, key, "stands where the vote is open", "a secret vote", "secret")


def _check_recusal(pack: Pack, award_id: str) -> None:
    """Check that no council's vote recuses by unit: of its members no unit is known."""
    found = provision_of(pack, award_id, "council_ballot.recusal")
    if found and found.value is not Recusal.NONE:
        key = f"award.{award_id}.council_ballot.recusal"
        raise DataFileFault(found.file, key, "cannot be applied to persons", '"none"')


def _check_equal_scores(pack: Pack) -> None:
    """Equal totals are parted by a group only where the group is named."""
    rule = pack.provisions.get("policy.equal_scores")
    if rule is None or rule.value is not EqualScores.GROUP:
        return
    if "policy.equal_scores_group" not in pack.provisions:
        allowed = "the group's name in the bloc's table"
        raise DataFileFault(rule.file, "policy.equal_scores_group", "is missing", allowed)


def _check_rooted(pack: Pack) -> None:
    """Check that nothing hangs in the air: each award has a name, each condition its ground."""
    named = {award.id for award in pack.awards}
    for path, found in pack.provisions.items():
        parts = path.split(".")
        if parts[0] == "award" and parts[1] not in named:
            raise DataFileFault(
                found.file, f"award.{parts[1]}.name_vi", "is missing", "a text that is not blank"
            )
        if "condition" in parts:
            ground = ".".join(parts[: parts.index("condition")])
            if ground not in pack.provisions:
                raise DataFileFault(
                    found.file, f"{ground}.name_vi", "is missing", "a ground with its conditions"
                )


def _missing(pack: Pack, path: str, allowed: str) -> None:
    raise DataFileFault(pack.file, path, "is missing", allowed)
