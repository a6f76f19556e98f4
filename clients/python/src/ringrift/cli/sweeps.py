"""`ringrift work sweeps`, `stats` and `release`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..aio import AsyncClient
from ..model import SweepRecord
from .commands import Arguments, add_command, shows
from .selection import add_filters
from .tables import fields, table

_COLUMNS = (  # noqa: SIM905
    "sweep work_type ended pending in_progress failed cancelled forgotten deleted held bytes pinned state"
).split()


def add_to(actions: Any) -> None:
    listing = add_command(actions, "sweeps", "List sweeps with their progress and memory use", shows(_list, _table))
    listing.epilog = (
        "IN_PROGRESS items are claimed or running. HELD results wait for a collector. "
        "PINNED bytes cannot be forgotten: unfinished items and held results."
    )
    listing.add_argument("--sweep", metavar="NAME", help="show only this sweep")
    counting = shows(lambda client, it: client.work.stats(prefix=it.prefix, work_type=it.type, sweep=it.sweep), fields)
    add_filters(add_command(actions, "stats", "Count items by status", counting))
    releasing = shows(lambda client, it: client.work.release(it.sweep), lambda it: f"{it.changed} released")
    release = add_command(
        actions, "release", "Allow the cluster to discard a sweep's held results if it needs the memory", releasing
    )
    release.add_argument("--sweep", metavar="NAME", required=True)


async def _list(client: AsyncClient, parsed: Arguments) -> Sequence[SweepRecord]:
    return await client.work.sweeps() if parsed.sweep is None else [await client.work.sweep(parsed.sweep)]


def _table(records: Sequence[SweepRecord]) -> str:
    return table([_row(record) for record in records], _COLUMNS)


def _row(record: SweepRecord) -> dict[str, Any]:
    total = f"{record.submitted}+" if record.size is None else record.size
    counts = {name: getattr(record, name) or None for name in ("pending", "failed", "cancelled", "deleted", "held")}
    return {
        **counts,
        "in_progress": record.running or None,
        "sweep": record.name,
        "work_type": record.work_type,
        "ended": f"{record.completed + record.failed + record.cancelled}/{total}",
        "forgotten": sum(record.forgotten.values()) or None,
        "bytes": _size(record.bytes),
        "pinned": _size(record.pinned_bytes),
        "state": _state(record),
    }


def _state(record: SweepRecord) -> str:
    if record.is_over:
        return "ended"
    if record.behind and record.pending and not record.reading:
        return "needs a collector"
    if record.pending or record.running:
        return "in progress" if record.running else "waiting"
    return "submitted in part"


def _size(count: int) -> str | None:
    if count >= 2**20:
        return f"{count / 2**20:.1f} MiB"
    return f"{-(-count // 1024)} KiB" if count else None
