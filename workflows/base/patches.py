"""The ids of all Temporal patches. `docs/deploying-changes.md` says what runs did before each.

Code that only old histories reach stands at the end of each file, under "old histories".
"""

from temporalio import workflow

# Checked when a run starts. A signal may reach a worker together with a query, as if replayed, and
# a patch that is first checked then returns False.
WRITES_LESS = "write-less-for-each-act"
ANSWERS_FIRST = "answer-before-signalling-a-long-list"
NAMES_SIGNALS = "name-signals-for-what-happened"

# Implied by `WRITES_LESS`; checked with `has_earlier_patch`.
RELOADS_BEFORE_REFUSING = "look-in-the-register-before-denying"
ANNOUNCES_EACH_OUTCOME = "announce-each-outcome"
LOADS_IN_BATCHES = "read-long-lists-in-parts"
MARKS_WITHDRAWN = "mark-what-is-withdrawn-during-a-vote"
REPEATS_VOTE_WITHOUT_QUORUM = "vote-again-where-too-few-voted"
RELEASES_WITHDRAWN = "release-items-marked-as-withdrawn"
FILLS_NUMBER_IN_BACKGROUND = "fill-in-a-number-until-it-is-done"
NOTIFIES_OF_CHANGED_SCORES = "tell-units-of-scores-that-others-changed"
UNDO_NOTIFIES_ONE_MEMBER = "tell-only-its-member-of-an-undone-opinion"

# Checked in the update handler that they concern.
UNPROVEN_CLAIM_NEEDS_REMARK = "ask-why-an-unproven-claim-passes"
MERGES_NEW_PROPOSAL = "take-a-withdrawn-case-up-as-proposed-now"
UPHELD_COMPLAINT_REOPENS = "lead-an-upheld-complaint-back"
BLOC_VOTES_AFRESH = "lead-a-complaint-about-a-blocs-vote-back-to-the-bloc"
SPARES_LATER_RESULT = "spare-a-result-that-came-after-the-complaint"
REPEATS_VOID_SECOND_BALLOT = "hold-a-void-second-ballot-again"
ASKS_OPINIONS_BY_ITEM = "ask-each-member-about-the-items-they-missed"
GUARDS_OPINIONS = "guard-opinions-until-they-are-written"

# Checked only where the old code would act differently, so that most old runs get the new behaviour.
LOADS_RULES_OF_EACH_CASE = "load-the-rules-of-each-case"
DERIVES_SIGNALS = "derive-lost-signals-from-the-state"
RESENDS_AFTER_NEW_ACT = "resend-again-after-a-new-act"
FIRST_PLACES_LEAD = "let-the-first-places-lead"


def has_earlier_patch(patch: str) -> bool:
    """Check a patch that is older than `WRITES_LESS`, without adding its marker to new runs."""
    return workflow.patched(WRITES_LESS) or workflow.patched(patch)
