"""People get e-mails about what awaits them, through a real mail server."""

import asyncio
import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest
from aiosmtpd.controller import Controller
from temporalio.client import Client

from suyton.adapters.features.email import composer
from suyton.adapters.features.email.sender import SmtpMailer
from suyton.adapters.features.email.smtp import SmtpServer
from suyton.adapters.persistence.cases.stored_tasks import replace_tasks
from suyton.adapters.persistence.database import Database
from suyton.domain.accounts.requests import DismissPerson
from suyton.domain.email_preferences import EmailFrequency, EmailPreferences
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.roles_and_permissions import Role
from suyton.domain.task import Task
from suyton.domain.units.province_rule_requests import SetAward
from suyton.domain.working_days import HANOI
from suyton.ports import MailUnavailable
from suyton.process import find_free_port
from tests.adapters.persistence import samples
from tests.adapters.persistence.organisation.own_rules import EXTRA_HOLIDAY, set_by
from tests.adapters.rules.own_awards import CITIZEN
from tests.environments.province import load_rule_packs
from tests.factories.databases import set_up_province
from tests.support.papers.plain_papers import build_plain_paperwork
from tests.wording.notice_samples import build_every_notice
from tests.workflows.features.email.mail import LONG_AGO, PUBLIC, UNIT, Received, opt_in_and_notify
from worker import build_worker
from workflows.features.email import EmailWorkflow

pytestmark = pytest.mark.slow


@pytest.fixture
def demo_database(sqlite_database: Database) -> Database:
    """The demonstration province."""
    set_up_province(sqlite_database)
    return sqlite_database


@pytest.fixture
def received() -> Received:
    return Received()


@pytest.fixture
def mailbox(received: Received) -> Iterator[SmtpServer]:
    """Yield a local SMTP server, which stores its e-mails in `received`."""
    server = Controller(received, hostname="127.0.0.1", port=find_free_port())
    server.start()
    yield SmtpServer(f"smtp://127.0.0.1:{server.port}", "thidua@example.vn")
    server.stop()


async def test_each_person_gets_one_email_a_morning(dev_server, demo_database, mailbox, received):
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    opt_in_and_notify(demo_database, "so-y-te", "gone@example.vn")
    demo_database.emails.save_preferences(EmailPreferences("kiem-toan", "nothing@example.vn", "vi", LONG_AGO))
    set_by(demo_database, replace(EXTRA_HOLIDAY, day=datetime.now(HANOI).date(), is_worked=True), "today")
    client: Client = dev_server.client
    post = SmtpMailer(demo_database, PUBLIC, mailbox)
    async with build_worker(client, demo_database, build_plain_paperwork(), post, task_queue="letters"):
        for morning, sent in (("first", 1), ("again", 0)):
            run = client.execute_workflow(EmailWorkflow.run, id=morning, task_queue="letters")
            assert await run == sent
    (message,) = received.letters
    assert message["To"] == "lan@example.vn"
    text = message.get_content()
    assert "cho Ban Dân tộc đã được rút" in text  # has been withdrawn
    assert "bí mật" not in text, "what people wrote stays inside"  # secret
    assert f"{PUBLIC}/notices" in text
    (refused,) = demo_database.emails.list_sent_emails("so-y-te")
    assert refused.refusal.startswith("550")


async def test_emails_wait_while_the_mail_server_is_unavailable(demo_database):
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    unavailable = SmtpMailer(demo_database, PUBLIC, SmtpServer("smtp://127.0.0.1:1", "x@example.vn"))
    today = date(2026, 3, 5)
    with pytest.raises(MailUnavailable):
        await asyncio.to_thread(unavailable.deliver, today)
    assert demo_database.emails.list_sent_emails(UNIT) == ()
    without_server = SmtpMailer(demo_database, PUBLIC)
    assert without_server.deliver(today) == 1, "without a server it is only shown"
    assert without_server.deliver(today + timedelta(days=1)) == 0, "no news, no letter"


async def test_each_kind_comes_in_the_rhythm_that_was_chosen_and_none_on_a_day_off(demo_database):
    demo_database.rulebooks.save_rulebooks(load_rule_packs().packs(), LONG_AGO)
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    at_once = EmailPreferences(
        account_id=UNIT,
        address="lan@example.vn",
        language="vi",
        chosen_at=LONG_AGO,
        due=EmailFrequency.NEVER,
        waiting=EmailFrequency.MORNING,
        news=EmailFrequency.AT_ONCE,
    )
    demo_database.emails.save_preferences(at_once)
    step = samples.build_step_to_stage(NominationStage.RETURNED, UNIT)
    due = datetime.now(UTC) + timedelta(days=1)
    returned = replace(step.state, due_at=due)
    demo_database.cases.record_nomination(replace(step, state=returned))
    post = SmtpMailer(demo_database)
    thursday = date(2026, 4, 23)
    holiday = date(2026, 4, 30)
    assert (post.hurry(holiday), post.deliver(holiday)) == (0, 0), "30 April is a holiday"
    assert (post.hurry(thursday), post.hurry(thursday)) == (1, 0), "told once"
    (news,) = demo_database.emails.list_sent_emails(UNIT)
    assert "đã được rút" in news.text  # has been withdrawn
    assert "Đang chờ xử lý" not in news.text  # waiting for you
    assert (post.deliver(thursday), post.deliver(thursday)) == (1, 0)
    morning, _ = demo_database.emails.list_sent_emails(UNIT)
    assert morning.subject == "Suy Tôn: 1 việc đang chờ xử lý"  # one task is waiting
    assert "đã được rút" not in morning.text
    assert post.deliver(thursday + timedelta(days=1)) == 1, "what waits is told every morning"


def test_an_email_counts_all_the_news_that_it_does_not_name(demo_database):
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    now = datetime.now(UTC)
    (notice,) = demo_database.case_queries.list_notices(demo_database.accounts.get_actor(UNIT), now).items
    for number in range(79):
        demo_database.cases.notify(replace(notice, key=f"n-{number}"))
    assert SmtpMailer(demo_database).deliver(date(2026, 4, 23)) == 1
    (message,) = demo_database.emails.list_sent_emails(UNIT)
    assert " 60 " in message.text, "twenty are named"


def test_a_repeated_event_is_emailed_again(demo_database):
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    post = SmtpMailer(demo_database)
    thursday = date(2026, 4, 23)
    assert post.deliver(thursday) == 1
    (notice,) = demo_database.case_queries.list_notices(demo_database.accounts.get_actor(UNIT), datetime.now(UTC)).items
    demo_database.cases.notify(replace(notice, key="again"))
    assert [post.deliver(thursday + timedelta(days=days)) for days in (1, 2)] == [1, 0]
    assert demo_database.emails.list_sent_emails(UNIT)[0].text.count("đã được rút") == 1  # has been withdrawn


def test_nobody_is_written_to_after_their_last_day(demo_database):
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    then = datetime.now(UTC) - timedelta(days=3)
    leaving = DismissPerson(demo_database.accounts.get_actor("quan-tri"), "Nghỉ hưu", then.astimezone(HANOI).date())
    demo_database.people.apply_request(
        demo_database.people.get_person(UNIT), leaving, "k", then, load_rule_packs().packs()[-1]
    )
    assert demo_database.people.get_person(UNIT).closes_at < datetime.now(UTC)
    assert demo_database.emails.list_preferences_by_frequency(EmailFrequency.MORNING) == ()


def test_one_persons_bad_address_blocks_nobody_elses_email(demo_database, mailbox, received):
    addresses = {
        "ban-dan-toc": "full@example.vn",
        "bao-hiem": "nguyễn.lan@example.vn",
        "cao-dang": "lan(1)@example.vn",
        "so-y-te": "lan@example.vn",
    }
    for login, address in addresses.items():
        opt_in_and_notify(demo_database, login, address)
    assert SmtpMailer(demo_database, PUBLIC, mailbox).deliver(date(2026, 3, 5)) == 1, "only the accepted one counts"
    assert [letter["To"] for letter in received.letters] == ["lan@example.vn"]
    refusals = [demo_database.emails.list_sent_emails(account_id)[0].refusal for account_id in addresses]
    assert [refusal[:3] for refusal in refusals] == ["552", "553", "553", ""]


def test_an_email_that_was_deferred_is_tried_again_the_same_day(demo_database, mailbox, received):
    opt_in_and_notify(demo_database, UNIT, "grey@example.vn")
    post = SmtpMailer(demo_database, PUBLIC, mailbox)
    today = date(2026, 3, 5)
    post.deliver(today)
    (message,) = demo_database.emails.list_sent_emails(UNIT)
    assert (message.refusal, received.letters) == ("450 4.2.0 greylisted", [])
    assert (post.hurry(today), post.hurry(today)) == (1, 0)
    (message,) = demo_database.emails.list_sent_emails(UNIT)
    assert (message.refusal, len(received.letters)) == ("", 1)


def test_what_was_deferred_all_day_is_included_in_the_next_email(demo_database, mailbox, received):
    opt_in_and_notify(demo_database, UNIT, "grey@example.vn")
    post = SmtpMailer(demo_database, PUBLIC, mailbox)
    today = date(2026, 3, 5)
    post.deliver(today)
    assert post.deliver(today + timedelta(days=1)) == 1
    assert "đã được rút" in received.letters[0].get_content()  # has been withdrawn


THURSDAY = date(2026, 4, 23)


def opt_in_to_task_emails(database):
    wish = EmailPreferences(UNIT, "lan@example.vn", "vi", LONG_AGO, waiting=EmailFrequency.AT_ONCE)
    database.emails.save_preferences(wish)


def await_dossier(database, case, since):
    task = Task(
        subject=f"nomination:{case}", act="resubmit", role=Role.UNIT_OFFICER, scope_id=UNIT, since=since, title=case
    )
    with database.cases._transactions.open_write_session() as session:
        replace_tasks(session, task.subject, [])
        replace_tasks(session, task.subject, [task])


def test_a_task_that_recurs_the_same_day_gets_an_email_of_its_own(demo_database, mailbox, received):
    opt_in_to_task_emails(demo_database)
    post = SmtpMailer(demo_database, PUBLIC, mailbox)
    for hours in (2, 1):
        await_dossier(demo_database, "a", datetime.now(UTC) - timedelta(hours=hours))
        assert (post.hurry(THURSDAY), post.hurry(THURSDAY)) == (1, 0)
    assert len({letter["Message-ID"] for letter in received.letters}) == 2


def test_more_tasks_than_an_email_names_are_reported_once(demo_database):
    opt_in_to_task_emails(demo_database)
    for number in range(37):
        await_dossier(demo_database, f"case-{number}", datetime.now(UTC))
    post = SmtpMailer(demo_database)
    assert (post.hurry(THURSDAY), post.hurry(THURSDAY)) == (1, 0)
    assert " 17 " in demo_database.emails.list_sent_emails(UNIT)[0].text


def test_what_an_older_version_has_reported_is_not_reported_again(demo_database):
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    post = SmtpMailer(demo_database)
    assert post.deliver(THURSDAY) == 1
    demo_database.emails.record_sent_email(replace(demo_database.emails.list_sent_emails(UNIT)[0], reported=None))
    assert post.deliver(THURSDAY + timedelta(days=1)) == 0


def test_email_follows_the_working_days_that_the_province_has_set(demo_database):
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    friday = date(2027, 6, 11)
    saturday = date(2027, 6, 12)
    set_by(demo_database, replace(EXTRA_HOLIDAY, day=friday, is_worked=False), key="day off")
    set_by(demo_database, replace(EXTRA_HOLIDAY, day=saturday, is_worked=True), key="working day")
    mailer = SmtpMailer(demo_database)
    emails_sent = {day: mailer.deliver(day) for day in (friday, saturday)}
    assert emails_sent == {friday: 0, saturday: 1}


def send_news(database, mailer, notices):
    """Address the notices to the unit, and return the text of the e-mail that it gets."""
    preferences = EmailPreferences(UNIT, "lan@example.vn", "vi", LONG_AGO, news=EmailFrequency.AT_ONCE)
    database.emails.save_preferences(preferences)
    for notice in notices:
        database.cases.notify(replace(notice, role=Role.UNIT_OFFICER, account_id=UNIT, at=datetime.now(UTC)))
    assert mailer.hurry(THURSDAY) == 1
    return database.emails.list_sent_emails(UNIT)[0].text


def test_no_notice_is_emailed_with_an_internal_code(demo_database, monkeypatch):
    notices = [replace(notice, key=str(number)) for number, notice in enumerate(build_every_notice())]
    monkeypatch.setattr(composer, "MAX_ITEMS_PER_TOPIC", len(notices))
    text = send_news(demo_database, SmtpMailer(demo_database), notices)
    text = re.sub(r"Holder of \w+", "", text)  # the names of the sample accounts
    assert "Cờ thi đua" in text  # emulation flag
    assert re.findall(r".*(?:[a-z][_:][a-z]|[{}]|keys).*", text) == []


def test_an_email_names_an_award_that_the_province_has_just_created(demo_database):
    mailer = SmtpMailer(demo_database)
    notice = next(notice for notice in build_every_notice() if notice.code == "nomination_awarded")
    send_news(demo_database, mailer, [notice])

    request = SetAward(
        EXTRA_HOLIDAY.actor,
        name_vi=CITIZEN.name_vi,
        category=CITIZEN.category,
        subjects=CITIZEN.subjects,
        kinds=CITIZEN.kinds,
        advised_by=CITIZEN.advised_by,
        dossier=CITIZEN.dossier,
        source="40/QĐ",
        is_checked=True,
    )
    set_by(demo_database, request, key="award")
    (award,) = demo_database.rulebooks.get_province_rules("bac-kan").awards
    own_notice = replace(notice, key="own", facts={**notice.facts, "award": award.id})
    assert CITIZEN.name_vi in send_news(demo_database, mailer, [own_notice])


def test_an_email_with_tasks_and_news_links_to_both(demo_database):
    opt_in_and_notify(demo_database, UNIT, "lan@example.vn")
    await_dossier(demo_database, "a", datetime.now(UTC))
    SmtpMailer(demo_database, PUBLIC).deliver(THURSDAY)
    (email,) = demo_database.emails.list_sent_emails(UNIT)
    assert re.findall(rf"{PUBLIC}(\S+)", email.text) == ["/tasks", "/notices", "/account"]
