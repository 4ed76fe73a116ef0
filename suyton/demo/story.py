"""The 2023 conference, played from its first proposal to its last notice through the public API."""

from pathlib import Path

from suyton.client import Json, NoAnswer, Refused
from suyton.demo import bloc_story, council_story, score_table_story
from suyton.demo.player import Echo, Overdue, Player, explain_story_failure
from suyton.demo.province import BAC_KAN
from suyton.demo.province_file import read_province
from suyton.demo.site import Site
from suyton.demo.story_file import Story, read_story
from suyton.demo.verdict import differences
from suyton.wording import Wording

STORIES = {"bac-kan-2023": Path(__file__).with_name("bac_kan_2023.toml")}
"""The story files, by the name that ``suyton story`` takes."""


def play(base_url: str, *, echo: Echo = print, name: str = "bac-kan-2023") -> int:
    """Play a story against the service at ``base_url``, and return the exit status.

    0: all results match the article. 1: something differs, or the service refused or was
    unreachable; the reason goes to ``echo``. Playing again repeats no act.

    Raises:
        KeyError: there is no story of this name.
    """
    story = read_story(STORIES[name])
    try:
        with Site(base_url, read_province(BAC_KAN).initial_password) as site:
            player = Player(site, story.id, echo)
            echo(f"\n■ {story.title}")
            found = play_and_compare_story(player, story)
    except (Refused, Overdue, NoAnswer) as error:
        echo(f"\n{explain_story_failure(error, Wording.load())}")
        return 1
    for difference in found:
        echo(f"✗ Khác với bài báo: {difference}")
    echo(_summary(player, story, found))
    return 1 if found else 0


def play_and_compare_story(player: Player, story: Story) -> list[str]:
    """Play the story to its end, and return its differences from the article."""
    _bloc(player, story)
    nominations = [_list_named(story, decision.award_id) for decision in story.decisions]
    sitting = _council(player, story, [one for several in nominations for one in several])
    signed = _decisions(player, story, nominations)
    player.step("comparison")
    return list(differences(player, story, sitting, signed))


def _bloc(player: Player, story: Story) -> None:
    script = story.round
    player.step("scoring")
    bloc_story.open_round(player, script)
    bloc_story.propose_all(player, script)
    score_table_story.score_by_table(player, script)
    player.step("conference")
    _print_tally(player, bloc_story.vote(player, script))
    bloc_story.report(player, script)


def _council(player: Player, story: Story, nominations: list[str]) -> Json:
    player.step("council")
    for nomination in nominations:
        council_story.appraise(player, nomination)
    sitting = council_story.convene(player, story.round.id, nominations)
    player.sign_in((*story.sitting.present, *story.sitting.opinions))
    council_story.open_vote(player, sitting, story.sitting.present)
    ended = council_story.vote(player, sitting, story.sitting)
    _print_tally(player, ended, f"/{story.sitting.members}")
    return ended


def _print_tally(player: Player, case: Json, out_of: str = "") -> None:
    for line in case["tally"]["lines"] if case["tally"] else ():
        result = player.term("result", line["result"]).lower()
        player.note(f"{line['unit_name']}: {line['yes']}{out_of} phiếu thuận, {result}")


def _decisions(player: Player, story: Story, nominations: list[list[str]]) -> list[Json]:
    player.step("signing")
    drafted = []
    for script, recipients in zip(story.decisions, nominations, strict=True):
        step = f"{story.round.id}:{script.award_id}"
        drafted.append((script, council_story.draft(player, step, script, recipients)))
    return [council_story.sign(player, decision, script) for script, decision in drafted]


def _list_named(story: Story, award_id: str) -> list[str]:
    """List the nominations that the article names for an award, in the script's order."""
    units = [one.unit_id for one in story.article.outcomes if one.award_id == award_id]
    return [
        bloc_story.nomination_id(story.round, candidate)
        for candidate in story.round.candidates
        if candidate.award_id == award_id and candidate.unit_id in units
    ]


def _summary(player: Player, story: Story, found: list[str]) -> str:
    counts = f"{player.done} việc vừa làm, {player.found_done} việc đã có từ trước"
    if found:
        return f"\n✗ {len(found)} điểm khác với bài báo ({counts}). Not as the article says."
    return f"\n✓ Kết quả đúng như bài báo ({counts}). As the article says: {story.article.source}."
