"""Reads documents from an argument, from `@FILE`, or from standard input (`-`)."""

from __future__ import annotations

import json
import logging
import math
import re
import sys
from collections.abc import Callable, Sequence
from contextlib import suppress
from decimal import Decimal
from pathlib import Path
from typing import Any

from ..values import describe
from .tables import ExactNumber

FENCES = ("```", "~~~")
_MAX_BYTES = 2**30
_BLANKS = re.compile(r"[\s\ufeff]*")
_NOT_JSON = {
    "a comment": ("#", "//", "/*", "<!--"),
    "a Markdown code fence": FENCES,
}
_OBJECT_LINE = re.compile(r'\[?\{\s*"[^"].*\}[,\]]?')

log = logging.getLogger("ringrift")


def source_of(argument: str) -> str:
    """How a message refers to an argument."""
    if argument == "-":
        return "standard input"
    return argument[1:] if argument.startswith("@") else "the argument"


def read_text(argument: str, encoding: str | None = None, may_be_csv: Callable[[str], bool] | None = None) -> str:
    """The text that an argument stands for, without a byte-order mark.

    :param may_be_csv: whether a text is CSV, which Excel saves in the encoding of Windows
    """
    if argument != "-" and not argument.startswith("@"):
        return argument.removeprefix("\ufeff")
    source, content = source_of(argument), _read_bytes(argument)
    if content.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        raise ValueError(f"{source} is a workbook or an archive; save it as CSV")
    try:
        return content.decode(encoding or json.detect_encoding(content)).removeprefix("\ufeff")
    except LookupError:
        raise ValueError(
            f"--encoding {encoding}: unknown encoding; use a name such as utf-8, cp1250 or shift_jis"
        ) from None
    except UnicodeDecodeError as error:
        with suppress(UnicodeDecodeError):
            is_undeclared = not encoding and json.detect_encoding(content) == "utf-8"
            if may_be_csv and is_undeclared and may_be_csv(text := content.decode("cp1252")):
                log.warning("%s is not UTF-8, and is read as Windows-1252. If that is wrong, use --encoding.", source)
                return text
        way_out = "Save it as UTF-8" + (", or use --encoding" if may_be_csv else "")
        raise ValueError(
            f"{source} is not {encoding or 'UTF-8 or UTF-16'} text: {error.reason} at byte {error.start}. {way_out}"
        ) from None


def _read_bytes(argument: str) -> bytearray:
    source, content = source_of(argument), bytearray()
    try:
        with sys.stdin.buffer if argument == "-" else Path(source).expanduser().open("rb") as stream:
            while part := stream.read(2**20):
                content += part
                if len(content) > _MAX_BYTES:
                    raise ValueError(f"{source} has more than {_MAX_BYTES // 2**30} GiB: split it")
    except OSError as error:
        raise ValueError(
            f"{source} cannot be read: {error.strerror}. For a string that begins with @, add JSON quotes: '\"{argument}\"'"
        ) from None
    return content


def looks_like_json(lines: Sequence[str]) -> bool:
    """Whether these first lines are meant as JSON, even if a comment, a code fence or a sentence comes before it."""
    content = [text for line in lines if (text := line.strip()) and not _not_json(text)]
    return bool(content) and (
        content[0][0] in "{[" or content[1:2] in (["["], ["{"]) or any(map(is_json_object, content))
    )


def is_json_object(line: str) -> bool:
    return _OBJECT_LINE.fullmatch(line.strip()) is not None


def _not_json(text: str, position: int = 0) -> str | None:
    return next((kind for kind, marks in _NOT_JSON.items() if text.startswith(marks, position)), None)


def parse_configs(text: str, source: str) -> list[dict[str, Any]]:
    """The configs in one JSON object, in a list of objects, or in JSON Lines."""
    allowed = """expected a JSON object such as '{"epochs": 3}', a list of them, JSON Lines, or CSV"""
    decoder = json.JSONDecoder(object_pairs_hook=_object, parse_float=ExactNumber, parse_constant=ExactNumber)
    configs: list[dict[str, Any]] = []
    end = 0
    while (start := _skip_blanks(text, end)) < len(text):
        try:
            document, end = decoder.raw_decode(text, start)
        except (json.JSONDecodeError, RecursionError) as error:
            if isinstance(error, json.JSONDecodeError) and (kind := _not_json(text, error.pos)):
                raise ValueError(
                    f"line {error.lineno} of {source} has {kind}, which JSON does not allow; remove it"
                ) from None
            problem = f"{error} in {describe(text[start:].splitlines()[0], 60)}"
            raise ValueError(f"the config in {source} is not JSON ({problem}); {allowed}") from None
        except ValueError as error:
            raise ValueError(f"the config in line {_line(text, start)} of {source}: {error}") from None
        for config in document if isinstance(document, list) else [document]:
            if not isinstance(config, dict):
                line = _line(text, start)
                raise ValueError(f"the config in line {line} of {source} is {describe(config, 60)}; {allowed}")
            configs.append(config)
    if not configs:
        raise ValueError(f"the config in {source} is empty; {allowed}. Leave it out for work without a config")
    return configs


def read_value(argument: str) -> str:
    """A key's value as JSON text. JSON stays as it was written, so that 1.10 does not become 1.1."""
    text = read_text(argument)
    try:
        json.loads(text, parse_constant=_refuse)
    except (ValueError, RecursionError) as error:
        if text.lstrip().startswith(("{", "[")):
            log.warning("The value in %s is not JSON (%s), so it is stored as text.", source_of(argument), error)
        return json.dumps(text)
    return text


def _object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    document: dict[str, Any] = {}
    for name, value in pairs:
        if name in document:
            raise ValueError(f"the key {name!r} appears twice; remove one")
        document[name] = _numbers(name, value)
    return document


def _numbers(field: str, value: Any) -> Any:
    """Checks numbers only now, when their field is known."""
    if isinstance(value, list):
        return [_numbers(field, entry) for entry in value]
    return read_float(repr(field), value.text) if isinstance(value, ExactNumber) else value


def read_float(field: str, text: str) -> float:
    """Refuses a number that would reach the worker as something else."""
    number = float(text)
    if not math.isfinite(number) or (number == 0 and Decimal(text) != 0):
        raise ValueError(f"{field} is {text}; use a finite 64-bit number, null or a string")
    return number


def _line(text: str, position: int) -> int:
    return text.count("\n", 0, position) + 1


def _skip_blanks(text: str, position: int) -> int:
    blanks = _BLANKS.match(text, position)
    return blanks.end() if blanks else position


def _refuse(constant: str) -> None:
    raise ValueError(f"{constant} is not JSON")
