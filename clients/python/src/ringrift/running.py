"""Code of users under way, which others may have to end: in a thread, or as a coroutine."""

from __future__ import annotations

import asyncio
import contextvars
import ctypes
import inspect
import sys
import threading
import time
import traceback
from collections.abc import Callable
from contextlib import suppress
from types import FrameType, TracebackType
from typing import Any

from .errors import Interrupted
from .process.delegates import existing_delegates, processes_with_delegates
from .process.owned import Processes, owned_processes


class Interruptible:
    """What the thread that enters this does until it leaves it may be ended by any other, by an `Interrupted`.

    That reaches Python code alone: a call into C that does not come back is not ended.
    """

    def __init__(self) -> None:
        self._mutex = threading.Lock()
        self._thread: int | None = None
        self.interrupted = False

    def __enter__(self) -> Interruptible:
        self._thread = threading.get_ident()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        with self._mutex:
            thread, self._thread = self._thread, None
        if thread is not None and self.interrupted:
            _discard_pending_exception()  # It may have come too late to be raised inside.

    def interrupt(self, kind: type[Interrupted] = Interrupted) -> None:
        with self._mutex:
            if self._thread is not None:
                self.interrupted = True
                _raise_in(self._thread, kind)


def is_clean_exit(error: BaseException) -> bool:
    """Whether this is `sys.exit(0)`, which counts as a return: the `main` of a command often ends so."""
    return isinstance(error, SystemExit) and error.code in (None, 0)


async def _contained(function: Callable[..., Any], arguments: tuple[Any, ...]) -> Any:
    """An exit that is raised in a task would end the event loop."""
    try:
        return await function(*arguments)
    except (SystemExit, KeyboardInterrupt) as leaving:
        if is_clean_exit(leaving):
            return None
        raise RuntimeError(f"the function raised {leaving!r}") from leaving


def _raise_in(thread: int, kind: type[BaseException]) -> None:
    ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), ctypes.py_object(kind))


class _Discarded(BaseException):
    """Takes the place of a pending exception."""


def _discard_pending_exception() -> None:
    """Replaces it and catches the replacement. Clearing it with NULL makes Python 3.11 hang under a profiler."""
    try:
        _raise_in(threading.get_ident(), _Discarded)
        while True:
            time.sleep(0)
    except _Discarded:
        pass


class Running:
    """A function that was begun: a coroutine function on this event loop, any other in a thread of its own.

    The thread is a daemon: one that hangs in a call into C does not keep the process from ending.
    """

    def __init__(self, function: Callable[..., Any], *arguments: Any, name: str = "ringrift") -> None:
        self._loop = asyncio.get_running_loop()
        self._inside = Interruptible()
        self._began, self._earlier = time.monotonic(), existing_delegates()
        self.task: asyncio.Task[Any] | None = None
        self.thread: threading.Thread | None = None
        self._interrupted = False
        self.result: asyncio.Future[Any]
        if inspect.iscoroutinefunction(function):
            self.task = self._loop.create_task(_contained(function, arguments))
            self.result = self.task
        else:
            self.result = self._loop.create_future()
            context = contextvars.copy_context()
            self.thread = threading.Thread(
                target=context.run, args=(self._run, function, arguments), name=name, daemon=True
            )
            self.thread.start()

    def interrupt(self, kind: type[Interrupted] = Interrupted) -> None:
        """Ends it as soon as its Python code runs."""
        if self.task is not None:
            self.task.cancel()
        else:
            self._interrupted = True
            self._inside.interrupt(kind)

    def processes(self) -> Processes:
        """The live processes that the call has started and does not share. This is also valid after its end."""
        if not self.result.done():
            return Processes(processes_with_delegates(self.thread, self.task, self._began, self._earlier))
        error = None if self.result.cancelled() else self.result.exception()
        frames = [frame for frame, _ in traceback.walk_tb(error.__traceback__)] if error is not None else []
        return Processes(owned_processes(frames, None, self._began))

    def frame(self) -> FrameType | None:
        """Where its thread is at the moment. None for a coroutine, and after its end."""
        if self.thread is None or self.thread.ident is None or self.result.done():
            return None
        return sys._current_frames().get(self.thread.ident)

    def _run(self, function: Callable[..., Any], arguments: tuple[Any, ...]) -> None:
        value: Any = None
        error: BaseException | None = None
        try:
            with self._inside:
                if self._interrupted:
                    raise Interrupted
                value = function(*arguments)
        except BaseException as raised:  # noqa: BLE001 (the loop is told of everything)
            error = raised
        with suppress(RuntimeError):  # The loop may be closed: then nobody waits any more.
            self._loop.call_soon_threadsafe(self._end, value, error)

    def _end_task(self, task: asyncio.Task[Any]) -> None:
        error = Interrupted() if task.cancelled() else task.exception()
        self._end(task.result() if error is None else None, error)

    def _end(self, value: Any, error: BaseException | None) -> None:
        if self.result.done():
            return
        if inspect.iscoroutine(value):  # A lambda or a decorator has hidden that the function is an `async def`.
            self.task = self._loop.create_task(_contained(lambda: value, ()))
            self.task.add_done_callback(self._end_task)
            if self._interrupted:
                self._loop.call_soon(self.task.cancel)
        elif error is None or is_clean_exit(error):
            self.result.set_result(value)
        elif isinstance(error, StopIteration):
            self.result.set_exception(RuntimeError(f"the function raised {error!r}"))
        else:
            self.result.set_exception(error)
