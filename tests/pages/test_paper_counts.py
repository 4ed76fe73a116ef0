"""A vote on paper is entered and confirmed on its page, and is then marked wherever its count is shown."""

from dataclasses import replace

from api.services.papers.of_meetings import list_sitting_paper_kinds
from suyton.domain.authority import SYSTEM_ACTOR
from suyton.domain.ballot.paper_count import PaperVotes, tally_paper_count
from suyton.domain.round.bloc_round import record_ballot_tally
from suyton.domain.round.paper_vote import tally_bloc_paper_count
from suyton.domain.round.requests import ConfirmPaperCount, EnterPaperCount
from suyton.domain.sitting.paper_vote import build_paper_ballot
from suyton.domain.sitting.sitting import record_sitting_tally
from tests.factories.blanks import MERIT
from tests.factories.registrar import FILE
from tests.pages.page_reading import open_page, send
from tests.pages.signing_in import open_as
from tests.support.plain_papers import pdf

IN_APPRAISAL = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
MARK = "không kiểm phiếu lại được"
SCAN = {"paper:ballot_minutes": ("bien-ban.pdf", pdf(), "application/pdf")}


async def test_the_secretary_enters_the_count_and_the_standing_body_confirms_it(clerk, populated, recorded):
    case = populated.appraise(populated.database.records.get_nomination(IN_APPRAISAL))
    (sitting, _), url = populated.convene("s-paper", [case]), "/sittings/s-paper"
    form = (await open_as(clerk, "thu-ky", f"{url}/paper-count")).form("enter_paper_count")
    typed = {f"yes:{item.nomination_id}": str(sitting.members) for item in sitting.agenda}
    typed |= {"held_at": "2023-12-15T09:00", "ballot_papers": str(sitting.members)}
    typed |= {"present": [seat.account_id for seat in sitting.voting]}
    assert (await send(clerk, form, typed, SCAN)).status_code == 303
    sitting = populated.done(sitting, replace(recorded.last[1], asked=""))
    assert "confirm_paper_count" not in (await open_page(clerk, f"{url}/paper-count")).acts
    await open_as(clerk, "so-noi-vu", url)
    assert f"{url}/paper-count" in (await clerk.get("/tasks")).text

    form = (await open_page(clerk, f"{url}/paper-count")).form("confirm_paper_count")
    assert (await send(clerk, form, {})).status_code == 303
    sitting = populated.done(sitting, recorded.last[1])
    (count,) = sitting.paper_counts
    tally = tally_paper_count(build_paper_ballot(sitting, count, populated.rulebook), count)
    sitting = populated.record_and_reload(record_sitting_tally(sitting, tally, populated.act(SYSTEM_ACTOR)))
    votes = f"/nominations/{sitting.agenda[0].nomination_id}/votes"
    for page in (url, f"{url}/minutes", f"{url}/wall", f"{url}/history", votes):
        assert MARK in (await open_page(clerk, page)).text, page
    assert list_sitting_paper_kinds(sitting) == ("submission_to_chairman",)
    assert (await clerk.get(f"{url}/papers/submission_to_chairman")).status_code == 200


async def test_a_blocs_count_is_shown_to_the_second_person_and_then_marked(clerk, populated):
    leader, url = populated.actor("pho-khoi"), "/rounds/2024.vhxh"
    round_ = populated.scored(populated.database.records.get_round("2024.vhxh"), "pho-khoi")
    case, units = populated.proposed(round_, "so-van-hoa", MERIT), len(round_.scores)
    assert "enter_paper_count" in (await open_as(clerk, "pho-khoi", f"{url}/paper-count")).acts
    votes = (PaperVotes(case.id, units),)
    round_ = populated.done(round_, EnterPaperCount(leader, round_.stage_since, units, votes, FILE, (case,)))
    assert "open_ballot" not in (await open_page(clerk, url)).acts
    assert "confirm_paper_count" in (await open_as(clerk, "so-noi-vu", f"{url}/paper-count")).acts
    confirmation = ConfirmPaperCount(populated.actor("so-noi-vu"), round_.paper_counts[0].ballot_id, (case,))
    round_ = populated.done(round_, confirmation)
    tally = tally_bloc_paper_count(round_, round_.paper_counts[0], (case,), populated.rulebook)
    populated.record_and_reload(record_ballot_tally(round_, tally, populated.act(SYSTEM_ACTOR)))
    for page in (url, f"{url}/ballots", f"{url}/papers", f"/nominations/{case.id}/votes"):
        assert MARK in (await open_page(clerk, page)).text, page


async def test_while_a_ballot_is_open_here_the_page_says_what_to_do(clerk):
    page = await open_as(clerk, "so-tai-chinh", "/rounds/2024.kinh-te/paper-count")
    assert "enter_paper_count" not in page.acts
    assert "Đang có cuộc bỏ phiếu trên hệ thống" in page.text
