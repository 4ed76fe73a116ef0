"""Outside the centre, an issued decision shows what its paper says and nothing else."""

from dataclasses import replace
from datetime import timedelta

import pytest

from api.services.files import FileAccess
from api.services.visibility import find_decision, visibility_of
from suyton.adapters.persistence.decision_queries import DecisionFilter
from suyton.domain.authority import PROCESS
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import strike_nomination
from suyton.domain.decision.requests import (
    AnnulEntry,
    CorrectEntry,
    IssueOnPaper,
    RequestAnnulment,
    StrikeRecipient,
)
from suyton.domain.errors import Unknown
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import (
    ASSIGNMENT,
    CHAIRMAN,
    CLERK,
    NOW,
    PAPER,
    SIGNER,
    later,
)
from tests.api.callers import program
from tests.fixtures.province import rule_packs
from tests.pages.signing_in import sign_in
from tests.support.plain_papers import HeldFiles

DAY = NOW.astimezone(HANOI).date()
ANNULLED, REPLACED, CURRENT = (replace(PAPER, sha256=letter * 64) for letter in "cde")
SECRETS = ("SECRET", "Bí Mật", "so-y-te", "cao-dang")
OUTSIDER = samples.officer("ban-dan-toc")


@pytest.fixture
def database(without_engine, sqlite_database):
    """Two names are struck. The paper is entered on the first day, annulled and entered again on
    the second, and gets another scan on the third. A second annulment is pending."""
    register = sqlite_database.register
    sqlite_database.accounts.assign(ASSIGNMENT, CHAIRMAN, "assign", NOW)
    rules = rule_packs().for_year(2023)
    pack = {"pack_id": rules.pack_id, "pack_sha256": rules.pack_sha256}
    own, held, struck = (
        samples.store(
            sqlite_database, NominationStage.AWAITING_DECISION, unit, unit_name=name, **pack
        )
        for unit, name in (
            ("ban-dan-toc", "Ban Dân tộc"),
            ("so-y-te", "Bí Mật"),
            ("cao-dang", "Bí Mật"),
        )
    )
    draft = register.record_decision(samples.drafted((own, held, struck))).decision
    hold = samples.act(f"{held.chain}:2", PROCESS, reason="SECRET hold")
    register.record_decision(strike_nomination(draft, held.id, hold))

    def do(request, days):
        state = register.decision("d-1")
        register.record_decision(
            samples.done(state, request, f"k{state.revision}", later(days=days))
        )

    def enter(kind, scan, **more):
        return kind(CLERK, 7, DAY, "", scan, None, ASSIGNMENT, **more)

    do(StrikeRecipient(SIGNER, struck.id, "SECRET strike"), 0)
    do(enter(IssueOnPaper, ANNULLED), 0)
    for act in (NominationAct.PLACE_ON_DECISION, NominationAct.AWARD):
        own = replace(own, decision_id="d-1")
        own = samples.move(sqlite_database, own, act, samples.act(act, PROCESS))
    do(AnnulEntry(CHAIRMAN, "SECRET annulment"), 1)
    do(enter(IssueOnPaper, REPLACED), 1)
    do(enter(CorrectEntry, CURRENT, reason="SECRET correction"), 2)
    do(RequestAnnulment(CLERK, "SECRET request"), 2)
    return sqlite_database


@pytest.mark.usefixtures("database")
async def test_no_view_shows_struck_names_or_internal_reasons(without_engine):
    shown = {}
    for login in ("ban-dan-toc", "kiem-toan"):
        reader = await program(without_engine, login)
        await sign_in(without_engine, login)
        answers = [
            await reader.ask(one) for one in ("/decisions", "/decisions/d-1", "/history", "/events")
        ]
        for address in (
            "/decisions/d-1/recipients",
            "/decisions/d-1/history",
            "/decisions.csv",
            "/history?unit_id=ban-dan-toc",
            "/history.csv?unit_id=ban-dan-toc",
        ):
            answers.append(await without_engine.get(address))
        assert [one.url for one in answers if not one.is_success] == []
        shown[login] = {str(one.url): one.text for one in answers}
        case_file = await reader.ask("/decisions/d-1/case-file")
        assert (case_file.status_code == 404) is (login == "ban-dan-toc")
        without_engine.cookies.clear()
    leaks = [
        url for url, text in shown["ban-dan-toc"].items() if "SECRET" in text or "Bí Mật" in text
    ]
    assert leaks == []
    assert all(secret in "".join(shown["kiem-toan"].values()) for secret in SECRETS)


def test_queries_hide_them_for_every_caller(database):
    records = database.records
    visibility = visibility_of(records, OUTSIDER, NOW)
    entries = records.chain("decision:d-1", visibility)
    seen = repr((find_decision(records, visibility, "d-1"), entries))
    assert [one for one in SECRETS if one in seen] == []
    assert entries[-2].signature.name == SIGNER.name


def test_a_replaced_or_annulled_scan_is_for_the_centre(database):
    files, scans = FileAccess(HeldFiles(), database), (ANNULLED, REPLACED, CURRENT)
    assert [files.may_fetch(OUTSIDER, one.sha256, NOW) for one in scans] == [False, False, True]
    assert all(files.may_fetch(samples.STANDING, one.sha256, NOW) for one in scans)


def test_a_past_day_shows_neither(database):
    first, second = (database.records.as_of(DAY + timedelta(days)) for days in (0, 1))
    visibility, centre = (visibility_of(database.records, one, NOW) for one in (OUTSIDER, CLERK))
    assert find_decision(first, centre, "d-1").issued_paper == ANNULLED
    with pytest.raises(Unknown):
        find_decision(first, visibility, "d-1")
    assert first.decisions(wanted=DecisionFilter(visible_to=visibility)).items == ()
    assert find_decision(second, visibility, "d-1").issued_paper == CURRENT
