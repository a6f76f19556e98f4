import json
import os
import subprocess
from pathlib import Path

import pytest

import ringrift
from ringrift.cli import tables
from ringrift.cli.inputs import parse_configs, read_text, read_value, source_of

from .programs import RINGRIFT, Command, working


def read_configs(argument: str) -> list[dict[str, object]]:
    return parse_configs(read_text(argument), source_of(argument))


def test_the_command_answers_scripts(command: Command) -> None:
    assert "leader      n-0" in command("status")
    assert json.loads(command("status", "--json"))["waiting_for_room"] == {}
    assert command("leader") == "n-0\n"
    assert command("--version").startswith("ringrift 0.")
    assert json.loads(command("members", "--json"))["members"][0]["node_id"] == "n-0"
    command("kv", "put", "cli", '{"a": 1}')
    assert command("kv", "get", "cli") == '{"a": 1}\n'
    command("kv", "get", "nothing", status=1)
    command("kv", "get", status=2)
    work = command("work", "add", "by-hand", "{}", "--heartbeat-seconds", "5").strip()
    assert work in command("work", "list", "--status", "pending")
    assert json.loads(command("work", "get", work, "--json"))["retry_seconds"] == 5

    locked = [*RINGRIFT, "lock", "cli", "--", "sh", "-c", "echo $RINGRIFT_LOCK_TOKEN; exit 3"]
    ended = subprocess.run(locked, capture_output=True, timeout=60, check=False)
    assert ended.returncode == 3 and int(ended.stdout) > 0


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
@pytest.mark.parametrize(
    "text", ['{"a": "ü"}\r\n\r\n{"a": "\u2028"}\r\n', '[\n{"a": "ü"},\n{"a": "\u2028"}\n]'], ids=["lines", "list"]
)
def test_configs_are_read_from_files(tmp_path: Path, text: str, encoding: str) -> None:
    (tmp_path / "sweep").write_bytes(text.encode(encoding))

    assert read_configs(f"@{tmp_path}/sweep") == [{"a": "ü"}, {"a": "\u2028"}]


@pytest.mark.parametrize(
    ("argument", "problem"),
    [
        ("", "config in the argument is empty"),
        ("epochs: 3", "config in the argument is not JSON.*'epochs: 3'.*expected a JSON object"),
        ('{"a": 1}\n{"a": }', "line 2 column 7"),
        ('{"a": 1}\n7', "config in line 2 of the argument is 7"),
        ('{}\n{"a": {"b": [1e999]}}', "line 2 of the argument: 'b' is 1e999"),
        ('{"a": 1e-999}', "'a' is 1e-999"),
        ('{"a": NaN}', "'a' is NaN"),
        ('{"a": 1, "a": 2}', "'a' appears twice"),
        ("@missing.json", "missing.json cannot be read: No such file"),
    ],
)
def test_a_bad_config_is_named(argument: str, problem: str) -> None:
    with pytest.raises(ValueError, match=problem):
        read_configs(argument)


@pytest.mark.parametrize(
    ("name", "text", "problem"),
    [
        ("c", '// limits\n{"a": 1}', "line 1 has a comment"),
        ("c", '/*\n limits\n*/\n{\n"a": 1\n}', "line 1 has a comment"),
        ("c", '```json\n{"a": 1}\n```', "code fence"),
        ("c", '{"a": 1,\n}', "trailing comma"),
        ("c", '{"a": NaN}', "it has NaN"),
        ("c", '{"a": [1', "line 1 column 9"),
        ("c", " \n", "is empty"),
        ("c.JSON", "a: 1", "not JSON"),
    ],
)
def test_a_value_that_is_meant_as_json_is_not_stored_as_text(
    tmp_path: Path, name: str, text: str, problem: str
) -> None:
    (tmp_path / name).write_text(text)

    with pytest.raises(ValueError, match=f"{problem}.*--text"):
        read_value(f"@{tmp_path / name}", as_text=False)
    assert json.loads(read_value(f"@{tmp_path / name}", as_text=True)) == text


def test_a_sweep_adds_an_item_for_each_line(client: ringrift.Client, command: Command, work_type: str) -> None:
    sweep = "".join(json.dumps({"seed": seed}) + "\n" for seed in range(1001)).encode("utf-8-sig")

    command("work", "add", work_type, "-", stdin=sweep + b"{", status=2)
    assert not list(client.work.list(work_type=work_type))

    ids = command("work", "add", work_type, "-", "--id", work_type, stdin=sweep).split()
    assert ids == [f"{work_type}-{number}" for number in range(1, 1002)]
    assert client.work.get(ids[-1]).config == {"seed": 1000}


def test_values_are_stored_as_they_were_written(client: ringrift.Client, command: Command, tmp_path: Path) -> None:
    (tmp_path / "c.json").write_text('{"a": [1.10, 1e400]}', encoding="utf-8-sig")

    for value, stdin, shown in [
        (f"@{tmp_path}/c.json", b"", '{"a": [1.10, 1e400]}'),
        ("-", b"\xef\xbb\xbf1.10\n", "1.10"),
        ('"@home"', b"", "@home"),
        ("NaN", b"", "NaN"),
    ]:
        command("kv", "put", "written", value, stdin=stdin)
        assert command("kv", "get", "written") == shown + "\n"

    command("kv", "put", "written", "--text", "[main]")
    for refused in (b'{"a": 1,}', b'{"a": 1, "a": 2}', b"Z\xfcrich", b""):
        command("kv", "put", "written", "-", stdin=refused, status=2)
    assert client.kv.get("written") == "[main]"


def test_all_keys_are_listed(client: ringrift.Client, command: Command) -> None:
    for number in range(5):
        client.kv.put(f"listed/{number}", "x" * 300_000)

    assert len(command("kv", "list", "listed/").splitlines()) == 6
    for number in range(5):
        client.kv.delete(f"listed/{number}")


def test_failed_work_runs_again_with_its_dependants(client: ringrift.Client, command: Command, work_type: str) -> None:
    repaired = False
    client.worker(work_type)(lambda work: [1 / repaired, *(client.work.get(it).result for it in work.inputs)])

    first = client.work.submit(work_type, max_attempts=1)
    second = client.work.submit(work_type, depends_on=first)
    with working(client):
        assert client.work.wait(second.work_id, 60).status == "failed"
        repaired = True

        assert command("work", "retry", first.work_id).split() == [first.work_id, second.work_id]
        assert client.work.wait(second.work_id, 60).result == [1, [1]]
    with pytest.raises(ringrift.WrongState):
        client.work.retry(first.work_id)
    assert "There is no work" in command("work", "retry", "nothing", status=1)


def test_a_type_is_limited_paused_and_counted(client: ringrift.Client, command: Command, work_type: str) -> None:
    def claim() -> int:
        body = {"node_id": "n-0", "work_types": [work_type], "max": 10}
        return len(client.request("POST", "/work/claim", body=body)["items"])

    items = client.work.submit_many([ringrift.new_work(work_type) for _ in range(3)])
    assert client.work.get(items[0].work_id).pending_reason == "no_worker"

    command("work", "pause", work_type)
    assert claim() == 0
    assert " is paused" in command("work", "list", "--type", work_type)
    command("work", "resume", work_type)
    command("work", "limit", work_type, "2")
    assert claim() == 2
    [counts] = [it for it in client.work.types() if it.work_type == work_type]
    assert (counts.pending, counts.claimed, counts.limit, counts.paused) == (1, 2, 2, False)
    assert work_type in command("work", "types")
    command("work", "limit", work_type, "none")
    assert claim() == 1


def test_a_cordoned_node_gets_no_work(client: ringrift.Client, command: Command, work_type: str) -> None:
    claim = {"node_id": "elsewhere", "work_types": [work_type]}
    item = client.work.submit(work_type)

    assert command("cordon", "elsewhere", "--reason", "a bad GPU") == "elsewhere is cordoned, and holds no work\n"
    assert not client.request("POST", "/work/claim", body=claim)["items"]
    command("uncordon", "elsewhere")
    assert client.request("POST", "/work/claim", body=claim)["items"]
    assert item.work_id in command("cordon", "elsewhere", "--ttl", "5")
    with pytest.raises(ringrift.WrongState):
        client.cordon("elsewhere", if_idle=True)


def test_unknown_names_get_a_warning(client: ringrift.Client, work_type: str, caplog: pytest.LogCaptureFixture) -> None:
    client.work.submit(work_type)
    client.work.resume(work_type)
    client.uncordon("n-0")
    assert not caplog.messages

    client.work.resume(work_type.upper())
    assert not list(client.work.list(work_type=work_type + "s"))
    client.uncordon("n0")
    assert [message.partition("Did you mean ")[2] for message in caplog.messages] == [
        f"{name!r}?" for name in (work_type, work_type, "n-0")
    ]


def test_an_ascii_locale_and_a_closed_pipe_do_no_harm(client: ringrift.Client) -> None:
    ascii_only = {**os.environ, "LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0"}
    value = {"text": "\u00fc\U0001f600"}
    put = [*RINGRIFT, "kv", "put", "locale-\u00fc", json.dumps(value, ensure_ascii=False)]
    reading, writing = os.pipe()
    os.close(reading)
    ended = subprocess.run(put, env=ascii_only, stdout=writing, stderr=subprocess.PIPE, timeout=60, check=False)
    os.close(writing)

    assert (ended.returncode, ended.stderr) == (0, b"")
    assert client.kv.get("locale-\u00fc") == value
    shown = subprocess.check_output([*RINGRIFT, "kv", "get", "locale-\u00fc"], env=ascii_only, timeout=60)
    assert json.loads(shown) == value


def test_tables_fit_their_terminal_and_show_control_characters(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tables, "columns_of", lambda _: 32)
    rows = [
        {"key": "\u8a9e\u8a9e", "value": "\x1b[2J" + "x" * 99, "version": 1},
        {"key": "e\u0301", "value": "a\tb\r\nc", "version": 2},
    ]

    assert tables.table(rows, ["key", "value", "version"]).splitlines() == [
        "KEY   VALUE              VERSION",
        "\u8a9e\u8a9e  \\x1b[2Jxxxxxxx...  1",
        "e\u0301     a\\tb               2",
    ]


def test_json_lines_with_one_line_are_a_sweep_too(command: Command, tmp_path: Path, work_type: str) -> None:
    file = tmp_path / "sweep.jsonl"
    file.write_text('{"n": 1}\n')

    assert command("work", "add", work_type, f"@{file}", "--id", work_type).split() == [f"{work_type}-1"]
