"""Domain errors (refusals), each named after what prevents the act.

An error carries the ``facts`` that fill its message. The message is in ``suyton/wording`` under
``error.<code>``, in both languages; the code is the class name in snake case, unless a renamed
class keeps its published ``code``. The base class says what the user can do about the error, and
determines the HTTP status.

Each module holds the errors of one subject. Import them from this package.
"""

# ruff: noqa: F403

from suyton.domain.errors.allowances import *
from suyton.domain.errors.ballots import *
from suyton.domain.errors.base import *
from suyton.domain.errors.decisions import *
from suyton.domain.errors.documents import *
from suyton.domain.errors.exemplars import *
from suyton.domain.errors.files import *
from suyton.domain.errors.general import *
from suyton.domain.errors.imports import *
from suyton.domain.errors.nominations import *
from suyton.domain.errors.officer_assignment import *
from suyton.domain.errors.people import *
from suyton.domain.errors.records import *
from suyton.domain.errors.rules import *
from suyton.domain.errors.scores import *
from suyton.domain.errors.signatures import *
from suyton.domain.errors.sittings import *
from suyton.domain.errors.subscriptions import *
from suyton.domain.errors.units import *
