"""Recount a published ballot: ``python recount.py count.json``. Needs only the standard library.

Written from docs/published-count.md alone, as any other program can be. The exit code is 0 if the
totals match the papers, 1 if they do not, and 2 if the file is not a count in a known format.
"""

import argparse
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
    rules_by_award = {line["award_id"]: line["rule"] for line in ballot["rules"]}
    papers = [paper["choices"] for paper in document["papers"]] + document["opinions"]
    separate_choices = {line["nomination_id"]: line["choices"] for line in document.get("lines", ())}
    turnout = len(document["sealed"]) + len(document["opinions"]) if separate_choices else len(papers)
    has_quorum = _has_quorum(ballot, rules_by_award, turnout)

    lines = []
    for candidate in ballot["slate"]:
        nomination_id = candidate["nomination_id"]
        choices = [paper[nomination_id] for paper in papers if nomination_id in paper]
        choices += separate_choices.get(nomination_id, [])
        lines.append(_count_candidate(ballot, candidate, rules_by_award[candidate["award_id"]], choices, has_quorum))

    for award in ballot["rules"]:
        limited_lines = []
        for line in lines:
            if line["nomination_id"] in award.get("exempt_ids", ()):
                line["is_exempt"] = True
            elif line["award_id"] == award["award_id"]:
                limited_lines.append(line)
        within_quota(limited_lines, award["rule"], document)
    return lines


def _has_quorum(ballot, rules_by_award, turnout):
    """Return whether enough voters took part for the strictest quorum of the awards on the ballot."""
    counts_presence = ballot["voter_role"] == "council_member" and not ballot.get("quorum_by_votes")
    attendance = max(len(ballot["roll"]), turnout) if counts_presence else turnout
    shares = [rules_by_award[candidate["award_id"]]["quorum"] for candidate in ballot["slate"]]
    return attendance >= max(least(share, ballot["electorate"]) for share in shares)


def _count_candidate(ballot, candidate, rule, choices, has_quorum):
    """Compute a candidate's line of the tally, before the quota is applied."""
    recusal = rule.get("recusal", "none")
    own_voters = [voter for voter in ballot["roll"] if voter["id"] == candidate["unit_id"]]
    recused_count = len(own_voters) if recusal != "none" else 0
    electorate = ballot["electorate"]
    if recusal == "drops":
        electorate -= recused_count
    votes_needed = max(1, least(rule["threshold"], electorate))

    votes = {choice: choices.count(choice) for choice in ("yes", "no", "abstain")}
    if not has_quorum:
        result = "quorum_missed"
    elif votes["yes"] >= votes_needed:
        result = "carried"
    else:
        result = "below_threshold"

    identity = {field: candidate[field] for field in ("nomination_id", "unit_name", "award_id")}
    line = {**identity, **votes, "needed": votes_needed, "result": result}
    if recused_count:
        line["recused"] = recused_count
    return line


def within_quota(lines, rule, document):
    """Mark the carried lines that exceed the quota or tie for the last place."""
    tie_rule = rule.get("tie", "ranking")
    quota = rule["quota"]
    places_by_id = {}
    if tie_rule == "ranking":
        for place, nomination_ids in enumerate(document["ranking"]):
            places_by_id.update(dict.fromkeys(nomination_ids, place))

    carried_lines = [line for line in lines if line["result"] == "carried"]
    if quota is None or len(carried_lines) <= quota:
        return

    # The best rank sorts first: more yes votes, then the better place in the ranking.
    ranks_by_id = {
        line["nomination_id"]: (-line["yes"], places_by_id.get(line["nomination_id"], len(places_by_id)))
        for line in carried_lines
    }
    ranks = sorted(ranks_by_id.values())
    first_rank_over_quota = ranks[quota]
    is_last_place_tied = quota > 0 and ranks[quota - 1] == first_rank_over_quota

    for line in carried_lines:
        rank = ranks_by_id[line["nomination_id"]]
        if is_last_place_tied and rank == first_rank_over_quota:
            line["result"] = _get_tie_result(rule)
        elif rank >= first_rank_over_quota:
            line["result"] = "over_quota"


def _get_tie_result(rule):
    if rule.get("second_ballots", 0):
        return "tie_again"
    return "tie_open" if rule.get("tie") == "casting" else "tie_lost"


def main():
    parser = argparse.ArgumentParser(description="Recount a published ballot.")
    parser.add_argument("file", help="the published count, such as count.json")
    path = parser.parse_args().file

    try:
        with open(path, encoding="utf-8") as file:
            published_count = json.load(file)
        if published_count["format"] not in (1, 2, 3):
            parser.error("This format is unknown; get a newer recount.py.")
        agrees = counted(published_count) == published_count["tally"]["lines"]
    except OSError as error:
        parser.error(f"{path} cannot be read: {error.strerror}.")
    except (ValueError, KeyError, TypeError):
        parser.error(f"{path} is not a published count; download the count again.")

    print("The totals are those of the papers." if agrees else "The totals are WRONG.")
    return 0 if agrees else 1


if __name__ == "__main__":
    sys.exit(main())
