"""The acts on a decision: draft it, change the draft, sign, number and issue it.

The Chairman decides (Law 06/2022/QH15 Art. 79.4); whoever signs for him uses their own certificate.
The records clerk numbers the signed decision and puts the office's seal on it (Decree
30/2020/NĐ-CP).
"""

from suyton.domain.request import find_requests

# isort: off
# Pages show the acts in this order.
from suyton.domain.decision.requests.base import *
from suyton.domain.decision.requests.route import *
from suyton.domain.decision.requests.on_paper import *
from suyton.domain.decision.requests.changes import *
# isort: on


REQUESTS = find_requests(globals(), OnDecision)
"""All acts that a user can perform on a decision, in display order."""

REQUESTS_AFTER_ISSUE = (
    CorrectEntry,
    RequestAnnulment,
    AnnulEntry,
    DeclineAnnulment,
    UnpublishDecision,
    PublishDecision,
)
"""The requests for which the workflow of an issued decision is started again."""
