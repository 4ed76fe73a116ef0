"""Whatever happens to a case, somebody is awaited; and when those awaited act, it comes to an end."""

from dataclasses import replace

import pytest
from hypothesis import Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from suyton.domain.ballot.ballot import Choice
from suyton.domain.decision.printed_drafts import extract_print_content
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import DecisionKind
from suyton.domain.errors import DomainError
from suyton.domain.nomination import requests as on_case
from suyton.domain.nomination.incidents.holds import HoldConclusion
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Station
from suyton.domain.rules.policies import Silence
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.requests import SetAsideItem
from suyton.domain.sitting.state import Aside
from tests.domain.cases import (
    OTHER_UNIT,
    UNIT,
    build_actor,
)
from tests.domain.nomination.possible_requests import list_possible_requests
from tests.domain.province_at_work import ROUTES, SECRETARY, ProvinceAtWork, begun, request_for

AT_WORK = (Role.STANDING_OFFICER, Role.BLOC_LEADER, Role.CHAIRMAN, Role.AGENCY_OFFICER)
TASKS_AT_MOST = 60
ON_A_DRAFT = ("leave_out", "send_back", "sign", "number", "release_number", "issue", "print_draft", "enter_sheet")
ON_AN_ISSUED_DECISION = ("request_annulment", "decline_annulment", "annul", "publish", "unpublish")


def comes_to_an_end(province: ProvinceAtWork) -> None:
    """Everyone does what they have a task for, until nothing is open."""
    province = province.copy()
    for _ in range(TASKS_AT_MOST):
        province.deliver_all_signals()
        province.has_waited()
        open_cases = [case for case in province.cases.values() if not case.is_closed]
        if not open_cases:
            return
        # An agency may have nobody who answers.
        tasks = [task for task in province.tasks() if task.role is not Role.AGENCY_OFFICER]
        tasks.sort(key=lambda task: task.act == "correct")  # it stays until its draft is issued, so that comes first
        assert any(province.does(task) for task in tasks), describe_waiting(open_cases, tasks)
    raise AssertionError(describe_waiting(open_cases, tasks))


def describe_waiting(still: list[Nomination], tasks: object) -> str:
    return f"{[(case.stage, case.outcome, case.holds) for case in still]} wait for {tasks}"


class ACaseOnItsWay(RuleBasedStateMachine):
    """People and bodies do what they may, in any order; words between them take their time."""

    @initialize(route=st.sampled_from(ROUTES), late=st.booleans(), silence=st.sampled_from(Silence))
    def begin(self, route: tuple[Station, ...], late: bool, silence: Silence) -> None:
        self.province = begun(route, late=late, silence=silence)

    def tries(self, what: str, *given: object) -> None:
        """What the rules refuse leaves everything as it was."""
        before = self.province.copy()
        try:
            getattr(self.province, what)(*given)
        except DomainError:
            self.province = before

    @rule(which=st.sampled_from([UNIT, OTHER_UNIT]), data=st.data())
    def a_person_acts(self, which: str, data: st.DataObject) -> None:
        case = self.province.cases[f"n-{which}"]
        people = [build_actor(Role.UNIT_OFFICER, which), *map(build_actor, AT_WORK)]
        may = [(kind, who) for who in people for kind in list_possible_requests(case, who, self.province.now)]
        if not may:
            return
        kind, who = data.draw(st.sampled_from(may))
        request = request_for(str(kind.act), case, who)
        if isinstance(request, on_case.CloseHold):
            request = replace(request, conclusion=data.draw(st.sampled_from(HoldConclusion)))
        elif isinstance(request, on_case.AnswerConsultation):
            request = replace(request, agrees=data.draw(st.booleans()))
        elif isinstance(request, on_case.AnswerComplaint):
            request = replace(request, upheld=data.draw(st.booleans()))
        elif isinstance(request, on_case.RecordHigherDecision):
            request = replace(request, granted=data.draw(st.booleans()), remark="Theo văn bản")
        self.tries("on", case.id, request)

    @rule(what=st.sampled_from(["convene", "draft", "open_ballot", "report", "deliver_all_signals"]))
    def a_list_is_made(self, what: str) -> None:
        self.tries(what)

    @precondition(lambda self: self.province.words)
    @rule()
    def a_signal_is_delivered(self) -> None:
        self.province.deliver_signal()

    @rule(said=st.sampled_from(Choice), papers=st.integers(0, 4))
    def the_bloc_is_counted(self, said: Choice, papers: int) -> None:
        if self.province.round.stage == "balloting":
            self.tries("count_bloc", said, papers)

    @rule(data=st.data(), what=st.sampled_from(["set_aside", "postpone", "call_off", "meet"]))
    def the_council_acts(self, data: st.DataObject, what: str) -> None:
        called = [sitting for sitting in self.province.sittings.values() if sitting.stage is SittingStage.CONVENED]
        if not called:
            return
        sitting = data.draw(st.sampled_from(called))
        if what == "set_aside" and sitting.agenda:
            way = data.draw(st.sampled_from(Aside))
            item = data.draw(st.sampled_from(sitting.agenda))
            request = SetAsideItem(SECRETARY, item.nomination_id, way, "Chờ xác minh")
            self.tries("set_aside", sitting, request)
        elif what == "meet":
            self.tries("meet", sitting, data.draw(st.sampled_from(Choice)))
        elif what != "set_aside":
            self.tries(what, sitting)

    @rule(data=st.data(), what=st.sampled_from(ON_A_DRAFT))
    def the_signer_or_the_clerk_acts(self, data: st.DataObject, what: str) -> None:
        open_ = [decision for decision in self.province.decisions.values() if not decision.is_closed]
        if not open_:
            return
        decision = data.draw(st.sampled_from(open_))
        if what == "leave_out":
            self.tries(what, decision, data.draw(st.sampled_from(decision.recipients)).nomination_id)
        else:
            self.tries(what, decision)

    @precondition(lambda self: self.issued())
    @rule(data=st.data(), what=st.sampled_from(ON_AN_ISSUED_DECISION))
    def an_issued_decision_is_changed(self, data: st.DataObject, what: str) -> None:
        self.tries(what, data.draw(st.sampled_from(self.issued())))

    @precondition(lambda self: self.issued())
    @rule(data=st.data(), kind=st.sampled_from([DecisionKind.CORRECT, DecisionKind.CANCEL]))
    def a_change_is_entered(self, data: st.DataObject, kind: DecisionKind) -> None:
        known = set(self.province.decisions)
        self.tries("draft_change", data.draw(st.sampled_from(self.issued())), kind)
        for draft_id in self.province.decisions.keys() - known:
            self.tries("enter_sheet", self.province.decisions[draft_id])

    def issued(self):
        return [decision for decision in self.province.decisions.values() if decision.stage is DecisionStage.ISSUED]

    @invariant()
    def an_entry_says_what_its_print_said(self) -> None:
        for decision in self.issued():
            if decision.is_on_paper:
                assert extract_print_content(decision) == self.province.printed[decision.id].content

    @invariant()
    def a_recovery_rests_on_an_issued_cancellation(self) -> None:
        numbers = {decision.number for decision in self.issued() if decision.kind is DecisionKind.CANCEL}
        for case in self.province.cases.values():
            if case.stage is NominationStage.IN_RECOVERY and not self.province.words:
                assert case.recovery.cancelled_by in numbers

    @invariant()
    def an_award_rests_on_an_issued_decision_with_its_number(self) -> None:
        if self.province.words:
            return
        for case in self.province.cases.values():
            decision = self.province.decisions.get(case.decision_id)
            if decision and case.stage is NominationStage.IN_SIGNING:
                assert not decision.is_closed
                assert not case.decision_number or case.complaint
            elif decision and case.stage in {NominationStage.AWARDED, NominationStage.FORWARDED}:
                assert decision.stage is DecisionStage.ISSUED
                assert case.decision_number in {decision.number, "12/QĐ-TTg"}

    @rule(which=st.sampled_from([UNIT, OTHER_UNIT]))
    def an_agency_stays_silent(self, which: str) -> None:
        self.province.note_silence(f"n-{which}")

    @rule(data=st.data())
    def someone_does_what_they_are_asked(self, data: st.DataObject) -> None:
        if tasks := self.province.tasks():
            self.province.does(data.draw(st.sampled_from(tasks)))

    def teardown(self) -> None:
        comes_to_an_end(self.province)


ACaseOnItsWay.TestCase.settings = settings(
    max_examples=100,
    stateful_step_count=30,
    derandomize=True,
    report_multiple_bugs=False,
    phases=(Phase.generate, Phase.shrink),
)
TestACaseOnItsWay = pytest.mark.slow(ACaseOnItsWay.TestCase)


class ADraftOnPaper(ACaseOnItsWay):
    """The same from a draft that is printed or entered, which a walk from the start seldom reaches."""

    @initialize(route=st.sampled_from(ROUTES[2:]), is_entered=st.booleans())
    def begin(self, route: tuple[Station, ...], is_entered: bool) -> None:
        province = self.province = begun(route, late=False, silence=Silence.CONSENT)
        while not province.decisions:
            assert province.does(province.tasks()[0])
            province.deliver_all_signals()
            while waiting := [task for task in province.tasks() if task.act == "pass_appraisal"]:
                assert province.does(waiting[0])
        (draft,) = province.decisions.values()
        province.print_draft(draft)
        if is_entered:
            province.enter_sheet(draft)
            province.deliver_all_signals()


ADraftOnPaper.TestCase.settings = ACaseOnItsWay.TestCase.settings
TestADraftOnPaper = pytest.mark.slow(ADraftOnPaper.TestCase)
