"""The examples of servers.md, as printed, in real servers beside two agents."""

import os
import re
import signal
import socket
import subprocess
import sys
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

import pytest

import ringrift

from .agents import TOKEN, Agent, Cluster, free_ports, until
from .manual import blocks, server_files, write_files
from .programs import alive
from .test_leadership import pretend_to_have_led_for_a_day

pytestmark = pytest.mark.agents

# This is below the worker's grace, so a server that waits for that fails.
EXIT_SECONDS = 12

DJANGO_PROJECT = {
    "manage.py": "from django.core.management import execute_from_command_line\nexecute_from_command_line()",
    "shop/__init__.py": "",
    "shop/settings.py": "INSTALLED_APPS, ROOT_URLCONF, ALLOWED_HOSTS = ['shop'], 'shop.urls', ['127.0.0.1']",
    "shop/wsgi.py": "import billing, django.core.wsgi\napplication = django.core.wsgi.get_wsgi_application()",
    "shop/urls.py": "import billing\nfrom django import http, urls\n"
    "urlpatterns = [urls.path('', lambda request: http.HttpResponse(billing.next_number()))]",
}


class Server:
    """One pod's server. All append to one log, whose order is therefore that of the events."""

    def __init__(self, command: list[str], agent: Agent, log: Path) -> None:
        self._command, self._log = command, log
        self._agent = agent
        self._port = free_ports(1)[0]
        self._start()

    def _start(self) -> None:
        environment = {
            **os.environ,
            "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
            "RINGRIFT_URL": self._agent.url,
            "RINGRIFT_CLUSTER_AUTH_TOKEN": TOKEN,
            "DJANGO_SETTINGS_MODULE": "shop.settings",
            "UVICORN_PORT": str(self._port),
            "UVICORN_TIMEOUT_WORKER_HEALTHCHECK": "60",  # A busy machine starts a worker slowly.
            "GUNICORN_CMD_ARGS": f"--bind=127.0.0.1:{self._port} --no-control-socket",
        }
        with self._log.open("ab") as log:
            self._process = subprocess.Popen(
                self._command,
                cwd=self._log.parent,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def pids(self) -> set[int]:
        """The live processes of its session, with any orphans."""
        found = set()
        for entry in Path("/proc").glob("[0-9]*"):
            with suppress(ProcessLookupError):
                if os.getsid(pid := int(entry.name)) == self._process.pid and alive(pid):
                    found.add(pid)
        return found

    def listens(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self._port)) == 0

    def next_number(self) -> int:
        until("the server's port", self.listens)
        with urllib.request.urlopen(f"http://127.0.0.1:{self._port}/", data=b"", timeout=60) as response:
            return int(response.read())

    def reload(self) -> None:
        if "--reload" in self._command:
            self._log.with_name("main.py").touch()
        elif "manage.py" in self._command or "--workers=1" in self._command:
            self.terminate()
            self._start()
        else:
            self._process.send_signal(signal.SIGHUP)

    def terminate(self) -> None:
        self._process.terminate()
        # A single uvicorn process raises the signal again after its shutdown.
        assert self._process.wait(EXIT_SECONDS) == (-signal.SIGTERM if "--workers=1" in self._command else 0)
        until("the end of all processes", lambda: not self.pids(), EXIT_SECONDS)

    def close(self) -> None:
        if self.pids():
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    # Starting servers starve the agents: Linux gives each server's session as much CPU as all tests and agents share.
    with Cluster(tmp_path_factory.mktemp("pair"), 2, profile="throttled").running() as running:
        pretend_to_have_led_for_a_day(running.leader().url)
        yield running


@pytest.fixture
def log(tmp_path: Path) -> Iterator[Path]:
    write_files(tmp_path, {**DJANGO_PROJECT, **server_files(), "log": ""})
    yield tmp_path / "log"
    print((tmp_path / "log").read_text())


def leading(log: Path) -> int | None:
    """The process whose function runs now. It asserts that each one ran its `finally` before the next began."""
    running = None
    for pid, event in re.findall(r"process (\d+) (leads|stops)", log.read_text()):
        assert running == (None if event == "leads" else int(pid)), f"{pid} {event} while {running} leads"
        running = int(pid) if event == "leads" else None
    return running


def leading_at(agent: Agent, pair: Cluster, log: Path) -> int | None:
    """The same, after moving leadership to this agent. A starved pair can hold an election at any time."""
    if (leader := pair.leader()) is not agent:
        with ringrift.Client(leader.url, token=TOKEN) as client, suppress(ringrift.WrongState):
            client.request("POST", "/leader/transfer", body={"to": agent.node})
    return leading(log)


@pytest.mark.parametrize(
    ("host", "options"),
    [
        ("uvicorn", ""),
        pytest.param("gunicorn", "", marks=pytest.mark.long),
        pytest.param("manage.py", "", marks=pytest.mark.long),
        pytest.param("uvicorn", "--workers=1", marks=pytest.mark.long),
        pytest.param("uvicorn", "--reload", marks=pytest.mark.long),
        pytest.param("gunicorn", "--preload", marks=pytest.mark.long),
        pytest.param("gunicorn", "--threads=4", marks=pytest.mark.long),
    ],
)
def test_an_example_through_a_change_of_leader_a_reload_and_sigterm(
    pair: Cluster, log: Path, host: str, options: str
) -> None:
    command = next(block for block in blocks("servers.md", "sh") if host in block).split() + options.split()
    leader = pair.leader()
    follower = next(agent for agent in pair.agents if agent is not leader)
    with (
        ringrift.Client(leader.url, token=TOKEN) as client,
        closing(Server(command, leader, log)) as first,
        closing(Server(command, follower, log)) as second,
    ):
        numbers: list[int] = []

        def draw_numbers(*servers: Server) -> None:
            jobs = [client.work.submit("invoice").work_id for _ in range(6)]
            if host != "manage.py":
                with ThreadPoolExecutor(6) as pool:
                    numbers.extend(pool.map(Server.next_number, servers * 6))
            numbers.extend(client.work.wait(job, timeout=60).result for job in jobs)

        until("the first leader", lambda: leading_at(leader, pair, log) in first.pids())
        draw_numbers(first, second)

        until("its successor", lambda: leading_at(follower, pair, log) in second.pids())
        first.terminate()

        before = second.pids()
        second.reload()
        until("a new process that leads", lambda: leading_at(follower, pair, log) in second.pids() - before)
        draw_numbers(second)
        second.terminate()

        assert leading(log) is None
        assert re.search("(?m)^INFO:ringrift:.*completed", log.read_text())
        assert len(set(numbers)) == len(numbers)
        # The agent takes a few seconds to return an item that it granted during the stop.
        settled = {"completed", "pending"}
        until("no held work", lambda: {item.status for item in client.work.list()} <= settled, EXIT_SECONDS)
        assert not re.search("Traceback|Warning|Unclosed", log.read_text())
        assert client.kv.get("number") >= max(numbers)
