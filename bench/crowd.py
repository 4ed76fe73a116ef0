"""Fill a province with ten years of data: hundreds of thousands of cases.

PostgreSQL copies them from one awarded case and its decision, because recording 300,000 cases and
three million audit entries through the product would take an hour. The entries' hashes are fake.
"""

from pathlib import Path

import psycopg
from sqlalchemy import Connection, Engine, text

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.tables.organisation import AccountRow, UnitRow
from suyton.adapters.persistence.transactions import Transactions
from suyton.demo.random_dossiers import generate_person_names
from suyton.domain.name_matching import fold_for_search
from suyton.domain.text.sort_keys import vietnamese_sort_key
from tests.factories.databases import open_test_database
from tests.factories.populated import populate
from tests.factories.postgres_cluster import Cluster

FIRST_YEAR = 2017
YEARS = 10
ON_A_DECISION = 100
OPEN_OF_THE_LAST_YEAR = 12
"""One in this many cases of the last year is still open."""
ENTRIES_EACH = 10
OVER_AN_ALLOWANCE = 101
"""One in this many cases stays over an allowance after `make_excesses_rare`."""

_NOMINATIONS = """
INSERT INTO nominations (
    id, round_id, bloc_id, unit_id, unit_name, honoured_name, title, sort_name, award_id, kind,
    subject_kind, year, pack_id, pack_sha256, stage, stage_since, due_at, proposed_at, decided_at,
    is_held, is_closed, sitting_id, decision_id, decision_number, reason, outcome, revision,
    drawn_revision, search_text, state)
SELECT
    new.id, round_id, bloc_id, new.unit_id, new.unit_name, name,
    name || ', ' || new.unit_name, sort_name, new.award_id, kind, 'individual', year, pack_id,
    pack_sha256, new.stage, new.at + interval '40 days',
    CASE WHEN is_open THEN new.at + interval '70 days' ELSE '9999-01-01Z' END,
    new.at, NULL, FALSE, NOT is_open, '', new.decision_id, new.number_given, '', outcome, revision,
    revision, unit_folded || ' ' || name_folded || ' ' || lower(new.id),
    state || jsonb_build_object(
        'id', new.id, 'round_id', round_id, 'bloc_id', bloc_id, 'year', year,
        'unit_id', new.unit_id, 'unit_name', new.unit_name, 'subject_id', 'crowd-' || number,
        'subject_name', name, 'subject_kind', 'individual', 'stage', new.stage,
        'stage_since', new.at + interval '40 days', 'proposed_at', new.at,
        'award_id', new.award_id, 'decision_id', new.decision_id,
        'decision_number', new.number_given)
FROM (
    SELECT *, make_timestamptz(year, 1, 1, 0, 0, 0, 'UTC') + place * interval '320 days' AS at,
        year || '.crowd-' || bloc_id AS round_id,
        year || '.' || bloc_id || '.' || unit_id || '.' || award_id || '.crowd-' || number AS id,
        CASE WHEN is_open THEN '' ELSE 'crowd-' || number / :on_decision END AS decision_id,
        CASE WHEN is_open THEN '' ELSE number / :on_decision || '/QĐ-UBND' END AS number_given,
        CASE WHEN is_open THEN (ARRAY['in_appraisal', 'awaiting_council', 'awaiting_decision',
            'returned'])[1 + number / 7 % 4]
            WHEN number % 50 = 0 THEN 'refused' ELSE 'awarded' END AS stage
    FROM (
        SELECT number, :first_year + number * :years / :count AS year,
            number * :years % :count / :count :: float AS place,
            number * :years / :count = :years - 1 AND number % :open_of_last = 0 AS is_open,
            CASE WHEN number % 9 = 0 THEN 'provincial_emulation_flag'
                ELSE 'provincial_certificate_of_merit' END AS award_id
        FROM generate_series(1, :count - 1) AS number
    ) AS numbered
    JOIN crowd_units ON crowd_units.place_of_unit = number % (SELECT count(*) FROM crowd_units)
    JOIN crowd_people ON crowd_people.place_of_name = number % (SELECT count(*) FROM crowd_people)
) AS new,
(SELECT kind, pack_id, pack_sha256, outcome, revision, state FROM nominations
 WHERE stage = 'awarded' AND decision_id = 'd-0') AS one
"""

_ROUNDS = """
INSERT INTO rounds (id, bloc_id, bloc_name, year, pack_id, pack_sha256, revision, drawn_revision,
    is_closed, search_text, state)
SELECT new.round_id, new.bloc_id, one.bloc_name, new.year, pack_id, pack_sha256, revision,
    revision, is_closed, search_text,
    state || jsonb_build_object('id', new.round_id, 'bloc_id', new.bloc_id, 'year', new.year,
        'ballot_id', '', 'slate', '[]' :: jsonb, 'tally', NULL, 'scores', scores)
FROM rounds AS one,
    (SELECT DISTINCT round_id, bloc_id, year FROM nominations WHERE id LIKE '%.crowd-%') AS new
JOIN (SELECT bloc_id, jsonb_agg(jsonb_build_object('unit_id', unit_id, 'unit_name', unit_name))
    AS scores FROM crowd_units GROUP BY bloc_id) AS members USING (bloc_id)
WHERE one.id = '2023.vhxh'
"""

_TASKS = """
INSERT INTO tasks (subject, act, role, scope_id, since, until, account_id, title)
SELECT 'nomination:' || id,
    CASE stage WHEN 'returned' THEN 'resubmit' WHEN 'in_appraisal' THEN 'pass_appraisal'
        WHEN 'awaiting_council' THEN 'place_on_agenda' ELSE 'place_on_decision' END,
    CASE stage WHEN 'returned' THEN 'unit_officer' ELSE 'standing_officer' END,
    CASE stage WHEN 'returned' THEN unit_id ELSE 'so-noi-vu' END,
    stage_since, due_at, '', honoured_name
FROM nominations WHERE NOT is_closed AND id LIKE '%.crowd-%'
"""

_DECISIONS = """
INSERT INTO decisions (id, title, number, award_id, stage, refers_to, code, published_at, drafted_at,
    revision, drawn_revision, is_closed, search_text, kind, honoured_name, names, signer_name,
    stage_since, due_at, dated_on, total_vnd, state)
SELECT new.id, title, new.number, award_id, stage, refers_to, '', new.at, new.at, revision, revision, TRUE,
    lower(new.number) || ' ' || search_text, kind, new.recipients -> 0 ->> 'name',
    jsonb_array_length(new.recipients), signer_name, new.at, NULL, new.at :: date, total_vnd,
    state || jsonb_build_object('id', new.id, 'number', new.number, 'code', '',
        'recipients', new.recipients)
FROM decisions AS one, (
    SELECT decision_id AS id, substr(decision_id, 7) || '/QĐ-UBND' AS number,
        max(stage_since) + interval '5 days' AS at,
        jsonb_agg(jsonb_build_object('nomination_id', id, 'unit_id', unit_id,
            'unit_name', unit_name, 'name', honoured_name)) AS recipients
    FROM nominations WHERE decision_id LIKE 'crowd-%' GROUP BY decision_id
) AS new
WHERE one.id = 'd-0'
"""

_ENTRIES = """
INSERT INTO audit_entries (chain, sequence, key, tag, at, account_id, account_name, role, scope_id,
    stage_from, stage_to, reason, on_behalf_of, attachments, facts, previous_hash, hash, noun,
    unit_id, bloc_id, award_id)
SELECT 'nomination:' || one.id, place, 'k' || place,
    CASE WHEN place = 5 AND number % 40 = 0 THEN 'standing:nomination:returned'
        WHEN place = 5 AND number % 3000 = 0 THEN 'standing:lateness:waived' ELSE tag END,
    one.proposed_at + place * interval '4 days',
    CASE role WHEN 'unit_officer' THEN one.unit_id WHEN 'standing_officer' THEN 'so-noi-vu'
        ELSE 'process' END,
    '', role, CASE role WHEN 'unit_officer' THEN one.unit_id WHEN 'standing_officer' THEN
        'so-noi-vu' ELSE '' END,
    stage_from, stage_to, '', CASE role WHEN 'unit_officer' THEN one.unit_id
        WHEN 'standing_officer' THEN 'so-noi-vu' ELSE '' END,
    '[]', regexp_replace(facts :: text, '[0-9-]{10}T10', (one.proposed_at :: date + 4 * place + 10) || 'T10') :: jsonb,
    '', encode(sha256((one.id || place) :: bytea), 'hex'), 'nomination', one.unit_id, one.bloc_id, one.award_id
FROM (SELECT *, split_part(id, '.crowd-', 2) :: int AS number
    FROM nominations WHERE id LIKE '%.crowd-%') AS one,
(SELECT 1 + (sequence - 1 + 9 * again) AS place, tag, role, stage_from, stage_to, facts
 FROM audit_entries, generate_series(0, :entries_each / 9) AS again
 WHERE chain = (SELECT 'nomination:' || id FROM nominations WHERE decision_id = 'd-0'
    AND stage = 'awarded') AND sequence <= 9) AS way
WHERE place <= :entries_each
"""

_OF_DECISIONS = """
INSERT INTO audit_entries (chain, sequence, key, tag, at, account_id, account_name, role, scope_id,
    stage_from, stage_to, reason, on_behalf_of, attachments, facts, previous_hash, hash, noun,
    unit_id, bloc_id, award_id)
SELECT 'decision:' || new.id, sequence, key, tag, new.drafted_at + sequence * interval '1 hour',
    account_id, account_name, role, scope_id, stage_from, stage_to, reason, on_behalf_of,
    attachments, facts, '', encode(sha256((new.id || sequence) :: bytea), 'hex'), noun, unit_id, bloc_id, one.award_id
FROM decisions AS new, audit_entries AS one
WHERE one.chain = 'decision:d-0' AND new.id LIKE 'crowd-%'
"""

_HEADS = """
INSERT INTO audit_chains (chain, length, hash)
SELECT chain, max(sequence), max(hash) FROM audit_entries WHERE chain LIKE '%crowd-%' GROUP BY chain
"""

_PLACES = """
INSERT INTO audit_places (entry_id, place)
SELECT id, (SELECT coalesce(max(place), 0) FROM audit_places) + row_number() OVER (ORDER BY id)
FROM audit_entries WHERE NOT EXISTS (SELECT FROM audit_places WHERE entry_id = id)
"""

_EVENINGS = """
INSERT INTO nominations_stood (nomination_id, since, until, round_id, bloc_id, unit_id, award_id, kind,
    subject_kind, year, stage, stage_since, due_at, proposed_at, is_closed, is_held, sitting_id,
    decision_id, decision_number, outcome)
SELECT id, since, coalesce(until, '9999-01-01'), round_id, bloc_id, unit_id, award_id, kind,
    subject_kind, year, CASE WHEN until IS NULL THEN stage ELSE stage_to END, at, due_at, proposed_at,
    is_closed AND until IS NULL, FALSE, '', '', '', ''
FROM nominations JOIN (SELECT chain, stage_to, at, at :: date AS since,
    lead(at :: date) OVER (PARTITION BY chain ORDER BY sequence) AS until
    FROM audit_entries WHERE noun = 'nomination') AS line ON line.chain = 'nomination:' || id
WHERE id LIKE '%.crowd-%'
"""

_WHOLE = """
INSERT INTO cases_stood (chain, since, state)
SELECT 'decision:' || id, drafted_at :: date, state FROM decisions WHERE id LIKE 'crowd-%'
"""


COMMUNES = 500


def begin_province(home: Path, cluster: Cluster, name: str) -> Database:
    """Create a database with data for every page, and a realistic number of units.

    Each added commune has an account.
    """
    with psycopg.connect(f"{cluster.url}/postgres", autocommit=True) as connection:
        connection.execute(f"CREATE DATABASE {name}")
    database = open_test_database(home, f"{cluster.url}/{name}")
    populate(database)

    province_id = database.case_queries.list_units()[0].province_id
    with Transactions(database.engine).open_write_session() as session:
        for number in range(COMMUNES):
            unit_id = f"xa-{number:03}"
            unit_name = f"Ủy ban nhân dân xã số {number}"
            unit = UnitRow(id=unit_id, name=unit_name, short_name=f"Xã {number}")
            unit.province_id = province_id
            session.add(unit)
            session.add(AccountRow(id=unit_id, login=unit_id, name=unit_name, active=True, password_hash=""))
    return database


def fill(engine: Engine, nominations: int) -> None:
    """Add about this many nominations and their related rows to a `begin_province` database."""
    with engine.begin() as connection:
        _units_and_people(connection)
        sql_parameters = {
            "count": nominations,
            "entries_each": ENTRIES_EACH,
            "first_year": FIRST_YEAR,
            "years": YEARS,
            "on_decision": ON_A_DECISION,
            "open_of_last": OPEN_OF_THE_LAST_YEAR,
        }

        # The rows that these triggers would write one by one are inserted in bulk.
        connection.execute(text("ALTER TABLE audit_entries DISABLE TRIGGER USER"))
        for table, statements in {
            "nominations": (_NOMINATIONS,),
            "rounds": (_ROUNDS,),
            "tasks": (_TASKS,),
            "decisions": (_DECISIONS,),
            "audit_entries": (_ENTRIES, _OF_DECISIONS),
            "audit_chains": (_HEADS,),
            "audit_places": (_PLACES,),
            "nominations_stood": (_EVENINGS,),
            "cases_stood": (_WHOLE,),
        }.items():
            without_indexes(connection, table, statements, sql_parameters)
        connection.execute(text("ALTER TABLE audit_entries ENABLE TRIGGER USER"))

    with engine.connect().execution_options(isolation_level="AUTOCOMMIT") as connection:
        connection.execute(text("VACUUM ANALYZE"))


def make_excesses_rare(engine: Engine) -> None:
    """Take most cases of the last two years out of their blocs' rounds, whose quotas nearly all of them exceed."""
    remove_from_rounds = text(
        "UPDATE nominations SET round_id = '', state = state || '{\"round_id\": \"\"}' "
        "WHERE year >= :year AND id LIKE '%.crowd-%' AND split_part(id, '.crowd-', 2) :: int % :one_in > 0"
    )
    year = FIRST_YEAR + YEARS - 2
    with engine.connect().execution_options(isolation_level="AUTOCOMMIT") as connection:
        connection.execute(remove_from_rounds, {"year": year, "one_in": OVER_AN_ALLOWANCE})
        connection.execute(text("DELETE FROM excess_years WHERE year >= :year"), {"year": year})
        connection.execute(text("VACUUM ANALYZE nominations"))


def _units_and_people(connection: Connection) -> None:
    """Create temporary tables of the province's units and of recipients' names."""
    connection.execute(
        text(
            "CREATE TEMPORARY TABLE crowd_units (place_of_unit int, unit_id text, unit_name text, "
            "unit_folded text, bloc_id text)"
        )
    )
    units = connection.execute(text("SELECT id, name FROM units ORDER BY id")).all()
    bloc_ids = connection.scalars(text("SELECT id FROM blocs ORDER BY id")).all()
    connection.execute(
        text("INSERT INTO crowd_units VALUES (:place, :id, :name, :folded, :bloc)"),
        [
            {
                "place": place,
                "id": unit.id,
                "name": unit.name,
                "folded": fold_for_search(unit.name),
                "bloc": bloc_ids[place % len(bloc_ids)],
            }
            for place, unit in enumerate(units)
        ],
    )

    connection.execute(
        text("CREATE TEMPORARY TABLE crowd_people (place_of_name int, name text, name_folded text, sort_name text)")
    )
    connection.execute(
        text("INSERT INTO crowd_people VALUES (:place, :name, :folded, :sort_name)"),
        [
            {
                "place": place,
                "name": name,
                "folded": fold_for_search(name),
                "sort_name": vietnamese_sort_key(name, is_person=True),
            }
            for place, name in enumerate(generate_person_names())
        ],
    )

    connection.execute(text("ANALYZE crowd_units, crowd_people"))


def without_indexes(connection: Connection, table: str, statements: tuple[str, ...], facts: dict[str, int]) -> None:
    """Run the statements with the table's indexes dropped, then recreate the indexes.

    Building an index at once is much faster than growing it row by row.
    """
    index_query = text(
        "SELECT indexname, indexdef FROM pg_indexes WHERE tablename = :of AND NOT EXISTS "
        "(SELECT FROM pg_constraint WHERE conname = indexname)"
    )
    indexes = connection.execute(index_query, {"of": table}).all()

    for name, _ in indexes:
        connection.execute(text(f"DROP INDEX {name}"))
    for statement in statements:
        connection.execute(text(statement), facts)
    for _, definition in indexes:
        connection.exec_driver_sql(definition)

    # The next statements join this table, and would otherwise be planned with stale statistics.
    connection.execute(text(f"ANALYZE {table}"))
