"""A command with all the processes that it starts. This is the parent's side of `supervisor`."""

from __future__ import annotations

import asyncio
import os
import signal
import socket
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from . import supervisor


class ProcessTree:
    """A running command.

    :ivar exited: the status of its first process; a negative one is the signal that ended it
    :ivar gone: done when none of its processes is left
    :ivar terminated: its group was sent SIGTERM
    """

    def __init__(
        self, process: asyncio.subprocess.Process, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        self._writer = writer
        self._pid: int | None = None
        self.terminated = False
        self.exited: asyncio.Future[int] = asyncio.get_running_loop().create_future()
        self.gone = asyncio.create_task(self._follow(process, reader))

    @staticmethod
    async def start(
        command: Sequence[str], environment: Mapping[str, str], *, pass_fds: Sequence[int] = (), inline: bool = False
    ) -> ProcessTree:
        """Starts a command with this process's standard streams.

        :param environment: variables in addition to this process's
        :param inline: the command stands in for this process: it inherits all descriptors, and shares its terminal
        """
        ours, theirs = socket.socketpair()
        with theirs:
            theirs.set_inheritable(inline)
            try:
                process = await asyncio.create_subprocess_exec(
                    *(sys.executable, "-IS", supervisor.__file__, str(os.getpid()), str(theirs.fileno()), *command),
                    env={**os.environ, **environment},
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

    async def stop(self, grace: float) -> None:
        """Sends SIGTERM, and SIGKILL after `grace` seconds, and waits until no process is left."""
        self.terminate()
        await asyncio.wait([self.gone], timeout=grace)
        self.kill()
        await asyncio.wait([self.gone])

    def ignores_sigterm(self) -> bool:
        """Whether the first process is known to ignore SIGTERM."""
        with suppress(OSError, IndexError):
            ignored = Path(f"/proc/{self._pid}/status").read_bytes().partition(b"\nSigIgn:")[2].split()[0]
            return bool(int(ignored, 16) >> (signal.SIGTERM - 1) & 1)
        return False

    def _order(self, order: bytes) -> None:
        if not self._writer.is_closing():
            self._writer.write(order)

    async def _follow(self, process: asyncio.subprocess.Process, reader: asyncio.StreamReader) -> None:
        try:
            with suppress(ValueError, OSError):  # The supervisor itself was killed.
                self._pid = int(await reader.readline())
                self.exited.set_result(int(await reader.readline()))
            status = await process.wait()
            if status != 0 and self._pid is not None:
                supervisor.send(-self._pid, signal.SIGKILL)
            if not self.exited.done():
                self.exited.set_result(status or 1)
        finally:
            self._writer.close()


def _has_terminal() -> bool:
    try:
        os.close(os.open("/dev/tty", os.O_RDONLY))
    except OSError:
        return False
    return True
