"""Notices when a plain function drops an AsyncClient's call, which then does nothing.

Such a function cannot be refused in advance: it may return a coroutine, or pass its calls to the event loop.
"""

import inspect
import weakref
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

from .handles import fail_enclosing, running_loop


def require_await(*parts: object) -> None:
    for part in parts:
        for name, method in inspect.getmembers(part, inspect.iscoroutinefunction):
            setattr(part, name, partial(_call, method))


def _call(method: Callable[..., Awaitable[Any]], /, *arguments: Any, **options: Any) -> Awaitable[Any]:
    async def call() -> Any:
        finalizer.detach()
        return await method(*arguments, **options)

    finalizer = weakref.finalize(coroutine := call(), _on_dropped, method.__name__)
    return coroutine


def _on_dropped(name: str) -> None:
    if running_loop() is None:
        advice = "Make the leader function an `async def` that awaits its calls, or pass it to ringrift.Client."
        fail_enclosing(TypeError(f"AsyncClient's {name}() was never awaited, so it did nothing. {advice}"))
