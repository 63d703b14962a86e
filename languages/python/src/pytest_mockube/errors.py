"""The exceptions raised by this package."""

from collections.abc import Mapping
from typing import Any


class MockubeError(Exception):
    """Base class for this package's exceptions."""


class ApiError(MockubeError):
    """The cluster rejected a request. ``status`` is the Kubernetes Status object."""

    def __init__(self, code: int, status: Mapping[str, Any]) -> None:
        super().__init__(status.get("message") or f"the cluster answered with status {code}")
        self.code = code
        self.reason: str = status.get("reason", "")
        self.status = status


class WaitError(ApiError, TimeoutError):
    """An object did not reach the expected state. The message explains why."""
