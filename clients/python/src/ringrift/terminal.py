"""Text for terminals: its width in columns, and users' text without the characters that a terminal would obey."""

import os
import re
import unicodedata
from typing import TextIO

# Control characters, and those that reverse the direction of what follows.
_UNSAFE = r"\x00-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069"
_IN_LINES = re.compile(f"[{_UNSAFE}]")
_IN_ONE_LINE = re.compile(f"[{_UNSAFE}\t\n]")


def is_terminal(stream: TextIO | None) -> bool:
    try:
        return stream is not None and stream.isatty()
    except AttributeError, ValueError:  # It is closed, or a stand-in.
        return False


def is_unicode(stream: TextIO | None) -> bool:
    return (getattr(stream, "encoding", None) or "utf-8").lower().startswith("utf")


def columns_of(stream: TextIO | None) -> int | None:
    """The width of a terminal. None for a pipe or a file, which has no limit."""
    if stream is None or not is_terminal(stream):
        return None
    if (wanted := os.environ.get("COLUMNS", "")).isdecimal() and int(wanted) > 0:
        return int(wanted)
    try:
        return os.get_terminal_size(stream.fileno()).columns or 80
    except OSError, ValueError:
        return 80


def escaped(text: str, *, lines: bool = False, encoding: str | None = None) -> str:
    """Writes control characters as escapes, and also what `encoding` lacks.

    :param lines: keep line breaks and tabs
    """
    unsafe, text = (_IN_LINES, text.replace("\r\n", "\n")) if lines else (_IN_ONE_LINE, text)
    text = unsafe.sub(lambda found: found[0].encode("unicode_escape").decode(), text)
    return text.encode(encoding, "backslashreplace").decode(encoding) if encoding else text


def width(text: str) -> int:
    """Counts columns: two for a wide character, and none for a combining one."""
    return len(text) if text.isascii() else sum(map(_character_width, text))


def shortened(text: str, columns: int) -> str:
    """Cuts off the end of a text that is wider than `columns`."""
    if width(text) <= columns:
        return text
    used = 3
    for end, character in enumerate(text):
        used += _character_width(character)
        if used > columns:
            return text[:end] + "..."
    return text


def duration(seconds: float) -> str:
    """The two largest units: 3d 4h."""
    left = int(seconds)
    parts: list[str] = []
    for name, size in (("d", 86_400), ("h", 3_600), ("m", 60), ("s", 1)):
        if left >= size or (name == "s" and not parts):
            parts.append(f"{left // size}{name}")
            left %= size
    return " ".join(parts[:2])


def _character_width(character: str) -> int:
    if unicodedata.category(character) in ("Mn", "Me", "Cf"):
        return 0
    return 2 if unicodedata.east_asian_width(character) in "WF" else 1
