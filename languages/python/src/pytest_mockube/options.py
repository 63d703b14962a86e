"""The keyword arguments of ``Cluster.fault`` and ``Cluster.requests``."""

import re
from collections.abc import Collection, Iterable
from difflib import get_close_matches
from typing import TypedDict

from .durations import Duration

type Values = str | list[str] | tuple[str, ...] | None


class Selection(TypedDict, total=False):
    """Selects requests. Each option takes one value or several."""

    verb: Values
    resource: Values
    subresource: Values
    namespace: Values
    name: Values
    user: Values


class FaultOptions(Selection, total=False):
    """The options of a fault, as in ``server/faults/options.ts``."""

    error: int | None
    reason: str | None
    message: str | None
    retry_after: int | None
    retry_after_seconds: int | None
    committed: bool | None
    reset: bool | None
    hold: bool | None
    delay: Duration | None
    delay_ms: float | None
    lag: Duration | None
    lag_ms: float | None
    watch: str | None
    stale: str | None
    dns: str | None
    claim: Values
    operation: str | None
    node: str | None
    power_off: str | None
    kill: str | None
    freeze: str | None
    container: str | None
    partition: Values
    from_: Values
    times: int | None
    skip: int | None
    chance: float | None


def camel_case(name: str) -> str:
    # A trailing underscore only avoids a keyword, as in ``from_``.
    return re.sub("_(.?)", lambda found: found[1].upper(), name)


def describe_unknown(given: Iterable[str], known: Collection[str]) -> str | None:
    """Describe the first option that is not known, in Python's spelling."""
    for name in given:
        if name not in known:
            hint = "".join(f'. Did you mean "{match}"?' for match in get_close_matches(name, known, n=1))
            return f"there is no option {name}, only {', '.join(known)}{hint}"
    return None
