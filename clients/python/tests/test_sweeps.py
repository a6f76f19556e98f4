import asyncio
import itertools
import json
import pickle
import re
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import aclosing
from datetime import timedelta
from pathlib import Path

import pytest

import ringrift

from .agents import ROOT, until
from .programs import Command, Programs, working


@pytest.fixture
def runs(client: ringrift.Client, work_type: str) -> Iterator[Counter[str]]:
    """A worker that returns 12 // n. It counts how often each item has run."""
    counted: Counter[str] = Counter()

    @client.worker(work_type)
    def divide(work: ringrift.Work) -> int:
        counted[work.id] += 1
        return 12 // work.config["n"]

    with working(client, at_once=4):
        yield counted


def configs(*numbers: int) -> list[dict[str, int]]:
    return [{"n": n} for n in numbers]


def test_map_keeps_the_order_and_its_window(client: ringrift.Client, work_type: str) -> None:
    others_ended, taken = threading.Semaphore(0), []

    @client.worker(work_type)
    def first_ends_last(work: ringrift.Work) -> int:
        if work.config["n"] == 0:
            assert all(others_ended.acquire(timeout=60) for _ in range(4))
        others_ended.release()
        return work.config["n"]

    def source() -> Iterator[dict[str, int]]:
        for n in range(20):
            taken.append(client.kv.get("a source may use the client", n))
            yield {"n": n}

    with working(client, at_once=2):
        seen = [(result, len(taken)) for result in client.work.map(work_type, source(), window=5)]

    assert [result for result, _ in seen] == list(range(20))
    assert max(count - result for result, count in seen) == 5
    assert list(client.work.map(work_type, [])) == []


def test_a_failure_has_its_traceback_and_a_name_reattaches(
    client: ringrift.Client, work_type: str, runs: Counter[str]
) -> None:
    results = client.work.map(work_type, configs(1, 0, 3), name=work_type, max_attempts=1)
    assert next(results) == 12
    with pytest.raises(ringrift.WorkFailed, match=r"(?s)-2 failed on n-0.*in divide") as failed:
        next(results)
    assert pickle.loads(pickle.dumps(failed.value)).item.config == {"n": 0}
    assert [(one.outcome, one.node_id) for one in failed.value.item.history] == [("failed", "n-0")]

    longer = configs(1, 0, 3, 4)
    again = list(client.work.map(work_type, longer, name=work_type, max_attempts=1, return_exceptions=True))
    assert [again[0], type(again[1]), *again[2:]] == [12, ringrift.WorkFailed, 4, 3]
    assert runs == {f"{work_type}-{number}": 1 for number in range(1, 5)}
    with pytest.raises(ringrift.AlreadyExists, match="config"):
        list(client.work.map(work_type, configs(2), name=work_type, max_attempts=1))


def test_leaving_a_sweep_without_a_name_cancels_what_has_not_started(client: ringrift.Client, work_type: str) -> None:
    ended = client.work.as_completed(work_type, itertools.repeat({}), window=3)
    with ThreadPoolExecutor() as pool:
        first = pool.submit(next, ended)
        until("a full window", lambda: client.work.stats(work_type=work_type)["pending"] == 3)
        last = client.work.cancel(list(client.work.list(work_type=work_type))[-1])
        assert first.result(60).work_id == last.work_id

    ended.close()

    assert client.work.stats(work_type=work_type)["cancelled"] == 3


def test_a_deleted_item_ends_the_wait(client: ringrift.Client, work_type: str, monkeypatch: pytest.MonkeyPatch) -> None:
    for module in ("feed", "window"):
        monkeypatch.setattr(f"ringrift.sweep.{module}.IDLE_SECONDS", 1)
    with ThreadPoolExecutor() as pool:
        results = pool.submit(list, client.work.map(work_type, configs(1, 2)))
        until("both items", lambda: client.work.stats(work_type=work_type)["pending"] == 2)
        assert client.work.delete_many(work_type=work_type).changed == 2

        with pytest.raises(ringrift.WorkFailed, match="deleted"):
            results.result(60)


def test_asyncio_maps_an_asynchronous_source(work_type: str, runs: Counter[str]) -> None:
    async def source() -> AsyncIterator[dict[str, int]]:
        for config in configs(1, 2, 3):
            yield config

    async def main() -> None:
        async with ringrift.AsyncClient() as client:
            assert [result async for result in client.work.map(work_type, source(), window=2)] == [12, 6, 4]
            async with aclosing(client.work.as_completed(work_type, configs(4, 6))) as ended:
                assert {item.config["n"]: item.result async for item in ended} == {4: 3, 6: 2}

    asyncio.run(main())


def test_items_that_were_submitted_before_are_followed(
    client: ringrift.Client, work_type: str, runs: Counter[str]
) -> None:
    items = client.work.submit_many(ringrift.new_work(work_type, config) for config in configs(1, 2, 3))
    assert client.work.wait(items[0], timedelta(minutes=1)).started_at

    assert sorted(item.result for item in client.work.as_completed(items)) == [4, 6, 12]
    with pytest.raises(ringrift.NotFound):
        list(client.work.as_completed(["no such item"]))


def test_any_number_of_items_is_submitted(client: ringrift.Client, work_type: str) -> None:
    wanted = [ringrift.new_work(work_type, {"text": "x" * 400_000}) for _ in range(3)]

    assert client.work.submit_many([]) == []
    added = client.work.submit_many(wanted)
    assert client.work.delete_many(added).changed == 3


@pytest.mark.parametrize(
    ("arguments", "problem"),
    [
        ({"configs": {"n": 1}}, "expected a list"),
        ({"configs": [5]}, "item 1: the config is 5"),
        ({"configs": [{}, {"n": float("nan")}]}, r"item 2: config\['n'\]"),
        ({"configs": [], "window": 0}, "window=0"),
        ({"configs": [], "name": ""}, "name=''"),
        ({"configs": [], "priorty": 1}, "priorty"),
    ],
)
def test_wrong_arguments_are_named(client: ringrift.Client, arguments: dict[str, object], problem: str) -> None:
    with pytest.raises((TypeError, ValueError), match=problem):
        list(client.work.map("wrong", **arguments))


def test_progress_is_drawn_and_its_last_state_stays(
    client: ringrift.Client, work_type: str, runs: Counter[str], capsys: pytest.CaptureFixture[str]
) -> None:
    list(client.work.as_completed(work_type, configs(1, 0), name="drawn", progress=True, max_attempts=1))

    assert re.search(r"\rdrawn \[#{20}\] 2/2, 1 failed, \d+s *\r\n", capsys.readouterr().err)


def test_a_key_is_waited_for(client: ringrift.Client) -> None:
    client.kv.put("awaited-other", 1)
    with pytest.raises(TimeoutError, match="'awaited'"):
        client.kv.wait("awaited", timedelta(milliseconds=50))
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(client.kv.wait, "awaited", 60)
        client.kv.put("awaited", "address")

        assert waiting.result(60) == client.kv.wait("awaited", 0) == "address"


def test_the_command_continues_and_changes_a_sweep(command: Command, work_type: str) -> None:
    prefix = ("--prefix", f"{work_type}-")
    command("work", "add", work_type, "--array", "0-2", "--id", work_type)
    ids = command("work", "add", work_type, "--array", "0-2,10-20:10", "--id", work_type).split()
    assert ids == [f"{work_type}-{index}" for index in (0, 1, 2, 10, 20)]
    assert "ALREADY_EXISTS" in command("work", "add", "other", "--array", "0", "--id", work_type, status=1)

    assert command("work", "wait", *prefix, "--seconds", "0", status=1) == "5 not finished in time\n"
    assert command("work", "cancel", *ids[:2], "unknown", status=1) == "2 cancelled\n"
    assert command("work", "cancel", "--type", work_type) == "3 cancelled\n"
    assert command("work", "wait", "-", stdin="\n".join(ids).encode(), status=1).endswith("5 cancelled\n")
    assert [json.loads(line)["work_id"] for line in command("work", "results", *prefix).splitlines()] == ids
    assert command("work", "retry", *prefix) == "5 retried\n"
    command("work", "delete", "--prefix", "", status=2)
    assert command("work", "delete", *prefix) == "5 deleted\n"
    assert "No work item has the prefix" in command("work", "wait", *prefix, status=1)


def test_the_command_reports_results_and_failures(
    command: Command,
    work_type: str,
    runs: Counter[str],
) -> None:
    options = ("--id", work_type, "--max-attempts", "1", "--format", "csv")
    lines = command("work", "add", work_type, "-", *options, "--wait", "--json", stdin=b"n\n1\n0\n", status=1)

    assert {item["config"]["n"]: item["result"] for item in map(json.loads, lines.splitlines())} == {1: 12, 0: None}
    summary = command("work", "wait", "--type", work_type, status=1)
    assert "-2 failed: ZeroDivisionError" in summary and summary.endswith("1 completed, 1 failed\n")
    assert re.search(r"OUTCOME.*\n1 +n-0 .* failed +ZeroDivisionError", command("work", "get", f"{work_type}-2"))


def test_the_recipes_work_as_written(
    client: ringrift.Client, kubectl: Path, programs: Programs, monkeypatch: pytest.MonkeyPatch
) -> None:
    """RecipesIT follows them on Kubernetes, with their manifests."""

    def blocks(page: str, pattern: str) -> str:
        return "".join(re.findall(pattern, (ROOT / "docs/use" / page).read_text(), re.DOTALL))

    def run(*command: str) -> str:
        return subprocess.check_output(command, cwd=programs.directory, text=True, timeout=120)

    client.worker("count")(lambda work: {"counted": work.config["to"]})
    shell = f'ringrift() {{ "{sys.executable}" -m ringrift "$@"; }}\n'
    with working(client):
        monkeypatch.setenv("RINGRIFT_URL", "kube://default/worker")
        monkeypatch.delenv("RINGRIFT_CLUSTER_AUTH_TOKEN")
        printed = run(sys.executable, "-c", blocks("sweeps.md", r"```python\n(.*?)```"))
        run("sh", "-ec", shell + blocks("sweeps.md", r"```sh\n(.*?)```"))

    assert printed.startswith("0\n1\n2\n") and "{'typo': 1} failed KeyError" in printed
    for name, count in (("results.jsonl", 2), ("seeds.jsonl", 4)):
        lines = (programs.directory / name).read_text().splitlines()
        assert [json.loads(line)["status"] for line in lines] == ["completed"] * count
