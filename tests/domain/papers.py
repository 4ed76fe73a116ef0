"""A decision's paper for the domain's tests: drawn, signed, numbered."""

from collections.abc import Sequence

from suyton.domain.authority import PROCESS, Actor, Assignment
from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.decision.issue import enter_numbered_paper, with_signing_capacity
from suyton.domain.decision.requests import DrawnPaper, Number, Prepare, Sign
from suyton.domain.documents import DocumentReference
from suyton.domain.procedure import Step
from tests.domain.cases import NOW, act, done, paper
from tests.support.acting import act_of

PREPARED_FILE, SIGNED_FILE = paper("prepared", "a"), paper("signature", "b")
NUMBERED_FILE, SEALED_FILE = paper("numbered", "c"), paper("sealed", "d")


def prepared(
    laid: Decision, by: Actor, assignment: Assignment | None, names: Sequence[Recipient] = ()
) -> Step[Decision]:
    """Drawn in the office of whoever signs; with the names it has, unless others are given."""
    asked = Prepare(by)
    done(laid, asked)
    draft = with_signing_capacity(laid, assignment, act_of(asked, NOW))
    return done(laid, Prepare(by, DrawnPaper(draft, names or laid.recipients, PREPARED_FILE)))


def signed(
    ready: Decision, by: Actor, assignment: Assignment | None, file: DocumentReference | None = SIGNED_FILE
) -> Step[Decision]:
    """Signed under the assignment that the register has."""
    return done(ready, Sign(by, file, assignment, is_looked_up=True))


def numbered(after: Decision, clerk: Actor) -> Decision:
    """Numbered, and the number printed on it."""
    return enter_numbered_paper(done(after, Number(clerk)).state, NUMBERED_FILE, act(PROCESS)).state
