"""The same procedure as a hand-written state machine, to show what durability costs.

One process does the acts in sequence, with the same rules, rows and audit entries. There is no
Temporal to resume after a crash, no HTTP, and no PDF is rendered or signed.
"""

import time

from bench.measuring import temporary_home
from suyton.domain.nomination.procedure import NominationAct as Do
from tests.factories.blanks import MERIT
from tests.factories.databases import open_test_database
from tests.factories.registrar import Registrar

LEADER = "truong-khoi"


def run_by_hand() -> float:
    """Return the CPU seconds per nomination, from proposal to award."""
    with temporary_home() as home, open_test_database(home) as database:
        there = Registrar.begin(database)
        start = time.process_time()
        cases = _played(there)
        return (time.process_time() - start) / cases


def _played(there: Registrar) -> int:
    """Play a bloc's year in which every unit wins the same award; return the number of awards."""
    units = there.database.case_queries.get_bloc_year("vhxh", 2023).member_unit_ids
    round_, cases = there.put_to_vote("vhxh", 2023, LEADER, [(unit, MERIT) for unit in units])
    cases = [there.appraise(one) for one in there.report(round_, LEADER, cases)]

    meeting, cases = there.convene("s", cases)
    meeting = there.record_attendance(meeting)
    there.open_sitting_ballot(meeting)
    there.cast_yes_votes(meeting.ballot_id, meeting.agenda, [voter.id for voter in meeting.roll])
    there.conclude(meeting, there.close_and_tally(meeting.ballot_id))
    cases = [there.record_system_acts(one, Do.RECOMMEND) for one in cases]

    draft = there.draft_decision("d", tuple(cases))
    cases = [there.record_system_acts(one, Do.PLACE_ON_DECISION, decision_id=draft.id) for one in cases]
    number = there.sign_and_issue(draft).number
    return len([there.record_system_acts(one, Do.AWARD, decision_number=number) for one in cases])
