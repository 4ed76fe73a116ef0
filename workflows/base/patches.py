"""The ids of all Temporal patches, each with what runs did before it.

Code that only old histories reach stands at the end of each file, under "old histories".
"""

from temporalio import workflow

# Checked when a run starts. A signal may reach a worker together with a query, as if replayed, and
# a patch that is first checked then returns False.
WRITES_LESS = "write-less-for-each-act"
"""Before it, each notice had its own transaction; past reminders were sent."""
ANSWERS_FIRST = "answer-before-signalling-a-long-list"
"""Before it, an act waited for all its signals."""
NAMES_SIGNALS = "name-signals-for-what-happened"
"""Before it, lists sent `hear`, `hear_struck` and `hear_signed`."""

# Implied by `WRITES_LESS`; checked with `has_earlier_patch`.
RELOADS_BEFORE_REFUSING = "look-in-the-register-before-denying"
"""Before it, a case restored in Temporal left its lists."""
ANNOUNCES_EACH_OUTCOME = "announce-each-outcome"
"""Before it, a repeated outcome notified nobody."""
LOADS_IN_BATCHES = "read-long-lists-in-parts"
"""Before it, lists failed from about 790 names."""
MARKS_WITHDRAWN = "mark-what-is-withdrawn-during-a-vote"
"""Before it, an item that was withdrawn during a vote was not marked."""
REPEATS_VOTE_WITHOUT_QUORUM = "vote-again-where-too-few-voted"
"""Before it, a missed quorum ended the nominations."""
RELEASES_WITHDRAWN = "release-items-marked-as-withdrawn"
"""Before it, items that the office had marked as withdrawn stayed before the council."""
FILLS_NUMBER_IN_BACKGROUND = "fill-in-a-number-until-it-is-done"
"""Before it, a full document store failed the workflow."""
NOTIFIES_OF_CHANGED_SCORES = "tell-units-of-scores-that-others-changed"
"""Before it, a unit was not notified when somebody else changed its score."""
UNDO_NOTIFIES_ONE_MEMBER = "tell-only-its-member-of-an-undone-opinion"
"""Before it, all members were notified of an undone opinion."""

# Checked in the update handler that they concern.
UNPROVEN_CLAIM_NEEDS_REMARK = "ask-why-an-unproven-claim-passes"
"""Before it, an unproven claim passed the appraisal without a remark."""
MERGES_NEW_PROPOSAL = "take-a-withdrawn-case-up-as-proposed-now"
"""Before it, the first proposal's content was kept."""
UPHELD_COMPLAINT_REOPENS = "lead-an-upheld-complaint-back"
"""Before it, a case stayed closed after its complaint was upheld."""
BLOC_VOTES_AFRESH = "lead-a-complaint-about-a-blocs-vote-back-to-the-bloc"
"""Before it, such a case skipped its bloc."""
SPARES_LATER_RESULT = "spare-a-result-that-came-after-the-complaint"
"""Before it, an upheld complaint undid a later cancellation."""
REPEATS_VOID_SECOND_BALLOT = "hold-a-void-second-ballot-again"
"""Before it, a void second ballot counted as held."""
ASKS_OPINIONS_BY_ITEM = "ask-each-member-about-the-items-they-missed"
"""Before it, early leavers were asked about all items, latecomers about none."""
GUARDS_OPINIONS = "guard-opinions-until-they-are-written"
"""Before it, opinions could change during the count."""

# Checked only where the old code would act differently, so that most old runs get the new behaviour.
LOADS_RULES_OF_EACH_CASE = "load-the-rules-of-each-case"
"""Before it, a sitting or decision used its first case's rules for all."""
DERIVES_SIGNALS = "derive-lost-signals-from-the-state"
"""Before it, recovery omitted the signals of an undo."""
RESENDS_AFTER_NEW_ACT = "resend-again-after-a-new-act"
"""Before it, a report could overtake the resent result of the ballot."""
FIRST_PLACES_LEAD = "let-the-first-places-lead"
"""Before it, only the top scorer stood for a flag, however many the bloc had."""


def has_earlier_patch(patch: str) -> bool:
    """Check a patch that is older than `WRITES_LESS`, without adding its marker to new runs."""
    return workflow.patched(WRITES_LESS) or workflow.patched(patch)
