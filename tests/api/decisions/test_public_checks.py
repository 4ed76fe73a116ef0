"""Public file checks have a few slots of their own, and block no other requests.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

import asyncio
import threading
from pathlib import Path

from suyton.adapters.documents.signing.sandboxed_checker import SandboxedExaminer
from suyton.adapters.sandbox import MAX_CONCURRENT
from suyton.domain.decision.signature_check_results import Examination
from tests.api.accounts.remote_clients import open_client_from
from tests.api.callers import API, read_problem

FILE = {"file": ("a.pdf", b"%PDF-1.7", "application/pdf")}


async def test_of_fifty_concurrent_file_checks_few_run_and_the_others_must_retry_later(
    client_without_temporal, monkeypatch
):
    over = threading.Event()
    examined = threading.Semaphore(0)

    def slowly(_: SandboxedExaminer, file: Path) -> Examination:
        examined.release()
        assert over.wait(60)
        return Examination("", readable=False)

    monkeypatch.setattr(SandboxedExaminer, "examine_signatures", slowly)
    senders = [open_client_from(f"198.51.100.{number}", client_without_temporal) for number in range(50)]
    sent = [asyncio.create_task(sender.post(f"{API}/verify", files=FILE)) for sender in senders]
    try:
        for _ in range(MAX_CONCURRENT):
            await asyncio.to_thread(examined.acquire)
        refused = 0
        async with asyncio.timeout(30):
            for answered in asyncio.as_completed(sent):
                answer = await answered
                assert read_problem(answer) == (503, "checker_busy")
                assert int(answer.headers["retry-after"]) > 0
                refused += 1
                if refused == len(sent) - MAX_CONCURRENT:
                    break
        page = await client_without_temporal.post("/verify", files=FILE)
        assert page.status_code == 503
        assert int(page.headers["retry-after"]) > 0
        assert (await client_without_temporal.get("/sign-in")).status_code == 200
    finally:
        over.set()
    answers = [(await task).status_code for task in sent]
    assert sorted(answers) == [200] * MAX_CONCURRENT + [503] * (50 - MAX_CONCURRENT)
    assert (await client_without_temporal.post("/verify", files=FILE)).status_code == 200
