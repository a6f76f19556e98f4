"""Workers and commands as users start them, and workers inside the test's own process."""

import os
import subprocess
import sys
import textwrap
import threading
from collections.abc import Callable, Coroutine, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

import ringrift
from ringrift.worker import Worker

from .agents import JAVA, ROOT, until

RINGRIFT = (sys.executable, "-m", "ringrift")

HAS_PROC = sys.platform == "linux" and Path("/proc/self/stat").exists()
needs_proc = pytest.mark.skipif(not HAS_PROC, reason="only Linux's /proc shows which processes a function has started")

Command = Callable[..., str]

_HEADER = """
import asyncio, multiprocessing, os, pathlib, signal, subprocess, sys, threading, time
import ringrift

client = ringrift.Client()

def mark(name):
    pathlib.Path(f"{name}.new").write_text(str(os.getpid()))
    os.replace(f"{name}.new", str(name))
"""

# The shell's counterpart of `mark`, which takes a pid other than the shell's own as well.
MARK = 'mark() { echo "${2:-$$}" > "$1.new"; mv "$1.new" "$1"; }; '

# The child marks, because it misses a SIGTERM that comes before its fork, or while it still has the shell's trap.
SLEEPS = "(mark began; exec sleep 600) & wait"


class Program(subprocess.Popen[bytes]):
    """A process whose output goes to a file."""

    def __init__(self, command: Sequence[str], log: Path, environment: dict[str, str]) -> None:
        self._log = log
        with log.open("wb") as file:
            super().__init__(
                command,
                cwd=log.parent,
                env={**os.environ, **environment},
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
                start_new_session=True,
            )

    def output(self) -> str:
        return self._log.read_text(errors="replace")

    def logged(self, text: str) -> None:
        until(f"{text!r} in the log", lambda: text in self.output())


class Programs:
    """Starts programs in a directory of the test's own."""

    def __init__(self, directory: Path, work_type: str) -> None:
        self.directory = directory
        self._work_type = work_type
        self._started: list[Program] = []

    def start(self, *command: str, **environment: str) -> Program:
        self._started.append(Program(command, self.directory / f"{len(self._started)}.log", environment))
        return self._started[-1]

    def worker(
        self, source: str, *, isolate: bool = False, guard: bool = True, options: str = "", **environment: str
    ) -> Program:
        """Runs a file whose function `job` does the test's type of work. `options` are arguments of `run`."""
        register = f"client.worker({self._work_type!r}, isolate={isolate})(job)"
        run = ('if __name__ == "__main__":\n    ' if guard else "") + f"client.run({options})"
        return self.python("\n".join([textwrap.dedent(source), register, run]), **environment)

    def python(self, source: str, **environment: str) -> Program:
        """Runs a file that has the usual imports, `client` and `mark`."""
        file = self.directory / f"worker{len(self._started)}.py"
        file.write_text(f"{_HEADER}\n{source}")
        return self.start(sys.executable, str(file), **environment)

    def run(self, script: str, *options: str) -> Program:
        """Makes a shell script the worker of the test's type."""
        return self.start(*RINGRIFT, "run", self._work_type, *options, "--", "sh", "-c", MARK + script)

    def marked(self, name: str) -> int:
        """Waits until a process has called `mark(name)`, and returns its pid."""
        until(f"the mark {name}", (self.directory / name).exists)
        return int((self.directory / name).read_text())

    def kill_all(self) -> None:
        for program in self._started:
            program.kill()
            program.wait()
            print(program.output())


def java_command(source: str, directory: Path) -> list[str]:
    """Runs this source with the Java client that hack/build has made."""
    (file := directory / "Program.java").write_text(source)
    target = ROOT / "clients/java/target"
    libraries = f"{target / 'ringrift-client.jar'}{os.pathsep}{(target / 'classpath').read_text().strip()}"
    return [JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", libraries, str(file)]


def process_state(pid: int) -> str:
    """The first letter of what `ps` shows: X for a process that is gone, and ? if `ps` cannot see it."""
    try:
        if HAS_PROC:
            return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
        state = subprocess.run(["ps", "-o", "stat=", "-p", str(pid)], capture_output=True, text=True).stdout
        os.kill(pid, 0)
        return state.strip()[:1] or "?"
    except FileNotFoundError, ProcessLookupError:
        return "X"


def alive(pid: int) -> bool:
    return process_state(pid) not in ("X", "Z")


def all_end(*pids: int) -> None:
    until("the end of all processes", lambda: not any(map(alive, pids)), 30)


@contextmanager
def working(
    client: ringrift.Client,
    made: Callable[[ringrift.AsyncClient], Coroutine[Any, Any, Worker]] | None = None,
    **options: Any,
) -> Iterator[None]:
    """A worker beside the test. Signals are for the main thread alone, so it is stopped through its loop."""
    loop = client._portal
    worker = loop.call(made or (lambda inside: make_worker(client, inside, **options)))
    thread = threading.Thread(target=lambda: loop.call(lambda _: worker.run()))
    thread.start()
    try:
        yield
    finally:
        loop.soon(worker.stop)
        thread.join(60)
        assert not thread.is_alive()


async def make_worker(
    client: ringrift.Client, inside: ringrift.AsyncClient, at_once: int = 1, grace: float = 5.0
) -> Worker:
    inside._functions.update(client._functions)
    return await inside.make_worker(at_once, grace)


def complete_next(client: ringrift.Client, work_type: str, node_id: str) -> None:
    """Completes a waiting item of this type, if there is one, without a worker."""
    for item in client.request("POST", "/work/claim", body={"node_id": node_id, "work_types": [work_type]})["items"]:
        for step in ("start", "complete"):
            report = {"node_id": node_id, "attempt": item["attempt"]}
            client.request("POST", f"/work/{item['work_id']}/{step}", body=report)


def given_back(client: ringrift.Client, work_id: str) -> ringrift.WorkItem:
    """Asserts that an item was interrupted once, at no cost, and returns it."""
    item = client.work.get(work_id)
    assert (item.status, item.attempts, item.interruptions) == ("pending", 0, 1), item
    return item
