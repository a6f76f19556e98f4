"""A sweep that is submitted or collected again loses nothing and repeats nothing."""

from __future__ import annotations

import hashlib
import json
from contextlib import redirect_stdout
from pathlib import Path

import pytest

import ringrift
from ringrift.model import SweepRecord
from ringrift.sweep.reuse import Digest

from .programs import Command, working

FIRST = {"seed": 1, "lr": 1e-05, "layers": [{"width": 8.0, "act": "é"}]}
EQUAL = {"layers": [{"act": "é", "width": 8}], "lr": 0.00001, "seed": 1.0}


def test_equal_configs_continue_a_sweep_and_keep_their_order(client: ringrift.Client, work_type: str) -> None:
    client.worker(work_type)(lambda work: list(work.config))
    with working(client):
        list(client.work.map(work_type, [FIRST, FIRST], name=work_type))
        for configs in ([EQUAL] * 3, iter([EQUAL, FIRST, FIRST])):
            assert list(client.work.map(work_type, configs, name=work_type)) == [list(FIRST), list(FIRST), list(EQUAL)]

    for seed in (2, True, "1"):
        with pytest.raises(ringrift.AlreadyExists, match=f"{work_type}-2"):
            list(client.work.map(work_type, [EQUAL, {**EQUAL, "seed": seed}], name=work_type))


@pytest.mark.parametrize("options", [["--skip-existing"], ["--array", "1-2"]])
def test_the_command_compares_configs_by_value(command: Command, work_type: str, options: list[str]) -> None:
    def add(config: object, status: int = 0) -> str:
        return command("work", "add", work_type, json.dumps(config), "--id", work_type, *options, status=status)

    assert add(FIRST) == add(EQUAL)
    assert "config" in add({**EQUAL, "seed": 2}, status=1)


def test_forgotten_configs_are_compared_by_value_or_as_an_older_client_wrote_them() -> None:
    def differs(recorded: str, encoded: bytes) -> bool:
        (digest := Digest()).add(encoded)
        return digest.differs(SweepRecord("s", "t", submitted=1, digest=recorded, forgotten={"completed": 1}))

    first = b'{"b":1,"a":2}'
    assert not differs(Digest().add(first), b'{"a":2.0,"b":1}')
    assert differs(Digest().add(first), b'{"a":1,"b":2}')
    assert not differs(f"py:1:{hashlib.sha256(first).hexdigest()}", first)


def test_a_repeated_collection_writes_each_result_once(
    client: ringrift.Client, command: Command, work_type: str, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    file = tmp_path / "results.jsonl"
    collect = ("work", "results", "--sweep", work_type, "--collect")
    client.worker(work_type)(lambda work: 0.5)

    def run_sweep() -> None:
        command("work", "add", work_type, "--array", "1-5", "--id", work_type, "--hold")
        with working(client):
            command("work", "wait", "--sweep", work_type)

    def append(status: int = 0) -> list[str]:
        with file.open("a") as stream, redirect_stdout(stream):
            command(*collect, status=status)
        return file.read_text().splitlines()

    run_sweep()
    lines = append()
    assert sorted(json.loads(line)["number"] for line in lines) == [1, 2, 3, 4, 5]
    assert len(command(*collect).splitlines()) == 5 and "printed again" in caplog.text

    # What the file has is not missing, even if the cluster no longer has it.
    client.work.delete(f"{work_type}-1")
    for tail in ("", "\n", "\n" + lines[2][:4], "\n" + lines[2][:-9]):
        file.write_text("\n".join(lines[:2]) + tail)
        assert append() == lines
    file.write_text(f"{lines[0]}\nmy note")
    assert append() == [lines[0], "my note", *lines[1:]]

    # A new sweep under the same name has new results, and old lines do not stand in for them.
    client.work.delete_many(sweep=work_type)
    run_sweep()
    client.work.delete(f"{work_type}-1")
    assert len(append(status=1)) == 6 + 4
