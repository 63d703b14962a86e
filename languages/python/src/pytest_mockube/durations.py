"""Convert between Python durations and mockube's duration strings."""

import os
import re
from datetime import timedelta

type Duration = float | timedelta | str

TIMEOUT_VARIABLE = "MOCKUBE_WAIT_TIMEOUT_MS"
START_TIMEOUT_VARIABLE = "MOCKUBE_START_TIMEOUT_MS"

_UNITS = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
_PART = re.compile(r"(\d+\.?\d*|\.\d+)(ns|us|µs|ms|s|m|h)")


def seconds(length: Duration) -> float:
    if isinstance(length, timedelta):
        return length.total_seconds()
    if not isinstance(length, str):
        return length
    if length != "0" and (not length or _PART.sub("", length)):
        raise ValueError(f"invalid duration {length!r}: use seconds, a timedelta, or a text such as '1m30s'")
    return sum(float(number) * _UNITS[unit] for number, unit in _PART.findall(length))


def _seconds_from(variable: str, default_ms: int) -> float:
    value = os.environ.get(variable) or str(default_ms)
    if not value.isdecimal():
        raise ValueError(f"{variable} must be a number of milliseconds, but is {value!r}")
    return min(int(value), 2**31 - 1) / 1000


def default_wait_seconds() -> float:
    """Return the default timeout, as in ``cluster/time/wait-timeout.ts``, for a wait that spans several requests."""
    return _seconds_from(TIMEOUT_VARIABLE, 4000)


def start_seconds() -> float:
    """Return how long mockube may take to start."""
    return _seconds_from(START_TIMEOUT_VARIABLE, 30_000)


def go_text(length: Duration | None) -> str | None:
    """Format seconds or a timedelta as a Go duration. A string such as ``"1h30m"`` is returned unchanged."""
    return length if length is None or isinstance(length, str) else f"{round(seconds(length) * 1000)}ms"
