"""How a page is made: its template, and how names, addresses and what is awaited are said."""

import json
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import asdict, dataclass
from datetime import date, datetime
from functools import cache, cached_property
from hashlib import sha256
from importlib.metadata import version
from pathlib import Path
from urllib.parse import quote, unquote, urlencode

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from jinja2.bccache import Bucket, FileSystemBytecodeCache

from api.explaining import DeadlineSources
from suyton.domain.authority import BLOC_ROLES, Role
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentReference
from suyton.domain.rules.terms import Citation
from suyton.domain.task import Task
from suyton.domain.units.organisation import Bloc, Province, UnitHistories
from suyton.persistence.accounts import Accounts
from suyton.persistence.register_queries import RegisterQueries

TEMPLATES = Path(__file__).parent / "templates"
STATIC = Path(__file__).parent / "static"


class CompiledTemplates(FileSystemBytecodeCache):
    """Kept beside Python's own compiled files, where those can be written: compiling them all
    takes seconds. They hold for one version of Jinja and of this file."""

    def __init__(self) -> None:
        here = Path(__file__)
        made_by = sha256(version("jinja2").encode() + here.read_bytes()).hexdigest()[:12]
        super().__init__(str(here.with_name("__pycache__")), f"%s.{made_by}.jinja")

    def dump_bytecode(self, bucket: Bucket) -> None:
        with suppress(OSError):
            super().dump_bytecode(bucket)


@cache
def build_environment() -> Environment:
    """One environment for the process; templates are compiled once."""
    environment = Environment(
        loader=FileSystemLoader(TEMPLATES),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        auto_reload=False,
        bytecode_cache=CompiledTemplates(),
    )
    environment.filters.update(field_time=field_time, kept=kept_value)
    environment.globals.update(
        case_address=case_address,
        gathered=gather_tasks,
        task_address=task_address,
        paper_address=paper_address,
    )
    environment.globals["static"] = f"/static/{static_version()}"
    return environment


def static_version() -> str:
    """Changes with whatever lies in the folder, so that a browser may keep each file for long."""
    every = (file.read_bytes() for file in sorted(STATIC.iterdir()))
    return sha256(b"".join(every)).hexdigest()[:12]


def field_time(at: datetime | None) -> str:
    """A moment as a ``datetime-local`` field holds it, in Vietnam time; empty for none."""
    return "" if at is None else at.astimezone(HANOI).strftime("%Y-%m-%dT%H:%M")


_FOLDERS = {
    "nomination": "/nominations",
    "round": "/rounds",
    "ballot": "/ballots",
    "sitting": "/sittings",
    "decision": "/decisions",
    "subject": "/subjects",
    "unit": "/units",
    "bloc": "/blocs",
    "movement": "/movements",
    "exemplar": "/exemplars",
    "account": "/people",
    "province": "/provinces",
    "subscription": "/subscriptions",
}

_WHERE_DONE = {
    "submit_self_score": "/rounds/{id}/mine/submit_self_score",
    "cross_check_score": "/rounds/{id}/mine/cross_check_score",
    "adopt_scores": "/rounds/{id}/scores#decide",
    "place_on_fresh_ballot": "/rounds/{year}.{scope}",
    "place_on_agenda": "/sittings/new",
    "give_opinion": "/sittings/{id}/opinion",
    "place_on_decision": "/decisions/new",
    "nominate_for_movement": "/movements/{id}/proposal?unit_id={scope}",
    "write_exemplar": "/exemplars/{id}/edit",
    "record_consent": "/exemplars/{id}/edit#record_consent",
    "publish_exemplar": "/exemplars/{id}/edit#publish_exemplar",
    "confirm_uptake": "/exemplars/{id}/edit#confirm_uptake",
    "report_uptake": "/exemplars/{id}/uptake?unit_id={scope}",
    "sign": "/signing?act=sign&decision_id={id}",
    "sign_on_paper": "/decisions/{id}",
    "issue": "/signing?act=issue&decision_id={id}",
}
"""Acts done on another page than the case's own."""


def case_address(chain: str) -> str:
    """The page of ``noun:id``; empty for a subject without a page of its own."""
    noun, _, subject = chain.partition(":")
    if noun == "assignment":
        return f"/assignments#{quote(subject)}"
    return f"{_FOLDERS[noun]}/{quote(subject)}" if noun in _FOLDERS else ""


def case_at(path: str) -> str:
    """The case ``noun:id`` that a page lies under; empty for none. Undoes :func:`case_address`."""
    _, folder, case, *_ = f"{unquote(path)}//".split("/")
    nouns = {folder: noun for noun, folder in _FOLDERS.items()}
    return f"{nouns[f'/{folder}']}:{case}" if case and f"/{folder}" in nouns else ""


def task_address(task: Task) -> str:
    """Where a person does this task; the form is opened by its act's name."""
    if task.act in _WHERE_DONE:
        scope, _, year = task.scope_id.partition("/")
        place = {"id": task.subject.partition(":")[2], "scope": scope, "year": year}
        return _WHERE_DONE[task.act].format_map({name: quote(said) for name, said in place.items()})
    return f"{case_address(task.subject)}#{task.act}"


def paper_address(paper: DocumentReference) -> str:
    """Where a stored paper can be fetched, under the name it was sent with."""
    asked = urlencode({"name": paper.name}) if paper.name else ""
    return f"/papers/{paper.sha256}" + (f"?{asked}" if asked else "")


class Names:
    """Names of units, blocs, bodies and people; an id that is not known is shown as it stands."""

    def __init__(self, records: RegisterQueries, accounts: Accounts, today: date) -> None:
        self._records = records
        self._accounts = accounts
        self._today = today

    @cached_property
    def histories(self) -> UnitHistories:
        return self._records.unit_histories()

    @cached_property
    def units(self) -> dict[str, str]:
        """Each unit's own name of today, by id. One that has ended has its last."""
        every = self.histories.by_id.values()
        return {unit.unit_id: unit.name_on(self._today) for unit in every}

    @cached_property
    def blocs(self) -> dict[str, Bloc]:
        return {bloc.id: bloc for bloc in self._records.blocs()}

    @cached_property
    def provinces(self) -> dict[str, Province]:
        return {province.id: province for province in self._records.provinces()}

    def unit(self, unit_id: str) -> str:
        return self.units.get(unit_id, unit_id)

    def unit_short(self, unit_id: str) -> str:
        """What fits over a column; the whole name where it has no short one."""
        unit = self.histories.by_id.get(unit_id)
        return (unit.short_name_on(self._today) if unit else "") or self.unit(unit_id)

    def to_choose(self, unit_ids: Iterable[str]) -> list[tuple[str, str]]:
        """Units to choose from, each with its name."""
        return [(unit_id, self.unit(unit_id)) for unit_id in unit_ids]

    def units_listed(self, unit_ids: Iterable[str]) -> str:
        return ", ".join(map(self.unit, unit_ids))

    def is_active(self, unit_id: str) -> bool:
        """Whether the unit has not ended; one that is not known is taken to go on."""
        unit = self.histories.by_id.get(unit_id)
        return unit is None or unit.is_active_on(self._today)

    def unit_printed(self, unit_id: str) -> str:
        """What a unit is called today: as itself, or as the unit that carries it on."""
        if unit_id not in self.units:
            return unit_id
        return self.histories.printed_on(unit_id, self._today)

    def bloc(self, bloc_id: str) -> str:
        return self.blocs[bloc_id].name if bloc_id in self.blocs else bloc_id

    def scope(self, role: str, scope_id: str) -> str:
        """The unit, bloc or body at which a role is held, or on whose behalf someone acted."""
        if role in {Role.UNIT_OFFICER, Role.AGENCY_OFFICER}:
            return self.unit(scope_id)
        if role in BLOC_ROLES:
            bloc_id, _, year = scope_id.partition("/")
            return f"{self.bloc(bloc_id)}, {year}" if year else self.bloc(bloc_id)
        if scope_id.startswith("sitting:"):
            return self._records.sitting(scope_id.removeprefix("sitting:")).council_name
        return self._bodies.get(scope_id) or self.people.get(scope_id, scope_id)

    @cached_property
    def people(self) -> dict[str, str]:
        """Names by account id."""
        return self._accounts.names()

    @cached_property
    def _bodies(self) -> dict[str, str]:
        found: dict[str, str] = {}
        for province in self.provinces.values():
            found[province.id] = province.name
            found[province.standing_body_id] = province.standing_body_name
            if province.council_id:
                found[province.council_id] = self._records.council(province.council_id).name
        return found


@dataclass(frozen=True)
class Awaited:
    """One act that is awaited, from whom, since when, until when."""

    act: str
    role: str
    since: datetime
    until: datetime | None
    people: tuple[str, ...]
    """Units, bodies, or persons by name."""
    source: Citation | None = None
    """The clause that the time rests on; None where whoever opened the matter set it."""


def gather_tasks(tasks: Iterable[Task], names: Names, dues: DeadlineSources) -> list[Awaited]:
    """Tasks for the same act with the same times, as one line each, in the order given."""
    groups: dict[tuple[str, str, datetime, datetime | None], list[str]] = {}
    sources: dict[tuple[str, str, datetime, datetime | None], Citation | None] = {}
    for task, source in dues.behind(tasks).items():
        who = names.people.get(task.account_id) or names.scope(task.role, task.scope_id)
        same = (task.act, task.role, task.since, task.until)
        groups.setdefault(same, []).append(who)
        sources.setdefault(same, source)
    return [
        Awaited(*same, tuple(dict.fromkeys(people)), sources[same])
        for same, people in groups.items()
    ]


def kept_value(paper: DocumentReference) -> str:
    """A stored paper as the hidden field ``kept`` carries it."""
    return json.dumps(asdict(paper), ensure_ascii=False)
