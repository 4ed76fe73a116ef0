"""Plays the season by the JSON API. Unlike the form, it must ask for publishing, and say when a ballot ends."""

from datetime import UTC, datetime

from tests.compatibility.answers.steps import CLERK, OFFICE, SECRETARY, SIGNER, YEAR, id_of
from tests.environments.province import PASSWORD

OFFERED_BALLOT_END = f"{YEAR}-12-23T10:00Z"


class ByApi:
    def __init__(self, program):
        self._program = program

    # --- the round ---

    def name_leaders(self, bloc_id, leader, deputy, offered_members):
        # Without the members, the API keeps last year's order; the form puts the next leader first.
        path = f"/blocs/{bloc_id}/years/{YEAR}/leaders"
        self._program.act(OFFICE, path, leader_unit_id=leader, deputy_unit_id=deputy, member_unit_ids=offered_members)

    def open_round(self, leader, bloc_id, scores_due_at):
        return self._program.act(leader, "/rounds", bloc_id=bloc_id, year=YEAR, scores_due_at=_to_utc(scores_due_at))

    def submit_self_score(self, unit, round_, score):
        self._program.act(unit, f"{round_}/self-scores", unit_id=unit, score=score)

    def adopt_self_scores(self, leader, round_):
        scores = self._program.get(leader, round_)["scores"]
        finals = [{"unit_id": score["unit_id"], "score": score["self_score"]} for score in scores]
        self._program.act(leader, f"{round_}/adoption", finals=finals)

    def open_ballot(self, leader, round_, reason):
        self._program.act(leader, f"{round_}/ballot", closes_at=OFFERED_BALLOT_END, reason=reason)

    def vote_for_all(self, voter, round_or_sitting):
        ballot_id = self._program.get(voter, round_or_sitting)["ballot_id"]
        self._program.act(voter, f"/ballots/{ballot_id}/papers", choices={}, rest="yes")

    def report_round(self, leader, round_):
        self._program.act(leader, f"{round_}/report")

    # --- nominations ---

    def propose(self, proposal, round_=None):
        unit = proposal.unit_id
        dossier = [self._program.upload(unit, kind, proposal.build_file(kind)) for kind in proposal.paper_kinds]
        fields = {"round_id": id_of(round_)} if round_ else {"year": YEAR}
        fields |= proposal.choices | proposal.typed
        return self._program.act(
            unit,
            "/nominations",
            award_id=proposal.award_id,
            summary=proposal.summary,
            dossier=dossier,
            facts=proposal.facts,
            **fields,
        )

    def return_dossier(self, login, case, reason):
        self._program.act(login, f"{case}/return", reason=reason)

    def pass_appraisal(self, case, missing_rating):
        proven = [
            {"key": fact["key"], "value": missing_rating} if fact["needs_value"] else {"key": fact["key"]}
            for fact in self._list_confirmable_facts(case)
        ]
        self._program.act(OFFICE, f"{case}/appraisal", proven=proven)

    def take_back(self, case):
        self._program.act(OFFICE, f"{case}/taking-back")

    def pass_in_bulk(self, cases):
        for case in cases:
            proven = [{"key": fact["key"]} for fact in self._list_confirmable_facts(case) if fact["is_routine"]]
            self._program.act(OFFICE, f"{case}/appraisal", proven=proven)

    def _list_confirmable_facts(self, case):
        return self._program.get(OFFICE, f"{case}/eligibility")["confirmable"]

    # --- the sitting ---

    def convene(self, cases, meets_at):
        nomination_ids = [id_of(case) for case in cases]
        return self._program.act(
            SECRETARY,
            "/sittings",
            council_id="hoi-dong-tdkt",
            meets_at=_to_utc(meets_at),
            nomination_ids=nomination_ids,
        )

    def record_presence(self, sitting, members):
        self._program.act(SECRETARY, f"{sitting}/presence", present=members, closes_at=OFFERED_BALLOT_END)

    # --- decisions ---

    def draft(self, cases, offered_title, offered_letter):
        return self._program.act(
            OFFICE,
            "/decisions",
            award_id=self._program.get(OFFICE, cases[0])["award_id"],
            title=offered_title,
            proposal=offered_letter,
            signer_id=SIGNER,
            nomination_ids=[id_of(case) for case in cases],
        )

    def sign(self, decision):
        revision = self._program.get(SIGNER, f"{decision}/briefing")["revision"]
        self._program.act(SIGNER, f"{decision}/signature?expected_revision={revision}", secret=PASSWORD)

    def issue_and_publish(self, decision):
        revision = self._program.get(CLERK, decision)["revision"]
        self._program.act(CLERK, f"{decision}/issue?expected_revision={revision}", secret=PASSWORD, publish=True)

    def sign_batch(self, decisions):
        revisions = {id_of(path): self._program.get(SIGNER, f"{path}/briefing")["revision"] for path in decisions}
        self._run_batch(SIGNER, revisions, act="sign")

    def issue_and_publish_batch(self, decisions):
        revisions = {id_of(path): self._program.get(CLERK, path)["revision"] for path in decisions}
        self._run_batch(CLERK, revisions, act="issue", publish=True)

    def _run_batch(self, login, revisions, **fields):
        fields |= {"decision_ids": list(revisions), "expected_revisions": revisions, "secret": PASSWORD}
        response = self._program.attempt(login, "/signing-batches", **fields)
        assert response.is_success, response.text
        self._program.wait_for_batch(login, response.json()["id"])


def _to_utc(hanoi_time):
    return datetime.fromisoformat(f"{hanoi_time}+07:00").astimezone(UTC).isoformat()
