import os
import signal
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import ringrift
from ringrift.kube.kubectl import Kubectl
from ringrift.settings import Settings, host_name

from .agents import TOKEN, until
from .programs import RINGRIFT, Programs, all_end

URL = "kube://default/worker"


def forwards(kubectl: Path) -> dict[str, int]:
    return {file.name: int(pid) for file in kubectl.glob("forward-*") if (pid := file.read_text())}


def test_an_address_names_namespace_cluster_and_context() -> None:
    address = Settings.of("kube://team-a/demo?context=arn:aws:eks:eu:1:cluster/a%20b").kube

    assert address and (address.namespace, address.name) == ("team-a", "demo")
    assert address.context == "arn:aws:eks:eu:1:cluster/a b"
    for wrong in ("kube://demo", "kube://a/b/c", "kube://a/-b", "kube://a/b?contxt=c", "kube://a/b,http://c"):
        with pytest.raises(ringrift.ConfigurationError, match="must be kube://NAMESPACE/NAME"):
            Settings.of(wrong)


def test_a_wait_moves_to_another_member_and_a_refused_token_is_read_again(kubectl: Path, work_type: str) -> None:
    (kubectl / "token").write_text("an old one")
    with ringrift.Client(URL) as client, ThreadPoolExecutor() as pool:
        assert client.leader().leader == "n-0"
        assert client.node_id() == host_name()
        (kubectl / "token").write_text(TOKEN)
        item = client.work.submit(work_type)
        waiting = pool.submit(client.work.wait, item.work_id)

        [first] = forwards(kubectl).values()
        os.kill(first, signal.SIGKILL)
        client.work.cancel(item.work_id)

        assert waiting.result(60).status == "cancelled"
    assert forwards(kubectl).keys() == {"forward-worker-0", "forward-worker-1"}
    all_end(*forwards(kubectl).values())


@pytest.mark.parametrize("permission", ["list pods", "create pods/portforward", "get secrets"])
def test_a_missing_permission_is_named(kubectl: Path, permission: str) -> None:
    (kubectl / "forbidden").write_text(permission)
    with ringrift.Client(URL) as client:
        with pytest.raises(ringrift.PermissionDenied, match=f"ada lacks the permission to {permission} in the"):
            client.kv.put("denied", 1)
        if permission == "get secrets":
            assert client.kv.get("denied") is None


def test_an_unknown_cluster_is_named_with_those_that_exist(kubectl: Path) -> None:
    with (
        ringrift.Client("kube://default/wroker") as client,
        pytest.raises(ringrift.ConfigurationError, match="has: worker"),
    ):
        client.leader()


def test_the_advice_of_a_failed_login_is_shown_at_once(kubectl: Path) -> None:
    (kubectl / "login").write_text("echo >> runs; echo 'Run aws sso login' >&2; exit 1")

    with ringrift.Client(URL) as client, pytest.raises(ringrift.ConfigurationError, match="Run aws sso login"):
        client.leader()

    assert (kubectl / "runs").read_text() == "\n"


def test_a_login_prompt_is_shown_while_it_waits_and_the_plugin_ends_with_kubectl(
    kubectl: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    (kubectl / "login").write_text("echo $$ > plugin; echo 'Enter the code ABC' >&2; exec sleep 600")
    monkeypatch.setattr("ringrift.kube.kubectl._PROMPT_SECONDS", 0)
    monkeypatch.setattr("ringrift.kube.kubectl._RELAY_SECONDS", 0.05)

    with pytest.raises(ringrift.AgentUnreachable):
        Kubectl(Settings.of(URL).kube).get("pods")

    assert caplog.messages == ["kubectl: Enter the code ABC"]
    all_end(int((kubectl / "plugin").read_text()))


def test_on_windows_the_error_names_wsl(monkeypatch: pytest.MonkeyPatch) -> None:
    kubectl = Kubectl(Settings.of(URL).kube)

    with monkeypatch.context() as patch, pytest.raises(ringrift.ConfigurationError, match="WSL"):
        patch.setattr("sys.platform", "win32")
        kubectl.command("get", "pods")


def test_the_page_is_served_until_the_command_is_killed(kubectl: Path, programs: Programs) -> None:
    ui = programs.start(*RINGRIFT, "ui", "--no-browser", "--url", URL)
    address = until("the page's address", lambda: ui.output().strip())
    with urllib.request.urlopen(address, timeout=60) as page:
        assert b"<html" in page.read()

    ui.kill()

    all_end(*forwards(kubectl).values())
