"""Attributes what Python code writes to `sys.stdout` and `sys.stderr` to the job in whose context it runs."""

import os
import sys
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

from ..switches import may_patch
from .pipes import Sink

_sink: ContextVar[Sink | None] = ContextVar("ringrift_output", default=None)

if hasattr(os, "register_at_fork"):
    # A fork has no sender, and may have inherited the sink's lock while another thread held it.
    os.register_at_fork(after_in_child=lambda: _sink.set(None))


class _CopyingWrite:
    """Takes the place of a stream's `write`. The stream stays the same object, which logging's handlers hold too."""

    def __init__(self, write: Callable[[Any], Any]) -> None:
        self._write = write

    def __call__(self, text: Any) -> Any:
        sink = _sink.get()
        if sink is None or not isinstance(text, str):
            return self._write(text)
        sink(text.encode(errors="backslashreplace"))
        # This stream may wrap another one that copies.
        token = _sink.set(None)
        try:
            return self._write(text)
        finally:
            _sink.reset(token)


def copy_streams_to(sink: Sink | None) -> None:
    """Holds for the present task, and for the tasks and threads that take over its context."""
    _sink.set(sink)
    for stream in (sys.stdout, sys.stderr) if sink is not None and may_patch() else ():
        with suppress(AttributeError, TypeError):  # There is no stream, or it takes no attributes.
            if not isinstance(stream.write, _CopyingWrite):
                stream.write = _CopyingWrite(stream.write)  # type: ignore[method-assign]
