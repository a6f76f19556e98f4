"""Runs a function in the worker's own process: a coroutine function as a task, and any other in a thread."""

from __future__ import annotations

import asyncio
import gc
import inspect
import signal
import threading
import time
from collections.abc import Awaitable, Callable
from typing import Any

from ..errors import Interrupted
from ..output.pipes import Sink
from ..output.streams import copy_streams_to
from ..process.owned import Processes, processes_of
from ..running import Running
from ..signals import pass_on_sigterm
from .execution import COLLECT_AFTER_SECONDS, function_name
from .handle import Work
from .outcome import INTERRUPTED, SIGNALLED, Outcome
from .sigterm import SigtermWatch
from .sources import SourceWatch
from .stacks import format_stack
from .startup import marking_children

_PROCESS_POLL_SECONDS = 0.05


class InlineHandler:
    def __init__(self, function: Callable[[Work], Any]) -> None:
        self.function = function
        self._sources = SourceWatch(function, "restart the worker to run the new code")

    @property
    def name(self) -> str:
        return function_name(self.function)

    def prepare(self, work: Work, grace: float) -> InlineExecution:
        self._sources.check()
        return InlineExecution(self.function, work)

    async def close(self, grace: float) -> None:
        """Nothing is kept between items."""


class InlineExecution:
    def __init__(self, function: Callable[[Work], Any], work: Work) -> None:
        self._function = function
        self._work = work
        self._running: Running | None = None
        self._began = time.monotonic()
        self._processes = Processes()
        self._thread: threading.Thread | None = None
        self._loop = asyncio.get_running_loop()
        self._task: asyncio.Task[Any] | None = None
        self._sigterm: SigtermWatch | None = None
        self._interrupted = False

    async def run(self, output: Sink | None) -> Outcome:
        copy_streams_to(output)
        body = self._as_task if inspect.iscoroutinefunction(self._function) else self._in_thread
        collections = _older_collections()
        with marking_children():
            self._running = Running(body, name=f"ringrift-{self._work.id}")
            try:
                outcome: Outcome = await asyncio.shield(self._running.result)
            except Interrupted:  # It arrived just before or after the function.
                outcome = INTERRUPTED
        self._running = None
        # They may be saving their state, and `kill` ends this wait.
        while self._processes.any_running():  # noqa: ASYNC110 (they are not all children of this process)
            await asyncio.sleep(_PROCESS_POLL_SECONDS)
        self.kill()
        # Models usually contain cycles, and the next attempt needs their memory.
        if time.monotonic() - self._began > COLLECT_AFTER_SECONDS:
            gc.collect()
        elif outcome.kind != "completed":
            gc.collect(1 if _older_collections() == collections else 2)  # Its objects may all be young still.
        # A function that ignores the status of its terminated subprocess returns without having done the work.
        return INTERRUPTED if self._processes else outcome

    def announce_shutdown(self) -> None:
        """The function learns of it by `work.stopping`."""

    def interrupt(self) -> None:
        if self._running is None:
            return
        self._interrupted = True
        self._processes = Processes(processes_of(self._thread, self._task, self._began))
        self._running.interrupt()
        if self._thread is not None and self._task is not None:  # The thread waits for a coroutine.
            self._task.cancel()
        self._processes.send(signal.SIGTERM)

    def kill(self) -> None:
        self._processes.kill()

    def stack(self) -> str:
        return format_stack(self._running.frame() if self._running is not None else None)

    def _in_thread(self) -> Outcome:
        self._thread = threading.current_thread()
        try:
            value = self._function(self._work)
            if not inspect.iscoroutine(value):
                return self._returned(value)
        except BaseException as error:  # noqa: BLE001 (every failure is reported)
            return self._raised(error)
        # A decorator may hide that the function is an `async def`.
        return asyncio.run_coroutine_threadsafe(self._as_task(value), self._loop).result()

    async def _as_task(self, coroutine: Awaitable[Any] | None = None) -> Outcome:
        self._task = asyncio.current_task()
        if threading.current_thread() is threading.main_thread():  # Only there can it replace the worker's handler.
            self._sigterm = SigtermWatch(pass_on_sigterm)
        try:
            return self._returned(await (coroutine or self._function(self._work)))
        except BaseException as error:  # noqa: BLE001 (every failure is reported)
            return self._raised(error)

    def _returned(self, value: Any) -> Outcome:
        """A function that has caught its interruption or handled SIGTERM returns without having done the work."""
        if self._work._finished:
            return Outcome.of_result(value)
        if self._sigterm is not None and self._sigterm.handled:
            return SIGNALLED
        return INTERRUPTED if self._interrupted else Outcome.of_result(value)

    def _raised(self, error: BaseException) -> Outcome:
        handled = self._sigterm is not None and self._sigterm.handled and not self._work._finished
        outcome = Outcome.of_error(error, self._work.stopping and not self._work._finished)
        return outcome.after_sigterm() if handled else outcome


def _older_collections() -> int:
    return sum(generation["collections"] for generation in gc.get_stats()[1:])
