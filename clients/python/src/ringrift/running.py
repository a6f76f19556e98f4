"""Code of users under way, which others may have to end: in a thread, or as a coroutine."""

from __future__ import annotations

import asyncio
import contextvars
import ctypes
import inspect
import logging
import math
import os
import queue
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from types import FrameType, TracebackType
from typing import Any

from .errors import Interrupted
from .process.owned import POLL_SECONDS, Processes

# Code that is asked to stop has at most this long before it is interrupted.
ASK_SECONDS = 1.0


async def until(condition: Callable[[], bool], deadline: float = math.inf) -> None:
    """Polls until the deadline, by `time.monotonic`."""
    while not condition() and (left := deadline - time.monotonic()) > 0:  # noqa: ASYNC110 (processes send no event)
        await asyncio.sleep(min(left, POLL_SECONDS))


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
            _release_logging_locks()

    def interrupt(self, kind: type[Interrupted] = Interrupted) -> None:
        with self._mutex:
            if self._thread is not None:
                self.interrupted = True
                _raise_in(self._thread, kind)


def is_clean_exit(error: BaseException) -> bool:
    """Whether this is `sys.exit(0)`, which counts as a return: the `main` of a command often ends so."""
    return isinstance(error, SystemExit) and error.code in (None, 0)


async def _contained(processes: Processes, function: Callable[..., Any], arguments: tuple[Any, ...]) -> Any:
    """An exit that is raised in a task would end the event loop."""
    processes.enter()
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


def logging_locks() -> list[Any]:
    loggers = [logging.root, *logging.root.manager.loggerDict.copy().values()]
    handlers = [logging.lastResort, *(handler for logger in loggers for handler in getattr(logger, "handlers", ()))]
    return [getattr(logging, "_lock", None), *(getattr(handler, "lock", None) for handler in handlers)]


def _release_logging_locks() -> None:
    """An exception that is injected into `logging` can leave this thread holding a lock that all others need."""
    for lock in logging_locks():
        with suppress(RuntimeError):  # This thread does not hold it.
            while isinstance(lock, type(threading.RLock())):
                lock.release()


class CallThread(threading.Thread):
    """Runs its `calls` in turn, until it gets None. It is a daemon, so a call that hangs cannot prevent an exit."""

    def __init__(self) -> None:
        super().__init__(name="ringrift", daemon=True)
        self.calls: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self.start()

    def run(self) -> None:
        pid = os.getpid()
        while pid == os.getpid() and (call := self.calls.get()) is not None:  # A forked child ends after its call.
            call()
            del call  # Its memory must be free while the thread waits.


class Running:
    """A function that was begun: a coroutine function on this event loop, any other in the given thread or a new one."""

    def __init__(
        self, function: Callable[..., Any], *arguments: Any, name: str = "ringrift", thread: CallThread | None = None
    ) -> None:
        self._loop = asyncio.get_running_loop()
        self._inside = Interruptible()
        self._processes = Processes(f"The call {name}")
        self.task: asyncio.Task[Any] | None = None
        self.thread: CallThread | None = None
        self._interrupted = False
        self.result: asyncio.Future[Any]
        if inspect.iscoroutinefunction(function):
            self.task = self._loop.create_task(_contained(self._processes, function, arguments))
            self.result = self.task
        else:
            self.result = self._loop.create_future()
            self.thread = thread or CallThread()
            self.thread.name = name
            self.thread.calls.put(partial(contextvars.copy_context().run, self._run, function, arguments))
            if thread is None:
                self.thread.calls.put(None)

    def interrupt(self, kind: type[Interrupted] = Interrupted) -> None:
        """Ends it as soon as its Python code runs."""
        self._processes.note_awaited()
        if self.task is not None:
            self.task.cancel()
        else:
            self._interrupted = True
            self._inside.interrupt(kind)

    @property
    def ended(self) -> bool:
        return self.result.done()

    def processes(self) -> Processes:
        """The live processes that the call has started and does not share. This is also valid after its end."""
        return self._processes

    def frame(self) -> FrameType | None:
        """Where its thread is at the moment. None for a coroutine, and after its end."""
        if self.thread is None or self.thread.ident is None or self.result.done():
            return None
        return sys._current_frames().get(self.thread.ident)

    def _run(self, function: Callable[..., Any], arguments: tuple[Any, ...]) -> None:
        value: Any = None
        error: BaseException | None = None
        try:
            self._processes.enter()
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
            self.task = self._loop.create_task(_contained(self._processes, lambda: value, ()))
            self.task.add_done_callback(self._end_task)
            if self._interrupted:
                self._loop.call_soon(self.task.cancel)
        elif error is None or is_clean_exit(error):
            self.result.set_result(value)
        elif isinstance(error, StopIteration):
            self.result.set_exception(RuntimeError(f"the function raised {error!r}"))
        else:
            self.result.set_exception(error)
