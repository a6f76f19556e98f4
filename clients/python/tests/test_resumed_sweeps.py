"""A sweep that is submitted or collected again loses nothing and repeats nothing."""

import hashlib
import json
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any

import pytest

import ringrift
from ringrift.cli import main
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


def test_adding_a_sweep_fails_if_none_of_it_will_run(
    client: ringrift.Client, command: Command, work_type: str, capsys: pytest.CaptureFixture[str]
) -> None:
    add = ("work", "add", work_type, "--id", work_type, "--array")
    client.worker(work_type)(lambda work: 1)
    ids = command(*add, "1-3")
    client.work.cancel(f"{work_type}-3")
    assert command(*add, "1-3") == ids, "two items have not ended"
    with working(client):
        command(*add, "1-2", "--wait")

    with pytest.raises(SystemExit, match="1"):
        main([*add, "1-3"])
    refusal = capsys.readouterr().err
    assert "--skip-existing" in refusal and f"ringrift work delete --sweep {work_type}" in refusal
    command(*add, "2", "--json", status=1)
    assert command(*add, "1-3", "--skip-existing") == ids
    assert command(*add, "1-2", "--wait") == "2 completed\n"

    client.work.delete(f"{work_type}-1")
    assert command(*add, "1-3") == ids, "the deleted item runs again"
    command(*add, "2-4")


def test_a_sweep_that_ends_before_its_lost_answer_is_repeated_has_run(
    client: ringrift.Client, command: Command, work_type: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    request = ringrift.AsyncClient.request

    async def repeat_submission(self: ringrift.AsyncClient, method: str, path: str, **options: Any) -> Any:
        if (method, path) == ("POST", f"/work-sweeps/{work_type}"):
            await request(self, method, path, **options)
            await self.work.cancel(f"{work_type}-1")
        return await request(self, method, path, **options)

    monkeypatch.setattr(ringrift.AsyncClient, "request", repeat_submission)

    command("work", "add", work_type, "--id", work_type, "--array", "1")

    assert client.work.sweep(work_type).is_over


def test_a_sweep_without_a_size_says_how_to_complete_it(
    client: ringrift.Client, command: Command, work_type: str
) -> None:
    path = f"/work-sweeps/{work_type}"
    client.request("POST", path, body={"work_type": work_type, "items": [{"number": 1}, {"number": 2}]})
    client.work.cancel_many(sweep=work_type)

    with pytest.raises(ringrift.ResultsMissing, match='"size": 2'):
        list(client.work.results(sweep=work_type))

    client.request("POST", path, body={"work_type": work_type, "size": 2})
    assert len(command("work", "results", "--sweep", work_type).splitlines()) == 2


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
