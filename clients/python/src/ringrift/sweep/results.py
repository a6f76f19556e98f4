"""Reads the ended items of a sweep, prefix or type, and raises an error afterwards if any are missing."""

from collections.abc import AsyncGenerator, Sequence
from contextlib import aclosing

from ..errors import NotFound, ResultsMissing
from ..model import ENDED, WorkItem
from ..names import check_type
from ..transport import Request
from .filters import WorkFilter
from .following import FilterFollower
from .gaps import GapFinder
from .progress import ProgressLine
from .reading import NO_ROOM, by_number


async def kept_results(
    request: Request, chosen: WorkFilter, status: str | None = None
) -> AsyncGenerator[list[WorkItem]]:
    """Yields what has ended by now, in the order of the numbers."""
    records = await chosen.check(request)
    # Gaps in a sweep can only be told from all its items.
    items = [item async for item in chosen.items(request, status=None if records else status)]
    needed = [one for one in ENDED if status in (None, one)]
    finder = GapFinder(request, chosen, has_results=True, needed=needed)
    ended = sorted((item for item in items if item.is_over), key=by_number)
    yield [item for item in ended if status in (None, item.status)]
    for item in ended:
        finder.add(item)
    gaps = await finder.find(records)
    covered = {record.name for record in records if chosen.covers(record)}
    if unfinished := [item for item in items if not item.is_over and item.sweep not in covered]:
        gaps.append(left_out(unfinished))
    await _conclude(request, chosen, gaps, is_empty=not items and not status)


def left_out(unfinished: Sequence[WorkItem]) -> str:
    """Says that these items are not among the results, and why if waiting alone would not end them."""
    reasons = (f" {item.work_id}: {item.pending_message}." for item in unfinished if item.pending_reason == NO_ROOM)
    return f"{len(unfinished):,} items have not ended yet, and are left out.{next(reasons, '')}"


async def collected_results(
    request: Request, chosen: WorkFilter, progress: ProgressLine, stored: Sequence[WorkItem] = ()
) -> AsyncGenerator[list[WorkItem]]:
    """Yields items as they end, until all have. Asking for more releases the holds of those before.

    :param stored: the items that the caller has from an earlier run. They do not count as missing
    """
    follower = FilterFollower(request, chosen, progress, brief=False, collects=True)
    finder = GapFinder(request, chosen, has_results=True)
    for item in stored:
        finder.add(item)
    async with aclosing(follower.run()) as batches:
        async for ended in batches:
            yield ended
            for item in ended:
                finder.add(item)
    await _conclude(request, chosen, await finder.find(follower.records), is_empty=not progress.done and not stored)


async def _conclude(request: Request, chosen: WorkFilter, gaps: Sequence[str], is_empty: bool) -> None:
    if gaps:
        raise ResultsMissing("\n".join(gaps))
    if is_empty:
        await check_type(request, chosen.work_type)
        raise NotFound(f"No work item has {chosen}.", status=404)
