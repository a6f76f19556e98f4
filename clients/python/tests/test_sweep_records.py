"""The cluster knows a sweep: its name, its size, what is missing, and why nothing arrives."""

import json
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import ringrift

from .agents import TOKEN, Cluster, until
from .programs import Command, Programs, working

LARGE = "x" * 270_000


@pytest.fixture(autouse=True)
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ringrift.sweep.stalls.STALL_SECONDS", 0.2)
    monkeypatch.setattr("ringrift.sweep.window._LOOK_SECONDS", 0.1)
    monkeypatch.setattr("ringrift.sweep.following.SUBMITTER_SECONDS", 0)


def rows(*numbers: int) -> bytes:
    return "".join(json.dumps({"n": n}) + "\n" for n in numbers).encode()


def test_a_sweep_is_selected_by_its_name(
    client: ringrift.Client, command: Command, work_type: str, caplog: pytest.LogCaptureFixture
) -> None:
    for name in (work_type, f"{work_type}-large"):
        command("work", "add", work_type, "--array", "1-3", "--id", name)

    assert len(list(client.work.list(sweep=work_type))) == 3
    assert "0/3" in command("work", "sweeps", "--sweep", work_type)
    claim = client.request("POST", "/work/claim", body={"node_id": "gpu-1", "work_types": [work_type]})
    listed = command("work", "sweeps")
    assert "IN_PROGRESS" in listed
    assert "RUNNING" not in listed, "a claimed item does not run yet"
    (item,) = claim["items"]
    client.request("POST", f"/work/{item['work_id']}/release", body={"node_id": "gpu-1", "attempt": item["attempt"]})
    assert work_type in [one["name"] for one in json.loads(command("work", "sweeps", "--json"))]
    assert command("ui", "--no-browser", "--sweep", work_type).endswith(f"#work?sweep={work_type}\n")
    assert f"Did you mean {work_type!r}" in command("work", "delete", "--sweep", work_type[:-1], status=1)
    assert command("work", "cancel", "--prefix", f"{work_type}-") == "6 cancelled\n"
    assert "spans 2 sweeps" in caplog.text
    assert command("work", "delete", "--sweep", work_type) == "3 deleted\n"
    assert json.loads(command("work", "stats", "--sweep", f"{work_type}-large", "--json"))["cancelled"] == 3

    client.work.delete_many(prefix=f"{work_type}-large-")
    assert not [one for one in client.work.sweeps() if one.work_type == work_type]


def test_missing_items_are_named(
    client: ringrift.Client, command: Command, work_type: str, caplog: pytest.LogCaptureFixture
) -> None:
    items = [{"number": number} for number in range(1, 7)]
    client.request("POST", f"/work-sweeps/{work_type}", body={"work_type": work_type, "size": 10, "items": items})
    client.work.delete_many([f"{work_type}-2", f"{work_type}-3"])
    client.work.cancel(f"{work_type}-1")

    results = client.work.results(work_type)
    assert next(results).number == 1
    with pytest.raises(
        ringrift.ResultsMissing, match=r"(?s)4 of 10 items, never submitted.*finished: 4-6.*deleted: 2-3"
    ):
        next(results)
    command("work", "results", "--prefix", f"{work_type}-", status=1)
    assert client.work.stats(sweep=work_type)["total"] == 10

    client.worker(work_type)(lambda work: 1)
    client.work.retry_many(sweep=work_type)
    with working(client):
        assert command("work", "wait", "--sweep", work_type, status=1) == "4 completed\n"
    assert "never submitted after number 6" in caplog.text and "deleted: 2-3" in caplog.text


def test_a_reused_name_is_applied_or_refused_as_a_whole(
    client: ringrift.Client,
    command: Command,
    work_type: str,
    caplog: pytest.LogCaptureFixture,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("ringrift.sweep.submitter.MAX_ITEMS", 2)
    add = ("work", "add", work_type, "--id", work_type)
    command(*add, "--array", "5-6")

    assert f"{work_type}-5" in command(*add[:3], '{"other": 1}', *add[3:], "--array", "0-6", status=1)
    assert "max_attempts" in command(*add, "--array", "0-6", "--max-attempts", "9", status=1)
    assert client.work.sweep(work_type).submitted == 2

    command(*add, "--array", "6-8")
    assert "1 added before, and not finished; 2 new; 1 in the sweep but not in this request" in caplog.text
    assert client.work.sweep(work_type).size == 4

    client.work.delete_many(client.work.list(sweep=work_type))
    command(*add, "--array", "0-1", "--max-attempts", "9")
    assert client.work.sweep(work_type).size == 2


def test_old_results_are_announced(client: ringrift.Client, work_type: str, caplog: pytest.LogCaptureFixture) -> None:
    client.worker(work_type)(lambda work: 1)
    with working(client):
        assert list(client.work.map(work_type, iter([{}, {}]), name=work_type)) == [1, 1]
        assert client.work.sweep(work_type).is_over and "exists" not in caplog.text
        for configs in ([{}, {}], iter([{}, {}])):
            caplog.clear()
            list(client.work.map(work_type, configs, name=work_type))
            assert "2 completed before, and not run again" in caplog.text


def test_a_source_that_waits_holds_back_no_config(client: ringrift.Client, work_type: str) -> None:
    ran = threading.Semaphore(0)
    client.worker(work_type)(lambda work: ran.release())

    def source() -> Iterator[dict[str, int]]:
        yield from [{}] * 3
        assert all(ran.acquire(timeout=60) for _ in range(3))

    with working(client):
        assert list(client.work.map(work_type, source())) == [None] * 3


def test_a_map_without_a_loop_warns(client: ringrift.Client, caplog: pytest.LogCaptureFixture) -> None:
    list(client.work.map("unused", []))
    assert not caplog.messages

    client.work.map("unused", [{}])
    ringrift.AsyncClient().work.as_completed("unused", [{}])
    assert ["only while you iterate" in message for message in caplog.messages] == [True, True]


def test_a_submitter_learns_why_nothing_arrives(
    client: ringrift.Client, work_type: str, caplog: pytest.LogCaptureFixture
) -> None:
    client.worker(work_type)(lambda work: work.config["typo"])
    with ThreadPoolExecutor() as pool:
        ended = pool.submit(list, client.work.as_completed(work_type, [{}, {}], name=work_type, retry_seconds=600))
        try:
            until("the missing worker", lambda: "No worker has taken" in caplog.text)
            with working(client):
                until("the error", lambda: "has failed: KeyError: 'typo'" in caplog.text)
        finally:
            client.work.cancel_many(sweep=work_type)
        assert len(ended.result(60)) == 2
    assert caplog.text.count("An attempt of") == 1


def test_heartbeats_outlast_a_slow_loop_but_not_an_abandoned_one(
    client: ringrift.Client, work_type: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    beats, sent = [], []
    send = ringrift.sweep.background.Heartbeat.send

    async def counted(heartbeat) -> None:
        async def request(method: str, path: str, **how: object) -> None:
            sent.append((await client._portal.inside.request(method, path, **how))["reading"])

        heartbeat._request = request
        await send(heartbeat)
        beats.append(len(sent))

    monkeypatch.setattr("ringrift.sweep.background.HEARTBEAT_SECONDS", 0.02)
    monkeypatch.setattr("ringrift.sweep.background.Heartbeat.send", counted)
    client.worker(work_type)(lambda work: 1)
    with working(client):
        results = client.work.map(work_type, [{}, {}])
        next(results)
        sent.clear()
        until("heartbeats", lambda: sent.count(True) >= 3)
        monkeypatch.setattr("ringrift.sweep.background.ABANDONED_SECONDS", 0)
        until("their end", lambda: len(beats) > 3 and beats[-1] == beats[-3])
        results.close()


@pytest.fixture
def small(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, environment: dict[str, str]) -> Iterator[ringrift.Client]:
    """A cluster of its own with the default memory and no volume, because these tests fill it."""
    monkeypatch.setenv("_JAVA_OPTIONS", "-Xmx128m")
    agents = Cluster(tmp_path, 1, settings={"RINGRIFT_STATE_STORAGE": "ephemeral"})
    with agents.running() as running, ringrift.Client(running.urls, token=TOKEN) as client:
        monkeypatch.setenv("RINGRIFT_URL", running.urls)
        yield client


@pytest.mark.long
def test_results_beyond_the_memory_are_named_or_held(
    small: ringrift.Client, command: Command, work_type: str, caplog: pytest.LogCaptureFixture
) -> None:
    small.worker(work_type)(lambda work: LARGE)
    add = ("work", "add", work_type, "--array", "1-150", "--id")
    with working(small, at_once=2):
        command(*add, "lost", "--no-hold")
        assert command("work", "wait", "--sweep", "lost", status=1) == "150 completed\n"
        assert "of 150 items, forgotten: 1-" in caplog.text
        command("work", "wait", "--sweep", "lost", "--ignore-forgotten")
        assert len(command("work", "results", "--sweep", "lost", status=1).splitlines()) < 150
        assert "lost-" in command(*add[:3], '{"a": 1}', "--array", "1-150", "--id", "lost", status=1)

        command(*add, "held", "--hold")
        assert "waiting for a collector" in command("work", "wait", "--sweep", "held", status=1)
        assert "needs a collector" in command("work", "sweeps")
        lines = command("work", "results", "--sweep", "held", "--collect").splitlines()
    assert sorted(json.loads(line)["number"] for line in lines) == list(range(1, 151))
    assert small.work.sweep("held").held == 0


@pytest.mark.long
def test_two_submitters_with_one_name_both_get_everything(
    small: ringrift.Client, programs: Programs, work_type: str
) -> None:
    programs.worker(f"def job(work): return [work.config['n'], 'x' * {len(LARGE)}]", options="at_once=2")
    configs = [{"n": n} for n in range(150)]
    slow = small.work.map(work_type, configs, name="shared")
    first = next(slow)

    assert [n for n, _ in small.work.map(work_type, configs, name="shared")] == list(range(150))
    assert [n for n, _ in (first, *slow)] == list(range(150))


def test_held_results_are_collected_or_released(client: ringrift.Client, command: Command, work_type: str) -> None:
    client.worker(work_type)(lambda work: work.config["n"])
    for name in (work_type, f"{work_type}-unread"):
        command("work", "add", work_type, "-", "--id", name, "--hold", stdin=rows(1, 2))
    with working(client):
        command("work", "wait", "--type", work_type)

    command("work", "results", "--sweep", work_type)
    collected = client.work.results(work_type, collect=True)
    next(collected)
    assert client.work.sweep(work_type).held == 2
    assert len(list(collected)) == 1 and client.work.sweep(work_type).held == 0
    assert command("work", "release", "--sweep", f"{work_type}-unread") == "2 released\n"
