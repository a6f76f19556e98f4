"""Reads documents from an argument, from `@FILE`, or from standard input (`-`)."""

import json
import math
import re
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..decoding import decode
from ..values import MAX_NUMBER_LENGTH, ExactNumber, describe

FENCES = ("```", "~~~")
_MAX_BYTES = 2**30
_BLANKS = re.compile(r"[\s\ufeff]*")
_NOT_JSON = {
    "a comment": ("#", "//", "/*", "<!--"),
    "a Markdown code fence": FENCES,
}
_BLOCK_COMMENT = re.compile(r"\A\s*/\*.*?\*/", re.DOTALL)
_OBJECT_LINE = re.compile(r'\[?\{\s*"[^"].*\}[,\]]?')


def source_of(argument: str) -> str:
    """How a message refers to an argument."""
    if argument == "-":
        return "standard input"
    return argument[1:] if argument.startswith("@") else "the argument"


def read_text(argument: str, encoding: str = "UTF-8", way_out: str = "Save it as UTF-8") -> str:
    """The text that an argument stands for, without a byte-order mark.

    :param way_out: what to do about a file in another encoding
    """
    if not _is_file(argument):
        return argument.removeprefix("\ufeff")
    source, content = source_of(argument), _read_bytes(argument)
    if content.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        raise ValueError(f"{source} is a workbook or an archive; save it as CSV")
    try:
        return decode(content, encoding)
    except LookupError:
        raise ValueError(
            f"--encoding {encoding}: unknown encoding; use a name such as utf-8, cp1250 or shift_jis"
        ) from None
    except ValueError as error:
        raise ValueError(f"{source} {error}. {way_out}") from None


def _is_file(argument: str) -> bool:
    return argument == "-" or argument.startswith("@")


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
            raise ValueError(f"the config in {source} is not JSON ({_problem(error)}); {allowed}") from None
        except ValueError as error:
            raise ValueError(f"the config in line {_line(text, start)} of {source}: {error}") from None
        for config in document if isinstance(document, list) else [document]:
            if not isinstance(config, dict):
                line = _line(text, start)
                raise ValueError(f"the config in line {line} of {source} is {describe(config, 60)}; {allowed}")
            configs.append(config)
    if end == 0:
        raise ValueError(f"the config in {source} is empty; {allowed}. Leave it out for work without a config")
    return configs


def _problem(error: Exception) -> str:
    if not isinstance(error, json.JSONDecodeError):
        return str(error)
    if kind := _not_json(error.doc, error.pos):
        return f"line {error.lineno} has {kind}; remove it"
    if error.doc.startswith(("}", "]"), error.pos) and error.doc[: error.pos].rstrip().endswith(","):
        return f"a trailing comma comes before the bracket in line {error.lineno}; remove it"
    line = error.doc[error.pos - error.colno + 1 :].partition("\n")[0]
    return f"{error} in {describe(line, 60)}"


def read_value(argument: str, as_text: bool) -> str:
    """A key's value as JSON text. JSON stays as it was written, so that 1.10 does not become 1.1."""
    text, source = read_text(argument), source_of(argument)
    if as_text:
        return json.dumps(text)
    if _is_file(argument) and not text.strip():
        raise ValueError(f"{source} is empty; expected JSON or text. To store an empty text, add --text")
    try:
        json.loads(text, object_pairs_hook=_object, parse_int=str, parse_constant=_refuse)
    except (ValueError, RecursionError) as error:
        is_named_json = argument.startswith("@") and argument.lower().endswith(".json")
        if is_named_json or looks_like_json(_BLOCK_COMMENT.sub("", text).splitlines()):
            raise ValueError(
                f"the value in {source} is not JSON ({_problem(error)}). Correct it, or store it as text with --text"
            ) from None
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
    if not isinstance(value, ExactNumber):
        return value
    if not fits_a_float(value.text):
        raise ValueError(f"{field!r} is {value.text}; use a finite 64-bit number, null or a string")
    return value if len(value.text) <= MAX_NUMBER_LENGTH else float(value)


def fits_a_float(text: str) -> bool:
    """Whether a number reaches the worker without becoming infinite or zero."""
    number = float(text)
    return math.isfinite(number) and (number != 0 or not re.match(r"[^eE]*[1-9]", text))


def _line(text: str, position: int) -> int:
    return text.count("\n", 0, position) + 1


def _skip_blanks(text: str, position: int) -> int:
    blanks = _BLANKS.match(text, position)
    return blanks.end() if blanks else position


def _refuse(constant: str) -> None:
    raise ValueError(f"it has {constant}; use a finite number, null or a string")
