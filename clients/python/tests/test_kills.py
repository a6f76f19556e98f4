"""Workers, agents and leaders are killed while work is done, a lock fought for, and a command run on the leader."""

import json
import os
import random
import subprocess
import sys
import threading
import time
from collections import Counter
from pathlib import Path

import pytest

import ringrift

from .agents import SEED, TOKEN, Cluster, until

WORKER = """
import json, os, sys, time
import ringrift
from ringrift.transport import Transport

accepted = os.open(sys.argv[1], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
request = Transport.request

async def noting(self, method, path, **how):
    answer = await request(self, method, path, **how)
    if path.endswith("/complete"):
        os.write(accepted, (json.dumps([answer["work_id"], how["body"]["result"]]) + "\\n").encode())
    return answer

Transport.request = noting
client = ringrift.Client()

@client.worker("counted")
def counted(work):
    time.sleep(work.config["seconds"])
    return work.attempt

client.run(at_once=int(sys.argv[2]))
"""

LOCKER = """
import os, sys
import ringrift

log = os.open(sys.argv[1], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
client = ringrift.Client()
while True:
    try:
        with client.lock("fought-for", ttl=3) as lock:
            os.write(log, f"begin {lock.token}\\n".encode())
            os.write(log, f"end {lock.token}\\n".encode())
    except ringrift.LockLost:
        pass
"""

# What the kernel locks ends with the process that holds it: whoever is refused runs beside another.
COMMAND = """
import fcntl, os, sys, time
log = open(sys.argv[1] + ".log", "a", buffering=1)
alone = open(sys.argv[1], "w")
try:
    fcntl.flock(alone, fcntl.LOCK_EX | fcntl.LOCK_NB)
except OSError:
    log.write("two\\n")
log.write(os.environ["RINGRIFT_EPOCH"] + "\\n")
time.sleep(3600)
"""


class Crew:
    """Processes that are begun again when they are killed. Each has an agent of its own, and knows the others."""

    def __init__(self, cluster: Cluster, size: int, command: list[str]) -> None:
        self._cluster = cluster
        self._command = command
        self.processes = [self._begin(number) for number in range(size)]

    def kill(self, number: int) -> None:
        self.processes[number].kill()
        self.processes[number].wait()
        self.processes[number] = self._begin(number)

    def end(self) -> None:
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            try:
                process.wait(10)
            except subprocess.TimeoutExpired:
                process.kill()

    def _begin(self, number: int) -> subprocess.Popen[bytes]:
        agents = self._cluster.agents
        own = number % len(agents)
        told = {
            "RINGRIFT_URL": ",".join(agent.url for agent in agents[own:] + agents[:own]),
            "RINGRIFT_NODE_ID": agents[own].node,
            "RINGRIFT_CLUSTER_AUTH_TOKEN": TOKEN,
        }
        return subprocess.Popen(self._command, env={**os.environ, **told})


@pytest.mark.agents
def test_each_piece_is_completed_once_whoever_dies(tmp_path: Path, request: pytest.FixtureRequest) -> None:
    long = request.config.getoption("--long")
    pieces, workers, kill_every = (1000, 20, 3.0) if long else (150, 4, 2.0)
    chance = random.Random(SEED)
    accepted, locks, leading = tmp_path / "accepted", tmp_path / "locks", tmp_path / "leading"
    accepted.touch()

    # Agents start again and again beside a dozen other processes: with short fixed times no leader would last.
    agents = Cluster(tmp_path, 3, profile="throttled")
    with agents.running() as cluster, ringrift.Client(cluster.urls, token=TOKEN) as client:
        work = [
            ringrift.new_work(
                "counted",
                {"seconds": chance.choice([0.0, 0.5, 2.0, 5.0] if long else [0.0, 0.05, 0.2])},
                max_attempts=100,
                timeout_seconds=20,
                heartbeat_seconds=3,
                retry_seconds=0,
            )
            for _ in range(pieces)
        ]
        ids = [item.work_id for item in client.work.submit_many(work)]
        crews = [
            Crew(cluster, workers, [sys.executable, "-c", WORKER, str(accepted), "1"]),
            Crew(cluster, 3, [sys.executable, "-c", LOCKER, str(locks)]),
        ]
        guards = Crew(
            cluster,
            3,
            [
                sys.executable,
                "-m",
                "ringrift",
                "lead",
                "--grace",
                "1",
                "--",
                sys.executable,
                "-c",
                COMMAND,
                str(leading),
            ],
        )
        over = threading.Event()
        killer = threading.Thread(target=_kill, args=(cluster, [*crews, guards], chance, kill_every, over))
        killer.start()
        try:
            until("the end of all work", lambda: client.work.stats()["completed"] == pieces, 900 if long else 300)
            until("a command on the leader", Path(f"{leading}.log").exists, 300)
        finally:
            over.set()
            killer.join()
            for crew in [*crews, guards]:
                crew.end()

        done = {item.work_id: item for item in client.work.list(work_type=None)}

    assert set(done) == set(ids)
    said = [json.loads(line) for line in accepted.read_text().splitlines()]
    assert not [work_id for work_id, times in Counter(work_id for work_id, _ in said).items() if times > 1]
    assert all(done[work_id].result == attempt for work_id, attempt in said)
    if all(
        item.attempt is not None for item in done.values()
    ):  # Agents of the first version tell nodes apart, not attempts.
        assert all(item.result == item.attempt for item in done.values()), "completed by the newest attempt"

    tokens = [int(line.split()[1]) for line in locks.read_text().splitlines() if line.startswith("begin")]
    assert len(tokens) > 10 and tokens == sorted(set(tokens))

    epochs = Path(f"{leading}.log").read_text().split()
    assert "two" not in epochs
    assert epochs and [int(epoch) for epoch in epochs] == sorted(map(int, epochs))


def _kill(cluster: Cluster, crews: list[Crew], chance: random.Random, every: float, over: threading.Event) -> None:
    """One process after the other, of workers mostly; of agents one at a time, the leader as often as not."""
    while not over.wait(every * chance.random()):
        if chance.random() < 0.7:
            crew = chance.choice(crews)
            crew.kill(chance.randrange(len(crew.processes)))
            continue
        agent = cluster.leader() if chance.random() < 0.5 else chance.choice(cluster.agents)
        agent.kill()
        over.wait(chance.choice([0.0, 1.0, 7.0]))
        agent.start()
        end = time.monotonic() + 60
        while (agent.get("/health/ready") or {}).get("status") != "ready" and time.monotonic() < end:
            if over.wait(0.1):
                return
