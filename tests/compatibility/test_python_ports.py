"""A port's renamed methods work under both names: for a caller of our adapters, and in a program's own adapter."""

from datetime import UTC, datetime

import httpx
import pytest
from temporalio.converter import DataConverter

from activities.case_storage import CaseActivities
from api.app import create_app
from suyton.adapters.documents.decision_pdf_rendering import DecisionRenderer
from suyton.adapters.documents.from_settings import build_document_store
from suyton.adapters.documents.signing.signer import PadesSigner
from suyton.adapters.payloads.rules_by_hash import RulesByHashCodec
from suyton.adapters.persistence.cases.repository import SqlCaseRepository
from suyton.adapters.persistence.organisation.rulebooks import SqlRulebookArchive
from suyton.adapters.rules import RulePacks
from suyton.adapters.temporal.connection import connect
from suyton.domain.errors import KeyMissing
from suyton.domain.record.linked_records import SubjectFile
from suyton.ports import (
    CaseRepository,
    DecisionPapers,
    Paperwork,
    RulebookArchive,
    RulesInForce,
    SignatureSpec,
)
from suyton.ports.compatibility import with_current_names
from tests.api.callers import sign_in_client
from tests.domain.cases import build_decision
from tests.environments.service import NO_SERVER, build_application, build_test_settings, set_up_demonstration
from tests.support.papers.plain_papers import SECRET, PlainChecker, PlainSigner, build_certificate_for
from tests.support.people import STANDING_OFFICER

SIGNER = "pho-chu-tich"
UNIT_ID = "ban-dan-toc"
PAGE = b"%PDF-1.4 a program's own page\n"
RENAMED = {
    (DecisionPapers, DecisionRenderer): {"lay_test": "render_signing_test_page"},
    (CaseRepository, SqlCaseRepository): {
        "list_nominated": "list_nomination_ids",
        "nominations_named": "load_nominations",
        "tell": "notify",
    },
    (RulebookArchive, SqlRulebookArchive): {
        "carried": "find_rules_by_hash",
        "edition": "find_edition",
        "in_use": "list_rulebooks_in_use",
        "keep": "save_rulebooks",
        "keep_carried": "save_rules_by_hash",
        "kept": "find_rulebook",
        "own": "get_province_rules",
    },
    (RulesInForce, RulePacks): {
        "editions": "list_editions",
        "for_case": "select_rulebook_for_case",
        "for_year": "select_rulebook_for_year",
        "left_out": "list_rejected_rules",
        "years_worked_on": "list_open_award_years",
    },
}


def build_adapter(*bases, **methods):
    """Build a program's own adapter, which has only these methods."""
    return type("Own", bases, {name: staticmethod(method) for name, method in methods.items()})()


class SignerOfWishes(PlainSigner):
    def sign(self, pdf, wish, secret):
        return super().sign(pdf, wish, secret)


@pytest.mark.parametrize(("port", "adapter"), RENAMED)
def test_our_adapter_has_each_method_under_both_names(port, adapter):
    for released, current in RENAMED[port, adapter].items():
        assert getattr(adapter, released) is getattr(adapter, current)


@pytest.mark.parametrize(("port", "adapter"), RENAMED)
def test_a_subclass_that_defines_one_name_answers_to_both(port, adapter):
    for pair in RENAMED[port, adapter].items():
        for base in (port, adapter):
            for name in pair:
                mixin = type("Mixin", (), {name: staticmethod(lambda: "own")})
                for own in (type("Own", (base,), {name: vars(mixin)[name]}), type("Own", (mixin, base), {})):
                    assert [getattr(own, method_name)() for method_name in pair] == ["own", "own"], (base, name)


def test_an_override_under_the_released_name_can_call_the_method_that_it_overrides():
    class Own(RulePacks):
        def editions(self):
            return super().editions()[:1]

    assert Own.list_editions is Own.editions
    packs = RulePacks.load()
    own = object.__new__(Own)
    vars(own).update(vars(packs))
    assert own.list_editions() == packs.list_editions()[:1]


@pytest.mark.parametrize("keyword", ["wish", "spec"])
def test_our_signer_takes_the_signature_spec_by_either_keyword(keyword):
    def unlock_key(holder, _secret):
        raise KeyMissing(holder=holder)

    signer = PadesSigner(build_adapter(unlock_key=unlock_key), None, None)
    with pytest.raises(KeyMissing) as refusal:
        signer.sign(PAGE, secret=SECRET, **{keyword: SignatureSpec(SIGNER, "Signature", datetime.now(UTC))})
    assert refusal.value.facts["holder"] == SIGNER


def test_our_signer_refuses_both_keywords_at_once():
    with pytest.raises(TypeError, match="spec"):
        PadesSigner(None, None, None).sign(PAGE, wish=None, spec=None, secret=SECRET)


@pytest.mark.parametrize("bases", [(), (DecisionPapers,)], ids=["duck-typed", "subclass"])
@pytest.mark.parametrize(
    ("name", "signer"), [("lay_test", SignerOfWishes()), ("render_signing_test_page", PlainSigner())]
)
async def test_the_service_signs_a_test_page_with_a_programs_own_adapters(
    sqlite_database, tmp_path, bases, name, signer
):
    set_up_demonstration(sqlite_database)
    settings = build_test_settings(tmp_path)
    papers = build_adapter(*bases, **{name: lambda bound: PAGE})
    paperwork = Paperwork(papers, signer, PlainChecker(), build_document_store(settings))
    app = build_application(settings, sqlite_database, await connect(NO_SERVER, lazy=True), paperwork=paperwork)
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://service.test") as http:
        holder = await sign_in_client(http, SIGNER)
        path = f"/certificates/{build_certificate_for(SIGNER).fingerprint}"
        assert (await holder.get(f"{path}/test-page")).content == PAGE
        assert (await holder.post_act_ok(f"{path}/test", {"secret": SECRET}))["tag"] == "signer:certificate:tried"


@pytest.mark.parametrize("name", ["for_year", "select_rulebook_for_year"])
async def test_the_service_selects_rules_from_a_programs_own_rulebooks(sqlite_database, tmp_path, name):
    settings = build_test_settings(tmp_path)
    packs = RulePacks.load()
    rules = build_adapter(**{name: packs.select_rulebook_for_year})
    app = create_app(
        settings,
        database=sqlite_database,
        paperwork=Paperwork(build_adapter(), PlainSigner(), PlainChecker(), build_document_store(settings)),
        rulebooks=build_adapter(packs=packs.packs, in_force=lambda _: rules, proposed=lambda *_: rules),
        client=await connect(NO_SERVER, lazy=True),
    )
    rulebooks = app.state.container.rulebooks
    for province_packs in (rulebooks.in_force("bac-kan"), rulebooks.proposed("bac-kan", None, None)):
        assert province_packs.select_rulebook_for_year(2025) == packs.select_rulebook_for_year(2025)


@pytest.mark.parametrize("bases", [(), (CaseRepository,)], ids=["duck-typed", "subclass"])
@pytest.mark.parametrize("names", [("list_nominated", "tell"), ("list_nomination_ids", "notify")])
def test_the_activities_call_a_programs_own_repository(bases, names):
    notices = []
    methods = (lambda round_id: (f"{round_id}.1",), lambda *more: notices.extend(more))
    activities = CaseActivities(build_adapter(*bases, **dict(zip(names, methods, strict=True))))
    activities.notify(("first", "second"))
    assert (activities.list_nomination_ids("2025.a"), notices) == (("2025.a.1",), ["first", "second"])


@pytest.mark.parametrize("bases", [(), (RulebookArchive,)], ids=["duck-typed", "subclass"])
@pytest.mark.parametrize("names", [("keep_carried", "carried"), ("save_rules_by_hash", "find_rules_by_hash")])
async def test_the_codec_stores_rules_in_a_programs_own_archive(bases, names):
    stored = {}
    case = {"rulebook": {"pack_id": "2024-01"}}
    codec = RulesByHashCodec(build_adapter(*bases, **dict(zip(names, (stored.__setitem__, stored.get), strict=True))))
    decoded = await codec.decode(await codec.encode(await DataConverter.default.encode([case])))
    assert (await DataConverter.default.decode(decoded), len(stored)) == ([case], 1)


def test_a_method_that_an_adapter_has_under_neither_name_is_reported_by_its_current_name():
    with pytest.raises(AttributeError, match="list_nomination_ids"):
        CaseActivities(build_adapter()).list_nomination_ids("2025.a")


def test_the_records_of_units_are_read_under_the_released_name(sqlite_database):
    set_up_demonstration(sqlite_database)
    records = sqlite_database.subject_records
    records.close_year(UNIT_ID, 2022, STANDING_OFFICER, "year", datetime.now(UTC))
    assert records.records([UNIT_ID], with_people=False) == (records.record(UNIT_ID),)


def test_a_subject_file_without_linked_records_is_that_of_its_own_record(sqlite_database):
    set_up_demonstration(sqlite_database)
    stored = sqlite_database.subject_records.file(UNIT_ID)
    assert SubjectFile(stored.subject, stored.facts, stored.closed_years) == stored


def test_the_newest_archived_rulebook_is_found_under_the_released_name(sqlite_database):
    archive = sqlite_database.rulebooks
    first, *_, last = RulePacks.load().packs()
    assert archive.newest() is None
    archive.keep([last], datetime(2024, 1, 1, tzinfo=UTC))
    archive.keep([first], datetime(2025, 1, 1, tzinfo=UTC))
    assert archive.newest() == first


def test_an_adapter_that_lacks_a_newer_method_behaves_as_in_its_release():
    draft = build_decision()
    assert with_current_names(object()).find_signer_name(draft) == draft.signer_name != ""
