"""Commands under `ringrift lock` and `ringrift lead` behave as they do alone, and do not outlive their guard."""

import os
import pty
import select
import shlex
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

import ringrift

from .agents import until
from .programs import MARK, RINGRIFT, Programs, alive, all_end

# Tests that run in the background inherit ignored signals, which a shell at a terminal does not have.
_ON_TERMINAL = """
import fcntl, os, signal, termios
for number in (signal.SIGINT, signal.SIGQUIT, signal.SIGTSTP, signal.SIGTTIN, signal.SIGTTOU):
    signal.signal(number, signal.SIG_DFL)
fcntl.ioctl(0, termios.TIOCSCTTY, 0)
os.execvp("bash", ["bash", "--norc"])
"""


class Terminal:
    """An interactive shell on a pseudo-terminal."""

    def __init__(self, directory: Path) -> None:
        self._master, slave = pty.openpty()
        self._screen = ""
        self._shell = subprocess.Popen(
            [sys.executable, "-c", _ON_TERMINAL],
            stdin=slave,
            stdout=slave,
            stderr=slave,
            cwd=directory,
            env={**os.environ, "HISTFILE": "", "PS1": "prompt>"},
            start_new_session=True,
        )
        os.close(slave)
        self.shows("prompt>")

    def type(self, keys: str) -> None:
        os.write(self._master, keys.encode())

    def shows(self, text: str) -> None:
        """Waits for a text, and forgets the screen up to it."""

        def shown() -> bool:
            while select.select([self._master], [], [], 0)[0]:
                self._screen += os.read(self._master, 4096).decode(errors="replace")
            return text in self._screen

        until(f"{text!r} on the screen", shown)
        self._screen = self._screen.partition(text)[2]

    def close(self) -> None:
        os.close(self._master)
        with suppress(subprocess.TimeoutExpired):
            self._shell.wait(5)
        self._shell.kill()


@pytest.fixture
def terminal(environment: dict[str, str], tmp_path: Path) -> Iterator[Terminal]:
    opened = Terminal(tmp_path)
    yield opened
    opened.close()


def locked(name: str, script: str) -> list[str]:
    return [*RINGRIFT, "lock", name, "--", "sh", "-c", script]


def is_free(client: ringrift.Client, name: str) -> bool:
    with suppress(ringrift.Locked), client.lock(name, wait=0):
        return True
    return False


def test_a_command_reads_the_terminal_and_takes_ctrl_z_and_ctrl_c(client: ringrift.Client, terminal: Terminal) -> None:
    script = 'echo $((6*7))?; read a; echo "got $a"; read b </dev/tty; echo "got $b"; exec cat'
    terminal.type(shlex.join(locked("terminal", script)) + "\n")
    terminal.shows("42?")
    terminal.type("one\n")
    terminal.shows("got one")

    terminal.type("\x1a")
    terminal.shows("Stopped")
    terminal.shows("prompt>")
    terminal.type("fg\n")
    terminal.shows("exec cat")
    terminal.type("two\n")
    terminal.shows("got two")

    terminal.type("\x03")
    terminal.shows("prompt>")
    terminal.type("echo status $?\n")
    terminal.shows("status 130")
    assert is_free(client, "terminal")


def test_ctrl_c_is_the_commands_own_to_handle(terminal: Terminal) -> None:
    script = 'trap "echo caught $((6*7))" INT; echo $((6*7))?; until read a; do :; done; sleep 0.5; echo "got $a"'
    terminal.type(shlex.join(locked("handled", script)) + "\n")
    terminal.shows("42?")

    terminal.type("\x03")
    terminal.shows("caught 42")
    terminal.type("more\n")
    terminal.shows("got more")


def test_pipes_and_descriptors_reach_the_command(environment: dict[str, str]) -> None:
    endless = shlex.join(locked("pipes", "while :; do echo x; done"))
    reading = shlex.join([*RINGRIFT, "lock", "pipes", "--", "cat", "-"])
    script = f"{endless} | head -n 1; echo y | {reading} <(echo z)"

    ended = subprocess.run(["bash", "-c", script], capture_output=True, text=True, timeout=60, check=True)

    assert (ended.stdout, ended.stderr) == ("x\ny\nz\n", "")


@pytest.mark.parametrize("guard", [("lock", "killed"), ("lead", "--grace=0")], ids=["lock", "lead"])
def test_nothing_outlives_a_killed_guard(
    environment: dict[str, str], programs: Programs, guard: tuple[str, str]
) -> None:
    script = MARK + "sleep 600 & mark child $!; (setsid sleep 600 & mark daemon $!); mark shell; wait"
    process = programs.start(*RINGRIFT, *guard, "--", "sh", "-c", script)
    pids = [programs.marked(name) for name in ("child", "daemon", "shell")]
    assert all(map(alive, pids))

    os.killpg(process.pid, signal.SIGKILL)

    all_end(*pids)


def test_the_lock_is_held_until_the_program_below_a_wrapper_has_cleaned_up(
    client: ringrift.Client, programs: Programs
) -> None:
    inner = MARK + "trap 'mark told' TERM; mark began; until [ -e finish ]; do sleep 0.1; done"
    guard = programs.start(*locked("wrapped", f"{MARK} mark wrapper; sh -c {shlex.quote(inner)}; true"))
    programs.marked("began")

    guard.terminate()

    programs.marked("told")
    all_end(programs.marked("wrapper"))
    assert not is_free(client, "wrapped")
    (programs.directory / "finish").touch()
    assert guard.wait(60) == 128 + signal.SIGTERM
    assert is_free(client, "wrapped")


def test_a_daemon_outlives_a_command_that_ends_by_itself(environment: dict[str, str], programs: Programs) -> None:
    guard = programs.start(*locked("daemon", MARK + "sleep 60 & mark daemon $!"))

    assert guard.wait(30) == 0
    assert alive(programs.marked("daemon"))
    os.kill(programs.marked("daemon"), signal.SIGKILL)


def test_a_lost_lock_ends_its_command(client: ringrift.Client, programs: Programs) -> None:
    script = MARK + "trap '' TERM; sleep 600 & mark child $!; wait"
    guard = programs.start(*RINGRIFT, "lock", "taken", "--ttl=6", "--grace=0.2", "--", "sh", "-c", script)
    child = programs.marked("child")

    held = client.request("GET", "/locks/taken")
    client.request("POST", "/locks/taken/release", body={"owner": held["owner"], "token": held["token"]})

    assert guard.wait(60) == 75
    assert not alive(child)
    assert "(--grace=0.2), and was killed" in guard.output()
