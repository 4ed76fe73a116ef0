"""Every time-out and retry policy, named, with its reason."""

from datetime import timedelta
from typing import TypedDict

from temporalio.common import RetryPolicy


class Quickly(TypedDict):
    """Options of a local activity."""

    start_to_close_timeout: timedelta
    schedule_to_close_timeout: timedelta
    retry_policy: RetryPolicy


class Patiently(TypedDict):
    """Options of a regular activity."""

    start_to_close_timeout: timedelta
    retry_policy: RetryPolicy


class AtLength(TypedDict):
    """Options of an activity that works for minutes and says so meanwhile."""

    schedule_to_close_timeout: timedelta
    heartbeat_timeout: timedelta
    retry_policy: RetryPolicy


QUICKLY = Quickly(
    # One transaction takes milliseconds; a lock may queue for some seconds.
    start_to_close_timeout=timedelta(seconds=10),
    # Past this the database is away: stop holding the workflow task and wait as an activity does.
    schedule_to_close_timeout=timedelta(seconds=15),
    retry_policy=RetryPolicy(initial_interval=timedelta(milliseconds=50), maximum_attempts=5),
)
"""Reading and writing the register: a local activity costs a third of a regular one."""

PATIENTLY = Patiently(
    start_to_close_timeout=timedelta(seconds=30),
    # The act was accepted and must be written some day; only a refusal ends it.
    retry_policy=RetryPolicy(
        initial_interval=timedelta(seconds=1), maximum_interval=timedelta(minutes=1)
    ),
)
"""The same work while the database is away for long."""

WITH_THE_PORTAL = Patiently(
    # It works for some twenty seconds, and may then still wait for a dossier's last answers.
    start_to_close_timeout=timedelta(minutes=3),
    retry_policy=PATIENTLY["retry_policy"],
)
"""Telling the public-service portal, which may be slow."""

AT_LENGTH = AtLength(
    # The next one begins a day later.
    schedule_to_close_timeout=timedelta(hours=20),
    # A worker that was killed is missed after this long, and another one begins anew.
    heartbeat_timeout=timedelta(minutes=1),
    retry_policy=RetryPolicy(
        initial_interval=timedelta(seconds=10), maximum_interval=timedelta(minutes=10)
    ),
)
"""Walking the whole book."""

IN_SPELLS = AtLength(
    # One spell takes ten minutes, and one that no worker takes up is still to be done.
    schedule_to_close_timeout=timedelta(days=365),
    heartbeat_timeout=timedelta(minutes=1),
    retry_policy=RetryPolicy(
        initial_interval=timedelta(seconds=1), maximum_interval=timedelta(minutes=1)
    ),
)
"""Telling others what happens."""

START_WITHIN = timedelta(minutes=1)
"""A workflow whose starting act was refused has nothing to do and ends after this long."""

PLACED_WITHIN = timedelta(seconds=5)
"""A recipient learns in milliseconds that it is in a draft; past this something keeps it."""

PLACED_PAUSE = timedelta(milliseconds=100)
"""Between two looks at whether every recipient has learnt of the draft."""

PLACED_SOON = 50
"""While more recipients than these have not learnt of the draft, nobody is kept waiting for it."""

SIGNALS_AT_ONCE = 20
"""A long list signals this many nominations at a time, so that other cases get their turn."""

COUNT_AGAIN_AFTER = timedelta(minutes=15)
"""Papers that do not open stay so until somebody brings back the folder of keys."""

COUNT_WITHIN = timedelta(days=1)
"""Past this the keys are lost: a body that waits for its result votes again."""

RECEIPTS_KEPT = 200
"""Receipts carried when a workflow goes on as new. Older ones are found in the register."""

CASE_BYTES = 1_000_000
"""How long a case may grow by what people write. Past 2 MB it could not go on as new, and stood still;
the rules and receipts that it brings along take a part of that."""

SHORT_BYTES = 2_000
"""What an act may still add to a case that is longer."""

NAMED_AT_ONCE = 100
"""Nominations read in one answer: 300 of them came to 385 kB, and the server warns at 256 kB."""
