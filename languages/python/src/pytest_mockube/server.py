"""Start mockube in a subprocess, or find the cluster provided by ``mockube exec``."""

import atexit
import base64
import os
import re
import shutil
import ssl
import subprocess
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from .assumptions import report_assumptions, report_notices
from .cluster import Cluster
from .command import find_command
from .durations import START_TIMEOUT_VARIABLE, start_seconds
from .errors import MockubeError
from .folder import make_folder
from .guard import OwnProcess
from .wire import Wire

STOP_SECONDS = 10.0
#: Keeps the kubeconfig of ``mockube exec`` after ``mockube_redirect`` has replaced it, also for the workers of pytest-xdist.
EXEC_KUBECONFIG = "MOCKUBE_EXEC_KUBECONFIG"


def start(args: Sequence[str] = (), *, command: str | None = None) -> Cluster:
    """
    Start an in-memory cluster, which runs until ``stop()`` is called or this process exits.

    ``args`` are passed to ``mockube up`` as flags. Under ``mockube exec``, the existing cluster is forked instead,
    unless there are ``args``.
    """
    folder = make_folder()
    try:
        cluster = (None if args else _around(folder)) or _process(find_command(command), args, folder)
    except BaseException:
        _remove(folder)
        raise
    cluster._before_stop(lambda: report_assumptions(cluster._wire))
    atexit.register(_remove, folder)
    # In case the caller never stops the cluster.
    atexit.register(cluster.stop)
    cluster.on_stop(lambda: atexit.unregister(cluster.stop))
    return cluster


def _remove(folder: Path) -> None:
    shutil.rmtree(folder, ignore_errors=True)


def _told_around() -> dict[str, Any] | None:
    """Return the connection details that ``mockube exec`` passes in the environment, if any."""
    kubeconfig = os.environ.get(EXEC_KUBECONFIG) or os.environ.get("KUBECONFIG")
    if not (os.environ.get("MOCKUBE_URL") and kubeconfig and os.path.isfile(kubeconfig)):
        return None
    told = _read(Path(kubeconfig).read_text(encoding="utf-8"))
    return told if told["url"] == os.environ["MOCKUBE_URL"] else None


def is_around() -> bool:
    """Return whether this process runs under ``mockube exec``, whose cluster it may use."""
    return _told_around() is not None


def _around(folder: Path) -> Cluster | None:
    told = _told_around()
    if told is None:
        return None
    outer = Cluster(_with_token(told), folder, lambda: None)
    fork = outer.fork()
    fork.on_stop(outer.stop)
    return fork


def stop_process(process: subprocess.Popen[bytes]) -> None:
    process.terminate()
    try:
        process.wait(STOP_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def _process(command: Sequence[str], args: Sequence[str], folder: Path) -> Cluster:
    limit = start_seconds()
    file, log = folder / "kubeconfig", folder / "mockube.log"
    flags = ["--memory", "--port", "0", "--dns-port", "0", "--page-port", "0", "--pace", "instant", "--end-with-parent", "--kubeconfig", str(file)]
    # mockube then leaves Ctrl-C to this process, and ends with it.
    env = {**os.environ, "MOCKUBE_RUNNER_PID": str(os.getpid())}
    with open(log, "wb") as out:
        process = OwnProcess([*command, "up", *flags, *args], stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.STDOUT, env=env)

    def stop() -> None:
        stop_process(process)

    # The file is written atomically once the cluster is ready.
    deadline = time.monotonic() + limit
    while not file.exists():
        if process.poll() is not None:
            raise MockubeError(f"mockube did not start. Its output:\n{log.read_text(errors='replace').strip()}")
        if time.monotonic() > deadline:
            stop()
            raise MockubeError(
                f"mockube did not start within {limit:g} seconds. To raise the timeout, set {START_TIMEOUT_VARIABLE}. "
                f"Its output:\n{log.read_text(errors='replace').strip()}"
            )
        time.sleep(0.005)
    cluster = Cluster(_with_token(_read(file.read_text(encoding="utf-8"))), folder, stop)
    # Start recording requests. Forks do this automatically.
    cluster.forget_requests()
    report_notices(cluster._wire)
    return cluster


def _read(kubeconfig: str) -> dict[str, Any]:
    """Parse a kubeconfig written by mockube. Each value is on one line, so no YAML library is needed."""

    def value(name: str) -> str:
        found = re.search(rf"^\s*{name}: (\S+)$", kubeconfig, re.MULTILINE)
        if not found:
            raise MockubeError(f"the kubeconfig of mockube has no {name}")
        return found[1]

    ca = base64.b64decode(value("certificate-authority-data")).decode()
    access = {"url": value("server"), "ca": ca, "kubeconfig": kubeconfig}
    if " token: " in kubeconfig or "client-key-data" not in kubeconfig:
        return {**access, "token": value("token")}
    return {**access, "certificate": b"\n".join(base64.b64decode(value(name)) for name in ("client-certificate-data", "client-key-data"))}


def _with_token(access: dict[str, Any]) -> dict[str, Any]:
    """Add the token if the kubeconfig has a client certificate instead. A fork reports it, and shares it with its origin."""
    if "token" in access:
        return access
    context = ssl.create_default_context(cadata=access["ca"])
    # The ssl module loads keys only from files.
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "client.pem")
        file.write_bytes(access["certificate"])
        context.load_cert_chain(file)
    wire = Wire(access["url"], "", access["ca"], context)
    try:
        fork = wire.ask("POST", "/mockube/forks")
        wire.ask("DELETE", "/mockube/forks", {"id": fork["id"]})
    finally:
        wire.close()
    return {**access, "token": fork["token"]}
