"""What a leading program tells its agent, and what it makes of the answers. The agent is a mock that records it."""

import json
import os
import signal
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

import ringrift

from .agents import TOKEN, until
from .programs import MARK, RINGRIFT, SLEEPS, Programs, alive

LEADS = {"leader": "n-0", "epoch": 1, "since_epoch": 1, "is_self": True, "may_start": True}
FOLLOWS = {"leader": "n-1", "epoch": 2, "is_self": False}


class MockAgent(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Answering)
        self.answer: dict[str, Any] = LEADS
        self.delay = 0.05
        self.requests: list[tuple[str, str | None]] = []
        self.connections: set[object] = set()

    def failures(self, part: str) -> list[str | None]:
        """The header `Lead-Failure` of the requests with this in their target."""
        return [failure for target, failure in self.requests if part in target]

    def await_requests(self, count: int) -> None:
        enough = len(self.requests) + count
        until(f"{count} more requests", lambda: len(self.requests) >= enough)


class Answering(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: MockAgent

    def handle(self) -> None:
        self.server.connections.add(self)
        with suppress(ConnectionError):
            super().handle()
        self.server.connections.remove(self)

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append((self.path, self.headers["Lead-Failure"]))
        time.sleep(self.server.delay)
        refuses = self.command == "POST" and "Authorization" not in self.headers
        body = json.dumps({"code": "UNAUTHORIZED", "error": "No token."} if refuses else self.server.answer).encode()
        self.send_response_only(401 if refuses else 200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        self.do_GET()


@pytest.fixture
def agent(monkeypatch: pytest.MonkeyPatch) -> Iterator[MockAgent]:
    with MockAgent() as server:
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        monkeypatch.setenv("RINGRIFT_URL", f"http://127.0.0.1:{server.server_port}")
        monkeypatch.setenv("RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN)
        yield server
        server.shutdown()


@pytest.mark.parametrize(("token", "target"), [(TOKEN, "/renew"), ("", "/leader?lead=true&name=")])
def test_lasting_failures_are_reported_only_during_the_pause(
    agent: MockAgent, programs: Programs, token: str, target: str
) -> None:
    source = """
from ringrift import failure_streak
failure_streak._FIRST_PAUSE, failure_streak._LASTING_SECONDS = 0.4, 0
errors = [OSError(), OSError(), OSError()]
def start(c):
    if errors:
        raise errors.pop()
    mark("recovered")
client.lead(start, fenced=True)"""
    programs.python(source, RINGRIFT_CLUSTER_AUTH_TOKEN=token)
    programs.marked("recovered")
    agent.await_requests(2)

    failures = agent.failures(target)
    assert (failures[0], set(failures), failures[-1]) == (None, {None, "error"}, None)


@pytest.mark.parametrize(
    ("script", "status", "failure"),
    [("exit 0", 0, None), ("exit 3", 3, "error"), ("kill -KILL $$", 137, "killed"), ("kill $$", 143, "killed")],
)
def test_the_release_says_how_a_command_ended_by_itself(
    agent: MockAgent, programs: Programs, script: str, status: int, failure: str | None
) -> None:
    assert programs.start(*RINGRIFT, "lead", "--", "sh", "-c", script).wait(30) == status
    assert agent.failures("/release") == [failure]


@pytest.mark.parametrize("trap", ["", "trap 'exit 3' TERM; "])
@pytest.mark.parametrize("cause", ["signal", "handover"])
def test_a_command_that_was_told_to_stop_has_not_failed(
    agent: MockAgent, programs: Programs, cause: str, trap: str
) -> None:
    guard = programs.start(*RINGRIFT, "lead", "--", "sh", "-c", MARK + trap + SLEEPS)
    programs.marked("began")

    if cause == "signal":
        guard.terminate()
    else:
        agent.answer = FOLLOWS

    assert until("the release", lambda: agent.failures("/release")) == [None]


@pytest.mark.parametrize("kind", ["function", "command"])
def test_a_standby_says_once_who_leads(agent: MockAgent, programs: Programs, kind: str) -> None:
    agent.answer = FOLLOWS
    standby = programs.python("client.lead(print)") if kind == "function" else programs.start(*RINGRIFT, "lead", "true")

    agent.await_requests(4)

    [line] = standby.output().splitlines()
    assert line.endswith("ringrift: Waiting for leadership: n-1 leads.")


def test_a_closed_handle_leaves_no_connection(agent: MockAgent) -> None:
    began = threading.Event()
    with ringrift.Client() as client:
        with client.start_leader(lambda _: began.set()):
            assert began.wait(30)
        until("the end of the connection", lambda: not agent.connections, 10)


@pytest.mark.parametrize("run", ["asyncio.run", "uvloop.run"])
def test_a_forked_child_does_not_keep_the_connection_of_its_killed_parent(
    agent: MockAgent, programs: Programs, run: str
) -> None:
    source = f"""
import uvloop
async def start(c):
    if os.fork() == 0:
        mark("child")
        time.sleep(600)
{run}(ringrift.AsyncClient().lead(start))"""
    parent = programs.python(source)
    child = programs.marked("child")
    try:
        agent.await_requests(2)
        assert len(agent.connections) == 1
        parent.kill()
        until("the end of the connection", lambda: not agent.connections, 10)
        assert alive(child)
    finally:
        os.kill(child, signal.SIGKILL)


WITH_A_POOL = """
from concurrent.futures import ProcessPoolExecutor
def start(c):
    with ProcessPoolExecutor(1, multiprocessing.get_context(os.environ["METHOD"])) as pool:
        result = pool.submit(abs, -7).result()
    mark(result)
"""


@pytest.mark.parametrize("method", ["forkserver", "spawn"])
@pytest.mark.parametrize("call", ["client.lead(start)", "asyncio.run(ringrift.AsyncClient().lead(start))"])
def test_lead_refuses_to_wait_in_the_import_of_a_pool(
    agent: MockAgent, programs: Programs, method: str, call: str
) -> None:
    program = programs.python(WITH_A_POOL + call, METHOD=method)
    program.logged('Put client.lead() under `if __name__ == "__main__":`')
    program.logged("BrokenProcessPool")


@pytest.mark.parametrize("method", ["forkserver", "spawn"])
@pytest.mark.parametrize("call", ['if __name__ == "__main__": client.lead(start)', "client.start_leader(start).wait()"])
def test_a_leader_uses_a_pool_whose_processes_do_not_lead(
    agent: MockAgent, programs: Programs, method: str, call: str
) -> None:
    programs.python(WITH_A_POOL + call, METHOD=method)
    programs.marked("7")
    assert len({target for target, _ in agent.requests}) == 1


@pytest.mark.parametrize("call", ["client.lead(start)", "client.start_leader(start).wait()"])
def test_a_spawned_worker_of_a_server_may_lead(agent: MockAgent, programs: Programs, call: str) -> None:
    source = f"""
def start(c): mark("child"); client.stop()
def serve(): {call}
if __name__ == "__main__": multiprocessing.get_context("spawn").Process(target=serve).start()"""
    server = programs.python(source)
    assert programs.marked("child") != server.pid
    assert server.wait(30) == 0


STALLS = """
import ctypes
ringrift.confirmation._OVERDUE_AFTER = 2
def stall():
    print("round", flush=True)
    if not os.path.exists("stalling"):
        mark("stalling")
        ctypes.PyDLL(None).sleep(3)
"""
LOOPS = {
    "sleep": "def start(c):\n while True: stall(); c.sleep(0.01)",
    "stopping": "def start(c):\n while not c.stopping: stall(); time.sleep(0.01)",
    "async sleep": "async def start(c):\n while True: stall(); await c.sleep(0.01)",
    "async stopping": "async def start(c):\n while not c.stopping: stall(); await asyncio.sleep(0.01)",
}


@pytest.mark.parametrize("loop", LOOPS)
def test_after_a_long_stall_a_replaced_function_begins_no_round(
    agent: MockAgent, programs: Programs, loop: str
) -> None:
    program = programs.python(f"{STALLS}{LOOPS[loop]}\nclient.lead(start)")
    programs.marked("stalling")

    agent.answer, agent.delay = FOLLOWS, 0.3

    program.logged("Waiting for leadership")
    assert program.output().count("round") == 1


@pytest.mark.long
@pytest.mark.parametrize("loop", LOOPS)
def test_after_a_long_stall_a_confirmed_function_goes_on(agent: MockAgent, programs: Programs, loop: str) -> None:
    program = programs.python(f"{STALLS}{LOOPS[loop]}\nclient.lead(start)")

    until("another round", lambda: program.output().count("round") > 1)

    # A coroutine that reads `stopping` cannot wait for the answer, so it is started again.
    assert program.output().count("Acquired leadership") == (2 if loop == "async stopping" else 1)
