"""One rule for finished work serves everybody who submits it, with default options and the default memory."""

import json
import subprocess
import urllib.request
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

import ringrift

from .agents import TOKEN, Agent, Cluster, modes, until
from .limited_tokens import Tokens
from .programs import RINGRIFT, Command, Programs, working

pytestmark = pytest.mark.agents

# Together these exceed the state's memory of 24 MiB, which is also the room without a volume.
COUNT, SIZE = 32, 900_000
# A worker claims some short items ahead, and those run although the room is full.
BEYOND_CLAIMS = COUNT + 12
PATIENCE = 240


def full_size(*values: object) -> Any:
    return pytest.param(*values, marks=pytest.mark.long)


@contextmanager
def voters(directory: Path, size: int = 1, storage: str = "any") -> Iterator[Cluster]:
    settings = {"_JAVA_OPTIONS": "-Xmx128m", "RINGRIFT_STATE_STORAGE": storage}
    profile = "default" if size == 1 else "throttled"
    with Cluster(directory, size, profile=profile, settings=settings).running() as running:
        yield running


class Jobs:
    """Runs the test's type of work. Each result begins with its config's index.

    :ivar runs: how often each item has run
    """

    def __init__(self, client: ringrift.Client, work_type: str) -> None:
        self.runs: Counter[str] = Counter()
        client.worker(work_type)(self._run)

    def _run(self, work: ringrift.Work) -> str:
        self.runs[work.id] += 1
        return str(work.config["index"]).ljust(work.config.get("size", 0))


@pytest.fixture
def jobs(client: ringrift.Client, work_type: str) -> Jobs:
    return Jobs(client, work_type)


def submit(client: ringrift.Client, work_type: str, count: int, size: int) -> list[ringrift.WorkItem]:
    return client.work.submit_many(ringrift.new_work(work_type, {"index": n, "size": size}) for n in range(count))


def add(work_type: str, name: str, count: int, size: int = 0) -> tuple[str, ...]:
    return "work", "add", work_type, json.dumps({"size": size}), "--array", f"1-{count}", "--id", name


def indexes(lines: Iterable[str | bytes]) -> list[int]:
    return [int(json.loads(line)["result"]) for line in lines]


def from_one(count: int) -> list[int]:
    return list(range(1, count + 1))


def counts(client: ringrift.Client, work_type: str) -> ringrift.WorkType:
    return next(one for one in client.work.types() if one.work_type == work_type)


def await_end(client: ringrift.Client, work_type: str) -> None:
    def has_ended() -> bool:
        now = client.work.stats(work_type=work_type)
        return not now["pending"] + now["claimed"] + now["running"]

    until("the end of all items", has_ended, PATIENCE)


def await_full_room(client: ringrift.Client, work_type: str) -> int:
    """Returns how many items wait."""

    def waiting() -> int:
        now = counts(client, work_type)
        assert now.pending, f"all items have started: {now}"
        return 0 if now.claimed + now.running else now.waiting_for_room

    return until("work that waits for room", waiting, PATIENCE)


def metric(agent: Agent, name: str, work_type: str) -> float:
    with urllib.request.urlopen(f"{agent.url}/metrics", timeout=10) as response:
        lines = response.read().decode().splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith(f'{name}{{type="{work_type}"'))


@pytest.fixture(scope="module")
def with_volume(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with voters(tmp_path_factory.mktemp("agents")) as running:
        yield running


@pytest.fixture(scope="module")
def without_volume(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with voters(tmp_path_factory.mktemp("agents"), storage="ephemeral") as running:
        yield running


class TestWithAVolume:
    @pytest.fixture
    def cluster(self, with_volume: Cluster) -> Cluster:
        return with_volume

    def test_reading_and_looking_change_nothing(
        self, client: ringrift.Client, command: Command, jobs: Jobs, work_type: str
    ) -> None:
        command(*add(work_type, work_type, 3, 2000))
        [single] = submit(client, work_type, 1, 2000)
        ids = [f"{work_type}-{number}" for number in from_one(3)]
        with working(client):
            await_end(client, work_type)
        before = list(client.work.list(work_type=work_type))

        for _ in range(2):
            assert [int(item.result) for item in client.work.results(work_type)] == from_one(3)
            assert indexes(command("work", "results", "--sweep", work_type).splitlines()) == from_one(3)
            assert indexes(command("work", "results", *ids).splitlines()) == from_one(3)
            assert len(command("work", "wait", "--sweep", work_type, "--json").splitlines()) == 3
            assert len(list(client.work.as_completed(ids))) == 3
            for work_id in (ids[0], single.work_id):
                assert client.work.wait(work_id) == client.work.get(work_id)
                command("work", "get", work_id, "--json")
        assert client.work.sweep(work_type).held == 3
        assert list(client.work.list(work_type=work_type)) == before

        assert len(list(client.work.results(work_type, collect=True))) == 3
        assert client.work.sweep(work_type).held == 0
        assert [int(item.result) for item in client.work.results(work_type)] == from_one(3)

    @pytest.mark.parametrize(("count", "size"), [(COUNT, SIZE), full_size(1000, 50_000), full_size(5000, 50_000)])
    def test_a_script_waits_in_order_also_after_an_interrupted_run(
        self, client: ringrift.Client, jobs: Jobs, work_type: str, count: int, size: int
    ) -> None:
        interrupted = submit(client, work_type, count, size)
        with working(client, at_once=4):
            await_end(client, work_type)
        assert [int(client.work.wait(item).result) for item in interrupted] == list(range(count))
        assert set(jobs.runs.values()) == {1}

        again = submit(client, work_type, 4, size)
        assert counts(client, work_type).claimable == 4, "the earlier results must not slow the next run"
        with working(client, at_once=4):
            assert [int(client.work.wait(item, PATIENCE).result) for item in again] == list(range(4))
        client.work.delete_many(work_type=work_type)

    @pytest.mark.parametrize(("sweeps", "count"), [(3, 20), full_size(3, 12_000)])
    def test_nightly_sweeps_that_nobody_reads_run(
        self, client: ringrift.Client, command: Command, jobs: Jobs, work_type: str, sweeps: int, count: int
    ) -> None:
        with working(client, at_once=4):
            for night in range(sweeps):
                command(*add(work_type, f"{work_type}-night{night}", count, 2000))
                await_end(client, work_type)
        assert client.work.stats(work_type=work_type)["completed"] == len(jobs.runs) == sweeps * count

    @pytest.mark.long
    def test_more_unread_sweeps_than_records_run(self, client: ringrift.Client, jobs: Jobs, work_type: str) -> None:
        sweeps, body = 5200, {"work_type": work_type, "size": 1, "items": [{"number": 1, "config": {"index": 1}}]}
        with working(client, at_once=4):
            for minute in range(sweeps):
                client.request("POST", f"/work-sweeps/{work_type}-at{minute}", body=body)
            await_end(client, work_type)
        assert client.work.stats(work_type=work_type)["completed"] == sweeps
        assert client.work.get(f"{work_type}-at0-1").result == "1"

    @pytest.mark.parametrize(("count", "config_size"), [(24, SIZE), full_size(30_000, 0)])
    def test_a_sweep_beyond_the_memory_is_added_as_workers_make_room(
        self, client: ringrift.Client, programs: Programs, jobs: Jobs, work_type: str, count: int, config_size: int
    ) -> None:
        (config := programs.directory / "config.json").write_text(json.dumps({"text": "x" * config_size}))
        adding = programs.start(
            *RINGRIFT, "work", "add", work_type, f"@{config}", "--array", f"1-{count}", "--id", work_type
        )
        adding.logged("The queue is full")

        with working(client, at_once=4):
            assert adding.wait(PATIENCE) == 0
            collected = [int(item.result) for item in client.work.results(work_type, collect=True)]
        assert sorted(collected) == from_one(count)

    @pytest.mark.long
    def test_a_service_that_never_reads_goes_on(self, client: ringrift.Client, jobs: Jobs, work_type: str) -> None:
        with working(client, at_once=4):
            submit(client, work_type, 30_000, 2000)
            await_end(client, work_type)
        assert client.work.stats(work_type=work_type)["completed"] == 30_000


class TestWithLittleRoom:
    @pytest.fixture
    def cluster(self, without_volume: Cluster) -> Cluster:
        return without_volume

    @pytest.mark.parametrize(("count", "size"), [(COUNT, SIZE), full_size(20_000, 2000)])
    def test_unread_results_are_forgotten_and_held_ones_are_not(
        self,
        cluster: Cluster,
        client: ringrift.Client,
        command: Command,
        jobs: Jobs,
        work_type: str,
        count: int,
        size: int,
    ) -> None:
        with working(client, at_once=4):
            command(*add(work_type, work_type, 3, size))
            command("work", "wait", "--sweep", work_type, "--json")
            items = submit(client, work_type, count, size)
            await_end(client, work_type)

        assert len(jobs.runs) == 3 + count
        with pytest.raises(ringrift.NotFound) as missing:
            client.work.get(items[0])
        assert missing.value.details["reason"] == "forgotten"
        assert metric(cluster.agents[0], "ringrift_work_forgotten_total", work_type) > 0
        assert int(client.work.get(items[-1]).result) == count - 1
        assert sorted(int(item.result) for item in client.work.results(work_type, collect=True)) == from_one(3)
        client.work.cancel(client.work.submit(f"{work_type}-other"))

    @pytest.mark.parametrize(("count", "size"), [(BEYOND_CLAIMS, SIZE), full_size(1000, 50_000)])
    def test_only_a_sweep_with_a_late_reader_waits_and_everybody_is_told(
        self,
        cluster: Cluster,
        client: ringrift.Client,
        command: Command,
        jobs: Jobs,
        work_type: str,
        caplog: pytest.LogCaptureFixture,
        count: int,
        size: int,
    ) -> None:
        [agent], collect = cluster.agents, f"--sweep {work_type} --collect >> {work_type}.jsonl"
        command(*add(work_type, work_type, count, size))

        with working(client, at_once=2):
            waiting = await_full_room(client, work_type)
            assert counts(client, work_type).claimable == 0, "a pool must not grow for it"
            assert f"{waiting:,} of the type {work_type} wait for room" in command("status")
            assert json.loads(command("status", "--json"))["waiting_for_room"] == {work_type: waiting}
            assert "needs a collector" in command("work", "sweeps", "--sweep", work_type)
            until("the gauge", lambda: metric(agent, "ringrift_work_waiting_for_room", work_type) == waiting)
            assert "waiting for a collector" in command("work", "wait", "--sweep", work_type, status=1)
            assert collect in caplog.text
            with pytest.raises(ringrift.ResultsMissing, match=collect):
                list(client.work.results(work_type))
            assert not client.work.wait(f"{work_type}-{count}", 0).is_over
            assert f"Work {work_type}-{count}: " in caplog.text

            [single] = submit(client, work_type, 1, size)
            assert client.work.wait(single, PATIENCE).status == "completed"
            assert [int(text) for text in client.work.map(work_type, [{"index": 7, "size": size}])] == [7]
            assert counts(client, work_type).waiting_for_room == waiting

            def warnings() -> int:
                return sum("WARN" in line and work_type in line for line in agent.log.read_text().splitlines())

            assert until("a warning", warnings) == 1
            lines = command("work", "results", "--sweep", work_type, "--collect").splitlines()

        assert sorted(indexes(lines)) == from_one(count)
        assert set(jobs.runs.values()) == {1}
        assert "wait for room" not in command("status")

    @pytest.mark.parametrize(("count", "size"), [(BEYOND_CLAIMS, SIZE), full_size(1000, 50_000)])
    def test_the_first_steps_of_pipelines_wait_for_the_second(
        self, client: ringrift.Client, jobs: Jobs, work_type: str, count: int, size: int
    ) -> None:
        second = f"{work_type}-second"
        client.worker(second)(lambda work: int(client.work.get(work.inputs[0]).result))
        client.work.pause(second)
        firsts = submit(client, work_type, count, size)
        seconds = client.work.submit_many(ringrift.new_work(second, depends_on=first) for first in firsts)

        with working(client, at_once=2):
            await_full_room(client, work_type)
            client.kv.put(work_type, "x" * 10_000)
            with client.lock(work_type):
                client.work.resume(second)
            assert [client.work.wait(item, PATIENCE).result for item in seconds] == list(range(count))
        assert set(jobs.runs.values()) == {1}

    def test_a_sweep_can_opt_out(self, client: ringrift.Client, command: Command, jobs: Jobs, work_type: str) -> None:
        with working(client):
            command(*add(work_type, work_type, 2), "--no-hold")
            results = client.work.map(work_type, [{"index": 1}] * 2, name=f"{work_type}-map", hold=False)
            next(results)
            await_end(client, work_type)
            assert [client.work.sweep(name).held for name in (work_type, f"{work_type}-map")] == [0, 0]
            assert list(results) == ["1"]


@pytest.mark.long
def test_no_result_is_lost_if_a_voter_is_away_when_the_queue_is_first_used(tmp_path: Path, work_type: str) -> None:
    with voters(tmp_path, 3) as three, ringrift.Client(three.urls, token=TOKEN) as client:
        until("all voters", lambda: all(agent.get("/health/ready") for agent in three.agents))
        three.leader().kill()
        three.leader()
        Jobs(client, work_type)
        items = submit(client, work_type, COUNT, SIZE)
        with working(client, at_once=2):
            await_end(client, work_type)
        assert [int(client.work.get(item).result) for item in items] == list(range(COUNT))


@pytest.mark.long
def test_a_sweep_of_four_times_the_memory_outlasts_a_leader_and_a_suspension(
    tmp_path: Path, programs: Programs, work_type: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    count, size = 2000, 50_000
    with voters(tmp_path, 3) as three:
        monkeypatch.setenv("RINGRIFT_URL", three.urls)
        monkeypatch.setenv("RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN)
        job = f"def job(work): return str(work.config['index']).ljust({size})"
        for node in ("first", "second"):
            programs.worker(job, options="at_once=4", RINGRIFT_NODE_ID=node)
        subprocess.check_output([*RINGRIFT, *add(work_type, "late", count)])

        leader = three.leader()
        leader.kill()
        leader.start()
        with ringrift.Client() as client:
            await_end(client, work_type)
        until("the restarted voter", lambda: leader.get("/health/ready"))
        stages = Tokens(three)
        stages.configure(**modes(0), RINGRIFT_RAFT_ENABLED="false")
        with ringrift.Client() as client, pytest.raises(ringrift.RaftDisabled):
            until("a refusal", lambda: not client.work.stats())
        stages.configure(**modes(4), RINGRIFT_RAFT_ENABLED="true")
        three.leader()

        for _ in range(2):
            lines = subprocess.check_output([*RINGRIFT, "work", "results", "--sweep", "late"], timeout=PATIENCE)
            assert indexes(lines.splitlines()) == from_one(count)
