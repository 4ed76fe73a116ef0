"""Take a nomination from proposal to issued decision, beside `make run`: python docs/whole_route.py [URL]."""

import sys
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path

from suyton.client import Suyton

URL, PASSWORD = sys.argv[1] if sys.argv[1:] else "http://127.0.0.1:8080", "suyton-demo"
YEAR = Suyton.by_password(URL, "so-noi-vu", PASSWORD).organisation.awards()["year"]  # the year under review
AWARD, BLOC = "provincial_certificate_of_merit", "noi-chinh"
UNITS = NOMINEE, LEADER, DEPUTY = "so-tu-phap", "van-phong", "thanh-tra"  # each is also its officer's login
DUE = f"{YEAR + 1}-04-30T17:00+07:00"


@cache
def user(login):
    return Suyton.by_password(URL, login, PASSWORD, language="en", job=f"whole-route-{YEAR}")


def step(title, receipt):
    print(f"{title:<38}{receipt['chain']} is {receipt['stage']}")
    return receipt


def vote(title, ballot_id, logins):
    for login in logins:
        user(login).ballots.cast(ballot_id, choices={}, rest="yes")
    print(f"{title:<38}{len(logins)} votes in ballot {ballot_id}")


unit, leader, office, secretary, signer = map(user, (NOMINEE, LEADER, "so-noi-vu", "thu-ky", "pho-chu-tich"))
step("The bloc's leaders are named", office.units.rotate(BLOC, YEAR, leader_unit_id=LEADER, deputy_unit_id=DEPUTY))
round_ = step("The leader opens the round", leader.rounds.open_round(bloc_id=BLOC, year=YEAR, scores_due_at=DUE))
papers = sorted(Path(__file__).with_name("dossier").iterdir())
case = step("The unit proposes", unit.nominations.propose(award_id=AWARD, round_id=round_, dossier=papers))
scores = [{"unit_id": one, "score": 95} for one in UNITS]
for score in scores:
    step(f"{score['unit_id']} scores itself", user(score["unit_id"]).rounds.submit_self_score(round_, **score))
step("The bloc adopts its scores", leader.rounds.adopt_scores(round_, finals=scores))
step("The leader opens the ballot", leader.rounds.open_ballot(round_, closes_at=DUE))
vote("The bloc votes", leader.rounds.get(round_)["ballot_id"], UNITS)
step("The leader reports", leader.rounds.report_round(round_))
passed = step("The standing body appraises", office.nominations.pass_appraisal(case, remark="Đã đối chiếu bản giấy."))
meeting = {"council_id": "hoi-dong-tdkt", "meets_at": datetime.fromisoformat(passed["at"]) + timedelta(minutes=10)}
sitting = step("The secretary convenes the council", secretary.sittings.convene(nomination_ids=[case], **meeting))
members = [seat["account_id"] for seat in secretary.sittings.get(sitting)["seats"] if seat["votes"]]
step("The sitting opens", secretary.sittings.record_presence(sitting, present=members, closes_at=DUE))
vote("The council votes", secretary.sittings.get(sitting)["ballot_id"], members)
draft = {"award_id": AWARD, "title": f"Tặng Bằng khen năm {YEAR}", "signer_id": "pho-chu-tich"}
decision = step("The standing body drafts", office.decisions.draft(nomination_ids=[case], **draft))
step("The vice-chairman signs", signer.decisions.sign(decision, secret=PASSWORD))
step("The records clerk seals and issues", user("van-thu").decisions.issue(decision, secret=PASSWORD))
summary = user("kiem-toan").nominations.summary(case)
print(f"\n{summary['nominee']}, {summary['award_name']}: {summary['status']}")
print("The bloc:", summary["bloc_vote"]["text"])
print("The council:", summary["council_vote"]["text"])
print(summary["decision"]["text"])
for one in summary["history"]:
    print(f"  {one['at'][:19]}  {one['step_name']:<48}{one['details']}")
print("\nIts workflow:", user("kiem-toan").nominations.workflow(case)["temporal_url"])
