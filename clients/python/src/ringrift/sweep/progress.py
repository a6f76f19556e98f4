"""A line on standard error that shows how far a sweep is."""

import logging
import sys
import time
from contextlib import suppress

from ..terminal import columns_of, duration, escaped, is_terminal, shortened, width

_BAR = 20

log = logging.getLogger("ringrift")


class ProgressLine:
    """Draws itself again and again in one line. Clear it before anything else is printed.

    :param shown: None: only on a terminal
    :ivar total: None while it is unknown
    :ivar note: why nothing ends at the moment
    """

    def __init__(self, label: str, total: int | None, shown: bool | None = None) -> None:
        self.total = total
        self.done = 0
        self.failed = 0
        self.note = ""
        self._label = label
        self._stream = sys.stderr
        self.is_shown = is_terminal(self._stream) if shown is None else shown
        self._began = time.monotonic()
        self._drawn = 0

    def draw(self) -> None:
        if self.is_shown:
            # The last column stays free, because some terminals wrap as soon as it is used.
            columns = (columns_of(self._stream) or 100) - 1
            line = shortened(escaped(self._text(columns), encoding=getattr(self._stream, "encoding", None)), columns)
            self._write(f"\r{line}{' ' * (self._drawn - width(line))}\r")
            self._drawn = width(line)

    def clear(self) -> None:
        if self._drawn:
            self._write(f"\r{' ' * self._drawn}\r")
            self._drawn = 0

    def warn(self, message: str) -> None:
        self.clear()
        log.warning("%s", message)

    def finish(self) -> None:
        """Leaves the last state on the screen."""
        self.note = ""
        self.draw()
        if self.is_shown:
            self._write("\n")
        self.is_shown, self._drawn = False, 0

    def _text(self, columns: int) -> str:
        counts = f"{self.done:,}" + ("" if self.total is None else f"/{self.total:,}")
        parts = [counts, f"{self.failed:,} failed" if self.failed else "", duration(time.monotonic() - self._began)]
        text = ", ".join(filter(None, [*parts, self.note]))
        if self.total and width(text) + _BAR + 3 <= columns:
            text = f"[{'#' * (_BAR * min(self.done, self.total) // self.total):{_BAR}}] {text}"
        return f"{self._label} {text}".lstrip() if width(self._label) + width(text) < columns else text

    def _write(self, text: str) -> None:
        with suppress(OSError, ValueError):  # A terminal that was closed must not end the sweep.
            self._stream.write(text)
            self._stream.flush()
