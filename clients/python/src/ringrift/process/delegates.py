"""Finds the child processes of a function that has passed its work to tasks, threads or executors."""

from __future__ import annotations

import asyncio
import inspect
import sys
import threading
import traceback
import weakref
from collections.abc import Container, Iterator
from contextlib import suppress
from typing import Any

from .owned import local_objects, processes_of, stack_of


def existing_delegates() -> Container[object]:
    """The present threads and tasks. A call that begins now may refer to them, but they do not work for it."""
    return weakref.WeakSet([*threading.enumerate(), *asyncio.all_tasks()])


def processes_with_delegates(
    thread: threading.Thread | None, task: asyncio.Task[Any] | None, began: float, earlier: Container[object]
) -> set[int]:
    """Like `processes_of`, but also follows what the call awaits, and the threads and tasks in its local variables.

    :param earlier: the `existing_delegates` when the call began
    """
    pids: set[int] = set()
    found: list[object] = [thread, task]
    seen: set[object] = {None}
    while found:
        if (one := found.pop()) in seen:
            continue
        seen.add(one)
        thread = one if isinstance(one, threading.Thread) else None
        task = one if isinstance(one, asyncio.Task) else None
        pids |= processes_of(thread, task, began)
        local = local_objects(stack_of(thread, task), (threading.Thread, asyncio.Task))
        found.extend(delegate for delegate in local if delegate not in earlier)
        if isinstance(one, asyncio.Future):
            found.extend(_awaited_by(one))
    return pids


def _awaited_by(future: asyncio.Future[Any]) -> Iterator[object]:
    """asyncio has no public API for this. If its private names change, fewer processes are found."""
    if isinstance(future, asyncio.Task):
        yield getattr(future, "_fut_waiter", None)
        return
    yield from getattr(future, "_children", ())  # These are the arguments of `gather`.
    frames = sys._current_frames()
    for thread in threading.enumerate():
        for frame, _ in traceback.walk_stack(frames[thread.ident]) if thread.ident in frames else ():
            if frame.f_code.co_name == "run" and frame.f_globals.get("__name__") == "concurrent.futures.thread":
                with suppress(AttributeError, KeyError, TypeError, ValueError):
                    for callback in frame.f_locals["self"].future._done_callbacks:
                        if inspect.getclosurevars(callback).nonlocals.get("destination") is future:
                            yield thread
