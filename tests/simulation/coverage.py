"""Which rows of the procedures the simulation must take."""

from collections.abc import Collection

from tests.simulation.moves import ROWS, Row

LONG_RUN = 20_000
"""A run of so many steps fails if it has not taken every row that is not listed below."""

_CERTIFICATES = "needs real certificates; the simulation signs with plain text"
_RECEIVER = "needs a receiver of events; the simulation sends nothing"
_KEYS = "needs the ballot keys to be lost; the simulation breaks nothing"
_TIES = "too rare: needs a provincial tie rule, a quota, and equal votes at the last place"
_YEARS = "too rare: needs the skip of 22 years, which only some seeds make"

OUT_OF_REACH = {
    "certificate.bind": _CERTIFICATES,
    "certificate.unbind": _CERTIFICATES,
    "certificate.try_certificate": _CERTIFICATES,
    "province.enter_authority": _CERTIFICATES,
    "province.found_province": "needs an empty database; the simulation starts with a province",
    "province.use_template": "needs a real Word file; the simulation uploads PDFs and pictures",
    "subscription.prove_receiver": _RECEIVER,
    "subscription.leave_subscription": _RECEIVER,
    "round.miss_count": _KEYS,
    "sitting.miss_count": _KEYS,
    "nomination.note_tie": _TIES,
    "round.record_tie": _TIES,
    "round.break_tie": _TIES,
    "round.hold_second_ballot": _TIES,
    "sitting.record_tie": _TIES,
    "sitting.break_tie": _TIES,
    "sitting.hold_second_ballot": _TIES,
    "nomination.destroy_dossier": _YEARS,
    "province.hand_over": _YEARS,
    "exemplar.forget_exemplar": _YEARS,
    "sitting.record_stand_in": "too rare: needs a provincial rule, and a member who joins late",
    "nomination.waive_lateness": "too rare: needs a provincial cut-off, and a dossier after it",
}
"""Acts whose rows no run can take, or none has been seen to take, by ``noun.act``, each with the reason."""


def is_listed(row: Row) -> bool:
    return f"{row.noun}.{row.transition.act}" in OUT_OF_REACH


def list_missed(taken: Collection[Row]) -> list[Row]:
    """List the rows that were neither taken nor are known to be out of reach."""
    return [row for row in ROWS if row not in taken and not is_listed(row)]
