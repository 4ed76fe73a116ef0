"""Acts on people's accounts."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime

from api.services.acts.callers import (
    find_administered_province,
    stamp_act,
)
from api.services.acts.printable_text import check_names
from api.services.visibility import (
    check_administers,
)
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import Receipt
from suyton.domain.authority import PROCESS, Actor
from suyton.domain.person import AdmitPerson, OnPerson, Person, RenamePerson
from suyton.ports import Rulebooks


@dataclass
class AccountActs:
    database: Database
    rulebooks: Rulebooks
    check_name: Callable[[str], None]

    async def create_account(self, actor: Actor, key: str, request: AdmitPerson) -> Receipt:
        now = datetime.now(UTC)
        person = request.person(find_administered_province(actor, now), now)
        return await run_in_threadpool(self._record_act, person, key, request)

    async def update_account(self, account_id: str, key: str, request: OnPerson) -> Receipt:
        person = await run_in_threadpool(self.database.people.person, account_id)
        if request.actor.account_id not in {person.id, PROCESS.account_id}:
            check_administers(request.actor, person, datetime.now(UTC))
        return await run_in_threadpool(self._record_act, person, key, request)

    def _record_act(self, person: Person, key: str, request: OnPerson) -> Receipt:
        if isinstance(request, AdmitPerson | RenamePerson):
            check_names(self.check_name, name=request.name)
        _, act_id, now = stamp_act(request.actor, key)
        return self.database.people.do(person, request, act_id, now, self.rulebooks.packs()[-1])
