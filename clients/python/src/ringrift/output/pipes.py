"""Pipes for the stdout and stderr of a job's processes. All that passes is copied to the worker's own streams."""

import atexit
import os
import select
import selectors
import sys
import threading
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress

Sink = Callable[[bytes], None]

_READ_BYTES = 64 << 10
# A job waits while more than this is queued, as it would if it wrote to the pod's log itself.
_QUEUED_BYTES = 256 << 10
# The last bytes of jobs that have ended cannot wait. They are dropped only if the pod's log is blocked this far.
_MAX_QUEUED_BYTES = 64 << 20
# No pipe holds more, unless its limit was raised by root.
_MAX_DRAIN_BYTES = 1 << 20
_POLL_SECONDS = 0.1
# Usually this suffices for a job's last lines to be in the pod's log before the worker says that it has ended.
_ORDER_SECONDS = 0.005
_STALLED_SECONDS = 3.0


class _OwnStream:
    """Writes to one of the worker's descriptors from a thread, because that blocks if nobody reads the pod's log."""

    def __init__(self, descriptor: int) -> None:
        self.descriptor = descriptor
        self._changed = threading.Condition()
        self._queue: deque[bytes] = deque()
        self.queued_bytes = 0
        self._started = False

    def write(self, data: bytes) -> None:
        with self._changed:
            if self.queued_bytes < _MAX_QUEUED_BYTES:
                self._queue.append(data)
                self.queued_bytes += len(data)
                self._changed.notify_all()
            if not self._started:
                threading.Thread(target=self._run, name=f"ringrift-fd-{self.descriptor}", daemon=True).start()
                self._started = True

    def wait(self, queued_bytes: int, seconds: float) -> bool:
        """Waits until at most so much is queued. Returns whether that is so."""
        with self._changed:
            return self._changed.wait_for(lambda: self.queued_bytes <= queued_bytes, seconds)

    def _run(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._queue)
                data = self._queue.popleft()
            with suppress(OSError, ValueError):  # The stream is closed or its disk is full, which must not end the job.
                self._write_all(memoryview(data))
            with self._changed:
                self.queued_bytes -= len(data)
                self._changed.notify_all()

    def _write_all(self, rest: memoryview) -> None:
        while rest:
            try:
                rest = rest[os.write(self.descriptor, rest) :]
            except BlockingIOError:
                select.select([], [self.descriptor], [])


_own_streams: list[_OwnStream] = []


def _reset() -> None:
    _own_streams[:] = [_OwnStream(1), _OwnStream(2)]


def _flush_at_exit() -> None:
    """Waits for a slow reader of the pod's log, but not for one that has stopped."""
    for stream in _own_streams:
        while stream.queued_bytes and stream.wait(stream.queued_bytes - 1, _STALLED_SECONDS):
            pass


_reset()
atexit.register(_flush_at_exit)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_reset)


def unbuffered_python() -> dict[str, str]:
    """Variables for a job. Python buffers what it writes to a pipe, and loses that in a crash or at SIGKILL."""
    return {} if "PYTHONUNBUFFERED" in os.environ else {"PYTHONUNBUFFERED": "1"}


class OutputPipes:
    """The pipes of one process tree. They close when their last writer does."""

    def __init__(self, sink: Sink) -> None:
        self._sink: Sink | None = sink
        self._reading = threading.Lock()
        self._targets: dict[int, _OwnStream] = {}

    @contextmanager
    def opened(self) -> Iterator[tuple[int, int]]:
        """Gives the descriptors for the stdout and stderr of a new process, and closes them afterwards."""
        with ExitStack() as writers:
            try:
                stdout = self._open(_own_streams[0], writers)
                # If the worker has one file for both, one pipe keeps the order of the lines.
                stderr = stdout if _is_same_file(1, 2) else self._open(_own_streams[1], writers)
                threading.Thread(target=self._run, name="ringrift-pipes", daemon=True).start()
            except OSError, RuntimeError:
                while self._targets:
                    os.close(self._targets.popitem()[0])
                raise
            yield stdout, stderr

    def redirect(self, sink: Sink | None) -> None:
        """Gives the present sink all that was written so far, and the new one what follows.

        It does not wait for the end of the pipes, which a process that has escaped could keep open for ever.
        """
        with self._reading:
            for reader in self._targets:
                drained = 0
                while drained < _MAX_DRAIN_BYTES and (count := self._copy(reader)):
                    drained += count
            self._sink = sink
        for stream in _own_streams:
            stream.wait(0, _ORDER_SECONDS)

    def _open(self, target: _OwnStream, writers: ExitStack) -> int:
        reader, writer = _terminal_like(target.descriptor) or os.pipe()
        os.set_blocking(reader, False)
        self._targets[reader] = target
        writers.callback(os.close, writer)
        return writer

    def _run(self) -> None:
        with selectors.DefaultSelector() as selector:
            for reader in self._targets:
                selector.register(reader, selectors.EVENT_READ)
            while self._targets:
                ready = {key.fd for key, _ in selector.select()}
                # Stdout comes first, because an error is usually the last thing that a program writes.
                for reader in [reader for reader in self._targets if reader in ready]:
                    if self._sink is not None and not self._targets[reader].wait(_QUEUED_BYTES, _POLL_SECONDS):
                        continue
                    with self._reading:
                        if self._copy(reader) == 0:
                            selector.unregister(reader)
                            del self._targets[reader]
                            os.close(reader)

    def _copy(self, reader: int) -> int | None:
        """Returns the number of bytes: 0 at the end, and None if there are none at the moment."""
        try:
            data = os.read(reader, _READ_BYTES)
        except BlockingIOError:
            return None
        except OSError:  # This is how a terminal tells of its end.
            return 0
        if data:
            self._targets[reader].write(data)
            if self._sink is not None:
                self._sink(data)
        return len(data)


def _terminal_like(descriptor: int) -> tuple[int, int] | None:
    """A pseudo-terminal if the descriptor is a terminal, so that programs keep their colours and progress bars."""
    if sys.platform == "win32" or not os.isatty(descriptor):
        return None
    import fcntl
    import termios

    try:
        reader, writer = os.openpty()
    except OSError:
        return None
    with suppress(OSError, termios.error):
        modes = termios.tcgetattr(writer)
        modes[1] &= ~termios.OPOST  # The real terminal translates the ends of lines.
        termios.tcsetattr(writer, termios.TCSANOW, modes)
        fcntl.ioctl(writer, termios.TIOCSWINSZ, fcntl.ioctl(descriptor, termios.TIOCGWINSZ, bytes(8)))
    return reader, writer


def _is_same_file(one: int, other: int) -> bool:
    try:
        return os.path.sameopenfile(one, other)
    except OSError:
        return False
