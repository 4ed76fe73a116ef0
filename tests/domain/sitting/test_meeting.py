"""Where a vote is held and who counts it: what is stored, and what the audit log records."""

import pytest

from suyton.domain.ballot.ballot import Meeting, build_meeting_audit_facts, build_meeting_place_and_tellers
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.requests import OpenBallot
from suyton.domain.sitting.requests import RecordPresence
from tests.domain.cases import DAY, LEADER, NOW, apply_request, build_nominations_in_bloc, build_round
from tests.domain.sitting.council_rules import COUNCIL_RULES
from tests.domain.sitting_cases import CONVENED, SECRETARY, list_member_ids

MET = Meeting("Hội trường A", ("Nguyễn Văn Đếm", "Trần Thị Ghi"))


@pytest.mark.parametrize(
    ("place", "tellers", "kept"),
    [
        (" Hội  trường A ", (" Nguyễn Văn  Đếm", "", "Trần Thị Ghi", "Nguyễn Văn Đếm"), MET),
        ("Hội trường A", (), Meeting("Hội trường A")),  # Hall A
        ("", ("Nguyễn Văn Đếm",), Meeting(place="", tellers=("Nguyễn Văn Đếm",))),
        ("  ", ("", " "), None),
    ],
)
def test_texts_are_trimmed_and_every_name_stands_once(place, tellers, kept):
    assert build_meeting_place_and_tellers(place, tellers) == kept


def test_the_audit_log_records_what_was_entered_and_nothing_else():
    # In English: Hall A
    assert build_meeting_audit_facts(MET) == {"place": "Hội trường A", "tellers": "Nguyễn Văn Đếm, Trần Thị Ghi"}
    assert build_meeting_audit_facts(Meeting("Hội trường A")) == {"place": "Hội trường A"}
    assert build_meeting_audit_facts(meeting=None) == {}


def test_a_conference_stores_what_its_leader_enters_when_the_ballot_opens():
    adopted = build_round(RoundStage.ADOPTED)
    request = OpenBallot(
        actor=LEADER,
        closes_at=NOW + DAY,
        place="Hội  trường A",
        tellers=MET.tellers,
        nominations=build_nominations_in_bloc(),
    )
    step = apply_request(adopted, request)
    assert step.state.meeting == MET
    assert step.entry.facts["tellers"] == "Nguyễn Văn Đếm, Trần Thị Ghi"
    silent = apply_request(adopted, OpenBallot(LEADER, NOW + DAY, nominations=build_nominations_in_bloc()))
    assert silent.state.meeting is None
    assert not {"place", "tellers"} & set(silent.entry.facts)


@pytest.mark.parametrize(("there", "kept"), [(12, MET), (11, None)])
def test_a_sitting_stores_the_meeting_details_with_the_presence_unless_it_is_put_off(there, kept):
    present = list_member_ids(there)
    until = NOW + 2 * DAY
    presence = RecordPresence(SECRETARY, present, until, NOW + 7 * DAY, place=MET.place, tellers=MET.tellers)
    step = apply_request(CONVENED, presence, COUNCIL_RULES)
    assert step.state.meeting == kept
    assert ("place" in step.entry.facts) is (kept is not None)
