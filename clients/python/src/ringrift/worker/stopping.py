"""Lets any thread stop the workers of a client."""

from __future__ import annotations

import asyncio
import signal
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from .dispatcher import Worker


class Run:
    """One call of `run`, which may be stopped before it has a worker."""

    def __init__(self) -> None:
        self._stopped = False
        self._on_stop: Callable[[], object] = bool

    async def start(self, make: Coroutine[Any, Any, Worker]) -> Worker | None:
        """Makes the worker, which may wait for an agent. Returns None if the run is stopped meanwhile."""
        loop, making = asyncio.get_running_loop(), asyncio.ensure_future(make)
        self._on_stop = lambda: loop.call_soon_threadsafe(making.cancel)
        if self._stopped:
            self.stop()
        try:
            worker = await making
        except asyncio.CancelledError:
            if self._stopped:
                return None
            raise
        self._on_stop = lambda: worker.handle_signal(signal.SIGTERM)
        return None if self._stopped else worker

    def stop(self) -> None:
        self._stopped = True
        with suppress(RuntimeError):  # Its loop has ended.
            self._on_stop()


class Runs:
    """The calls of one client's `run` that have not returned. A copy for another process has none."""

    def __init__(self) -> None:
        self._runs: set[Run] = set()

    def __reduce__(self) -> tuple[Any, ...]:
        return Runs, ()

    @contextmanager
    def new(self) -> Iterator[Run]:
        self._runs.add(run := Run())
        try:
            yield run
        finally:
            self._runs.discard(run)

    def stop(self) -> None:
        for run in self._runs.copy():
            run.stop()
