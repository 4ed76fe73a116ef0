"""A simulation of a province's year, in which every user works through their task list.

There is no script. Users fetch their tasks and perform the next act; acts on their own initiative,
such as a withdrawal, follow from the dossier's random fate. So a case without a next task gets
stuck as it would in a real office, and is reported at the end.
"""

import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial

from suyton.client import Json, NoAnswer, Refused
from suyton.demo.council_story import STANDING_OFFICER
from suyton.demo.dossiers import Dossier, claims, generate_dossiers
from suyton.demo.phases import Phase
from suyton.demo.player import Echo, Overdue, Player, explain_story_failure
from suyton.demo.proposals import code_subject, open_round, propose
from suyton.demo.province import BAC_KAN, DEMONSTRATIONS
from suyton.demo.province_file import read_province
from suyton.demo.site import Site
from suyton.demo.staff import LISTS, TASK_HANDLERS, Staff
from suyton.demo.subjects import read_subjects
from suyton.domain.errors import EnteredUntold
from suyton.domain.nomination.procedure import CLOSED
from suyton.wording import Language, Wording

CONCURRENT_ACTS = 8
"""The number of acts performed concurrently."""
PATIENCE_SECONDS = 120
"""Give up on a phase after this long without progress. Under load one act can take 30 s."""
PARTIAL_STALL_TIMEOUT_SECONDS = 3
"""The shorter timeout when half of the tasks are skipped, since cases then stall anyway."""
PAUSE_SECONDS = 0.3

PASSED: dict[Phase, frozenset[str]] = {
    Phase.PROPOSALS: frozenset(),
    Phase.VOTING: frozenset({"in_bloc", "in_ballot", "awaiting_fresh_ballot", "acclaimed"}),
    Phase.APPRAISAL: frozenset({"awaiting_unit_decision", "in_appraisal", "returned"}),
    Phase.COUNCIL: frozenset({"awaiting_council", "in_council"}),
    Phase.SIGNING: frozenset({"awaiting_decision", "in_signing"}),
    Phase.CLOSING: frozenset({"in_recovery"}),
}
"""The stages that every case has left once a phase is over."""


@dataclass(frozen=True)
class SeasonOptions:
    """The year to simulate, the phase to stop in, the number of dossiers and the seed."""

    year: int
    until: Phase = Phase.CLOSING
    dossiers: int = 400
    seed: int = 1


def play(base_url: str, wish: SeasonOptions, *, echo: Echo = print, language: Language = "vi") -> int:
    """Simulate a year in the demo at ``base_url``. Return 1 if anything failed or got stuck.

    A second run resumes where the year stands, and repeats nothing.
    """
    password = read_province(BAC_KAN).initial_password
    try:
        with Site(base_url, password) as site:
            province_ids = {one["id"] for one in site.person(STANDING_OFFICER).ask("/provinces")["items"]}
            province = read_province(next(DEMONSTRATIONS[one] for one in DEMONSTRATIONS if one in province_ids))
            player = Player(site, f"season-{wish.year}-{wish.seed}", lambda line: None)
            season = Season(Staff(player, province, wish.year), wish, echo, language)
            season.play()
            return season.tell()
    except (Refused, Overdue, NoAnswer) as error:
        echo(f"\n{explain_story_failure(error, Wording.load(), language)}")
    return 1


class Season:
    """The simulation of one year."""

    def __init__(self, staff: Staff, wish: SeasonOptions, echo: Echo, language: Language) -> None:
        self._staff = staff
        self._wish = wish
        self._echo = echo
        self._language = language
        self._stages = frozenset[str]()
        self._left: dict[str, bool] = {}
        self._seen: Counter[str] = Counter()
        self.refusals: dict[str, Refused] = {}
        """The refused acts that have not succeeded since."""

    def play(self) -> None:
        """Play the phases up to the requested one."""
        staff = self._staff
        staff.player.sign_in(staff.logins())
        for phase in Phase:
            began, done = time.monotonic(), staff.player.done
            is_last = phase is self._wish.until
            if phase is Phase.PROPOSALS:
                self._begin(half=is_last)
            self._stages |= PASSED[phase]
            self._work(phase, half=is_last and phase is not Phase.CLOSING)
            seconds = round(time.monotonic() - began)
            self._say("phase", phase=phase, count=staff.player.done - done, seconds=seconds)
            if is_last:
                return

    def _begin(self, *, half: bool) -> None:
        """Open the rounds and submit the dossiers."""
        staff, options = self._staff, self._wish
        for bloc in staff.province.blocs:
            members = open_round(staff, bloc.id)
            staff.round_of |= dict.fromkeys(members, f"{options.year}.{bloc.id}")
        dossiers = generate_dossiers(
            options.seed, options.dossiers, claims(staff.awards.values()), sorted(staff.round_of), read_subjects()
        )
        sent = dossiers[: len(dossiers) // 2] if half else dossiers
        existing = {(case["award_id"], case["unit_id"], case["subject_id"]): str(case["id"]) for case in staff.cases()}
        self._do({f"propose {one}": partial(self._propose, one, existing) for one in sent})

    def _propose(self, dossier: Dossier, there: Mapping[tuple[str, str, str], str]) -> None:
        whom = dossier.claim.award_id, dossier.unit_id, code_subject(dossier)
        case_id = there.get(whom) or propose(self._staff, dossier)
        self._staff.fates[case_id] = dossier.fate
        self._staff.names[case_id] = dossier.subject_name

    def _work(self, phase: Phase, *, half: bool) -> None:
        """Perform tasks until none is left. With ``half``, skip every second task."""
        staff = self._staff
        so_far = list(Phase)[: list(Phase).index(phase) + 1]
        timeout = PARTIAL_STALL_TIMEOUT_SECONDS if half else PATIENCE_SECONDS
        progressed_at = time.monotonic()
        while True:
            done = staff.player.done
            lists = {str(name): partial(LISTS[name], staff) for name in so_far if name in LISTS}
            self._do(dict(self._tasks(so_far, half=half)))
            self._do(lists)
            if staff.player.done > done:
                progressed_at = time.monotonic()
            elif time.monotonic() - progressed_at > timeout or not self._is_awaited():
                return
            else:
                time.sleep(PAUSE_SECONDS)

    def _tasks(self, phases: list[Phase], *, half: bool) -> Iterator[tuple[str, Callable[[], None]]]:
        """Yield the name and the handler of each open task in these phases."""
        habits = {act: habit for phase in phases for act, habit in TASK_HANDLERS[phase].items()}
        for login, task in self._staff.tasks():
            act, name = task["act"], f"{task['act']} {task['subject']} {login}"
            if act in habits and not (half and self._is_left(act, name)):
                yield name, partial(habits[act], self._staff, login, task)

    def _is_left(self, act: str, name: str) -> bool:
        """Return whether to skip this task: every second task of each kind is skipped."""
        if name not in self._left:
            self._left[name] = self._seen[act] % 2 == 1
            self._seen[act] += 1
        return self._left[name]

    def _do(self, acts: Mapping[str, Callable[[], None]]) -> None:
        """Perform the acts concurrently. Refused ones are retried on the next pass if still due."""

        def attempt(name: str) -> None:
            try:
                acts[name]()
                self.refusals.pop(name, None)
            except Refused as refusal:
                if refusal.code != EnteredUntold.code:  # the act is in the audit log nevertheless
                    self.refusals[name] = refusal

        with ThreadPoolExecutor(CONCURRENT_ACTS) as pool:
            list(pool.map(attempt, acts))

    def _is_awaited(self) -> bool:
        """Return whether any case is still at a stage that it should have left."""
        return any(True for _ in self._staff.cases(*self._stages)) if self._stages else False

    def _say(self, key: str, **facts: object) -> None:
        self._echo(self._staff.player.wording.say(self._language, f"console.season.{key}", **facts))

    def _stage(self, case: Json) -> str:
        return self._staff.player.wording.term(self._language, "stage.office", case["stage"])

    def tell(self) -> int:
        """Print the outcomes by award.

        For a complete year, return 1 if any case is stuck or refused.
        """
        cases = list(self._staff.cases())
        standing: dict[str, Counter[str]] = defaultdict(Counter)
        for case in cases:
            standing[case["award_id"]][self._stage(case)] += 1
        for award_id, stages in standing.items():
            self._echo(f"\n{self._staff.awards[award_id][f'name_{self._language}']}: {stages.total()}")
            for stage, count in stages.most_common():
                self._echo(f"  {count:4} {stage}")
        if self._wish.until is not Phase.CLOSING:
            return 0
        stuck = [one for one in cases if one["stage"] not in CLOSED]
        for case in stuck:
            self._say("stuck", case=case["id"], stage=self._stage(case))
        alike = Counter(one.code for one in self.refusals.values())
        for name, refusal in {one.code: (name, one) for name, one in self.refusals.items()}.values():
            self._say("refused", count=alike[refusal.code], code=refusal.code, name=name, fault=refusal)
        return 1 if stuck or self.refusals else 0
