"""A reminder or overdue notice has the key under which 2.0.0 stored it, so that an upgrade does not send it again."""

from tests.wording.notice_samples import build_every_notice

NOMINATION = "nomination:2023.vhxh.ban-dan-toc.provincial_emulation_flag"
ROUND = "round:2023.vhxh:2023-12-27T07:00:00+00:00"
SITTING = "sitting:s-1:2023-12-29T07:00:00+00:00"
RELEASED_KEYS = {
    f"{NOMINATION}:due-1703660400:nomination_reminder::agency_officer",
    f"{NOMINATION}:due-1703660400:nomination_overdue::chairman",
    f"{NOMINATION}:complaint-1703660400:complaint_overdue::chairman",
    f"{ROUND}:registration_awaited:reminder:unit_officer",
    f"{ROUND}:review_awaited::bloc_leader",
    f"{ROUND}:scores_reminder::unit_officer",
    f"{ROUND}:scores_overdue::unit_officer",
    f"{ROUND}:scores_overdue::bloc_leader",
    f"{ROUND}:ballot_reminder::unit_officer",
    f"{SITTING}:opinion_asked:reminder:council_member",
    f"{SITTING}:ballot_reminder::council_member",
    "decision:d-1::review_reminder::draft_reviewer",
    "decision:d-1::review_overdue::draft_reviewer",
    "decision:d-1::decision_reminder::vice_chairman",
    "decision:d-1::decision_overdue::vice_chairman",
}
"""What the release made of the same sample cases, without the addressee's id at the end."""


def test_the_notices_of_deadlines_keep_their_keys():
    todays_keys = {notice.key.rpartition(":")[0] for notice in build_every_notice()}
    assert RELEASED_KEYS - todays_keys == set()
