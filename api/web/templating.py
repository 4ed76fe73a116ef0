"""The Jinja environment, and template helpers for names, URLs and pending tasks."""

import json
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import asdict, dataclass
from datetime import datetime
from functools import cache
from hashlib import sha256
from importlib.metadata import version
from pathlib import Path
from urllib.parse import quote, unquote, urlencode

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from jinja2.bccache import Bucket, FileSystemBytecodeCache

from api.services.queries.display_names import Names
from api.services.queries.explanations import DeadlineSources
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentReference
from suyton.domain.rules.terms import Citation
from suyton.domain.task import Task

TEMPLATES = Path(__file__).parents[1] / "templates"
STATIC = Path(__file__).parents[1] / "static"


class CompiledTemplates(FileSystemBytecodeCache):
    """Caches compiled templates in ``__pycache__`` if writable, as compiling takes seconds.

    The cache key includes Jinja's version and this file's hash.
    """

    def __init__(self) -> None:
        here = Path(__file__)
        made_by = sha256(version("jinja2").encode() + here.read_bytes()).hexdigest()[:12]
        super().__init__(str(here.with_name("__pycache__")), f"%s.{made_by}.jinja")

    def dump_bytecode(self, bucket: Bucket) -> None:
        with suppress(OSError):
            super().dump_bytecode(bucket)


@cache
def build_environment() -> Environment:
    """Return the process's Jinja environment, so that templates are compiled once."""
    environment = Environment(
        loader=FileSystemLoader(TEMPLATES),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        auto_reload=False,
        bytecode_cache=CompiledTemplates(),
    )
    environment.filters.update(field_time=field_time, kept=serialize_paper_reference)
    environment.globals.update(
        case_address=case_address,
        gathered=gather_tasks,
        task_address=task_address,
        paper_address=paper_address,
    )
    environment.globals["static"] = f"/static/{static_version()}"
    return environment


def static_version() -> str:
    """Hash the static files, for cache busting in their URLs."""
    every = (file.read_bytes() for file in sorted(STATIC.iterdir()))
    return sha256(b"".join(every)).hexdigest()[:12]


def field_time(at: datetime | None) -> str:
    """Format a time for a ``datetime-local`` input, in Vietnam time; "" for None."""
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
"""URL patterns of acts that are not done on the case's own page."""


def case_address(chain: str) -> str:
    """Return the page URL of ``noun:id``, or "" if it has no page."""
    noun, _, subject = chain.partition(":")
    if noun == "assignment":
        return f"/assignments#{quote(subject)}"
    return f"{_FOLDERS[noun]}/{quote(subject)}" if noun in _FOLDERS else ""


def case_at(path: str) -> str:
    """Return the ``noun:id`` that a path belongs to, or "". Inverse of `case_address`."""
    _, folder, case, *_ = f"{unquote(path)}//".split("/")
    nouns = {folder: noun for noun, folder in _FOLDERS.items()}
    return f"{nouns[f'/{folder}']}:{case}" if case and f"/{folder}" in nouns else ""


def task_address(task: Task) -> str:
    """Return the URL at which a task is done. The fragment opens the act's form."""
    if task.act in _WHERE_DONE:
        scope, _, year = task.scope_id.partition("/")
        params = {"id": task.subject.partition(":")[2], "scope": scope, "year": year}
        return _WHERE_DONE[task.act].format_map(
            {name: quote(value) for name, value in params.items()}
        )
    return f"{case_address(task.subject)}#{task.act}"


def paper_address(paper: DocumentReference) -> str:
    """Return a stored paper's download URL, with its original file name."""
    query = urlencode({"name": paper.name}) if paper.name else ""
    return f"/papers/{paper.sha256}" + (f"?{query}" if query else "")


@dataclass(frozen=True)
class Awaited:
    """A pending act, with who must do it and by when."""

    act: str
    role: str
    since: datetime
    until: datetime | None
    people: tuple[str, ...]
    """Units, bodies, or persons by name."""
    source: Citation | None = None
    """The clause behind the deadline; None if the deadline was set by hand."""


def gather_tasks(tasks: Iterable[Task], names: Names, dues: DeadlineSources) -> list[Awaited]:
    """Group tasks with the same act, role and times into one row each, keeping the order."""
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


def serialize_paper_reference(paper: DocumentReference) -> str:
    """Serialise a stored paper's reference for the hidden form field ``kept``."""
    return json.dumps(asdict(paper), ensure_ascii=False)
