"""What goes on while the user's code runs."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Collection
from contextlib import suppress

from ..errors import RingRiftError
from ..transport import Request
from .records import path_of

# The agent believes a heartbeat for 30 s.
HEARTBEAT_SECONDS = 8.0
ABANDONED_SECONDS = 600.0


class Repeater:
    """Runs an action again and again, with a pause before each run. A failed request only ends that run.

    It pauses with a timer, because a sleeping task would be reported if the client closes its loop first.
    """

    def __init__(self, seconds: float, action: Callable[[], Awaitable[None]]) -> None:
        self._seconds = seconds
        self._action = action
        self._next: asyncio.TimerHandle | asyncio.Task[None] | None = None

    def start(self) -> None:
        self._next = asyncio.get_running_loop().call_later(self._seconds, self._begin)

    def stop(self) -> None:
        if self._next is not None:
            self._next.cancel()

    def _begin(self) -> None:
        self._next = asyncio.create_task(self._run())

    async def _run(self) -> None:
        with suppress(RuntimeError):  # The client was closed.
            with suppress(RingRiftError):
                await self._action()
            self.start()


class Heartbeat(Repeater):
    """Tells the cluster that somebody collects these sweeps.

    It pauses if the collector has been inactive for long, so that an abandoned loop does not hide a blocked sweep.
    """

    def __init__(self, request: Request, names: Callable[[], Collection[str]]) -> None:
        super().__init__(HEARTBEAT_SECONDS, self.send)
        self._request = request
        self._names = names
        self._alive_at = time.monotonic()

    def note_alive(self) -> None:
        self._alive_at = time.monotonic()

    async def send(self) -> None:
        if time.monotonic() - self._alive_at < ABANDONED_SECONDS:
            for name in self._names():
                await self._request("POST", f"{path_of(name)}/heartbeat", key="")
