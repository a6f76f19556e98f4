"""The client at agents of the last release, as during an upgrade."""

from __future__ import annotations

import threading
from pathlib import Path

import pytest

import ringrift

from .agents import RELEASED_JAR, TOKEN, Cluster, until
from .programs import working

pytestmark = pytest.mark.agents


@pytest.mark.skipif(RELEASED_JAR is None, reason="no released jar is named; hack/python does that")
@pytest.mark.parametrize("size", [1, pytest.param(2, marks=pytest.mark.long)])
def test_work_locks_and_keys_at_a_released_agent(tmp_path: Path, size: int) -> None:
    """In a cluster of two, the first agent is this version's."""
    began = threading.Event()
    with (
        Cluster(tmp_path, size, [Path(RELEASED_JAR)], profile="throttled").running() as old,
        ringrift.Client(old.agents[-1].url, token=TOKEN) as client,
    ):

        @client.worker("old")
        def again(work: ringrift.Work) -> int:
            work.progress(work.attempt)
            if work.attempt == 1:
                raise ringrift.Retry(after=0)
            if work.config:
                began.set()
                until("the shutdown", lambda: work.stopping)
                raise ringrift.Retry
            return work.attempt

        @client.worker("late")
        def late(work: ringrift.Work) -> None:
            raise ringrift.Postpone("quota", after=86_400)

        client.worker("mixed")(lambda work: work.config["key"])

        with working(client), client.lock("old"):
            postponed = client.work.submit("late", max_attempts=1)
            until("the postponement", lambda: client.work.get(postponed.work_id).pending_reason == "postponed")
            mixed = [client.work.submit("mixed", config, retry_seconds=0) for config in ({}, {}, {"key": 1})]
            assert [client.work.wait(item.work_id, 60).status for item in mixed] == ["failed", "failed", "completed"]
            assert list(client.work.map("old", [{}, {}])) == [2, 2]
            interrupted = client.work.submit("old", {"waits": True})
            assert began.wait(60)

        client.kv.put("followed", 1)
        changes = client.kv.changes("followed")
        assert next(changes).value == 1
        client.kv.delete("followed")
        assert next(changes).version is None

        after = client.work.get(interrupted.work_id)
        assert (after.status, after.interruptions) == ("pending", 1)


@pytest.mark.skipif(RELEASED_JAR is None, reason="no released jar is named; hack/python does that")
def test_work_gets_its_default_hold_while_a_voter_is_a_released_agent(tmp_path: Path) -> None:
    with (
        Cluster(tmp_path, 2, [Path(RELEASED_JAR)], profile="throttled").running() as mixed,
        ringrift.Client(mixed.agents[0].url, token=TOKEN) as client,
    ):
        client.worker("large")(lambda work: "x" * 2000)
        item = client.work.submit("large")
        with working(client):
            assert (item.held_until_read, client.work.wait(item, 60).result) == (True, "x" * 2000)
