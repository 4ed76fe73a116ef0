"""``python -m bench ballots``: the cost of voting, relative to baselines from the same run."""
