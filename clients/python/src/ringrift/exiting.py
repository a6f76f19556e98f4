"""What has to happen when the process exits."""

import atexit

# Exit hooks run in reverse order, so the executors must register theirs first.
import concurrent.futures.process
import concurrent.futures.thread
import multiprocessing.util
import os
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NoReturn

_EXIT_SECONDS = 5.0

_registered: set[tuple[int, Callable[[], None]]] = set()


def before_exit(action: Callable[[], None]) -> None:
    """Has it called before Python waits for threads, executors and processes, and again after that."""
    if (key := (os.getpid(), action)) not in _registered:
        _registered.add(key)
        atexit.register(action)
        # A child of multiprocessing waits for its own children first.
        multiprocessing.util.Finalize(None, action, exitpriority=sys.maxsize)
        with suppress(RuntimeError):  # The main thread has already ended.
            threading._register_atexit(action)  # type: ignore[attr-defined]


def awaited_threads() -> list[threading.Thread]:
    """The threads that keep the process alive after its main thread has ended. Those of executors do not."""
    pooled = getattr(concurrent.futures.thread, "_threads_queues", ())
    return [
        thread
        for thread in threading.enumerate()
        if not (thread.daemon or thread in pooled or thread is threading.main_thread())
        and not type(thread).__name__.endswith("ExecutorManagerThread")
    ]


def limit_exit(status: int) -> None:
    """Limits how long Python waits, when it exits, for the threads and processes of a function that hangs."""
    exiting = threading.Event()

    def enforce() -> None:
        exiting.wait()
        time.sleep(_EXIT_SECONDS)
        exit_now(status)

    before_exit(exiting.set)
    with suppress(RuntimeError):  # Python is already exiting.
        threading.Thread(target=enforce, name="ringrift-exit", daemon=True).start()


def exit_now(status: int) -> NoReturn:
    for child in multiprocessing.active_children():
        child.kill()
    for stream in (sys.stdout, sys.stderr):
        with suppress(AttributeError, OSError, ValueError):
            stream.flush()
    os._exit(status)
