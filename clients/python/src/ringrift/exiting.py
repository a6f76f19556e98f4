"""Stops work when its process exits."""

from __future__ import annotations

# Exit hooks run in reverse order, so the executors must register theirs first.
import concurrent.futures.process
import concurrent.futures.thread  # noqa: F401
import multiprocessing.util
import os
import sys
import threading
from collections.abc import Callable
from contextlib import suppress

_registered: set[tuple[int, Callable[[], None]]] = set()


def before_exit(action: Callable[[], None]) -> None:
    """Has it called before Python waits for threads, executors and processes. `atexit` comes after that."""
    if (key := (os.getpid(), action)) not in _registered:
        _registered.add(key)
        # A child of multiprocessing waits for its own children first. Other processes run this with `atexit`.
        multiprocessing.util.Finalize(None, action, exitpriority=sys.maxsize)
        with suppress(RuntimeError):  # The main thread has already ended.
            threading._register_atexit(action)  # type: ignore[attr-defined]
