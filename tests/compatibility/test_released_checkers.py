"""The released checkers read every file that has no new format number, and name the number of any other."""

import json
import os
import subprocess
import sys
from dataclasses import replace

import pytest
from pydantic import TypeAdapter

from suyton.adapters.ballot_encryption.count_file import parse_count_text, serialize_published_count
from suyton.adapters.evidence.case_file import build_case_file_zip
from suyton.domain.authority import Role
from suyton.domain.ballot.published import PublishedCount, build_published_count
from suyton.wording import Wording
from tests.adapters.persistence import samples
from tests.compatibility.released_code import (
    FIRST_RELEASE,
    SECOND_RELEASE,
    build_release_environment,
    check_out_release,
)
from tests.factories.databases import LOG_KEYS
from tests.support import counts
from tests.support.not_run import needs_node

PRINT_COUNT_SCHEMA = """
import json, pydantic
from suyton.domain.ballot.published import PublishedCount
print(json.dumps(pydantic.TypeAdapter(PublishedCount).json_schema()))
"""


@pytest.fixture(scope="module", params=[FIRST_RELEASE, SECOND_RELEASE])
def release(request, tmp_path_factory):
    return check_out_release(request.param, tmp_path_factory.mktemp("release"))


def run_released(release, *arguments):
    environ = os.environ | build_release_environment(release)
    return subprocess.run([sys.executable, *arguments], env=environ, capture_output=True, text=True, check=False)


def build_count(**ballot_changes):
    count = counts.published()
    return build_published_count(replace(count.ballot, **ballot_changes), count.sealed, count.papers, (), count.ranking)


def list_keys_and_values(schema):
    types = {"": schema, **schema["$defs"]}.values()
    return {name for one in types for name in (*one.get("properties", ()), *one.get("enum", ()))}


def test_a_count_has_nothing_new_but_what_raises_its_format(release):
    released = list_keys_and_values(json.loads(run_released(release, "-c", PRINT_COUNT_SCHEMA).stdout))
    today = list_keys_and_values(TypeAdapter(PublishedCount).json_schema())
    only_for_votes_on_paper = {"annulled"}  # which have no published count
    assert today - released - only_for_votes_on_paper <= {"quorum_by_votes"}


def test_a_count_is_read_or_refused_for_its_format(release, tmp_path):
    bloc, council = tmp_path / "bloc.json", tmp_path / "council.json"
    bloc.write_text(serialize_published_count(build_count()), "utf-8")
    council_count = build_count(voter_role=Role.COUNCIL_MEMBER, quorum_by_votes=True)
    council.write_text(serialize_published_count(council_count), "utf-8")
    assert run_released(release, "-m", "suyton", "verify", "count", bloc).returncode == 0
    assert run_released(release, release / "docs/recount.py", bloc).returncode == 0
    assert "is 2, and only 1 is known" in run_released(release, "-m", "suyton", "verify", "count", council).stderr


@pytest.mark.parametrize("file_format", [1, 2])
def test_a_council_count_keeps_its_hash_under_either_number(file_format):
    text = serialize_published_count(replace(build_count(quorum_by_votes=True), format=file_format))
    assert serialize_published_count(parse_count_text(text)) == text


@pytest.fixture
def case_file(sqlite_database, tmp_path):
    """A case file with an entry of every kind that today's version writes."""
    step = samples.proposed()
    tags = [key.removeprefix("tag.") for key in Wording.load().sentences["en"] if key.startswith("tag.")]
    for revision, tag in enumerate(tags, 1):
        entry = replace(step.entry, key=tag, tag=tag, attachments=())
        sqlite_database.register.record_nomination(
            replace(step, state=replace(step.state, revision=revision), entry=entry)
        )
    proofs, key = sqlite_database.log.build_inclusion_proofs([step.state.chain]), LOG_KEYS.own.public_key
    with build_case_file_zip(proofs, key, [], b"%PDF") as packed:
        (tmp_path / "case.zip").write_bytes(packed.read())
    return tmp_path / "case.zip"


@needs_node
def test_a_case_file_with_every_kind_of_entry_is_intact(release, case_file):
    key = str(LOG_KEYS.own.public_key)
    checked = run_released(release, "-m", "suyton", "verify", "case", case_file, "--log", key)
    assert checked.returncode == 0, checked.stdout + checked.stderr
    subprocess.run(["node", release / "docs/check-case-file.mjs", case_file, key], check=True)
