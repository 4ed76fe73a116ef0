"""Rate limits for sign-in, public pages and exports."""

import asyncio
import ipaddress
import math
import threading
import time
from collections import OrderedDict
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager
from dataclasses import dataclass, field
from functools import partial
from weakref import WeakValueDictionary

from anyio import CapacityLimiter

from suyton.services.errors import ExportsBusy, SignInRefused, TooManyAttempts, TooManyRequests

MAX_TRACKED_CALLERS = 10_000
"""Callers tracked per rate limit; the least recently seen is evicted first."""

_IPV6_PREFIX_BITS = 64
"""One IPv6 subscriber gets a /64 network, which counts as one caller (RFC 6177)."""


@dataclass
class _Bucket:
    tokens: float
    filled_at: float


class RateLimit:
    """A per-process token bucket for each IP address or name: ``burst`` tokens, one more per ``seconds_per_token``."""

    def __init__(
        self,
        burst: int,
        seconds_per_token: float,
        clock: Callable[[], float] = time.monotonic,
        make_error: Callable[..., Exception] = TooManyRequests,
    ) -> None:
        self._burst = burst
        self._seconds_per_token = seconds_per_token
        self._clock = clock
        self._make_error = make_error
        self._buckets: OrderedDict[str, _Bucket] = OrderedDict()
        self._lock = threading.Lock()
        self._attempt_locks: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()

    def consume_token(self, caller: str) -> None:
        """Take a token, or raise the refusal with the seconds until the next one."""
        seconds = self._consume_or_get_wait_seconds(get_rate_limit_key(caller))
        if seconds:
            raise self._make_error(seconds=str(seconds))

    @contextmanager
    def count_failed_attempt(self, caller: str, failure_type: type[Exception]) -> Iterator[None]:
        """Take a token up front, to limit concurrent attempts; refund it unless ``failure_type`` is raised."""
        self.consume_token(caller)
        has_failed = False
        try:
            yield
        except failure_type:
            has_failed = True
            raise
        finally:
            with self._lock:
                bucket = self._buckets.get(get_rate_limit_key(caller))
                if bucket and not has_failed:
                    bucket.tokens += 1

    def get_attempt_lock(self, caller: str) -> asyncio.Lock:
        """Return the lock that serialises a caller's attempts.

        Without it, concurrent correct attempts would exhaust the limit on failures.
        """
        return self._attempt_locks.setdefault(caller, asyncio.Lock())

    def _consume_or_get_wait_seconds(self, caller: str) -> int:
        with self._lock:
            now = self._clock()
            bucket = self._buckets.pop(caller, None) or _Bucket(self._burst, now)
            new_tokens = (now - bucket.filled_at) / self._seconds_per_token
            bucket = _Bucket(min(self._burst, bucket.tokens + new_tokens), now)
            self._buckets[caller] = bucket
            while len(self._buckets) > MAX_TRACKED_CALLERS:
                self._buckets.popitem(last=False)

            if bucket.tokens < 1:
                # A refused request costs no token, so a retry after the stated delay succeeds.
                return max(1, math.ceil((1 - bucket.tokens) * self._seconds_per_token))
            bucket.tokens -= 1
            return 0


def get_rate_limit_key(caller: str) -> str:
    """Return the IP address itself, or its /64 network for IPv6."""
    try:
        ip_address = ipaddress.ip_address(caller.partition("%")[0])
    except ValueError:
        return caller
    if isinstance(ip_address, ipaddress.IPv6Address):
        if ip_address.ipv4_mapped is not None:
            return str(ip_address.ipv4_mapped)
        return str(ipaddress.ip_network((ip_address, _IPV6_PREFIX_BITS), strict=False))
    return str(ip_address)


MAX_CONCURRENT_EXPORTS = 2
"""Each export takes a CPU away from page requests."""
EXPORT_RETRY_AFTER_SECONDS = 15


class ExportSlots:
    """Limits how many long lists and packages are exported concurrently."""

    def __init__(self) -> None:
        self._free_slots = threading.BoundedSemaphore(MAX_CONCURRENT_EXPORTS)

    @contextmanager
    def hold_slot(self) -> Iterator[None]:
        """Hold an export slot for the ``with`` block; raise ExportsBusy if none is free."""
        if not self._free_slots.acquire(blocking=False):
            raise ExportsBusy(seconds=str(EXPORT_RETRY_AFTER_SECONDS))
        try:
            yield
        finally:
            self._free_slots.release()


@dataclass(frozen=True)
class PublicLimits:
    """Rate limits per IP address for the public endpoints."""

    lookups: RateLimit = field(default_factory=lambda: RateLimit(60, 2.0))
    """Lookups by code and published lists: a burst of 60, then 30 a minute."""
    file_checks: RateLimit = field(default_factory=lambda: RateLimit(10, 15.0))
    """File verifications, which are CPU-heavy: a burst of 10, then 4 a minute."""
    tiles: RateLimit = field(default_factory=lambda: RateLimit(600, 0.2))
    """Transparency log tiles of 256 entries: a burst of 600, then 5 a second."""


MAX_LOGIN_LENGTH = 200
"""No login is longer; the rate-limit key is truncated to this length."""

_make_attempt_limit = partial(RateLimit, make_error=TooManyAttempts)


@dataclass(frozen=True)
class SignInLimits:
    """Rate limits for wrong passwords. See docs/security.md for the reasons."""

    password_checks: CapacityLimiter = field(default_factory=lambda: CapacityLimiter(2))
    """Limits concurrent password checks (a CPU and 64 MB each) without blocking the shared thread pool."""

    per_account_and_device: RateLimit = field(default_factory=lambda: _make_attempt_limit(8, 60.0))
    """Per account and device or IP address: a burst of 8, then one a minute."""
    per_ip_address: RateLimit = field(default_factory=lambda: _make_attempt_limit(40, 15.0))
    """Per IP address, for all accounts; a whole office may share one."""
    per_account: RateLimit = field(default_factory=lambda: _make_attempt_limit(40, 60.0))
    """Per account, from unknown devices."""

    @asynccontextmanager
    async def limit_password_attempt(self, login: str, ip_address: str, device: str) -> AsyncIterator[None]:
        """Count a password attempt, which is wrong if the block raises SignInRefused.

        ``device`` identifies a browser where the account has signed in before. It has its own
        limit, so that an attacker elsewhere cannot lock the user out.

        Raises:
            TooManyAttempts: with the seconds to wait.
        """
        login = login[:MAX_LOGIN_LENGTH]
        caller_key = f"{login} {device or get_rate_limit_key(ip_address)}"
        async with self.per_account_and_device.get_attempt_lock(caller_key):
            with ExitStack() as attempt_counters:
                attempt_counters.enter_context(
                    self.per_account_and_device.count_failed_attempt(caller_key, SignInRefused)
                )
                if not device:
                    attempt_counters.enter_context(self.per_ip_address.count_failed_attempt(ip_address, SignInRefused))
                    attempt_counters.enter_context(self.per_account.count_failed_attempt(login, SignInRefused))
                yield
