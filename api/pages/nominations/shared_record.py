"""What else a nominee's record has, for the forms that give it a new name."""

from collections.abc import Iterable

from api.pages.base.context import PageContext
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.fact_acts import FactStanding, RecordedFact
from suyton.domain.record.record import Honour


def describe_other_uses(ctx: PageContext, case: Nomination, record_facts: Iterable[RecordedFact]) -> str:
    """Describe the record's other nominations, and the awards that were entered on it without a nomination."""
    descriptions = []
    for other in ctx.container.database.subject_records.list_other_nominations(case):
        award = ctx.get_label("award_short", other.award_id)
        stage = ctx.get_label("stage.office", other.stage)
        descriptions.append(f"{other.year}, {award}, “{other.name_on_paper}” ({stage})")

    for fact in record_facts:
        honour = fact.content
        if isinstance(honour, Honour) and not honour.nomination_id and fact.standing is not FactStanding.STRUCK:
            descriptions.append(f"{honour.year}, {ctx.get_label('award_short', honour.award_id)}")
    return "; ".join(descriptions)
