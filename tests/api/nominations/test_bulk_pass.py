"""One tick in a bulk pass confirms the conditions that the page lists.

``anonymous_client`` and ``service`` belong to one shared service with Temporal. Each test nominates new people, whose
records are empty.
"""

import pytest

from tests.api.callers import sign_in_client
from tests.api.nominations.stages import UNIT, create_nomination_at
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as, sign_in
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

TICK = {"conditions_proven": "yes"}


class Appraiser:
    def __init__(self, client, database):
        self.client = client
        self.database = database

    async def receive(self, name, **fields):
        case = await create_nomination_at(
            self.client, "in_appraisal", subject_kind="individual", subject_name=name, **fields
        )
        return self.database.case_queries.get_nomination(case["id"])

    async def list_conditions(self, case):
        """List the conditions that the form of a single pass offers."""
        form = (await open_as(self.client, "so-noi-vu", f"/nominations/{case.id}")).form("pass_appraisal")
        return [name.split(":")[2] for name in form.fields if name.startswith("fact:attestation")]

    async def receive_declaration(self, case, condition, *, holds=True):
        unit = await sign_in_client(self.client, UNIT)
        content = {"year": case.year, "what": condition, "holds": holds}
        fact = {"kind": "attestation", "content": content, "evidence": (await unit.upload_dossier())[0]}
        await unit.post_act_ok(f"/subjects/{case.subject_id}/facts", fact, 201)

    async def open_form(self, *cases):
        await sign_in(self.client, "so-noi-vu")
        query = {"act": "pass_appraisal", "nomination_id": [case.id for case in cases]}
        return (await open_page(self.client, "/many", query)).form("pass_appraisal")

    async def submit(self, fields):
        answer = await self.client.post("/many", data=fields)
        assert answer.status_code == 303
        # In English: "0 not done yet"
        return await wait_until(
            lambda: self.client.get(answer.headers["location"]), lambda page: "0 chưa làm" in page.text
        )

    def read_verdict(self, case):
        entries = self.database.case_queries.list_chain_entries(case.chain)
        return next((sealed.entry.facts["verdict"] for sealed in entries if "verdict" in sealed.entry.facts), None)

    def list_confirmed(self, case):
        facts = self.database.subject_records.file(case.subject_id).facts
        return sorted(fact.content.what for fact in facts if fact.standing == "confirmed")


@pytest.fixture
def appraiser(anonymous_client, service):
    return Appraiser(anonymous_client, service.database)


async def test_the_tick_confirms_what_the_single_form_would_and_leaves_no_task(appraiser):
    bare = await appraiser.receive("Hà Văn Bách")
    declared = await appraiser.receive("Hà Thị Cúc")
    same_person = await appraiser.receive("Hà Thị Cúc", subject_id=declared.subject_id)
    conditions = await appraiser.list_conditions(bare)
    await appraiser.receive_declaration(declared, conditions[0])
    for case in (declared, same_person):  # only its own page warns that the person has another deed
        await open_as(appraiser.client, "so-noi-vu", f"/nominations/{case.id}")

    form = await appraiser.open_form(bare, declared, same_person)
    assert (await appraiser.client.post("/many", data=form.untouched)).status_code == 422
    await appraiser.submit(form.untouched | TICK)
    await appraiser.submit(form.untouched | TICK)

    for case in (bare, declared, same_person):
        assert appraiser.read_verdict(case) == "eligible"
        second_deed_conditions = [] if case is bare else ["sudden_achievement", "influence_in_province"]
        assert appraiser.list_confirmed(case) == sorted(conditions + second_deed_conditions)
        assert not appraiser.database.case_queries.list_case_tasks(f"subject:{case.subject_id}")


async def test_a_pass_without_the_tick_confirms_nothing(appraiser):
    case = await appraiser.receive("Hà Văn Dần")
    form = await appraiser.open_form(case)
    await appraiser.submit(form.untouched | {"remark": "Đã xem"})
    assert (appraiser.read_verdict(case), appraiser.list_confirmed(case)) == ("cannot_tell", [])


async def test_the_tick_leaves_a_contradicted_condition_unproven(appraiser):
    case = await appraiser.receive("Hà Văn Giáp")
    disputed, *others = await appraiser.list_conditions(case)
    await appraiser.receive_declaration(case, disputed)
    await appraiser.receive_declaration(case, disputed, holds=False)

    form = await appraiser.open_form(case)
    assert (await appraiser.client.post("/many", data=form.untouched | TICK)).status_code == 422
    assert appraiser.list_confirmed(case) == []

    await appraiser.submit(form.untouched | TICK | {"remark": "Đã xem"})
    assert (appraiser.read_verdict(case), appraiser.list_confirmed(case)) == ("cannot_tell", sorted(others))


async def test_a_case_is_not_passed_if_a_listed_condition_has_changed_since_the_page_was_shown(appraiser):
    case = await appraiser.receive("Hà Thị Huệ")
    denied, declared, *_ = await appraiser.list_conditions(case)
    form = await appraiser.open_form(case)
    await appraiser.receive_declaration(case, denied, holds=False)
    await appraiser.receive_declaration(case, declared)

    results = await appraiser.submit(form.untouched | TICK | {"remark": "Đã xem"})
    assert "Hãy đọc lại các điều kiện" in results.text  # "Read its conditions again"
    assert (appraiser.read_verdict(case), appraiser.list_confirmed(case)) == (None, [])


async def test_nothing_is_offered_while_an_inspection_awaits_confirmation(appraiser):
    case = await appraiser.receive("Hà Văn Lâm")
    unit = await sign_in_client(appraiser.client, UNIT)
    matter = {"kind": "hold", "content": {"cause": "inspection", "since": f"{case.year}-01-01"}}
    await unit.post_act_ok(f"/subjects/{case.subject_id}/facts", matter, 201)
    assert "conditions_proven" not in (await appraiser.open_form(case)).fields


async def test_undoing_the_pass_takes_back_the_confirmations(appraiser):
    case = await appraiser.receive("Hà Văn Khoa")
    await appraiser.submit((await appraiser.open_form(case)).untouched | TICK)

    page = await open_page(appraiser.client, "/many", {"act": "take_back", "nomination_id": case.id})
    await appraiser.submit(page.form("take_back").untouched | {"reason": "Chọn nhầm"})
    assert appraiser.list_confirmed(case) == []


async def test_the_recent_acts_list_a_pass_without_the_facts_that_it_confirmed(appraiser):
    case = await appraiser.receive("Hà Văn Gần")
    await appraiser.submit((await appraiser.open_form(case)).untouched | TICK)
    assert appraiser.list_confirmed(case)

    recent_acts = await (await sign_in_client(appraiser.client, "so-noi-vu")).read("/recent-acts")
    chains = [act["line"]["entry"]["chain"] for act in recent_acts]
    assert case.chain in chains
    assert f"subject:{case.subject_id}" not in chains
