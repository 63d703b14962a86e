"""The lines of pytest's header that say which copy of mockube the tests use."""

import json
import os
import shlex
import subprocess
from pathlib import Path

from . import command
from .durations import start_seconds
from .errors import MockubeError
from .server import is_around


def _own_version() -> str:
    return str(json.loads((command.OWN.parents[2] / "package.json").read_text(encoding="utf-8"))["version"])


def _ask_version(words: list[str]) -> str:
    try:
        result = subprocess.run([*words, "--version"], stdin=subprocess.DEVNULL, capture_output=True, timeout=start_seconds(), check=True)
        return result.stdout.decode().split()[-1]
    except (OSError, subprocess.SubprocessError, IndexError, ValueError):
        return "unknown version"


def _describe(words: list[str], version: str | None = None) -> str:
    place = shlex.join(words)
    if not command.OWN.exists():
        return f"{version or _ask_version(words)} at {place}"
    if Path(words[-1]).resolve() == command.OWN.resolve() or command.is_wheel_script(words[0]):
        return f"{_own_version()} at {place}, the wheel's own copy"
    return f"{version or _ask_version(words)} at {place}, NOT the wheel's own copy, which is {_own_version()}"


def describe_copies(named: str | None, has_args: bool) -> list[str]:
    """Name the copy that ``start`` runs and, if tests fork the cluster of ``mockube exec``, the copy that runs it."""
    try:
        started = _describe(command.find_command(named))
    except MockubeError as error:
        started = str(error).splitlines()[0]
    if has_args or not is_around():
        return [f"mockube: {started}"]
    path, version = os.environ.get("MOCKUBE_EXEC_PATH"), os.environ.get("MOCKUBE_EXEC_VERSION")
    outer = _describe([path], version) if path else "unknown version"
    return [f"mockube: the cluster of `mockube exec`, {outer}", f"mockube, for tests with flags of their own: {started}"]
