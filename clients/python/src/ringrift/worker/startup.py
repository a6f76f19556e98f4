"""What a process needs around its worker: a check that it is meant to be one, a log, and a sure exit."""

from __future__ import annotations

import logging
import multiprocessing
import os
import sys
import threading
import time
from contextlib import suppress
from typing import NoReturn

WORK_ID_VARIABLE = "RINGRIFT_WORK_ID"
_EXIT_SECONDS = 5.0

log = logging.getLogger("ringrift")


class StartedByImport(RuntimeError):
    """A child process that imports the main file has reached `run`."""


def refuse_in_child() -> None:
    """Keeps a process that was started for a work item from claiming work itself."""
    if getattr(multiprocessing.current_process(), "_inheriting", False):
        raise StartedByImport(
            "A child process reached client.run() while it imported the main file, and must not become a worker. "
            'Put client.run() under `if __name__ == "__main__":`.'
        )
    if work_id := os.environ.get(WORK_ID_VARIABLE):
        raise RuntimeError(
            f"{WORK_ID_VARIABLE}={work_id}: this process was started for a work item, and must not become a worker. "
            "Start the job from a file that does not call client.run(), or unset the variable if a worker is intended."
        )


class _StderrHandler(logging.StreamHandler):  # type: ignore[type-arg]
    def handleError(self, record: logging.LogRecord) -> None:  # noqa: N802
        with suppress(ValueError):  # A function has closed stderr, which must not end the worker.
            super().handleError(record)


def log_by_default() -> None:
    """Logs to stderr, unless the program has configured logging."""
    if log.hasHandlers():
        return
    handler = _StderrHandler()
    handler.setFormatter(logging.Formatter("%(asctime)s %(levelname)s ringrift: %(message)s"))
    # If the program configures logging later, its handlers take over.
    handler.addFilter(lambda _: not logging.getLogger().handlers)
    log.addHandler(handler)
    if log.level == logging.NOTSET:
        log.setLevel(logging.INFO)


def limit_exit(status: int) -> None:
    """Limits how long Python waits, when it exits, for the threads and processes of a function that hangs."""
    exiting = threading.Event()

    def enforce() -> None:
        exiting.wait()
        time.sleep(_EXIT_SECONDS)
        exit_now(status)

    # Unlike `atexit`, this hook runs before Python joins threads and executors.
    if (register := getattr(threading, "_register_atexit", None)) is not None:
        with suppress(RuntimeError):  # Python is already exiting.
            register(exiting.set)
            threading.Thread(target=enforce, name="ringrift-exit", daemon=True).start()


def exit_now(status: int) -> NoReturn:
    for child in multiprocessing.active_children():
        child.kill()
    for stream in (sys.stdout, sys.stderr):
        with suppress(AttributeError, OSError, ValueError):
            stream.flush()
    os._exit(status)
