"""A decision's paper for domain tests: rendered, signed, numbered."""

from collections.abc import Sequence

from suyton.domain.decision.issuing.paper import record_numbered_paper
from suyton.domain.decision.issuing.signing_capacity import with_signing_capacity
from suyton.domain.decision.requests import DrawnPaper, Number, Prepare, Sign
from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.documents import DocumentReference
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Actor, Assignment
from tests.domain.cases import NOW, apply_request, build_act, build_document
from tests.support.acting import act_of

PREPARED_FILE = build_document("prepared", "a")
SIGNED_FILE = build_document("signature", "b")
NUMBERED_FILE = build_document("numbered", "c")
SEALED_FILE = build_document("sealed", "d")


def prepare_decision(
    decision: Decision, by: Actor, assignment: Assignment | None, names: Sequence[Recipient] = ()
) -> Step[Decision]:
    """Render the paper in its signer's capacity, with its own names unless others are given."""
    request = Prepare(by)
    apply_request(decision, request)
    draft = with_signing_capacity(decision, assignment, act_of(request, NOW))
    return apply_request(decision, Prepare(by, DrawnPaper(draft, names or decision.recipients, PREPARED_FILE)))


def sign_decision(
    ready: Decision, by: Actor, assignment: Assignment | None, file: DocumentReference | None = SIGNED_FILE
) -> Step[Decision]:
    """Sign under the stored assignment."""
    return apply_request(ready, Sign(by, file, assignment, is_looked_up=True))


def numbered(after: Decision, clerk: Actor) -> Decision:
    """Numbered, and the number printed on it."""
    return record_numbered_paper(
        apply_request(after, Number(clerk)).state, NUMBERED_FILE, build_act(SYSTEM_ACTOR)
    ).state
