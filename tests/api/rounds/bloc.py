"""The steps of a bloc's round, through the API of a running service."""

from datetime import datetime

from suyton.domain.calendar import HANOI
from tests.api.callers import do_with_retries, format_days_ahead
from tests.api.nominations.stages import BLOC, DEPUTY, LEADER
from tests.fixtures.province import get_this_year
from tests.provinces.province import get_id
from tests.support.waiting import wait_until

LEADERS = {"leader_unit_id": LEADER, "deputy_unit_id": DEPUTY}


def format_today():
    return datetime.now(HANOI).date().isoformat()


async def list_notice_codes(person, path):
    """List the codes of a person's notices about a case, newest first."""
    return [one["code"] for one in await person.read_list("/notices") if one["subject"].endswith(f":{get_id(path)}")]


class Bloc:
    def __init__(self, province, path):
        self.province, self.office, self.path = province, province.office, path

    @classmethod
    async def open_round(cls, province, days=1):
        year = get_this_year()
        await province.office.post_act_ok(f"/blocs/{BLOC}/years/{year}/leaders", LEADERS)
        opening = {"bloc_id": BLOC, "year": year, "scores_due_at": format_days_ahead(days)}
        return cls(province, "/rounds/" + await (await province.sign_in(LEADER)).open_case("/rounds", opening))

    async def read(self):
        return await self.office.read(self.path)

    async def post_act_ok(self, act, body, *, by=LEADER, status=200):
        return (await do_with_retries(await self.province.sign_in(by), f"{self.path}/{act}", body, status)).json()

    async def score(self, scores):
        for unit_id, score in scores.items():
            await self.post_act_ok("self-scores", {"unit_id": unit_id, "score": score}, by=unit_id)

    async def adopt(self, scores, *, status=200, **more):
        finals = [{"unit_id": unit_id, "score": score} for unit_id, score in scores.items()]
        return await self.post_act_ok("adoption", {"finals": finals} | more, status=status)

    async def propose(self, unit_id, award_id):
        return await self.province.propose(unit_id, award_id=award_id, round_id=get_id(self.path))

    async def open_ballot(self, by=LEADER):
        await self.post_act_ok("ballot", {"closes_at": format_days_ahead(1)}, by=by)

    async def cast(self, login, status=200):
        path = f"/ballots/{(await self.read())['ballot_id']}/papers"
        return await do_with_retries(await self.province.sign_in(login), path, {"choices": {}, "rest": "yes"}, status)

    async def vote_yes(self, logins):
        """Have everybody vote yes, and return the round once it is counted."""
        for login in logins:
            await self.cast(login)
        return await wait_until(self.read, lambda found: found["stage"] != "balloting")

    async def end_unit(self, unit_id, successor_id=""):
        ending = {"decision_number": "9/QĐ-UBND", "ended_on": format_today()}
        act, more = ("merger", {"successor_id": successor_id}) if successor_id else ("dissolution", {})
        await self.office.post_act_ok(f"/units/{unit_id}/{act}", ending | more)

    async def list_exceptions(self, kind):
        auditor = await self.province.sign_in("kiem-toan")
        return [one["details"] for one in await auditor.read_list("/exceptions", kind=kind)]
