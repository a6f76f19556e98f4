"""Records who has seen a request to stop. Such code is ending by itself, and must not be interrupted early."""

import asyncio
import sys
import threading
import time
import weakref
from contextlib import suppress
from typing import Any

from .cleanups import position, stack_of
from .process import hooks
from .process.owned import Processes


class StopReaders:
    """The threads and tasks of one owner that have found `cluster.stopping`, `work.over` or `lock.lost` set.

    :ivar between_checks: seconds from the first check to the latest at a new place. Code that leaves its batch, sleeps,
        and then leaves its loop, begins its clean-up that much later
    """

    def __init__(self, owner: Processes) -> None:
        self.threads: set[int] = set()
        self.between_checks = 0.0
        self._checked_at: dict[object, float] = {}
        self._owner = owner
        self._tasks: set[weakref.ref[asyncio.Task[Any]]] = set()

    def add_caller(self) -> None:
        """Other readers, such as a health check or the client itself, do not count."""
        if self._owner in hooks.owners.get({}):
            self.threads.add(threading.get_ident())
            self._checked_at.setdefault(tuple(position(stack_of(sys._getframe()))), time.monotonic())
            times = self._checked_at.copy().values()
            self.between_checks = max(times) - min(times)
            with suppress(RuntimeError):  # There is no event loop.
                if (task := asyncio.current_task()) is not None:
                    self._tasks.add(weakref.ref(task, self._tasks.discard))

    def poll_tasks(self) -> bool:
        """Whether any has run since the last poll. The code that awaits a task wakes only a moment after its end."""
        tasks = [task for reference in self._tasks.copy() if (task := reference()) is not None]
        self._tasks -= {weakref.ref(task) for task in tasks if task.done()}
        return bool(tasks)
