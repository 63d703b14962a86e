"""
The fence on requests. It reads them where they are written to a socket, which covers every HTTP/1 client, proxies, and
connections that are already open.
"""

import functools
import os
import re
import socket
import ssl
from typing import Any

from .guard import Guard

_REQUEST = re.compile(rb"[A-Z]{3,7} (?:(https?)://[^/ ]*)?(/[^ ?]*)")
_HOST = re.compile(rb"\r\nhost: *(\S+?(?::(\d+))?)\r\n", re.IGNORECASE)
_ADVICE = (
    "To reach the test's cluster, let the client read KUBECONFIG. "
    "If it is created on import, also add `mockube_redirect = true` to pytest's configuration."
)


def fence_requests(guard: Guard) -> None:
    def check(data: Any, is_encrypted: bool) -> None:
        __tracebackhide__ = True
        # The socket reports data that is not bytes.
        request = _REQUEST.match(data) if isinstance(data, (bytes, bytearray)) or getattr(data, "contiguous", False) else None
        host = request and _HOST.search(data)
        if not request or not host or not guard.is_active:
            return
        scheme = (request[1] or b"").decode() or ("https" if is_encrypted else "http")
        if int(host[2] or (443 if scheme == "https" else 80)) in guard.ports:
            url = f"{scheme}://{(host[1] + request[2]).decode('latin-1')}"
            guard.ask({"url": url, "kubeconfig": os.environ.get("KUBECONFIG", ""), "advice": _ADVICE})

    def wrap(owner: type, name: str) -> None:
        original = getattr(owner, name)

        @functools.wraps(original)
        def checked(self: Any, data: Any, *args: Any, **kwargs: Any) -> Any:
            __tracebackhide__ = True
            check(data, owner is not socket.socket)
            return original(self, data, *args, **kwargs)

        setattr(owner, name, checked)

    # SSLSocket's sendall calls its send.
    for owner, name in ((socket.socket, "send"), (socket.socket, "sendall"), (ssl.SSLSocket, "send"), (ssl.SSLSocket, "write"), (ssl.SSLObject, "write")):
        wrap(owner, name)

    if hasattr(socket.socket, "sendmsg"):
        sendmsg = socket.socket.sendmsg

        def checked_sendmsg(self: socket.socket, buffers: Any, *args: Any) -> int:
            buffers = list(buffers)
            check(buffers[0] if buffers else b"", False)
            return sendmsg(self, buffers, *args)

        setattr(socket.socket, "sendmsg", checked_sendmsg)
