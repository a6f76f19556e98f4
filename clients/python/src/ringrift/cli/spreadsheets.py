"""Reads CSV as spreadsheets save it. What could be read in two ways is refused, with the option that decides it."""

import csv
import io
import itertools
import logging
import re
import shlex
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any

from ..values import describe
from .cells import CellReader, Column, is_numeric
from .inputs import FENCES, looks_like_json

Row = tuple[int, list[str]]

_DELIMITERS = "\t;,|"
_SAMPLE_ROWS = 100
_DECLARED = re.compile(r'"?sep=(.)"?[,;\t]*(?:\n|$)', re.IGNORECASE)
_TOTAL = re.compile(r"((grand )?totals?|sum|summe|gesamt):?", re.IGNORECASE)
_YAML = re.compile(r"---|- |[\w-]+:\s")
# Decoded text has no lone surrogate, so this one can mark places in it.
_MARK = "\ud800"

log = logging.getLogger("ringrift")


def looks_like_csv(text: str) -> bool:
    """For input whose name does not tell."""
    start = text[:100_000].lstrip("\ufeff \t\r\n")
    lines = start.splitlines()
    is_lone_header = start.endswith("\n") and not re.search("[=:]", start)
    return (
        (len(lines) > 1 or is_lone_header)
        and not looks_like_json(lines)
        and not _YAML.match(start)
        and _delimiter("\n".join(lines)) is not None
    )


def read_csv(
    text: str, source: str, delimiter: str | None = None, decimal: str | None = None, as_text: Sequence[str] = ()
) -> list[dict[str, Any]]:
    """One config for each row. The header names its fields.

    :param as_text: columns whose cells stay text
    """
    text = re.sub(r"\r+\n|\r", "\n", text.lstrip("\ufeff").rstrip("\x1a"))
    if declared := _DECLARED.match(text):
        text, delimiter = "\n" + text[declared.end() :], delimiter or declared[1]
    delimiter = delimiter or _delimiter(text) or ","
    try:
        (line, header), *rows = _without_title(list(_rows(text, delimiter, strict=True)), source, as_text)
        columns = _columns(line, header, rows, source)
        if unknown := [name for name in as_text if name not in columns]:
            raise ValueError(f"--text {unknown[0]} names no column; the columns are {', '.join(columns)}")
        rows = _without_repeated_header(header, rows, source, as_text)
        if rows and header[0].strip() not in as_text:
            _refuse_totals(header[0].strip(), rows[-1])
        marked = _with_marked_spaces([(line, header), *rows], text, delimiter)
        cells = {name: _column(marked, index, is_text=name in as_text) for name, index in columns.items()}
        reader = CellReader([column for name, column in cells.items() if name not in as_text], delimiter, decimal)
        values = [
            [cell or None for _, cell in column] if name in as_text else reader.read(name, column)
            for name, column in cells.items()
        ]
    except ValueError as error:
        raise ValueError(f"{source}: {error}") from None
    return [dict(zip(columns, row, strict=True)) for row in zip(*values, strict=True)]


def _rows(text: str, delimiter: str, strict: bool) -> Iterator[Row]:
    """The rows that are not blank, each with the line on which it begins."""
    csv.field_size_limit(max(csv.field_size_limit(), len(text)))
    reader = csv.reader(io.StringIO(text), delimiter=delimiter, skipinitialspace=delimiter != " ", strict=strict)
    line = 1
    try:
        for cells in reader:
            if any(map(str.strip, cells)):
                yield line, cells
            line = reader.line_num + 1
    except csv.Error as error:
        if strict:
            raise ValueError(f"line {line} is not CSV ({error}); check its quotes") from None


def _refuse_totals(first_column: str, last: Row) -> None:
    line, (label, *cells) = last
    if _TOTAL.fullmatch(label.strip()) and any(is_numeric(cell.strip()) for cell in cells):
        raise ValueError(
            f"line {line} begins with {label!r}, like a row of totals. "
            f"Delete it, or confirm that it is a work item with --text {shlex.quote(first_column)}"
        )


def _with_marked_spaces(rows: list[Row], text: str, delimiter: str) -> list[Row]:
    """Marks the spaces around unquoted cells, because the csv module does not tell which cells had quotes."""
    inside = rf"[^\n{re.escape(delimiter)}]"
    marked, count = re.subn(rf'(?<!{inside})(?= +(?![ "]))|(?<= )(?!{inside})', _MARK, text)
    cells = dict(_rows(marked, delimiter, strict=False) if count and delimiter != " " else rows)
    return [(line, cells[line]) for line, _ in rows]


def _column(marked: list[Row], index: int, is_text: bool) -> Column:
    """The cells below the header, without padding. In a text column, only what its header has too is padding."""
    (_, name), *cells = ((line, _cell(row, index)) for line, row in marked)
    indent = len(name) - len(name.lstrip(f"{_MARK} ")) - 1 if name.startswith(_MARK) else 0
    padding = re.compile(rf"^{_MARK} {{0,{indent}}}|{_MARK}" if is_text else rf"^{_MARK} +| +{_MARK}\Z|{_MARK}")
    return [(line, padding.sub("", cell)) for line, cell in cells]


def _without_repeated_header(header: list[str], rows: list[Row], source: str, as_text: Sequence[str]) -> list[Row]:
    """Concatenated files repeat their header. But in a single column of text, the same word may well be a value."""
    repeats = {line for line, cells in rows if cells[1:] == header[1:] and cells[0].lstrip("\ufeff") == header[0]}
    if not repeats:
        return rows
    others = [row for row in rows if row[0] not in repeats]
    if sum(map(bool, header)) == 1 and not (others and all(is_numeric(cells[0]) for _, cells in others)):
        name = "".join(header).strip()
        if name not in as_text:
            raise ValueError(
                f"line {min(repeats)} equals the header. "
                f"Delete it, or confirm that it is a work item with --text {shlex.quote(name)}"
            )
        return rows
    log.warning(
        "%s: skipped %d repeated header row(s), first in line %d. To submit such a row, use JSON Lines.",
        source,
        len(repeats),
        min(repeats),
    )
    return others


def _delimiter(text: str) -> str | None:
    """The delimiter that gives most rows the same number of cells. None if there seems to be only one column."""
    shares: dict[str, float] = {}
    for delimiter in _DELIMITERS:
        sample = itertools.islice(_rows(text[:1_000_000], delimiter, strict=False), _SAMPLE_ROWS)
        rows = [cells for _, cells in sample]
        if delimiter == "\t" and rows and len(rows[0]) == 1 and not any(any(cells[:-1]) for cells in rows):
            continue  # These tabs indent the text of a single column.
        lengths = list(map(len, rows))
        for length, count in Counter(length for length in lengths if length > 1).most_common(1):
            # The header counts for more, because it has no decimal commas and is never cut short.
            share = count / len(lengths) + (0.5 if lengths[0] >= length else 0)
            if share >= 0.5:
                shares[delimiter] = share
    return max(shares, key=shares.__getitem__, default=None)


def _without_title(rows: list[Row], source: str, as_text: Sequence[str]) -> list[Row]:
    """A title fills only the first cell of its row. The row is padded like the others, or a blank one follows."""
    if not rows:
        raise ValueError("it is empty; expected a header and a row for each work item")
    top_line, (top, *_) = rows[0]
    if top.startswith(FENCES):
        raise ValueError(f"line {top_line} has a Markdown code fence; remove it, and the closing one")
    first = next((index for index, (_, cells) in enumerate(rows) if any(map(str.strip, cells[1:]))), 0)
    if first == 0:
        is_set_apart = len(rows) > 1 and rows[1][0] > top_line + 1
        if not any(rows[0][1][1:]) and (is_set_apart or top.startswith("#")) and top.strip() not in as_text:
            raise ValueError(
                f"line {top_line} has {describe(top, 40)}, which may be a title or the column's name. Delete a title. "
                f"After a name, delete any empty line, or keep the column as text with --text {shlex.quote(top.strip())}"
            )
        return rows
    line, cells = rows[first - 1]
    if len(cells) == 1 and rows[first][0] == line + 1 and not cells[0].startswith("#"):
        raise ValueError(
            f"line {line} has one cell, and line {line + 1} has {len(rows[first][1])}. "
            "Delete the lines above the header, quote cells that contain a delimiter, or use --delimiter"
        )
    log.warning("%s: line %d is read as the header; the lines above it are skipped.", source, rows[first][0])
    return rows[first:]


def _columns(line: int, header: list[str], rows: list[Row], source: str) -> dict[str, int]:
    """The position of each named column."""
    columns: dict[str, int] = {}
    for index in range(max([len(header), *(len(cells) for _, cells in rows)])):
        name = _cell(header, index).strip()
        if name in columns:
            raise ValueError(f"line {line} names the column {name!r} twice; rename one")
        if re.fullmatch(r"[-+]?\d[\d.,]*([eE][-+]?\d+)?", name):
            raise ValueError(f"line {line} has the number {name}; the first row has to name the columns")
        if name:
            columns[name] = index
        elif filled := next(((at, cells[index]) for at, cells in rows if _cell(cells, index).strip()), None):
            if index > 0 or not _are_row_numbers([cells[0] for _, cells in rows]):
                raise ValueError(
                    f"line {filled[0]} has {describe(filled[1], 40)} in column {index + 1}, which line {line} does not name. "
                    "Name the column, delete any rows above the header, or quote cells that contain a delimiter"
                )
            log.warning("%s: the first column has no name, and is skipped as row numbers.", source)
    return columns


def _are_row_numbers(cells: list[str]) -> bool:
    """pandas counts from 0, and R from 1. Any other numbers may be ids."""
    return any(cells == [str(start + index) for index in range(len(cells))] for start in (0, 1))


def _cell(cells: list[str], index: int) -> str:
    return cells[index] if index < len(cells) else ""
