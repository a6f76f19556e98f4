"""`ringrift work`."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any

from ..aio import AsyncClient
from ..errors import RingRiftError
from ..model import WorkItem
from ..transport import segment
from ..values import cut, encode
from ..work import RETRY_SECONDS, new_work
from .commands import REFUSED, Arguments, add_command, asks, print_answer, shows
from .inputs import read_configs
from .tables import WIDEST, fields, table

_BATCH_ITEMS = 1000
_BATCH_BYTES = 1_000_000
_ITEM_COLUMNS = "work_id work_type status claimed_by attempts interruptions changed_at progress why error".split()  # noqa: SIM905
_TYPE_COLUMNS = "work_type pending claimable claimed running completed failed cancelled limit paused".split()  # noqa: SIM905


def add_to(commands: Any) -> None:
    work = add_command(commands, "work", "the work queue", asks("GET", lambda _: "/work/stats", fields))
    actions = work.add_subparsers(metavar="ACTION")
    _add_submitting(add_command(actions, "add", "submits work, and prints its ids", _submit))
    listed = add_command(actions, "list", "work items, and why they are pending", shows(_list, _item_table))
    listed.add_argument("--status", choices=["pending", "claimed", "running", "completed", "failed", "cancelled"])
    listed.add_argument("--node", help="held by this one")
    listed.add_argument("--type")
    _add_item_actions(actions)
    _add_type_actions(actions)


def _add_submitting(add: argparse.ArgumentParser) -> None:
    add.add_argument("type")
    add.add_argument(
        "config",
        nargs="?",
        help="a JSON object for the worker; - reads standard input, and @FILE a file; JSON Lines add an item a line",
    )
    add.add_argument("--id", help="a unique name of your own; several items get ID-1, ID-2 and so on")
    add.add_argument("--priority", type=int, help="0 to 1000, the highest first (50)")
    add.add_argument("--max-attempts", type=int, help="how often it may fail (3)")
    add.add_argument("--timeout-seconds", type=int, help="how long an attempt may take (30 days)")
    add.add_argument("--heartbeat-seconds", type=int, default=60, help="how long its worker may be silent (60)")
    add.add_argument(
        "--retry-seconds",
        type=int,
        default=RETRY_SECONDS,
        help="the pause after its first failure, which doubles with each further one (%(default)s)",
    )
    add.add_argument(
        "--not-before", type=_moment, metavar="WHEN", help="seconds from now, or a time such as 2030-01-02T03:04:05Z"
    )
    add.add_argument(
        "--after", action="append", metavar="ID", help="work that has to be completed first; may be repeated"
    )


def _add_item_actions(actions: Any) -> None:
    def path(parsed: Arguments) -> str:
        return f"/work/{segment(parsed.id)}"

    cancel = asks("POST", lambda it: path(it) + "/cancel", lambda it: str(it["status"]), body=lambda _: {})
    retry = shows(lambda client, it: client.work.retry(it.id), "\n".join)
    wait = add_command(actions, "wait", "waits until it has ended; status 1 unless it is completed", _wait)
    wait.add_argument("--seconds", type=float, help="at most; by default without limit")
    for action in (
        wait,
        add_command(actions, "get", "one work item", asks("GET", path, _item_fields)),
        add_command(actions, "cancel", "ends it, and stops its worker's function", cancel),
        add_command(actions, "retry", "runs failed or cancelled work again, with what depends on it", retry),
        add_command(actions, "delete", "forgets it", asks("DELETE", path, lambda _: "")),
    ):
        action.add_argument("id")


def _add_type_actions(actions: Any) -> None:
    def one_row(counts: Any) -> str:
        return _type_table([counts])

    types = shows(lambda client, _: client.work.types(), _type_table)
    pause = shows(lambda client, it: client.work.pause(it.type), one_row)
    resume = shows(lambda client, it: client.work.resume(it.type), one_row)
    limiting = shows(lambda client, it: client.work.limit(it.type, it.limit), one_row)
    add_command(actions, "types", "counts by type, with limits and pauses", types)
    add_command(actions, "pause", "lets no item of a type begin", pause).add_argument("type")
    add_command(actions, "resume", "ends the pause of a type", resume).add_argument("type")
    limit = add_command(actions, "limit", "sets how many items of a type may run at once", limiting)
    limit.add_argument("type")
    limit.add_argument("limit", type=_limit, help="a number, or none")


def _limit(text: str) -> int | None:
    if text != "none" and not text.isdecimal():
        raise argparse.ArgumentTypeError(f"{text}: allowed is a whole number from 0 on, or none")
    return None if text == "none" else int(text)


def _moment(text: str) -> datetime | timedelta:
    with suppress(ValueError, OverflowError):
        if ":" not in text:
            return timedelta(seconds=float(text))
        if (moment := datetime.fromisoformat(text.replace("Z", "+00:00"))).tzinfo is not None:
            return moment
    raise argparse.ArgumentTypeError(f"{text}: allowed are seconds, or a time with a zone, like 2030-01-02T03:04:05Z")


async def _submit(client: AsyncClient, parsed: Arguments) -> int:
    configs: Sequence[Any] = [None] if parsed.config is None else read_configs(parsed.config)
    several = len(configs) > 1
    wanted = [
        new_work(
            parsed.type,
            config,
            work_id=f"{parsed.id}-{number}" if several and parsed.id else parsed.id,
            priority=parsed.priority,
            max_attempts=parsed.max_attempts,
            timeout_seconds=parsed.timeout_seconds,
            heartbeat_seconds=parsed.heartbeat_seconds,
            retry_seconds=parsed.retry_seconds,
            not_before=parsed.not_before,
            depends_on=parsed.after,
        )
        for number, config in enumerate(configs, 1)
    ]
    added: list[WorkItem] = []
    try:
        for batch in _batches(wanted):
            added += await client.work.submit_many(batch)
    except RingRiftError:
        if added:
            print(f"ringrift: only the first {len(added)} of {len(wanted)} items were added.", file=sys.stderr)
        raise
    finally:
        if added:
            print_answer(added if several else added[0], parsed, lambda _: "\n".join(item.work_id for item in added))
    return 0


def _batches(items: Sequence[dict[str, Any]]) -> Iterator[list[dict[str, Any]]]:
    """Splits items into the largest requests that an agent takes."""
    batch: list[dict[str, Any]] = []
    used = 0
    for item in items:
        size = len(encode(item)) + 1
        if batch and (len(batch) == _BATCH_ITEMS or used + size > _BATCH_BYTES):
            yield batch
            batch, used = [], 0
        batch.append(item)
        used += size
    yield batch


async def _list(client: AsyncClient, parsed: Arguments) -> list[WorkItem]:
    return [item async for item in client.work.list(parsed.status, parsed.node, parsed.type)]


async def _wait(client: AsyncClient, parsed: Arguments) -> int:
    item = await client.work.wait(parsed.id, parsed.seconds)
    print_answer(vars(item), parsed, _item_fields)
    return 0 if item.status == "completed" else REFUSED


def _item_fields(item: dict[str, Any]) -> str:
    """Leaves out the number of the last claim if it is just the count of attempts."""
    return fields({**item, "attempt": None} if item.get("attempt") == item["attempts"] else item)


def _item_table(items: Sequence[WorkItem]) -> str:
    rows = [
        # A reason ends with its point, so a long one is shortened in the middle.
        {**vars(item), "interruptions": item.interruptions or None, "why": cut(item.pending_message or "", WIDEST)}
        for item in items
    ]
    return table(rows, _ITEM_COLUMNS)


def _type_table(types: Sequence[Any]) -> str:
    return table([{**vars(counts), "paused": "yes" if counts.paused else None} for counts in types], _TYPE_COLUMNS)
