"""Pages of blocs, their yearly rounds, scores and ballots."""
