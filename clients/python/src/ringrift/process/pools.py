"""Ends a `multiprocessing.Pool`. Signals cannot, because it replaces its workers and waits for their lost results."""

import contextvars
import math
import multiprocessing.pool
import sys
import threading
import time
import weakref
from collections.abc import Callable
from contextlib import suppress
from multiprocessing.pool import IMapIterator, Pool
from typing import Any

from ..cleanups import stack_of
from ..errors import Interrupted

_POLL_SECONDS = 0.05
_TERMINATE_SECONDS = 0.2

_terminated: weakref.WeakSet[Pool] = weakref.WeakSet()


def pool_being_made() -> weakref.ref[Pool] | None:
    """The pool whose constructor has led to this call. Its workers have no reference to it."""
    for frame in stack_of(sys._getframe(1)):
        if frame.f_globals is vars(multiprocessing.pool) and isinstance(pool := frame.f_locals.get("self"), Pool):
            return weakref.ref(pool)
    return None


def is_idle(pool: Any) -> bool:
    """Whether it is open and has no calls. It then does no harm, and the program may use it again."""
    return pool is not None and pool._state in ("INIT", "RUN") and not pool._cache


def terminate(pool: Any) -> None:
    """Also interrupts the threads that wait for its results."""
    if pool in _terminated:
        return
    _terminated.add(pool)
    for result in list(pool._cache.values()):
        if issubclass(type(result), IMapIterator):
            result._set(result._index, (False, Interrupted()))
    # It waits for the workers, which may ignore SIGTERM.
    thread = threading.Thread(target=pool.terminate, name="ringrift-pool", daemon=True)
    with suppress(RuntimeError):  # Python is exiting, and then terminates all pools itself.
        contextvars.Context().run(thread.start)
        thread.join(_TERMINATE_SECONDS)


def wait_in_steps(original: Callable[..., None], result: Any, timeout: float | None = None) -> None:
    """Wraps `ApplyResult.wait`, because no interruption reaches a thread while it waits for a lock."""
    end = math.inf if timeout is None else time.monotonic() + timeout
    while not result.ready() and (left := end - time.monotonic()) > 0:
        if result._pool in _terminated:
            raise Interrupted
        original(result, min(left, _POLL_SECONDS))
