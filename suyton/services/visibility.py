"""Read permissions, shared by the JSON routes and the pages.

A province's central offices (`CENTRAL_ROLES`) read everything in that province, and so do the draft reviewers of a body
while the province lists it. A unit reads its own cases, and its bloc's in each year of membership, since it votes on
them. A bloc's leader reads the years that it leads. An agency reads the cases on which it was consulted. A stand-in
reads one sitting, and the dossiers on its agenda.
"""

from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from datetime import UTC, date, datetime
from functools import partial

from suyton.adapters.persistence.case_queries import BallotView, CaseQueries
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decisions.signing_batches import SigningBatches
from suyton.adapters.persistence.history.entry_filters import HistoryFilter
from suyton.adapters.persistence.paging import iterate_all_items
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.adapters.persistence.transactions import require_found
from suyton.domain.accounts.state import Person
from suyton.domain.ballot.ballot import BallotReceipt
from suyton.domain.ballot.published_count import CAST_TAG, list_own_ballot_receipts
from suyton.domain.case_references import parse_chain
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.signing_batches import SigningBatch
from suyton.domain.decision.signing_certificates import BoundCertificate, seal_holder_id
from suyton.domain.decision.state import Decision
from suyton.domain.errors import DomainError, Unknown, Unsettled, build_acts_lost_error
from suyton.domain.nomination.redaction import redact_for_other_units, redact_for_own_unit
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import BLOC_ROLES, CENTRAL_ROLES, OPERATOR_ROLES, Actor, Role
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.state import BlocRound, build_round_id
from suyton.domain.rules.award_rules import VoteBy
from suyton.domain.sitting.agenda_items import find_open_item_vote
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.units.organisation import Province, get_responsible_province
from suyton.ports import Certificates
from suyton.services.annulled_votes import mark_annulled_results


def may_see_service_health(actor: Actor, at: datetime) -> bool:
    return any(actor.scopes(role, at) for role in OPERATOR_ROLES)


def _list_central_scope_ids(queries: CaseQueries, actor: Actor, at: datetime) -> set[str]:
    """List the scopes of the actor's central offices, and the provinces that list a body for which the actor reviews."""
    scope_ids = {scope_id for role in CENTRAL_ROLES for scope_id in actor.scopes(role, at)}
    if reviewing_body_ids := set(actor.scopes(Role.DRAFT_REVIEWER, at)):
        provinces_by_id = {province.id: province for province in queries.list_provinces()}
        for province_id in provinces_by_id:
            responsible_province_id = get_responsible_province(provinces_by_id, province_id).id
            if reviewing_body_ids.intersection(queries.list_reviewer_body_ids(responsible_province_id)):
                scope_ids.add(province_id)
    return scope_ids


def get_staff_province_id(
    queries: CaseQueries, actor: Actor, at: datetime, loaded_provinces: Iterable[Province] = ()
) -> str:
    """Return the province where the user is central staff or administrator; else raise Unknown.

    These users may read the province's staff list, since its audit log already shows them the same data.
    """
    scope_ids = {*actor.scopes(Role.ADMINISTRATOR, at), *_list_central_scope_ids(queries, actor, at)}
    province_ids = (
        province.id
        for province in loaded_provinces or queries.list_provinces()
        if not province.merged_into and scope_ids.intersection(province.province_level_scope_ids)
    )
    return require_found(next(province_ids, None), "province", "")


def get_user_province_id(
    queries: CaseQueries, actor: Actor, at: datetime, loaded_provinces: Iterable[Province] = ()
) -> str:
    """Return the id of the province where the user works, whose rules apply; "" if there is no province yet."""
    active_provinces = [
        province for province in loaded_provinces or queries.list_provinces() if not province.merged_into
    ]
    if len(active_provinces) > 1:
        with suppress(Unknown):
            return get_staff_province_id(queries, actor, at, active_provinces)
        for unit_id in (*actor.scopes(Role.UNIT_OFFICER, at), *actor.scopes(Role.AGENCY_OFFICER, at)):
            return queries.get_province_of_unit(unit_id).id
    return active_provinces[0].id if active_provinces else ""


def check_is_province_staff(
    queries: CaseQueries, actor: Actor, province_id: str, at: datetime, loaded_provinces: Iterable[Province] = ()
) -> None:
    check_visible(get_staff_province_id(queries, actor, at, loaded_provinces) == province_id, "province", province_id)


def check_may_view_person(
    queries: CaseQueries, actor: Actor, person: Person, at: datetime, loaded_provinces: Iterable[Province] = ()
) -> None:
    with suppress(Unknown):
        if get_staff_province_id(queries, actor, at, loaded_provinces) == person.province_id:
            return
    raise Unknown(noun="account", id=person.id)


def load_colleague_as_actor(database: Database, actor: Actor, account_id: str, at: datetime) -> Actor:
    """Load an account of the actor's province; raise Unknown for any other, to hide that it exists."""
    person = database.people.get_person(account_id)
    check_may_view_person(database.case_queries, actor, person, at)
    return database.accounts.get_actor(account_id)


def check_administers_account(actor: Actor, person: Person, at: datetime) -> None:
    check_visible(actor.holds(Role.ADMINISTRATOR, person.province_id, at), "account", person.id)


def may_read_temporal_histories(queries: CaseQueries, actor: Actor, at: datetime) -> bool:
    """Return whether the user is an auditor of every province."""
    return {province.id for province in queries.list_provinces()} <= set(actor.scopes(Role.AUDITOR, at))


def compute_visibility(
    queries: CaseQueries,
    actor: Actor,
    at: datetime,
    get_provinces: Callable[[], Collection[Province]] | None = None,
) -> Visibility:
    """Compute from the actor's roles which provinces, units, rounds and sittings they may read."""
    central_scope_ids = _list_central_scope_ids(queries, actor, at)
    all_provinces = (get_provinces or queries.list_provinces)() if central_scope_ids else ()
    province_ids = [
        province.id for province in all_provinces if central_scope_ids.intersection(province.province_level_scope_ids)
    ]

    unit_ids = {*actor.scopes(Role.UNIT_OFFICER, at)}
    round_ids = _list_own_round_ids(queries, actor, unit_ids, at)
    if central_scope_ids and len(province_ids) == len(all_provinces):
        return Visibility(reads_everything=True, round_ids=round_ids, reader=(actor, at))

    if province_ids:
        unit_ids |= queries.list_unit_ids(province_ids)
    agency_ids = actor.scopes(Role.AGENCY_OFFICER, at)
    sitting_ids = {chain.removeprefix("sitting:") for chain in actor.list_sittings_as_stand_in(at)}
    return Visibility(
        reads_everything=False,
        unit_ids=tuple(sorted(unit_ids)),
        round_ids=round_ids,
        agency_ids=tuple(sorted(agency_ids)),
        province_ids=tuple(sorted(province_ids)),
        sitting_ids=tuple(sorted(sitting_ids)),
        reader=(actor, at),
    )


def _list_own_round_ids(queries: CaseQueries, actor: Actor, unit_ids: set[str], at: datetime) -> tuple[str, ...]:
    """List the rounds that the actor leads, and those of the actor's units."""
    round_ids = set()
    always_led_bloc_ids = set()
    for role in BLOC_ROLES:
        for scope_id in actor.scopes(role, at):
            bloc_id, _, year = scope_id.partition("/")
            if year.isdecimal():
                round_ids.add(build_round_id(bloc_id, int(year)))
            elif not year:
                always_led_bloc_ids.add(bloc_id)

    if unit_ids or always_led_bloc_ids:
        round_ids |= queries.list_round_ids_of_units_or_blocs(unit_ids, always_led_bloc_ids)
    return tuple(sorted(round_ids))


def may_read_unit_data(visibility: Visibility, unit_id: str) -> bool:
    # The province itself keeps the imported records that belong to no unit.
    return unit_id in visibility.unit_ids or visibility.can_read_whole_province(unit_id)


def may_read_round(visibility: Visibility, round_: BlocRound) -> bool:
    return round_.id in visibility.round_ids or visibility.can_read_whole_province(round_.province_id)


def may_read_nomination(visibility: Visibility, nomination: Nomination) -> bool:
    consulted_agency_ids = {consultation.agency_id for consultation in nomination.consultations}
    votes_on_it = nomination.round_id in visibility.round_ids or nomination.sitting_id in visibility.sitting_ids
    return (
        votes_on_it
        or bool(consulted_agency_ids & {*visibility.agency_ids})
        or may_read_unit_data(visibility, nomination.unit_id)
    )


def redact_nomination(visibility: Visibility, nomination: Nomination) -> Nomination:
    """Redact a nomination for the reader.

    The central offices see everything. The nominating unit does not see the central offices' notes. Other readers
    see nothing that could reveal the nominee's record.
    """
    if visibility.can_read_whole_province(nomination.province_id):
        return nomination
    if may_read_unit_data(visibility, nomination.unit_id):
        return redact_for_own_unit(nomination)
    return redact_for_other_units(nomination, visibility.agency_ids)


def get_visible_nomination(
    queries: CaseQueries, visibility: Visibility, nomination_id: str, as_of: date | None = None
) -> Nomination:
    """Load a redacted nomination, now or at the end of day `as_of`; raise Unknown unless it is readable today."""
    nomination = queries.with_past_day(None).get_nomination(nomination_id)
    check_visible(may_read_nomination(visibility, nomination), "nomination", nomination_id)
    return redact_nomination(
        visibility, queries.with_past_day(as_of).get_nomination(nomination_id) if as_of else nomination
    )


def get_unredacted_nomination(queries: CaseQueries, visibility: Visibility, nomination_id: str) -> Nomination:
    """Load a nomination unredacted; raise Unknown unless the user may read its unit's data."""
    nomination = queries.get_nomination(nomination_id)
    check_visible(may_read_unit_data(visibility, nomination.unit_id), "nomination", nomination_id)
    return nomination


def may_read_decision(visibility: Visibility, decision: Decision) -> bool:
    return decision.stage is DecisionStage.ISSUED or visibility.can_read_whole_province(decision.province_id)


def may_read_sitting(visibility: Visibility, sitting: Sitting) -> bool:
    return sitting.id in visibility.sitting_ids or visibility.can_read_whole_province(sitting.province_id)


def get_visible_round(queries: CaseQueries, visibility: Visibility, round_id: str) -> BlocRound:
    round_ = queries.get_round(round_id)
    check_visible(may_read_round(visibility, round_), "round", round_id)
    return mark_annulled_results(queries, round_)


def get_visible_sitting(queries: CaseQueries, visibility: Visibility, sitting_id: str) -> Sitting:
    sitting = queries.get_sitting(sitting_id)
    check_visible(may_read_sitting(visibility, sitting), "sitting", sitting_id)
    return mark_annulled_results(queries, sitting)


def get_visible_decision(queries: CaseQueries, visibility: Visibility, decision_id: str) -> Decision:
    """Load a decision redacted for the user; raise Unknown if it is missing or hidden."""
    decision = queries.get_decision(decision_id, visibility)
    check_visible(may_read_decision(visibility, decision), "decision", decision_id)
    return decision


def may_read_ballot(queries: CaseQueries, visibility: Visibility, meeting_chain: str) -> bool:
    """Return whether the user may read the ballots of this round or sitting."""
    case_type, meeting_id = parse_chain(meeting_chain)
    if case_type == "round":
        return may_read_round(visibility, queries.get_round(meeting_id))
    return may_read_sitting(visibility, queries.get_sitting(meeting_id))


def get_visible_ballot(queries: CaseQueries, visibility: Visibility, ballot_id: str) -> BallotView:
    """Load a ballot; raise Unknown if it is missing or hidden, and Unsettled while it is being created."""
    try:
        view = queries.get_ballot_view(ballot_id)
    except Unknown:
        _raise_if_ballot_still_opening(queries, visibility, ballot_id)
        raise
    check_visible(may_read_ballot(queries, visibility, view.ballot.owner), "ballot", ballot_id)
    return view


def _raise_if_ballot_still_opening(queries: CaseQueries, visibility: Visibility, ballot_id: str) -> None:
    """Raise Unsettled if a round or sitting names this ballot but its box is not ready."""
    meeting_id = ballot_id.rpartition(".")[0]
    with suppress(Unknown):
        round_ = queries.get_round(meeting_id)
        if (round_.stage, round_.ballot_id) == (RoundStage.BALLOTING, ballot_id):
            check_visible(may_read_round(visibility, round_), "ballot", ballot_id)
            raise Unsettled

    with suppress(Unknown):
        sitting = queries.get_sitting(meeting_id)
        has_ballot = sitting.vote_by is VoteBy.ONE_PAPER or sitting.second or find_open_item_vote(sitting)
        if has_ballot and (sitting.stage, sitting.ballot_id) == (SittingStage.VOTING, ballot_id):
            check_visible(may_read_sitting(visibility, sitting), "ballot", ballot_id)
            raise Unsettled


def may_read_case(database: Database, visibility: Visibility, chain: str) -> bool:
    """Return whether the user may read the case ``type:id``; raise Unknown if it does not exist."""
    case_type, case_id = parse_chain(chain)
    queries = database.case_queries
    match case_type:
        case "nomination":
            return may_read_nomination(visibility, queries.get_nomination(case_id))
        case "round":
            return may_read_round(visibility, queries.get_round(case_id))
        case "ballot":
            return may_read_ballot(queries, visibility, queries.get_ballot_view(case_id).ballot.owner)
        case "decision":
            return may_read_decision(visibility, queries.get_decision(case_id))
        case "sitting":
            return may_read_sitting(visibility, queries.get_sitting(case_id))
        case "subject":
            return may_read_unit_data(visibility, database.subject_records.subject(case_id).unit_id)
        case "exemplar":
            return may_read_unit_data(visibility, queries.get_exemplar(case_id).unit_id)
    # Every signed-in user may read units, blocs and movements; only the centre reads the rest.
    return case_type in {"unit", "bloc", "movement"} or queries.can_see_provincial_chain(visibility, chain)


RESTRICTED_CASE_TYPES = frozenset({"nomination", "round", "ballot", "sitting", "decision", "subject"})


def redact_refusal(
    database: Database, actor: Actor, id_fields: Iterable[tuple[str, str]], error: DomainError
) -> DomainError:
    """Return the refusal, or Unknown if it would reveal a hidden case named in the request's ``id_fields``.

    If the database has lost acts of the case, tell that to their authors and to users who may read everything.
    """
    named_cases = []
    for field_name, case_id in id_fields:
        case_type = field_name.removesuffix("_ids").removesuffix("_id")
        if case_type in RESTRICTED_CASE_TYPES and case_id:
            named_cases.append((case_type, case_id))
    if not named_cases:
        return error

    visibility = compute_visibility(database.case_queries, actor, datetime.now(UTC))
    if visibility.reads_everything:
        named_cases = named_cases[:1]  # for a long list, the refusal itself names the missing case

    for case_type, case_id in named_cases:
        chain = f"{case_type}:{case_id}"
        try:
            if case_type == "ballot":
                get_visible_ballot(database.case_queries, visibility, case_id)
            elif not _names_member_of_round(database.case_queries, named_cases[0], case_id):
                check_visible(may_read_case(database, visibility, chain), case_type, case_id)
        except (Unknown, Unsettled) as lookup_error:
            author_ids = {act.account_id for act in database.lost_acts.list_unaccepted() if act.chain == chain}
            may_learn_of_loss = author_ids and (visibility.reads_everything or actor.account_id in author_ids)
            return build_acts_lost_error(chain) if may_learn_of_loss else lookup_error
    return error


def _names_member_of_round(queries: CaseQueries, addressed_case: tuple[str, str], case_id: str) -> bool:
    """Return whether an act on a round names a member's nomination, which may follow its vote and not exist yet."""
    case_type, round_id = addressed_case
    if case_type != "round" or not case_id.startswith(f"{round_id}."):
        return False
    return any(case_id.startswith(f"{round_id}.{member.unit_id}.") for member in queries.get_round(round_id).scores)


def check_visible(allowed: bool, case_type: str, case_id: str) -> None:
    """Raise Unknown unless allowed, so that a hidden case looks like a missing one."""
    if not allowed:
        raise Unknown(noun=case_type, id=case_id)


def get_own_signing_batch(batches: SigningBatches, actor: Actor, batch_id: str) -> SigningBatch:
    batch = batches.get_batch(batch_id)
    check_visible(batch.account_id == actor.account_id, "signing_batch", batch_id)
    return batch


def list_vote_receipts(queries: CaseQueries, actor: Actor, at: datetime) -> tuple[BallotReceipt, ...]:
    """List the vote receipts of the user and their units, newest first."""
    filters = [
        HistoryFilter(tag=CAST_TAG, account_id=actor.account_id),
        *(HistoryFilter(tag=CAST_TAG, unit_id=unit_id) for unit_id in actor.scopes(Role.UNIT_OFFICER, at)),
    ]
    votes_by_hash = {}
    for history_filter in filters:
        for vote_entry in iterate_all_items(partial(queries.list_audit_entries, history_filter)):
            votes_by_hash[vote_entry.hash] = vote_entry

    vote_entries = sorted(votes_by_hash.values(), key=lambda vote_entry: vote_entry.entry.at, reverse=True)
    return list_own_ballot_receipts(vote_entries, actor, at)


def list_own_signing_certificates(
    certificates: Certificates, actor: Actor, at: datetime
) -> tuple[BoundCertificate, ...]:
    """List the user's current certificates, including the seal's for a records clerk."""
    seal_holder_ids = map(seal_holder_id, actor.scopes(Role.RECORDS_CLERK, at))
    return tuple(
        binding for holder in (actor.account_id, *seal_holder_ids) for binding in certificates.bound_to(holder, at)
    )


def get_own_signing_certificate(
    certificates: Certificates, actor: Actor, fingerprint: str, at: datetime
) -> BoundCertificate:
    bindings = list_own_signing_certificates(certificates, actor, at)
    matching_binding = next((binding for binding in bindings if binding.certificate.fingerprint == fingerprint), None)
    return require_found(matching_binding, "certificate", fingerprint)
