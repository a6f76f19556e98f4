"""SIGTERM and SIGINT, for code that has to stop in good order."""

from __future__ import annotations

import os
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

_handlers: list[Callable[[int, object], None]] = []


@contextmanager
def on_signals(handler: Callable[[int], object], hangup: bool = False) -> Iterator[None]:
    """Calls `handler` with the signal's number inside this block. Outside the main thread it does nothing.

    :param hangup: also for SIGHUP, which a closed terminal sends, unless the program handles or ignores that
    """
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    here = os.getpid()

    def handle(number: int, frame: object) -> None:
        if os.getpid() == here:
            handler(number)
        else:
            # A process that user code has forked inherits this handler, and must end as any other does.
            die_of(number)

    numbers = [signal.SIGTERM, signal.SIGINT]
    if hangup and hasattr(signal, "SIGHUP") and signal.getsignal(signal.SIGHUP) == signal.SIG_DFL:
        numbers.append(signal.SIGHUP)
    before = {number: signal.signal(number, handle) for number in numbers}
    _handlers.append(handle)
    try:
        yield
    finally:
        _handlers.remove(handle)
        for number, former in before.items():
            signal.signal(number, former)


def pass_on_sigterm() -> None:
    """Calls the handler of the innermost `on_signals`, for a SIGTERM that another handler has received in its place."""
    for handle in _handlers[-1:]:
        handle(signal.SIGTERM, None)


def die_of(number: int) -> None:
    """Ends this process by a signal's default action."""
    signal.signal(number, signal.SIG_DFL)
    signal.raise_signal(number)
