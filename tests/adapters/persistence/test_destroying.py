"""What a dossier told of people can be destroyed; the way it went stays, and the book holds."""

import json
from dataclasses import replace
from datetime import date, timedelta

import pytest
from sqlalchemy import inspect, text
from sqlalchemy.exc import DatabaseError

from suyton.adapters.persistence.database import Database
from suyton.adapters.rules.retention import retention
from suyton.domain.authority import Role
from suyton.domain.errors import DossierDestroyed, KeptForGood, StillKept, Unknown
from suyton.domain.many import ManyActs
from suyton.domain.nomination import nomination
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.requests import Complain, DestroyDossier, KeepDossier
from suyton.domain.procedure import Act
from suyton.domain.record.record import Discipline
from tests.adapters.persistence import samples
from tests.adapters.persistence.plain_sql import run_sql
from tests.adapters.persistence.samples import NOW, done
from tests.support.people import person

CLERK = person("van-thu", (Role.RECORDS_CLERK, "bac-kan"))
WHY = "Quyết định tiêu hủy số 12"
NAME = "Hoàng Thị Xuyến"


def test_a_dossier_whose_time_is_over_is_destroyed(database):
    first = samples.at_stage(NominationStage.REFUSED)
    database.register.record_nomination(first)
    destroying = done(first.state, DestroyDossier(CLERK, WHY, date.min), "destroy")
    receipt = database.register.record_nomination(destroying)
    assert database.register.record_nomination(destroying) == receipt
    told, act = database.records.chain(first.state.chain)
    assert (told.entry.account_name, told.entry.reason, told.entry.attachments) == ("", "", ())
    assert (told.entry.tag, told.entry.account_id) == (first.entry.tag, first.entry.account_id)
    assert act.entry.reason == WHY
    left = database.records.nomination(first.state.id)
    assert (left.summary, left.dossier, left.stage) == ("", (), NominationStage.REFUSED)
    assert list(database.records.broken_links()) == []
    with pytest.raises(DossierDestroyed):
        done(left, Complain(samples.officer("ban-dan-toc"), "Chưa đúng"), "complain")


def test_it_is_kept_while_the_rules_or_somebody_needs_it():
    case = samples.at_stage(NominationStage.AWARDED).state
    with pytest.raises(KeptForGood):
        done(case, DestroyDossier(CLERK, WHY), "k")
    with pytest.raises(StillKept):
        done(case, DestroyDossier(CLERK, WHY, NOW.date()), "k")
    later = (NOW + timedelta(days=30)).date()
    kept = done(case, KeepDossier(CLERK, later, "Thanh tra"), "k").state
    with pytest.raises(StillKept):
        done(kept, DestroyDossier(CLERK, WHY, date.min), "k")


def test_only_what_was_granted_above_the_province_is_kept_for_ever():
    granted, refused = (samples.at_stage(one).state for one in (NominationStage.FORWARDED, NominationStage.REFUSED))
    assert retention().keep_until(granted, "president") is None
    assert retention().keep_until(refused, "president") == date(2043, 12, 31)
    assert retention().archived_until(2023) == date(2029, 12, 31)


def test_a_mistyped_date_of_a_decision_does_not_shorten_retention():
    case = samples.at_stage(NominationStage.AWARDED).state
    mistyped = replace(case, decided_at=NOW.replace(year=2003))
    assert retention().keep_until(mistyped, "unit_head") == date(2033, 12, 31)


@pytest.mark.parametrize("change", ["reason = ''", "salt = ''", "reason = 'khác', salt = ''"])
def test_nothing_less_and_nothing_else_can_be_taken_out(database, change):
    database.register.record_nomination(samples.proposed())
    with pytest.raises(DatabaseError, match="append-only"):
        run_sql(database, f"UPDATE audit_entries SET {change}")


def test_the_name_of_whoever_was_refused_is_nowhere_afterwards(sqlite_database):
    """Of a vote there would be a record, which belongs to the dossiers of all whom it names."""
    register, records = sqlite_database.register, sqlite_database.subject_records
    officer, paper = samples.officer("ban-dan-toc"), replace(samples.PAPER, name=f"{NAME}.pdf")
    case = replace(samples.new_nomination(), subject_id="1f2e3d", subject_name=NAME, summary=NAME)
    sqlite_database.handed_in.note(paper, officer.account_id, paper.name, NOW)
    proposing = Act("k1", officer, NOW, attachments=(paper,))
    step = nomination.step(case, NominationAct.PROPOSE, proposing)
    refused = samples.altered(step, stage=NominationStage.REFUSED)
    register.record_nomination(refused)
    measure = Discipline("warning", date(2022, 3, 4))
    proof = replace(paper, sha256="ef" * 32)
    records.declare(case.subject_id, "f1", measure, proof, officer, "declare", NOW)
    assert len({table for table, _ in named(sqlite_database)}) > 3
    register.record_nomination(done(refused.state, DestroyDossier(CLERK, WHY, date.min), "destroy"))
    assert named(sqlite_database) == []
    assert register.documents_of(case.chain) == (paper.sha256, proof.sha256)
    assert list(sqlite_database.records.broken_links()) == []


def test_what_came_of_many_acts_is_forgotten_after_two_months(database):
    def many(id_: str, days: int) -> ManyActs:
        return ManyActs(id_, "a", "propose", (), "/", NOW + timedelta(days=days), names={"x": NAME})

    for id_, days in (("first", 0), ("next", 59), ("last", 61)):
        database.personal.begin(many(id_, days))
    with pytest.raises(Unknown):
        database.personal.find_many_acts("a", "first")
    assert database.personal.find_many_acts("a", "next").names == {"x": NAME}


def named(database: Database) -> list[tuple[str, str]]:
    """Wherever the name stands in the whole database: table and row."""
    escaped = json.dumps(NAME).strip('"')
    with database.engine.connect() as connection:
        rows = [
            (table, "".join(map(str, row)))
            for table in inspect(connection).get_table_names()
            for row in connection.execute(text(f'SELECT * FROM "{table}"'))
        ]
    return [(table, row) for table, row in rows if NAME in row or escaped in row]
