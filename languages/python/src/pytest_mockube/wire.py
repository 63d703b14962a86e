"""An HTTPS client for one cluster, with connection reuse."""

import http.client
import json
import os
import ssl
import time
from collections import deque
from collections.abc import Mapping
from functools import lru_cache
from typing import Any
from urllib.parse import urlencode, urlsplit

from .durations import TIMEOUT_VARIABLE
from .errors import ApiError, MockubeError
from .models import plain

# Servers close idle connections, so do not reuse one that may be about to close.
IDLE_SECONDS = 2.0


@lru_cache(maxsize=16)
def _context(ca: str) -> ssl.SSLContext:
    # Forks share their parent's CA, so the context is cached.
    return ssl.create_default_context(cadata=ca)


class Wire:
    """A thread-safe HTTPS client."""

    def __init__(self, url: str, token: str, ca: str, context: ssl.SSLContext | None = None) -> None:
        #: The server words its advice for this caller.
        self.caller = "python"
        self._context = context
        parts = urlsplit(url)
        self._host = parts.hostname or ""
        self._port = parts.port or 443
        self._token = token
        self._ca = ca
        self._idle: deque[tuple[float, http.client.HTTPSConnection]] = deque()

    def ask(
        self,
        method: str,
        path: str,
        query: Mapping[str, Any] | None = None,
        body: Any = None,
        content_type: str = "application/json",
    ) -> Any:
        """
        Send a request and return the response body, parsed if it is JSON.

        Raises ``ApiError`` if the status is 400 or above.
        """
        __tracebackhide__ = True
        if query:
            path += ("&" if "?" in path else "?") + urlencode(query, doseq=True)
        data = body if body is None or isinstance(body, (str, bytes)) else json.dumps(plain(body))
        headers = {"Authorization": f"Bearer {self._token}", "Accept": "application/json"}
        if data is not None:
            headers["Content-Type"] = content_type
        connection = self._take()
        try:
            connection.request(method, path, data.encode() if isinstance(data, str) else data, headers)
            response = connection.getresponse()
            content = response.read()
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            raise MockubeError(f"The cluster at https://{self._host}:{self._port} did not answer {method} {path}: {error!r}") from error
        if response.will_close:
            connection.close()
        else:
            self._idle.append((time.monotonic(), connection))
        is_json = "json" in (response.headers.get_content_type() or "")
        answer = json.loads(content) if is_json and content else content.decode("utf-8", "replace")
        if response.status >= 400:
            raise ApiError(response.status, answer if isinstance(answer, dict) else {"message": answer})
        return answer

    def call(self, route: str, query: Mapping[str, Any] | None = None, body: Any = None, content_type: str = "application/json") -> Any:
        """Post to a route of the control API that may wait or give advice."""
        __tracebackhide__ = True
        caller = {"caller": self.caller, "waitTimeoutMs": os.environ.get(TIMEOUT_VARIABLE, "")}
        return self.ask("POST", f"/mockube/{route}", {**(query or {}), **caller}, body, content_type)

    def close(self) -> None:
        while self._idle:
            self._idle.pop()[1].close()

    def _take(self) -> http.client.HTTPSConnection:
        while True:
            try:
                since, connection = self._idle.pop()
            except IndexError:
                return http.client.HTTPSConnection(self._host, self._port, context=self._context or _context(self._ca))
            if time.monotonic() - since < IDLE_SECONDS:
                return connection
            connection.close()
