"""The client for code without an event loop: AsyncClient, whose coroutines it waits for."""

from __future__ import annotations

import asyncio
import ssl
import threading
from collections.abc import AsyncIterator, Callable, Iterator, Mapping, Sequence
from datetime import timedelta
from functools import partial
from types import TracebackType
from typing import TYPE_CHECKING, Any, TypeVar

from .aio import GRACE_SECONDS, AsyncClient, registering
from .errors import Interrupted
from .model import KeyValue, Leader, Member, WorkItem, WorkType
from .portal import Portal
from .running import Interruptible
from .settings import Settings
from .signals import on_signals
from .work import Seconds, WorkOptions
from .worker import Work, Worker
from .worker.execution import Handler
from .worker.startup import log_by_default, refuse_green_threads
from .worker.stopping import Runs

if TYPE_CHECKING:
    from typing_extensions import Unpack

F = TypeVar("F", bound=Callable[[Work], Any])
T = TypeVar("T")

_Portal = Portal[AsyncClient]
_Choose = Callable[[AsyncClient], AsyncClient]


def _itself(client: AsyncClient) -> AsyncClient:
    return client


class Client:
    """A cluster, by way of its agents. Any thread may use it, and so may a forked or spawned process."""

    def __init__(
        self,
        url: str | None = None,
        *,
        token: str | None = None,
        node_id: str | None = None,
        tls: ssl.SSLContext | None = None,
    ) -> None:
        """Where an argument is left out, the environment decides: see `AsyncClient`.

        :raises ConfigurationError: an argument or a variable cannot be used
        """
        Settings.of(url, token, node_id)
        self._functions: dict[str, Handler] = {}
        self._reach(Portal(partial(AsyncClient, url, token=token, node_id=node_id, tls=tls), AsyncClient.close))

    def _reach(self, portal: _Portal, choose: _Choose = _itself) -> None:
        self._portal = portal
        self._choose = choose
        self._runs = Runs()
        self.kv = Keys(portal, choose)
        self.work = WorkQueue(portal, choose)

    def __getstate__(self) -> dict[str, Any]:
        """A copy for another process does not take the workers' functions along."""
        return {**vars(self), "_functions": {}}

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *raised: object) -> None:
        self.close()

    def close(self) -> None:
        """While a worker of this client runs, it does nothing: the worker still has to report. `stop` ends a worker."""
        inside = self._portal.inside_if_started
        if inside is None or not inside.transport.workers:
            self._portal.close()

    def request(
        self,
        method: str,
        path: str,
        *,
        body: Any = None,
        query: Mapping[str, Any] | None = None,
        key: str | None = None,
        timeout: float | None = 30.0,
    ) -> Any:
        """Any request of the API; see `AsyncClient.request`."""
        return self._portal.call(
            lambda it: self._choose(it).request(method, path, body=body, query=query, key=key, timeout=timeout)
        )

    def with_epoch(self, epoch: int) -> Client:
        """The same client for whoever acts for the cluster: its requests are refused (`StaleEpoch`) once another leads."""
        fenced = Client.__new__(Client)
        fenced._functions = {}
        fenced._reach(self._portal, partial(AsyncClient.with_epoch, epoch=epoch))
        return fenced

    def node_id(self) -> str:
        """The node for which this process works."""
        return self._portal.call(lambda it: it.node_id())

    def status(self) -> dict[str, Any]:
        """What the agent says of itself."""
        return self._portal.call(lambda it: it.status())

    def members(self) -> list[Member]:
        return self._portal.call(lambda it: it.members())

    def leader(self) -> Leader:
        return self._portal.call(lambda it: it.leader())

    def changes(self) -> Iterator[Leader | Member]:
        """The present leader and members, and then every change, without end."""
        return _each(self._portal, lambda it: it.changes())

    def lock(self, name: str, *, ttl: int | timedelta = 30, wait: Seconds | None = None) -> Lock:
        """A lock, for a `with`. When it is lost, `Interrupted` is raised inside, and `LockLost` comes out.

        :param ttl: seconds for which it outlives this process
        :param wait: seconds to wait for it; None: as long as it takes
        """
        return Lock(self._portal, name, ttl, wait)

    def lead(
        self, on_start: Callable[[Client], Any], on_stop: Callable[[], Any] | None = None, *, grace: float = 5.0
    ) -> None:
        """Calls `on_start`, in a thread, when this node begins to lead, and `on_stop` when it ends, until SIGTERM or SIGINT comes.

        See `AsyncClient.lead`.
        """

        def start(fenced: AsyncClient) -> Any:
            assert fenced.epoch is not None
            return on_start(self.with_epoch(fenced.epoch))

        async def begin(client: AsyncClient) -> asyncio.Task[None]:
            return asyncio.create_task(client.lead(start, on_stop, grace=grace))

        async def ended(client: AsyncClient) -> None:
            await asyncio.wait([leading])
            if not leading.cancelled():
                leading.result()

        leading = self._portal.call(begin)
        with on_signals(lambda _: self._portal.soon(leading.cancel)):
            self._portal.call(ended)

    def cordon(
        self, node_id: str, *, reason: str | None = None, ttl: int | None = None, if_idle: bool = False
    ) -> dict[str, Any]:
        """Gives a node no more work; see `AsyncClient.cordon`."""
        return self._portal.call(lambda it: self._choose(it).cordon(node_id, reason=reason, ttl=ttl, if_idle=if_idle))

    def uncordon(self, node_id: str) -> dict[str, Any]:
        """Ends all cordons of a node."""
        return self._portal.call(lambda it: self._choose(it).uncordon(node_id))

    def worker(self, work_type: str, *, isolate: bool = False, keep_process: bool = False) -> Callable[[F], F]:
        """Makes a function do the work of this type, in a thread, once `run` is called.

        :param isolate: run each item in the main thread of a new process, which is killed when it has to stop
        :param keep_process: with `isolate`, use that process for further items until one fails or is stopped
        """
        return registering(self._functions, work_type, isolate, keep_process)

    def run(
        self,
        *,
        at_once: int = 1,
        grace: Seconds = GRACE_SECONDS,
        max_items: int | None = None,
        max_idle: Seconds | None = None,
    ) -> None:
        """Does work until SIGTERM or SIGINT comes, or `stop` is called.

        :param at_once: how many items at a time
        :param grace: seconds that running work has to end then, and also after a cancellation or a timeout
        :param max_items: return after so many attempts
        :param max_idle: return after so many seconds without work
        :raises WorkerStuck: a function hangs, and only the end of this process frees what it holds
        """

        async def make(client: AsyncClient) -> Worker:
            client._functions.update(self._functions)
            return await client.make_worker(at_once, grace, max_items, max_idle)

        with self._runs.new() as run:
            refuse_green_threads()
            log_by_default()
            if (worker := self._portal.call(lambda it: run.start(make(it)))) is not None:
                with on_signals(worker.handle_signal, hangup=True):
                    self._portal.call(lambda it: worker.run())

    def stop(self) -> None:
        """Makes `run` shut down as at SIGTERM, and returns without waiting for that. Any thread or job may call it."""
        self._runs.stop()


class Keys:
    """Keys and their values, which are any JSON. What the methods do stands with `AsyncKeys`."""

    def __init__(self, portal: _Portal, choose: _Choose) -> None:
        self._portal = portal
        self._choose = choose

    def get(self, key: str, default: Any = None) -> Any:
        return self._portal.call(lambda it: self._choose(it).kv.get(key, default))

    def read(self, key: str) -> KeyValue:
        return self._portal.call(lambda it: self._choose(it).kv.read(key))

    def put(self, key: str, value: Any, if_version: int | None = None) -> int:
        return self._portal.call(lambda it: self._choose(it).kv.put(key, value, if_version))

    def delete(self, key: str, if_version: int | None = None) -> None:
        self._portal.call(lambda it: self._choose(it).kv.delete(key, if_version))

    def list(self, prefix: str = "", stale: bool = False) -> Iterator[KeyValue]:
        return _each(self._portal, lambda it: self._choose(it).kv.list(prefix, stale))

    def changes(self, prefix: str = "", every: float = 1.0) -> Iterator[KeyValue]:
        return _each(self._portal, lambda it: self._choose(it).kv.changes(prefix, every))


class WorkQueue:
    """The cluster's queue of work. What the methods do stands with `AsyncWork`."""

    def __init__(self, portal: _Portal, choose: _Choose) -> None:
        self._portal = portal
        self._choose = choose

    def submit(self, work_type: str, config: Any = None, **options: Unpack[WorkOptions]) -> WorkItem:
        return self._portal.call(lambda it: self._choose(it).work.submit(work_type, config, **options))

    def submit_many(self, items: Sequence[dict[str, Any]]) -> list[WorkItem]:
        return self._portal.call(lambda it: self._choose(it).work.submit_many(items))

    def get(self, work_id: str) -> WorkItem:
        return self._portal.call(lambda it: it.work.get(work_id))

    def wait(self, work_id: str, timeout: float | None = None) -> WorkItem:
        return self._portal.call(lambda it: it.work.wait(work_id, timeout))

    def list(
        self, status: str | None = None, node: str | None = None, work_type: str | None = None
    ) -> Iterator[WorkItem]:
        return _each(self._portal, lambda it: it.work.list(status, node, work_type))

    def stats(self) -> dict[str, int]:
        return self._portal.call(lambda it: it.work.stats())

    def cancel(self, work_id: str) -> WorkItem:
        return self._portal.call(lambda it: self._choose(it).work.cancel(work_id))

    def delete(self, work_id: str) -> None:
        self._portal.call(lambda it: self._choose(it).work.delete(work_id))

    def retry(self, work_id: str) -> Sequence[str]:
        return self._portal.call(lambda it: self._choose(it).work.retry(work_id))

    def types(self) -> Sequence[WorkType]:
        return self._portal.call(lambda it: it.work.types())

    def limit(self, work_type: str, limit: int | None) -> WorkType:
        return self._portal.call(lambda it: self._choose(it).work.limit(work_type, limit))

    def pause(self, work_type: str) -> WorkType:
        return self._portal.call(lambda it: self._choose(it).work.pause(work_type))

    def resume(self, work_type: str) -> WorkType:
        return self._portal.call(lambda it: self._choose(it).work.resume(work_type))


class Lock:
    """A lock of the cluster, held inside a `with`.

    :ivar name: of the lock
    :ivar token: the fencing token, higher than that of every lock before; to be sent to whatever the lock protects
    """

    def __init__(self, portal: _Portal, name: str, ttl: int | timedelta, wait: Seconds | None) -> None:
        self.name = name
        self.token = 0
        self._portal = portal
        self._inside = Interruptible()
        self._lock = portal.inside.lock(name, ttl=ttl, wait=wait)
        self._lock.on_lost = self._inside.interrupt

    @property
    def lost(self) -> bool:
        """It is held no more: what it guards has to end."""
        return self._lock.lost

    def __enter__(self) -> Lock:
        thread = threading.current_thread()
        self._portal.call(lambda it: self._lock._enter(thread))
        self.token = self._lock.token
        self._inside.__enter__()
        if self._lock.lost:
            self._inside.__exit__(None, None, None)
            raise self._lock.loss()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._inside.__exit__(kind, error, trace)
        self._portal.call(lambda it: self._lock.release())
        if self.lost and (error is None or isinstance(error, Interrupted)):
            raise self._lock.loss() from None


def _each(portal: _Portal, items: Callable[[AsyncClient], AsyncIterator[T]]) -> Iterator[T]:
    iterator = items(portal.inside)

    async def following() -> T:
        return await iterator.__anext__()

    while True:
        try:
            yield portal.call(lambda it: following())
        except StopAsyncIteration:
            return
