import enum
import json
import math
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

import ringrift
from ringrift.values import MAX_PROGRESS_BYTES, as_progress, encode, plain
from ringrift.worker.outcome import MAX_ERROR_CHARACTERS, Outcome


@dataclass
class Metrics:
    loss: float
    file: Path


class Phase(enum.Enum):
    TRAIN = "train"


class Scalar:
    """Behaves like a number of NumPy or PyTorch."""

    def __init__(self, value: float) -> None:
        self.value = value

    def tolist(self) -> float:
        return self.value


class Hostile(Exception):
    def __repr__(self) -> str:
        raise RuntimeError

    __str__ = tolist = __repr__


@pytest.mark.parametrize(
    ("value", "written"),
    [
        ([math.nan, math.inf, -math.inf], ["NaN", "Infinity", "-Infinity"]),
        (Metrics(math.nan, Path("/m.pt")), {"loss": "NaN", "file": "/m.pt"}),
        (datetime(2030, 1, 2, 3, tzinfo=UTC), "2030-01-02T03:00:00+00:00"),
        ({date(2030, 1, 2): timedelta(minutes=1.5)}, {"2030-01-02": 90}),
        ({Scalar(3): Scalar(math.nan), None: (1, 2), 0.5: True}, {"3": "NaN", "null": [1, 2], "0.5": True}),
        ([{3, 1, 2}, b"\xff", Phase.TRAIN, Decimal("1.10"), range(2)], [[1, 2, 3], "/w==", "train", "1.10", [0, 1]]),
        (Counter("aab"), {"a": 2, "b": 1}),
        ([2**200, 2**300], [2**200, str(2**300)]),
    ],
)
def test_usual_values_are_written_as_json(value: Any, written: Any) -> None:
    assert plain(value) == written
    assert json.loads(encode([value, math.nan])) == [written, "NaN"]
    assert as_progress(value) == written


class Labels(list):
    @property
    def is_unique(self) -> bool:
        return len(set(self)) == len(self)


class Table:
    """Behaves like a Series of pandas, or with two axes like a DataFrame. Each entry is 7."""

    iloc = None

    def __init__(self, *axes: list[Any]) -> None:
        self.axes = [Labels(axis) for axis in axes]

    def to_dict(self) -> dict[Any, Any]:
        return {column: dict.fromkeys(self.axes[0], 7) for column in self.axes[1]}


class Series(Table):
    def tolist(self) -> list[int]:
        return [7] * len(self.axes[0])


def test_the_labels_of_pandas_are_kept_or_the_value_is_refused() -> None:
    assert plain(Series([0, 1])) == [7, 7]
    assert plain(Series(["loss", "f1"])) == {"loss": 7, "f1": 7}
    assert plain(Series([False, True])) == {"false": 7, "true": 7}
    assert plain(Table([0, 1], ["loss"])) == {"loss": {"0": 7, "1": 7}}
    with pytest.raises(ValueError, match=r"2 rows with the label 0.*reset_index.*\['folds'\]"):
        plain({"folds": Table([0, 1, 0], ["loss"])})
    with pytest.raises(ValueError, match="2 columns with the label 'loss'"):
        plain(Table([0], ["loss", "loss"]))


def test_a_config_stays_as_it_was_handed_over() -> None:
    config: dict[str, Any] = {"model": {"layers": [1]}}
    item = ringrift.new_work("a", config)

    config["model"]["layers"].append(2)

    assert item["config"] == {"model": {"layers": [1]}}


def circular() -> list[Any]:
    value: list[Any] = []
    value += [value] * 50
    return value


@pytest.mark.parametrize(
    ("value", "problem"),
    [
        ({"a": [1, object()]}, r"object cannot be written as JSON \(at \['a'\]\[1\]\)"),
        (circular(), "contains itself"),
        ({1: "a", "1": "b"}, "two keys"),
        (Hostile(), "Hostile cannot be written"),
    ],
    ids=["object", "circular", "keys", "hostile"],
)
def test_what_has_no_json_is_refused_as_a_result_and_as_progress(value: Any, problem: str) -> None:
    for convert in (plain, as_progress):
        with pytest.raises(ValueError, match=problem):
            convert(value)


def test_progress_is_kept_whole_or_refused() -> None:
    largest = "x" * (MAX_PROGRESS_BYTES - 2)

    assert as_progress(largest) == largest
    with pytest.raises(ValueError, match="has 4097 bytes of JSON and may have 4096"):
        as_progress(largest + "x")


@pytest.mark.parametrize(
    "error",
    [
        ValueError("x" * 5_000_000),
        ringrift.Retry("x" * 5_000_000, after=math.nan),
        ringrift.GiveUp("\udcff" * 5_000_000),
        Hostile(),
        SystemExit(3),
    ],
    ids=lambda error: type(error).__name__,
)
def test_every_error_becomes_a_text_that_an_agent_takes(error: BaseException) -> None:
    outcome = Outcome.of_error(error, stopping=False)

    assert outcome.kind in ("failed", "fatal")
    assert 0 < len(outcome.error.encode()) < 10 * MAX_ERROR_CHARACTERS


def test_a_huge_message_does_not_hide_where_it_came_from() -> None:
    def culprit() -> None:
        raise ValueError("x" * 100_000)

    with pytest.raises(ValueError) as raised:
        culprit()

    assert "in culprit" in Outcome.of_error(raised.value, stopping=False).error


def test_status_0_is_a_success_unless_the_worker_is_stopping() -> None:
    assert Outcome.of_error(SystemExit(0), stopping=False).kind == "completed"
    assert Outcome.of_error(SystemExit(), stopping=True).kind == "interrupted"


def test_new_work_takes_what_people_write() -> None:
    item = ringrift.new_work("a", depends_on="prepare-7", timeout_seconds=1.5 * 3600, not_before=timedelta(hours=1))

    assert (item["depends_on"], encode(item["timeout_seconds"]), item["retry_seconds"]) == (["prepare-7"], b"5400", 5)
    assert datetime.fromisoformat(item["not_before"]) > datetime.now(UTC) + timedelta(minutes=30)
    with pytest.raises(ValueError, match="timeout_seconds=inf: must be"):
        ringrift.new_work("a", timeout_seconds=math.inf)


def test_a_profiled_thread_goes_on_after_an_interruption() -> None:
    script = """
import sys, time
from ringrift.errors import Interrupted
from ringrift.stop_rule import Interruptible
try:
    with Interruptible() as inside:
        inside.interrupt()
        time.sleep(60)
except Interrupted:
    sys.setprofile(lambda *_: None)
    (lambda: print("went on"))()
"""
    assert subprocess.check_output([sys.executable, "-c", script], timeout=60) == b"went on\n"


def test_text_in_other_scripts_counts_with_its_size_in_utf_8() -> None:
    text = "\u8a9e" * 300_000 + "\\\udcff"
    assert Outcome.of_result(text).kind == "completed"
    assert json.loads(encode(text).decode()) == text


@pytest.mark.parametrize("number", [math.inf, -math.inf, math.nan, 10**63, Scalar(math.nan)])
def test_a_config_with_a_number_that_json_lacks_is_refused(number: Any) -> None:
    with pytest.raises(ValueError, match=r"config\['clip'\]\[1\]: .*use a finite number"):
        ringrift.new_work("a", {"clip": [1, number]})


@pytest.mark.parametrize("value", [Path("/a"), b"a", Decimal("1.5"), {1}, {0: 1.0}, Phase.TRAIN, timedelta(1)], ids=str)
def test_a_change_of_type_in_a_config_gets_one_warning(value: Any, caplog: pytest.LogCaptureFixture) -> None:
    for _ in range(2):
        config = {"changed": [value, value], "same": (1, 0.5, None, True, "a", Counter("a"))}
        assert ringrift.new_work("a", config)["config"] == plain(config)

    [warning] = caplog.messages
    assert warning.startswith("config['changed'][0] ") and "arrives as" in warning
