"""Convert the arguments of ``apply`` (text, files, directories and objects) to manifest text."""

import codecs
import json
import os
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .errors import MockubeError
from .models import Model, plain

type Manifests = str | os.PathLike[str] | Mapping[str, Any] | Model | Iterable[Any]

_FILES = (".yaml", ".yml", ".json")
_MARKS = ((codecs.BOM_UTF8, "utf-8-sig"), (codecs.BOM_UTF16_LE, "utf-16"), (codecs.BOM_UTF16_BE, "utf-16"))


@dataclass(frozen=True)
class Applied:
    """A reference to an applied object. It can be passed directly to ``Cluster.wait``."""

    api_version: str
    kind: str
    name: str
    namespace: str | None = None

    def __str__(self) -> str:
        """Return ``TYPE/NAME``, qualified by version and group because other groups may have the same kind."""
        group, _, version = self.api_version.rpartition("/")
        kind = self.kind.lower()
        return f"{kind}.{version}.{group}/{self.name}" if group else f"{kind}/{self.name}"


class Text:
    """A concatenation of manifests. It tracks the source of each one for error messages."""

    def __init__(self, given: Manifests) -> None:
        self._sources: list[tuple[int, str]] = []
        self._lines: list[str] = []
        self._add(given)
        self.body = "\n".join(self._lines)

    def explain(self, message: str) -> str:
        """Replace the server's references to lines of "the text" with the source file and line."""

        def where(found: re.Match[str]) -> str:
            line = int(found[1] or 1)
            first, source = next((entry for entry in reversed(self._sources) if entry[0] <= line), (1, "the text"))
            return f"{source}, line {line - first + 1}" if found[1] else source

        return re.sub(r"\bthe text(?:, line (\d+))?(?=:)", where, message)

    def _add(self, given: Any) -> None:
        if isinstance(given, str) and is_text(given):
            self._put(given, "the text")
        elif isinstance(given, (str, os.PathLike)):
            for file in _files(Path(given)):
                self._put(_read(file), str(file))
        elif isinstance(given, Mapping):
            given = plain(given)
            name = (given.get("metadata") or {}).get("name", "")
            self._put(json.dumps(given), f"{given.get('kind', 'the object')} {name}".strip())
        elif hasattr(given, "attribute_map"):
            self._add(plain(given))
        elif isinstance(given, Iterable) and not isinstance(given, (bytes, bytearray)):
            for item in given:
                self._add(item)
        else:
            raise MockubeError(f"apply takes text, files, folders and objects, not {type(given).__name__}")

    def _put(self, text: str, source: str) -> None:
        if self._lines:
            self._lines.append("---")
        self._sources.append((len(self._lines) + 1, source))
        self._lines += text.replace("\r\n", "\n").replace("\r", "\n").split("\n")


def is_text(given: str) -> bool:
    """Return whether a string is a manifest rather than a path."""
    return bool(re.search(r"[\r\n]|^\s*[\[{]", given))


def _files(place: Path) -> list[Path]:
    if place.is_dir():
        inside = sorted(entry for entry in place.iterdir() if not entry.name.startswith("."))
        return [*_files(entry) for entry in inside if entry.is_dir() or entry.suffix.lower() in _FILES]
    if not place.exists():
        raise MockubeError(f"apply: there is no file or folder {str(place)!r} in {Path.cwd()}")
    return [place]


def _read(file: Path) -> str:
    content = file.read_bytes()
    encoding = next((name for mark, name in _MARKS if content.startswith(mark)), "utf-8")
    try:
        return content.decode(encoding)
    except UnicodeDecodeError as error:
        raise MockubeError(f"{file}: the file is neither UTF-8 nor UTF-16 with a byte order mark") from error
