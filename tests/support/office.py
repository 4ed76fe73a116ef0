"""People at work, straight on Temporal, from a unit's proposal to the signature.

The tests read like the procedure. Everything runs on a real database; only HTTP is left out.
"""

import io
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta
from typing import Any
from uuid import uuid4

from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.ballot.ballot import Choice
from suyton.domain.calendar import HANOI
from suyton.domain.decision import decision as drafting
from suyton.domain.decision.certificates import seal_holder_id
from suyton.domain.decision.decision import Decision, build_recipients
from suyton.domain.decision.requests import Draft, Issue, IssueOnPaper, Number, Prepare, Sign
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.incidents import HoldCause, HoldConclusion, RefusalGround
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.requests import CloseHold, OpenHold, PassAppraisal, Refuse
from suyton.domain.round import requests as round_requests
from suyton.domain.rules.terms import Station
from suyton.domain.sitting import requests as sitting_requests
from suyton.domain.sitting.requests import Convene, GiveOpinion, OpenItem, RecordPresence, SetAsideItem
from suyton.domain.sitting.state import Aside, Sitting
from suyton.domain.units.organisation import Council, Seat
from suyton.ports import Paperwork
from suyton.ports.documents import SEAL, SIGNATURE
from tests.factories.blanks import MERIT, blank_decision, blank_sitting
from tests.support.bloc_driver import BlocDriver
from tests.support.papers.plain_papers import certificate_of, plain_paperwork, signed_by
from tests.support.people import CLERK, SECRETARY, SIGNER, STANDING, member
from tests.support.waiting import until
from workflows.messages import DecisionCase, SittingCase


@dataclass
class Office(BlocDriver):
    """A bloc, and the province above it."""

    standing: Actor = STANDING
    secretary: Actor = SECRETARY
    signer: Actor = SIGNER
    clerk: Actor = CLERK
    paperwork: Paperwork = field(default_factory=plain_paperwork)
    members: tuple[Actor, ...] = tuple(member(number) for number in range(1, 16))

    @property
    def seats(self) -> tuple[Seat, ...]:
        """The council, with the first member in the chair and the next as vice-chair."""
        posts = ("chair", "vice_chair")
        return tuple(
            Seat(one.account_id, one.name, posts[place] if place < len(posts) else "member")
            for place, one in enumerate(self.members)
        )

    @property
    def council(self) -> Council:
        """The council; its chair, vice-chair and the next three are its standing committee."""
        seats = tuple(replace(seat, on_committee=place < 5) for place, seat in enumerate(self.seats))
        return Council("hoi-dong", "Hội đồng", "bac-kan", "Quyết định 1", seats)

    # --- the straight way, step by step: each ends when its nominations have heard of it -----------

    async def bring(self, count: int, stage: str) -> list[str]:
        """So many units propose themselves, and all goes well until they stand at this stage."""
        await self.open_round()
        names = [await self.propose(unit) for unit in self.units[:count]]
        await self.score()
        way = {
            "in_bloc": self.put_to_vote,
            "in_ballot": self.acclaim,
            "acclaimed": self.send_up,
            "in_appraisal": self.appraise,
            "awaiting_council": self.put_on_agenda,
            "in_council": self.recommend,
            "awaiting_decision": self.lay,
        }
        for at, step in way.items():
            if at == stage:
                break
            await step(*names)
        assert {self.stage(one) for one in names} == {stage}
        return names

    async def bring_one(self, stage: str) -> str:
        (name,) = await self.bring(1, stage)
        return name

    async def bring_to_council(self, count: int = 1, **terms: Any) -> list[str]:
        """A sitting that is called, and after it the nominations on its agenda."""
        names = await self.bring(count, "awaiting_council")
        return [await self.put_on_agenda(*names, **terms), *names]

    async def bring_to_signer(self) -> list[str]:
        """Two nominations of the simplified procedure, and after them the draft that names both."""
        route = Station.APPRAISAL, Station.DECISION
        names = [await self.propose_outside_bloc(*route, unit=unit) for unit in self.units[:2]]
        await self.appraise(*names)
        return [*names, await self.lay(*names)]

    async def put_to_vote(self, *names: str) -> None:
        await self.open_ballot()
        await self.reaches(names, "in_ballot")

    async def acclaim(self, *names: str) -> None:
        """Every unit is for them."""
        await self.vote(self.officers, names)
        await self.reaches(names, "acclaimed")

    async def send_up(self, *names: str) -> None:
        await self.report()
        await self.reaches(names, "in_appraisal")

    async def appraise(self, *names: str) -> None:
        for one in names:
            await self.on(one, PassAppraisal(self.standing, "Đủ hồ sơ"))

    async def put_on_agenda(self, *names: str, **terms: Any) -> str:
        """The sitting."""
        sitting_id = await self.convene(names, **terms)
        await self.reaches(names, "in_council")
        return sitting_id

    async def recommend(self, *names: str) -> None:
        """Every member comes to their sitting, and is for them."""
        await self.attend(self.case(names[0]).sitting_id, self.members)
        await self.vote(self.members, names)
        await self.reaches(names, "awaiting_decision")

    async def lay(self, *names: str, **terms: Any) -> str:
        """The draft that lies before the signer."""
        decision_id = await self.draft(names, **terms)
        await self.reaches(names, "in_signing")
        return decision_id

    async def award(self, *names: str) -> str:
        """Their decision, from its draft to its issue."""
        decision_id = await self.lay(*names)
        await self.sign(decision_id)
        await self.reaches(names, "awarded")
        return decision_id

    # --- the standing body -------------------------------------------------------------------------

    async def pass_to_council(self, nomination: str) -> None:
        """Nothing stands in the way of its appraisal any more."""
        await self.appraise(nomination)
        assert self.stage(nomination) == "awaiting_council"

    async def refuse(self, nomination: str, reason: str, ground: RefusalGround) -> Nomination:
        return await self.on(nomination, Refuse(self.standing, reason, ground))

    async def hold(self, nomination: str) -> Nomination:
        request = OpenHold(self.standing, HoldCause.INSPECTION, "Đang thanh tra")
        return await self.on(nomination, request)

    async def close_hold(self, nomination: str, found: HoldConclusion = HoldConclusion.NO_FAULT) -> Nomination:
        return await self.on(nomination, CloseHold(self.standing, "h1", found, "Đã có kết luận"))

    # --- the council -------------------------------------------------------------------------------

    def sitting(self, sitting_id: str) -> Sitting:
        return self.database.records.get_sitting(sitting_id)

    async def convene(self, nominations: Sequence[str], body: Station = Station.COUNCIL, **terms: Any) -> str:
        """A sitting over these, in a minute; ``terms`` sets further fields of it."""
        now = await self.now()
        listed = self.database.cases.load_nominations(nominations)
        blank = blank_sitting(
            f"s-{uuid4().hex[:8]}",
            self.council,
            now,
            seats=self.council.list_seats(body),
            body=body,
            agenda=tuple(map(drafting.build_ballot_candidate, listed)),
            meets_at=now + timedelta(minutes=1),
            pack_id=self.rulebook.pack_id,
        )
        sitting = replace(blank, **terms)
        case = SittingCase(sitting, self.rulebook, history_limit_events=self.history_limit_events)
        await self.start("CouncilSessionWorkflow", sitting.chain, case, Convene(self.secretary))
        return sitting.id

    async def attend(
        self, sitting_id: str, present: Sequence[Actor], closes_in: timedelta = timedelta(days=2)
    ) -> Receipt:
        now = await self.now()
        request = RecordPresence(
            self.secretary, tuple(one.account_id for one in present), now + closes_in, now + timedelta(minutes=2)
        )
        return await self.act(f"sitting:{sitting_id}", request)

    async def opine(self, sitting_id: str, by: Actor, choices: Mapping[str, Choice]) -> Receipt:
        return await self.act(f"sitting:{sitting_id}", GiveOpinion(by, choices))

    async def set_aside(self, sitting_id: str, nomination: str, way: Aside, cause: HoldCause | None = None) -> None:
        request = SetAsideItem(self.secretary, nomination, way, "Cần làm rõ thêm", cause)
        await self.act(f"sitting:{sitting_id}", request)

    async def open_item(self, sitting_id: str, nomination: str) -> str:
        """Open the vote on one item; its ballot."""
        await self.act(f"sitting:{sitting_id}", OpenItem(self.secretary, nomination))
        return self.sitting(sitting_id).ballot_id

    async def item_closes(self, sitting_id: str, nomination: str) -> None:
        """Wait until the vote on an item has ended."""
        await until(
            lambda: self.sitting(sitting_id).item_votes,
            lambda votes: any(one.nomination_id == nomination and one.is_closed for one in votes),
        )

    async def concludes(self, sitting_id: str) -> Sitting:
        """Wait until the sitting has concluded."""
        return await until(lambda: self.sitting(sitting_id), lambda one: one.stage == "concluded")

    async def hold_second_ballot(self, chain: str, chair: Actor) -> Receipt:
        """Whoever chairs the bloc or a sitting opens another ballot for a day."""
        body = round_requests if chain == self.round_chain else sitting_requests
        return await self.act(chain, body.HoldSecondBallot(chair, await self.soon(days=1)))

    # --- the decision ------------------------------------------------------------------------------

    def decision(self, decision_id: str) -> Decision:
        return self.database.records.get_decision(decision_id)

    async def draft(self, nominations: Sequence[str], award: str = MERIT, **terms: Any) -> str:
        """A draft before the signer; ``terms`` sets further fields of the decision."""
        now = await self.now()
        listed = self.database.cases.load_nominations(nominations)
        blank = blank_decision(
            f"d-{uuid4().hex[:8]}",
            award,
            "Tặng thưởng",
            now,
            recipients=build_recipients(listed),
            signer_id=self.signer.account_id,
            signer_name=self.signer.name,
            kind=drafting.choose_grant_or_forward(listed),
        )
        decision = replace(blank, **terms)
        case = DecisionCase(decision, self.rulebook, history_limit_events=self.history_limit_events)
        await self.start("DecisionWorkflow", decision.chain, case, Draft(self.standing))
        return decision.id

    async def draft_change(self, decision_id: str, names: Mapping[str, str] | None = None, **terms: Any) -> str:
        """A draft that corrects or cancels what a decision granted."""
        issued = self.decision(decision_id)
        named = [one.nomination_id for one in issued.recipients]
        listed = self.database.cases.load_nominations(named)
        return await self.draft(
            named,
            recipients=drafting.build_change_recipients(issued, listed, names or {}),
            refers_to=issued.id,
            refers_to_number=issued.number,
            **terms,
        )

    async def prepare(self, decision_id: str, by: Actor | None = None) -> Receipt:
        return await self.act(f"decision:{decision_id}", Prepare(by or self.signer))

    async def put_name(self, decision_id: str, by: Actor | None = None) -> Receipt:
        """The signer signs the prepared paper with their own certificate."""
        actor = by or self.signer
        signed = self.with_signature(decision_id, "paper", SIGNATURE, actor.account_id)
        return await self.act(f"decision:{decision_id}", Sign(actor, signed))

    async def number(self, decision_id: str) -> Receipt:
        return await self.act(f"decision:{decision_id}", Number(self.clerk))

    async def issue(self, decision_id: str, *, publish: bool = False) -> Receipt:
        sealed = self.with_signature(decision_id, "numbered_paper", SEAL, seal_holder_id("bac-kan"))
        return await self.act(f"decision:{decision_id}", Issue(self.clerk, sealed, publish))

    async def issue_on_paper(self, decision_id: str, number: int, **terms: Any) -> Receipt:
        """The draft was printed, signed by hand and stamped: the clerk enters what stands on it."""
        today = (await self.now()).astimezone(HANOI).date()
        leave = self.database.cases.assignment_on(self.decision(decision_id), today)
        terms = {"scan": self.keep(b"%PDF-1.7 scanned"), "assignment": leave} | terms
        request = IssueOnPaper(self.clerk, number, today, **terms)
        return await self.act(f"decision:{decision_id}", request)

    async def prepare_and_sign(self, decision_id: str, by: Actor | None = None) -> None:
        """The signer's part of a paper's way; it then waits for its number."""
        await self.prepare(decision_id, by)
        await self.put_name(decision_id, by)

    async def sign(self, decision_id: str, by: Actor | None = None) -> Receipt:
        """The whole way of a paper: prepared, signed, numbered, sealed and issued."""
        await self.prepare_and_sign(decision_id, by)
        await self.number(decision_id)
        return await self.issue(decision_id)

    def with_signature(self, decision_id: str, which: str, field_name: str, holder: str) -> DocumentReference:
        """One of the decision's files with a signature of ``holder`` added, in the store."""
        before = self.read(getattr(self.decision(decision_id), which))
        return self.keep(signed_by(before, field_name, certificate_of(holder).fingerprint))

    def read(self, file: DocumentReference) -> bytes:
        with self.paperwork.store.open(file.sha256) as content:
            return content.read()

    def keep(self, content: bytes) -> DocumentReference:
        """A file in the store."""
        return self.paperwork.store.put(io.BytesIO(content), "application/pdf", "x.pdf", "signed")
