"""Whoever changes, removes or puts back what the book covers is found out by the next look at it."""

from datetime import date
from io import BytesIO

import pytest

from suyton.adapters.documents.store import FolderStore
from suyton.adapters.persistence import case_writer
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.ballot import Choice
from suyton.domain.nomination import nomination
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.person import AdmitPerson, EnterAbsence
from suyton.domain.procedure import Act
from suyton.domain.units.organisation import Bloc, BlocYear, Province, Unit, UnitEnding, UnitName
from tests.adapters.persistence import samples
from tests.adapters.persistence.plain_sql import read_column
from tests.adapters.persistence.samples import ASSIGNMENT, CHAIRMAN, NOW, STANDING, officer
from tests.adapters.persistence.test_certificates import ADMINISTRATOR, BOUND, OWN
from tests.adapters.persistence.test_own_rules import QUORUM, set_by
from tests.adapters.persistence.test_subject_records import EXCELLENT
from tests.fixtures.province import rule_packs
from tests.support.tampering import copy_of, put_back, tamper

UNIT = "ban-dan-toc"
NOMINATION = samples.new_nomination().chain
BALLOT = samples.unit_ballot()


def fill(database: Database) -> None:
    """A register with something of each kind that the book covers."""
    bodies, unit = database.organisation, officer(UNIT)
    bodies.save_province(Province("bac-kan", "Bắc Kạn", STANDING.account_id, "Sở Nội vụ", ""))
    for unit_id in (UNIT, "so-y-te", "x"):
        bodies.save_unit(Unit(unit_id, unit_id))
    bodies.save_bloc(Bloc("vhxh", "Khối", "bac-kan"))
    bodies.save_bloc_year(BlocYear("vhxh", 2024, "", "", (UNIT, "so-y-te")))
    database.units.rotate("vhxh", 2024, (UNIT, "so-y-te"), STANDING, "lead", NOW)
    name = UnitName("Sở Dân tộc", date(2023, 12, 1), "12/NQ")
    database.units.rename(UNIT, name, STANDING, "name", NOW)
    database.units.end("x", UnitEnding(date(2023, 12, 1), "7/NQ", UNIT), STANDING, "end", NOW)
    database.register.record_nomination(samples.proposed())
    round_ = samples.opened_round()
    database.register.record_round(round_)
    database.register.record_round(samples.scored(round_.state, "u1", "95.5", "score"))
    reviewed = samples.store(database, NominationStage.AWAITING_DECISION, "so-y-te")
    database.register.record_decision(samples.drafted((reviewed,)))
    database.box.open(BALLOT, "open", NOW)
    yes = {one.nomination_id: Choice.YES for one in BALLOT.slate}
    database.box.cast(BALLOT.id, officer("u1"), yes, "cast", NOW)
    database.subject_records.declare(UNIT, "f1", EXCELLENT, None, unit, "fact", NOW)
    database.subject_records.confirm(UNIT, "f1", STANDING, "confirm", NOW)
    database.subject_records.close_year(UNIT, 2022, STANDING, "year", NOW)
    database.accounts.assign(ASSIGNMENT, CHAIRMAN, "assign", NOW)
    database.certificates.bind(BOUND, ADMINISTRATOR, "bind", NOW)
    set_by(database, QUORUM, "rule")

    fill_accounts(database)


def fill_accounts(database: Database) -> None:
    """Hoa is of the standing body, and Lan, a clerk, stands in for her."""
    day, rules = date(2023, 11, 3), rule_packs().packs()[-1]
    posts = {"hoa": f"standing_officer/{STANDING.account_id}", "lan": "records_clerk/bac-kan"}
    for name, office in posts.items():
        admit = AdmitPerson(ADMINISTRATOR, name, name.title(), office, day)
        database.people.do(admit.person("bac-kan", NOW), admit, f"admit-{name}", NOW, rules)
    away = EnterAbsence(ADMINISTRATOR, "lan", day, day, "Nghỉ phép")
    database.people.do(database.people.person("hoa"), away, "away", NOW, rules)


@pytest.fixture
def kept(database: Database) -> Database:
    fill(database)
    assert found(database) == []
    return database


def found(database: Database) -> list[str]:
    return [link.chain for link in database.records.broken_links()]


def rewritten(table: str, old: str, new: str, column: str = "state") -> str:
    """What changes a word inside of what is kept as JSON."""
    changed = f"CAST(replace(CAST({column} AS TEXT), '{old}', '{new}') AS :json)"
    return f"UPDATE {table} SET {column} = {changed}"


ONE = f" WHERE unit_id = '{UNIT}'"
GIVEN = (
    "INSERT INTO appointments (account_id, role, scope_id, valid_from, valid_to, in_place_of) "
    "VALUES ('lan', 'chairman', 'bac-kan', '2023-11-03T00:00:00.000000+00:00', "
    "'2023-11-03T01:00:00.000000+00:00',"
)
CHANGED = {
    f"UPDATE nominations SET stage = 'awarded'{ONE}": NOMINATION,
    f"UPDATE nominations SET decision_number = '1/QĐ'{ONE}": NOMINATION,
    f"UPDATE nominations SET honoured_name = 'Sở Y tế'{ONE}": NOMINATION,
    rewritten("nominations", "in_bloc", "awarded") + f", stage = 'awarded'{ONE}": NOMINATION,
    f"DELETE FROM nominations{ONE}": NOMINATION,
    rewritten("rounds", "95.5", "99.5"): "round:2023.vhxh",
    rewritten("cases_stood", "95.5", "99.5"): "round:2023.vhxh",
    "UPDATE decisions SET number = '1/QĐ-UBND'": "decision:d-1",
    rewritten("decisions", "so-y-te", "so-y-ta"): "decision:d-1",
    "UPDATE ballots SET closes_at = opens_at": f"ballot:{BALLOT.id}",
    "UPDATE ballots SET stage = 'void'": f"ballot:{BALLOT.id}",
    rewritten("facts", "excellent", "good", "content"): f"subject:{UNIT}",
    "UPDATE facts SET standing = 'struck'": f"subject:{UNIT}",
    "DELETE FROM facts": f"subject:{UNIT}",
    "DELETE FROM closed_years": f"subject:{UNIT}",
    "UPDATE unit_names SET name = 'Sở Y tế'": f"unit:{UNIT}",
    "DELETE FROM unit_endings": "unit:x",
    "UPDATE bloc_years SET leader_unit_id = 'so-y-te'": "bloc:vhxh",
    "UPDATE assignments SET signer_id = 'so-noi-vu'": "assignment:a1",
    "UPDATE certificates SET holder = 'chu-tich'": f"certificate:{OWN.fingerprint}",
    rewritten("own_rules", "3/4", "2/3", "content"): "province:bac-kan",
    "UPDATE accounts SET active = NOT active WHERE id = 'lan'": "account:lan",
    "UPDATE appointments SET role = 'chairman' WHERE account_id = 'hoa'": "account:hoa",
    f"{GIVEN} '')": "account:lan",
    f"{GIVEN} 'hoa')": "account:hoa",
    f"{GIVEN} 'nobody')": "account:nobody",
    "UPDATE appointments SET valid_to = NULL WHERE in_place_of = 'hoa'": "account:hoa",
}


@pytest.mark.parametrize("statement", CHANGED)
def test_a_row_that_was_changed_past_the_book_is_found(kept, statement):
    tamper(kept, statement)
    assert found(kept) == [CHANGED[statement]]


def test_how_a_case_was_before_an_act_that_can_be_taken_back_is_held_to_the_book(kept):
    samples.send_back(kept, samples.proposed().state)
    assert found(kept) == []
    tamper(kept, rewritten("states_before", "in_bloc", "awarded"))
    assert found(kept) == [NOMINATION]


def test_what_has_no_chain_any_more_is_known_by_its_subject(kept):
    chains = {sealed.entry.chain for sealed in kept.records.history(HistoryFilter()).items}
    tamper(kept, "DELETE FROM audit_entries", "DELETE FROM audit_chains")
    assert set(found(kept)) == chains - {"bloc:vhxh", "account:lan"}


def test_a_chain_cut_short_with_its_head_and_revision_set_back_is_found(kept):
    samples.send_back(kept, samples.proposed().state)
    tamper(
        kept,
        "DELETE FROM audit_entries WHERE chain = :chain AND sequence = 2",
        "UPDATE audit_chains SET length = 1, hash = (SELECT hash FROM audit_entries "
        "WHERE chain = :chain) WHERE chain = :chain",
        f"UPDATE nominations SET revision = 1, drawn_revision = 1{ONE}",
        chain=NOMINATION,
    )
    assert found(kept) == [NOMINATION]


def test_a_case_set_back_with_all_that_belongs_to_it_is_known_by_the_last_check(kept):
    before = copy_of(kept)
    samples.send_back(kept, samples.proposed().state)
    kept.marks.set()
    put_back(kept, before, but="audit_marks")
    assert found(kept) == [NOMINATION]


def test_an_old_copy_of_everything_is_told_by_a_sum_kept_elsewhere(kept):
    first, old = kept.marks.set(), copy_of(kept)
    samples.send_back(kept, samples.proposed().state)
    second = kept.marks.set()
    assert kept.marks.set() == second
    assert kept.marks.has(first)
    assert kept.marks.has(second)
    put_back(kept, old)
    assert found(kept) == []
    assert kept.marks.has(first)
    assert not kept.marks.has(second)


def test_a_check_does_not_vouch_for_a_chain_that_does_not_hold(kept):
    kept.marks.set(without=[NOMINATION])
    marked = read_column(kept, "SELECT chain FROM audit_marks")
    assert NOMINATION not in marked
    assert "bloc:vhxh" in marked


def test_a_document_that_is_gone_or_altered_is_found(database, tmp_path):
    store = FolderStore(tmp_path, limit_mb=1)
    paper = store.put(BytesIO(b"%PDF"), "application/pdf", "to-trinh.pdf", "submission_letter")
    proposing = Act("k1", officer(UNIT), NOW, attachments=(paper,))
    new = samples.new_nomination()
    database.register.record_nomination(nomination.step(new, NominationAct.PROPOSE, proposing))
    file = tmp_path / paper.sha256[:2] / paper.sha256

    def faults() -> list[str]:
        return [link.fault for link in database.records.broken_links(store)]

    assert faults() == []
    file.write_bytes(b"%PDG")
    assert faults() == [f"its document {paper.sha256} is altered"]
    file.unlink()
    assert faults() == [f"its document {paper.sha256} is missing"]


def test_entries_of_before_there_were_sums_hold(kept, monkeypatch):
    monkeypatch.setattr(case_writer, "sum_of_state", lambda *_: "")
    case = samples.propose(kept, "so-tu-phap")
    assert found(kept) == []
    monkeypatch.undo()
    samples.send_back(kept, case)
    assert found(kept) == []
