"""The acts on a bloc's round: launch, register, score, vote, settle a tie, report.

The acts in `main_steps.py` give only a total score, and those in `score_sheets.py` score by the bloc's table.
"""

from suyton.domain.round.requests.base import Endings as Endings
from suyton.domain.round.requests.base import OnCandidates as OnCandidates
from suyton.domain.round.requests.base import OnRound as OnRound
from suyton.domain.round.requests.changes_and_undo import ChangeMembers as ChangeMembers
from suyton.domain.round.requests.changes_and_undo import ExtendBallot as ExtendBallot
from suyton.domain.round.requests.changes_and_undo import ExtendScoring as ExtendScoring
from suyton.domain.round.requests.changes_and_undo import TakeBackRoundAct as TakeBackRoundAct
from suyton.domain.round.requests.cross_checks import AssignChecks as AssignChecks
from suyton.domain.round.requests.cross_checks import DisputeCheck as DisputeCheck
from suyton.domain.round.requests.cross_checks import suggest_cross_checkers as suggest_cross_checkers
from suyton.domain.round.requests.main_steps import AddMinutes as AddMinutes
from suyton.domain.round.requests.main_steps import Adoption as Adoption
from suyton.domain.round.requests.main_steps import AdoptScores as AdoptScores
from suyton.domain.round.requests.main_steps import CrossCheckScore as CrossCheckScore
from suyton.domain.round.requests.main_steps import OpenBallot as OpenBallot
from suyton.domain.round.requests.main_steps import OpenRound as OpenRound
from suyton.domain.round.requests.main_steps import ReportRound as ReportRound
from suyton.domain.round.requests.main_steps import SubmitSelfScore as SubmitSelfScore
from suyton.domain.round.requests.on_paper import ConfirmPaperCount as ConfirmPaperCount
from suyton.domain.round.requests.on_paper import EnterPaperCount as EnterPaperCount
from suyton.domain.round.requests.on_paper import RefusePaperCount as RefusePaperCount
from suyton.domain.round.requests.planning import LaunchYear as LaunchYear
from suyton.domain.round.requests.planning import OpenScoring as OpenScoring
from suyton.domain.round.requests.planning import Register as Register
from suyton.domain.round.requests.planning import ReviewYear as ReviewYear
from suyton.domain.round.requests.tie_breaking import BreakTie as BreakTie
from suyton.domain.round.requests.tie_breaking import HoldSecondBallot as HoldSecondBallot

REQUESTS: tuple[type[OnRound], ...] = (
    LaunchYear,
    Register,
    ReviewYear,
    OpenScoring,
    OpenRound,
    SubmitSelfScore,
    AssignChecks,
    CrossCheckScore,
    DisputeCheck,
    ExtendScoring,
    AdoptScores,
    OpenBallot,
    ExtendBallot,
    BreakTie,
    HoldSecondBallot,
    EnterPaperCount,
    ConfirmPaperCount,
    RefusePaperCount,
    ReportRound,
    AddMinutes,
    ChangeMembers,
    TakeBackRoundAct,
)
"""The acts on a round, other than those on score sheets."""
