"""A command with all the processes that it starts. This is the parent's side of `supervisor`."""

import asyncio
import os
import signal
import socket
import sys
from collections import deque
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from ..errors import ConfigurationError
from . import supervisor

# Somebody else's signal is reported after it has arrived, so the last sample may already be too late.
_SAMPLES_KEPT = 10


def refuse_on_windows(what: str) -> None:
    """The supervisor needs process groups and signals."""
    if sys.platform == "win32":
        raise ConfigurationError(f"{what} does not work on Windows. Run it in WSL.")


class ProcessTree:
    """A running command.

    :ivar exited: the status of its first process; a negative one is the signal that ended it
    :ivar gone: done when none of its processes is left
    :ivar terminated: its group was sent SIGTERM
    :ivar signalled: somebody else has sent SIGTERM to its group
    :ivar cut_short: its group got SIGTERM while its first process ran, and not all of the group ignored that
    """

    def __init__(
        self, process: asyncio.subprocess.Process, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        self._writer = writer
        self._pid: int | None = None
        self._had_handler = False
        self._handlers_below: deque[bool] = deque(maxlen=_SAMPLES_KEPT)
        self.terminated = False
        self.signalled = False
        self.cut_short = False
        self.exited: asyncio.Future[int] = asyncio.get_running_loop().create_future()
        self.gone = asyncio.create_task(self._follow(process, reader))

    @staticmethod
    async def start(
        command: Sequence[str],
        environment: Mapping[str, str],
        *,
        pass_fds: Sequence[int] = (),
        inline: bool = False,
        streams: tuple[int | None, int | None] = (None, None),
    ) -> ProcessTree:
        """Starts a command with this process's standard streams.

        :param environment: variables in addition to this process's
        :param inline: the command stands in for this process: it inherits all descriptors, and shares its terminal
        :param streams: descriptors for its stdout and stderr, instead of this process's
        """
        ours, theirs = socket.socketpair()
        with theirs:
            theirs.set_inheritable(inline)
            try:
                process = await asyncio.create_subprocess_exec(
                    *(sys.executable, "-IS", supervisor.__file__, str(os.getpid()), str(theirs.fileno()), *command),
                    env={**os.environ, **environment},
                    stdout=streams[0],
                    stderr=streams[1],
                    start_new_session=not (inline and _has_terminal()),
                    close_fds=not inline,
                    pass_fds=() if inline else (theirs.fileno(), *pass_fds),
                )
            except BaseException:
                ours.close()
                raise
        return ProcessTree(process, *await asyncio.open_unix_connection(sock=ours))

    def terminate(self) -> None:
        """Sends SIGTERM to the group, once. Many programs take a second one as an order to skip their cleanup."""
        if not self.terminated:
            self.terminated = True
            self._note_sigterm()
            self._order(supervisor.TERMINATE)

    def terminate_main(self) -> None:
        """Sends SIGTERM to the first process only."""
        self._order(supervisor.TERMINATE_MAIN)

    def forward(self, number: int) -> None:
        """Passes on, as SIGTERM, a signal that this process got, unless the command got it too."""
        self.terminated = self.terminated or number == signal.SIGTERM
        self._order(supervisor.FORWARD)

    def kill(self) -> None:
        self._order(supervisor.KILL)

    def detach(self) -> None:
        """Lets the remaining processes live on."""
        self._order(supervisor.DETACH)

    async def stop(self, grace: float) -> bool:
        """Sends SIGTERM, and SIGKILL after `grace` seconds, and waits for all. Returns whether they ended in time."""
        self.terminate()
        in_time, _ = await asyncio.wait([self.gone], timeout=grace)
        self.kill()
        await asyncio.wait([self.gone])
        return bool(in_time)

    def note_handler(self) -> None:
        """Samples who handles SIGTERM now. Many handlers begin by ignoring further signals, or exit at once."""
        if self.exited.done() or self._pid is None:
            return
        self._had_handler = self._had_handler or bool(_has_sigterm_in("SigCgt", self._pid))
        if _has_sigterm_in("SigIgn", self._pid):
            self._handlers_below.append(any(_has_sigterm_in("SigCgt", pid) for pid in _group_below(self._pid)))

    def _note_sigterm(self) -> None:
        if not self.exited.done() and not self.cut_short:
            self.cut_short = self._had_handler or any(self._handlers_below) or not self._ignores_sigterm()

    def _ignores_sigterm(self) -> bool:
        """A wrapper script may ignore the signal while the program below it does not."""
        if self._pid is None or not _has_sigterm_in("SigIgn", self._pid):
            return False
        return all(_has_sigterm_in("SigIgn", pid) is not False for pid in _group_below(self._pid))

    def _order(self, order: bytes) -> None:
        if not self._writer.is_closing():
            self._writer.write(order)

    async def _follow(self, process: asyncio.subprocess.Process, reader: asyncio.StreamReader) -> None:
        try:
            with suppress(ValueError, OSError):  # The supervisor itself was killed.
                self._pid = int(await reader.readline())
                if (line := await reader.readline()) == supervisor.SIGNALLED:
                    self.signalled = True
                    self._note_sigterm()
                    line = await reader.readline()
                self.exited.set_result(int(line))
            status = await process.wait()
            if status != 0 and self._pid is not None:
                supervisor.send(-self._pid, signal.SIGKILL)
            if not self.exited.done():
                self.exited.set_result(status or 1)
        finally:
            self._writer.close()


def _group_below(leader: int) -> list[int]:
    return [pid for pid, _, group in supervisor.descendants(leader) if group == leader]


def _has_sigterm_in(mask: str, pid: int) -> bool | None:
    """Reads one of the signal masks of a process. None if it has ended, or if there is no /proc."""
    with suppress(OSError, IndexError):
        bits = Path(f"/proc/{pid}/status").read_bytes().partition(f"\n{mask}:".encode())[2].split()[0]
        return bool(int(bits, 16) >> (signal.SIGTERM - 1) & 1)
    return None


def _has_terminal() -> bool:
    try:
        os.close(os.open("/dev/tty", os.O_RDONLY))
    except OSError:
        return False
    return True
