"""Drops the text that a terminal would overwrite, such as the earlier states of progress bars. It does no I/O."""

import re

# tqdm draws an inner or concurrent bar in a lower line, and then moves the cursor up again.
_UP = re.compile(rb"\x1b\[(\d{0,4})A")
_MOVE = re.compile(rb"(\n|\x1b\[\d{0,4}A)")
_ERASE_LINE = b"\x1b[2K"


def collapse(data: bytes) -> bytes:
    """Returns less data that draws the same, and leaves the cursor in the same line."""
    if not _UP.search(data):
        return _without_overwritten(data)
    before, lines, cursor = _draw(data)
    return before + _joined(lines, cursor)


def only_redraws(data: bytes) -> bool:
    """Whether the data draws over earlier text, and leaves no finished line behind."""
    if not _UP.search(data):
        return b"\r" in data and b"\n" not in data
    return data.count(b"\n") <= sum(int(count or 1) for count in _UP.findall(data))


def up_to_cursor(data: bytes) -> bytes:
    """Like `collapse`, without the bars that are left below the last line that was printed."""
    if not _UP.search(data):
        return _without_overwritten(data)
    before, lines, cursor = _draw(data)
    is_left_over = cursor > 0 and lines[cursor].endswith(b"\r")
    return before + _without_overwritten(b"\n".join(lines[: cursor if is_left_over else cursor + 1]))


def _draw(data: bytes) -> tuple[bytes, list[bytearray], int]:
    """Returns what came before the cursor last moved above the first line, the lines since then, and the cursor's line."""
    before, lines, cursor = bytearray(), [bytearray()], 0
    for index, part in enumerate(_MOVE.split(data)):
        if index % 2 == 0:
            lines[cursor] += part.replace(_ERASE_LINE, b"\r")
        elif part == b"\n":
            lines[cursor] = lines[cursor].removesuffix(b"\r")
            cursor += 1
            if cursor == len(lines):
                lines.append(bytearray())
            else:
                lines[cursor] += b"\r"
        elif (count := int(part[2:-1] or 1)) <= cursor:
            cursor -= count
        else:
            before += _joined(lines, cursor) + part
            lines, cursor = [bytearray()], 0
    return bytes(before), lines, cursor


def _joined(lines: list[bytearray], cursor: int) -> bytes:
    back = b"\x1b[A" * (len(lines) - 1 - cursor)
    to_start = b"\r" if back and lines[cursor].endswith(b"\r") else b""
    return _without_overwritten(b"\n".join(lines)) + back + to_start


def _without_overwritten(data: bytes) -> bytes:
    """Drops the text that a carriage return overwrites. The return stays, because the line may have begun earlier."""
    if b"\r" not in data or data.count(b"\r") == data.count(b"\r\n"):
        return data
    return b"\n".join([line[max(0, line.rstrip(b"\r").rfind(b"\r")) :] for line in data.split(b"\n")])
