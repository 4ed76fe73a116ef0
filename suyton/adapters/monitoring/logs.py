"""Logging: one line per event, as plain text or JSON.

No password, token, reason or vote is ever passed to a logger. An exception's message may contain
any of them, so only its type and location are logged.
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
"""The id of the current HTTP request, added to every log line."""

_OWN = frozenset(logging.makeLogRecord({}).__dict__) | {
    *("message", "asctime", "taskName"),
    "color_message",  # uvicorn's copy of the message
}

REPEAT_WARNING_AFTER_SECONDS = 60
MAX_TRACKED_WARNINGS = 1_000
"""How many distinct warnings `RepeatedWarningFilter` tracks before it forgets them all."""


class PlainFormatter(logging.Formatter):
    """``2026-11-23T18:00:00.123Z INFO suyton.worker worker.started key=value``."""

    def format(self, record: logging.LogRecord) -> str:
        """Format the record as one line that ends with its `key=value` data."""
        data = (f"{name}={_quote_if_needed(str(value))}" for name, value in extract_log_data(record).items())
        return " ".join((_format_log_time(record), record.levelname, record.name, _write_message(record), *data))


class JsonFormatter(logging.Formatter):
    """Formats each record as one JSON object per line."""

    def format(self, record: logging.LogRecord) -> str:
        """Format the record as JSON, with the message under `event` next to its data."""
        line = {
            "time": _format_log_time(record),
            "level": record.levelname,
            "logger": record.name,
            "event": _write_message(record),
        }
        return json.dumps(line | extract_log_data(record), ensure_ascii=False, default=str)


FORMATS = {"text": PlainFormatter, "json": JsonFormatter}


def start_logging(level: str, file: Path | None = None, form: Literal["text", "json"] = "text") -> None:
    """Configure logging to standard error, or to `file` if given."""
    handler = logging.StreamHandler() if file is None else logging.FileHandler(file, "a", "utf-8")
    handler.setFormatter(FORMATS[form]())
    handler.addFilter(RepeatedWarningFilter())
    logging.basicConfig(level=level, handlers=[handler], force=True)
    logging.captureWarnings(True)
    # Alembic would otherwise log on every schema check, including each health check.
    logging.getLogger("alembic.runtime.migration").addFilter(lambda record: str(record.msg).startswith("Running"))


def extract_log_data(record: logging.LogRecord) -> dict[str, object]:
    """Return a record's structured data: request, case, `extra` fields and exception."""
    # The Temporal SDK attaches the full workflow or activity info; a few fields are enough.
    run = {**getattr(record, "temporal_workflow", {}), **getattr(record, "temporal_activity", {})}
    data = {called: run[name] for name, called in _TEMPORAL_LOG_FIELDS.items() if name in run}
    data |= {
        name: value
        for name, value in record.__dict__.items()
        if name not in _OWN and not name.lstrip("_").startswith("temporal")
    }
    if request := request_id.get():
        data["request"] = request
    if record.exc_info and record.exc_info[1]:
        data.update(_describe_exception(record.exc_info[1], whole=record.levelno >= logging.ERROR))
    return data


_TEMPORAL_LOG_FIELDS = {"workflow_id": "case", "activity_type": "activity", "attempt": "attempt"}


def _describe_exception(error: BaseException, *, whole: bool) -> dict[str, str]:
    """Return an exception's type and its location in our code; with `whole`, the call path."""
    frames = [
        f"{frame.f_code.co_filename.removeprefix(f'{HOME}/')}:{line}"
        for frame, line in traceback.walk_tb(error.__traceback__)
    ]
    ours = [frame_name for frame_name in frames if frame_name.startswith(_OUR_FILES)] or frames or ["nowhere"]
    return {"fault": type(error).__name__, "at": ">".join(ours if whole else ours[-1:])}


_OUR_FILES = (*(f"{name}/" for name in OURS), "worker.py")


def _write_message(record: logging.LogRecord) -> str:
    """Return the message on one line, without control characters."""
    return "".join(char if char.isprintable() else " " for char in " ".join(record.getMessage().split()))


def _quote_if_needed(value: str) -> str:
    return value if value.isprintable() and " " not in value else json.dumps(value)


def _format_log_time(record: logging.LogRecord) -> str:
    moment = datetime.fromtimestamp(record.created, UTC)
    return f"{moment:%Y-%m-%dT%H:%M:%S}.{moment.microsecond // 1000:03}Z"


class RepeatedWarningFilter(logging.Filter):
    """Rate-limits repeated warnings, which an outage causes many times a second.

    The same warning or error is logged once a minute, with the number suppressed as `also`. At
    DEBUG level nothing is suppressed.
    """

    def __init__(self) -> None:
        super().__init__()
        self._last_logged: dict[tuple[str, ...], tuple[float, int]] = {}

    def filter(self, record: logging.LogRecord) -> bool:
        """Return whether to log this record."""
        if record.levelno < logging.WARNING or logging.root.isEnabledFor(logging.DEBUG):
            return True
        now = time.monotonic()
        fault = record.exc_info and record.exc_info[1]
        where = _describe_exception(fault, whole=False).values() if fault else ()
        # Ignore digits: “retried 7 times” repeats “retried 6 times”.
        line = (record.name, re.sub(r"\d+", "", record.getMessage()), *where)
        logged_at, suppressed = self._last_logged.get(line, (float("-inf"), 0))
        if now - logged_at < REPEAT_WARNING_AFTER_SECONDS:
            self._last_logged[line] = logged_at, suppressed + 1
            return False
        if len(self._last_logged) >= MAX_TRACKED_WARNINGS:
            self._last_logged.clear()
        self._last_logged[line] = now, 0
        if suppressed:
            record.also = suppressed
        return True
