"""Gives the plugin the version of mockube, for `pip install ./languages/python`. pyproject.toml has the other settings."""

import json
from pathlib import Path

from setuptools import setup

file = Path(__file__).resolve().parent.parent.parent / "package.json"
manifest = json.loads(file.read_text(encoding="utf-8")) if file.exists() else {}

# A copy of this folder outside mockube has no version to read.
setup(version=manifest["version"] if manifest.get("name") == "mockube" else "0+unknown")
