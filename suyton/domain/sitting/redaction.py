"""Hide what a sitting's written opinions say until they are counted."""

from dataclasses import replace

from suyton.domain.sitting.procedure import COUNTED_STAGES
from suyton.domain.sitting.state import Sitting


def hide_uncounted_opinions(sitting: Sitting) -> Sitting:
    if sitting.stage in COUNTED_STAGES:
        return sitting
    redacted_opinions = tuple(replace(opinion, choices={}, remark="", paper=None) for opinion in sitting.opinions)
    return replace(sitting, opinions=redacted_opinions)
