"""Locate the ``mockube`` command, and implement the one that the wheel installs."""

import os
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from .errors import MockubeError

VARIABLE = "MOCKUBE_COMMAND"
#: The server bundled with a released wheel. It does not exist in a source checkout.
OWN = Path(__file__).parent / "mockube" / "dist" / "cli" / "main.js"
#: The Node bundled with a platform wheel.
OWN_NODE = Path(__file__).parent / "mockube" / "runtime" / "node"
#: The largest size of a script that an installer generates. On Windows, it is an executable.
MAX_SCRIPT_BYTES = 1 << 20

HELP = f"""Install it in one of these ways:
  - unpack mockube's archive, and put its bin folder on your PATH
  - run `npm link` in a clone of mockube: this puts it on your PATH
  - install the npm package mockube in this project: it is then found in node_modules
  - name the command, for example {VARIABLE}="node /path/to/mockube/dist/cli/main.js\""""


def find_command(named: str | None = None) -> list[str]:
    """
    Return the program and arguments that start mockube.

    Tries ``named``, ``MOCKUBE_COMMAND``, ``node_modules``, the PATH and the bundled server, in that order.
    """
    named = named or os.environ.get(VARIABLE)
    if named:
        # Do not split a path that contains spaces.
        words = [named] if os.path.isfile(named) else shlex.split(named, posix=os.name == "posix")
        program = shutil.which(words[0]) if words else None
        if not program:
            raise MockubeError(f"The command {named!r} was not found. It was set as the command that starts mockube.\n{HELP}")
        return [program, *words[1:]]
    found = _in_project(Path.cwd()) or _on_path()
    # A copy from npm cannot run without Node, but a platform wheel's can.
    if found and OWN_NODE.exists() and not shutil.which("node") and _script_contains(found, b"#!/usr/bin/env node"):
        return _bundled()
    return [found] if found else _bundled()


def main() -> int | str:
    """Run the bundled server. It never looks for another mockube, because that search would find this command."""
    try:
        command = [*_bundled(), *sys.argv[1:]]
        if os.name == "posix":
            # mockube replaces this process, so it gets the signals and notices when the caller exits.
            os.execv(command[0], command)
        # Windows sends Ctrl-C to both processes, and mockube needs time to stop.
        signal.signal(signal.SIGINT, lambda *_: None)
        return subprocess.call(command)
    except MockubeError as error:
        return str(error)
    except OSError as error:
        return f"mockube cannot run {command[0]}: {error.strerror}"


def _bundled() -> list[str]:
    if not OWN.exists():
        raise MockubeError(f"The command mockube was not found.\n{HELP}")
    node = str(OWN_NODE) if OWN_NODE.exists() else shutil.which("node")
    if not node:
        raise MockubeError(
            "mockube needs Node 26 or newer, and the command node was not found. "
            "Put Node on your PATH, or install the wheel for your platform, which includes it."
        )
    return [node, str(OWN)]


def _on_path() -> str | None:
    """Search the PATH. A wheel skips the command that wheels install, which must not hide a mockube further on."""
    for folder in os.get_exec_path():
        found = shutil.which("mockube", path=folder)
        if found and not (OWN.exists() and is_wheel_script(found)):
            return found
    return None


def is_wheel_script(program: str) -> bool:
    return _script_contains(program, b"from pytest_mockube.command import")


def _script_contains(program: str, text: bytes) -> bool:
    try:
        with open(program, "rb") as file:
            return text in file.read(MAX_SCRIPT_BYTES)
    except OSError:
        return False


def _in_project(folder: Path) -> str | None:
    """Search as ``npx`` does. Running mockube directly lets it detect when the test process exits."""
    for place in (folder, *folder.parents):
        found = shutil.which("mockube", path=str(place / "node_modules" / ".bin"))
        if found:
            return found
    return None
