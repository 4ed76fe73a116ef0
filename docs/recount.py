"""Recount a published ballot: ``python recount.py count.json``. Needs only the standard library.

Written from docs/published-count.md alone, as any other program can be. The exit code is 0 if the
totals match the papers, 1 if they do not, and 2 for an unknown format.
"""

import json
import sys


def least(share, total):
    """Return the smallest integer that reaches (or, with ``more_than``, exceeds) the share."""
    part = share["numerator"] * total
    if share.get("more_than"):
        return part // share["denominator"] + 1
    return -(-part // share["denominator"])


def counted(document):
    """Compute the lines of the tally from the papers and written opinions."""
    ballot = document["ballot"]
    total = document["ballot"]["electorate"]
    rules = {line["award_id"]: line["rule"] for line in ballot["rules"]}
    papers = [paper["choices"] for paper in document["papers"]] + document["opinions"]
    cut = {line["nomination_id"]: line["choices"] for line in document.get("lines", ())}
    cast = len(document["sealed"]) + len(document["opinions"]) if cut else len(papers)
    by_presence = ballot["voter_role"] == "council_member" and not ballot.get("quorum_by_votes")
    present = max(len(ballot["roll"]), cast) if by_presence else cast
    quorum = max(least(rules[one["award_id"]]["quorum"], total) for one in ballot["slate"])
    lines = []
    for one in ballot["slate"]:
        rule = rules[one["award_id"]]
        name = one["nomination_id"]
        said = [paper[name] for paper in papers if name in paper] + cut.get(name, [])
        recusal = rule.get("recusal", "none")
        own = [voter for voter in ballot["roll"] if voter["id"] == one["unit_id"]]
        recused = len(own) if recusal != "none" else 0
        base = total - recused if recusal == "drops" else total
        needed = max(1, least(rule["threshold"], base))
        votes = {choice: said.count(choice) for choice in ("yes", "no", "abstain")}
        carried = "carried" if votes["yes"] >= needed else "below_threshold"
        result = carried if present >= quorum else "quorum_missed"
        names = {name: one[name] for name in ("nomination_id", "unit_name", "award_id")}
        lines.append({**names, **votes, "needed": needed, "result": result})
        if recused:
            lines[-1]["recused"] = recused
    for award_id, rule in rules.items():
        within_quota([line for line in lines if line["award_id"] == award_id], rule, document)
    return lines


def within_quota(lines, rule, document):
    """Mark the carried lines that exceed the quota or tie for the last place."""
    tie = rule.get("tie", "ranking")
    quota = rule["quota"]
    again = rule.get("second_ballots", 0)
    ranks = enumerate(document["ranking"] if tie == "ranking" else ())
    places = {name: place for place, equals in ranks for name in equals}
    passed = [line for line in lines if line["result"] == "carried"]
    if quota is None or len(passed) <= quota:
        return
    merits = {line["nomination_id"]: (-line["yes"], places.get(line["nomination_id"], len(places))) for line in passed}
    order = sorted(merits.values())
    tied = quota > 0 and order[quota - 1] == order[quota]
    for line in passed:
        if tied and merits[line["nomination_id"]] == order[quota]:
            left = "tie_open" if tie == "casting" else "tie_lost"
            line["result"] = "tie_again" if again else left
        elif merits[line["nomination_id"]] >= order[quota]:
            line["result"] = "over_quota"


if __name__ == "__main__":
    with open(sys.argv[1], encoding="utf-8") as file:
        published = json.load(file)
    if published["format"] not in (1, 2):
        print("This format is unknown; get a newer recount.py.")
        sys.exit(2)
    agrees = counted(published) == published["tally"]["lines"]
    print("The totals are those of the papers." if agrees else "The totals are WRONG.")
    sys.exit(0 if agrees else 1)
