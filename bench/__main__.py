"""``make bench``: one table of what a whole nomination costs, and what the engine alone costs.

``python -m bench --against COMMIT`` runs this checkout and another version at the same moment, and
compares their counts and processor time. ``python -m bench --help`` lists the options of both.
``python -m bench december`` measures acts on cold and warm cases among 15,000 open ones.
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
``python -m bench lists`` measures convening, drafting and issuing a long list; a number after it says
how many names that has, 400 where none is given.
"""

import argparse
import sys
from collections.abc import Callable
from dataclasses import replace

from bench import against, eligibility, exports, long_lists, pages, papers, past, signing, whole
from bench.ballots import run
from bench.december import run as december
from bench.measuring import at_least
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
    "lists": long_lists.report,
}


def measure_whole() -> None:
    """Measure whole nominations as the options say."""
    parser = argparse.ArgumentParser(
        "python -m bench", description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    add = parser.add_argument
    add("--against", metavar="VERSION", help="a commit, or the folder of a checkout")
    add("--blocs", type=at_least(1), default=whole.SHAPE.blocs, help="at once (%(default)s)")
    add("--units", type=at_least(3), default=whole.SHAPE.units, help="in a bloc (%(default)s)")
    add(
        "--sql",
        type=at_least(0),
        default=0,
        metavar="N",
        help="list the N most frequent statements",
    )
    asked = parser.parse_args()
    shape = replace(whole.SHAPE, blocs=asked.blocs, units=asked.units)
    if asked.against:
        against.report(asked.against, shape, asked.sql)
    else:
        whole.report(shape, asked.sql)


def main() -> None:
    """Measure what the arguments name, or else the whole nomination, and print."""
    match sys.argv[1:]:
        case []:
            measure_whole()
        case [option, *_] if option.startswith("-"):
            measure_whole()
        case ["december", *options]:
            december.report(options)
        case [name] if name in MEASURES:
            MEASURES[name]()
        case [name, *count] if name in OF_ANY_SIZE:
            OF_ANY_SIZE[name](*map(int, count[:1]))
        case _:
            known = [
                "--help",
                "december [--help]",
                *MEASURES,
                *(f"{name} [COUNT]" for name in OF_ANY_SIZE),
            ]
            sys.exit(f"python -m bench [{' | '.join(known)}]")
    end(0)


if __name__ == "__main__":
    main()
