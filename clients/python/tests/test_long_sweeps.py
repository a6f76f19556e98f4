"""Sweeps that outgrow the default memory many times over, while the leader is killed."""

import json
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import ringrift

from .agents import TOKEN, Cluster, until
from .programs import RINGRIFT, Programs

pytestmark = [pytest.mark.agents, pytest.mark.long]

WORKER = """
import logging
logging.basicConfig()  # Without a line for each item.
ran = open("ran", "a", buffering=1)

def job(work):
    ran.write(work.id + "\\n")
    while work.config.get("waits") and not os.path.exists("go"):
        time.sleep(0.05)
    return [work.config["index"], "x" * work.config.get("size", 0)]
"""


@pytest.fixture
def voters(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    monkeypatch.setenv("_JAVA_OPTIONS", "-Xmx128m")  # The heap of an agent with the default memory limit.
    without_volumes = {"RINGRIFT_STATE_STORAGE": "ephemeral"}  # Finished work then has only as much room.
    with Cluster(tmp_path, 3, profile="throttled", settings=without_volumes).running() as running:
        monkeypatch.setenv("RINGRIFT_URL", running.urls)
        monkeypatch.setenv("RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN)
        monkeypatch.setenv("RINGRIFT_NODE_ID", "outside")
        yield running


def kill_leader(voters: Cluster) -> None:
    leader = voters.leader()
    leader.kill()
    leader.start()


def test_200_000_results_arrive_once_and_in_order(voters: Cluster, programs: Programs, work_type: str) -> None:
    total, received, began = 200_000, 0, time.monotonic()
    for _ in range(2):
        programs.worker(WORKER, options="at_once=8")
    with ringrift.Client() as client:
        for index, _ in client.work.map(work_type, ({"index": index} for index in range(total))):
            assert index == received
            received += 1
            if received in (total // 10, total // 2, total * 9 // 10):
                kill_leader(voters)

    assert received == total
    print(f"{total / (time.monotonic() - began):.0f} results a second")


def test_large_results_wait_behind_a_slow_first_item(voters: Cluster, programs: Programs, work_type: str) -> None:
    configs = [{"index": index, "size": 270_000, "waits": index == 0} for index in range(1000)]
    for _ in range(2):
        programs.worker(WORKER, options="at_once=4")
    received = []

    def release_first(client: ringrift.Client) -> None:
        until("the last item", lambda: client.work.stats(prefix="large-")["total"] == 1000)
        until("back-pressure", lambda: client.work.get("large-1000").pending_reason == "uncollected")
        kill_leader(voters)

    with ringrift.Client() as client, ThreadPoolExecutor() as pool:
        releasing = pool.submit(release_first, client)
        releasing.add_done_callback(lambda _: (programs.directory / "go").touch())
        for index, text in client.work.map(work_type, configs, name="large"):
            received.append((index, len(text)))
            if index == 500:
                kill_leader(voters)
        releasing.result()

    assert received == [(index, 270_000) for index in range(1000)]


def test_a_file_that_outgrows_the_queue_waits_for_room(voters: Cluster, programs: Programs, work_type: str) -> None:
    file = programs.directory / "sweep.jsonl"
    file.write_text("".join(json.dumps({"index": index, "text": "x" * 4000}) + "\n" for index in range(20_000)))
    add = (*RINGRIFT, "work", "add", work_type, f"@{file}", "--id", "full", "--no-hold")
    first = programs.start(*add)
    until("a full queue", lambda: "The queue is full" in first.output(), 120)
    with ringrift.Client() as client:
        client.kv.put("beside a full queue", "x" * 1000)
    first.kill()

    programs.worker(WORKER, options="at_once=8")
    assert len(subprocess.check_output(add, timeout=900).split()) == 20_000
    subprocess.run([*RINGRIFT, "work", "wait", "--sweep", "full", "--ignore-forgotten"], timeout=900, check=True)

    ran = (programs.directory / "ran").read_text().split()
    assert sorted(ran) == sorted(f"full-{number}" for number in range(1, 20_001))
