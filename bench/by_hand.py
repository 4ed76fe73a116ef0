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
        registrar = Registrar.begin(database)
        start = time.process_time()
        case_count = _played(registrar)
        return (time.process_time() - start) / case_count


def _played(registrar: Registrar) -> int:
    """Play a bloc's year in which every unit wins the same award; return the number of awards."""
    unit_ids = registrar.database.case_queries.get_bloc_year("vhxh", 2023).member_unit_ids
    round_, cases = registrar.put_to_vote("vhxh", 2023, LEADER, [(unit_id, MERIT) for unit_id in unit_ids])
    cases = [registrar.appraise(case) for case in registrar.report(round_, LEADER, cases)]

    sitting, cases = registrar.convene("s", cases)
    sitting = registrar.record_attendance(sitting)
    registrar.open_sitting_ballot(sitting)
    registrar.cast_yes_votes(sitting.ballot_id, sitting.agenda, [voter.id for voter in sitting.roll])
    registrar.conclude(sitting, registrar.close_and_tally(sitting.ballot_id))
    cases = [registrar.record_system_acts(case, Do.RECOMMEND) for case in cases]

    draft = registrar.draft_decision("d", tuple(cases))
    cases = [registrar.record_system_acts(case, Do.PLACE_ON_DECISION, decision_id=draft.id) for case in cases]
    number = registrar.sign_and_issue(draft).number
    return len([registrar.record_system_acts(case, Do.AWARD, decision_number=number) for case in cases])
