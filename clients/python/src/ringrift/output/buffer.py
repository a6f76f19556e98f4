"""The part of an attempt's output that is worth keeping. This module does no I/O."""

import codecs
import re

from .redraws import collapse, only_redraws, up_to_cursor

# The voters keep the same amounts.
HEAD_BYTES = 16 << 10
TAIL_BYTES = 240 << 10
ERROR_BYTES = 4 << 10

_MAX_FRESH_BYTES = 4 * TAIL_BYTES
_ESCAPE_SEQUENCE = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]")
# Python ends the report of a crash with this list. With PyTorch it would push out everything else.
_EXTENSION_MODULES = re.compile(r"^Extension modules: .*\(total: \d+\)", re.MULTILINE)


class OutputBuffer:
    """Keeps the head and the tail of a stream as valid UTF-8. It is not thread-safe.

    Bytes are fresh until `commit` gives them their offsets. While they are fresh, an update of a progress bar replaces
    the one before it.
    """

    def __init__(self) -> None:
        self._fresh = bytearray()
        self._decoder = codecs.getincrementaldecoder("utf-8")("replace")
        self._head = b""
        self._tail = bytearray()
        self._tail_offset = 0

    @property
    def end(self) -> int:
        """The offset behind the last committed byte."""
        return self._tail_offset + len(self._tail)

    @property
    def has_only_progress(self) -> bool:
        """Whether the fresh bytes only redraw progress bars."""
        return only_redraws(bytes(self._fresh))

    def write(self, data: bytes) -> None:
        self._fresh += data
        if len(self._fresh) > _MAX_FRESH_BYTES:
            self.commit()

    def commit(self, final: bool = False) -> None:
        fresh, self._fresh = collapse(bytes(self._fresh)), bytearray()
        if len(fresh) > HEAD_BYTES + TAIL_BYTES:
            # The middle is only counted, because decoding a flood would cost more than copying it.
            start = _boundary(fresh, HEAD_BYTES)
            end = max(start, _boundary(fresh, len(fresh) - TAIL_BYTES))
            self._append(fresh[:start], final=True)
            self._tail_offset, self._tail = self.end + end - start, bytearray()
            fresh = fresh[end:]
        self._append(fresh, final)

    def read(self, offset: int, limit: int) -> tuple[int, bytes]:
        """The first kept bytes at or after an offset, about `limit` at most, and their offset."""
        base, kept = (0, self._head) if offset < len(self._head) else (self._tail_offset, self._tail)
        start = _boundary(kept, max(0, offset - base))
        return base + start, bytes(kept[start : _boundary(kept, start + limit)])

    def last_lines(self) -> str:
        """The end of the committed output as a terminal would show it, without colours, in at most `ERROR_BYTES`."""
        text = _ESCAPE_SEQUENCE.sub("", up_to_cursor(bytes(self._tail)).decode())
        shown = _EXTENSION_MODULES.sub("", text).replace("\r", "").rstrip().encode()
        return shown[-ERROR_BYTES:].decode(errors="ignore")

    def _append(self, data: bytes, final: bool) -> None:
        valid = self._decoder.decode(data, final).encode()
        if self.end < HEAD_BYTES:
            self._head += valid[: _boundary(valid, HEAD_BYTES - self.end)]
        self._tail += valid
        if (excess := len(self._tail) - TAIL_BYTES) > 0:
            excess = _boundary(self._tail, excess)
            del self._tail[:excess]
            self._tail_offset += excess


def _boundary(data: bytes | bytearray, index: int) -> int:
    """The start of the first character at or after an index."""
    end = min(len(data), index + 3)
    while index < end and data[index] & 0xC0 == 0x80:
        index += 1
    return min(index, len(data))
