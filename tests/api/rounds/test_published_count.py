"""The published count over HTTP: one file with one hash, for those entitled, after the count."""

from pathlib import Path

import httpx
import pytest

from suyton.adapters.ballot_encryption import count_file
from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.ballot import Choice, tally_ballot
from suyton.domain.ballot.published import PublishedCount
from tests.api.callers import read_problem, sign_in_client
from tests.support.in_process import visit
from tests.support.open_ballot import OpenBallotApp, start_open_ballot

pytestmark = pytest.mark.slow


@pytest.fixture
async def hall(database: Database, tmp_path: Path) -> OpenBallotApp:
    return await start_open_ballot(database, tmp_path)


@pytest.fixture
def client(hall: OpenBallotApp) -> httpx.AsyncClient:
    return visit(hall.app)


async def counted(hall: OpenBallotApp, client: httpx.AsyncClient) -> None:
    """Have three voters vote in three different ways, then count the box."""
    for voter, choice in zip(hall.voters, Choice, strict=False):
        paper = {one.nomination_id: choice for one in hall.ballot.slate}
        await (await sign_in_client(client, voter)).do(f"{hall.ballot_path}/papers", {"choices": paper})
    hall.close()
    box = hall.database.ballot_box
    opened = box.papers(hall.ballot.id)
    votes = [paper.choices for paper in opened.papers]
    tally = tally_ballot(hall.ballot, votes)
    published = PublishedCount(hall.ballot, opened.sealed, opened.papers, (), (), tally)
    box.record_count(published, "count", hall.ballot.closes_at)


async def test_the_file_is_named_by_its_hash_which_is_in_the_audit_log_too(hall, client):
    await counted(hall, client)
    reader = await sign_in_client(client, hall.voters[5])
    answer = await reader.ask(f"{hall.ballot_path}/count")
    assert answer.status_code == 200
    assert answer.headers["content-type"] == "application/json"
    assert f"{hall.ballot.id}.count.json" in answer.headers["content-disposition"]
    etag = answer.headers["etag"]
    assert etag == f'"{count_file.hash_count_text(answer.text)}"'
    entry = hall.database.case_queries.list_chain_entries(f"ballot:{hall.ballot.id}")[-1].entry
    assert entry.facts["published"] == etag.strip('"')
    assert count_file.parse_count_bytes(answer.content) == hall.database.ballot_box.published(hall.ballot.id)
    again = await client.get(answer.url, headers=reader.headers | {"If-None-Match": etag})
    assert (again.status_code, again.content, again.headers["etag"]) == (304, b"", etag)


async def test_every_receipt_is_in_the_published_list_and_every_hash_is_a_receipt(hall, client):
    await counted(hall, client)
    held = []
    for voter in hall.voters:
        caller = await sign_in_client(client, voter)
        held += await caller.read_list("/receipts")
    paper_hashes = (await caller.read(f"{hall.ballot_path}/count"))["sealed"]
    assert sorted(one["paper"] for one in held) == paper_hashes
    assert len(paper_hashes) == 3


async def test_before_the_count_there_is_nothing_to_read(hall, client):
    voter = await sign_in_client(client, hall.voters[0])
    assert read_problem(await voter.ask(f"{hall.ballot_path}/count")) == (409, "wrong_stage")
    hall.close()
    assert read_problem(await voter.ask(f"{hall.ballot_path}/count")) == (409, "wrong_stage")


@pytest.mark.parametrize("login", ["so-cong-thuong", "quan-tri"])
async def test_an_outsider_learns_not_even_that_there_is_such_a_ballot(hall, client, login):
    await counted(hall, client)
    outsider = await sign_in_client(client, login)
    assert read_problem(await outsider.ask(f"{hall.ballot_path}/count")) == (404, "unknown")
    assert read_problem(await outsider.ask("/ballots/none/count")) == (404, "unknown")
    assert (await client.get(f"/api/v1{hall.ballot_path}/count")).status_code == 401
