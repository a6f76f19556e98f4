"""Keeps a bounded window of a sweep in the cluster, and collects its results."""

from __future__ import annotations

import asyncio
import logging
import re
import secrets
import time
from collections import deque
from collections.abc import AsyncGenerator, AsyncIterable, AsyncIterator, Iterable, Iterator
from contextlib import suppress

from ..errors import RingRiftError
from ..model import WorkItem
from ..names import unknown_type
from ..transport import Request
from .bulk import change_many
from .feed import IDLE_SECONDS, Follower, News
from .progress import ProgressLine
from .submitter import ROOM_SECONDS, Document, Submitter, refuse_other_work

DEFAULT_WINDOW = 1000
# Long enough for a laptop that is closed over a weekend.
_HOLD_SECONDS = 3 * 86_400
# A slow source of configs must not keep the first ones from the workers.
_TAKE_SECONDS = 0.1
# While many items are open, a short pause between polls lets one request serve many of them.
_PAUSE_PER_OPEN_ITEM = 0.00005
_LONGEST_PAUSE = 0.05
_LEAVE_SECONDS = 5.0

log = logging.getLogger("ringrift")


def new_name(work_type: str) -> str:
    """A prefix for the ids of a sweep that has no name."""
    return f"{re.sub(r'[^A-Za-z0-9_.]+', '-', work_type)[:80].strip('-') or 'sweep'}-{secrets.token_hex(5)}"


class Window:
    """The cluster holds each result until the caller has it, so a slow or absent caller loses none.

    The caller repeats `take`, `step` and `delivered` until `is_done`, and then calls `leave`. It takes the new items
    in its own thread, because their source is the user's code.

    :param name: the ids of the items are this, a hyphen and a number
    :param resumable: whether the user knows the name, and can come back for the rest
    """

    def __init__(
        self, request: Request, name: str, size: int, progress: ProgressLine, *, ordered: bool, resumable: bool
    ) -> None:
        self.name = name
        self._request = request
        self._size = size
        self._progress = progress
        self._ordered = ordered
        self._resumable = resumable
        self._submitter = Submitter(request, "skip_kept", progress.clear)
        self._follower = Follower(request, f"{name}-")
        self._unfinished: dict[str, Document] = {}
        self._ended: dict[str, WorkItem] = {}
        self._order: deque[str] = deque()
        self._delivered: list[str] = []
        self._exhausted = False
        self._started = False
        self._suggestion: str | None = None
        self._next_poll = 0.0

    @property
    def is_done(self) -> bool:
        return self._exhausted and not (self._unfinished or self._ended or self._delivered)

    def take(self, items: Iterator[Document]) -> None:
        until = time.monotonic() + _TAKE_SECONDS
        while self._has_room and time.monotonic() < until:
            self._add(next(items, None))

    async def take_async(self, items: AsyncIterator[Document]) -> None:
        until = time.monotonic() + _TAKE_SECONDS
        while self._has_room and time.monotonic() < until:
            self._add(await anext(items, None))

    async def step(self) -> list[WorkItem]:
        """Acknowledges what was delivered, submits what was taken, and waits a while for items to end."""
        if self._unfinished and not self._started:
            await self._start()
        self._progress.draw()
        await self._acknowledge()
        is_full = bool(self._submitter) and not await self._submit()
        if not (ready := self._ready()) and self._unfinished:
            can_go_on = not is_full and (self._has_room or bool(self._submitter))
            await self._collect(0 if can_go_on else ROOM_SECONDS if is_full else IDLE_SECONDS)
            ready = self._ready()
        if ready:
            self._progress.clear()
        return ready

    def delivered(self, item: WorkItem) -> None:
        self._delivered.append(item.work_id)

    async def leave(self) -> None:
        """Frees what nobody will collect. It gives up soon, because the holds also expire by themselves."""
        if not self._started:
            return
        self._progress.finish()
        if self._resumable and self._follower.open:
            log.warning(
                "The submitted items of %s go on. Use this name again to continue, or: ringrift work cancel --prefix %s-",
                self.name,
                self.name,
            )
        if not self.is_done:
            with suppress(RingRiftError, asyncio.TimeoutError):
                await asyncio.wait_for(self._acknowledge() if self._resumable else self._abandon(), _LEAVE_SECONDS)

    async def run(self, items: Iterable[Document] | AsyncIterable[Document]) -> AsyncGenerator[WorkItem, None]:
        """The whole cycle, for callers on the event loop."""
        source = aiter(items) if isinstance(items, AsyncIterable) else iter(items)
        try:
            while not self.is_done:
                if isinstance(source, AsyncIterator):
                    await self.take_async(source)
                else:
                    self.take(source)
                for item in await self.step():
                    yield item
                    self.delivered(item)
        finally:
            await self.leave()

    @property
    def _has_room(self) -> bool:
        in_window = len(self._unfinished) + len(self._ended)
        return not self._exhausted and in_window < self._size and self._submitter.fits_one_request

    def _add(self, item: Document | None) -> None:
        if item is None:
            self._exhausted = True
            self._progress.total = self._progress.done + len(self._unfinished)
            return
        item["hold_seconds"] = _HOLD_SECONDS
        self._submitter.add(item)
        self._unfinished[item["work_id"]] = item
        if self._ordered:
            self._order.append(item["work_id"])

    async def _start(self) -> None:
        await self._follower.feed.skip_to_now()
        self._suggestion = await unknown_type(self._request, next(iter(self._unfinished.values()))["work_type"])
        self._started = True

    async def _acknowledge(self) -> None:
        if self._delivered:
            await change_many(self._request, "acknowledge", self._delivered, timeout=None)
            self._delivered = []

    async def _abandon(self) -> None:
        """Running items may be hours into their work, so they finish."""
        if self._unfinished:
            await change_many(self._request, "cancel", None, prefix=f"{self.name}-", status="pending")
        await change_many(self._request, "acknowledge", None, prefix=f"{self.name}-")

    async def _submit(self) -> bool:
        answers = await self._submitter.send_some()
        refuse_other_work(answers)
        self._follower.open.update((answer["work_id"], None) for answer in answers)
        earlier = [answer["work_id"] for answer in answers if answer["status"] in ("completed", "failed", "cancelled")]
        self._note(await self._follower.read(earlier))
        return bool(answers)

    async def _collect(self, wait: int) -> None:
        if wait and (pause := self._next_poll - time.monotonic()) > 0.001:
            await asyncio.sleep(pause)
        news = await self._follower.poll(wait)
        pause = 0 if news.more else min(_LONGEST_PAUSE, _PAUSE_PER_OPEN_ITEM * len(self._follower.open))
        self._next_poll = time.monotonic() + pause
        self._note(news)
        if news.missed:
            self._submit_again()
        self._explain_wait(self._follower.oldest)

    def _submit_again(self) -> None:
        """The agent skips the items that it still has, and the others run again."""
        self._follower.open.clear()
        self._submitter.clear()
        for item in self._unfinished.values():
            self._submitter.add(item)

    def _note(self, news: News) -> None:
        for item in [*news.ended, *map(self._deleted, news.gone)]:
            del self._unfinished[item.work_id]
            self._ended[item.work_id] = item
            self._progress.done += 1
            self._progress.failed += item.status != "completed"

    def _deleted(self, work_id: str) -> WorkItem:
        wanted = self._unfinished[work_id]
        return WorkItem(work_id, wanted["work_type"], wanted.get("config"), "cancelled", error="Somebody deleted it.")

    def _explain_wait(self, oldest: WorkItem | None) -> None:
        self._progress.note = (oldest and oldest.pending_message) or ""
        is_new_type = self._suggestion is not None and not self._progress.done
        if is_new_type and oldest and oldest.pending_reason == "no_worker":
            self._progress.clear()
            log.warning("No worker has taken the type %r yet.%s", oldest.work_type, self._suggestion)
            self._suggestion = None

    def _ready(self) -> list[WorkItem]:
        if not self._ordered:
            ready, self._ended = list(self._ended.values()), {}
            return ready
        ready = []
        while self._order and self._order[0] in self._ended:
            ready.append(self._ended.pop(self._order.popleft()))
        return ready
