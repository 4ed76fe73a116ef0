"""Verification detects data covered by the audit log that was changed, removed or rolled back."""

from io import BytesIO

import pytest

from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.persistence.cases import writer as case_writer
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.history.entry_filters import HistoryFilter
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.procedure import Act
from tests.adapters.persistence import samples
from tests.adapters.persistence.decisions.bound_certificates import OWN
from tests.adapters.persistence.history.audited_data import BALLOT, UNIT, fill, list_broken_chains
from tests.adapters.persistence.plain_sql import read_column
from tests.adapters.persistence.samples import NOW, build_officer
from tests.support.tampering import copy_of, restore_from_copy, tamper_with_database

pytestmark = pytest.mark.exhaustive

NOMINATION = samples.new_nomination().chain


@pytest.fixture
def filled_database(database: Database) -> Database:
    """Return a database with sample cases, whose audit chains are all intact."""
    fill(database)
    assert list_broken_chains(database) == []
    return database


def rewritten(table: str, old: str, new: str, column: str = "state") -> str:
    """Return what replaces a word inside a JSON column."""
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
def test_a_row_that_was_changed_without_an_audit_entry_is_found(filled_database, statement):
    tamper_with_database(filled_database, statement)
    assert list_broken_chains(filled_database) == [CHANGED[statement]]


def test_the_state_saved_for_an_undo_is_verified_against_the_audit_log(filled_database):
    samples.send_back(filled_database, samples.build_proposal_step().state)
    assert list_broken_chains(filled_database) == []
    tamper_with_database(filled_database, rewritten("states_before", "in_bloc", "awarded"))
    assert list_broken_chains(filled_database) == [NOMINATION]


def test_a_deleted_audit_chain_is_detected_from_the_case_that_it_belonged_to(filled_database):
    chains = {hashed.entry.chain for hashed in filled_database.case_queries.list_audit_entries(HistoryFilter()).items}
    tamper_with_database(filled_database, "DELETE FROM audit_entries", "DELETE FROM audit_chains")
    assert set(list_broken_chains(filled_database)) == chains - {"bloc:vhxh", "account:lan"}


def test_a_chain_cut_short_with_its_head_and_revision_set_back_is_found(filled_database):
    samples.send_back(filled_database, samples.build_proposal_step().state)
    tamper_with_database(
        filled_database,
        "DELETE FROM audit_entries WHERE chain = :chain AND sequence = 2",
        "UPDATE audit_chains SET length = 1, hash = (SELECT hash FROM audit_entries "
        "WHERE chain = :chain) WHERE chain = :chain",
        f"UPDATE nominations SET revision = 1, drawn_revision = 1{ONE}",
        chain=NOMINATION,
    )
    assert list_broken_chains(filled_database) == [NOMINATION]


def test_a_case_set_back_with_all_that_belongs_to_it_is_known_by_the_last_check(filled_database):
    before = copy_of(filled_database)
    samples.send_back(filled_database, samples.build_proposal_step().state)
    filled_database.audit_marks.record_verified_chain_heads()
    restore_from_copy(filled_database, before, but="audit_marks")
    assert list_broken_chains(filled_database) == [NOMINATION]


def test_an_old_copy_of_everything_is_detected_by_a_hash_stored_elsewhere(filled_database):
    first = filled_database.audit_marks.record_verified_chain_heads()
    old = copy_of(filled_database)
    samples.send_back(filled_database, samples.build_proposal_step().state)
    second = filled_database.audit_marks.record_verified_chain_heads()
    assert filled_database.audit_marks.record_verified_chain_heads() == second
    assert filled_database.audit_marks.old_chain_heads_match_hash(first)
    assert filled_database.audit_marks.old_chain_heads_match_hash(second)
    restore_from_copy(filled_database, old)
    assert list_broken_chains(filled_database) == []
    assert filled_database.audit_marks.old_chain_heads_match_hash(first)
    assert not filled_database.audit_marks.old_chain_heads_match_hash(second)


def test_a_check_does_not_vouch_for_a_chain_that_does_not_hold(filled_database):
    filled_database.audit_marks.record_verified_chain_heads(failed_chains=[NOMINATION])
    marked = read_column(filled_database, "SELECT chain FROM audit_marks")
    assert NOMINATION not in marked
    assert "bloc:vhxh" in marked


def test_a_document_that_is_gone_or_altered_is_found(database, tmp_path, monkeypatch):
    store = FolderStore(tmp_path, limit_mb=1)
    paper = store.put(BytesIO(b"%PDF"), "application/pdf", "to-trinh.pdf", "submission_letter")
    other = store.put(BytesIO(b"%PDF-2"), "application/pdf", "bao-cao.pdf", "achievement_report")
    proposing = Act("k1", build_officer(UNIT), NOW, attachments=(paper, other))
    new = samples.new_nomination()
    database.cases.record_nomination(apply_nomination_act(new, NominationAct.PROPOSE, proposing))
    file = tmp_path / paper.sha256[:2] / paper.sha256

    def faults() -> list[str]:
        return [link.fault for link in database.case_queries.find_broken_audit_links(store)]

    assert faults() == []
    file.write_bytes(b"%PDG")
    assert faults() == [f"its document {paper.sha256} is altered"]
    file.unlink()
    assert faults() == [f"its document {paper.sha256} is missing"]
    store.remove(other.sha256)
    assert faults() == [f"its document {paper.sha256} is missing; its document {other.sha256} is missing"]
    monkeypatch.setattr("suyton.adapters.persistence.history.verification.MAX_NAMED_DOCUMENTS", 1)
    assert faults() == [f"its document {paper.sha256} is missing; 1 more are missing or altered"]


def test_entries_from_before_there_were_hashes_still_verify(filled_database, monkeypatch):
    monkeypatch.setattr(case_writer, "hash_case_state", lambda *_: "")
    case = samples.propose(filled_database, "so-tu-phap")
    assert list_broken_chains(filled_database) == []
    monkeypatch.undo()
    samples.send_back(filled_database, case)
    assert list_broken_chains(filled_database) == []
