"""The ``Cluster`` class and the objects that its methods return."""

import base64
import builtins
import inspect
import os
import re
import time
import warnings
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from http.client import HTTPMessage
from importlib import import_module
from itertools import count
from pathlib import Path
from types import TracebackType
from typing import TYPE_CHECKING, Any, Self, Unpack, overload

from .durations import Duration, default_wait_seconds, go_text, seconds
from .errors import ApiError, MockubeError, WaitError
from .manifests import Applied, Manifests, Text
from .models import Model, kind_of_class, plain
from .options import FaultOptions, Selection, camel_case, describe_unknown
from .results import CheckReport, Event, Explanation, Response, load
from .wire import Wire

if TYPE_CHECKING:
    from kubernetes.client.api_client import ApiClient  # type: ignore[import-not-found, unused-ignore]

type Named = str | Applied | Mapping[str, Any] | Model
"""A kubectl-style ``TYPE/NAME``, an object returned by ``apply`` or ``get``, or a ``kubernetes`` model object."""
type Selector = str | Mapping[str, str]

_numbers = count(1)


class _Ending:
    """Base class for context managers that clean up on exit."""

    def _end(self) -> None:
        raise NotImplementedError

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._end()


def _wait(wire: Wire, route: str, query: Mapping[str, Any]) -> Any:
    __tracebackhide__ = True
    try:
        return wire.call(route, query)
    except ApiError as error:
        if error.code != 504:
            raise
        raise WaitError(error.code, error.status) from None


class Fault(_Ending):
    """An injected fault. It lasts until ``end()`` is called, its ``with`` block exits or the cluster stops."""

    def __init__(self, wire: Wire, id: str) -> None:
        self._wire = wire
        self._hits: int | None = None
        self.id = id

    @property
    def hits(self) -> int:
        """The number of times the fault has triggered."""
        if self._hits is not None:
            return self._hits
        faults = self._wire.ask("GET", "/mockube/faults")["faults"]
        return int(next(fault["hits"] for fault in faults if fault["id"] == self.id))

    def wait_for_hits(self, count: int = 1, *, within: Duration | None = None) -> None:
        """Wait until the fault has triggered ``count`` times. Raises ``WaitError`` on timeout."""
        __tracebackhide__ = True
        _wait(self._wire, "faults/wait", _given(id=self.id, hits=count, within=go_text(within)))

    def end(self) -> None:
        """Remove the fault."""
        if self._hits is None:
            self._hits = self.hits
            self._wire.ask("DELETE", "/mockube/faults", {"id": self.id})

    _end = end


class Clock:
    """A cluster's clock. Advancing it requires a manual clock."""

    def __init__(self, wire: Wire) -> None:
        self._wire = wire

    def now(self) -> datetime:
        return _time(self._wire.ask("GET", "/mockube/clock"))

    def advance(self, by: Duration) -> datetime:
        """
        Move the clock forward, running all timers that become due, and return the new time.

        ``by`` is a number of seconds, a timedelta or a string such as ``"1h30m"``.
        """
        __tracebackhide__ = True
        return _time(self._wire.call("clock/advance", {"by": go_text(by)}))

    def settle(self, within: Duration = "1h") -> datetime:
        """Advance the clock until no timers are pending, by at most ``within``, and return the new time."""
        __tracebackhide__ = True
        return _time(self._wire.call("clock/settle", {"within": go_text(within)}))


def _time(answer: Mapping[str, Any], name: str = "now") -> datetime:
    return datetime.fromisoformat(answer[name])


class Snapshot:
    """A saved cluster state. Pass it to ``Cluster.restore``."""

    def __init__(self, name: str, revision: int) -> None:
        self.name = name
        self.revision = revision


@dataclass(frozen=True)
class ExecResult:
    """The output and exit code of a command."""

    stdout: str
    stderr: str
    code: int


@dataclass(frozen=True)
class User:
    """A user with a client certificate. ``kubeconfig`` is a path, and ``cert`` and ``key`` are in PEM format."""

    name: str
    groups: list[str]
    expires: datetime
    kubeconfig: str
    cert: str
    key: str = field(repr=False)

    @property
    def client(self) -> ApiClient:
        """A new ``ApiClient`` from the ``kubernetes`` package, which acts as this user."""
        return _client(self.kubeconfig)


class Cluster(_Ending):
    """An isolated Kubernetes cluster."""

    url: str
    token: str
    ca: str
    """The cluster's CA certificate, in PEM format."""
    kubeconfig: str
    """
    The path of a kubeconfig file. It is kept until the process exits, so that kubectl cannot fall back to another
    cluster.
    """
    ca_file: str
    """The path of the CA certificate, as in ``requests.get(url, verify=cluster.ca_file)``."""
    clock: Clock

    def __init__(self, told: Mapping[str, Any], folder: Path, end: Callable[[], object]) -> None:
        self.url, self.token, self.ca, self._dns = told["url"], told["token"], told["ca"], told.get("dns")
        self._folder = folder
        number = next(_numbers)
        self.kubeconfig = _private_file(folder / f"kubeconfig-{number}", told["kubeconfig"])
        self.ca_file = _private_file(folder / f"ca-{number}.pem", self.ca)
        self._wire = Wire(self.url, self.token, self.ca)
        self._ends = [end]
        self._forks: set[Cluster] = set()
        self._is_base = False
        self._snapshots = 0
        self.clock = Clock(self._wire)

    @property
    def dns(self) -> str:
        """The address of the cluster's DNS server, as ``host:port``."""
        if not self._dns:
            told = self._wire.ask("GET", "/mockube/dns")
            self._dns = f"{told['address']}:{told['port']}"
        return self._dns

    def fork(self, *, seed: int | None = None) -> Cluster:
        """
        Return an isolated copy of the cluster. Call its ``stop()``, or use it as a context manager.

        The copy's random choices, such as generated names, follow from ``seed``, or else continue this cluster's.
        """
        __tracebackhide__ = True
        return self._fork(None if seed is None else {"seed": seed})

    def _fork_for_test(self) -> Cluster:
        """Fork a base cluster. mockube may stop its database servers for that, unless a project has supplied its own cluster."""
        __tracebackhide__ = True
        return self._fork({"for": "test"} if self._is_base else None)

    def _fork(self, query: dict[str, int | str] | None) -> Cluster:
        __tracebackhide__ = True
        told = self._wire.ask("POST", "/mockube/forks", query)

        def end() -> None:
            self._forks.discard(fork)
            # If the parent has stopped, so has the fork.
            with suppress(MockubeError):
                self._wire.ask("DELETE", "/mockube/forks", {"id": told["id"]})

        fork = Cluster(told, self._folder, end)
        fork._wire.caller = self._wire.caller
        self._forks.add(fork)
        for notice in told.get("notices", []):
            warnings.warn(f"mockube: {notice}", stacklevel=2)
        return fork

    def stop(self) -> None:
        """Stop the cluster and all its forks."""
        for fork in list(self._forks):
            fork.stop()
        ends, self._ends = self._ends, []
        if ends:
            self._wire.close()
        while ends:
            ends.pop()()

    _end = stop

    def _before_stop(self, then: Callable[[], object]) -> None:
        self._ends.append(then)

    def on_stop(self, then: Callable[[], object]) -> None:
        """Register a function to call after the cluster has stopped."""
        self._ends.insert(0, then)

    def apply(self, *manifests: Manifests, namespace: str | None = None) -> builtins.list[Applied]:
        """
        Create or update objects.

        Each argument is YAML or JSON text, the path of a file or directory, a dict or a ``kubernetes`` model object. A
        string is treated as text if it has several lines or starts with ``{`` or ``[``, and otherwise as a path.
        ``namespace`` applies to objects that specify none.

        If any object has an unknown field, ``ApiError`` is raised and nothing is applied.
        """
        __tracebackhide__ = True
        text = Text(manifests)
        try:
            answer = self._wire.ask("POST", "/mockube/load", _given(namespace=namespace), text.body, "application/yaml")
        except ApiError as error:
            raise ApiError(error.code, {**error.status, "message": text.explain(str(error))}) from None
        return [Applied(item["apiVersion"], item["kind"], item["name"], item.get("namespace")) for item in answer["objects"]]

    @overload
    def wait(
        self, object: Named, until: str | Callable[[dict[str, Any]], Any] = "ready", *, namespace: str | None = None, within: Duration | None = None
    ) -> dict[str, Any]: ...

    @overload
    def wait(
        self, object: str, until: str = "ready", *, labels: Selector, count: int | None = None, namespace: str | None = None, within: Duration | None = None
    ) -> builtins.list[dict[str, Any]]: ...

    def wait(
        self,
        object: Named,
        until: str | Callable[[dict[str, Any]], Any] = "ready",
        *,
        labels: Selector | None = None,
        count: int | None = None,
        namespace: str | None = None,
        within: Duration | None = None,
    ) -> Any:
        """
        Wait until an object reaches a state, and return it: ``wait("statefulset/db")``.

        ``until`` is ``ready``, ``available``, ``complete``, ``failed``, ``running``, ``bound``, ``created``,
        ``deleted``, ``local-ready`` or ``condition=TYPE``. It can also be a predicate, which is called with the object whenever it
        changes. An exception from the predicate ends the wait, so use ``dict.get`` for fields that may not be set yet.

        With a kind and ``labels``, wait until all matching objects reach a named state, and return them sorted by name:
        ``wait("pods", labels={"app": "web"}, count=3)``. Without ``count``, at least one must match.

        On timeout, raises ``WaitError`` with an explanation of what the object is waiting for. The default timeout is
        4 seconds, or ``MOCKUBE_WAIT_TIMEOUT_MS``.
        """
        __tracebackhide__ = True
        if labels is not None:
            if not isinstance(until, str):
                raise TypeError(f"wait with labels takes a state such as 'ready', not {until!r}")
            query = _given(kind=str(object), namespace=namespace, labels=_selector(labels), count=count, within=go_text(within))
            return _wait(self._wire, "wait/all", {**query, "for": until})["items"]
        if count is not None:
            raise TypeError("wait: count needs labels")
        target = _target(object, namespace)
        if isinstance(until, str):
            return _wait(self._wire, "wait", {**target, "for": until, **_given(within=go_text(within))})
        if not callable(until) or inspect.iscoroutinefunction(until):
            raise TypeError(f"wait takes a state such as 'ready', or a function that is not async, not {until!r}")
        limit = default_wait_seconds() if within is None else seconds(within)
        deadline = time.monotonic() + limit
        version = ""
        while True:
            left = max(deadline - time.monotonic(), 0)
            try:
                found = _wait(self._wire, "wait", {**target, "for": f"changed={version}", "within": go_text(left)})
            except WaitError as error:
                # The server reports only how long the last request waited.
                message = re.sub(r"within \S+ s", f"within {limit:g} s", str(error), count=1)
                raise WaitError(error.code, {**error.status, "message": message}) from None
            version = found["metadata"]["resourceVersion"]
            if until(found):
                return found
            if left == 0:
                message = f"{target['object']} did not satisfy the predicate within {limit:g} s, and keeps changing. Last status: {found.get('status')}"
                message += f"\nto raise the timeout, use within={max(60, 2 * limit):g}"
                raise WaitError(504, {"reason": "Timeout", "message": message})

    def get(self, object: Named, *, namespace: str | None = None) -> dict[str, Any]:
        """Return an object: ``get("statefulset/db")``. Raises ``ApiError`` with code 404 if it does not exist."""
        __tracebackhide__ = True
        return dict(self._wire.ask("POST", "/mockube/objects/get", _target(object, namespace)))

    def list(
        self, kind: str, *, namespace: str | None = None, all_namespaces: bool = False, labels: Selector | None = None, fields: Selector | None = None
    ) -> builtins.list[dict[str, Any]]:
        """Return the objects of a kind, sorted by name: ``list("pods", labels={"app": "web"})``."""
        __tracebackhide__ = True
        query = _given(kind=kind, namespace=namespace, all_namespaces=all_namespaces, labels=_selector(labels), fields=_selector(fields))
        return list(self._wire.ask("POST", "/mockube/objects/list", query)["items"])

    def patch(
        self,
        object: Named,
        patch: dict[str, Any] | builtins.list[dict[str, Any]] | Model,
        *,
        namespace: str | None = None,
        type: str | None = None,
        subresource: str | None = None,
    ) -> dict[str, Any]:
        """
        Patch an object, and return the result: ``patch("pod/web", {"metadata": {"labels": {"canary": "true"}}})``.

        ``type`` defaults to ``json`` for a list, ``merge`` for a custom resource, and ``strategic`` otherwise.
        """
        __tracebackhide__ = True
        return dict(self._wire.ask("POST", "/mockube/objects/patch", {**_target(object, namespace), **_given(type=type, subresource=subresource)}, patch))

    def scale(self, object: Named, replicas: int, *, namespace: str | None = None) -> dict[str, Any]:
        """Set the number of replicas, and return the object without waiting for pods: ``scale("statefulset/db", 3)``."""
        __tracebackhide__ = True
        return dict(self._wire.ask("POST", "/mockube/objects/scale", {**_target(object, namespace), "replicas": replicas}))

    def port_forward(self, object: Named, port: int | str, *, namespace: str | None = None) -> int:
        """
        Forward a free port of 127.0.0.1 to a pod, Service or workload, and return it: ``port_forward("pod/redis-0", 6379)``.

        The port stays open until the cluster stops.
        """
        __tracebackhide__ = True
        return int(self._wire.ask("POST", "/mockube/port-forward", {**_target(object, namespace), "port": port})["port"])

    def delete(self, object: Named, *, namespace: str | None = None, wait: bool = True, ignore_not_found: bool = False, within: Duration | None = None) -> None:
        """
        Delete an object and, like kubectl, wait until it is gone.

        On timeout, raises ``WaitError`` with an explanation of what is blocking the deletion.
        """
        __tracebackhide__ = True
        _wait(self._wire, "objects/delete", {**_target(object, namespace), **_given(no_wait=not wait, ignore_not_found=ignore_not_found, within=go_text(within))})

    def logs(self, object: Named, *, namespace: str | None = None, container: str | None = None, tail: int | None = None, previous: bool = False) -> str:
        """Return the log of a pod, or of one pod of a workload: ``logs("deployment/web", tail=10)``."""
        __tracebackhide__ = True
        query = {**_target(object, namespace), **_given(container=container, tail=tail, previous=previous)}
        return str(self._wire.ask("POST", "/mockube/logs", query)["text"])

    def exec(
        self, object: Named, command: Sequence[str], *, namespace: str | None = None, container: str | None = None, stdin: str | bytes | None = None
    ) -> ExecResult:
        """
        Run a command in a container: ``exec("pod/web-0", ["hostname"]).stdout``.

        A non-zero exit code does not raise an exception.
        """
        __tracebackhide__ = True
        if isinstance(command, str) or not command:
            raise TypeError(f'exec takes a list of strings, such as ["sh", "-c", "ls | wc -l"], not {command!r}')
        query = {**_target(object, namespace), **_given(container=container), "command": [*command]}
        result = self._wire.ask("POST", "/mockube/exec", query, stdin, "application/octet-stream")
        return ExecResult(result["stdout"], result["stderr"], result["code"])

    def diagnose(self, failure: str = "") -> str:
        """
        Return the report shown for a failed test, such as unready objects and refused requests.

        Findings that already appear in the ``failure`` message are omitted.
        """
        # Request size is limited, and the start of the message is enough.
        body = failure[:100_000].encode(errors="replace")
        return str(self._wire.call("diagnose", None, body, "text/plain")["text"])

    def check(self, *, namespace: str | None = None, within: Duration | None = None, min_uptime: Duration | None = None) -> CheckReport:
        """
        Wait for rollouts and Jobs, and report what is wrong and what was not really run, like ``mockube check``.

        Errors raise no exception: ``assert report.passed, report.text``. ``within`` defaults to the timeout of ``wait``,
        or to a minute of a manual clock. Within it, ``min_uptime`` also waits until each container has run that long.
        """
        __tracebackhide__ = True
        query = _given(namespace=namespace, wait=True, within=go_text(within), min_uptime=go_text(min_uptime))
        return load(CheckReport, self._wire.call("check", query))

    def why(self, object: Named, *, namespace: str | None = None, language: str | None = None) -> Explanation:
        """Explain what an object is waiting for, like ``mockube why``: ``why("pod/web").text``."""
        __tracebackhide__ = True
        return load(Explanation, self._wire.call("why", {**_target(object, namespace), **_given(language=language)}))

    def events(self, object: Named | None = None, *, namespace: str | None = None) -> builtins.list[Event]:
        """Return the Events of an object, even a deleted one, or else of the namespace. The oldest is first."""
        __tracebackhide__ = True
        query = _given(namespace=namespace) if object is None else _target(object, namespace)
        return [load(Event, item) for item in self._wire.call("events", query)["items"]]

    def fetch(
        self,
        url: str,
        *,
        method: str = "GET",
        headers: Mapping[str, str] | None = None,
        body: str | bytes | None = None,
        namespace: str | None = None,
        ca: str | None = None,
        follow_redirects: bool = True,
        within: Duration | None = None,
    ) -> Response:
        """
        Send an HTTP request to a pod or Service, through the cluster's DNS: ``fetch("http://web").status``.

        If no response arrives ``within`` a minute, raises ``ApiError``, with a ``reason`` such as ``ECONNREFUSED``.
        """
        __tracebackhide__ = True
        query = _given(url=url, method=method, namespace=namespace, ca=ca, no_redirects=not follow_redirects, within=go_text(within))
        query["header"] = [f"{name}: {value}" for name, value in (headers or {}).items()]
        answer = self._wire.call("fetch", query, body, "application/octet-stream")
        received = HTTPMessage()
        for header in answer["headers"]:
            received[header["name"]] = header["value"]
        return Response(answer["status"], answer["url"], received, base64.b64decode(answer["body"]))

    def user(self, name: str, *, groups: Sequence[str] = (), lifetime: Duration | None = None) -> User:
        """Create a user whose certificate is valid for ``lifetime``, by default a year. Grant permissions with RBAC."""
        __tracebackhide__ = True
        if isinstance(groups, str):
            raise TypeError(f"groups must be a list, such as {[groups]!r}")
        user = self._wire.call("users", {"name": name, "group": [*groups], "for": go_text(lifetime) or ""})
        kubeconfig = _private_file(self._folder / f"kubeconfig-{next(_numbers)}", user["kubeconfig"])
        return User(user["name"], user["groups"], _time(user, "expires"), kubeconfig, user["cert"], user["key"])

    def settle(self) -> None:
        """Wait until no controller has queued or running work, but not for timers. Raises ``WaitError`` after a minute."""
        __tracebackhide__ = True
        if not self._wire.call("settle", {"within": "1m"})["idle"]:
            raise WaitError(504, {"reason": "Timeout", "message": "the controllers are still busy after a minute"})

    def fault(self, **options: Unpack[FaultOptions]) -> Fault:
        """
        Inject a fault: ``fault(verb="update", resource="configmaps", error=409, times=2)``.

        The options are mockube's fault options in snake case, such as ``retry_after``. Durations are in seconds unless
        the name specifies a unit: ``delay=0.5`` is equivalent to ``delay_ms=500``.
        """
        __tracebackhide__ = True
        # The server would name the options in camel case, which is also accepted.
        known = FaultOptions.__annotations__
        if unknown := describe_unknown((name for name, value in options.items() if value is not None and name not in map(camel_case, known)), known):
            raise ApiError(400, {"reason": "BadRequest", "message": unknown})
        values = [*(value if isinstance(value, list) else [value]) for value in options.values()]
        if any(isinstance(value, Mapping) for value in values):
            raise TypeError('a fault takes names such as "pod/web", not objects')
        query = _given(**{**options, "delay": go_text(options.get("delay")), "lag": go_text(options.get("lag"))})
        return Fault(self._wire, self._wire.ask("POST", "/mockube/faults", query)["id"])

    def requests(self, **selection: Unpack[Selection]) -> builtins.list[dict[str, Any]]:
        """
        Return the requests made so far, as audit events: ``requests(verb="patch", resource="pods")``.

        As in ``fault``, ``resource`` accepts kubectl-style names, such as ``pods``, ``po``, ``Pod`` or ``pods/status``.
        """
        __tracebackhide__ = True
        return list(self._wire.ask("GET", "/mockube/requests/recorded", _given(**selection))["items"])

    def forget_requests(self) -> None:
        """Discard the recorded requests and start a new recording."""
        self._wire.ask("POST", "/mockube/requests/recorded")

    def snapshot(self) -> Snapshot:
        """Save the cluster's current state for ``restore``."""
        self._snapshots += 1
        told = self._wire.ask("POST", "/mockube/snapshots", {"name": f"python-{self._snapshots}"})
        return Snapshot(told["name"], told["revision"])

    def restore(self, snapshot: Snapshot) -> None:
        """Reset the cluster to a snapshot."""
        self._wire.ask("POST", "/mockube/snapshots/restore", {"name": snapshot.name})

    def request(self, method: str, path: str, body: Any = None, *, content_type: str = "application/json") -> Any:
        """Send a raw API request: ``request("GET", "/api/v1/namespaces/default/pods")["items"]``."""
        __tracebackhide__ = True
        return self._wire.ask(method, path, None, body, content_type)

    @property
    def client(self) -> ApiClient:
        """A new ``ApiClient`` from the ``kubernetes`` package, as in ``AppsV1Api(cluster.client)``."""
        return _client(self.kubeconfig)


def _client(kubeconfig: str) -> ApiClient:
    package = import_module("kubernetes")
    configuration = package.client.Configuration()
    package.config.load_kube_config(kubeconfig, client_configuration=configuration, persist_config=False)
    # The package takes HTTPS_PROXY even for loopback addresses.
    configuration.proxy = None
    client: ApiClient = package.client.ApiClient(configuration)
    return client


def _private_file(file: Path, text: str) -> str:
    with open(os.open(file, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="utf-8") as out:
        out.write(text)
    return str(file)


def _target(given: Named, namespace: str | None) -> dict[str, Any]:
    """Return the query parameters that identify an object: ``TYPE/NAME`` and its namespace, if any."""
    __tracebackhide__ = True
    if isinstance(given, Mapping) or hasattr(given, "attribute_map"):
        data = plain(given)
        kind, metadata = data.get("kind") or kind_of_class(given), data.get("metadata") or {}
        if not kind or not metadata.get("name"):
            raise TypeError('the object must have a kind and a name: or pass TYPE/NAME, such as "pod/web"')
        given = Applied(data.get("apiVersion", ""), kind, metadata["name"], metadata.get("namespace"))
    return _given(object=str(given), namespace=namespace or getattr(given, "namespace", None))


def _selector(given: Selector | None) -> str | None:
    return ",".join(f"{key}={value}" for key, value in given.items()) if isinstance(given, Mapping) else given


def _given(**options: Any) -> dict[str, Any]:
    """Convert keyword arguments to query parameters."""

    def text(value: Any) -> Any:
        if isinstance(value, (list, tuple)):
            if not value:
                # A query string cannot express an empty list, and omitting it would match everything.
                raise ValueError("an empty list matches nothing: omit the option, or give at least one value")
            return [text(item) for item in value]
        return str(value).lower() if isinstance(value, bool) else value

    return {camel_case(name): text(value) for name, value in options.items() if value is not None}
