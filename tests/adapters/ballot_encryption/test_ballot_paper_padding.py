"""All encoded papers of a ballot have the same length, and decode to the original choices."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.adapters.ballot_encryption import ballot_paper_padding
from suyton.domain.ballot.ballot import Choice, Voter
from suyton.domain.ballot.published_count import PublishedBallotPaper
from tests.adapters.persistence import samples

BALLOT = samples.unit_ballot()
IDS = [candidate.nomination_id for candidate in BALLOT.slate]
ROLL = (Voter("ubnd-xa", "Ủy ban nhân dân xã"), Voter("so", "Sở Tài nguyên và Môi trường"))
BY_NAME = replace(BALLOT, secret=False, roll=ROLL)

papers = st.fixed_dictionaries({name: st.sampled_from(Choice) for name in IDS})


@given(papers)
def test_a_secret_paper_is_read_as_it_was_written(choices):
    size = ballot_paper_padding.compute_padded_size(BALLOT)
    content = ballot_paper_padding.serialize_padded_ballot_paper(PublishedBallotPaper(choices), size)
    assert len(content) == size
    assert ballot_paper_padding.parse_padded_ballot_paper(content) == PublishedBallotPaper(choices)


@given(papers, st.sampled_from(ROLL))
def test_a_named_paper_is_as_long_whoever_signs_it(choices, by):
    named = PublishedBallotPaper(choices, by.id, by.name)
    content = ballot_paper_padding.serialize_padded_ballot_paper(
        named, ballot_paper_padding.compute_padded_size(BY_NAME)
    )
    assert len(content) == ballot_paper_padding.compute_padded_size(BY_NAME)
    assert ballot_paper_padding.parse_padded_ballot_paper(content) == named


@given(papers, st.permutations(IDS))
def test_the_order_in_which_a_browser_sent_the_choices_is_not_stored(choices, order):
    size = ballot_paper_padding.compute_padded_size(BALLOT)
    sent = {name: choices[name] for name in order}
    assert ballot_paper_padding.serialize_padded_ballot_paper(
        PublishedBallotPaper(sent), size
    ) == ballot_paper_padding.serialize_padded_ballot_paper(PublishedBallotPaper(choices), size)


def test_the_longest_paper_fills_its_size_and_no_more():
    longest = dict.fromkeys(IDS, max(Choice, key=len))
    text = ballot_paper_padding.serialize_padded_ballot_paper(
        PublishedBallotPaper(longest), ballot_paper_padding.compute_padded_size(BALLOT)
    )
    assert text.endswith(b"}\x80")


def test_a_paper_that_would_stand_out_by_its_length_is_not_written():
    with pytest.raises(ValueError, match="does not fit"):
        ballot_paper_padding.serialize_padded_ballot_paper(
            PublishedBallotPaper(dict.fromkeys([*IDS, "x"], Choice.YES)), size=40
        )


@pytest.mark.parametrize("content", [b"", b"\x00" * 9, b'{"choices":{}}', b"\x80", b"nonsense\x80\x00", b"{}\x80\x01"])
def test_a_malformed_ballot_paper_is_refused_without_quoting_its_content(content):
    with pytest.raises(ValueError, match=r"^a sealed paper (has no padding|holds no choices)$"):
        ballot_paper_padding.parse_padded_ballot_paper(content)


def test_the_error_does_not_quote_an_unreadable_paper():
    content = b'{"choices":{"n1":"perhaps"}}\x80'
    with pytest.raises(ValueError, match="holds no choices") as error:
        ballot_paper_padding.parse_padded_ballot_paper(content)
    chain = [error.value, error.value.__cause__, error.value.__context__]
    assert not [link for link in chain if "perhaps" in str(link)]
