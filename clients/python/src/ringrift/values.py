"""Turns users' values into JSON: results, configs, keys and progress."""

import argparse
import base64
import dataclasses
import datetime
import decimal
import enum
import json
import logging
import math
import numbers
import os
import re
import reprlib
import types
import uuid
from collections import Counter, deque
from collections.abc import Iterable, Mapping, Sequence, Set, ValuesView
from contextlib import suppress
from typing import Any

MAX_PROGRESS_BYTES = 4_096
# Agents refuse numbers of more than 64 characters, and documents that are nested more than 32 deep.
MAX_NUMBER_LENGTH = 63
_MAX_INTEGER = 10**MAX_NUMBER_LENGTH
_MAX_DEPTH = 32
_SHORT_TEXT = 200
# The json module cannot write a number's own digits, so a marked string stands in for them.
_MARK = uuid.uuid4().hex
_MARKED = re.compile(f'"{_MARK}([^"]*)"')
_MAX_WARNINGS = 50

log = logging.getLogger("ringrift")
_warned: set[tuple[Any, ...]] = set()


class ExactNumber(float):
    """A number that remembers how it was written, so that 1.10 is not stored or shown as 1.1."""

    def __init__(self, text: str) -> None:
        self.text = text


class Digits:
    """An `ExactNumber` on its way to an `ExactEncoder`. It is no float, because the json module writes those itself."""

    def __init__(self, number: ExactNumber) -> None:
        self.text = number.text


class ExactEncoder(json.JSONEncoder):
    """Also writes `Digits`."""

    def default(self, o: Any) -> Any:
        return _MARK + o.text if isinstance(o, Digits) else super().default(o)

    def encode(self, o: Any) -> str:
        return _MARKED.sub(r"\1", text) if _MARK in (text := super().encode(o)) else text


_ENCODER = ExactEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))


def encode(value: Any) -> bytes:
    """Writes a value as JSON, after converting what JSON lacks as `plain` does.

    :raises ValueError: the value cannot be converted; the message says which part
    """
    try:
        return _dumps(value)
    except TypeError, ValueError, RecursionError:
        return _dumps(plain(value))


def plain(value: Any) -> Any:
    """Copies a value into JSON's own types.

    NaN, infinities, paths, times, UUIDs and decimals become text, and bytes become Base64, as in the Java client.
    Durations become seconds. Dataclasses become objects. Sets, arrays and tensors become lists.
    A Series of pandas becomes an object by label, or a list if its labels are 0, 1, 2 and so on.

    :raises ValueError: a part has no such form; the message says which
    """
    return _Converter().convert(value, ())


def as_config(value: Any) -> Any:
    """Like `plain`, but it warns of each part that arrives as another type, and refuses numbers that JSON lacks.

    :raises ValueError: the message names the field
    """
    return _copy(value) if _is_json(value, _MAX_DEPTH) else _Checker("config", refuse_numbers=True).check(value)


def as_stored(value: Any) -> Any:
    """Like `plain`, but it warns of each part of a key's value that is read back as another type."""
    return value if _is_json(value, _MAX_DEPTH) else _Checker("value", refuse_numbers=False).check(value)


def as_progress(value: Any) -> Any:
    """Like `plain`, but it also refuses a value that is too large.

    :raises ValueError: the message has the cause and the way out
    """
    try:
        converted = plain(value)
    except ValueError as error:
        raise ValueError(f"The progress is not JSON: {error}. Convert it yourself, or leave it out.") from None
    if (size := len(_dumps(converted))) > MAX_PROGRESS_BYTES:
        raise ValueError(
            f"The progress has {size} bytes of JSON and may have {MAX_PROGRESS_BYTES}: "
            "report a count, or store it elsewhere and report its location."
        )
    return converted


def describe(value: Any, limit: int = _SHORT_TEXT) -> str:
    """A short `repr` that does not fail."""
    shortener = reprlib.Repr()
    shortener.maxstring = shortener.maxother = limit
    shortener.maxlevel = 3
    shortener.maxdict = 20
    try:
        return cut(shortener.repr(value), limit)
    except Exception:  # noqa: BLE001 (a user's object may raise anything)
        return f"<{type(value).__name__}>"


def cut(text: str, limit: int) -> str:
    """Shortens a text to `limit` characters. Its beginning and its end stay."""
    if len(text) <= limit:
        return text
    gap = " [...] "
    half = (limit - len(gap)) // 2
    return text[:half] + gap + text[-half:]


def _dumps(value: Any) -> bytes:
    # Escapes would make text in other scripts up to three times as large. Only lone surrogates need them.
    return _ENCODER.encode(value).encode(errors="backslashreplace")


def _is_json(value: Any, depth: int) -> bool:
    """Whether a value consists of JSON's own types, as most do. This is much faster than a conversion."""
    kind = type(value)
    if kind is dict:
        return depth > 0 and all(type(key) is str and _is_json(entry, depth - 1) for key, entry in value.items())
    if kind is list:
        return depth > 0 and all(_is_json(entry, depth - 1) for entry in value)
    if kind is float:
        return math.isfinite(value)
    return kind is str or kind is bool or value is None or (kind is int and abs(value) < _MAX_INTEGER)


def _copy(value: Any) -> Any:
    """Copies JSON's own types. A loop may change one dict for each config, before the first is sent."""
    if type(value) is dict:
        return {key: _copy(entry) for key, entry in value.items()}
    return [_copy(entry) for entry in value] if type(value) is list else value


class _Converter:
    """One conversion."""

    def convert(self, value: Any, path: tuple[str | int, ...]) -> Any:
        try:
            return self._convert(value, path)
        except Exception as error:
            if isinstance(error, _Unfit):
                raise
            raise _Unfit(f"a {type(value).__name__} cannot be written as JSON: {describe(error)}", path) from None

    def _convert(self, value: Any, path: tuple[str | int, ...]) -> Any:
        if value is None or isinstance(value, (bool, Digits)):
            return value
        if isinstance(value, ExactNumber):
            return Digits(value)
        if isinstance(value, str):
            return str.__str__(value)
        if isinstance(value, int):
            return int(value) if abs(value) < _MAX_INTEGER else str(value)
        if isinstance(value, float):
            return float(value) if math.isfinite(value) else json.dumps(value)
        if len(path) >= _MAX_DEPTH:
            raise _Unfit(f"it contains itself, or is nested more than {_MAX_DEPTH} deep", path[:3])
        if isinstance(value, Mapping):
            return self._object(value, path)
        if isinstance(value, (list, tuple)):
            return [self.convert(entry, (*path, index)) for index, entry in enumerate(value)]
        return self._convert(_simpler(value, path), path)

    def _object(self, value: Mapping[Any, Any], path: tuple[str | int, ...]) -> dict[str, Any]:
        converted: dict[str, Any] = {}
        for key, entry in value.items():
            name = self._name(key, path)
            if name in converted:
                raise _Unfit(f"two keys are both written as {name!r}", path)
            converted[name] = self.convert(entry, (*path, name))
        return converted

    def _name(self, key: Any, path: tuple[str | int, ...]) -> str:
        name = self.convert(key, path)
        return name if isinstance(name, str) else _dumps(name).decode()


class _Checker(_Converter):
    """A conversion that changes no type in silence. Tuples count as lists, and NumPy's scalars as numbers."""

    def __init__(self, subject: str, refuse_numbers: bool) -> None:
        self._subject = subject
        self._refuse_numbers = refuse_numbers

    def check(self, value: Any) -> Any:
        try:
            return self.convert(value, ())
        except _Unfit as unfit:
            raise ValueError(f"{self._subject}{_place(unfit.path)}: {unfit.problem}") from None

    def _convert(self, value: Any, path: tuple[str | int, ...]) -> Any:
        converted = super()._convert(value, path)
        if isinstance(value, (int, float)) and isinstance(converted, str) and self._refuse_numbers:
            number = "a number of more than 63 digits" if isinstance(value, int) else converted
            raise _Unfit(f"{number} cannot be sent as JSON; use a finite number, None or a string", path)
        is_same = isinstance(converted, Digits) or (isinstance(converted, (int, float)) and converted == value)
        if not (is_same or value is None or isinstance(value, (str, Mapping, list, tuple))):
            arrives = f"the {type(converted).__name__} {describe(converted, 60)}"
            self._warn(type(value), path, f"is of the type {type(value).__name__}, and arrives as {arrives}")
        return converted

    def _name(self, key: Any, path: tuple[str | int, ...]) -> str:
        name = _Converter()._name(key, path)
        if not isinstance(key, str):
            self._warn(dict, path, f"has the key {describe(key, 60)}, which arrives as the str {describe(name, 60)}")
        return name

    def _warn(self, kind: type, path: tuple[str | int, ...], change: str) -> None:
        """Warns once for each field, however many items a sweep has."""
        field = (self._subject, kind, *(step for step in path if isinstance(step, str)))
        if field not in _warned and len(_warned) < _MAX_WARNINGS:
            _warned.add(field)
            log.warning("%s%s %s. Convert it yourself to avoid this warning.", self._subject, _place(path), change)


class _Unfit(ValueError):
    def __init__(self, problem: str, path: Sequence[str | int]) -> None:
        super().__init__(f"{problem} (at {_place(path)})" if path else problem)
        self.problem = problem
        self.path = path


def _place(path: Iterable[str | int]) -> str:
    return "".join(f"[{step!r}]" for step in path)


def _simpler(value: Any, path: tuple[str | int, ...]) -> Any:
    """One step towards JSON's own types."""
    if isinstance(value, enum.Enum):
        return value.value
    if isinstance(value, (datetime.date, datetime.time)):
        return value.isoformat()
    if isinstance(value, datetime.timedelta):
        return value.total_seconds()
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    if isinstance(value, (uuid.UUID, decimal.Decimal, complex)):
        return str(value)
    if isinstance(value, (bytes, bytearray)):
        return base64.b64encode(value).decode()
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, (argparse.Namespace, types.SimpleNamespace)):
        return vars(value)
    if isinstance(value, Set):
        with suppress(TypeError):
            return sorted(value)
    if isinstance(value, (Set, Sequence, deque, ValuesView)):
        return list(value)
    if hasattr(type(value), "iloc"):
        return _from_pandas(value, path)
    return _by_own_method(value, path)


def _from_pandas(value: Any, path: tuple[str | int, ...]) -> Any:
    """pandas' own conversions drop all but one row or column of each label, and the labels of a Series."""
    for axis, labels in zip(("row", "column"), value.axes, strict=False):
        if not labels.is_unique:
            [(label, count)] = Counter(map(describe, labels)).most_common(1)
            way_out = "call reset_index() first" if axis == "row" else "rename them"
            problem = f"a {type(value).__name__} has {count} {axis}s with the label {label}, and JSON keeps one"
            raise _Unfit(f"{problem}; {way_out}", path)
    entries = _by_own_method(value, path)
    rows = list(value.axes[0])
    is_numbered = all(label == position and not isinstance(label, bool) for position, label in enumerate(rows))
    return entries if len(value.axes) > 1 or is_numbered else dict(zip(rows, entries, strict=True))


def _by_own_method(value: Any, path: tuple[str | int, ...]) -> Any:
    dtype = getattr(value, "dtype", None)
    if fields := getattr(dtype, "names", None):  # NumPy's `tolist` would drop the names of a record's fields.
        return list(value) if value.ndim else {name: value[name] for name in fields}
    if getattr(dtype, "kind", None) in ("M", "m"):  # NumPy's `tolist` would turn these times into bare nanoseconds.
        return value.astype(str).tolist()
    if isinstance(value, numbers.Real):
        return int(value) if isinstance(value, numbers.Integral) else float(value)
    # These are the methods of NumPy and PyTorch, of Pydantic, and of pandas and Transformers.
    for method in ("tolist", "model_dump", "to_dict"):
        if callable(getattr(type(value), method, None)):
            return getattr(value, method)()
    raise _Unfit(f"a {type(value).__name__} cannot be written as JSON", path)
