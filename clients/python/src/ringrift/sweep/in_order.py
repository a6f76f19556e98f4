"""Reads work to its end in the order of its numbers, if it cannot end before its results are read."""

from __future__ import annotations

import asyncio
import re
import time
from collections.abc import AsyncGenerator, Sequence
from typing import Any

from ..errors import NotFound
from ..model import SweepRecord, WorkItem, read
from ..transport import Request, segment
from .feed import read_each
from .filters import WorkFilter
from .following import SUBMITTER_SECONDS
from .reading import NO_ROOM, RoomWatch, release_read

_BATCH = 32
_WAIT_SECONDS = 5
_PAUSE_SECONDS = 0.2


def by_number(item: WorkItem) -> list[Any]:
    """Sorts sweep-2 before sweep-10."""
    return [int(part) if index % 2 else part for index, part in enumerate(re.split("([0-9]+)", item.work_id))]


def waits_for_reader(items: Sequence[WorkItem], records: Sequence[SweepRecord]) -> bool:
    """Whether default holds keep some of these items from ending, or their submitter from adding the rest."""
    held = [item for item in items if item.held_until_read]
    may_be_blocked = {record.name for record in records if not record.submission_complete}
    return any(item.pending_reason == NO_ROOM or (item.is_over and item.sweep in may_be_blocked) for item in held)


async def read_in_order(
    request: Request, chosen: WorkFilter, items: Sequence[WorkItem]
) -> AsyncGenerator[list[WorkItem], None]:
    """Yields these items once they have ended, and those that a submitter adds to their sweep meanwhile.

    Asking for more releases those before. Items that are gone are left out.
    """
    seen: set[str] = set()
    grew_at = time.monotonic()
    while True:
        fresh = sorted((item for item in items if item.work_id not in seen), key=by_number)
        seen.update(item.work_id for item in fresh)
        while fresh:
            count, ended = await _first_ended(request, fresh[:_BATCH])
            del fresh[:count]
            yield ended
            await release_read(request, ended)
            grew_at = time.monotonic()
        records = [record for record in await chosen.records(request, None) if chosen.covers(record)]
        is_all = all(record.submission_complete and record.submitted <= len(seen) for record in records)
        if is_all or time.monotonic() - grew_at > SUBMITTER_SECONDS:
            return
        await asyncio.sleep(_PAUSE_SECONDS)
        items = [item async for item in chosen.items(request)]


async def _first_ended(request: Request, items: Sequence[WorkItem]) -> tuple[int, list[WorkItem]]:
    """Waits for the first item. Returns how many of the first ones have ended or are gone, and those that are there."""

    async def current(item: WorkItem, wait: int = 0) -> WorkItem | None:
        if item.is_over:
            return item
        try:
            path = f"/work/{segment(item.work_id)}"
            return read(WorkItem, await request("GET", path, query={"wait_seconds": wait}, timeout=None))
        except NotFound:
            return None

    room, first = RoomWatch(request), await current(items[0])
    while first is not None and not first.is_over:
        await room.note(first)
        first = await current(first, _WAIT_SECONDS)
    found = [first, *await read_each(current, items[1:])]
    count = next((index for index, item in enumerate(found) if item is not None and not item.is_over), len(found))
    return count, [item for item in found[:count] if item is not None]
