"""The steps of a bloc's round, through the API of a running service."""

from datetime import datetime

from suyton.domain.working_days import HANOI
from tests.api.callers import do_with_retries, format_days_ahead
from tests.api.nominations.stages import BLOC, DEPUTY, LEADER
from tests.environments.province import get_this_year
from tests.provinces.province import get_id
from tests.support.waiting import wait_until

LEADERS = {"leader_unit_id": LEADER, "deputy_unit_id": DEPUTY}


def format_today():
    return datetime.now(HANOI).date().isoformat()


async def list_notice_codes(person, path):
    """List the codes of a person's notices about a case, newest first."""
    return [
        notice["code"]
        for notice in await person.read_list("/notices")
        if notice["subject"].endswith(f":{get_id(path)}")
    ]


class Bloc:
    """Drives this year's round of the bloc `noi-chinh` in a test's own service.

    Its three units are `LEADER`, `DEPUTY` and `UNIT`, and each unit's officer has the unit's id as login. ``path`` is
    the round's API path, and ``office`` is the standing body's client.
    """

    def __init__(self, province, path):
        self.province = province
        self.office = province.office
        self.path = path

    @classmethod
    async def open_round(cls, province, days=1, year=None):
        """Name the bloc's leaders, and open a round whose scores are due in ``days``."""
        year = year or get_this_year()
        await province.office.post_act_ok(f"/blocs/{BLOC}/years/{year}/leaders", LEADERS)
        opening = {"bloc_id": BLOC, "year": year, "scores_due_at": format_days_ahead(days)}
        return cls(province, "/rounds/" + await (await province.sign_in(LEADER)).open_case("/rounds", opening))

    async def read(self):
        """Return the round as the API shows it."""
        return await self.office.read(self.path)

    async def post_act_ok(self, act, body, *, by=LEADER, status=200):
        """Send an act on the round, by default as its leader, assert the status, and return the body."""
        return (await do_with_retries(await self.province.sign_in(by), f"{self.path}/{act}", body, status)).json()

    async def score(self, scores):
        """Have each unit submit its self-score; ``scores`` maps units to points."""
        for unit_id, score in scores.items():
            await self.post_act_ok("self-scores", {"unit_id": unit_id, "score": score}, by=unit_id)

    async def adopt(self, scores, *, status=200, **more):
        """Have the leader adopt these final scores."""
        finals = [{"unit_id": unit_id, "score": score} for unit_id, score in scores.items()]
        return await self.post_act_ok("adoption", {"finals": finals} | more, status=status)

    async def propose(self, unit_id, award_id):
        """Have a unit nominate itself in this round, and return the nomination's path."""
        return await self.province.propose(unit_id, award_id=award_id, round_id=get_id(self.path))

    async def open_ballot(self, by=LEADER):
        await self.post_act_ok("ballot", {"closes_at": format_days_ahead(1)}, by=by)

    async def cast(self, login, status=200):
        """Have one person vote yes on every nomination, and return the response."""
        path = f"/ballots/{(await self.read())['ballot_id']}/papers"
        return await do_with_retries(await self.province.sign_in(login), path, {"choices": {}, "rest": "yes"}, status)

    async def vote_yes(self, logins):
        """Have everybody vote yes, and return the round once it is counted."""
        for login in logins:
            await self.cast(login)
        return await wait_until(self.read, lambda found: found["stage"] != "balloting")

    async def end_unit(self, unit_id, successor_id=""):
        """Merge a unit into its successor today, or dissolve it if it has none."""
        ending = {"decision_number": "9/QĐ-UBND", "ended_on": format_today()}
        act, more = ("merger", {"successor_id": successor_id}) if successor_id else ("dissolution", {})
        await self.office.post_act_ok(f"/units/{unit_id}/{act}", ending | more)

    async def list_exceptions(self, kind):
        """List the details of the exceptions of this kind, as the auditor reads them."""
        auditor = await self.province.sign_in("kiem-toan")
        return [exception["details"] for exception in await auditor.read_list("/exceptions", kind=kind)]
