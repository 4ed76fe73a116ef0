"""``make bench``: one table of what a whole nomination costs, and what the engine alone costs.

``python -m bench eligibility`` measures the eligibility engine alone; it needs no Temporal.
``python -m bench ballots`` measures casting and counting, against bare commits and updates.
``python -m bench papers`` measures drawing a decision by its number of recipients, and a paper
all the way from drawing to the store.
``python -m bench signing`` measures many decisions signed and issued one by one, and in a batch.
``python -m bench pages`` measures every main page in a province of ten years; a number after it says
how many nominations that has, 300,000 where none is given.
``python -m bench past`` measures the feed, proofs and days that are past; a number after it says how many
entries the book has, three million where none is given.
``python -m bench exports`` measures a page beside ten people who take long lists along; a number after
it says how many nominations these have, 6,000 where none is given.
"""

import sys
from collections.abc import Callable

from bench import eligibility, exports, pages, papers, past, signing, whole
from bench.ballots import run
from suyton.process import end

MEASURES: dict[str, Callable[[], None]] = {
    "eligibility": eligibility.report,
    "ballots": run.report,
    "papers": papers.report,
    "signing": signing.report,
}
OF_ANY_SIZE: dict[str, Callable[..., None]] = {
    "past": past.report,
    "pages": pages.report,
    "exports": exports.report,
}


def main() -> None:
    """Measure what the arguments name, or else the whole nomination, and print."""
    match sys.argv[1:]:
        case []:
            whole.report()
        case [name] if name in MEASURES:
            MEASURES[name]()
        case [name, *count] if name in OF_ANY_SIZE:
            OF_ANY_SIZE[name](*map(int, count[:1]))
        case _:
            known = [*MEASURES, *(f"{name} [COUNT]" for name in OF_ANY_SIZE)]
            sys.exit(f"python -m bench [{' | '.join(known)}]")
    end(0)


if __name__ == "__main__":
    main()
