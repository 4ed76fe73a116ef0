"""After any order of complaints, corrections, cancellations and undos, all views of an award agree."""

from dataclasses import replace

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, rule

from suyton.domain.authority import Role
from suyton.domain.decision.changes import apply_changes
from suyton.domain.decision.decision import DecisionKind, DecisionStage
from suyton.domain.errors import DomainError
from suyton.domain.nomination import requests as on_case
from suyton.domain.nomination.disclosure import Past, disclosures
from suyton.domain.nomination.nomination import CANCELLED_STAGES, Nomination, NominationStage
from suyton.domain.nomination.past import without_what_came_since
from suyton.domain.rules.terms import Silence, SubjectKind
from tests.unit.domain import test_no_dead_end as walk
from tests.unit.domain.cases import NOW, UNIT, someone
from tests.unit.domain.province_at_work import OFFICE, holder

CASE = f"n-{UNIT}"
IN_LISTS = [name for name, one in disclosures(Nomination).items() if one.past is Past.IN_LISTS]
COMPLAINING = on_case.Complain(someone(Role.UNIT_OFFICER), "Sai")


class AfterTheOutcome(RuleBasedStateMachine):
    """Spends every step on one case that has ended. Drafts stay open across steps."""

    @initialize(route=st.sampled_from(walk.ROUTES[1:]), is_person=st.booleans())
    def begin(self, route, is_person):
        self.province = walk.begun(route, late=False, silence=Silence.CONSENT)
        person = {
            "subject_id": "p",
            "subject_name": "Lý Tâm",
            "subject_kind": SubjectKind.INDIVIDUAL,
        }
        self.province.cases = {CASE: replace(self.case, **(person if is_person else {}))}
        self.complained_of = None
        self.everybody_works_until_the_case_is_closed()

    @property
    def case(self):
        return self.province.cases[CASE]

    def decisions(self, *stages):
        return [one for one in self.province.decisions.values() if one.stage in stages]

    def tries(self, what, *given):
        """Do something and deliver its signals. Return whether the rules allowed it."""
        before = self.province.copy()
        try:
            getattr(self.province, what)(*given)
        except DomainError:
            self.province = before
            return False
        self.province.hear_all()
        return True

    @rule()
    def everybody_works_until_the_case_is_closed(self):
        while not self.case.is_closed:
            draft = self.province.decisions.get(self.case.decision_id)
            if self.case.stage is NominationStage.IN_SIGNING and self.tries("enter_sheet", draft):
                continue
            tasks = [task for task in self.province.tasks() if task.act != "answer_complaint"]
            assert any(self.province.does(task) for task in tasks)
            self.province.hear_all()

    @rule()
    def the_unit_complains(self):
        if self.tries("on", CASE, COMPLAINING):
            self.complained_of = self.case.stage

    @rule(upheld=st.booleans())
    def the_complaint_is_answered(self, upheld):
        before, owed = self.case, self.is_correction_owed()
        for task in self.province.tasks():
            if task.act == "answer_complaint":
                self.tries("on", CASE, on_case.AnswerComplaint(holder(task), upheld, "Đã xét"))
                if not upheld or before.stage is not self.complained_of:
                    assert (self.case.stage, self.case.recovery) == (before.stage, before.recovery)
                assert self.is_correction_owed() or not owed

    def is_correction_owed(self):
        return any(task.act == "correct" for task in self.province.tasks())

    @rule(granted=st.booleans())
    def the_higher_level_answers(self, granted):
        number = f"{self.province.acts}/QĐ-TTg"
        answer = on_case.RecordHigherDecision(OFFICE, granted, number, NOW.date(), remark=number)
        self.tries("on", CASE, answer)

    @rule()
    def the_last_act_is_undone(self):
        if last := self.case.last_act:
            self.tries("on", CASE, on_case.TakeBack(someone(last.role, last.scope_id)))

    @rule(data=st.data(), kind=st.sampled_from([DecisionKind.CORRECT, DecisionKind.CANCEL]))
    def a_change_is_drafted(self, data, kind):
        if grants := [one for one in self.decisions(DecisionStage.ISSUED) if not one.refers_to]:
            self.tries("draft_change", data.draw(st.sampled_from(grants)), kind)

    @rule(data=st.data(), what=st.sampled_from(["enter_sheet", "print_draft", "sign", "issue"]))
    def a_change_goes_on(self, data, what):
        open_ = self.decisions(DecisionStage.IN_SIGNING, DecisionStage.SIGNED)
        if changes := [one for one in open_ if one.refers_to]:
            change, before = data.draw(st.sampled_from(changes)), self.case
            is_issuing = self.tries(what, change) and what in {"enter_sheet", "issue"}
            if is_issuing:
                issued = self.province.decisions[change.id]
                (named,) = issued.standing
                assert issued.refers_to == before.decision_id
                assert issued.refers_to_number == before.decision_number
                assert named.particulars.line(named.name, named.unit_name) == before.name_on_paper

    @rule(data=st.data(), what=st.sampled_from(["correct_entry", "annul"]))
    def an_entry_is_changed(self, data, what):
        entered = [one for one in self.decisions(DecisionStage.ISSUED) if one.is_on_paper]
        if entered:
            self.tries(what, data.draw(st.sampled_from(entered)))

    @invariant()
    def every_task_can_be_done(self):
        for task in self.province.tasks():
            assert self.province.copy().does(task), (task.act, self.case.stage)

    @invariant()
    def the_case_says_what_its_decisions_say(self):
        case, grant = self.case, self.province.decisions.get(self.case.decision_id)
        if not grant or grant.kind is not DecisionKind.GRANT or not grant.is_closed:
            return
        assert case.decision_number == grant.number
        changes = self.province.changes_of(grant.id)
        cancelling = [
            one.number
            for one in changes
            if one.kind is DecisionKind.CANCEL and one.stage is DecisionStage.ISSUED
        ]
        assert cancelling == ([case.recovery.cancelled_by] if case.recovery else [])
        assert (case.stage in CANCELLED_STAGES) == bool(cancelling)
        for named in apply_changes(grant, changes).standing:
            assert (named.name, named.unit_name) == (case.subject_name, case.unit_name)
            assert named.particulars == case.particulars

    def teardown(self):
        """Each past moment shows the reason and the complaints that the case had then."""
        steps = [step for step in self.province.steps if step.state.id == CASE]
        book = [step.entry for step in steps]
        still_there = {one.at for one in self.case.complaints}
        for then in (step.state for step in steps):
            listed = replace(self.case, **{name: getattr(then, name) for name in IN_LISTS})
            told = without_what_came_since(listed, book, book[then.revision - 1].at)
            assert told.reason == then.reason
            made = [one.at for one in then.complaints if one.at in still_there]
            assert [one.at for one in told.complaints] == made


AfterTheOutcome.TestCase.settings = settings(
    walk.ACaseOnItsWay.TestCase.settings, max_examples=150, stateful_step_count=40
)
TestAfterTheOutcome = AfterTheOutcome.TestCase
