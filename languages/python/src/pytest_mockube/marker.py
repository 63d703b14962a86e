"""The ``mockube`` marker, which sets the options of a test's cluster."""

import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from .errors import MockubeError
from .manifests import is_text
from .options import describe_unknown

#: The options that stand for the flag of ``mockube up`` with the same name.
_FLAGS = ("clock", "environment", "kubernetes_version", "nodes", "pace")
_OPTIONS = (*_FLAGS, "manifests", "args")

HELP = f"mockube({', '.join(_OPTIONS)}): the options of the test's cluster"


@dataclass(frozen=True)
class OriginOptions:
    """What a marker adds to ``mockube_args`` and ``mockube_manifests``."""

    args: tuple[str, ...] = ()
    manifests: tuple[Any, ...] = ()


def read_marker(item: pytest.Item, folder: Path) -> OriginOptions:
    """Merge the markers of a test, its class and its module: the closest sets each option. Paths start at ``folder``."""
    options: dict[str, Any] = {}
    for marker in item.iter_markers("mockube"):
        if marker.args:
            raise MockubeError('it takes only keyword arguments, such as clock="manual"')
        options = {**marker.kwargs, **options}
    if unknown := describe_unknown(options, _OPTIONS):
        raise MockubeError(unknown)

    args, manifests = options.get("args") or (), options.get("manifests") or ()
    if isinstance(args, str):
        raise MockubeError(f"args must be a list, such as {args.split()!r}")
    if isinstance(options.get("kubernetes_version"), float):
        # As a number, 1.40 would be 1.4.
        raise MockubeError('kubernetes_version must be a string, such as "1.36"')
    flags = [f"--{name.replace('_', '-')}={options[name]}" for name in _FLAGS if options.get(name) is not None]

    def locate(given: Any) -> Any:
        is_path = isinstance(given, os.PathLike) or (isinstance(given, str) and not is_text(given))
        return folder / given if is_path else given

    several = manifests if isinstance(manifests, (list, tuple)) else [manifests]
    return OriginOptions((*map(str, args), *flags), tuple(map(locate, several)))
