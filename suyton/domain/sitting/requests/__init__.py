"""The acts on a sitting: convene it, open it, give opinions, set items aside, settle a tie.

"The office" is the council's secretary or the standing body. Casting a ballot paper is not an act
on the sitting; see the ballot.
"""

from suyton.domain.request import find_requests

# isort: off
# Pages show the acts in this order.
from suyton.domain.sitting.requests.base import *
from suyton.domain.sitting.requests.opening import *
from suyton.domain.sitting.requests.voting import *
from suyton.domain.sitting.requests.changes import *
# isort: on


REQUESTS = find_requests(globals(), OnSitting)
"""All acts that a user can perform on a sitting, in display order."""
