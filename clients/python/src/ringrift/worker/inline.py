"""Runs a function in the worker's own process: a coroutine function as a task, and any other in a thread."""

from __future__ import annotations

import asyncio
import gc
import inspect
import signal
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any

from ..errors import Interrupted
from ..process.awaited import awaited_process
from ..process.supervisor import descendants, send
from ..running import Running
from .execution import function_name
from .handle import Work
from .outcome import INTERRUPTED, Outcome
from .stacks import format_stack

# A collection can take a tenth of a second, which is too much after each of many short items.
_COLLECT_AFTER_SECONDS = 1.0
_SIGKILL = getattr(signal, "SIGKILL", signal.SIGTERM)  # Windows has none.


@dataclass(frozen=True)
class InlineHandler:
    function: Callable[[Work], Any]

    @property
    def name(self) -> str:
        return function_name(self.function)

    def prepare(self, work: Work, grace: float) -> InlineExecution:
        return InlineExecution(self.function, work)


class InlineExecution:
    def __init__(self, function: Callable[[Work], Any], work: Work) -> None:
        self._function = function
        self._work = work
        self._running: Running | None = None
        self._awaited: list[int] = []
        self._loop = asyncio.get_running_loop()
        self._returned_coroutine: asyncio.Task[Any] | None = None

    async def run(self) -> Outcome:
        began = time.monotonic()
        body = self._as_task if inspect.iscoroutinefunction(self._function) else self._in_thread
        self._running = Running(body, name=f"ringrift-{self._work.id}")
        try:
            outcome: Outcome = await asyncio.shield(self._running.result)
        except Interrupted:  # It arrived just before or after the function.
            outcome = INTERRUPTED
        self._running = None
        self.kill()
        if outcome.kind != "completed" or time.monotonic() - began > _COLLECT_AFTER_SECONDS:
            gc.collect()  # Models usually contain cycles, and the next attempt needs their memory.
        # A function that ignores the status of its terminated subprocess returns without having done the work.
        return INTERRUPTED if self._awaited else outcome

    def announce_shutdown(self) -> None:
        """The function learns of it by `work.stopping`."""

    def interrupt(self) -> None:
        if self._running is None:
            return
        # No exception reaches a thread that waits for a process, so that process has to end first.
        pid = awaited_process(self._running.frame())
        self._running.interrupt()
        if self._returned_coroutine is not None:
            self._returned_coroutine.cancel()
        if pid is not None:
            self._awaited = [pid, *(below for below, _, _ in descendants(pid))]
            self._signal_awaited(signal.SIGTERM)

    def kill(self) -> None:
        self._signal_awaited(_SIGKILL)

    def stack(self) -> str:
        return format_stack(self._running.frame() if self._running is not None else None)

    def _signal_awaited(self, number: int) -> None:
        for pid in self._awaited:
            send(pid, number)

    def _in_thread(self) -> Outcome:
        try:
            value = self._function(self._work)
            if not inspect.iscoroutine(value):
                return Outcome.of_result(value)
        except BaseException as error:  # noqa: BLE001 (every failure is reported)
            return Outcome.of_error(error, self._work.stopping)
        # A decorator may hide that the function is an `async def`.
        return asyncio.run_coroutine_threadsafe(self._as_task(value), self._loop).result()

    async def _as_task(self, coroutine: Awaitable[Any] | None = None) -> Outcome:
        if coroutine is not None:
            self._returned_coroutine = asyncio.current_task()
        try:
            return Outcome.of_result(await (coroutine or self._function(self._work)))
        except BaseException as error:  # noqa: BLE001 (every failure is reported)
            return Outcome.of_error(error, self._work.stopping)
