"""What else a nominee's record has, for the forms that give it a new name."""

from collections.abc import Iterable

from api.pages.base.context import PageContext
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.fact_acts import FactStanding, RecordedFact
from suyton.domain.record.record import Honour


def describe_other_uses(ctx: PageContext, case: Nomination, record_facts: Iterable[RecordedFact]) -> str:
    """Describe the record's other nominations, and the awards that were entered on it without a nomination."""
    descriptions = []
    for other_case in ctx.container.database.subject_records.list_other_nominations(case):
        award_label = ctx.get_label("award_short", other_case.award_id)
        stage_label = ctx.get_label("stage.office", other_case.stage)
        descriptions.append(f"{other_case.year}, {award_label}, “{other_case.name_on_paper}” ({stage_label})")

    for fact in record_facts:
        honour = fact.content
        if isinstance(honour, Honour) and not honour.nomination_id and fact.standing is not FactStanding.STRUCK:
            descriptions.append(f"{honour.year}, {ctx.get_label('award_short', honour.award_id)}")
    return "; ".join(descriptions)
