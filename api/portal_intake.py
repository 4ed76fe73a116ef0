"""Dossiers that begin at the public-service portal: each is proposed for its unit, as people do it.

Whoever files there has signed in as the unit, and the province's portal file says which of ours that
is. What the rules refuse is told to the portal with its reason; whatever else stands in the way
waits, and those who keep the service see it. The portal's list is the queue: what was received or
refused leaves it.
"""

from collections.abc import Mapping
from contextlib import closing, suppress
from dataclasses import replace
from datetime import UTC, datetime
from io import BytesIO

from starlette.concurrency import run_in_threadpool
from starlette.datastructures import UploadFile

from api.acts import Acts
from api.case_names import name_cases
from api.chores import Chore
from api.files import take_in
from api.spoken import word_facts
from suyton.documents.uploads.taking import Uploads
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import DomainError, NotFound, NothingChanged, Unavailable, Unknown
from suyton.domain.nomination.nomination import Candidature, Nomination, NominationStage
from suyton.domain.nomination.past import PROPOSED
from suyton.domain.nomination.requests import Resubmit
from suyton.domain.rules.terms import SubjectKind
from suyton.domain.units.organisation import Unit
from suyton.persistence.database import Database
from suyton.persistence.register_queries import HistoryFilter
from suyton.portal.interface import SOURCE, Access, Filed, PortalLine, number_in
from suyton.ports import PortalAway
from suyton.wording import Wording

MOST_PROPOSALS = 1_000
"""Of one unit, the latest first: among them a dossier is looked for that the portal still shows as new."""
THIS_YEAR = 0
"""What a proposal means that leaves its year out."""
NAME = "Cổng Dịch vụ công quốc gia"


class PortalIntake(Chore):
    """Proposes what waits at the portal; by its number a dossier is proposed once."""

    name = "portal"
    pause_seconds = 60.0

    def __init__(
        self,
        access: Access | None,
        acts: Acts,
        database: Database,
        uploads: Uploads,
        wording: Wording,
    ) -> None:
        super().__init__()
        self._access = access
        self._acts = acts
        self._database = database
        self._records = database.records
        self._uploads = uploads
        self._wording = wording
        self.waiting: Mapping[str, str] = {}
        """What could not be received yet and why, by the dossier's number."""

    async def take_turn(self) -> None:
        if not (self._access and self._access.units):
            return
        waiting: dict[str, str] = {}
        # Of awards that go by one procedure the first is meant.
        awards = {code: award for award, code in reversed([*self._access.procedures.items()])}
        for procedure, award_id in awards.items():
            try:
                with closing(await run_in_threadpool(PortalLine, self._access)) as line:
                    listed = await run_in_threadpool(line.list_filed, procedure)
                    for number, given in listed.items():
                        try:
                            await self._receive(line, Filed.model_validate(given), award_id)
                        except Exception as fault:  # whatever it is, the others go on
                            is_said = isinstance(fault, PortalAway | DomainError)
                            waiting[number] = str(fault) if is_said else type(fault).__name__
            except PortalAway as fault:
                waiting[procedure] = str(fault)
        self.waiting = waiting

    async def _receive(self, line: PortalLine, filed: Filed, award_id: str) -> None:
        """Raises what is not for the filer to mend; Unknown for one whom the province's file does not
        name."""
        if filed.filer not in line.access.units:
            raise Unknown(noun="unit", id=filed.filer)
        unit = await run_in_threadpool(self._records.unit, line.access.units[filed.filer])
        office = Appointment(Role.UNIT_OFFICER, unit.id, line.access.since)
        filer, key = Actor(f"{SOURCE}/{unit.id}", NAME, (office,)), f"{SOURCE} {filed.number}"
        known = await run_in_threadpool(self._known, unit, filed)
        if known and known.stage is not NominationStage.RETURNED:
            return  # the portal hears of it with whatever else was entered
        wanted = Candidature(unit.id, award_id, THIS_YEAR)
        if filed.person is not None:
            wanted = replace(wanted, subject_kind=SubjectKind.INDIVIDUAL, subject_name=filed.person)
        try:
            papers = await run_in_threadpool(self._take_papers, line, filed, filer)
            if known:
                supplement = Resubmit(filer, filed.summary, papers)
                with suppress(NothingChanged):  # the portal has not heard yet that it was returned
                    await self._acts.do(known.id, f"{key} {known.revision}", supplement)
                return
            propose = self._acts.openings.propose
            await propose(filer, key, wanted, filed.summary, papers, unsaid=["year", "round_id"])
        except (Unavailable, NotFound):
            raise
        except DomainError as refusal:
            reason = await run_in_threadpool(self._say, refusal, filer)
            await run_in_threadpool(line.refuse, filed, reason)

    def _say(self, refusal: DomainError, filer: Actor) -> str:
        """What stands in the way, for a portal that speaks Vietnamese."""
        wording, now = self._wording, datetime.now(UTC)
        named = name_cases(self._database, wording, "vi", refusal.facts, filer, now)
        return wording.say("vi", f"error.{refusal.code}", **word_facts(wording, "vi", named))

    def _known(self, unit: Unit, filed: Filed) -> Nomination | None:
        """The case that was proposed by this number, here or by a system that passed it on."""
        wanted = HistoryFilter(unit_id=unit.id, tags=tuple(PROPOSED))
        for one in self._records.history(wanted, limit=MOST_PROPOSALS).items:
            if number_in(one.entry) == filed.number:
                return self._records.nomination(one.entry.chain.partition(":")[2])
        return None

    def _take_papers(
        self, line: PortalLine, filed: Filed, filer: Actor
    ) -> tuple[DocumentReference, ...]:
        """Take in the papers that were filed, looked at and stored like all that people hand in."""
        papers, register, now = [], self._database.handed_in, datetime.now(UTC)
        for name, kind, content in line.fetch_papers(filed):
            file = UploadFile(BytesIO(content), size=len(content), filename=name)
            papers.append(take_in(self._uploads, register, file, kind, filer.account_id, now))
        return tuple(papers)
