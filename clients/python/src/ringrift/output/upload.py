"""Decides which of an attempt's output is sent next. This module does no I/O."""

from dataclasses import dataclass

from .buffer import HEAD_BYTES, TAIL_BYTES, OutputBuffer

_BURST_BYTES = HEAD_BYTES + TAIL_BYTES
_BYTES_PER_SECOND = 32 << 10
_MESSAGE_BYTES = 32 << 10
# Agents that get too much still take messages of up to 4 KiB. A message may end three bytes late, with its character.
_SMALL_BYTES = (4 << 10) - 3
_PROGRESS_SECONDS = 5.0


@dataclass(frozen=True)
class Message:
    offset: int
    data: bytes
    last: bool = False


class Upload:
    """Sends the output in order while that is within its rate, and otherwise skips to the newest.

    So the voters have the last seconds even of a job that floods and is killed. What was skipped of the tail is sent
    when the job has ended.
    """

    def __init__(self, buffer: OutputBuffer, now: float) -> None:
        self._buffer = buffer
        self._sent = 0
        self._credit = float(_BURST_BYTES)
        self._round_at = now
        self._committed_at = now - _PROGRESS_SECONDS
        self._message_bytes = _MESSAGE_BYTES
        self._overloaded = False
        self._ending = False
        self._closed = False
        self._round_end = 0
        self._skip_to = 0
        self._gap = range(0)

    def begin_round(self, now: float, ending: bool) -> None:
        """:param ending: the job has ended, so there will be no more output"""
        if ending or not self._buffer.has_only_progress or now - self._committed_at >= _PROGRESS_SECONDS:
            self._buffer.commit(final=ending)
            self._committed_at = now
        self._credit = min(_BURST_BYTES, self._credit + (now - self._round_at) * _BYTES_PER_SECOND)
        self._message_bytes = _SMALL_BYTES if self._overloaded else _MESSAGE_BYTES
        self._round_end = self._buffer.end
        self._skip_to = self._round_end - max(_SMALL_BYTES, 0 if self._overloaded else int(self._credit))
        self._round_at, self._ending, self._overloaded = now, ending, False

    def next_message(self) -> Message | None:
        """None if nothing is left for this round."""
        if self._sent < self._round_end:
            start = self._sent if self._sent < HEAD_BYTES else max(self._sent, self._skip_to)
            offset, data = self._buffer.read(start, self._message_bytes)
            return Message(offset, data, self._ending and offset + len(data) >= self._round_end)
        if self._ending and self._sent and not self._closed:
            return Message(self._sent, b"", last=True)
        if self._ending and self._gap:
            offset, data = self._buffer.read(self._gap.start, self._message_bytes)
            return Message(offset, data) if offset < self._gap.stop else None
        return None

    def delivered(self, message: Message) -> None:
        end = message.offset + len(message.data)
        if message.offset < self._sent:
            self._gap = range(end, self._gap.stop)
        elif message.offset > self._sent:
            self._gap = range(self._gap.start if self._gap else self._sent, message.offset)
        self._sent = max(self._sent, end)
        self._credit = max(0, self._credit - len(message.data))
        self._closed = self._closed or message.last

    def overloaded(self) -> None:
        """The next round sends only the newest lines."""
        self._overloaded = True
