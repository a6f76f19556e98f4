"""Runs a command, and kills it with all its descendants when the process that asked for it dies.

This file runs as a script, without its package: `supervisor.py PARENT_PID SOCKET_FD COMMAND...`. It is a process of its
own because a parent that gets SIGKILL cannot clean up, and the kernel's parent-death signal reaches one process only.
On Linux it adopts orphans, so it also finds processes that left the command's group, as the workers of torchrun do.

If it leads a session, the command gets its own process group. Otherwise the command stays in the parent's group, so
that a terminal treats both as one job. The parent sends one byte for each order. The supervisor answers with two lines,
the command's pid and its status, and exits when no descendant is left. Between them it may send SIGNALLED.
"""

import ctypes
import os
import select
import signal
import sys
import time
from contextlib import suppress

TERMINATE = b"T"  # Send SIGTERM to the command's group.
TERMINATE_MAIN = b"M"  # Send SIGTERM to the command's first process only.
FORWARD = b"F"  # Like TERMINATE, unless the signal that the parent just got went to the whole group.
KILL = b"K"  # Send SIGKILL to every descendant.
DETACH = b"D"  # Exit, and leave the remaining descendants alone.
SIGNALLED = b"S\n"  # Somebody outside has sent SIGTERM to the command's group.

_PR_SET_PDEATHSIG = 1
_PR_SET_CHILD_SUBREAPER = 36
_POLL_SECONDS = 0.2
_SAME_SIGNAL_SECONDS = 1.0


def descendants(root: int) -> list[tuple[int, int, int]]:
    """The pid, parent and group of every process below `root`. The list is empty on systems without /proc."""
    children: dict[int, list[tuple[int, int, int]]] = {}
    with suppress(OSError):
        for name in filter(str.isdecimal, os.listdir("/proc")):
            with suppress(OSError, ValueError), open(f"/proc/{name}/stat", "rb") as stat:
                parent, group = map(int, stat.read().rpartition(b")")[2].split()[1:3])
                children.setdefault(parent, []).append((int(name), parent, group))
    found = children.pop(root, [])
    for pid, _, _ in found:
        found.extend(children.pop(pid, []))
    return found


def send(target: int, number: int) -> bool:
    """Signals a process, or a group if `target` is negative. Returns whether it was reached."""
    try:
        os.kill(target, number)
    except OSError:
        return False
    return True


class Supervisor:
    def __init__(self, parent: int, channel: int, command: list[str]) -> None:
        self._parent = parent
        self._channel = channel
        self._own_group = os.getsid(0) == os.getpid()
        self._signalled_at = -_SAME_SIGNAL_SECONDS
        self._terminated: set[int] = set()
        self._killing = False
        self._exited = False
        _open_closed_streams()
        self._wakeup = self._handle_signals()
        os.set_inheritable(channel, False)
        _prctl(_PR_SET_CHILD_SUBREAPER, 1)
        self._pid = self._start(command)
        self._group = self._pid if self._own_group else os.getpgrp()
        self._witness = self._start_witness() if self._own_group and sys.platform == "linux" else 0
        self._report(b"%d\n" % self._pid)

    def run(self) -> None:
        while self._reap():
            ready = select.select([self._wakeup] + ([] if self._killing else [self._channel]), [], [], _POLL_SECONDS)[0]
            if self._wakeup in ready:
                os.read(self._wakeup, 1024)
            order = self._read_order() if self._channel in ready else None
            if order == DETACH:
                return
            # A fork of the parent may keep the socket open, so its end alone does not tell that the parent died.
            if order == KILL or os.getppid() != self._parent:
                self._killing = True
            elif order == TERMINATE_MAIN and not self._exited:
                send(self._pid, signal.SIGTERM)
            elif order == TERMINATE or (order == FORWARD and not self._group_was_signalled()):
                self._terminate()
            if self._killing:
                self._kill()
            elif self._terminated:
                self._terminate_orphans()

    def _handle_signals(self) -> int:
        """Survives the signals that go to a whole job. Those that were ignored stay so, for the command to inherit."""
        wakeup, notify = os.pipe()
        os.set_blocking(notify, False)
        signal.set_wakeup_fd(notify, warn_on_full_buffer=False)
        signal.signal(signal.SIGCHLD, lambda *_: None)
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2):
            if signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, self._note_signal)
        return wakeup

    def _note_signal(self, number: int, frame: object) -> None:
        self._signalled_at = time.monotonic()

    def _group_was_signalled(self) -> bool:
        return not self._own_group and time.monotonic() - self._signalled_at < _SAME_SIGNAL_SECONDS

    def _start(self, command: list[str]) -> int:
        supervisor = os.getpid()
        started, starting = os.pipe()
        if pid := os.fork():
            # The pipe closes at the exec. A signal before that would find neither the group nor its default action.
            os.close(starting)
            os.read(started, 1)
            return pid
        status = 126
        try:
            if self._own_group:
                os.setpgid(0, 0)
            _prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
            # Python ignores these two, and exec would pass that on.
            signal.signal(signal.SIGPIPE, signal.SIG_DFL)
            signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
            if os.getppid() == supervisor:
                os.execvp(command[0], command)
        except OSError as error:
            print(f"ringrift: {command[0]}: {error.strerror}", file=sys.stderr, flush=True)
            status = 127 if isinstance(error, FileNotFoundError) else 126
        finally:
            os._exit(status)

    def _start_witness(self) -> int:
        """Puts a process into the command's group, because only its members learn of a signal that is sent to it.

        The witness exits with 1 at a SIGTERM from outside the session, and with 0 when it is dismissed.
        """
        supervisor = os.getpid()
        before = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        try:
            if witness := os.fork():
                with suppress(OSError):  # The command may have left its group.
                    os.setpgid(witness, self._group)
                return witness
            status = 0
            try:
                _prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
                while status == 0 and os.getppid() == supervisor:
                    got = signal.sigwaitinfo({signal.SIGTERM, signal.SIGRTMIN})
                    if got.si_signo != signal.SIGTERM:
                        break
                    status = int(not self._is_inside(got.si_pid))
            finally:
                os._exit(status)
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, before)

    def _is_inside(self, sender: int) -> bool:
        """Scripts end their helpers with `kill 0`, which does not cut them short."""
        with suppress(OSError):
            return sender == self._pid or (sender > 0 and os.getsid(sender) == os.getsid(0))
        return False

    def _witness_ended(self, status: int) -> None:
        self._witness = 0
        if os.waitstatus_to_exitcode(status) == 1:
            self._report(SIGNALLED)

    def _dismiss_witness(self) -> None:
        """A pending SIGTERM is delivered before this signal, which has a higher number."""
        if self._witness:
            send(self._witness, signal.SIGRTMIN)
            send(self._witness, signal.SIGCONT)
            self._witness_ended(os.waitpid(self._witness, 0)[1])

    def _reap(self) -> bool:
        """Collects the children that have exited. Returns whether any process is left."""
        try:
            while (ended := os.waitpid(-1, os.WNOHANG))[0]:
                if ended[0] == self._witness:
                    self._witness_ended(ended[1])
                elif ended[0] == self._pid and not self._exited:
                    self._exited = True
                    self._dismiss_witness()
                    self._report(b"%d\n" % os.waitstatus_to_exitcode(ended[1]))
        except ChildProcessError:
            # Without adoption of orphans, the group is all that is known of them.
            return self._own_group and send(-self._group, 0)
        return True

    def _read_order(self) -> bytes:
        try:
            return os.read(self._channel, 1) or KILL
        except OSError:
            return KILL

    def _report(self, line: bytes) -> None:
        with suppress(OSError):
            os.write(self._channel, line)

    def _terminate(self) -> None:
        if self._own_group:
            self._terminate_group(self._group)
            return
        self._terminated.add(self._group)
        for pid in self._below(self._group):
            send(pid, signal.SIGTERM)
            send(pid, signal.SIGCONT)

    def _terminate_group(self, group: int) -> None:
        self._terminated.add(group)
        send(-group, signal.SIGTERM)
        send(-group, signal.SIGCONT)

    def _terminate_orphans(self) -> None:
        """Other groups are left to the process that started them, until that has exited."""
        for _, parent, group in descendants(os.getpid()):
            if parent == os.getpid() and group not in self._terminated:
                self._terminate_group(group)

    def _kill(self) -> None:
        if self._own_group:
            send(-self._group, signal.SIGKILL)
        for pid in self._below(None):
            send(pid, signal.SIGKILL)

    def _below(self, group: int | None) -> set[int]:
        found = {pid for pid, _, its_group in descendants(os.getpid()) if group in (None, its_group)}
        return found if self._exited else found | {self._pid}


def _open_closed_streams() -> None:
    """If the worker was started without a standard stream, the command's first file would take its place."""
    while (descriptor := os.open(os.devnull, os.O_RDWR)) <= 2:
        os.set_inheritable(descriptor, True)
    os.close(descriptor)


def _prctl(option: int, value: int) -> None:
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(option, ctypes.c_ulong(value), *[ctypes.c_ulong(0)] * 3)


if __name__ == "__main__":
    Supervisor(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:]).run()
