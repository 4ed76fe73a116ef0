"""The log: one line an event, for people or as JSON.

No password, token, reason or choice is ever given to a logger. The message of a fault may repeat
any of them, so a fault is told by its kind and its place in the code, never by its words.
"""

import json
import logging
import re
import time
import traceback
from contextvars import ContextVar
from datetime import UTC, datetime
from pathlib import Path
from typing import Literal

from suyton.process import HOME, OURS

request_id: ContextVar[str] = ContextVar("request_id", default="")
"""The request being answered; every line that is logged meanwhile names it."""

_OWN = frozenset(logging.makeLogRecord({}).__dict__) | {
    *("message", "asctime", "taskName"),
    "color_message",  # uvicorn's, the message again
}

SAID_AGAIN_AFTER_SECONDS = 60
REMEMBERED = 1_000
"""Different warnings that are kept in mind; past this all are forgotten."""


class PlainFormatter(logging.Formatter):
    """``2026-11-23T18:00:00.123Z INFO suyton.worker worker.started key=value``."""

    def format(self, record: logging.LogRecord) -> str:
        """The line, with its data at its end."""
        data = (f"{name}={_one_word(str(value))}" for name, value in data_of(record).items())
        return " ".join(
            (_moment(record), record.levelname, record.name, _write_message(record), *data)
        )


class JsonFormatter(logging.Formatter):
    """The same as one JSON object a line."""

    def format(self, record: logging.LogRecord) -> str:
        """``event`` is what happened; beside it stands its data."""
        line = {
            "time": _moment(record),
            "level": record.levelname,
            "logger": record.name,
            "event": _write_message(record),
        }
        return json.dumps(line | data_of(record), ensure_ascii=False, default=str)


FORMATS = {"text": PlainFormatter, "json": JsonFormatter}


def start_logging(
    level: str, file: Path | None = None, form: Literal["text", "json"] = "text"
) -> None:
    """Log to standard error, or to ``file`` where a person reads the console."""
    handler = logging.StreamHandler() if file is None else logging.FileHandler(file, "a", "utf-8")
    handler.setFormatter(FORMATS[form]())
    handler.addFilter(SaidOnce())
    logging.basicConfig(level=level, handlers=[handler], force=True)
    logging.captureWarnings(True)
    # Each look at the schema, as for every question about health, would write that it begins.
    logging.getLogger("alembic.runtime.migration").addFilter(
        lambda record: str(record.msg).startswith("Running")
    )


def data_of(record: logging.LogRecord) -> dict[str, object]:
    """What a line is about: request, case, whatever the caller gave as ``extra``, and the fault."""
    # The Temporal SDK attaches whole descriptions of the run; these words say enough.
    run = {**getattr(record, "temporal_workflow", {}), **getattr(record, "temporal_activity", {})}
    data = {called: run[name] for name, called in _OF_A_RUN.items() if name in run}
    data |= {
        name: value
        for name, value in record.__dict__.items()
        if name not in _OWN and not name.lstrip("_").startswith("temporal")
    }
    if request := request_id.get():
        data["request"] = request
    if record.exc_info and record.exc_info[1]:
        data.update(_fault(record.exc_info[1], whole=record.levelno >= logging.ERROR))
    return data


_OF_A_RUN = {"workflow_id": "case", "activity_type": "activity", "attempt": "attempt"}


def _fault(fault: BaseException, *, whole: bool) -> dict[str, str]:
    """Tell the kind of a fault, and where in our own code it came from; ``whole`` gives the way
    there too."""
    way = [
        f"{frame.f_code.co_filename.removeprefix(f'{HOME}/')}:{line}"
        for frame, line in traceback.walk_tb(fault.__traceback__)
    ]
    ours = [place for place in way if place.startswith(_OUR_FILES)] or way or ["nowhere"]
    return {"fault": type(fault).__name__, "at": ">".join(ours if whole else ours[-1:])}


_OUR_FILES = (*(f"{name}/" for name in OURS), "worker.py")


def _write_message(record: logging.LogRecord) -> str:
    """The message on one line, without signs that a terminal would obey."""
    return "".join(
        sign if sign.isprintable() else " " for sign in " ".join(record.getMessage().split())
    )


def _one_word(value: str) -> str:
    return value if value.isprintable() and " " not in value else json.dumps(value)


def _moment(record: logging.LogRecord) -> str:
    moment = datetime.fromtimestamp(record.created, UTC)
    return f"{moment:%Y-%m-%dT%H:%M:%S}.{moment.microsecond // 1000:03}Z"


class SaidOnce(logging.Filter):
    """While something is away the same is tried, and fails, many times a second.

    The same warning is written once a minute, with how often it was not (``also``). At DEBUG
    every one is written.
    """

    def __init__(self) -> None:
        super().__init__()
        self._said: dict[tuple[str, ...], tuple[float, int]] = {}

    def filter(self, record: logging.LogRecord) -> bool:
        """Whether this line is written."""
        if record.levelno < logging.WARNING or logging.root.isEnabledFor(logging.DEBUG):
            return True
        now = time.monotonic()
        fault = record.exc_info and record.exc_info[1]
        where = _fault(fault, whole=False).values() if fault else ()
        # “retried 7 times” says what “retried 6 times” has said.
        line = (record.name, re.sub(r"\d+", "", record.getMessage()), *where)
        said_at, left_out = self._said.get(line, (float("-inf"), 0))
        if now - said_at < SAID_AGAIN_AFTER_SECONDS:
            self._said[line] = said_at, left_out + 1
            return False
        if len(self._said) >= REMEMBERED:
            self._said.clear()
        self._said[line] = now, 0
        if left_out:
            record.also = left_out
        return True
