"""Suggest which honoured cases could become exemplars, and why."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from decimal import Decimal
from statistics import mean

from suyton.domain.ballot.ballot import Tally
from suyton.domain.features.exemplars.lifecycle import build_exemplar_award
from suyton.domain.nomination.incidents.consultations import AgencyAnswer
from suyton.domain.nomination.state import Nomination
from suyton.domain.round.state import BlocRound


@dataclass(frozen=True)
class ExemplarSuggestion:
    nomination_id: str
    title: str
    award_id: str
    points_ahead: Decimal | None
    """For a unit that leads its bloc: its lead over the bloc's mean score."""
    unanimous: tuple[str, ...]
    """The bodies (``bloc``, ``council``) that voted for it without a “no” or an abstention."""
    agencies: tuple[str, ...]
    """The names of the consulted agencies that supported it."""

    @property
    def endorsement_count(self) -> int:
        return len(self.unanimous) + len(self.agencies)


def suggest_exemplar(
    case: Nomination, round_: BlocRound | None, council_tally: Tally | None
) -> ExemplarSuggestion | None:
    """Suggest a case that leads its bloc by score, or that several bodies endorsed."""
    award = build_exemplar_award(case, None, round_)
    points_ahead = None
    if round_ and award.place == 1 and award.score:
        scores = (unit_score.final_score for unit_score in round_.scores if unit_score.final_score is not None)
        points_ahead = round(award.score - mean(scores), 1) or None

    tallies_by_body = {"bloc": round_.tally if round_ else None, "council": council_tally}
    agreeing_agency_names = (
        consultation.agency_name for consultation in case.consultations if consultation.answer is AgencyAnswer.POSITIVE
    )
    suggestion = ExemplarSuggestion(
        nomination_id=case.id,
        title=case.title,
        award_id=case.named_award,
        points_ahead=points_ahead,
        unanimous=tuple(_list_unanimous_bodies(case, tallies_by_body)),
        agencies=tuple(dict.fromkeys(agreeing_agency_names)),
    )
    return suggestion if points_ahead or suggestion.endorsement_count > 1 else None


def _list_unanimous_bodies(case: Nomination, tallies_by_body: Mapping[str, Tally | None]) -> Iterator[str]:
    for voting_body, tally in tallies_by_body.items():
        if not tally:
            continue
        for candidate_tally in tally.lines:
            if (
                candidate_tally.nomination_id == case.id
                and candidate_tally.yes
                and not (candidate_tally.no or candidate_tally.abstain)
            ):
                yield voting_body
