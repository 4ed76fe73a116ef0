"""The station after the council, at which named bodies give their written opinions."""

from dataclasses import replace

import pytest

from suyton.domain.errors import NominationNotReady, OpinionRequired
from suyton.domain.nomination.requests import AnswerConsultation, ConcludeOpinions, TakeBack
from suyton.domain.rules.award_rules import CommendationKind
from tests.factories.blanks import MERIT
from tests.support.case_driver import DOSSIER, FIRST_UNIT
from tests.support.office import Office


async def opinions_after_the_council(office: Office) -> None:
    office.change_merit_rules(opinions=(("Ban Thường vụ",), ("Ủy ban",)))
    route = office.rulebook.award(MERIT).route(CommendationKind.MERIT)
    await office.open_round()
    nomination = await office.propose(FIRST_UNIT, route=route)
    await office.score_units()
    for step in (office.put_to_vote, office.endorse_in_bloc, office.send_to_appraisal, office.pass_appraisal):
        await step(nomination)
    await office.record_presence(await office.put_on_agenda(nomination), office.members)
    await office.cast_votes(office.members, [nomination])
    await office.wait_for_stage(nomination, "awaiting_opinions")
    with pytest.raises(NominationNotReady):
        await office.create_draft([nomination])
    answer = AnswerConsultation(office.standing, "Ban Thường vụ", agrees=True, paper=DOSSIER[0])
    assert (await office.act_on_nomination(nomination, replace(answer, agrees=False, paper=DOSSIER[1]))).is_held
    await office.act_on_nomination(nomination, TakeBack(office.standing))
    await office.act_on_nomination(nomination, answer)
    with pytest.raises(OpinionRequired):
        await office.act_on_nomination(nomination, ConcludeOpinions(office.standing))
    await office.act_on_nomination(nomination, replace(answer, consultation_id="Ủy ban", paper=DOSSIER[2]))
    await office.act_on_nomination(nomination, ConcludeOpinions(office.standing))
    await office.wait_for_notice(FIRST_UNIT, "opinions_concluded")
    await office.grant_award(nomination)
