"""The leader's code runs in another pod once its program has died or keeps failing. No operator takes part."""

import os
import signal
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from .agents import TOKEN, Agent, Cluster, until
from .programs import RINGRIFT, Program, Programs, java_command

pytestmark = pytest.mark.agents

HEALTHY = """
def start(c):
    print("started", flush=True)
    c.sleep(600)
"""
FAILING = """
def start(c):
    print("started", flush=True)
    raise OSError("The disk is full.")
"""
COMMAND = (*RINGRIFT, "lead", "--", "sh", "-c", "echo started; exec sleep 600")
TOKENS = [pytest.param(TOKEN, id="token"), pytest.param("", id="no token")]


class Pods:
    """Programs beside the agents of a cluster."""

    def __init__(self, cluster: Cluster, programs: Programs) -> None:
        self._programs = programs
        self.leader = cluster.leader()
        self.others = [agent for agent in cluster.agents if agent is not self.leader]

    def function(self, agent: Agent, source: str = HEALTHY, options: str = "", token: str = TOKEN) -> Program:
        pod = {"RINGRIFT_URL": agent.url, "RINGRIFT_CLUSTER_AUTH_TOKEN": token}
        return self._programs.python(f"{source}\nclient.lead(start, {options})", **pod)

    def command(self, agent: Agent, *command: str) -> Program:
        return self._programs.start(*command, RINGRIFT_URL=agent.url, RINGRIFT_CLUSTER_AUTH_TOKEN=TOKEN)


@pytest.fixture(scope="module")
def shared_pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """Agents pace their handovers, except those away from a pod in which nothing runs or is retried."""
    with Cluster(tmp_path_factory.mktemp("handovers"), 2, stage=0).running() as running:
        yield running


@pytest.fixture
def shared(shared_pair: Cluster, programs: Programs) -> Pods:
    return Pods(shared_pair, programs)


@pytest.fixture
def pair(tmp_path: Path, programs: Programs) -> Iterator[Pods]:
    with Cluster(tmp_path, 2, stage=0).running() as running:
        yield Pods(running, programs)


@pytest.fixture(params=[0, 4], ids=["Bully", "Raft"])
def trio(request: pytest.FixtureRequest, tmp_path: Path, programs: Programs) -> Iterator[Pods]:
    with Cluster(tmp_path, 3, stage=request.param).running() as running:
        yield Pods(running, programs)


@pytest.fixture
def voters(tmp_path: Path, programs: Programs) -> Iterator[Pods]:
    with Cluster(tmp_path, 3).running() as running:
        yield Pods(running, programs)


def starts(*programs: Program) -> int:
    return sum(program.output().splitlines().count("started") for program in programs)


def await_roles(leaders: list[Program], standbys: list[Program]) -> None:
    until("the first starts", lambda: all(map(starts, leaders)))
    for standby in standbys:
        standby.logged("Waiting for leadership")
    assert starts(*standbys) == 0


def seconds_until_start(*standbys: Program) -> float:
    began = time.monotonic()
    until("a start in another pod", lambda: starts(*standbys))
    return time.monotonic() - began


@pytest.mark.parametrize("token", TOKENS)
@pytest.mark.parametrize("options", ["grace=0", "fenced=True"])
def test_a_killed_programs_function_runs_in_another_pod(shared: Pods, options: str, token: str) -> None:
    first, standby = (shared.function(agent, options=options, token=token) for agent in (shared.leader, *shared.others))
    await_roles([first], [standby])

    first.kill()

    until("a start in the other pod", lambda: starts(standby))
    assert shared.others[0].get("/leader")["is_self"]


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.parametrize(
    ("options", "token", "limit"),
    [("", TOKEN, 10), ("", "", 10), ("fenced=True", TOKEN, 4), ("fenced=True", "", 4)],
    ids=["plain", "plain without a token", "fenced", "fenced without a token"],
)
def test_that_takes_a_few_seconds(voters: Pods, options: str, token: str, limit: float) -> None:
    first, *standbys = (voters.function(one, options=options, token=token) for one in (voters.leader, *voters.others))
    await_roles([first], standbys)
    time.sleep(4)  # The times are for standbys that have been running, and whose agents have told the leader so.

    first.kill()

    seconds = seconds_until_start(*standbys)
    print(f"It took {seconds:.1f} s.")
    assert seconds <= limit


def test_ctrl_c_moves_a_command(shared: Pods) -> None:
    first, standby = (shared.command(agent, *COMMAND) for agent in (shared.leader, *shared.others))
    await_roles([first], [standby])

    first.send_signal(signal.SIGINT)

    first.wait(30)
    until("a start in the other pod", lambda: starts(standby))


def test_both_programs_of_a_pod_move_if_one_dies(pair: Pods) -> None:
    dying, staying, *standbys = (
        pair.function(agent, options="grace=0") for agent in (pair.leader, *pair.others) for _ in range(2)
    )
    await_roles([dying, staying], standbys)

    dying.kill()

    until("both starts in the other pod", lambda: all(map(starts, standbys)))
    assert "Lost leadership" in staying.output()


@pytest.mark.long
@pytest.mark.parametrize("token", TOKENS)
def test_a_function_that_keeps_failing_in_one_pod_runs_in_another(pair: Pods, token: str) -> None:
    failing, standby = pair.function(pair.leader, FAILING, token=token), pair.function(pair.others[0], token=token)
    await_roles([failing], [standby])

    assert 14 < seconds_until_start(standby) <= 45
    assert failing.poll() is None


@pytest.mark.long
def test_a_command_that_keeps_failing_in_one_pod_runs_in_another(pair: Pods) -> None:
    restarting = ("sh", "-c", 'while true; do "$@"; done', "sh")
    failing = pair.command(pair.leader, *restarting, *RINGRIFT, "lead", "--", "sh", "-c", "echo started; exit 1")
    standby = pair.command(pair.others[0], *COMMAND)
    try:
        until("the first start", lambda: starts(failing))
        assert seconds_until_start(standby) <= 45
    finally:
        os.killpg(failing.pid, signal.SIGKILL)


@pytest.mark.long
def test_a_function_that_fails_everywhere_is_tried_once_in_each_pod(trio: Pods) -> None:
    agents = [trio.leader, *trio.others]
    healthy = {agent: trio.function(agent, options="fenced=True") for agent in agents}
    for agent in agents:
        trio.function(agent, FAILING, "fenced=True")
    until("a try in each pod", lambda: all(map(starts, healthy.values())), 120)
    last = next(agent for agent in agents if agent.get("/leader")["is_self"])

    # This comes 15 s after the moment at which the other two handed over.
    until("the fault", lambda: "leader-code-stopped" in str(last.get("/status")["faults"]))

    assert [starts(program) for program in healthy.values()] == [1, 1, 1]
    assert "Lost leadership" not in healthy[last].output()


STALLING_PYTHON = """
import ctypes
def start(c):
    while True:
        print("started", flush=True)
        ctypes.PyDLL(None).sleep(20)
        c.sleep(0)
"""
STALLING_JAVA = """
void main() {
    io.ringrift.client.RingRift.fromEnvironment().leadership().fenced().run(cluster -> {
        while (!cluster.isStopping()) {
            IO.println("started");
            long began = System.nanoTime();
            while (System.nanoTime() - began < 9e9) {}
        }
    });
}
"""


@pytest.mark.long
def test_a_function_that_held_the_gil_while_it_was_replaced_begins_no_round(pair: Pods) -> None:
    stalling = pair.function(pair.leader, STALLING_PYTHON, "fenced=True")
    standby = pair.function(pair.others[0], options="fenced=True")
    await_roles([stalling], [standby])

    until("a start in the other pod", lambda: starts(standby))

    stalling.logged("Lost leadership")
    assert starts(stalling) == 1


@pytest.mark.long
def test_nor_does_the_task_of_a_jvm_that_was_paused(pair: Pods, tmp_path: Path) -> None:
    paused = pair.command(pair.leader, *java_command(STALLING_JAVA, tmp_path))
    until("the first start", lambda: starts(paused))
    paused.send_signal(signal.SIGSTOP)
    standby = pair.function(pair.others[0], options="fenced=True")
    until("a start in the other pod", lambda: starts(standby))

    paused.send_signal(signal.SIGCONT)

    paused.logged("Waiting for leadership")
    assert starts(paused) == 1
