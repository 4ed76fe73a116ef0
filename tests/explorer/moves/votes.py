"""The results that a vote can have. In a ballot box all voters vote alike, so any two winners are tied."""

from itertools import combinations

from suyton.domain.ballot.ballot import Choice, tally_ballot
from suyton.domain.ballot.paper_count import PaperVotes


def list_choices(candidates):
    """Yield every subset of the candidates' ids, with its name in a path, such as `for a and b`."""
    ids = [candidate.nomination_id for candidate in candidates]
    for size in range(len(ids) + 1):
        for chosen in combinations(ids, size):
            yield chosen, f"for {' and '.join(chosen) or 'nobody'}"


def tally_votes(count, chosen):
    """Tally a box in which everybody on the roll supports the chosen candidates, with any written opinions."""
    ballot = count.ballot
    paper = {
        candidate.nomination_id: Choice.YES if candidate.nomination_id in chosen else Choice.NO
        for candidate in ballot.slate
    }
    return tally_ballot(ballot, [*[paper] * len(ballot.roll), *count.opinions], count.ranking)


def list_tallies(count):
    """Yield every tally of a box, with its name in a path. None stands for papers that cannot be decrypted."""
    for chosen, name in list_choices(count.ballot.slate):
        yield tally_votes(count, chosen), name
    yield tally_ballot(count.ballot, []), "without quorum"
    yield None, "undecryptable"


def list_paper_votes(candidates, voters):
    """Yield the figures of minutes in which all candidates win, and of minutes in which all lose."""
    yield tuple(PaperVotes(candidate.nomination_id, yes=voters) for candidate in candidates), "for all"
    yield tuple(PaperVotes(candidate.nomination_id, yes=0, no=voters) for candidate in candidates), "for nobody"


def list_ranked_paper_votes(candidates, voters):
    """Yield minutes in which all lose, and for each candidate minutes in which its rivals have one vote less."""
    ids = [candidate.nomination_id for candidate in candidates]
    yield tuple(PaperVotes(row_id, yes=0, no=voters) for row_id in ids), "for nobody"
    for best_id in ids:
        rivals = [PaperVotes(row_id, yes=voters - 1, no=1) for row_id in ids if row_id != best_id]
        yield (PaperVotes(best_id, yes=voters), *rivals), f"best {best_id}"
