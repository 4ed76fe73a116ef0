"""The independently written docs/recount.py and docs/published-count.md agree with the service."""

import json
import re
import runpy
import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pydantic import TypeAdapter

from suyton.adapters.ballot_encryption.published_count_file import parse_count_text, serialize_published_count
from suyton.domain.ballot.ballot import AwardBallotRule, Candidate, Choice, Voter, list_recused_nominations
from suyton.domain.ballot.published_count import PublishedBallotPaper, PublishedCount, verify_published_count
from suyton.domain.ballot.published_count import build_published_count as lay_open
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Citation, Ratio, Recusal, TieRule
from suyton.domain.rules.rulebook import BallotRule
from tests.support.counts import ballot, build_published_count_from_letters, fake_paper_hash, with_votes

DOCS = Path(__file__).parents[3] / "docs"
SCRIPT = DOCS / "recount.py"
COUNTED = runpy.run_path(str(SCRIPT))["counted"]


def _run_script(folder: Path, count: PublishedCount) -> int:
    file = folder / "count.json"
    file.write_bytes(serialize_published_count(count).encode())
    done = _run_script_on_file(file)
    assert not done.stderr
    return done.returncode


def _run_script_on_file(file: Path) -> subprocess.CompletedProcess[str]:
    # -I and -S: neither this service nor any other package is within its reach.
    return subprocess.run([sys.executable, "-I", "-S", SCRIPT, file], capture_output=True, text=True)


def test_the_script_and_the_command_agree_on_a_true_count_and_on_an_altered_one(tmp_path):
    assert _run_script(tmp_path, build_published_count_from_letters()) == 0
    assert _run_script(tmp_path, with_votes(build_published_count_from_letters(), yes=9)) == 1


@pytest.mark.parametrize("content", [b"", b"%PDF-1.7\n\xff", b"[]", b'{"code": "unknown"}', b'{"format": 1}'])
def test_the_script_gives_no_verdict_on_a_file_that_is_not_a_count(tmp_path, content):
    file = tmp_path / "count.json"
    file.write_bytes(content)
    done = _run_script_on_file(file)
    assert done.returncode == 2
    assert "is not a published count" in done.stderr


def test_the_script_gives_no_verdict_on_a_missing_file(tmp_path):
    done = _run_script_on_file(tmp_path / "count.json")
    assert done.returncode == 2
    assert "cannot be read" in done.stderr


def test_the_worked_example_is_a_published_count_that_holds():
    example = (DOCS / "published-count.json").read_text("utf-8")
    assert not verify_published_count(parse_count_text(example)).discrepancy_count
    assert parse_count_text(example) == build_published_count_from_letters(voters=5, health="yyyy", culture="ynny")


def test_every_key_of_a_file_is_named_in_the_page():
    page = (DOCS / "published-count.md").read_text()
    count = replace(build_published_count_from_letters(), papers=(PublishedBallotPaper({}, "u1", "Đơn vị 1"),))
    everything = TypeAdapter(PublishedCount).dump_json(count).decode()
    names = set(re.findall(r'"([a-z_]+)":', everything))
    assert not {name for name in names if f"`{name}`" not in page}


SHARES = st.tuples(st.integers(1, 6), st.integers(1, 6), st.booleans()).map(
    lambda given: Ratio(min(given[:2]), max(given[:2]), given[2])
)
IS_EXEMPT = st.sampled_from((False, False, False, True))


@st.composite
def counts(draw: Any) -> PublishedCount:
    """Any ballot of up to eight voters on up to five candidates for two awards."""
    slate = tuple(
        Candidate(f"n{place}", f"u{place}", f"Đơn vị {place}", draw(st.sampled_from("ab")))
        for place in range(draw(st.integers(1, 5)))
    )
    rules = tuple(
        AwardBallotRule(
            award_id,
            BallotRule(
                draw(SHARES),
                draw(SHARES),
                secret=True,
                quota=draw(st.none() | st.integers(0, 3)),
                citation=Citation(source="", confirmed=False),
                tie=draw(st.sampled_from(TieRule)),
                second_ballots=draw(st.integers(0, 1)),
                recusal=draw(st.sampled_from(Recusal)),
            ),
            exempt_ids=tuple(
                candidate.nomination_id for candidate in slate if candidate.award_id == award_id and draw(IS_EXEMPT)
            ),
        )
        for award_id in "ab"
    )
    role = draw(st.sampled_from((Role.UNIT_OFFICER, Role.COUNCIL_MEMBER)))
    voters = draw(st.integers(1, 8))
    # Some voters are units that stand, as in a bloc.
    roll = tuple(Voter(f"u{place}", f"Đơn vị {place}") for place in range(voters))
    held = replace(ballot(voters), slate=slate, rules=rules, voter_role=role, roll=roll)
    names = [candidate.nomination_id for candidate in slate]
    whole = st.fixed_dictionaries({name: st.sampled_from(Choice) for name in names})
    papers = [
        PublishedBallotPaper({name: choice[name] for name in names if name not in own})
        for voter in roll
        if (choice := draw(st.none() | whole)) is not None
        and (own := list_recused_nominations(slate, rules, voter)) is not None
    ]
    opinions = draw(st.lists(whole, max_size=voters - len(papers)))
    places = draw(st.lists(st.integers(0, 3), min_size=len(names), max_size=len(names)))
    ranking = tuple(
        tuple(name for name, place in zip(names, places, strict=True) if place == here) for here in range(3)
    )
    paper_hashes = tuple(sorted(fake_paper_hash(place) for place in range(len(papers))))
    return lay_open(held, paper_hashes, tuple(papers), tuple(opinions), ranking)


@pytest.mark.slow
@given(counts())
def test_the_script_counts_every_ballot_as_the_service_does(published_count):
    document = json.loads(serialize_published_count(published_count))
    assert COUNTED(document) == document["tally"]["lines"]
    assert not verify_published_count(parse_count_text(serialize_published_count(published_count))).discrepancy_count
