"""What a reader owes the cluster, which holds results until they are read."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress

from ..errors import RingRiftError
from ..model import WorkItem, read
from ..transport import Request, segment, warn_once

HOLD_UNTIL_READ = {"Ringrift-Hold": "until-read"}
NO_ROOM = "uncollected"

_MAX_IDS = 1000
_PATIENCE_SECONDS = 5.0


async def peek(request: Request, work_id: str) -> WorkItem:
    """Returns an item and leaves its hold."""
    return read(WorkItem, await request("GET", f"/work/{segment(work_id)}"))


async def release_read(request: Request, items: Iterable[WorkItem]) -> None:
    """Ends the default holds of the ended items among these."""
    ids = [item.work_id for item in items if item.is_over and item.held_until_read]
    for start in range(0, len(ids), _MAX_IDS):
        await _tell(request, "acknowledge", ids[start : start + _MAX_IDS])


class RoomWatch:
    """Asks for room for the item that a reader waits for, and says why it waits if that does not help.

    :param reads: the caller is going to read the result, and so to release it
    """

    def __init__(self, request: Request, reads: bool = True) -> None:
        self._request = request
        self._reads = reads
        self._short_of_room: str | None = None

    async def note(self, item: WorkItem) -> None:
        if item.pending_reason == NO_ROOM:
            if self._short_of_room == item.work_id:
                warn_once(f"Work {item.work_id}: {item.pending_message}.")
            self._short_of_room = item.work_id
        # The request expires, and the result needs the room when its job ends.
        if self._reads and self._short_of_room == item.work_id and item.held_until_read and not item.is_over:
            await _tell(self._request, "await", [item.work_id])


async def _tell(request: Request, action: str, ids: list[str]) -> None:
    """A read succeeds also if its token may change nothing, or the leader has just gone. A hold ends by itself."""
    with suppress(RingRiftError):
        await request("POST", f"/work-bulk/{action}", body={"work_ids": ids}, key="", timeout=_PATIENCE_SECONDS)
