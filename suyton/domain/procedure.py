"""A procedure is a table: which act, at which stage, by whom, leading where.

Authority stands beside the transition. The API and the workflow validator both ask
:meth:`Procedure.permit`; the pages ask :meth:`Procedure.open_acts` which buttons to show.
"""

from collections.abc import Callable, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import Field, dataclass, field, replace
from datetime import datetime
from enum import StrEnum
from typing import Any, ClassVar, Generic, Protocol, TypeVar

from suyton.domain import errors
from suyton.domain.audit import ASKED, IN_PLACE_OF, Entry
from suyton.domain.authority import PROCESS, Actor, Capacity, Role
from suyton.domain.documents import DocumentReference

ActT = TypeVar("ActT", bound=StrEnum)
StageT = TypeVar("StageT", bound=StrEnum)
StateT = TypeVar("StateT")


class Case(Protocol):
    """What every noun's state has in common; each is a frozen dataclass."""

    __dataclass_fields__: ClassVar[dict[str, Field[Any]]]

    @property
    def chain(self) -> str: ...
    @property
    def stage(self) -> StrEnum: ...
    @property
    def stage_since(self) -> datetime: ...
    @property
    def revision(self) -> int: ...


CaseT = TypeVar("CaseT", bound=Case)

TAKING_BACK = frozenset({"take_back", "take_back_sitting_act", "take_back_round_act"})
"""The acts that lead a case back to the state before its last act."""
UNDOING = TAKING_BACK | {"take_back_draft"}
"""The acts by which people undo what they did last, without a word if they like."""

Scopes = Mapping[Role, str]
"""For one case: the scope at which each role counts (the unit of a unit officer, and so on)."""


@dataclass(frozen=True)
class Act:
    """What someone does, with everything the book needs to know of it."""

    key: str
    """The caller's idempotency key."""
    actor: Actor
    at: datetime
    reason: str = ""
    attachments: tuple[DocumentReference, ...] = ()
    asked: str = ""
    """The sum of what the person gave; empty where none is kept."""


@dataclass(frozen=True)
class LastAct:
    """What was done last to a case, and by whom; they may take it back until somebody acts on it."""

    act: str
    role: Role
    scope_id: str


class Undoable(Case, Protocol):
    """A case that remembers its last act where that can be taken back."""

    @property
    def last_act(self) -> LastAct | None: ...


UndoableT = TypeVar("UndoableT", bound=Undoable)


@dataclass(frozen=True)
class Step(Generic[StateT]):
    """What an act comes to: the state after it, and its line in the book."""

    state: StateT
    entry: Entry


@dataclass(frozen=True)
class Change(Generic[StateT]):
    """What an act makes of a case besides moving it, and what the book notes of it."""

    state: StateT
    facts: Mapping[str, str] = field(default_factory=dict)


Brings = Callable[[StateT], Change[StateT]]
"""What an act changes of a case that it has moved already."""


@dataclass(frozen=True)
class Transition(Generic[ActT, StageT]):
    """``act`` is possible at the stages ``at``, for ``roles``, and leads to ``to``.

    ``to`` is None where the stage stays, or where a rule of the noun names the next one.
    """

    act: ActT
    at: frozenset[StageT]
    to: StageT | None
    roles: tuple[Role, ...]
    tag: str
    """The audit tag, ``source:subject:act``."""
    needs_reason: bool = False
    back: ActT | None = None
    """The act by which people come back from this one, where they did it by mistake."""


def row(
    act: ActT,
    at: AbstractSet[StageT],
    to: StageT | None,
    roles: tuple[Role, ...],
    tag: str,
    needs_reason: bool = False,
    back: ActT | None = None,
) -> Transition[ActT, StageT]:
    """One line of a procedure's table, written with a plain set of stages."""
    return Transition(act, frozenset(at), to, roles, tag, needs_reason, back)


@dataclass(frozen=True)
class Permit(Generic[ActT, StageT]):
    """Permission to act: the transition that applies and the capacity in which the actor does it."""

    transition: Transition[ActT, StageT]
    capacity: Capacity


@dataclass(frozen=True)
class Procedure(Generic[ActT, StageT]):
    """All transitions of one noun. One act may have several rows, for different stages."""

    noun: str
    transitions: tuple[Transition[ActT, StageT], ...]
    binds: bool = False
    """Whether its acts bind the province, or say who may: whoever has a passkey shows it first."""

    def permit(
        self, act: ActT, stage: StageT, actor: Actor, scopes: Scopes, at: datetime, reason: str = ""
    ) -> Permit[ActT, StageT]:
        """Permission for ``actor`` to do ``act`` on a case at ``stage``.

        Authority is asked first, so that whoever has none learns nothing of the stage.

        Raises:
            NotAuthorised: the actor holds no role that may ever do this to this case.
            KeyNeeded: they are to show their passkey first.
            WrongStage: the act belongs to another stage.
            ReasonMissing: the act must be explained and was not.
        """
        rows = [row for row in self.transitions if row.act is act]
        held = [
            (row, capacity)
            for row in rows
            if (capacity := self._capacity(row, actor, scopes, at)) is not None
        ]
        if not held:
            roles = sorted({role.value for row in rows for role in row.roles})
            raise errors.NotAuthorised(act=act.value, roles=", ".join(roles))
        self.check_proved(actor)
        for row, capacity in held:
            if stage in row.at:
                if row.needs_reason and not reason.strip():
                    raise errors.ReasonMissing(act=act.value)
                return Permit(row, capacity)
        allowed = sorted({stage_at.value for row, _ in held for stage_at in row.at})
        raise errors.WrongStage(stage=stage.value, act=act.value, allowed=", ".join(allowed))

    def check_proved(self, actor: Actor) -> None:
        """Raises KeyNeeded where the acts bind and the actor has not shown their passkey."""
        if self.binds and actor.is_unproved:
            raise errors.KeyNeeded()

    def open_acts(
        self, stage: StageT, actor: Actor, scopes: Scopes, at: datetime
    ) -> tuple[ActT, ...]:
        """The acts this actor may do at this stage, in the order of the table."""
        found = (
            row.act
            for row in self.transitions
            if stage in row.at and self._capacity(row, actor, scopes, at) is not None
        )
        return tuple(dict.fromkeys(found))

    @staticmethod
    def _capacity(
        row: Transition[ActT, StageT], actor: Actor, scopes: Scopes, at: datetime
    ) -> Capacity | None:
        for role in row.roles:
            if role is Role.PROCESS:
                if actor == PROCESS:
                    return Capacity(role, "")
            elif role in scopes and (held := actor.held(role, scopes[role], at)):
                return Capacity(role, scopes[role], held.in_place_of)
        return None


def find_last_act(permission: Permit[ActT, StageT]) -> LastAct | None:
    """Return what the case remembers of an act that can be taken back, or None."""
    if permission.transition.back not in TAKING_BACK:
        return None
    capacity = permission.capacity
    return LastAct(permission.transition.act.value, capacity.role, capacity.scope_id)


def without_empty(facts: Mapping[str, str]) -> dict[str, str]:
    """Return the facts that say something."""
    return {name: said for name, said in facts.items() if said}


def make_entry(
    permit: Permit[ActT, StageT],
    act: Act,
    chain: str,
    stage_from: StrEnum,
    stage_to: StrEnum,
    facts: dict[str, str] | None = None,
    *,
    on_behalf_of: str = "",
) -> Entry:
    """The line that the book keeps of a permitted act.

    An act is done on behalf of the unit, bloc or body where the role is held, unless
    ``on_behalf_of`` names another (the Chairman, for whom a vice-chairman signs).
    """
    noted = {ASKED: act.asked, IN_PLACE_OF: permit.capacity.in_place_of}
    return Entry(
        chain=chain,
        key=act.key,
        tag=permit.transition.tag,
        at=act.at,
        account_id=act.actor.account_id,
        account_name=act.actor.name,
        role=permit.capacity.role.value,
        scope_id=permit.capacity.scope_id,
        stage_from=stage_from.value,
        stage_to=stage_to.value,
        reason=act.reason,
        on_behalf_of=on_behalf_of or permit.capacity.scope_id,
        attachments=act.attachments,
        facts=(facts or {}) | without_empty(noted),
    )


def make_step(
    before: CaseT,
    after: CaseT,
    permission: Permit[ActT, StageT],
    act: Act,
    facts: dict[str, str],
    *,
    to: StageT | None = None,
    on_behalf_of: str = "",
) -> Step[CaseT]:
    """The step from ``before`` to ``after``: stage, its time and the revision set, and entered.

    ``to`` names the next stage where a rule of the noun does and the table does not.
    """
    stage = to or permission.transition.to or before.stage
    entry = make_entry(
        permission, act, before.chain, before.stage, stage, facts, on_behalf_of=on_behalf_of
    )
    since = after.stage_since if stage is before.stage else act.at
    if "last_act" in after.__dataclass_fields__:
        after = replace(after, last_act=find_last_act(permission))
    return Step(replace(after, stage=stage, stage_since=since, revision=before.revision + 1), entry)


def may_take_back(case: Undoable, actor: Actor, at: datetime) -> bool:
    """Whether this person's office acted last on the case, so that it may take that back."""
    last = case.last_act
    return last is not None and actor.holds(last.role, last.scope_id, at)


def step_back(
    case: UndoableT, before: UndoableT | None, permission: Permit[ActT, StageT], act: Act
) -> Step[UndoableT]:
    """The step to how the case was before its last act; ``before`` is None until that was looked up.

    Raises:
        ActedOnSince: somebody else acted last, or somebody has while ``before`` was looked up.
    """
    if case.last_act is None or not may_take_back(case, act.actor, act.at):
        raise errors.ActedOnSince()
    if before is not None and before.revision != case.revision - 1:
        raise errors.ActedOnSince()
    before = before or case
    facts = {"taken_back": case.last_act.act}
    entry = make_entry(permission, act, case.chain, case.stage, before.stage, facts)
    return Step(replace(before, revision=case.revision + 1, last_act=None), entry)
