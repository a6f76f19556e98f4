"""SIGTERM and SIGINT, for code that has to stop in good order."""

from __future__ import annotations

import os
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

_handlers: list[Callable[[int, object], None]] = []
_HANDLED = [number for number in signal.Signals if number.name in ("SIGTERM", "SIGINT", "SIGHUP")]
_forking = threading.local()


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
            # A fork that was made in C still has this handler, and a job's own handler may call it.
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


def is_our_handler(handler: object) -> bool:
    return str(getattr(handler, "__module__", "")).startswith("ringrift.")


def _block_for_fork() -> None:
    """Python discards a signal that reaches its handler in a new process before the fork has returned."""
    ours = {number for number in _HANDLED if is_our_handler(signal.getsignal(number))}
    _forking.blocked = ours - signal.pthread_sigmask(signal.SIG_BLOCK, ())
    signal.pthread_sigmask(signal.SIG_BLOCK, _forking.blocked)


def _unblock_after_fork() -> None:
    signal.pthread_sigmask(signal.SIG_UNBLOCK, vars(_forking).pop("blocked", ()))


def _reset_in_fork() -> None:
    """A handler in Python runs only between bytecodes, so a child in C code would miss a pool's one SIGTERM."""
    for number in _HANDLED:
        if is_our_handler(signal.getsignal(number)):
            signal.signal(number, signal.default_int_handler if number == signal.SIGINT else signal.SIG_DFL)
    _unblock_after_fork()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_block_for_fork, after_in_parent=_unblock_after_fork, after_in_child=_reset_in_fork)
