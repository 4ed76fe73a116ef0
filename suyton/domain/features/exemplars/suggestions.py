"""Suggest which honoured cases could become exemplars, and why."""

from dataclasses import dataclass
from decimal import Decimal
from statistics import mean

from suyton.domain.ballot.ballot import Tally
from suyton.domain.features.exemplars.lifecycle import build_exemplar_award
from suyton.domain.nomination.incidents import AgencyAnswer
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.bloc_round import BlocRound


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
    ahead = None
    if round_ and award.place == 1 and award.score:
        scores = (one.final_score for one in round_.scores if one.final_score is not None)
        ahead = round(award.score - mean(scores), 1) or None
    counts = {"bloc": round_.tally if round_ else None, "council": council_tally}
    unanimous = tuple(
        body
        for body, tally in counts.items()
        for line in (tally.lines if tally else ())
        if line.nomination_id == case.id and line.yes and not (line.no or line.abstain)
    )
    agreeing = (one for one in case.consultations if one.answer is AgencyAnswer.POSITIVE)
    agencies = tuple(dict.fromkeys(one.agency_name for one in agreeing))
    found = ExemplarSuggestion(
        nomination_id=case.id,
        title=case.title,
        award_id=case.named_award,
        points_ahead=ahead,
        unanimous=unanimous,
        agencies=agencies,
    )
    return found if ahead or found.endorsement_count > 1 else None
