"""The part of the page context that describes the request: who asks, under which rules, and at which URL."""

from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from urllib.parse import urlencode

from fastapi import Request
from starlette.datastructures import FormData, QueryParams

from api.pages.base.form_parsing import (
    MAX_STORED_URL_CHARS,
    Form,
    RedisplayedForm,
    parse_year,
)
from api.pages.base.formatting import PageFormatter
from api.pages.base.nomination_filter_parsing import parse_nomination_filter
from api.schemas.fields import MAX_SEARCH_LENGTH
from api.web.container import Container
from api.web.templating import build_case_url, parse_case_from_path
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.roles_and_permissions import Actor
from suyton.imports.context import ImportContext
from suyton.ports import RulesInForce
from suyton.services.default_years import get_year_under_review
from suyton.services.visibility import (
    compute_visibility,
    get_staff_province_id,
    get_user_province_id,
)
from suyton.wording import Language

NOBODY = Actor("", "")

TRANSIENT_PARAMS = ("cursor", "case", "nomination_id", "question", "unused")
"""Query parameters that are no filter: a position or selection in a list, and the search that led to it."""


@dataclass
class RequestContext(PageFormatter):
    request: Request
    container: Container
    language: Language
    now: datetime
    actor: Actor = NOBODY
    """The user; `NOBODY` unless signed in."""
    csrf: str = ""
    redisplayed_form: RedisplayedForm | None = None
    """A submitted form that was not carried out and is rendered again."""

    @cached_property
    def import_context(self) -> ImportContext:
        """The context in which the user imports a spreadsheet."""
        return self.container.build_import_context(self.actor, self.now, self.language)

    @cached_property
    def visibility(self) -> Visibility:
        provinces = self.name_lookup.provinces_by_id.values
        return compute_visibility(self.container.case_queries, self.actor, self.now, provinces)

    @cached_property
    def province_id(self) -> str:
        provinces = self.name_lookup.provinces_by_id.values()
        return get_user_province_id(self.container.case_queries, self.actor, self.now, provinces)

    @cached_property
    def rules_in_force(self) -> RulesInForce:
        return self.container.rulebooks.in_force(self.province_id)

    @cached_property
    def open_award_years(self) -> tuple[int, ...]:
        """The award years that are open today; after New Year, the year just ended comes first."""
        return self.rules_in_force.list_open_award_years(self.today)

    @cached_property
    def year(self) -> int:
        """The year that pages show by default."""
        return get_year_under_review(self.rules_in_force, self.today)

    @property
    def requested_year(self) -> int:
        return parse_year(self.query_params.get("year", "")) or self.year

    @property
    def paper_numbering_year(self) -> int:
        return self.today.year

    @property
    def is_signed_in(self) -> bool:
        return self.actor is not NOBODY

    @cached_property
    def case_chain(self) -> str:
        """The case (`type:id`) that this page shows; empty on other pages."""
        return parse_case_from_path(self.request.url.path)

    @cached_property
    def seen_revision(self) -> int:
        """The number of audit entries of this page's case; forms and JavaScript send it back."""
        return self.container.database.changes.get_chain_lengths([self.case_chain]).get(self.case_chain, 0)

    @property
    def current_url(self) -> str:
        """The URL of the page that the user sees. A form that is shown again stays on the page that it came from."""
        url = self.request.url
        return self.submitted_form.page_url or (f"{url.path}?{url.query}" if url.query else url.path)

    @property
    def page_path(self) -> str:
        return self.current_url.partition("?")[0]

    @property
    def page_tab(self) -> str:
        """The end of a case page's path, such as ``history``; empty on the case's first tab."""
        return self.page_path.removeprefix(build_case_url(self.case_chain)).lstrip("/")

    @property
    def page_url_for_forms(self) -> str:
        return self.current_url if len(self.current_url) <= MAX_STORED_URL_CHARS else self.page_path

    @property
    def query_params(self) -> QueryParams:
        """The query of the request; for a form that is shown again, also that of its page.

        On pages, `year` is the award year, so they accept the API's `award_year` for it.
        """
        own_params = self.request.query_params
        if "award_year" in own_params:
            own_params = QueryParams(
                [(name.replace("award_year", "year"), value) for name, value in own_params.multi_items()]
            )
        if not (self.redisplayed_form and (page_query := self.submitted_form.page_url.partition("?")[2])):
            return own_params
        page_params = [(name, value) for name, value in QueryParams(page_query).multi_items() if name not in own_params]
        return QueryParams([*page_params, *own_params.multi_items()])

    @property
    def submitted_form(self) -> Form:
        """The submitted form that is being shown again, or an empty form."""
        return self.redisplayed_form.form if self.redisplayed_form else Form(FormData())

    def get_form_or_query_value(self, name: str) -> str:
        return self.submitted_form.get_text(name) if self.redisplayed_form else self.query_params.get(name, "")

    @property
    def search_text(self) -> str:
        """The search of the history that led to this page, if any."""
        return self.query_params.get("question", "")[:MAX_SEARCH_LENGTH]

    @property
    def unused_search_words(self) -> list[str]:
        """The phrases of that search which no filter of this page uses."""
        return [phrase for phrase in self.query_params.get("unused", "")[:MAX_SEARCH_LENGTH].split(", ") if phrase]

    def build_url_with_params(self, path: str = "", /, **changes: object) -> str:
        """Change query parameters and reset the paging. None or "" removes a parameter."""
        kept_params = [
            (name, value)
            for name, value in self.query_params.multi_items()
            if value and name not in changes and name not in TRANSIENT_PARAMS
        ]
        query = urlencode([*kept_params, *((name, value) for name, value in changes.items() if value)])
        path = path or self.page_path
        return f"{path}?{query}" if query else path

    @property
    def past_day_query_string(self) -> str:
        return f"?on={self.past_day}" if self.past_day else ""

    @property
    def actor_for_forms(self) -> Actor:
        """The user, or `NOBODY` when a past day is shown, so that no act is offered."""
        return NOBODY if self.past_day else self.actor

    def get_employing_province_id(self) -> str:
        """Return the province in whose central offices the user works, or raise `Unknown`."""
        return get_staff_province_id(
            self.container.case_queries,
            self.actor,
            self.now,
            loaded_provinces=self.name_lookup.provinces_by_id.values(),
        )

    def parse_nomination_filter(self, params: QueryParams) -> NominationFilter:
        return parse_nomination_filter(params, self.visibility, self.actor, self.now, self.name_lookup)
