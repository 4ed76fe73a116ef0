"""The same marks give the same outcome online and on paper, whatever happens between vote, entry and confirmation.

Two situations are not compared, and docs/regulation.md and docs/working-on-paper.md state them as limits:
a case that is withdrawn and comes back, and one that is held or withdrawn before a past sitting is entered.
"""

import pytest

from tests.domain.ballot.seeded_vote import BlocVote, CouncilVote, Disturbances

FAMILIES = {
    "bloc": (BlocVote, Disturbances()),
    "bloc, setbacks": (BlocVote, Disturbances(setbacks=True)),
    "bloc, late dossiers": (BlocVote, Disturbances(late_dossiers=True)),
    "bloc, replaced count": (BlocVote, Disturbances(wrong_count="replace")),
    "bloc, annulled results": (BlocVote, Disturbances(wrong_count="annul")),
    "bloc, annulled results and online ballot": (BlocVote, Disturbances(wrong_count="annul and vote online")),
    "bloc, setbacks and replaced count": (BlocVote, Disturbances(setbacks=True, wrong_count="replace")),
    "bloc, everything": (BlocVote, Disturbances(setbacks=True, late_dossiers=True, wrong_count="replace")),
    "council": (CouncilVote, Disturbances()),
    "council, setbacks": (CouncilVote, Disturbances(setbacks=True)),
    "council, annulled results": (CouncilVote, Disturbances(wrong_count="annul")),
}
SEEDS = [
    pytest.param(range(25), id="few", marks=pytest.mark.slow),
    pytest.param(range(25, 200), id="many", marks=[pytest.mark.slow, pytest.mark.exhaustive]),
]


@pytest.mark.parametrize("seeds", SEEDS)
@pytest.mark.parametrize("family", FAMILIES)
def test_the_same_marks_give_the_same_outcome(family, seeds):
    vote_class, disturbances = FAMILIES[family]
    for seed in seeds:
        online = vote_class(seed, disturbances).play_online()
        on_paper = vote_class(seed, disturbances).play_on_paper()
        assert on_paper == online, f"seed {seed}"
