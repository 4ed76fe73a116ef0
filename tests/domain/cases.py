"""People, rules and cases for the domain's tests; each function gives one whole, valid thing."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal

from suyton.domain.ballot.ballot import AwardBallotRule, Ballot, Candidate, Choice, Ranking, Tally, Voter, tally_ballot
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.signing_certificates import BoundCertificate, Certificate
from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Act, CaseT, Step
from suyton.domain.record.fact_acts import Subject
from suyton.domain.request import Request
from suyton.domain.roles_and_permissions import Actor, Appointment, Assignment, Role
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.award_rules import Citation, Limit, Ratio, SubjectKind, TieRule
from suyton.domain.rules.rulebook import AwardRule, BallotRule, CandidateRule, Rulebook
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.units.organisation import BlocYear, Council, Seat
from tests.factories.blanks import FLAG, MERIT, blank_decision, blank_nomination, blank_round, blank_sitting
from tests.support.acting import act_of

NOW = datetime(2023, 12, 27, 7, 0, tzinfo=UTC)
"""14:00 in Hanoi on the afternoon of the conference."""

HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
PROVINCE = "bac-kan"
BODY = "so-noi-vu"
"""The id of the province's standing body."""
COUNCIL = "hoi-dong-tdkt"
BLOC = "vhxh"
LEADER_UNIT = "so-giao-duc"
DEPUTY_UNIT = "so-khoa-hoc"
UNIT = "ban-dan-toc"
"""The unit that is usually nominated."""
OTHER_UNIT = "so-y-te"
"""The last of the bloc's four units."""
AGENCY = "cong-an-tinh"
"""The provincial police, an agency that is consulted about nominations."""
UNITS = (LEADER_UNIT, DEPUTY_UNIT, UNIT, OTHER_UNIT)
SCOPE_OF = {
    Role.UNIT_OFFICER: UNIT,
    Role.BLOC_LEADER: f"{BLOC}/2023",
    Role.BLOC_DEPUTY: f"{BLOC}/2023",
    Role.STANDING_OFFICER: BODY,
    Role.AGENCY_OFFICER: AGENCY,
    Role.COUNCIL_SECRETARY: COUNCIL,
    Role.COUNCIL_MEMBER: COUNCIL,
    Role.CHAIRMAN: PROVINCE,
    Role.VICE_CHAIRMAN: PROVINCE,
    Role.RECORDS_CLERK: PROVINCE,
    Role.DRAFT_REVIEWER: BODY,
    Role.AUDITOR: PROVINCE,
    Role.ADMINISTRATOR: PROVINCE,
}
"""Where each role is held in these cases."""

PACK = {"pack_id": "test-pack", "pack_sha256": "0" * 64, "pack_reason": "the test says so"}
"""The fields that tie a case to its rule pack."""
SOURCE = Citation("made for a test", confirmed=False)


def build_actor(
    role: Role,
    scope_id: str = "",
    *,
    account_id: str = "",
    since: datetime = NOW - 30 * DAY,
    until: datetime | None = None,
) -> Actor:
    """An account that holds one role, at its usual scope unless another is given."""
    scope = scope_id or SCOPE_OF[role]
    return Actor(
        account_id or f"{role.value}@{scope}", f"Holder of {role.value}", (Appointment(role, scope, since, until),)
    )


def build_act(actor: Actor, reason: str = "", at: datetime = NOW, key: str = "k1") -> Act:
    return Act(key, actor, at, reason)


def apply_request(
    case: CaseT, request: Request[CaseT], rules: Rulebook | None = None, at: datetime = NOW
) -> Step[CaseT]:
    """Apply a user's request to a case, and return the step, whose ``state`` is the new case."""
    return request.validate_and_apply(case, act_of(request, at), rules or build_rulebook())


def build_document(kind: str, digit: str = "a") -> DocumentReference:
    """Build a reference to a PDF whose hash repeats ``digit``, so that another digit means another file."""
    return DocumentReference(sha256=digit * 64, size=10, media_type="application/pdf", name=f"{kind}.pdf", kind=kind)


def build_ballot_rule(
    threshold: Ratio = Ratio(1, 2),
    quorum: Ratio = Ratio(2, 3),
    quota: int | None = None,
    tie: TieRule = TieRule.RANKING,
) -> BallotRule:
    return BallotRule(threshold, quorum, secret=True, quota=quota, citation=SOURCE, tie=tie)


def build_award_rule(
    award_id: str = FLAG,
    candidates: CandidateRule = CandidateRule.ANY_MEMBER,
    bloc: BallotRule | None = None,
    council: BallotRule | None = None,
) -> AwardRule:
    return AwardRule(
        id=award_id,
        name_vi=award_id,
        name_en=award_id,
        candidates=candidates,
        dossier=("submission_letter", "achievement_report"),
        bloc_ballot=bloc or build_ballot_rule(),
        council_ballot=council or build_ballot_rule(),
        decided_by="chairman",
        citation=SOURCE,
    )


def build_rulebook(*awards: AwardRule, days_off: tuple[date, ...] = ()) -> Rulebook:
    """Build rules whose limits are all 20 working days, by default with the awards ``FLAG`` and ``MERIT``."""
    limit = Limit(20, SOURCE)
    return Rulebook(
        pack_id="test-pack",
        pack_sha256="0" * 64,
        chosen_because="the test says so",
        awards=awards or (build_award_rule(FLAG, CandidateRule.TOP_SCORER), build_award_rule(MERIT)),
        score_maximum=Limit(100, SOURCE),
        appraisal_limit_working_days=limit,
        supplement_limit_working_days=limit,
        signing_limit_working_days=limit,
        reminder_before_working_days=limit,
        days_off=days_off,
    )


def build_nomination(stage: NominationStage = NominationStage.NEW) -> Nomination:
    """Build the nomination of ``UNIT`` for the emulation flag of 2023, at this stage."""
    blank = blank_nomination(f"2023.{BLOC}", UNIT, FLAG, NOW - DAY, unit_name="Ban Dân tộc", **PACK)
    returned_from = NominationStage.IN_BLOC if stage is NominationStage.RETURNED else None
    return replace(blank, stage=stage, council_id=COUNCIL, returned_from=returned_from)


def build_nominations_in_bloc() -> tuple[Nomination, ...]:
    """One that lies before the bloc and may stand whatever its score."""
    return (replace(build_nomination(NominationStage.IN_BLOC), award_id=MERIT),)


def build_score_line(unit_id: str, self_score: str = "", cross: str = "", final: str = "") -> ScoreLine:
    """Build a unit's line of scores; an empty string is a score that is not given yet."""

    def number(text: str) -> Decimal | None:
        return Decimal(text) if text else None

    return ScoreLine(
        unit_id, f"Unit {unit_id}", self_score=number(self_score), cross_score=number(cross), final_score=number(final)
    )


def build_round(stage: RoundStage = RoundStage.NEW, scores: tuple[ScoreLine, ...] = ()) -> BlocRound:
    """Build the round of ``BLOC`` in 2023, with its four ``UNITS``."""
    year = BlocYear(
        bloc_id=BLOC, year=2023, leader_unit_id=LEADER_UNIT, deputy_unit_id=DEPUTY_UNIT, member_unit_ids=UNITS
    )
    blank = blank_round(year, NOW - DAY, bloc_name="Culture and Society", **PACK)
    scores = scores or tuple(map(build_score_line, UNITS))
    return replace(blank, stage=stage, scores=scores, scores_due_at=NOW + 5 * DAY)


def build_candidate(name: str = UNIT, award_id: str = FLAG) -> Candidate:
    """Build a line of a ballot or agenda for the unit ``name``."""
    return Candidate(f"n.{name}.{award_id}", name, f"Unit {name}", award_id)


def build_ballot(
    slate: tuple[Candidate, ...],
    *,
    electorate: int,
    rules: dict[str, BallotRule] | None = None,
    voter_role: Role = Role.UNIT_OFFICER,
    roll: tuple[Voter, ...] = (),
) -> Ballot:
    """Build a secret ballot that is open for a day from `NOW`; by default the four `UNITS` vote."""
    chosen = rules or {item.award_id: build_ballot_rule() for item in slate}
    return Ballot(
        id=f"2023.{BLOC}.b1",
        owner=f"round:2023.{BLOC}",
        workflow_id=f"round:2023.{BLOC}",
        slate=slate,
        rules=tuple(AwardBallotRule(award, rule) for award, rule in chosen.items()),
        voter_role=voter_role,
        roll=roll or tuple(Voter(unit, unit) for unit in UNITS),
        electorate=electorate,
        opens_at=NOW,
        closes_at=NOW + DAY,
        secret=True,
    )


def tally_of(box: Ballot, cast: int, votes: Sequence[int], ranking: Ranking = ()) -> Tally:
    """The count of so many papers: of them this many say yes to each candidate, the others no."""
    papers = [
        {
            candidate.nomination_id: Choice.YES if voter < yes else Choice.NO
            for candidate, yes in zip(box.slate, votes, strict=True)
        }
        for voter in range(cast)
    ]
    return tally_ballot(box, papers, ranking)


def build_council_member(number: int) -> Actor:
    return build_actor(Role.COUNCIL_MEMBER, account_id=f"uy-vien-{number:02}")


def build_sitting(stage: SittingStage = SittingStage.NEW, seats: int = 15) -> Sitting:
    """Build the sitting ``s-1``, which meets tomorrow on two nominations; its members are ``uy-vien-01`` and up."""
    held = tuple(Seat(f"uy-vien-{n:02}", f"Member {n}", "member") for n in range(1, seats + 1))
    return blank_sitting(
        "s-1",
        Council(id=COUNCIL, name="Emulation Council", province_id=PROVINCE, founding_decision="1/QĐ", seats=held),
        NOW - DAY,
        agenda=(build_candidate(), build_candidate("so-y-te", MERIT)),
        stage=stage,
        meets_at=NOW + DAY,
        pack_id="test-pack",
        closes_at=NOW + 2 * DAY if stage is SittingStage.VOTING else None,
    )


def build_decision(stage: DecisionStage = DecisionStage.NEW, signer: Role = Role.VICE_CHAIRMAN) -> Decision:
    """Build the decision ``d-1``, which grants the flag to `UNIT` (nomination ``n1``) and `OTHER_UNIT` (``n2``)."""
    return blank_decision(
        "d-1",
        FLAG,
        "Flag 2023",
        NOW - DAY,
        recipients=(Recipient("n1", UNIT, "Ban Dân tộc"), Recipient("n2", OTHER_UNIT, "Sở Y tế")),
        signer_id=f"{signer.value}@{PROVINCE}",
        signer_name="The signer",
        stage=stage,
        signer_role=signer,
    )


def build_assignment(
    signer_id: str = f"{Role.VICE_CHAIRMAN.value}@{PROVINCE}",
    province_id: str = PROVINCE,
    since: datetime = NOW - DAY,
    until: datetime | None = NOW + DAY,
) -> Assignment:
    """Build the chairman's assignment of signing, by default to the vice-chairman and valid ``NOW``."""
    return Assignment(
        id="a-1",
        province_id=province_id,
        chairman_id=f"{Role.CHAIRMAN.value}@{PROVINCE}",
        signer_id=signer_id,
        valid_from=since,
        valid_to=until,
    )


def certificate(digit: str = "c") -> Certificate:
    """Build a signing certificate that is valid at `NOW` and whose fingerprint repeats ``digit``."""
    return Certificate(
        fingerprint=digit * 64,
        subject="CN=Lê Thị Hạnh",
        issuer="CN=An authority",
        serial="01",
        valid_from=NOW - DAY,
        valid_to=NOW + 365 * DAY,
    )


def bound_certificate(holder: str = f"{Role.VICE_CHAIRMAN.value}@{PROVINCE}") -> BoundCertificate:
    """Build a certificate that was bound to ``holder`` yesterday."""
    return BoundCertificate(holder, PROVINCE, certificate(), NOW - DAY)


def subject() -> Subject:
    """The unit's own record."""
    return Subject(
        id=UNIT,
        kind=SubjectKind.COLLECTIVE,
        name="Ban Dân tộc",
        unit_id=UNIT,
        standing_body_id=SCOPE_OF[Role.STANDING_OFFICER],
    )


LEADER = build_actor(Role.BLOC_LEADER)
DEPUTY = build_actor(Role.BLOC_DEPUTY)
