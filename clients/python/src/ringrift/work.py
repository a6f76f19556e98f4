"""Pieces of work: handing them in, and following them."""

from __future__ import annotations

import asyncio
import math
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from datetime import datetime, timedelta, timezone
from typing import TYPE_CHECKING, Any, TypedDict

from .errors import InvalidRequest, NotFound, UpgradePending
from .model import WorkItem, WorkType, read
from .names import check_node, check_type
from .transport import segment, warn_once
from .values import as_config

if TYPE_CHECKING:
    from typing_extensions import Unpack

Request = Callable[..., Awaitable[Any]]
Seconds = float | timedelta
Dependencies = str | WorkItem | Sequence[str | WorkItem]

RETRY_SECONDS = 5
_POLL_EVERY = 1.0
_LONGEST_WAIT = 20
_NO_SUCH_ROUTE = "There is nothing at this path"
# Without these an agent of an earlier version does the same work, only later where a worker has died.
_OPTIONAL = ("heartbeat_seconds", "retry_seconds")


WITHOUT_HEARTBEATS = (
    "Some agents are of a version that takes no heartbeats of work: what a dead worker held is given to another when its node is gone, "
    "or after timeout_seconds."
)


class WorkOptions(TypedDict, total=False):
    """The options of `new_work`, which explains them."""

    work_id: str | None
    priority: int | None
    max_attempts: int | None
    timeout_seconds: Seconds | None
    heartbeat_seconds: Seconds | None
    not_before: datetime | timedelta | None
    retry_seconds: Seconds | None
    depends_on: Dependencies | None


def new_work(
    work_type: str,
    config: Any = None,
    *,
    work_id: str | None = None,
    priority: int | None = None,
    max_attempts: int | None = None,
    timeout_seconds: Seconds | None = None,
    heartbeat_seconds: Seconds | None = 60,
    not_before: datetime | timedelta | None = None,
    retry_seconds: Seconds | None = RETRY_SECONDS,
    depends_on: Dependencies | None = None,
) -> dict[str, Any]:
    """A work item as `submit_many` takes it. Durations are seconds or a `timedelta`, and are rounded up to seconds.

    :param config: a JSON object for the worker. NaN and infinities are refused; a value that arrives as another type,
        such as a path, gets a warning
    :param work_id: its name; submitting the same one again raises `AlreadyExists`
    :param priority: 0 to 1000, the highest first; 50 by default
    :param max_attempts: how often it may fail, 1 to 100; 3 by default
    :param timeout_seconds: how long an attempt may take, up to 30 days, which is the default; an hour without heartbeats
    :param heartbeat_seconds: how long its worker may be silent before it counts as dead; None: `timeout_seconds` alone
    :param not_before: when it may be claimed at the earliest: a time with a time zone, or a delay from now
    :param retry_seconds: the pause after its first failed attempt; it doubles with each further one, up to an hour
    :param depends_on: up to 100 work items, or their ids, that have to be completed first; it fails if one of them does
    """
    if isinstance(depends_on, (str, WorkItem)):
        depends_on = [depends_on]
    wanted = {
        "work_type": work_type,
        "config": as_config(config),
        "work_id": work_id,
        "priority": priority,
        "max_attempts": max_attempts,
        "timeout_seconds": _whole_seconds("timeout_seconds", timeout_seconds),
        "heartbeat_seconds": _whole_seconds("heartbeat_seconds", heartbeat_seconds),
        "not_before": _moment(not_before),
        "retry_seconds": _whole_seconds("retry_seconds", retry_seconds),
        "depends_on": [one.work_id if isinstance(one, WorkItem) else one for one in depends_on or ()] or None,
    }
    return {name: value for name, value in wanted.items() if value is not None}


def _whole_seconds(name: str, duration: Seconds | None) -> int | None:
    if duration is None:
        return None
    try:
        return math.ceil(duration.total_seconds() if isinstance(duration, timedelta) else duration)
    except (TypeError, ValueError, OverflowError):
        raise ValueError(f"{name}={duration!r}: allowed is a number of seconds, or a timedelta") from None


def _moment(not_before: datetime | timedelta | None) -> str | None:
    if not_before is None:
        return None
    if isinstance(not_before, timedelta):
        try:
            return (datetime.now(timezone.utc) + not_before).isoformat()
        except OverflowError:
            raise ValueError(f"not_before={not_before}: allowed is a delay that ends before the year 10000") from None
    if getattr(not_before, "tzinfo", None) is None:
        raise ValueError(
            f"not_before={not_before}: needs a time zone, such as datetime.now(timezone.utc), or to be a timedelta"
        )
    return not_before.isoformat()


class AsyncWork:
    """The cluster's queue of work."""

    def __init__(self, request: Request) -> None:
        self._request = request

    async def submit(self, work_type: str, config: Any = None, **options: Unpack[WorkOptions]) -> WorkItem:
        """Hands in one piece of work; `options` are those of `new_work`."""
        return (await self.submit_many([new_work(work_type, config, **options)]))[0]

    async def submit_many(self, items: Sequence[dict[str, Any]]) -> list[WorkItem]:
        """Hands in up to 1,000 pieces, made by `new_work`: all or none."""
        items = [{**item, "config": as_config(item["config"])} if "config" in item else item for item in items]
        try:
            answer = await self._request("POST", "/work", body=list(items))
        except (InvalidRequest, UpgradePending) as refused:
            plain = [{name: value for name, value in item.items() if name not in _OPTIONAL} for item in items]
            if plain == list(items) or not is_unknown(refused):
                raise
            answer = await self._request("POST", "/work", body=plain)
            warn_once(WITHOUT_HEARTBEATS)
        return [read(WorkItem, item) for item in answer["items"]]

    async def get(self, work_id: str) -> WorkItem:
        return read(WorkItem, await self._request("GET", f"/work/{segment(work_id)}"))

    async def wait(self, work_id: str, timeout: float | None = None) -> WorkItem:
        """Waits until it is completed, has failed for good or was cancelled.

        :param timeout: seconds; None: as long as it takes
        :return: the piece of work as it is then, or when the time is over
        """
        clock = asyncio.get_running_loop().time
        until = None if timeout is None else clock() + timeout
        waits = True
        while True:
            left = _LONGEST_WAIT if until is None else min(_LONGEST_WAIT, until - clock())
            query = {"wait_seconds": int(left)} if waits and left >= 1 else None
            try:
                item = read(WorkItem, await self._request("GET", f"/work/{segment(work_id)}", query=query))
            except (InvalidRequest, UpgradePending) as refused:
                if query is None or not is_unknown(refused):
                    raise
                waits = False  # An agent of an earlier version.
                continue
            if item.is_over or (until is not None and clock() >= until):
                return item
            if query is None:
                await asyncio.sleep(_POLL_EVERY if until is None else max(0.0, min(_POLL_EVERY, until - clock())))

    async def list(
        self, status: str | None = None, node: str | None = None, work_type: str | None = None
    ) -> AsyncIterator[WorkItem]:
        """All pieces of work, or those of one status, node or type."""
        query: dict[str, Any] = {"status": status, "node": node, "type": work_type, "limit": 1000}
        while True:
            page = await self._request("GET", "/work", query=query)
            if not page["items"] and "after" not in query:
                await check_type(self._request, work_type)
                await check_node(self._request, node)
            for item in page["items"]:
                yield read(WorkItem, item)
            if page.get("next") is None:
                return
            query["after"] = page["next"]

    async def stats(self) -> dict[str, int]:
        """How many there are, by status."""
        counts: dict[str, int] = await self._request("GET", "/work/stats")
        return counts

    async def cancel(self, work_id: str) -> WorkItem:
        """Ends it for good; whoever works on it is told."""
        return read(WorkItem, await self._request("POST", f"/work/{segment(work_id)}/cancel", body={}))

    async def delete(self, work_id: str) -> None:
        await self._request("DELETE", f"/work/{segment(work_id)}")

    async def retry(self, work_id: str) -> Sequence[str]:
        """Runs failed or cancelled work again, with fresh attempts, and also the work that failed because of it.

        :return: the ids that are pending again, at most 1,000
        :raises WrongState: it has not failed, or work that it depends on has to be retried first
        """
        answer = await newer_route(self._request("POST", f"/work/{segment(work_id)}/retry"), "run work again")
        return tuple(answer["retried"])

    async def types(self) -> Sequence[WorkType]:
        """The counts of each type, with its limit and whether it is paused."""
        answer = await newer_route(self._request("GET", "/work/stats", query={"by": "type"}), "count work by type")
        return tuple(read(WorkType, document) for _, document in sorted(answer["types"].items()))

    async def limit(self, work_type: str, limit: int | None) -> WorkType:
        """Sets how many items of a type may run at once in the whole cluster. None removes the limit."""
        if limit is None:
            return await self._change_type("DELETE", work_type, "limit")
        return await self._change_type("PUT", work_type, "limit", {"limit": limit})

    async def pause(self, work_type: str) -> WorkType:
        """Lets no item of a type be claimed until `resume`. Running items go on."""
        return await self._change_type("POST", work_type, "pause")

    async def resume(self, work_type: str) -> WorkType:
        return await self._change_type("DELETE", work_type, "pause")

    async def _change_type(self, method: str, work_type: str, what: str, body: Any = None) -> WorkType:
        await check_type(self._request, work_type)
        change = self._request(method, f"/work-types/{segment(work_type)}/{what}", body=body)
        return read(WorkType, await newer_route(change, f"{what} a type"))


async def newer_route(request: Awaitable[Any], purpose: str) -> Any:
    """Awaits a request that older agents do not know, and says so if that is why it is refused."""
    try:
        return await request
    except (NotFound, InvalidRequest) as refused:
        if not (is_unknown(refused) if isinstance(refused, InvalidRequest) else _NO_SUCH_ROUTE in str(refused)):
            raise
        raise UpgradePending(
            f"This agent is too old to {purpose}: upgrade the cluster's agents.", status=refused.status
        ) from refused


def is_unknown(refused: InvalidRequest | UpgradePending) -> bool:
    """Whether an agent does not know a field or parameter, rather than refusing its value."""
    return isinstance(refused, UpgradePending) or "is not known" in str(refused.details)
