"""The answer to “Who did this?”, which the history page shows above the audit entries."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from starlette.datastructures import QueryParams

from api.pages.base.context import PageContext
from api.pages.history.filters import (
    COLLECTIVE_RESULT_TAGS,
    SIGNING_ACTIONS,
    TAGS_BY_ACTION,
    describe_filters,
    parse_audit_filter,
)
from suyton.domain.audit import SealedEntry, SignatureStatus

MAX_SUMMARY_ENTRIES = 20


@dataclass(frozen=True)
class ActionPerformer:
    account_id: str
    name: str
    on_behalf_of: str = ""
    result_tag: str = ""
    """Set instead of a person for the result of a bloc or council, which nobody decides alone."""
    has_only_entered: bool = False
    """Whether the search names this person, who entered the signature of another."""


@dataclass(frozen=True)
class HistorySummary:
    """The audit entries of one action, grouped by who did it, latest first."""

    action: str
    entries_by_performer: Mapping[ActionPerformer, Sequence[SealedEntry]]

    @property
    def entries(self) -> tuple[SealedEntry, ...]:
        return tuple(entry for entries in self.entries_by_performer.values() for entry in entries)


def summarise_who_acted(ctx: PageContext, params: QueryParams) -> HistorySummary | None:
    """Group the action's audit entries by who did it; None if there is no other filter or too many entries match.

    Users take the summary for the answer to their question. So a search with words that were not understood gets no
    summary, unless it asks about an action on a named case (the parameter `about`).
    """
    action = params.get("about") or params.get("act", "")
    if params.get("about") == "voted" or action == "awarded":  # the cases' summaries name the votes and recipients
        return None
    if ctx.unused_search_words and not params.get("about"):
        return None
    if action not in TAGS_BY_ACTION or not describe_filters(ctx, params).keys() - {"act", "about"}:
        return None

    page = ctx.container.case_queries.list_audit_entries(parse_audit_filter(ctx, action), limit=MAX_SUMMARY_ENTRIES)
    has_too_many_entries = bool(page.next_cursor)
    if has_too_many_entries:
        return None

    entries_by_performer: dict[ActionPerformer, list[SealedEntry]] = {}
    for entry in page.items:
        if not (entry.signature and entry.signature.status is SignatureStatus.ANNULLED):
            entries_by_performer.setdefault(_identify_performer(ctx, action, entry), []).append(entry)
    return HistorySummary(action, entries_by_performer)


def _identify_performer(ctx: PageContext, action: str, audit_entry: SealedEntry) -> ActionPerformer:
    """Return who did the action in this audit entry.

    If a clerk entered a signature from paper, that is the signer when `action` is signing or approval, unless the
    search names the clerk.
    """
    entry = audit_entry.entry
    causing_act = audit_entry.caused_by
    signature = audit_entry.signature
    if entry.tag in COLLECTIVE_RESULT_TAGS:
        return ActionPerformer(account_id="", name="", result_tag=entry.tag)

    delegation = ctx.actors.describe_delegation(audit_entry)
    if signature and not causing_act and action not in {*SIGNING_ACTIONS, "approved"}:
        scope_name = ctx.name_lookup.get_role_scope_name(entry.role, entry.scope_id)
        return ActionPerformer(entry.account_id, ", ".join((entry.account_name, *delegation)), scope_name)
    params = ctx.query_params
    names_author = params.get("account_id") == entry.account_id or params.get("person") == entry.account_name
    if signature and signature.entered_by and names_author and signature.account_id != entry.account_id:
        return ActionPerformer(entry.account_id, entry.account_name, has_only_entered=True)
    if signature:
        chairman_name = ctx.name_lookup.names_by_account_id.get(signature.on_behalf_of, "")
        return ActionPerformer(signature.account_id, signature.name, chairman_name)
    name = causing_act.name if causing_act and causing_act.name else ctx.actors.format_name(audit_entry)
    represented_party = ctx.actors.format_represented_party(audit_entry)
    return ActionPerformer((causing_act or entry).account_id, ", ".join((name, *delegation)), represented_party)
