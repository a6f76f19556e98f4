from pathlib import Path

import pytest

from ringrift import ConfigurationError, cli
from ringrift.settings import Settings


def test_a_pods_variables_say_all_there_is_to_know() -> None:
    settings = Settings.of(
        environment={
            "RINGRIFT_URL": " http://127.0.0.1:1001/ ",
            "RINGRIFT_CLUSTER_AUTH_TOKEN": "secret",
            "RINGRIFT_NODE_ID": "demo-1",
            "RINGRIFT_EPOCH": "7",
        }
    )

    assert settings.urls == ("http://127.0.0.1:1001",)
    assert settings.credential.read() == "secret"
    assert (settings.node_id, settings.epoch, settings.beside_the_agent) == ("demo-1", 7, True)


def test_without_any_the_agent_is_the_one_on_this_machine() -> None:
    settings = Settings.of(environment={"RINGRIFT_URL": " "})

    assert settings.urls == ("http://127.0.0.1:8770",)
    assert settings.credential.read() is None
    assert settings.node_id is None


def test_a_credential_in_a_file_is_read_whenever_it_is_needed(tmp_path: Path) -> None:
    file = tmp_path / "token"
    file.write_text("first\n")
    settings = Settings.of(
        environment={"RINGRIFT_CLUSTER_AUTH_TOKEN_FILE": str(file), "RINGRIFT_CLUSTER_AUTH_TOKEN": "of the past"}
    )
    assert settings.credential.read() == "first"

    file.write_text("second\n")
    assert settings.credential.read() == "second"


def test_the_last_token_is_kept_while_its_file_is_missing(tmp_path: Path, caplog: pytest.LogCaptureFixture) -> None:
    file = tmp_path / "token"
    credential = Settings.of(environment={"RINGRIFT_CLUSTER_AUTH_TOKEN_FILE": str(file)}).credential
    with pytest.raises(ConfigurationError, match=f"RINGRIFT_CLUSTER_AUTH_TOKEN_FILE={file}"):
        credential.read()

    file.write_text("first", encoding="utf-16")
    with pytest.raises(ConfigurationError, match="save it as UTF-8"):
        credential.read()

    file.write_text("first\r\n", encoding="utf-8-sig")
    assert credential.read() == "first"
    file.unlink()
    assert credential.read() == "first"
    file.touch()
    assert credential.read() == "first"
    file.write_text("second\r\n")
    assert credential.read() == "second"
    [warning] = caplog.messages
    assert "Using the previous token" in warning and "first" not in warning


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("RINGRIFT_URL", "127.0.0.1:8770"),
        ("RINGRIFT_URL", "http://a:99999"),
        ("RINGRIFT_URL", ","),
        ("RINGRIFT_NODE_ID", "Node_1"),
        ("RINGRIFT_EPOCH", "-1"),
    ],
)
def test_what_cannot_be_used_is_named_with_what_can(name: str, value: str) -> None:
    with pytest.raises(ConfigurationError, match=f"{name}={value}.*(must be|expected)"):
        Settings.of(environment={name: value})


@pytest.mark.parametrize(
    "arguments",
    [
        ["--url", "http://there", "--timeout", "3", "--json", "-v", "work", "list"],
        ["work", "--url", "http://there", "--timeout", "3", "--json", "-v", "list"],
        ["work", "list", "--url", "http://there", "--timeout", "3", "--json", "-v"],
    ],
    ids=["before the command", "within it", "after it"],
)
def test_the_commands_options_count_wherever_they_stand(arguments: list[str]) -> None:
    parsed = cli._parse(arguments)

    assert (parsed.url, parsed.timeout, parsed.json, parsed.verbose) == ("http://there", 3.0, True, True)
