"""Read permissions, shared by the JSON routes and the pages.

The bodies at a province's centre read everything in that province. A unit reads its own cases, and
its bloc's in each year of membership, since it votes on them. A bloc's leader reads the years that
it leads. An agency reads the cases on which it was consulted.
"""

from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, date, datetime
from functools import partial

from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.adapters.persistence.personal import Personal
from suyton.adapters.persistence.register_queries import BallotView, RegisterQueries
from suyton.adapters.persistence.signing import SigningBatches
from suyton.adapters.persistence.transactions import read_all, require_found
from suyton.domain.authority import BLOC_ROLES, Actor, Role
from suyton.domain.ballot.ballot import BallotReceipt
from suyton.domain.ballot.published import CAST_TAG, own_receipts
from suyton.domain.calendar import HANOI
from suyton.domain.decision.certificates import BoundCertificate, seal_holder_id
from suyton.domain.decision.decision import Decision, DecisionStage
from suyton.domain.decision.signing import SigningBatch
from suyton.domain.errors import DomainError, SubjectElsewhere, Unknown, Unsettled
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.outline import as_told, outline_of, redact_hold_for_unit
from suyton.domain.person import Person
from suyton.domain.record.keeping import RecordedFact
from suyton.domain.record.record import FactKind, RecordedHold, SubjectRecord
from suyton.domain.round.bloc_round import BlocRound, RoundStage, round_id
from suyton.domain.rules.terms import VoteBy
from suyton.domain.sitting.items import open_vote
from suyton.domain.sitting.state import Sitting, SittingStage
from suyton.domain.subscription import Subscription
from suyton.domain.units.organisation import Province, UnitHistories
from suyton.ports import Certificates, SubjectFile, SubjectRecords

AT_THE_CENTRE = (
    Role.STANDING_OFFICER,
    Role.COUNCIL_SECRETARY,
    Role.COUNCIL_MEMBER,
    Role.CHAIRMAN,
    Role.VICE_CHAIRMAN,
    Role.RECORDS_CLERK,
    Role.AUDITOR,
)

OPERATOR_ROLES = frozenset({Role.ADMINISTRATOR, Role.AUDITOR})
"""The roles that operate the service and watch the audit log's integrity."""


def may_see_service_state(actor: Actor, at: datetime) -> bool:
    """Return whether the user may see the service's health, which reveals no case."""
    return any(actor.scopes(role, at) for role in OPERATOR_ROLES)


def staffed_province(provinces: Iterable[Province], actor: Actor, at: datetime) -> str:
    """Return the id of the province whose staff list the user may read; or raise Unknown.

    Anyone at the province's centre qualifies, as its audit log shows them the same.
    """
    roles = (Role.ADMINISTRATOR, *AT_THE_CENTRE)
    held = {scope for role in roles for scope in actor.scopes(role, at)}
    found = (one.id for one in provinces if not one.merged_into and held.intersection(one.centre))
    return require_found(next(found, None), "province", "")


def province_for(
    records: RegisterQueries, actor: Actor, at: datetime, known: Iterable[Province] = ()
) -> str:
    """Return the id of the province where the user works, whose rules apply to them.

    Pass ``known`` if the provinces are already loaded.
    """
    standing = [one for one in known or records.provinces() if not one.merged_into]
    if len(standing) > 1:
        with suppress(Unknown):
            return staffed_province(standing, actor, at)
        for unit in (*actor.scopes(Role.UNIT_OFFICER, at), *actor.scopes(Role.AGENCY_OFFICER, at)):
            return records.province_of(unit).id
    return standing[0].id if standing else ""


def check_centre(
    provinces: Iterable[Province], actor: Actor, province_id: str, at: datetime
) -> None:
    """Raise Unknown unless the user works at this province's centre."""
    check_visible(staffed_province(provinces, actor, at) == province_id, "province", province_id)


def check_staffed(
    provinces: Iterable[Province], actor: Actor, person: Person, at: datetime
) -> None:
    """Raise Unknown unless the user may read this person's offices."""
    with suppress(Unknown):
        if staffed_province(provinces, actor, at) == person.province_id:
            return
    raise Unknown(noun="account", id=person.id)


def colleague(database: Database, actor: Actor, account_id: str, at: datetime) -> Actor:
    """Load another account of the user's province as an actor.

    Raises Unknown for all others, so that nobody learns who has an account elsewhere.
    """
    person = database.people.person(account_id)
    check_staffed(database.records.provinces(), actor, person, at)
    return database.accounts.actor(account_id)


def check_administers(actor: Actor, person: Person, at: datetime) -> None:
    """Raise Unknown unless the user administers this person's account."""
    check_visible(actor.holds(Role.ADMINISTRATOR, person.province_id, at), "account", person.id)


def may_read_histories(records: RegisterQueries, actor: Actor, at: datetime) -> bool:
    """Return whether the user may read Temporal histories, as auditor of every province."""
    return {one.id for one in records.provinces()} <= set(actor.scopes(Role.AUDITOR, at))


def visibility_of(
    records: RegisterQueries,
    actor: Actor,
    at: datetime,
    provinces_read: Callable[[], Collection[Province]] | None = None,
) -> Visibility:
    """Compute what the user may read at `at`. `provinces_read` supplies cached provinces."""
    central = {scope for role in AT_THE_CENTRE for scope in actor.scopes(role, at)}
    every = (provinces_read or records.provinces)() if central else ()
    provinces = [one.id for one in every if central.intersection(one.centre)]
    if central and len(provinces) == len(every):
        return Visibility(everything=True)
    units = {*actor.scopes(Role.UNIT_OFFICER, at)}
    led = [scope.partition("/") for role in BLOC_ROLES for scope in actor.scopes(role, at)]
    rounds = {round_id(bloc_id, int(year)) for bloc_id, _, year in led if year.isdecimal()}
    led_always = {bloc_id for bloc_id, _, year in led if not year}
    if units or led_always:
        rounds |= records.rounds_of(units, led_always)
    if provinces:
        units |= records.units_of(provinces)
    agencies = actor.scopes(Role.AGENCY_OFFICER, at)
    return Visibility(False, *(tuple(sorted(ids)) for ids in (units, rounds, agencies, provinces)))


def may_read(visibility: Visibility, unit_id: str) -> bool:
    """Return whether the user may read a unit's own data, such as its record."""
    return visibility.everything or unit_id in visibility.unit_ids


def may_read_round(visibility: Visibility, round_: BlocRound) -> bool:
    """Return whether the user is in or leads the round's bloc, or works at the centre."""
    return round_.id in visibility.round_ids or visibility.has_all_of(round_.province_id)


def may_read_nomination(visibility: Visibility, nomination: Nomination) -> bool:
    """Return whether the user is of its unit, its round, the centre or a consulted agency."""
    consulted = {one.agency_id for one in nomination.consultations}
    in_bloc = nomination.round_id in visibility.round_ids
    return (
        in_bloc
        or bool(consulted & {*visibility.agency_ids})
        or may_read(visibility, nomination.unit_id)
    )


def redact_nomination(visibility: Visibility, nomination: Nomination) -> Nomination:
    """Redact a nomination for the reader.

    The centre sees everything, and the unit all but the centre's notes. Others see nothing that
    could reveal the unit's record.
    """
    if visibility.has_all_of(nomination.province_id):
        return nomination
    if may_read(visibility, nomination.unit_id):
        return as_told(nomination)
    return outline_of(nomination, visibility.agency_ids)


def find_visible_nomination(
    records: RegisterQueries, visibility: Visibility, nomination_id: str, on: date | None = None
) -> Nomination:
    """Load a redacted nomination, now or as of the end of day `on`.

    Raises Unknown if the user may not read it today, whatever applied then.
    """
    found = records.nomination(nomination_id)
    check_visible(may_read_nomination(visibility, found), "nomination", nomination_id)
    return redact_nomination(visibility, records.nomination_on(nomination_id, on) if on else found)


def own_nomination(
    records: RegisterQueries, visibility: Visibility, nomination_id: str
) -> Nomination:
    """Load an unredacted nomination; raise Unknown unless the user may read its unit."""
    found = records.nomination(nomination_id)
    check_visible(may_read(visibility, found.unit_id), "nomination", nomination_id)
    return found


def may_read_decision(visibility: Visibility, decision: Decision) -> bool:
    """Return whether the decision is issued, or the user works at its province's centre."""
    return decision.stage is DecisionStage.ISSUED or visibility.has_all_of(decision.province_id)


def may_read_sitting(visibility: Visibility, sitting: Sitting) -> bool:
    """Return whether the user works at the centre of the sitting's province."""
    return visibility.has_all_of(sitting.province_id)


def find_round(records: RegisterQueries, visibility: Visibility, round_id: str) -> BlocRound:
    """Load a round; raise Unknown if it is missing or hidden from the user."""
    found = records.round(round_id)
    check_visible(may_read_round(visibility, found), "round", round_id)
    return found


def find_sitting(records: RegisterQueries, visibility: Visibility, sitting_id: str) -> Sitting:
    """Load a sitting; raise Unknown if it is missing or hidden from the user."""
    found = records.sitting(sitting_id)
    check_visible(may_read_sitting(visibility, found), "sitting", sitting_id)
    return found


def find_decision(records: RegisterQueries, visibility: Visibility, decision_id: str) -> Decision:
    """Load a redacted decision; raise Unknown if it is missing or hidden from the user."""
    found = records.decision(decision_id, visibility)
    check_visible(may_read_decision(visibility, found), "decision", decision_id)
    return found


def may_read_ballot(records: RegisterQueries, visibility: Visibility, owner: str) -> bool:
    """Return whether the user may read `owner`, the ballot's round or sitting."""
    noun, _, subject = owner.partition(":")
    if noun == "round":
        return may_read_round(visibility, records.round(subject))
    return may_read_sitting(visibility, records.sitting(subject))


def find_visible_ballot(
    records: RegisterQueries, visibility: Visibility, ballot_id: str
) -> BallotView:
    """Load a visible ballot or raise Unknown; raise Unsettled while it is being created."""
    try:
        view = records.ballot(ballot_id)
    except Unknown:
        _check_no_box_awaited(records, visibility, ballot_id)
        raise
    check_visible(may_read_ballot(records, visibility, view.ballot.owner), "ballot", ballot_id)
    return view


def _check_no_box_awaited(records: RegisterQueries, visibility: Visibility, ballot_id: str) -> None:
    """Raise Unsettled if a round or sitting names this ballot but its box is not ready."""
    owner_id = ballot_id.rpartition(".")[0]
    with suppress(Unknown):
        round_ = records.round(owner_id)
        if (round_.stage, round_.ballot_id) == (RoundStage.BALLOTING, ballot_id):
            check_visible(may_read_round(visibility, round_), "ballot", ballot_id)
            raise Unsettled
    with suppress(Unknown):
        sitting = records.sitting(owner_id)
        has_ballot = sitting.vote_by is VoteBy.ONE_PAPER or sitting.second or open_vote(sitting)
        if has_ballot and (sitting.stage, sitting.ballot_id) == (SittingStage.VOTING, ballot_id):
            check_visible(may_read_sitting(visibility, sitting), "ballot", ballot_id)
            raise Unsettled


def may_read_case(database: Database, visibility: Visibility, chain: str) -> bool:
    """Return whether the user may read ``noun:id``; raise Unknown if it does not exist."""
    noun, _, subject = chain.partition(":")
    records = database.records
    match noun:
        case "nomination":
            return may_read_nomination(visibility, records.nomination(subject))
        case "round":
            return may_read_round(visibility, records.round(subject))
        case "ballot":
            return may_read_ballot(records, visibility, records.ballot(subject).ballot.owner)
        case "decision":
            return may_read_decision(visibility, records.decision(subject))
        case "sitting":
            return may_read_sitting(visibility, records.sitting(subject))
        case "subject":
            return may_read(visibility, database.subject_records.subject(subject).unit_id)
        case "exemplar":
            return may_read(visibility, records.exemplar(subject).unit_id)
    # Every signed-in user may read units, blocs and movements; only the centre reads the rest.
    return noun in {"unit", "bloc", "movement"} or records.is_of_centre(visibility, chain)


RESTRICTED_CASE_TYPES = frozenset(
    {"nomination", "round", "ballot", "sitting", "decision", "subject"}
)
"""The case types with restricted visibility, as URL parameters and fields name them."""


def refusal_as_told(
    database: Database, actor: Actor, named: Iterable[tuple[str, str]], error: DomainError
) -> DomainError:
    """Return the refusal, or Unknown if it would reveal that a hidden case exists.

    ``named`` holds the request's fields, such as ``round_id``, with their ids.
    """
    cases = [(name.removesuffix("s").removesuffix("_id"), subject) for name, subject in named]
    cases = [
        (noun, subject) for noun, subject in cases if noun in RESTRICTED_CASE_TYPES and subject
    ]
    if not cases:
        return error
    visibility = visibility_of(database.records, actor, datetime.now(UTC))
    if visibility.everything:
        cases = cases[:1]  # for a long list, the refusal itself names the missing case
    try:
        for noun, subject in cases:
            if noun == "ballot":
                find_visible_ballot(database.records, visibility, subject)
            else:
                check_visible(
                    may_read_case(database, visibility, f"{noun}:{subject}"), noun, subject
                )
    except (Unknown, Unsettled) as absent:
        return absent
    return error


def select_units_to_search(
    visibility: Visibility, actor: Actor, units: UnitHistories, unit_id: str, at: datetime
) -> tuple[list[str], bool]:
    """Return the units whose records to search, and whether to include their people.

    These are the given unit or the user's own, with people; otherwise every visible unit, without.
    Ended units count, and a unit includes those merged into it.
    """
    named = [unit_id] if unit_id else actor.scopes(Role.UNIT_OFFICER, at)
    day = at.astimezone(HANOI).date()
    found = [
        one
        for one in units.by_id
        if may_read(visibility, one)
        and (not named or one in named or units.successor_on(one, day) in named)
    ]
    return found, bool(named)


def note_reader(database: Database, file: SubjectFile, actor: Actor, at: datetime) -> None:
    """Record the reader if the file has a disciplinary measure and they are outside its unit."""
    if any(one.kind is FactKind.DISCIPLINE for one in file.facts):
        note_discipline_read(database.personal, file.subject.id, file.subject.unit_id, actor, at)


def note_discipline_read(
    readers: Personal, subject_id: str, unit_id: str, actor: Actor, at: datetime
) -> None:
    """Note that somebody outside the subject's unit read of a disciplinary measure."""
    if not actor.holds(Role.UNIT_OFFICER, unit_id, at):
        readers.note_reader(subject_id, actor.account_id, at.astimezone(HANOI).date())


def check_visible(allowed: bool, noun: str, subject: str) -> None:
    """Raise Unknown unless allowed, so that a hidden case looks like a missing one."""
    if not allowed:
        raise Unknown(noun=noun, id=subject)


def own_subscription(
    database: Database, actor: Actor, subscription_id: str, at: datetime
) -> Subscription:
    """Load a subscription; raise Unknown unless the user administers its province."""
    found = database.subscriptions.subscription(subscription_id)
    is_administrator = actor.holds(Role.ADMINISTRATOR, found.province_id, at)
    check_visible(is_administrator, "subscription", subscription_id)
    return found


def own_batch(batches: SigningBatches, actor: Actor, batch_id: str) -> SigningBatch:
    """Load a signing batch; raise Unknown unless the user started it."""
    batch = batches.batch(batch_id)
    check_visible(batch.account_id == actor.account_id, "signing_batch", batch_id)
    return batch


def stored_record(
    records: SubjectRecords, subject_id: str, visibility: Visibility
) -> SubjectRecord:
    """Load the facts that count for a subject, for its unit or the centre; else raise Unknown."""
    check_visible(may_read(visibility, records.subject(subject_id).unit_id), "subject", subject_id)
    return redact_record(records.record(subject_id), visibility)


def read_record_to_judge(
    database: Database, subject_id: str, visibility: Visibility, actor: Actor, at: datetime
) -> SubjectRecord:
    """Read a record for a verdict, which reveals a disciplinary measure, and note the reader."""
    record = stored_record(database.subject_records, subject_id, visibility)
    if record.disciplines:
        note_discipline_read(database.personal, record.subject_id, record.unit_id, actor, at)
    return record


def read_nominee_record(
    records: SubjectRecords, nomination: Nomination, visibility: Visibility, until: datetime | None
) -> SubjectRecord:
    """Load the nominee's record, which is empty before their first nomination.

    Raises:
        Unknown: the reader may not read the records of the nominating unit.
        SubjectElsewhere: the nominee is on record with another unit.
    """
    subject_id, unit_id = nomination.honoured_id, nomination.unit_id
    check_visible(may_read(visibility, unit_id), "subject", subject_id)
    try:
        record = records.record(subject_id, until)
    except Unknown:
        return SubjectRecord(subject_id, nomination.subject_kind, nomination.honoured_name, unit_id)
    if record.unit_id != unit_id:
        raise SubjectElsewhere(subject=subject_id)
    return redact_record(record, visibility)


def redact_record(record: SubjectRecord, visibility: Visibility) -> SubjectRecord:
    """Redact the record's holds, unless the reader works at the centre."""
    if visibility.is_central:
        return record
    return replace(record, holds=tuple(map(redact_hold_for_unit, record.holds)))


def stored_file(records: SubjectRecords, subject_id: str, visibility: Visibility) -> SubjectFile:
    """Load all of a subject's facts, for its unit or the centre; else raise Unknown."""
    file = records.file(subject_id)
    check_visible(may_read(visibility, file.subject.unit_id), "subject", subject_id)
    if visibility.is_central:
        return file
    return replace(file, facts=tuple(map(_redact_fact, file.facts)))


def _redact_fact(fact: RecordedFact) -> RecordedFact:
    matter = fact.content
    return (
        replace(fact, content=redact_hold_for_unit(matter))
        if isinstance(matter, RecordedHold)
        else fact
    )


def receipts_for(records: RegisterQueries, actor: Actor, at: datetime) -> tuple[BallotReceipt, ...]:
    """List the vote receipts of the user and their units, newest first."""
    queries = [
        HistoryFilter(tag=CAST_TAG, account_id=actor.account_id),
        *(
            HistoryFilter(tag=CAST_TAG, unit_id=unit_id)
            for unit_id in actor.scopes(Role.UNIT_OFFICER, at)
        ),
    ]
    found = {cast.hash: cast for one in queries for cast in read_all(partial(records.history, one))}
    newest_first = sorted(found.values(), key=lambda cast: cast.entry.at, reverse=True)
    return own_receipts(newest_first, actor, at)


def own_certificates(
    certificates: Certificates, actor: Actor, at: datetime
) -> tuple[BoundCertificate, ...]:
    """List the user's current certificates, including the seal's for a records clerk."""
    seals = map(seal_holder_id, actor.scopes(Role.RECORDS_CLERK, at))
    return tuple(one for of in (actor.account_id, *seals) for one in certificates.bound_to(of, at))


def own_certificate(
    certificates: Certificates, actor: Actor, fingerprint: str, at: datetime
) -> BoundCertificate:
    """Return the user's certificate with this fingerprint, or raise Unknown."""
    every = own_certificates(certificates, actor, at)
    found = next((one for one in every if one.certificate.fingerprint == fingerprint), None)
    return require_found(found, "certificate", fingerprint)
