"""The page of prospects: who is due for which award, judging by earlier years."""

from collections.abc import Iterator
from dataclasses import dataclass
from urllib.parse import urlencode

from starlette.responses import Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.formatting import sort_options_by_name
from api.pages.nominations.proposals import OpenAwards, openings
from api.services.queries.finding_text import format_needed_change, format_used_fact
from api.services.queries.honours import find_prospect_records
from api.services.visibility import select_units_to_search
from api.web.routing import page_router
from suyton.domain.record.prospects import Prospect, prospects
from suyton.domain.record.record import SubjectRecord
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import CommendationKind, Station

router = page_router()


@dataclass(frozen=True)
class DueAward:
    """One subject and one award that it is due for."""

    subject: SubjectRecord
    award_id: str
    used: tuple[str, ...]
    lacking: tuple[str, ...]
    judged_at: str
    """The URL of the what-if page that evaluates all conditions against the record."""
    proposed_at: str
    """The URL of the proposal form; empty if the user cannot propose it now."""


@router.get("/prospects")
def list_prospects(ctx: SignedIn, year: int = 0, unit_id: str = "", award_id: str = "") -> Response:
    """List the prospects of the user's units, or of ``unit_id``, and of their people.

    Otherwise list those of every unit that the user may read.
    """
    year = year or ctx.year
    units, with_people = select_units_to_search(ctx.visibility, ctx.actor, ctx.names.histories, unit_id, ctx.now)
    records = find_prospect_records(
        ctx.container.database, ctx.names.histories, units, ctx.today, with_people=with_people
    )
    found = [*_list_due_awards(ctx, year, records)]
    return ctx.page(
        "record/prospects.html",
        due=[one for one in found if award_id in {"", one.award_id}],
        awards=dict.fromkeys(one.award_id for one in found),
        years=(*ctx.years, ctx.years[-1] + 1),
        year=year,
        unit_id=unit_id,
        units=() if with_people else sort_options_by_name(ctx.names.to_choose(filter(ctx.names.is_active, units))),
    )


def _list_due_awards(ctx: PageContext, year: int, records: tuple[SubjectRecord, ...]) -> Iterator[DueAward]:
    rulebook, open_now = ctx.rules.for_year(year), openings(ctx)
    wording, language = ctx.container.wording, ctx.language
    for record in records:
        for one in prospects(record, year, rulebook, ctx.today):
            yield DueAward(
                record,
                one.award_id,
                tuple(format_used_fact(wording, language, fact.partition(" ")[2]) for fact in one.used),
                tuple(format_needed_change(wording, language, name) for name in one.lacking),
                _what_if_url(year, record, one),
                _proposal_url(open_now, year, record, rulebook.award(one.award_id)),
            )


def _what_if_url(year: int, record: SubjectRecord, one: Prospect) -> str:
    params = {
        "award_id": one.award_id,
        "ground_id": one.ground_id,
        "year": year,
        "subject_id": record.subject_id,
        "judge": "yes",
    }
    return f"/what-if?{urlencode(params)}"


def _proposal_url(open_now: list[OpenAwards], year: int, record: SubjectRecord, rule: AwardRule) -> str:
    ways = rule.ways(CommendationKind.MERIT)
    within = record.subject_id != record.unit_id
    way = ways.get(within, ways.get(False, ()))
    fitting = (
        opening.address(rule.id)
        for opening in open_now
        if (opening.unit_id, opening.year) == (record.unit_id, year)
        and opening.kind is CommendationKind.MERIT
        and bool(opening.round) is (Station.BLOC in way)
        and any(one.id == rule.id for one in opening.awards)
    )
    found = next(fitting, "")
    whom = urlencode({"subject_kind": record.kind.value, "subject_name": record.name})
    return f"{found}&{whom}" if found and within else found
