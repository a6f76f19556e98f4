"""Reports the results of short items in batches, because a request costs the cluster far more than an item does."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ..model import WorkItem, claim_fields
from ..transport import Request
from ..values import encode

_MAX_ITEMS = 32
_MAX_BYTES = 16 * 1024
# A result waits no longer for others, because the next item may run for hours.
_FILL_SECONDS = 0.05

Document = Mapping[str, Any]


@dataclass(frozen=True)
class Reported:
    """An item was completed. :ivar next: the item that was claimed in its place"""

    next: Document | None


@dataclass(frozen=True)
class _Waiting:
    report: dict[str, Any]
    types: Sequence[str]
    answer: asyncio.Future[Reported | None]


@dataclass(eq=False)
class ResultBatcher:
    """
    :param ahead: counts the items that the worker holds beyond its slots, with those that wait here
    :param on_alone: is called for an item that cannot go into a batch, because it is large
    :param release: gives back a claimed item that nobody waits for
    """

    request: Request
    node_id: str
    ahead: Callable[[], int]
    on_alone: Callable[[], None]
    release: Callable[[Document], Awaitable[object]]

    def __post_init__(self) -> None:
        self._waiting: list[_Waiting] = []
        self._filled = asyncio.Event()
        self._sender: asyncio.Task[None] | None = None

    async def complete(self, item: WorkItem, result: Any, types: Sequence[str]) -> Reported | None:
        """None means that the caller has to report the item by itself, and deal with any refusal."""
        if self.ahead() <= 0:
            return None
        if len(encode([item.config, result])) > _MAX_BYTES:
            self.on_alone()
            return None
        report = {"work_id": item.work_id, **claim_fields(item, self.node_id), "result": result}
        waiting = _Waiting(report, types, asyncio.get_running_loop().create_future())
        self._waiting.append(waiting)
        if self._is_filled():
            self._filled.set()
        if self._sender is None or self._sender.done():
            self._sender = asyncio.create_task(self._send_all())
        return await waiting.answer

    def close(self) -> None:
        if self._sender is not None:
            self._sender.cancel()

    def _is_filled(self) -> bool:
        """Half of the items are reported while the other half runs."""
        return len(self._waiting) >= min(_MAX_ITEMS, self.ahead() / 2)

    async def _send_all(self) -> None:
        while self._waiting:
            if not self._is_filled():
                self._filled.clear()
                with suppress(TimeoutError):
                    await asyncio.wait_for(self._filled.wait(), _FILL_SECONDS)
            batch, self._waiting = self._waiting[:_MAX_ITEMS], self._waiting[_MAX_ITEMS:]
            with suppress(Exception):  # Each item meets the error again, in a request of its own.
                await self._send(batch)
            for waiting in batch:
                if not waiting.answer.done():
                    waiting.answer.set_result(None)

    async def _send(self, batch: list[_Waiting]) -> None:
        body = [{**waiting.report, "next_types": batch[-1].types} for waiting in batch]
        answer = await self.request("POST", "/work-bulk/complete", body=body, key="", timeout=None)
        refused = {refusal["work_id"] for refusal in answer["refused"]}
        completed = [one for one in batch if one.report["work_id"] not in refused and not one.answer.done()]
        claimed = iter(answer["next"])
        # The surplus goes back first, because a worker that stops waits only for the items that it knows.
        surplus = answer["next"][len(completed) :]
        if surplus:
            await asyncio.gather(*map(self.release, surplus), return_exceptions=True)
        for waiting in completed:
            if not waiting.answer.done():
                waiting.answer.set_result(Reported(next(claimed, None)))
