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

import subprocess
import sys

from bench import exports, pages, papers, past, signing, whole
from bench.ballots import run
from bench.eligibility import measured, table
from suyton.process import end


def main() -> None:
    """Measure what the arguments name, or else the whole nomination, and print."""
    if sys.argv[1:] == ["eligibility"]:
        print(table(measured()))
        return
    if sys.argv[1:] == ["ballots"]:
        for part in run.report():
            print(f"{part}\n", flush=True)
        end(0)
    if sys.argv[1:] == ["papers"]:
        print(papers.table(), "\n", flush=True)
        # In a process of its own, whose memory is that of these papers alone.
        subprocess.run([sys.executable, "-m", "bench.issued_paper"], check=True)
        return
    if sys.argv[1:] == ["signing"]:
        print(signing.report(), flush=True)
        end(0)
    if sys.argv[1:2] == ["pages"]:
        print(pages.report(*map(int, sys.argv[2:3])), flush=True)
        end(0)
    if sys.argv[1:2] == ["past"]:
        print(past.report(*map(int, sys.argv[2:3])), flush=True)
        end(0)
    if sys.argv[1:2] == ["exports"]:
        print(exports.report(*map(int, sys.argv[2:3])), flush=True)
        end(0)
    if sys.argv[1:]:
        sys.exit(
            "python -m bench [eligibility | ballots | papers | signing | past [COUNT] | pages [COUNT]"
            " | exports [COUNT]]"
        )
    print(whole.report(), flush=True)
    end(0)


if __name__ == "__main__":
    main()
