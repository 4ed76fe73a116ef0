"""A condition about a deed is proven for that deed alone, and proposing again doubles no fact."""

from datetime import UTC, datetime
from itertools import count

import pytest

from suyton.domain.working_days import to_local_date
from tests.api.callers import read_problem, sign_in_client
from tests.api.nominations.stages import UNIT, advance_nomination
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

DEED_CONDITIONS = ["sudden_achievement", "influence_in_province"]
CONDITIONS = [*DEED_CONDITIONS, "conduct"]
NAMES = (
    f"Đàm Văn {given_name}"
    for given_name in [
        "An",
        "Ba",
        "Cư",
        "Du",
        "Em",
        "Gia",
        "Hà",
        "Kha",
        "Lê",
        "Mơ",
        "Na",
        "Oanh",
        "Phú",
        "Quý",
        "Sa",
        "Tú",
    ]
)
KEYS = count()


def get_deed_year():
    return to_local_date(datetime.now(UTC)).year


def build_keys(conditions):
    return [f"attestation:{what}:{get_deed_year()}" for what in conditions]


def build_attestation(what, **fields):
    return {"kind": "attestation", "content": {"year": get_deed_year(), "what": what, **fields}}


def build_rating(level, years_ago=1):
    return {"kind": "rating", "content": {"year": get_deed_year() - years_ago, "level": level}}


class Nominee:
    """A new person, with the unit that proposes them and the office that appraises."""

    def __init__(self, unit, office):
        self.unit = unit
        self.office = office
        self.identity = {"subject_kind": "individual", "subject_name": next(NAMES)}

    async def propose(self, deed, **fields):
        self.proposal = await self.unit.build_sudden_proposal(UNIT, deed) | self.identity | fields
        self.key = f"deed-{next(KEYS)}"
        receipt = await self.unit.post_act_ok("/nominations", self.proposal, 201, key=self.key)
        path = f"/nominations/{receipt['id']}"
        self.record = f"/subjects/{(await self.unit.read(path))['subject_id']}"
        return path

    async def withdraw(self, case):
        await self.unit.post_act_ok(f"{case}/withdrawal", {"reason": "Nhầm"})

    async def declare(self, fact, caller=None):
        declaration = fact | {"evidence": self.proposal["dossier"][0]}
        return (await (caller or self.unit).post_act_ok(f"{self.record}/facts", declaration, 201))["fact_id"]

    async def confirm_on_record(self, conditions):
        for what in conditions:
            fact_id = await self.declare(build_attestation(what))
            await self.office.post_act_ok(f"{self.record}/facts/{fact_id}/confirm", {})

    async def read_state(self, case):
        """Return the case's verdict, and the keys of what its appraiser can confirm."""
        eligibility = await self.office.read(f"{case}/eligibility")
        return eligibility["answer"], [fact["key"] for fact in eligibility["confirmable"]]

    async def send_pass(self, case, keys=()):
        await self.read_state(case)
        return await self.office.post_act(f"{case}/appraisal", {"proven": [{"key": key} for key in keys]})

    async def pass_case(self, case, keys=()):
        answer = await self.send_pass(case, keys)
        assert answer.is_success, answer.text

    async def list_facts(self):
        facts = (await self.office.read(self.record))["facts"]
        return sorted((fact["content"].get("level") or fact["content"]["what"], fact["standing"]) for fact in facts)


@pytest.fixture
async def nominee(anonymous_client):
    return Nominee(await sign_in_client(anonymous_client, UNIT), await sign_in_client(anonymous_client, "so-noi-vu"))


async def test_what_a_pass_proves_of_one_deed_is_asked_again_of_the_next(nominee, anonymous_client):
    flood = await nominee.propose("Cứu người trong lũ")
    await nominee.pass_case(flood, build_keys(CONDITIONS))

    gate = await nominee.propose("Sơn cổng trường")
    assert await nominee.read_state(gate) == ("cannot_tell", build_keys(DEED_CONDITIONS))
    assert read_problem(await nominee.send_pass(gate)) == (409, "pass_unexplained")
    form = (await open_as(anonymous_client, "so-noi-vu", gate)).form("pass_appraisal")
    assert [field.split(":")[2] for field in form.fields if field.startswith("fact:")] == DEED_CONDITIONS

    await nominee.pass_case(gate, build_keys(CONDITIONS))
    await nominee.office.post_act_ok(f"{gate}/taking-back", {})
    assert await nominee.read_state(flood) == ("eligible", [])


@pytest.mark.parametrize("is_year_closed", [False, True])
async def test_an_attestation_without_a_deed_proves_the_first_that_passes_and_is_offered_for_others(
    nominee, is_year_closed
):
    gate = await nominee.propose("Sơn cổng trường")
    flood = await nominee.propose("Cứu người trong lũ")
    await nominee.confirm_on_record(CONDITIONS)
    if is_year_closed:
        await nominee.office.post_act_ok(f"{nominee.record}/years/{get_deed_year()}/close", {})
    await nominee.pass_case(flood)

    assert await nominee.read_state(gate) == ("cannot_tell", build_keys(DEED_CONDITIONS))
    await nominee.pass_case(gate, build_keys(DEED_CONDITIONS))
    assert [await nominee.read_state(case) for case in (flood, gate)] == [("eligible", [])] * 2


async def test_a_second_attestation_without_a_deed_proves_a_second_deed(nominee):
    for deed in ("Cứu người trong lũ", "Bắt cướp"):
        case = await nominee.propose(deed)
        await nominee.confirm_on_record(CONDITIONS)
        await nominee.pass_case(case)


@pytest.mark.parametrize("way", ["undo", "withdrawal", "resubmission"])
async def test_a_deed_keeps_its_attestation_when_it_comes_back(nominee, way):
    flood = await nominee.propose("Cứu người trong lũ")
    await nominee.confirm_on_record(CONDITIONS)
    await nominee.pass_case(flood)
    gate = await nominee.propose("Sơn cổng trường")

    if way == "undo":
        await nominee.office.post_act_ok(f"{flood}/taking-back", {})
    elif way == "withdrawal":
        await nominee.withdraw(flood)
        assert await nominee.propose("Cứu người trong lũ") == flood
    else:
        await nominee.office.post_act_ok(f"{flood}/return", {"reason": "Thiếu số liệu"})
        await nominee.unit.post_act_ok(f"{flood}/resubmission", {"summary": "Đã cứu ba người."})
    assert [(await nominee.read_state(case))[0] for case in (flood, gate)] == ["eligible", "cannot_tell"]


async def test_what_a_proposal_declares_of_its_deed_is_not_offered_for_another(nominee):
    flood = await nominee.propose("Cứu người trong lũ", facts=[build_attestation(what) for what in DEED_CONDITIONS])
    gate = await nominee.propose("Sơn cổng trường")
    assert await nominee.read_state(gate) == ("cannot_tell", build_keys(CONDITIONS))
    await nominee.pass_case(flood, (await nominee.read_state(flood))[1])


async def test_two_deeds_of_a_year_are_a_warning_that_the_pass_settles(nominee, anonymous_client, service):
    await nominee.pass_case(await nominee.propose("Cứu người trong lũ"), build_keys(CONDITIONS))
    gate = await nominee.propose("Sơn cổng trường")
    assert "repeat.similar" in [
        warning["code"] for warning in (await nominee.office.read(f"{gate}/eligibility"))["warnings"]
    ]
    await nominee.pass_case(gate, build_keys(CONDITIONS))

    case = await advance_nomination(anonymous_client, gate.rpartition("/")[2], "in_signing")
    signer = await sign_in_client(anonymous_client, "chu-tich")
    briefing = (await signer.get(f"/decisions/{case['decision_id']}/briefing")).text
    assert ('"similar_deed"' in briefing, "conditions_unmet" in briefing) == (True, False)

    await advance_nomination(anonymous_client, case["id"], "awarded")
    award_entry = service.database.case_queries.list_chain_entries(f"nomination:{case['id']}")[-1].entry
    assert "unmet_conditions" not in award_entry.facts


@pytest.mark.parametrize("second_deed", ["Cứu người trong lũ", "Cứu ba học sinh"])
async def test_proposing_again_doubles_no_fact_and_strikes_only_what_it_corrects(nominee, second_deed):
    facts = [build_rating("good"), build_rating("completed", years_ago=2), build_attestation("conduct")]
    await nominee.withdraw(await nominee.propose("Cứu người trong lũ", facts=facts))
    first_proposal = nominee.proposal
    first_key = nominee.key

    await nominee.propose(second_deed, facts=[build_rating("excellent"), build_attestation("conduct")])
    await nominee.unit.post_act_ok("/nominations", first_proposal, 201, key=first_key)
    await nominee.unit.post_act_ok("/nominations", nominee.proposal, 201, key=nominee.key)
    assert await nominee.list_facts() == [
        ("completed", "declared"),
        ("conduct", "declared"),
        ("excellent", "declared"),
        ("good", "struck"),
    ]


async def test_proposing_again_strikes_neither_a_confirmed_fact_nor_what_the_office_declared(nominee):
    case = await nominee.propose("Cứu người trong lũ", facts=[build_attestation("sudden_achievement")])
    rating_id = await nominee.declare(build_rating("good"))
    await nominee.office.post_act_ok(f"{nominee.record}/facts/{rating_id}/confirm", {})
    await nominee.declare(build_attestation("conduct", holds=False), nominee.office)
    await nominee.withdraw(case)

    facts = [build_rating("excellent"), build_attestation("conduct"), build_attestation("sudden_achievement")]
    await nominee.propose("Cứu người trong lũ", facts=facts)
    assert await nominee.list_facts() == [
        *[("conduct", "declared")] * 2,
        ("excellent", "declared"),
        ("good", "confirmed"),
        ("sudden_achievement", "declared"),
    ]
