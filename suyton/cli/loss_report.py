"""Tells the operator what the database has lost, and who must do what again."""

from collections.abc import Collection, Iterable, Iterator

from suyton.adapters.persistence.maintenance.lost_acts import Loss, LostAct, OpenBallot
from suyton.cli.base import format_console_message


def format_loss(loss: Loss, keyless_ballots: Collection[str]) -> Iterator[str]:
    acts = loss.acts_on_cases
    yield ""
    yield _format("summary", count=len(acts), cases=len({one.chain for one in acts})) if acts else _format("only_votes")
    if by_people := [one for one in acts if one.needs_author]:
        yield _format("by_people")
        for one in by_people:
            name = loss.names.get(one.account_id)
            yield _format_act("act", one, author=f"{name} ({one.account_id})" if name else one.account_id)
    if automatic := [one for one in acts if not one.needs_author]:
        yield _format("automatic")
        yield from (_format_act("automatic_act", one) for one in automatic)
    for one in acts:
        if one.recipients:
            yield _format_act("recipients", one, recipients=one.recipients)
        if one.number:
            yield _format("number_taken" if one.is_number_taken else "number", number=one.number)
    yield from format_open_ballots(one for one in loss.ballots if one.id not in keyless_ballots)
    yield _format("unlisted", since=loss.complete_until)
    if loss.is_accepted:
        yield _format("accepted")


def format_open_ballots(ballots: Iterable[OpenBallot]) -> Iterator[str]:
    for ballot in ballots:
        if voters := ", ".join(f"{name} ({account_id})" for account_id, name in ballot.awaited.items()):
            yield _format("ballot", ballot=ballot.id, voters=voters)


def _format_act(key: str, act: LostAct, **facts: str) -> str:
    return _format(key, at=act.at, tag=act.tag, title=act.title, chain=act.chain, **facts)


def _format(key: str, **facts: object) -> str:
    return format_console_message(f"console.loss.{key}", **facts)
