"""A province's users, played by the demo of release f2746246. It runs only with that release on PYTHONPATH.

Each line of standard input names a step. Its answer is one line of JSON: usually the nominations' stages by id.
"""

import json
import os
import sys
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import cached_property, partial
from pathlib import Path

from argon2 import PasswordHasher

from suyton.client import Refused
from suyton.demo import province, signing
from suyton.demo.dossiers import Fate, claims, draw_dossiers
from suyton.demo.phases import Phase
from suyton.demo.player import Player
from suyton.demo.proposals import open_round, propose
from suyton.demo.province_file import read_province
from suyton.demo.site import Site
from suyton.demo.staff import HABITS, LISTS, Staff
from suyton.demo.subjects import read_subjects
from suyton.domain.nomination.nomination import CLOSED, NominationStage
from suyton.persistence.database import Database
from suyton.persistence.migrating import let_serve

PROVINCE_FILE = province.DEMONSTRATIONS["son-ha"]
YEAR = 2026
DOSSIERS = 16
LATE_NOMINEES = ("Bà Lý Thị Hà", "Ông Vũ Văn Nam")
TIMEOUT_SECONDS = 400
HANDLERS = {act: handler for handlers in HABITS.values() for act, handler in handlers.items()}
POSTPONED = {
    **dict.fromkeys(("adopt_scores", "cast", "report_round", "pass_appraisal", "resubmit"), 1),
    **dict.fromkeys(("record_unit_decision", "sign", "issue", "record_recovery", "awaiting_decision"), 1),
    "awaiting_council": 2,
}
"""How many tasks of each act stay undone, and how many cases of each stage are put on no list."""
MERIT = "provincial_certificate_of_merit"
FIGHTER = "provincial_emulation_fighter"
TWINS = ("Bà Đỗ Thị Trước", "Ông Đỗ Văn Sau")
OPEN_STAGES = set(NominationStage) - set(CLOSED) - {"new", "awaiting_fresh_ballot"}


class PostponingStaff(Staff):
    """Staff who leave the first tasks of each kind undone, so that a case waits at every stage."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.limits = dict(POSTPONED)
        self.twins = []
        """The ids of two cases, from before and after the upgrade, that the staff put on no list by themselves."""
        self._seen = defaultdict(list)
        self._events = {Fate.RETURNED, Fate.CANCELLED}

    def is_postponed(self, kind, item):
        if item not in self._seen[kind]:
            self._seen[kind].append(item)
        return item in self._seen[kind][: self.limits.get(kind, 0)]

    def tasks(self):
        for login, task in list(super().tasks()):
            act = task["act"]
            # The council votes, and the merit is awarded, so that cases reach the later stages.
            is_urgent = task["role"] == "council_member" or (
                act in {"sign", "issue"} and self.case(task["subject"])["award_id"] == MERIT
            )
            if act in HANDLERS and (is_urgent or not self.is_postponed(act, (task["subject"], login))):
                yield login, task

    def cases(self, *stages):
        cases = (case for case in super().cases(*stages) if not (stages and case["id"] in self.twins))
        return (case for case in cases if not self.is_postponed(" ".join(stages), case["id"]))

    def befalls(self, case_id, *fates):
        occurs = self._events.intersection(fates)
        self._events -= occurs
        return bool(occurs)


def try_act(act):
    try:
        act()
    except Refused as refusal:
        # A task can be listed before it can be done, and a time a few seconds ahead can pass on a busy machine.
        if refusal.status != 409 and refusal.code != "deadline_in_past":
            raise
        sys.stderr.write(f"{refusal}\n")


class Users:
    def __init__(self, url):
        self._url = url

    @cached_property
    def _staff(self):
        file = read_province(PROVINCE_FILE)
        player = Player(Site(self._url, file.initial_password), "upgrade", lambda line: None)
        return PostponingStaff(player, file, YEAR)

    def install(self):
        hasher = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)
        with Database.connect(os.environ["SUYTON_OWNER_DATABASE_URL"], hasher=hasher) as database:
            database.migrate()
            let_serve(database.engine, os.environ["SUYTON_DATABASE_URL"])
            file = province.load(database, path=PROVINCE_FILE)
            keys, trust = (Path(os.environ[f"SUYTON_{name}_DIR"]) for name in ("SIGNING_KEYS", "TRUST"))
            signing.give_keys(file, database.accounts, database.certificates, keys=keys, trust=trust)
        return {}

    def reach_every_stage(self):
        staff = self._staff
        members = {bloc.id: open_round(staff, bloc.id) for bloc in staff.province.blocs}
        staff.round_of = {unit: f"{YEAR}.{bloc}" for bloc, units in members.items() for unit in units}
        others = (claim for claim in claims(staff.awards.values()) if not claim.units_alone)
        dossiers = draw_dossiers(1, DOSSIERS + len(LATE_NOMINEES), others, sorted(staff.round_of), read_subjects())
        dossiers = dossiers[:DOSSIERS]
        praise = next(dossier for dossier in dossiers if dossier.claim.award_id == "letter_of_praise")
        self._late_dossiers = [
            replace(praise, number=number, subject_name=name) for number, name in enumerate(LATE_NOMINEES, DOSSIERS)
        ]
        fighter = next(dossier for dossier in dossiers if dossier.claim.award_id == FIGHTER)
        early, self._late_twin = (
            replace(fighter, number=number, subject_name=name) for number, name in enumerate(TWINS, 100)
        )
        staff.twins.append(propose(staff, early))
        merit = next(dossier for dossier in dossiers if dossier.claim.award_id == MERIT)
        dossiers += [replace(merit, unit_id=unit) for units in members.values() for unit in list(units)[:2]]
        for dossier in dict.fromkeys(dossiers):
            propose(staff, dossier)
        self._work_until(lambda stages: stages >= OPEN_STAGES - {"in_council"} and "in_council" not in stages)
        staff.limits["awaiting_council"] = 1
        LISTS[Phase.COUNCIL](staff)
        return self._work_until(lambda stages: stages >= OPEN_STAGES, may_act=False)

    def move_every_case(self):
        """Propose one more nominee, and do every task that is open now."""
        self._staff.limits.clear()
        propose(self._staff, self._late_dossiers.pop())
        self._do_open_tasks()
        return self._read_stages()

    def share_sitting_and_decision(self):
        """Take one case of each version through one sitting and one decision; return both as they end."""
        staff = self._staff
        staff.twins.append(propose(staff, self._late_twin))
        listed = {"nomination_ids": staff.twins}
        self._bring_twins_to("awaiting_council")
        meets_at = (datetime.now(UTC) + timedelta(seconds=5)).isoformat()  # the staff wait until then
        staff.act(staff.office, "/sittings", listed | {"council_id": staff.province.council.id, "meets_at": meets_at})
        self._bring_twins_to("awaiting_decision")
        draft = {"award_id": FIGHTER, "title": "Tặng danh hiệu", "signer_id": staff.signer_of(staff.awards[FIGHTER])}
        staff.act(staff.office, "/decisions", listed | draft)
        self._bring_twins_to("awarded")
        return [case for case in staff.cases() if case["id"] in staff.twins]

    def _bring_twins_to(self, stage):
        self._work_until(lambda stages: stages == {stage}, only=self._staff.twins)

    def finish_every_case(self):
        return self._work_until(lambda stages: stages <= set(CLOSED))

    def _work_until(self, is_reached, *, may_act=True, only=()):
        give_up_at = time.monotonic() + TIMEOUT_SECONDS
        while not is_reached(set((stages := self._read_stages(only)).values())):
            assert time.monotonic() < give_up_at, stages
            if not (may_act and self._do_open_tasks()):
                time.sleep(0.5)
        return stages

    def _do_open_tasks(self):
        staff = self._staff
        done_before = self._staff.player.done
        acts = [partial(HANDLERS[task["act"]], staff, login, task) for login, task in staff.tasks()]
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(try_act, acts))
        for start_lists in LISTS.values():
            try_act(partial(start_lists, staff))
        return staff.player.done > done_before

    def _read_stages(self, only=()):
        return {case["id"]: case["stage"] for case in self._staff.cases() if not only or case["id"] in only}


if __name__ == "__main__":
    users = Users(sys.argv[1])
    for line in sys.stdin:
        sys.stdout.write(json.dumps(getattr(users, line.strip())()) + "\n")
        sys.stdout.flush()
