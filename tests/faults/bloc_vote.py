"""Lead the demonstration's economic bloc to its ballot, and vote in it."""

from suyton.demo.act_player import StoryPlayer
from suyton.demo.stories import bloc_story
from suyton.demo.stories.unfinished_year_story import ECONOMY

ROUND_URL = f"/rounds/{ECONOMY.id}"
BALLOT = f"{ECONOMY.id}.b1"


def play_to_first_paper(player: StoryPlayer) -> None:
    bloc_story.submit_and_check_scores(player, ECONOMY)
    bloc_story.adopt_checked_scores(player, ECONOMY)
    closes_at = {"closes_at": "2090-01-01T00:00:00Z"}
    player.perform_act(ECONOMY.leader_login, f"{ROUND_URL}/ballot", "ballot", closes_at, "")
    assert player.site.get_or_sign_in_user(ECONOMY.leader_login).fetch_json(f"/ballots/{BALLOT}")
    cast(player, 0)


def cast(player: StoryPlayer, place: int) -> None:
    paper = bloc_story.build_scripted_voter_choices(ECONOMY, place)
    voter = ECONOMY.candidates[place].unit_id
    player.perform_act(voter, f"/ballots/{BALLOT}/papers", f"paper:{voter}", {"choices": paper}, "")
