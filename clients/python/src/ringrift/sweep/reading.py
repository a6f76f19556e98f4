"""Reads single items, and tells a reader if they wait for room."""

import re
from typing import Any

from ..model import WorkItem, read
from ..transport import Request, segment, warn_once

NO_ROOM = "uncollected"


async def read_item(request: Request, work_id: str) -> WorkItem:
    return read(WorkItem, await request("GET", f"/work/{segment(work_id)}"))


def by_number(item: WorkItem) -> list[Any]:
    """Sorts sweep-2 before sweep-10."""
    return [int(part) if index % 2 else part for index, part in enumerate(re.split("([0-9]+)", item.work_id))]


def warn_if_without_room(item: WorkItem) -> None:
    """Waiting alone does not start such an item, so its reader has to know."""
    if item.pending_reason == NO_ROOM:
        warn_once(f"Work {item.work_id}: {item.pending_message}.")
