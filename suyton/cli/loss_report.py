"""Tells the operator what the database has lost, and who must do what again."""

from collections.abc import Iterator

from suyton.adapters.persistence.maintenance.lost_acts import Loss
from suyton.cli.base import format_console_message


def format_loss(loss: Loss) -> Iterator[str]:
    by_people = [one for one in loss.acts if one.needs_author]
    automatic = [one for one in loss.acts if not one.needs_author]
    yield ""
    yield _format("summary", count=len(loss.acts), cases=len({one.chain for one in loss.acts}))
    for heading, acts in (("by_people", by_people), ("automatic", automatic)):
        yield from [_format(heading)] if acts else ()
        for one in acts:
            name = loss.names.get(one.account_id)
            author = f"{name} ({one.account_id})" if name else one.account_id
            key = "act" if one.needs_author else "automatic_act"
            yield _format(key, at=one.at, author=author, tag=one.tag, title=one.title, chain=one.chain)
    for one in loss.acts:
        if one.number:
            key = "number_taken" if one.is_number_taken else "number"
            yield _format(key, number=one.number, title=one.title, chain=one.chain)
    for ballot in loss.ballots:
        voters = ", ".join(f"{name} ({account_id})" for account_id, name in ballot.awaited.items())
        yield from [_format("ballot", ballot=ballot.id, voters=voters)] if voters else ()
    yield _format("unlisted", since=loss.complete_until)
    if loss.is_accepted:
        yield _format("accepted")


def _format(key: str, **facts: object) -> str:
    return format_console_message(f"console.loss.{key}", **facts)
