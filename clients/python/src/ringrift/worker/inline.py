"""Runs a function in the worker's own process: a coroutine function as a task, and any other in a thread."""

from __future__ import annotations

import asyncio
import gc
import inspect
import signal
import threading
import time
import traceback
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from types import FrameType
from typing import Any

from ..errors import Interrupted
from ..process.awaited import awaited_process
from ..process.owned import Processes, owned_processes
from ..running import Running
from .execution import function_name
from .handle import Work
from .outcome import INTERRUPTED, Outcome
from .stacks import format_stack

# A collection can take a tenth of a second, which is too much after each of many short items.
_COLLECT_AFTER_SECONDS = 1.0
_PROCESS_POLL_SECONDS = 0.05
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
        self._began = time.monotonic()
        self._processes = Processes()
        self._thread: threading.Thread | None = None
        self._loop = asyncio.get_running_loop()
        self._task: asyncio.Task[Any] | None = None

    async def run(self) -> Outcome:
        body = self._as_task if inspect.iscoroutinefunction(self._function) else self._in_thread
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
        if outcome.kind != "completed" or time.monotonic() - self._began > _COLLECT_AFTER_SECONDS:
            gc.collect()  # Models usually contain cycles, and the next attempt needs their memory.
        # A function that ignores the status of its terminated subprocess returns without having done the work.
        return INTERRUPTED if self._processes else outcome

    def announce_shutdown(self) -> None:
        """The function learns of it by `work.stopping`."""

    def interrupt(self) -> None:
        if self._running is None:
            return
        frame = self._running.frame()
        pids = owned_processes(self._frames(frame), self._thread, self._began)
        # No exception reaches a thread that waits for a process, so that process has to end even if it is shared.
        if (awaited := awaited_process(frame)) is not None:
            pids.add(awaited)
        self._processes = Processes(pids)
        self._running.interrupt()
        if self._thread is not None and self._task is not None:  # The thread waits for a coroutine.
            self._task.cancel()
        self._processes.send(signal.SIGTERM)

    def kill(self) -> None:
        self._processes.send(_SIGKILL)

    def stack(self) -> str:
        return format_stack(self._running.frame() if self._running is not None else None)

    def _frames(self, innermost: FrameType | None) -> list[FrameType]:
        frames = [frame for frame, _ in traceback.walk_stack(innermost)] if innermost is not None else []
        coroutine: Any = self._task.get_coro() if self._task is not None else None
        while getattr(coroutine, "cr_frame", None) is not None:
            frames.append(coroutine.cr_frame)
            coroutine = coroutine.cr_await
        return frames

    def _in_thread(self) -> Outcome:
        self._thread = threading.current_thread()
        try:
            value = self._function(self._work)
            if not inspect.iscoroutine(value):
                return Outcome.of_result(value)
        except BaseException as error:  # noqa: BLE001 (every failure is reported)
            return Outcome.of_error(error, self._work.stopping)
        # A decorator may hide that the function is an `async def`.
        return asyncio.run_coroutine_threadsafe(self._as_task(value), self._loop).result()

    async def _as_task(self, coroutine: Awaitable[Any] | None = None) -> Outcome:
        self._task = asyncio.current_task()
        try:
            return Outcome.of_result(await (coroutine or self._function(self._work)))
        except BaseException as error:  # noqa: BLE001 (every failure is reported)
            return Outcome.of_error(error, self._work.stopping)
