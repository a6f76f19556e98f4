"""Programs that follow `peers()` at real agents."""

import json
import os
import re
import signal
import sys
import textwrap
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

import ringrift

from .agents import ROOT, TOKEN, Agent, Cluster, until
from .manual import blocks
from .programs import Program, Programs
from .test_lead_stages import change_stage

pytestmark = pytest.mark.agents

SAMPLE = textwrap.dedent((ROOT / "samples/shards.yaml").read_text().split("- |\n")[1].split("          resources:")[0])
Start = Callable[..., Program]


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[Agent]]:
    with Cluster(tmp_path_factory.mktemp("peers"), 2, stage=2).running() as running:
        yield running.agents


@pytest.fixture
def start(programs: Programs) -> Start:
    def at(agent: Agent, source: str | None = None, **environment: str) -> Program:
        environment |= {"RINGRIFT_URL": agent.url, "RINGRIFT_CLUSTER_AUTH_TOKEN": TOKEN}
        if source is None:
            return programs.start(sys.executable, "-c", SAMPLE, **environment)
        return programs.python(source, **environment)

    return at


def printed(program: Program) -> list[list[int]]:
    return [json.loads(shards) for shards in re.findall(r"shards: (.*])", program.output())]


def shards(program: Program) -> list[int]:
    return [[], *printed(program)][-1]


def divide(*running: Program, within: float = 60) -> None:
    def is_divided() -> bool:
        shares = list(map(shards, running))
        return all(shares) and sorted(shard for share in shares for shard in share) == list(range(64))

    began = time.monotonic()
    until("one owner for each shard", is_divided, within)
    print(f"{len(running)} owners after {time.monotonic() - began:.2f} s of {within} s")


def has_company(program: Program) -> None:
    until("another peer", lambda: 0 < len(shards(program)) < 64)


@pytest.mark.long
def test_the_sample_divides_its_shards_among_running_programs(pair: list[Agent], start: Start) -> None:
    assert blocks("peers.md", "python")[0] == SAMPLE
    first = start(pair[0])
    divide(first)
    # Going through either setting would make the wrong pod a peer, or none.
    second = start(pair[1], RINGRIFT_PROXY=pair[0].url, http_proxy=pair[0].url)
    divide(first, second)

    pair[1].kill()
    try:
        until("an empty list", lambda: not shards(second))
    finally:
        pair[1].start()
    divide(first, second)

    second.terminate()
    assert second.wait(30) == 0
    divide(first)


def test_reading_the_peers_makes_no_peer(pair: list[Agent], start: Start) -> None:
    divide(watcher := start(pair[0]))
    with ringrift.Client(pair[0].url) as own, ringrift.Client(pair[1].url) as other:
        until("only the watcher", lambda: other.current_peers() == [ringrift.Peer("n-0", "127.0.0.1")])
        assert own.current_peers() == [ringrift.Peer("n-0", "127.0.0.1", is_self=True)]
        assert len(shards(watcher)) == 64
        watcher.kill()
        until("no peers", lambda: own.current_peers() == other.current_peers() == [])
    assert "This pod is no longer a peer: no program follows" in pair[0].log.read_text()


WAIT = "while not os.path.exists('leave'): time.sleep(0.02)"
LEAVING = {
    "break": f"for _ in client.peers():\n {WAIT}\n break",
    "close": f"thread = threading.Thread(target=list, args=[client.peers()]); thread.start()\n{WAIT}\n"
    "client.close(); thread.join()",
    "blocked loop": f"""
async def main():
    async for _ in ringrift.AsyncClient().peers():
        {WAIT}
        break
    mark('left'); time.sleep(600)
asyncio.run(main())""",
    "forked child": f"next(lists := client.peers())\nos.fork() or sys.exit()\nos.wait()\n{WAIT}\nlists.close()",
}


@pytest.mark.parametrize("how", LEAVING)
def test_a_program_that_runs_on_can_leave(pair: list[Agent], start: Start, programs: Programs, how: str) -> None:
    divide(watcher := start(pair[0]))
    leaving = start(pair[1], LEAVING[how] + "\nmark('left'); time.sleep(600)")
    has_company(watcher)

    (programs.directory / "leave").touch()

    programs.marked("left")
    divide(watcher)
    assert leaving.poll() is None
    assert "is empty" not in leaving.output()


def test_the_manuals_loop_makes_a_peer(pair: list[Agent], start: Start, programs: Programs, tmp_path: Path) -> None:
    divide(watcher := start(pair[0]))
    (token := tmp_path / "token").write_text(TOKEN)
    script = next(block for block in blocks("peers.md", "sh") if "curl" in block)
    loop = programs.start("sh", "-c", script, RINGRIFT_URL=pair[1].url, RINGRIFT_CLUSTER_AUTH_TOKEN_FILE=str(token))

    has_company(watcher)
    until("a repeated answer", lambda: loop.output().count('"n-0"') >= 2)
    assert "curl:" not in loop.output()
    os.killpg(loop.pid, signal.SIGKILL)


def test_a_wrong_token_is_raised(pair: list[Agent]) -> None:
    with ringrift.Client(pair[0].url, token="wrong") as client, pytest.raises(ringrift.Unauthorized):
        next(client.peers())


@pytest.mark.long
def test_a_pools_pod_is_marked_and_is_no_peer(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, 2, stage=2)
    own, pooled = cluster.agents
    for agent in cluster.agents:
        agent._environment |= {"RINGRIFT_PEERS": f"n-0={own.url.removeprefix('http://')}", "RAFT_VOTERS": "n-0"}
    pooled._environment["RINGRIFT_POOL"] = "gpu"
    with cluster.running(), ringrift.Client(own.url) as client, ringrift.Client(pooled.url, token=TOKEN) as inside:
        until("the pool", lambda: [member.pool for member in client.members()] == [None, "gpu"])
        changes = client.changes()
        assert {next(changes).pool, next(changes).pool} == {None, "gpu"}
        with pytest.raises(ringrift.ApiError, match="pool"):
            next(inside.peers())


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.parametrize("stage", [1, 4])
def test_the_others_know_in_time(tmp_path: Path, start: Start, programs: Programs, stage: int) -> None:
    with Cluster(tmp_path, 3, stage=stage).running() as cluster:
        *others, own = map(start, cluster.agents)
        agent = cluster.agents[-1]
        divide(*others, own)
        for ending in (signal.SIGTERM, signal.SIGKILL):
            own.send_signal(ending)
            divide(*others, within=2)
            own = start(agent, f"mark({ending.name!r})\n{SAMPLE}")
            programs.marked(ending.name)
            divide(*others, own, within=2)

        own.send_signal(signal.SIGSTOP)
        divide(*others, within=8)
        own.send_signal(signal.SIGCONT)
        divide(*others, own, within=2)

        before = list(map(shards, (*others, own)))
        agent.send_signal(signal.SIGSTOP)
        until("the first to drop it", lambda: list(map(shards, (*others, own))) != before)
        until("an empty list", lambda: not shards(own), 1)
        divide(*others)
        agent.send_signal(signal.SIGCONT)
        divide(*others, own)

        own.kill()
        divide(*others, within=2)
        parent = start(agent, "next(lists := client.peers()); os.fork() or mark('child'); time.sleep(30)")
        child = programs.marked("child")
        until("its share", lambda: sum(len(shards(it)) for it in others) < 64)
        parent.kill()
        divide(*others, within=2)
        os.kill(child, signal.SIGKILL)


@pytest.mark.long
@pytest.mark.alone
def test_stages_pauses_and_further_processes_change_no_list(tmp_path: Path, start: Start) -> None:
    with Cluster(tmp_path, 3, stage=0).running() as cluster:
        running = list(map(start, cluster.agents))
        divide(*running)
        before = list(map(printed, running))

        for stage in (1, 2, 3, 4, 3, 2, 1, 0):
            change_stage(cluster, stage)
            further = start(cluster.agents[0])
            has_company(further)
            further.kill()
            for paused in (running[1], cluster.agents[2]):
                paused.send_signal(signal.SIGSTOP)
                time.sleep(2)
                paused.send_signal(signal.SIGCONT)
            time.sleep(3)
            assert list(map(printed, running)) == before, f"at stage {stage}"
