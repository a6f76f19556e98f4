"""Lets a stop finish although the task that waits for it is cancelled."""

import asyncio
from collections.abc import Awaitable, Callable


async def outlast_cancellation(is_done: Callable[[], bool], wait: Callable[[], Awaitable[object]]) -> None:
    """Repeats `wait` until `is_done`, and only then raises a cancellation."""
    cancelled = None
    while not is_done():
        try:
            await wait()
        except asyncio.CancelledError as error:
            cancelled = error
    if cancelled is not None:
        raise cancelled
