"""Sends any number of work items, in the largest requests that the agent and its free space allow."""

from __future__ import annotations

import asyncio
import logging
from collections import deque
from collections.abc import AsyncIterator, Callable, Iterable
from typing import Any

from ..errors import AlreadyExists, InvalidRequest, LimitExceeded, RingRiftError, UpgradePending
from ..older_agents import WITHOUT_HEARTBEATS, is_unknown
from ..transport import Request, warn_once
from ..values import encode

Document = dict[str, Any]

MAX_ITEMS = 1000
MAX_BYTES = 2**20 - 1
ROOM_SECONDS = 1
# Without these an agent of an earlier version does the same work, only later where a worker has died.
_OPTIONAL = ("heartbeat_seconds", "retry_seconds")

log = logging.getLogger("ringrift")


class Submitter:
    """A queue of items that are not sent yet.

    :param if_exists: the agent's parameter of that name; None: an id that exists is an error
    :param before_log: clears a progress line
    """

    def __init__(
        self, request: Request, if_exists: str | None = None, before_log: Callable[[], None] = lambda: None
    ) -> None:
        self._before_log = before_log
        self._request = request
        self._if_exists = if_exists
        self._queue: deque[tuple[Document, bytes]] = deque()
        self._bytes = 0
        self._most = MAX_ITEMS
        self._has_warned = False
        # Once an agent has answered, the address is right, and an outage is waited out.
        self._timeout: float | None = 30.0

    def __len__(self) -> int:
        return len(self._queue)

    @property
    def fits_one_request(self) -> bool:
        return len(self._queue) <= MAX_ITEMS and self._bytes <= MAX_BYTES

    def add(self, item: Document) -> None:
        self._queue.append((item, encoded := encode(item)))
        self._bytes += len(encoded) + 1

    def clear(self) -> None:
        self._queue.clear()
        self._bytes = 0

    async def send_all(self, items: Iterable[Document] = ()) -> AsyncIterator[list[Document]]:
        """Yields the agent's answers, request by request, and waits for room in between."""
        remaining = iter(items)
        while True:
            while self.fits_one_request and (item := next(remaining, None)) is not None:
                self.add(item)
            if not self._queue:
                return
            if not (answers := await self.send_some()):
                await asyncio.sleep(ROOM_SECONDS)
            yield answers

    async def send_some(self) -> list[Document]:
        """Sends the first items, as many as fit. It returns nothing if there is no room."""
        while True:
            count = self._batch_size()
            try:
                answers = await self.send(count)
            except LimitExceeded as full:
                if count > 1:
                    self._most = max(1, count // 4)
                    continue
                if full.details.get("retry") == "never":
                    raise
                if not self._has_warned:
                    self._before_log()
                    log.warning("The queue is full. The other items are added as work ends.")
                self._has_warned = True
                return []
            self._most = min(MAX_ITEMS, 4 * self._most)
            return answers

    async def send(self, count: int) -> list[Document]:
        """Sends the first `count` items in one request: all or none."""
        batch = [self._queue[index] for index in range(count)]
        try:
            answers = await self._post(b"[" + b",".join(encoded for _, encoded in batch) + b"]")
        except (InvalidRequest, UpgradePending) as refused:
            if not is_unknown(refused) or self._if_exists == "skip_kept":
                raise
            answers = await self._send_to_older_agent([item for item, _ in batch], refused)
        for _ in range(count):
            self._bytes -= len(self._queue.popleft()[1]) + 1
        self._timeout = None
        return answers

    def _batch_size(self) -> int:
        used = 0
        for count, (_, encoded) in enumerate(self._queue):
            used += len(encoded) + 1
            if count == self._most or (count > 0 and used > MAX_BYTES):
                return count
        return len(self._queue)

    async def _post(self, body: bytes) -> list[Document]:
        if self._if_exists is None:
            # It may have to go without its Idempotency-Key, and then an endless retry could add the items twice.
            answer = await self._request("POST", "/work", body=body)
        else:
            query = {"if_exists": self._if_exists}
            answer = await self._request("POST", "/work", body=body, query=query, key="", timeout=self._timeout)
        return list(answer["items"])

    async def _send_to_older_agent(self, items: list[Document], refused: RingRiftError) -> list[Document]:
        if self._if_exists is not None:
            return await self._skip_existing(items)
        plain = [{name: value for name, value in item.items() if name not in _OPTIONAL} for item in items]
        if plain == items:
            raise refused
        answers = await self._post(encode(plain))
        warn_once(WITHOUT_HEARTBEATS)
        return answers

    async def _skip_existing(self, items: list[Document]) -> list[Document]:
        """An older agent refuses a whole request if one id exists, so this finds those ids by halving."""
        plain = Submitter(self._request)
        for item in items:
            plain.add(item)
        try:
            return [{**answer, "created": True} for answer in await plain.send(len(items))]
        except AlreadyExists:
            if len(items) == 1:
                return [{"work_id": items[0]["work_id"], "created": False}]
        half = len(items) // 2
        return [*await self._skip_existing(items[:half]), *await self._skip_existing(items[half:])]


def refuse_other_work(answers: Iterable[Document]) -> None:
    """Skipping an id that stands for other work would return that work's result."""
    for answer in answers:
        if answer.get("differs"):
            raise AlreadyExists(
                f"The work item {answer['work_id']} exists with another type or config. "
                "Choose another name, or delete the earlier items with `ringrift work delete --prefix`.",
                status=409,
                details={"work_id": answer["work_id"]},
            )
