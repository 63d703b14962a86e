"""Read the model objects of the ``kubernetes`` package, without importing it."""

import re
from collections.abc import Mapping
from typing import Any, Protocol


class Model(Protocol):
    """A model object, such as a ``V1Pod``."""

    def to_dict(self) -> Any: ...


def plain(value: Any) -> Any:
    """Convert model objects, at any depth, to plain data with the API's field names."""
    if hasattr(value, "attribute_map"):
        fields = ((there, getattr(value, here)) for here, there in value.attribute_map.items())
        return {there: plain(field) for there, field in fields if field is not None}
    if isinstance(value, Mapping):
        return {key: plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if isinstance(value, bytes):
        return value.decode("ascii")
    return value.isoformat() if hasattr(value, "isoformat") else value


def kind_of_class(model: object) -> str | None:
    """Return ``Pod`` for a ``V1Pod``. The items of a list have no ``kind`` of their own."""
    found = re.fullmatch(r"V\d+(?:(?:alpha|beta)\d+)?(\w+)", type(model).__name__)
    return found[1] if found else None
