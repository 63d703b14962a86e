"""The one address of a test process, which ``mockube redirect`` serves (``testing/redirect``)."""

import json
import subprocess
import tempfile
import threading
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from typing import Any

from .cluster import Cluster
from .errors import MockubeError
from .guard import OwnProcess
from .server import stop_process

type Selection = Mapping[str, Any]

#: Requests wait for the next cluster.
LATER: Selection = {"serve": "later"}
NO_FIXTURE: Selection = {
    "serve": "nothing",
    "reason": "the running test asked for no cluster. Add the cluster fixture to its parameters, or mark it with @pytest.mark.mockube",
}
_CONCURRENT: Selection = {
    "serve": "nothing",
    "reason": "concurrent tests cannot share the address in KUBECONFIG, so it serves none of them. Use cluster.client or cluster.kubeconfig",
}


def serving(cluster: Cluster) -> Selection:
    return {"serve": "cluster", "url": cluster.url, "ca": cluster.ca, "token": cluster.token}


class Redirect:
    """Starts the forwarder, and selects what it serves."""

    def __init__(self, command: Sequence[str]) -> None:
        self._log = tempfile.TemporaryFile()  # noqa: SIM115
        self._process = OwnProcess([*command, "redirect"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self._log, bufsize=0)
        self._lock = threading.Lock()
        self._scopes: list[tuple[object, Selection]] = []
        self._has_ended_test = False
        self._allows_writes = False
        address = self._read()
        self.kubeconfig: str = address["kubeconfig"]
        self.url: str = address["url"]

    @contextmanager
    def scope(self, selection: Selection, test: object = None) -> Iterator[None]:
        """Serve ``selection`` during a ``with`` block, unless a later scope overrides it."""
        self._scopes.append((test, selection))
        try:
            self._update(delayed=False)
            yield
        finally:
            self._scopes.remove((test, selection))
            self._has_ended_test |= test is not None
            self._update(delayed=True)

    @contextmanager
    def allowing_writes(self) -> Iterator[None]:
        """Let a ``with`` block write to the base cluster, which is otherwise refused between tests."""
        if not self._is_between_tests():
            yield
            return
        self._allows_writes = True
        try:
            self._update(delayed=True)
            yield
        finally:
            self._allows_writes = False
            self._update(delayed=True)

    def stop(self) -> None:
        stop_process(self._process)
        for file in (self._process.stdin, self._process.stdout, self._log):
            if file:
                file.close()

    def _is_between_tests(self) -> bool:
        if not self._has_ended_test or self._allows_writes or not self._scopes:
            return False
        return all(test is None or selection is LATER for test, selection in self._scopes)

    def _update(self, delayed: bool) -> None:
        assert self._process.stdin
        with self._lock:
            selection = self._scopes[-1][1] if self._scopes else {"serve": "default"}
            if len({test for test, _ in self._scopes if test is not None}) > 1:
                selection = _CONCURRENT
            # If the process has ended, reading reports why.
            with suppress(OSError):
                self._process.stdin.write(json.dumps({**selection, "delayed": delayed, "betweenTests": self._is_between_tests()}).encode() + b"\n")
            if error := self._read().get("error"):
                raise MockubeError(f"mockube_redirect cannot switch to the cluster: {error}")

    def _read(self) -> Any:
        assert self._process.stdout
        for line in self._process.stdout:
            # A wrapper such as npx may print lines of its own.
            if line.startswith(b"{"):
                return json.loads(line)
        self._log.seek(0)
        output = self._log.read().decode(errors="replace").strip()
        raise MockubeError(f"`mockube redirect` has ended. Its output:\n{output}")
