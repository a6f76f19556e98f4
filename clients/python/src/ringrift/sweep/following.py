"""Follows the items of a sweep, prefix or type that were submitted before, to their end."""

import asyncio
import math
import time
from collections.abc import AsyncGenerator

from ..model import SweepRecord, WorkItem
from ..transport import Request
from .background import Heartbeat
from .bulk import change_many
from .feed import Feed
from .filters import WorkFilter
from .progress import ProgressLine
from .reading import NO_ROOM
from .records import how_to_make_room
from .stalls import StallReporter

_COUNT_SECONDS = 1
_PAUSE_SECONDS = 0.02
# A submitter that waits for room tries again every second.
SUBMITTER_SECONDS = 3.0


class FilterFollower:
    """Yields the items that end, until none is left, the time is over, or a sweep waits for a collector.

    :param collects: acknowledge items once the caller has asked for the next ones, so it has to store them first
    :param brief: leave out the results
    :ivar records: of the selected sweeps, from before the last items were read
    :ivar unfinished: how many items had not ended then
    :ivar missed: the feed cannot rule out that items were forgotten unseen
    """

    def __init__(
        self, request: Request, chosen: WorkFilter, progress: ProgressLine, *, brief: bool, collects: bool = False
    ) -> None:
        self.records: list[SweepRecord] = []
        self.unfinished = 0
        self.missed = False
        self._request = request
        self._chosen = chosen
        self._progress = progress
        self._collects = collects
        self._feed = Feed(request, chosen, brief)
        self._heartbeat = Heartbeat(request, lambda: [record.name for record in self.covered if not record.is_over])
        self._stalls = StallReporter(request, progress)
        self._seen: set[str] = set()
        self._submitted = 0
        self._grew_at = time.monotonic()

    @property
    def covered(self) -> list[SweepRecord]:
        return list(filter(self._chosen.covers, self.records))

    @property
    def needs_collector(self) -> bool:
        return 0 < self.unfinished <= sum(one.pending for one in self._unread())

    async def run(self, until: float = math.inf) -> AsyncGenerator[list[WorkItem]]:
        self.records = await self._chosen.check(self._request)
        timeout: float | None = 30.0
        try:
            if self._collects:
                await self._heartbeat.send()
                self._heartbeat.start()
            while True:
                # The counts come first, so that the feed has everything that they show as ended.
                await self._count(timeout)
                is_last = self._is_over() or self.needs_collector or time.monotonic() >= until
                async for ended in self._drain(0 if is_last else _COUNT_SECONDS):
                    yield ended
                if is_last:
                    return
                self._explain_room()
                self._stalls.show_error(self.records)
                await self._stalls.explain(self._chosen)
                self.records, timeout = await self._chosen.records(self._request, None), None
        finally:
            self._heartbeat.stop()
            self._progress.clear()

    def _unread(self) -> list[SweepRecord]:
        """The sweeps that wait for room, and whose results nobody collects."""
        return [] if self._collects else [one for one in self.covered if one.behind and not one.reading]

    def _explain_room(self) -> None:
        for one in self._unread():
            self._stalls.say_once(NO_ROOM, f"The sweep {one.name!r} waits for room. {how_to_make_room(one.name)}")

    async def _count(self, timeout: float | None) -> None:
        counts = await self._chosen.counts(self._request, timeout)
        by_records = sum(one.pending + one.running for one in self.covered)
        self.unfinished = max(by_records, counts["pending"] + counts["claimed"] + counts["running"])
        absent = sum((one.size or one.submitted) - one.kept for one in self.covered)
        self._progress.total = max(counts["total"] + absent, self._progress.total or 0)
        submitted = sum(one.submitted for one in self.covered)
        if self.unfinished or submitted != self._submitted:
            self._submitted, self._grew_at = submitted, time.monotonic()

    def _is_over(self) -> bool:
        """A sweep that is not fully submitted is waited for only while its submitter seems to be there."""
        open_ended = [one for one in self.covered if not one.submission_complete]
        is_read = not self._collects and any(one.reading for one in open_ended)
        may_grow = bool(open_ended) and (is_read or time.monotonic() - self._grew_at < SUBMITTER_SECONDS)
        if may_grow and not self.unfinished:
            self._stalls.say_once(
                "submitter", f"The sweep {open_ended[0].name!r} is not fully submitted. Waiting for more."
            )
        return not self.unfinished and not may_grow

    async def _drain(self, seconds: int) -> AsyncGenerator[list[WorkItem]]:
        """Reads the feed for a time, and then to its end."""
        until = time.monotonic() + seconds
        stored: list[str] = []
        while True:
            news = await self._feed.poll(seconds)
            self.missed |= news.missed
            if news.ended:
                self._progress.clear()
                yield news.ended
                self._count_ended(news.ended)
                stored += (item.work_id for item in news.ended)
            self._heartbeat.note_alive()
            self._progress.draw()
            if not news.more:
                if self._collects and stored:
                    await change_many(self._request, "acknowledge", stored)
                stored = []
                if time.monotonic() >= until:
                    return
                await asyncio.sleep(_PAUSE_SECONDS)

    def _count_ended(self, ended: list[WorkItem]) -> None:
        self._stalls.note_result()
        self._seen.update(item.work_id for item in ended)
        self._progress.done = len(self._seen)
        self._progress.failed += sum(item.status != "completed" for item in ended)
        self._progress.total = max(self._progress.done, self._progress.total or 0)
