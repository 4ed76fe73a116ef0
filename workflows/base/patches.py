"""The Temporal patches of the case workflows.

A history holds the marker of each patch that its run has checked. The retired ones have no old branch any more, but a
run that recorded one replays only if it is deprecated at the same point. The calls can go once no run that 1.2.0
started is left. A run of 1.0.0 took the old branches, and the upgrade restarts it.
"""

from typing import Any

from temporalio import workflow

from suyton.domain.nomination.requests import AnswerComplaint, PassAppraisal
from suyton.domain.request import Request
from suyton.domain.round import requests as on_round
from suyton.domain.sitting import requests as on_sitting
from suyton.domain.sitting.agenda_items import is_item_by_item

STORES_MESSAGES = "store-messages-with-their-acts"
"""Before it, a list made up the withdrawal of a nomination that it could not signal.

It is checked when a run starts. A first check in a signal handler could wrongly return False, because a worker treats
a signal that arrives together with a query as replayed.
"""
FIRST_PLACES_LEAD = "let-the-first-places-lead"
"""Before it, in 1.1.0, only the top scorer stood for a flag. Without its branch, such a round would get another slate."""
CATCHES_UP = "catch-up-before-trusting-the-run"
"""Before it, a run trusted its state at a timer, after a signal without a message, and for an act that it wrote again.

It also did not publish an outcome that it had reloaded. The patch is checked only at those moments, so it reaches
running cases, and costs an ordinary act nothing. After a wrong False the run keeps the old behaviour, and the API's
reconciler makes it catch up.
"""
WAITS_FOR_COMPLAINT = "keep-the-deadline-of-a-complaint"
"""Before it, a closed nomination's run ended although a complaint was open. The reconciler starts such a run again."""
HOLD_STARTS_CLOCK = "start-the-clock-when-a-hold-leaves-a-draft"
"""Before it, a nomination that a hold took out of a draft got no time limit."""


def deprecate_at_start() -> None:
    workflow.deprecate_patch("write-less-for-each-act")


def deprecate_at_start_of_list() -> None:
    workflow.deprecate_patch("answer-before-signalling-a-long-list")
    workflow.deprecate_patch("name-signals-for-what-happened")


def deprecate_before_loading_evidence(request: Request[Any]) -> None:
    if isinstance(request, PassAppraisal) and not request.remark:
        workflow.deprecate_patch("ask-why-an-unproven-claim-passes")


def deprecate_before_update(request: Request[Any], state: Any) -> None:
    match request:
        case AnswerComplaint(upheld=True):
            workflow.deprecate_patch("lead-an-upheld-complaint-back")
            workflow.deprecate_patch("lead-a-complaint-about-a-blocs-vote-back-to-the-bloc")
            workflow.deprecate_patch("spare-a-result-that-came-after-the-complaint")
        case on_round.HoldSecondBallot() | on_sitting.HoldSecondBallot():
            workflow.deprecate_patch("hold-a-void-second-ballot-again")
        case on_sitting.CorrectPresence() if is_item_by_item(state):
            workflow.deprecate_patch("ask-each-member-about-the-items-they-missed")


def deprecate_before_proposing_again() -> None:
    workflow.deprecate_patch("take-a-withdrawn-case-up-as-proposed-now")


def deprecate_before_refusing_opinion() -> None:
    workflow.deprecate_patch("guard-opinions-until-they-are-written")


def deprecate_before_loading_rules() -> None:
    workflow.deprecate_patch("load-the-rules-of-each-case")
