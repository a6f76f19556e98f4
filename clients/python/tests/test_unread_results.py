"""Results that outgrow the agents' memory wait for their reader, without any option."""

from __future__ import annotations

import json
import os
import subprocess
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

import ringrift

from .agents import TOKEN, Cluster, modes, until
from .limited_tokens import Tokens
from .programs import RINGRIFT, Command, Programs, working

pytestmark = pytest.mark.agents

MEMORY = 24 << 20
SIZE = 400_000
COUNT = 80


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """One voter of its own with the default memory, because these tests fill it."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("_JAVA_OPTIONS", "-Xmx128m")
        agents = Cluster(tmp_path_factory.mktemp("agents"), 1)
    with agents.running() as running:
        yield running


def padded(work: ringrift.Work) -> list[object]:
    return [work.config["index"], "x" * SIZE]


def await_back_pressure(client: ringrift.Client, work_id: str) -> None:
    until("back-pressure", lambda: client.work.get(work_id).pending_reason == "uncollected")


def test_the_command_reads_a_sweep_that_waits_for_it(client: ringrift.Client, command: Command, work_type: str) -> None:
    client.worker(work_type)(padded)
    command("work", "add", work_type, "--array", f"1-{COUNT}", "--id", work_type)

    with working(client, at_once=2):
        assert "waiting for a collector" in command("work", "wait", "--sweep", work_type, status=1)
        assert f"work release --sweep {work_type}" in str(client.work.get(f"{work_type}-{COUNT}").pending_message)
        lines = command("work", "results", "--sweep", work_type).splitlines()

    assert [json.loads(line)["result"] for line in lines] == [[n, "x" * SIZE] for n in range(1, COUNT + 1)]
    assert client.work.sweep(work_type).held == 0


def test_a_reader_in_order_gets_all_results_behind_a_slow_first_job(client: ringrift.Client, work_type: str) -> None:
    go = threading.Event()

    @client.worker(work_type)
    def job(work: ringrift.Work) -> list[object]:
        assert work.config["index"] > 0 or go.wait(60)
        return padded(work)

    items = [client.work.submit(work_type, {"index": index}) for index in range(COUNT)]
    with working(client, at_once=4):
        await_back_pressure(client, items[-1].work_id)
        assert client.work.wait(items[-1], 60).result[0] == COUNT - 1, "a reader may also begin at the end"
        go.set()
        assert [client.work.wait(item, 60).result[0] for item in items[:-1]] == list(range(COUNT - 1))

    assert not any(item.held_until_read for item in client.work.list(work_type=work_type))


def test_inputs_beyond_the_memory_fail_their_dependant(
    client: ringrift.Client, command: Command, work_type: str
) -> None:
    client.worker(work_type)(padded)
    inputs = [client.work.submit(work_type, {"index": index}) for index in range(COUNT)]
    total = client.work.submit(f"{work_type}-sum", depends_on=inputs)

    with working(client, at_once=2):
        assert "exceed the memory limit" in client.work.wait(total, 60).error
        assert client.work.get(inputs[0]).result[0] == 0
        command("work", "release", "--type", work_type)
        assert client.work.wait(inputs[-1], 60).result[0] == COUNT - 1


def test_results_that_nobody_will_read_need_no_room(client: ringrift.Client, command: Command, work_type: str) -> None:
    client.worker(work_type)(lambda work: "x" * work.config["size"])
    command("work", "add", work_type, json.dumps({"size": SIZE}), "--array", "1-2", "--id", work_type, "--no-hold")
    client.work.submit(work_type, {"size": SIZE}, hold=False)
    client.work.submit(work_type, {"size": 1000})

    with working(client):
        command("work", "wait", "--type", work_type)

    assert [item.held_until_read for item in client.work.list(work_type=work_type)] == [False] * 4


@pytest.mark.long
def test_a_sweep_of_four_times_the_memory_outlasts_a_leader_and_a_suspension(
    tmp_path: Path, programs: Programs, work_type: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """READ_AFTER_SECONDS shortens the ten minutes before the results are read."""
    size = 50_000
    count = 4 * MEMORY // size + 1
    monkeypatch.setenv("_JAVA_OPTIONS", "-Xmx128m")
    with Cluster(tmp_path, 3, profile="throttled").running() as voters:
        monkeypatch.setenv("RINGRIFT_URL", voters.urls)
        monkeypatch.setenv("RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN)
        job = f"def job(work): return str(work.config['index']).rjust({size}, 'x')"
        for node in ("first", "second"):
            programs.worker(job, options="at_once=4", RINGRIFT_NODE_ID=node)
        subprocess.check_output([*RINGRIFT, "work", "add", work_type, "--array", f"1-{count}", "--id", "late"])
        read_at = time.monotonic() + float(os.environ.get("READ_AFTER_SECONDS", "600"))

        leader = voters.leader()
        leader.kill()
        leader.start()
        with ringrift.Client() as client:
            await_back_pressure(client, f"late-{count}")
        until("the restarted voter", lambda: leader.get("/health/ready"))
        stages = Tokens(voters)
        stages.configure(**modes(0), RINGRIFT_RAFT_ENABLED="false")
        with ringrift.Client() as client, pytest.raises(ringrift.RaftDisabled):
            until("a refusal", lambda: not client.work.stats())
        stages.configure(**modes(4), RINGRIFT_RAFT_ENABLED="true")
        voters.leader()
        time.sleep(max(0.0, read_at - time.monotonic()))

        lines = subprocess.check_output([*RINGRIFT, "work", "results", "--sweep", "late"], timeout=240).splitlines()

    assert len(lines) == count
    assert all(json.loads(line)["result"] == str(n).rjust(size, "x") for n, line in enumerate(lines, 1))
