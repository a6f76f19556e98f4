import asyncio
import itertools
import os
import pickle
import threading
import time
from collections.abc import Callable
from contextlib import closing
from typing import Any
from unittest import mock

import pytest

import ringrift
from ringrift.changes import Event, EventReader
from ringrift.errors import ApiError
from ringrift.locks import AsyncLock
from ringrift.transport import Transport

from .agents import TOKEN, Cluster, free_ports, until


def test_every_code_of_the_api_has_an_exception(cluster: Cluster) -> None:
    codes = cluster.agents[0].get("/openapi.json")["components"]["schemas"]["Error"]["properties"]["code"]["enum"]

    assert set(codes) <= ApiError.by_code.keys()


def test_keys_are_written_read_and_deleted_with_their_versions(client: ringrift.Client) -> None:
    name = "dir/ü %?#.."
    version = client.kv.put(name, {"size": 1.5}, if_version=0)

    assert client.kv.read(name) == ringrift.KeyValue(name, {"size": 1.5}, version)
    with pytest.raises(ringrift.VersionConflict) as conflict:
        client.kv.put(name, 2, if_version=version + 1)
    assert conflict.value.details == {"key": name, "version": version}
    assert [key.key for key in client.kv.list("dir/")] == [name]
    client.kv.delete(name, if_version=version)
    assert client.kv.get(name, "nothing") == "nothing"


def test_lists_go_on_behind_their_first_page(client: ringrift.Client) -> None:
    text = "x" * 300_000
    for number in range(5):
        client.kv.put(f"page/{number}", text)

    assert [key.key for key in client.kv.list("page/")] == [f"page/{number}" for number in range(5)]
    for number in range(5):
        client.kv.delete(f"page/{number}")


def test_what_is_missing_is_said_with_the_way_to_set_it(cluster: Cluster, environment: dict[str, str]) -> None:
    with ringrift.Client(token="not-the-credential") as wrong, pytest.raises(ringrift.Unauthorized, match="argument"):
        wrong.kv.put("a", 1)
    del os.environ["RINGRIFT_CLUSTER_AUTH_TOKEN"]
    with ringrift.Client() as none, pytest.raises(ringrift.Unauthorized, match="set RINGRIFT_CLUSTER_AUTH_TOKEN"):
        none.kv.put("a", 1)
    [closed] = free_ports(1)
    with (
        ringrift.Client(f"http://127.0.0.1:{closed}") as lost,
        pytest.raises(ringrift.AgentUnreachable, match=f"{closed}.*set RINGRIFT_URL"),
    ):
        lost.request("GET", "/leader", timeout=0.3)


def test_the_next_agent_is_asked_where_one_does_not_answer(cluster: Cluster) -> None:
    [closed] = free_ports(1)
    with ringrift.Client(f"http://127.0.0.1:{closed},{cluster.urls}", token=TOKEN) as client:
        assert client.leader().leader == "n-0"


def test_a_process_that_is_forked_uses_connections_of_its_own(client: ringrift.Client) -> None:
    client.kv.put("forked", 0)
    child = os.fork()
    if child == 0:
        status = 1
        try:
            client.kv.put("forked", 1)
            status = 0
        finally:
            os._exit(status)

    assert os.waitpid(child, 0)[1] == 0
    assert client.kv.get("forked") == 1


def test_an_epoch_of_the_past_is_refused(client: ringrift.Client) -> None:
    leader = client.leader()
    client.with_epoch(leader.epoch).kv.put("fenced", 1)

    with pytest.raises(ringrift.StaleEpoch):
        client.with_epoch(1).kv.put("fenced", 2)


def test_events_are_read_as_the_standard_says() -> None:
    reader = EventReader()
    lines = ["retry: 1000", "", "id: x-7", "event: leader", "data: 1", "data:2", "", ": heartbeat", ""]

    assert [event for line in lines if (event := reader.line(line))] == [Event("leader", "1\n2")]
    assert reader.last_id == "x-7"


def test_changes_begin_with_what_is_there(client: ringrift.Client) -> None:
    member, leader = itertools.islice(client.changes(), 2)

    assert isinstance(member, ringrift.Member) and (member.node_id, member.state) == ("n-0", "ALIVE")
    assert isinstance(leader, ringrift.Leader) and leader.leader == "n-0" and leader.is_self


def test_keys_that_change_are_told(client: ringrift.Client) -> None:
    seen: list[tuple[str, object]] = []

    def follow() -> None:
        for change in itertools.islice(client.kv.changes("watched/", every=3600), 4):
            seen.append((change.key, change.value))

    client.kv.put("watched/a", 1)
    follower = threading.Thread(target=follow)
    follower.start()
    changes: list[Callable[[], object]] = [
        lambda: client.kv.put("watched/a", 2),
        lambda: client.kv.delete("watched/a"),
        lambda: client.kv.put("watched/b", 3),
    ]
    for told, change in enumerate(changes, 1):
        until("the change before", lambda told=told: len(seen) == told)  # type: ignore[misc]
        change()
    follower.join(60)

    client.kv.delete("watched/b")
    assert seen == [("watched/a", 1), ("watched/a", 2), ("watched/a", None), ("watched/b", 3)]


class SkippingLoop(asyncio.SelectorEventLoop):
    """An event loop whose clock can be put forward."""

    skipped = 0.0

    def time(self) -> float:
        return super().time() + self.skipped


def test_a_lock_is_renewed_as_long_as_it_is_held(client: ringrift.Client, monkeypatch: pytest.MonkeyPatch) -> None:
    ttl = 3000
    loop = SkippingLoop()
    renewals: asyncio.Queue[Any] = asyncio.Queue()
    request = Transport.request

    async def noting(self: Transport, method: str, path: str, **how: Any) -> Any:
        answer = await request(self, method, path, **how)
        if path.endswith("/renew"):
            renewals.put_nowait(answer)
        return answer

    async def hold() -> int:
        async with ringrift.AsyncClient() as holder, holder.lock("renewed", ttl=ttl) as lock:
            for _ in range(7):
                loop.skipped += ttl / 3
                renewed = await asyncio.wait_for(renewals.get(), 60)
                assert (renewed["token"], renewed["expires_in_seconds"]) == (lock.token, ttl)
            with pytest.raises(ringrift.Locked), client.lock("renewed", wait=0):
                pass
            return lock.token

    monkeypatch.setattr(Transport, "request", noting)
    with closing(loop):
        first = loop.run_until_complete(hold())
    with client.lock("renewed", wait=0) as lock:
        assert lock.token > first


def test_an_outage_after_a_slow_grant_does_not_end_an_unlimited_wait(
    client: ringrift.Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    loop = SkippingLoop()
    grants = []
    request = Transport.request

    async def failing(self: Transport, method: str, path: str, **how: Any) -> Any:
        if path.endswith("/renew"):
            raise ringrift.AgentUnreachable("an outage")
        answer = await request(self, method, path, **how)
        if path.endswith("/acquire"):
            loop.skipped += 0 if grants else 500
            grants.append(answer["token"])
        return answer

    async def hold() -> int:
        async with ringrift.AsyncClient() as holder, holder.lock("slow", ttl=3000) as lock:
            return lock.token

    monkeypatch.setattr(Transport, "request", failing)
    with closing(loop):
        assert [loop.run_until_complete(hold())] * 2 == grants


def test_a_lock_that_is_lost_ends_what_it_guards(client: ringrift.Client) -> None:
    with pytest.raises(ringrift.LockLost), client.lock("lost", ttl=1) as lock:
        take_away(client, "lost")
        while True:
            time.sleep(0.01)
    assert lock.lost

    async def guard() -> None:
        async with ringrift.AsyncClient() as other, other.lock("lost", ttl=1):
            await asyncio.to_thread(take_away, client, "lost")
            await asyncio.sleep(60)

    with pytest.raises(ringrift.LockLost):
        asyncio.run(guard())


def take_away(client: ringrift.Client, name: str) -> None:
    held = client.request("GET", f"/locks/{name}")
    client.request("POST", f"/locks/{name}/release", body={"owner": held["owner"], "token": held["token"]})


def test_a_client_can_be_sent_to_another_process(client: ringrift.Client) -> None:
    client.worker("not-picklable")(lambda work: None)
    client.kv.put("pickled", 1)

    with pickle.loads(pickle.dumps(client)) as copy:
        assert copy.kv.get("pickled") == 1


def test_a_lock_goes_to_its_waiter_and_not_back_to_its_holder(client: ringrift.Client) -> None:
    """The waiter's request is renewed every second here, and must keep its place each time."""
    order: list[str] = []

    def wait() -> None:
        with client.lock("in-order"):
            order.append("waiter")

    waiter = threading.Thread(target=wait)
    counting = mock.patch.object(AsyncLock, "_try", autospec=True, side_effect=AsyncLock._try)
    with mock.patch("ringrift.locks._LONGEST_WAIT", 1), counting as asked:
        with client.lock("in-order"):
            waiter.start()
            until("the waiter's second request", lambda: asked.call_count >= 3)
        with client.lock("in-order"):
            order.append("holder")
        waiter.join(60)
    assert order == ["waiter", "holder"]


def test_a_client_that_is_forgotten_leaves_no_thread(environment: dict[str, str]) -> None:
    forgotten = ringrift.Client()
    forgotten.leader()
    thread = forgotten._portal._thread
    assert thread is not None and thread.is_alive()

    del forgotten

    thread.join(60)
    assert not thread.is_alive()
