"""A resent opening is recognized by its hash in the audit log, whichever version wrote it."""

from datetime import UTC, datetime

import pytest

from suyton.domain import case_creation
from suyton.domain.decision.state import CorrectedDetails
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.roles_and_permissions import Actor
from suyton.domain.sitting.state import Guest

AT = datetime(2030, 1, 5, 10, tzinfo=UTC)
FORGED = CancellationGround.FORGED_EVIDENCE
IN_THE_BOOK = {
    "fc035105d6a1": case_creation.YearWithScores("b", 2030, AT),
    "45a2badafe40": case_creation.YearWithPlan("b", 2030, "plan"),
    "94f0725bae68": case_creation.Convening("c", AT, ("n",), guests=(Guest("G"),)),
    "a2755a0dd01a": case_creation.Granting(
        title="T",
        signer_id="s",
        award_id="flag",
        nomination_ids=("n",),
        proposal="p",
        effective_on=None,
        copies_to=("x",),
        sent_back="d-0",
    ),
    "a29ef68b644e": case_creation.Correction(
        title="T",
        signer_id="s",
        decision_id="d",
        reason="why",
        names={"n": "N"},
        corrections={"m": CorrectedDetails("P")},
    ),
    "e0420b8d6802": case_creation.Cancellation(
        title="T", signer_id="s", decision_id="d", reason="why", nomination_ids=("n",), ground=FORGED
    ),
}


@pytest.mark.parametrize("known_by", IN_THE_BOOK)
def test_the_hash_of_an_opening_never_changes(known_by):
    assert IN_THE_BOOK[known_by].to_first_request(Actor("a", "A")).asked.startswith(known_by)
