"""Notices that the files of a worker's function were edited while it runs."""

import logging
import math
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

log = logging.getLogger("ringrift")

_INTERVAL_SECONDS = 1.0


class SourceWatch:
    """Watches the main file and the function's own.

    :param consequence: what a change means for later items
    """

    def __init__(self, function: Callable[..., Any], consequence: str) -> None:
        module = getattr(getattr(function, "func", function), "__module__", "")
        files = (getattr(sys.modules.get(name), "__file__", None) for name in ("__main__", module))
        self._versions = {file: _version(file) for file in files if file}
        self._consequence = consequence
        self._checked_at = -math.inf

    def check(self) -> None:
        """Logs each change once."""
        if time.monotonic() < self._checked_at + _INTERVAL_SECONDS:
            return
        self._checked_at = time.monotonic()
        for file, known in self._versions.items():
            if (version := _version(file)) != known:
                self._versions[file] = version
                log.warning("%s has changed since the worker started: %s.", file, self._consequence)


def _version(file: str) -> tuple[int, int] | None:
    try:
        status = Path(file).stat()
    except OSError:
        return None
    return status.st_mtime_ns, status.st_size
