"""Sends the output of a worker's jobs to its agent, from a thread that runs no code of the user's."""

import asyncio
import contextvars
import logging
import re
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress

from ..errors import ApiError, Overloaded, RaftDisabled, RingRiftError
from ..model import WorkItem, claim_fields
from ..portal import Portal
from ..switches import is_on
from ..transport import Transport, segment
from ..values import cut
from .buffer import OutputBuffer
from .pipes import Sink
from .upload import Message, Upload

log = logging.getLogger("ringrift")


_INTERVAL_SECONDS = 1.0
_POLL_SECONDS = 0.02
_REQUEST_SECONDS = 3.0
# A report waits this long for the output, so that whoever sees the item end can read all of it.
_REPORT_WAIT_SECONDS = 2.0
_HURRIED_WAIT_SECONDS = 0.5
# After a request has failed, reports do not wait for this long.
_TROUBLE_SECONDS = 10.0
# The output of a job that has ended is dropped after so many rounds, or if so many others wait to be sent.
# Rounds do not count while the queue is suspended.
_LAST_ROUNDS = 30
_MAX_WAITING = 256
_SUMMARY_CHARACTERS = 150
_CRASH_PLACE = re.compile(r"^(?:Current thread .*|Stack) \(most recent call first\):\n +(File .*)", re.MULTILINE)


class _Unwanted(Exception):
    """No more of this attempt's output would be taken."""


class AttemptOutput:
    """What one attempt prints.

    :ivar sink: takes bytes from any thread, and never waits for the network; None if capturing is switched off
    """

    def __init__(self, sender: OutputSender, item: WorkItem, switched_on: bool) -> None:
        self.sink: Sink | None = self._write if switched_on else None
        self._sender = sender
        self._item = item
        self._lock = threading.RLock()  # A signal handler or a finalizer may print in the middle of a write.
        self._buffer = OutputBuffer()
        self._upload = Upload(self._buffer, time.monotonic())
        self._printed = False
        self._ended = False
        self._ending = asyncio.Event()
        self._sent: Future[None] = Future()

    async def finish(self, hurry: bool) -> None:
        """Ends the capture, and waits briefly until the voters have the output.

        :param hurry: the worker is shutting down, and has little time left for its reports
        """
        with self._lock:
            self._ended = True
            self._buffer.commit(final=True)
        if self._printed:
            self._sender.call(self._ending.set)
            if not self._sender.has_trouble:
                seconds = _HURRIED_WAIT_SECONDS if hurry else _REPORT_WAIT_SECONDS
                await asyncio.wait([asyncio.wrap_future(self._sent)], timeout=seconds)

    def appended_to(self, error: str, in_summary: bool) -> str:
        """The error, followed by the last lines of the output. Call it after `finish`.

        :param in_summary: repeat the very last line on the error's first, which is all that tables and histories show
        """
        lines = self._buffer.last_lines() if self._sender.allowed_in_errors else ""
        if not lines:
            return error
        summary, newline, rest = error.partition("\n")
        if in_summary:
            summary += _cause(lines)
        return f"{summary}{newline}{rest}\n--- last output ---\n{lines}"

    async def send(self) -> None:
        """Runs on the sender's event loop until the attempt has ended."""
        try:
            while not await self._has_ended():
                await self._round(ending=False)
            self._sender.waiting += 1
            try:
                await self._last_rounds()
            finally:
                self._sender.waiting -= 1
        except _Unwanted:
            pass
        finally:
            self._sent.set_result(None)

    def _write(self, data: bytes) -> None:
        with self._lock:
            if self._ended or not data:
                return
            self._buffer.write(data)
            first, self._printed = not self._printed, True
        if first:
            self._sender.begin(self)

    async def _has_ended(self) -> bool:
        with suppress(TimeoutError):
            await asyncio.wait_for(self._ending.wait(), _INTERVAL_SECONDS)
        return self._ending.is_set()

    async def _last_rounds(self) -> None:
        left = _LAST_ROUNDS
        while left:
            if (self._sender.waiting > _MAX_WAITING and self._sender.has_trouble) or await self._round(ending=True):
                return
            left = _LAST_ROUNDS if self._sender.is_suspended else left - 1
            await asyncio.sleep(_INTERVAL_SECONDS)

    async def _round(self, ending: bool) -> bool:
        """Returns whether all that was due has been sent."""
        with self._lock:
            self._upload.begin_round(time.monotonic(), ending)
        while True:
            with self._lock:
                message = self._upload.next_message()
            if message is None:
                return True
            try:
                await self._sender.post(self._item, message)
            except RingRiftError as error:
                if isinstance(error, Overloaded):
                    self._upload.overloaded()
                return False
            self._upload.delivered(message)


class OutputSender:
    """Runs inside an `async with` on the worker's event loop.

    :ivar allowed_in_errors: false if the cluster has said that output is switched off
    :ivar is_suspended: the last request found the queue switched off
    :ivar waiting: the number of attempts that have ended, and whose output is not sent yet
    """

    def __init__(self, transport: Transport, node_id: str) -> None:
        self.allowed_in_errors = True
        self.is_suspended = False
        self.waiting = 0
        self._node_id = node_id
        self._switched_on = is_on("RINGRIFT_WORK_OUTPUT")
        self._portal = Portal(lambda: Transport(transport.settings, transport.tls, outlasts_proxies=True), self._close)
        self._running = False
        self._tasks: set[asyncio.Task[None]] = set()
        self._trouble_until = 0.0

    async def __aenter__(self) -> None:
        self._running = self._switched_on
        self.call(lambda: None)  # A job must not be the one to start the thread, because it can be interrupted.

    async def __aexit__(self, *raised: object) -> None:
        end = time.monotonic() + _REPORT_WAIT_SECONDS
        while self.waiting and time.monotonic() < end:  # noqa: ASYNC110 (they belong to another event loop)
            await asyncio.sleep(_POLL_SECONDS)
        self._running = False
        self._portal.close()

    def capture(self, item: WorkItem) -> AttemptOutput:
        return AttemptOutput(self, item, self._switched_on)

    @property
    def has_trouble(self) -> bool:
        return time.monotonic() < self._trouble_until

    def call(self, action: Callable[[], object]) -> None:
        """Has it called on the sender's event loop. Any thread may do this."""
        if self._running:
            with suppress(RuntimeError):  # The worker has just ended.
                # In the job's context, the sender's own log lines would count as the job's output.
                contextvars.Context().run(self._portal.soon, action)

    def begin(self, output: AttemptOutput) -> None:
        def start() -> None:
            task = asyncio.create_task(output.send())
            self._tasks.add(task)
            task.add_done_callback(self._tasks.discard)

        self.call(start)

    async def post(self, item: WorkItem, message: Message) -> None:
        path = f"/work/{segment(item.work_id)}/output"
        body = {
            **claim_fields(item, self._node_id),
            "offset": message.offset,
            "text": message.data.decode(),
            "last": message.last,
        }
        try:
            answer = await self._portal.inside.request("POST", path, body=body, key="", timeout=_REQUEST_SECONDS)
        except RingRiftError as error:
            self.is_suspended = isinstance(error, RaftDisabled)
            log.debug("The output of work %s was not sent: %s", item.work_id, error)
            is_refused = isinstance(error, ApiError) and error.status < 500 and error.status != 429
            if is_refused and not self._portal.inside.is_outage(error):
                raise _Unwanted from error  # For example, the item is gone.
            self._trouble_until = time.monotonic() + _TROUBLE_SECONDS
            raise
        self.is_suspended = False
        self.allowed_in_errors = answer.get("enabled") is not False
        if answer.get("stored") is False:
            raise _Unwanted

    async def _close(self, transport: Transport) -> None:
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        await transport.close()


def _cause(lines: str) -> str:
    """Python reports a crash with the innermost frame first, so its last line says nothing."""
    if places := _CRASH_PLACE.findall(lines):
        return " At: " + cut(places[-1], 2 * _SUMMARY_CHARACTERS)
    return " Last line: " + cut(lines.rpartition("\n")[2].strip(), _SUMMARY_CHARACTERS)
