"""``python -m bench signing``: sign and issue many decisions over HTTP, singly and in a batch."""

import asyncio
import time
from datetime import UTC, datetime
from functools import partial

from bench.bare import Workload
from bench.load import PASSWORD, units_of
from bench.measuring import seconds_of
from bench.world import running
from suyton.client import Json
from suyton.demo.council_story import KEY_PASSWORD, RECORDS_CLERK, STANDING_OFFICER
from suyton.demo.player import extract_case_id
from suyton.demo.site import Site, SiteUser
from tests.factories.blanks import MERIT

COUNT = 12
"""The number of decisions for each method; each decision names one unit."""

LOOKS_EACH_SECONDS = 0.2
"""The polling interval for a batch; polling more often would itself add load."""

SHAPE = Workload(blocs=2, units=COUNT, members=1)
KINDS = ("submission_letter", "achievement_report", "achievement_confirmation")
ACTS = {"sign": ("chairman", "signature"), "issue": (RECORDS_CLERK, "issue")}
"""For each act, who does it and the last segment of its URL for a single decision."""


def report() -> None:
    """Print the seconds of both methods for each act, and their ratio."""
    asyncio.run(_measure())


async def _measure() -> None:
    async with running(SHAPE) as world:
        await asyncio.to_thread(_compare, world.base_url)


def _compare(base_url: str) -> None:
    print(f"{COUNT} decisions    one by one s    in a batch s    ratio")
    with Site(base_url, PASSWORD) as counter:
        alone, listed = (_drafts(counter, bloc) for bloc in range(SHAPE.blocs))
        for act, (login, path) in ACTS.items():
            person = counter.get_or_sign_in_user(login)
            one_by_one = seconds_of(partial(_one_by_one, person, path, alone))
            batch = seconds_of(partial(_run_batch, person, act, listed))
            print(f"{act:<12} {one_by_one:>15.2f} {batch:>15.2f} {batch / one_by_one:>8.2f}")


def _drafts(counter: Site, bloc: int) -> list[str]:
    """Draft a decision for each unit of the bloc, and return the decisions' ids."""
    office = counter.get_or_sign_in_user(STANDING_OFFICER)
    return [draft(counter.get_or_sign_in_user(unit), office, unit, "chairman") for unit in units_of(SHAPE, bloc)]


def draft(officer: SiteUser, office: SiteUser, unit: str, signer: str) -> str:
    """Propose and appraise a unit's sudden achievement, and return its draft decision's id."""
    proposal = {
        "unit_id": unit,
        "award_id": MERIT,
        "kind": "sudden",
        "year": datetime.now(UTC).year,
        "achievement": f"Flood at {unit}",
        "ground_id": "collective_sudden",
        "dossier": [officer.upload_document(f"{kind}.txt", kind, kind) for kind in KINDS],
    }
    nomination = extract_case_id(officer.post_act("/nominations", f"{unit}:propose", proposal))
    office.post_act(f"/nominations/{nomination}/appraisal", f"{unit}:appraise", {"remark": "Bench"})
    draft_body = {"award_id": MERIT, "title": f"Bench {unit}", "nomination_ids": [nomination], "signer_id": signer}
    return extract_case_id(office.post_act("/decisions", f"{unit}:draft", draft_body))


def _one_by_one(person: SiteUser, path: str, decisions: list[str]) -> None:
    for one in decisions:
        person.post_act(f"/decisions/{one}/{path}", f"{one}:{path}", {"secret": KEY_PASSWORD})


def _run_batch(person: SiteUser, act: str, decisions: list[str]) -> None:
    body = {"act": act, "decision_ids": decisions, "secret": KEY_PASSWORD}
    batch: Json = person.post_act("/signing-batches", f"batch:{act}", body)
    while batch["ended_at"] is None:
        time.sleep(LOOKS_EACH_SECONDS)
        batch = person.fetch_json(f"/signing-batches/{batch['id']}")
    results = {one["standing"] for one in batch["items"]}
    if results != {"done"}:
        raise AssertionError(batch)
