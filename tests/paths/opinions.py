"""The station after the council, at which named bodies give their written opinions."""

from dataclasses import replace

import pytest

from suyton.domain.errors import NominationNotReady, OpinionRequired
from suyton.domain.nomination.requests import AnswerConsultation, ConcludeOpinions, TakeBack
from suyton.domain.rules.terms import CommendationKind
from tests.factories.blanks import MERIT
from tests.support.case_driver import DOSSIER, FIRST
from tests.support.office import Office


async def opinions_after_the_council(office: Office) -> None:
    office.change_merit(opinions=(("Ban Thường vụ",), ("Ủy ban",)))
    route = office.rulebook.award(MERIT).route(CommendationKind.MERIT)
    await office.open_round()
    nomination = await office.propose(FIRST, route=route)
    await office.score()
    for step in (office.put_to_vote, office.acclaim, office.send_up, office.appraise):
        await step(nomination)
    await office.attend(await office.put_on_agenda(nomination), office.members)
    await office.vote(office.members, [nomination])
    await office.reaches(nomination, "awaiting_opinions")
    with pytest.raises(NominationNotReady):
        await office.draft([nomination])
    answer = AnswerConsultation(office.standing, "Ban Thường vụ", agrees=True, paper=DOSSIER[0])
    assert (await office.on(nomination, replace(answer, agrees=False, paper=DOSSIER[1]))).is_held
    await office.on(nomination, TakeBack(office.standing))
    await office.on(nomination, answer)
    with pytest.raises(OpinionRequired):
        await office.on(nomination, ConcludeOpinions(office.standing))
    await office.on(nomination, replace(answer, consultation_id="Ủy ban", paper=DOSSIER[2]))
    await office.on(nomination, ConcludeOpinions(office.standing))
    await office.wait_for_notice(FIRST, "opinions_concluded")
    await office.award(nomination)
