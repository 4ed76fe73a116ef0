"""The ground on which a proposal is made unless the unit chooses another."""

from suyton.domain.record.record import Answer, Verdict


def choose_ground_id(verdict: Verdict) -> str:
    """Choose the first ground that the record proves; else the first that it does not rule out; else the first.

    The verdict must be one on all grounds. Returns "" if the award has none for this nominee.
    """
    answers: dict[str, set[Answer]] = {}
    for finding in verdict.findings:
        if finding.ground_id:
            answers.setdefault(finding.ground_id, set()).add(finding.answer)

    def rank(ground_id: str) -> tuple[bool, bool]:
        return Answer.NOT_ELIGIBLE in answers[ground_id], answers[ground_id] != {Answer.ELIGIBLE}

    return min(answers, key=rank, default="")
