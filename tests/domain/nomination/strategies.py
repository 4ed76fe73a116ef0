"""A Hypothesis strategy for the routes of a nomination."""

from hypothesis import strategies as st

from suyton.domain.rules.award_rules import Station


@st.composite
def routes(draw: st.DrawFn) -> tuple[Station, ...]:
    """Any route that the packs' format allows (see the rules of its reader)."""
    bloc = (Station.BLOC,) if draw(st.booleans()) else ()
    end = draw(st.sampled_from([Station.UNIT_DECISION, Station.DECISION, Station.FORWARDING]))
    if end is Station.UNIT_DECISION:
        return (end,)
    bodies = [(), (Station.STANDING_COMMITTEE,), (Station.COUNCIL,)]
    return (*bloc, Station.APPRAISAL, *draw(st.sampled_from(bodies)), end)
