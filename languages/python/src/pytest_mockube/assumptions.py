"""What mockube has to say: its notices about local programs, and the containers whose success was assumed."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from .errors import MockubeError
from .wire import Wire

#: The reports of each running pytest session, innermost last.
_held: list[list[str]] = []


def report_notices(wire: Wire) -> None:
    """Report what a cluster and its forks have said about local programs since the last call."""
    # The cluster may have stopped.
    with suppress(MockubeError):
        for notice in wire.ask("POST", "/mockube/notices")["notices"]:
            _report(notice)


def report_assumptions(wire: Wire) -> None:
    """Report for a cluster and its forks. Call it before the cluster stops."""
    report_notices(wire)
    # The cluster may have stopped.
    with suppress(MockubeError):
        if text := wire.call("assumptions")["text"]:
            _report(text)
    wire.close()


@contextmanager
def holding_reports() -> Iterator[None]:
    """Print reports only after the ``with`` block, because pytest hides the output of tests and fixtures that pass."""
    _held.append([])
    try:
        yield
    finally:
        for text in dict.fromkeys(_held.pop()):
            _print(text)


def _report(text: str) -> None:
    (_held[-1].append if _held else _print)(text)


def _print(text: str) -> None:
    print(f"mockube: {text}", file=sys.stderr, flush=True)
