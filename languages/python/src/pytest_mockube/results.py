"""The typed results of ``check``, ``why``, ``events`` and ``fetch``."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, field, fields
from http.client import HTTPMessage
from typing import Any, Literal

from .options import camel_case


@dataclass(frozen=True)
class ObjectRef:
    """The object that a result is about. ``namespace`` is None if it is cluster-scoped."""

    kind: str = ""
    name: str = ""
    namespace: str | None = None


@dataclass(frozen=True)
class Finding:
    """A problem, or something that was not really run. ``code`` is stable, unlike the texts."""

    severity: Literal["error", "warning", "note"]
    code: str
    object: ObjectRef
    message: str
    fix: str
    log: list[str] = field(default_factory=list)
    field: str = ""
    has_fix: bool = True
    """False if ``fix`` only says that no fix is known."""


@dataclass(frozen=True)
class CheckReport:
    """The result of ``Cluster.check``. It has ``passed`` if no finding is an error. ``text`` is the printed report."""

    passed: bool
    text: str
    workloads: int
    findings: list[Finding]


@dataclass(frozen=True)
class Reason:
    """One thing that an object waits for. ``by`` is the component that decided, and ``below`` explains ``waits_for``."""

    by: str
    about: ObjectRef
    state: str
    because: str
    sentence: str
    waits_for: list[ObjectRef]
    below: list[Reason]
    unblocks: str | None = None


@dataclass(frozen=True)
class Cause:
    """A root cause. ``is_failure`` is set if the wait does not end by itself."""

    message: str
    is_failure: bool = False
    fix: str | None = None
    log: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Explanation:
    """The result of ``Cluster.why``. ``reasons`` is empty if the object waits for nothing."""

    text: str
    object: ObjectRef
    reasons: list[Reason]
    causes: list[Cause] = field(default_factory=list)
    findings: list[Finding] = field(default_factory=list)


@dataclass(frozen=True)
class Event:
    """A Kubernetes Event. ``type`` is ``Normal`` or ``Warning``."""

    involved_object: ObjectRef
    type: str = ""
    reason: str = ""
    message: str = ""
    count: int | None = None


@dataclass(frozen=True)
class Response:
    """The result of ``Cluster.fetch``. ``url`` is the one after redirects. The names in ``headers`` ignore case."""

    status: int
    url: str
    headers: HTTPMessage
    body: bytes

    @property
    def text(self) -> str:
        return self.body.decode(self.headers.get_content_charset("utf-8"), "replace")

    def json(self) -> Any:
        return json.loads(self.body)


_NESTED: Mapping[str, Any] = {
    **dict.fromkeys(("object", "about", "waits_for", "involved_object"), ObjectRef),
    **dict.fromkeys(("reasons", "below"), Reason),
    "findings": Finding,
    "causes": Cause,
}


def load[Result: (ObjectRef, Finding, CheckReport, Reason, Cause, Explanation, Event)](result: type[Result], data: Mapping[str, Any]) -> Result:
    """Build a result from the server's JSON, whose other fields are ignored."""
    values = {}
    for name in (entry.name for entry in fields(result)):
        value, nested = data.get(camel_case(name)), _NESTED.get(name)
        if nested and value is not None:
            value = [load(nested, item) for item in value] if isinstance(value, list) else load(nested, value)
        if value is not None:
            values[name] = value
    return result(**values)
