"""Tells the operator what the database has lost, and who must do what again."""

from collections.abc import Collection, Iterable, Iterator
from functools import partial

from suyton.adapters.persistence.maintenance.lost_acts import Loss, LostAct, UncountedBallot
from suyton.wording import Language, Wording


def format_loss(language: Language, loss: Loss, keyless_ballot_ids: Collection[str]) -> Iterator[str]:
    """Yield the lines of the report on lost acts and votes."""
    translate = partial(_format, language)
    lost_acts = loss.acts_on_cases

    yield ""
    if lost_acts:
        yield translate("summary", count=len(lost_acts), cases=len({act.chain for act in lost_acts}))
    else:
        yield translate("only_votes")
    yield from _format_lost_acts(language, loss)

    for act in lost_acts:
        if act.recipients:
            yield _format_act(language, "recipients", act, recipients=act.recipients)
        if act.number:
            yield translate("number_taken" if act.is_number_taken else "number", number=act.number)

    yield from format_open_ballots(language, (ballot for ballot in loss.ballots if ballot.id not in keyless_ballot_ids))
    yield translate("unlisted", since=loss.complete_until)
    if loss.is_accepted:
        yield translate("accepted")


def _format_lost_acts(language: Language, loss: Loss) -> Iterator[str]:
    """List the acts of people, then the automatic ones, each group under its heading."""
    acts_by_people = [act for act in loss.acts_on_cases if act.needs_author]
    if acts_by_people:
        yield _format(language, "by_people")
    for act in acts_by_people:
        name = loss.names_by_account_id.get(act.account_id)
        yield _format_act(language, "act", act, author=f"{name} ({act.account_id})" if name else act.account_id)

    automatic_acts = [act for act in loss.acts_on_cases if not act.needs_author]
    if automatic_acts:
        yield _format(language, "automatic")
    for act in automatic_acts:
        yield _format_act(language, "automatic_act", act)


def _format_act(language: Language, message_key: str, act: LostAct, **params: str) -> str:
    return _format(language, message_key, at=act.at, tag=act.tag, title=act.title, chain=act.chain, **params)


def format_open_ballots(language: Language, ballots: Iterable[UncountedBallot]) -> Iterator[str]:
    for ballot in ballots:
        if voters := ", ".join(f"{name} ({account_id})" for account_id, name in ballot.awaited_names_by_id.items()):
            yield _format(language, "ballot", ballot=ballot.id, voters=voters)


def _format(language: Language, message_key: str, **params: object) -> str:
    return Wording.load().format_message(language, f"console.loss.{message_key}", **params)
