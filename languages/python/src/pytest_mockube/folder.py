"""Temporary directories that mockube removes on its next start if this process is killed."""

import hashlib
import os
import secrets
import socket
import tempfile
from pathlib import Path


def make_folder() -> Path:
    """Create a directory whose name identifies its owner, as in ``host/temporary/owner.ts``."""
    try:
        where = os.readlink("/proc/self/ns/pid")
    except OSError:
        where = socket.gethostname()
    space = hashlib.sha256(where.encode()).hexdigest()[:8]
    folder = Path(tempfile.gettempdir()) / f"mockube-{os.getpid()}-{space}-{secrets.token_hex(3)}"
    folder.mkdir(mode=0o700)
    return folder
