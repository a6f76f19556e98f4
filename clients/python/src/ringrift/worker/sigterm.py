"""Notices when a SIGTERM handler that a job has installed is called.

Nothing else shows it: libraries replace the handler, return early after the signal, and put the old handler back.
"""

import _signal  # type: ignore[import-not-found]
import signal
from collections.abc import Callable
from contextvars import ContextVar
from types import FrameType
from typing import Any

from ..signals import is_our_handler
from ..switches import may_patch

_watch: ContextVar[SigtermWatch | None] = ContextVar("ringrift_sigterm_watch", default=None)
_set_handler = _signal.signal
_get_handler = _signal.getsignal


class SigtermWatch:
    """Watches what the current task or thread does about SIGTERM from now on.

    :param on_handled: is called before the job's handler
    :ivar handled: the signal has reached a handler of the job's
    :ivar ignored: the job has asked for the signal to be ignored
    """

    def __init__(self, on_handled: Callable[[], object] = bool) -> None:
        self.handled = False
        self.ignored = False
        self.on_handled = on_handled
        _watch.set(self)
        if may_patch():
            # `signal.signal` looks these up at each call, so this also covers `from signal import signal`.
            _signal.signal, _signal.getsignal = _set_noted, _get_noted


class _Noted:
    def __init__(self, handler: Callable[..., Any], watch: SigtermWatch) -> None:
        self.handler = handler
        self._watch = watch

    def __call__(self, number: int, frame: FrameType | None) -> None:
        self._watch.handled = True
        self._watch.on_handled()
        self.handler(number, frame)


def _set_noted(number: int, handler: Any) -> Any:
    watch = _watch.get()
    if number == signal.SIGTERM and watch is not None:
        watch.ignored = watch.ignored or handler == signal.SIG_IGN
        if callable(handler) and not is_our_handler(handler):
            handler = _Noted(handler, watch)
    return _unwrapped(_set_handler(number, handler))


def _get_noted(number: int) -> Any:
    return _unwrapped(_get_handler(number))


def _unwrapped(handler: Any) -> Any:
    return handler.handler if isinstance(handler, _Noted) else handler
