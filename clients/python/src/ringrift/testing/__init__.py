"""Runs a worker's function in a test, without an agent.

    def test_train():
        job = ringrift.testing.run(train, {"epochs": 3})
        assert job.result == {"loss": 0.25}

While the function runs, all clients of this process use a stand-in for the cluster, which has keys, grants every lock,
and records submitted work without running it. `peers()` gives one list, with only this process, and ends.
"""

import asyncio
import inspect
import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any, Literal
from unittest import mock

from ..errors import GiveUp, Interrupted, Postpone, Retry
from ..model import WorkItem
from ..peers import PeerFollower
from ..process import hooks
from ..transport import Transport
from ..values import as_config, encode
from ..worker.handle import Work
from ..worker.outcome import Outcome
from .stand_in import StandIn, only_peer

__all__ = ["Job", "run", "run_async"]

Status = Literal["completed", "retry", "postponed", "failed", "given_back", "cancelled"]
_STATUSES: dict[str, Status] = {
    "completed": "completed",
    "failed": "retry",
    "postponed": "postponed",
    "fatal": "failed",
}


@dataclass
class Job:
    """What one call of a function did. Values are as the cluster would store them, after a round trip through JSON.

    :ivar status: `completed`; `retry` after `Retry`; `postponed` after `Postpone`; `failed` after `GiveUp`, or if the
        result cannot be stored; `given_back` if it stopped for a shutdown; `cancelled`
    :ivar result: what it returned
    :ivar error: why it is not completed
    :ivar after: the seconds of `Retry` or `Postpone`
    :ivar progress: every value that it gave to `work.progress`
    :ivar submitted: the work items that it submitted
    :ivar keys: the keys and their values afterwards
    """

    status: Status = "completed"
    result: Any = None
    error: str | None = None
    after: int | None = None
    progress: list[Any] = field(default_factory=list)
    submitted: list[WorkItem] = field(default_factory=list)
    keys: dict[str, Any] = field(default_factory=dict)


def run(function: Callable[[Work], Any], config: Any = None, **options: Any) -> Job:
    """Calls a worker's function for one work item, in this thread, even if it is isolated or `async def`.

    An exception other than `Retry`, `Postpone` and `GiveUp` is raised, so that the test shows its traceback.

    :param config: becomes `work.config`
    :param options: any of these:
        `work_id`, `work_type`, `attempt`, `last_progress` and `slot` set the attributes of `work`;
        `inputs` maps the ids that the item depends on to their results;
        `keys` has the keys that exist at the start;
        `stop_after` makes `work.stopping` true after so many calls of `work.progress`, or with 0 from the start;
        `cancel_after` cancels the item after so many calls, so that the next one raises `Interrupted`
    """
    with _Call(config, **options).recording() as call:
        value = function(call.work)
        call.returned(asyncio.run(value) if inspect.iscoroutine(value) else value)
    return call.job


async def run_async(function: Callable[[Work], Any], config: Any = None, **options: Any) -> Job:
    """Like `run`, for an `async def` in a test that has an event loop."""
    with _Call(config, **options).recording() as call:
        call.returned(await function(call.work))
    return call.job


class _RecordedWork(Work):
    def __init__(self, item: WorkItem, reports: list[Any], stop_after: int | None, cancel_after: int | None) -> None:
        super().__init__(item, item.last_attempt, lambda: stop_after is not None and len(reports) >= stop_after)
        self._reports = reports
        self._cancel_after = cancel_after

    @property
    def over(self) -> str | None:
        return "cancelled" if self._cancel_after is not None and len(self._reports) >= self._cancel_after else None

    def _set_progress(self, value: Any) -> None:
        self._reports.append(value)


class _Call:
    def __init__(
        self,
        config: Any,
        *,
        work_id: str = "test-1",
        work_type: str = "test",
        attempt: int = 1,
        last_progress: Any = None,
        slot: int = 0,
        inputs: Mapping[str, Any] | None = None,
        keys: Mapping[str, Any] | None = None,
        stop_after: int | None = None,
        cancel_after: int | None = None,
    ) -> None:
        config = _stored(as_config({} if config is None else config))
        item = WorkItem(
            work_id,
            work_type,
            config,
            "running",
            attempt=attempt,
            progress=_stored(last_progress),
            inputs=list(inputs or ()),
        )
        self._cluster = StandIn(item, _stored(inputs or {}), _stored(keys or {}))
        self.job = Job(submitted=self._cluster.submitted, keys=self._cluster.keys)
        self.work = _RecordedWork(item, self.job.progress, stop_after, cancel_after)
        self.work.slot = slot

    @contextmanager
    def recording(self) -> Iterator[_Call]:
        try:
            # No lock is lost here, and wrappers would change what the test's own mocks receive.
            with (
                mock.patch.object(Transport, "request", self._cluster.request),
                mock.patch.object(PeerFollower, "_take", only_peer),
                mock.patch.object(hooks, "install"),
            ):
                yield self
        except (Retry, Postpone, GiveUp, Interrupted, SystemExit) as raised:
            if isinstance(raised, SystemExit) and raised.code:
                raise
            self._ended(Outcome.of_error(raised, self.work._stopping() and not self.work._finished))

    def returned(self, value: Any) -> None:
        self._ended(self.work._outcome_of(value))

    def _ended(self, outcome: Outcome) -> None:
        job = self.job
        if (from_child := self.work._latest_progress()) is not None:
            job.progress.append(from_child)
        if self.work.over is not None:
            job.status = "cancelled"
        elif outcome.is_given_back(self.work._stopping()):
            job.status, job.error = "given_back", outcome.error
        else:
            job.status = _STATUSES.get(outcome.kind, "retry")
            job.result, job.error, job.after = outcome.result, outcome.error or None, outcome.pause


def _stored(value: Any) -> Any:
    return json.loads(encode(value))
