"""A file's uploader and the cases that refer to it are stored in the transaction of the case."""

from dataclasses import replace

from tests.adapters.persistence.cases.scored_rounds import apply_self_sheet, open_round_with_table
from tests.adapters.persistence.samples import NOW, PAPER, add_to_now, build_proposal_step
from tests.factories.sheets import PROOF


def test_a_file_is_noted_once_for_each_who_handed_it_in(database):
    handed_in = database.uploads
    handed_in.record_upload(PAPER, "so-y-te", "Tờ trình.pdf", NOW)
    handed_in.record_upload(PAPER, "so-y-te", "bản khác.pdf", add_to_now(hours=1))
    handed_in.record_upload(PAPER, "ban-dan-toc", "Của tôi.pdf", add_to_now(hours=2))
    assert handed_in.was_uploaded_by(PAPER.sha256, "so-y-te")
    assert not handed_in.was_uploaded_by(PAPER.sha256, "chu-tich")
    assert not handed_in.was_uploaded_by("0" * 64, "so-y-te")
    assert handed_in.list_upload_names(PAPER.sha256) == ("Tờ trình.pdf", "Của tôi.pdf")


def test_a_file_counts_for_its_sender_until_a_case_names_it(database):
    handed_in = database.uploads
    other = replace(PAPER, sha256="0" * 64, size=5)
    for file in (PAPER, other):
        handed_in.record_upload(file, "so-y-te", "Tờ trình.pdf", NOW)
    assert handed_in.count_unused_bytes("so-y-te", NOW) == PAPER.size + 5
    assert (
        handed_in.count_unused_bytes("so-y-te", add_to_now(hours=1))
        == handed_in.count_unused_bytes("chu-tich", NOW)
        == 0
    )
    database.cases.record_nomination(build_proposal_step())
    assert handed_in.count_unused_bytes("so-y-te", NOW) == 5


def test_a_case_that_names_a_file_is_found_by_it(database):
    proposal = build_proposal_step()
    other_proposal = build_proposal_step("so-y-te")
    for step in (proposal, other_proposal, proposal):
        database.cases.record_nomination(step)
    chains = (proposal.state.chain, other_proposal.state.chain)
    assert database.uploads.list_referring_chains(PAPER.sha256) == chains
    assert database.uploads.list_referring_chains("0" * 64) == ()


def test_a_score_sheet_names_its_evidence_for_the_round(database):
    round_ = open_round_with_table(database)
    filled = apply_self_sheet(round_)
    database.cases.record_round(filled, filled.sheets)
    assert database.uploads.list_referring_chains(PROOF.sha256) == (round_.chain,)
