"""Tells the operator what the database has lost, and who must do what again."""

from collections.abc import Collection, Iterable, Iterator
from functools import partial

from suyton.adapters.persistence.maintenance.lost_acts import Loss, LostAct, UncountedBallot
from suyton.wording import Language, Wording


def format_loss(language: Language, loss: Loss, keyless_ballots: Collection[str]) -> Iterator[str]:
    say = partial(_format, language)
    acts = loss.acts_on_cases

    def say_act(key: str, act: LostAct, **facts: str) -> str:
        return say(key, at=act.at, tag=act.tag, title=act.title, chain=act.chain, **facts)

    yield ""
    yield say("summary", count=len(acts), cases=len({one.chain for one in acts})) if acts else say("only_votes")
    if by_people := [one for one in acts if one.needs_author]:
        yield say("by_people")
        for one in by_people:
            name = loss.names.get(one.account_id)
            yield say_act("act", one, author=f"{name} ({one.account_id})" if name else one.account_id)
    if automatic := [one for one in acts if not one.needs_author]:
        yield say("automatic")
        yield from (say_act("automatic_act", one) for one in automatic)
    for one in acts:
        if one.recipients:
            yield say_act("recipients", one, recipients=one.recipients)
        if one.number:
            yield say("number_taken" if one.is_number_taken else "number", number=one.number)
    yield from format_open_ballots(language, (one for one in loss.ballots if one.id not in keyless_ballots))
    yield say("unlisted", since=loss.complete_until)
    if loss.is_accepted:
        yield say("accepted")


def format_open_ballots(language: Language, ballots: Iterable[UncountedBallot]) -> Iterator[str]:
    for ballot in ballots:
        if voters := ", ".join(f"{name} ({account_id})" for account_id, name in ballot.awaited.items()):
            yield _format(language, "ballot", ballot=ballot.id, voters=voters)


def _format(language: Language, key: str, **facts: object) -> str:
    return Wording.load().format_message(language, f"console.loss.{key}", **facts)
