"""The outside port, and a worker behind NAT that nothing can call."""

import base64
import http.client
import json
import os
import re
import socket
import ssl
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, suppress
from itertools import cycle
from pathlib import Path

import pytest

import ringrift

from .agents import TOKEN, Cluster, free_ports, until
from .limited_tokens import Tokens
from .manual import blocks
from .programs import RINGRIFT, Program, working
from .test_tokens import all_routes, documented_routes, own_item

SERVER_NAME = "demo.ml.svc"


def sh(script: str, directory: Path | None = None) -> None:
    subprocess.run(["sh", "-ec", script], cwd=directory, check=True)


def issue(directory: Path) -> None:
    """Renews as the operator does: the CA keeps its key, and the agents get a new one."""
    sh(
        f"""
        key() {{ openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1"; }}
        [ -e ca.key ] || key ca.key
        key new.key
        openssl req -x509 -key ca.key -subj /CN=ca -days 9 -addext keyUsage=keyCertSign -out new.ca
        openssl req -x509 -key new.key -CA new.ca -CAkey ca.key -subj /CN=agent -days 9 -out new.crt \\
            -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:{SERVER_NAME},DNS:localhost
        mv new.ca ca.crt; mv new.key tls.key; mv new.crt tls.crt
        """,
        directory,
    )


class OutsideCluster(Cluster):
    """Agents with TLS, each with an outside port."""

    def __init__(self, directory: Path, size: int, host: str = "127.0.0.1") -> None:
        super().__init__(directory, size)
        self.directory = directory
        issue(directory)
        self.ports = free_ports(size)
        for agent, port in zip(self.agents, self.ports, strict=True):
            agent._environment |= {
                "RINGRIFT_TLS_DIR": str(directory),
                "RINGRIFT_OUTSIDE_BIND_PORT": str(port),
                "RINGRIFT_ADVERTISE_HOST": host,
                "RINGRIFT_BIND_ADDR": host,
                "RINGRIFT_PEERS": agent._environment["RINGRIFT_PEERS"].replace("127.0.0.1", host),
            }
        # What `kubectl ringrift join` prints, but for the token.
        self.joined = {
            "RINGRIFT_URL": ",".join(f"https://{host}:{port}" for port in self.ports),
            "RINGRIFT_CA_DATA": base64.b64encode((directory / "ca.crt").read_bytes()).decode(),
            "RINGRIFT_TLS_SERVER_NAME": SERVER_NAME,
        }

    def await_ports(self) -> None:
        for agent, port in zip(self.agents, self.ports, strict=True):
            until("the outside port", lambda agent=agent, port=port: f":{port} (TLS)" in agent.log.read_text())


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with OutsideCluster(tmp_path_factory.mktemp("outside"), 1).running() as running:
        running.await_ports()
        yield running


@pytest.fixture(scope="module")
def tokens(cluster):
    return Tokens(cluster)


def connect(cluster, source: str) -> closing[http.client.HTTPSConnection]:
    """Each test has its own source address, and so its own limits."""
    tls = ssl.create_default_context(cafile=cluster.directory / "ca.crt")
    return closing(
        http.client.HTTPSConnection("localhost", cluster.ports[0], context=tls, source_address=(source, 0), timeout=60)
    )


def ask(connection, token: str | None, route: str) -> int:
    connection.request(*route.split(), headers={"Authorization": f"Bearer {token}"} if token else {})
    with connection.getresponse() as response:
        assert response.headers["Content-Type"].partition(";")[0] != "text/event-stream", f"{route} would never end"
        response.read()
        return response.status


@pytest.mark.parametrize("role", ["worker", "submit", "read"])
def test_it_serves_only_the_routes_that_the_table_lists(cluster, tokens, role):
    token = tokens.create(role, role)
    own_item(cluster, token, role)

    with connect(cluster, "127.0.1.1") as connection:
        answers = {route: ask(connection, token, re.sub(r"{\w+}", role, route)) for route in all_routes(cluster)}

    served = {route for route, status in answers.items() if status != 403}
    assert served == documented_routes(role) & documented_routes("outside port")
    assert not {401, 429, 500} & set(answers.values())


def test_the_credential_is_refused_and_failed_logins_lock_out_no_valid_token(cluster, tokens):
    token = tokens.create("patient", "read")

    with connect(cluster, "127.0.0.1") as connection:
        for wrong in (None, TOKEN, token[:-8] + "0" * 8):
            for route in ("GET /status", "GET /work", "GET /no-such-path", "POST /raft/restore"):
                assert ask(connection, wrong, route) == 401
        assert ask(connection, TOKEN, "GET /health/live") == 401
        until("the limit", lambda: ask(connection, TOKEN, "GET /work") == 429)
        assert connection.sock is None
        assert ask(connection, token, "GET /work") == 200


def test_a_token_that_floods_leaves_room_for_others(cluster, tokens):
    greedy, modest = tokens.create("greedy", "read"), tokens.create("modest", "read")

    with connect(cluster, "127.0.1.2") as connection:
        assert any(ask(connection, greedy, "GET /health/live") == 429 for _ in range(20_000))
        assert ask(connection, modest, "GET /health/live") == 200


def ask_anew(cluster, source: str, token: str | None, route: str) -> int | None:
    """Asks on a new connection. Returns None if the handshake is refused."""
    with connect(cluster, source) as connection:
        try:
            connection.connect()
        except ssl.SSLError, ConnectionError:
            return None
        return ask(connection, token, route)


def client_hello() -> bytes:
    sent = ssl.MemoryBIO()
    with pytest.raises(ssl.SSLWantReadError):
        ssl.create_default_context().wrap_bio(ssl.MemoryBIO(), sent, server_hostname="localhost").do_handshake()
    return sent.read()


def open_socket(cluster, source: str) -> socket.socket:
    return socket.create_connection(("127.0.0.1", cluster.ports[0]), 60, (source, 0))


def test_handshakes_over_the_limit_are_refused(cluster, tokens):
    token, hello = tokens.create("calm", "read"), client_hello()
    began, answered = time.monotonic(), 0

    for _ in range(300):
        with open_socket(cluster, "127.0.1.3") as connection, suppress(ConnectionError):
            connection.sendall(hello)
            answered += connection.recv(1) != b""

    assert 50 <= answered <= 50 + 10 * (time.monotonic() - began)
    assert ask_anew(cluster, "127.0.1.4", token, "GET /work") == 200


def test_a_proxy_may_connect_for_each_request(cluster, tokens):
    token = tokens.create("proxied", "read")

    with ThreadPoolExecutor(70) as threads:
        answers = set(threads.map(lambda _: ask_anew(cluster, "127.0.1.5", token, "GET /health/live"), range(140)))

    assert answers == {200}


def test_health_checks_from_200_nodes_pass_and_keep_no_worker_out(cluster, tokens):
    token = tokens.create("checked", "read")
    checks = cycle(["GET /", "HEAD /", "GET /health/live", "HEAD /health/live"])

    for node, check in zip(range(1, 201), checks, strict=False):
        open_socket(cluster, f"127.0.2.{node}").close()
        assert ask_anew(cluster, f"127.0.2.{node}", None, check) == 200

    assert ask_anew(cluster, "127.0.1.6", token, "GET /work") == 200
    assert cluster.agents[0].get("/") == {"status": "live"}


def test_health_checks_over_the_limit_are_answered_and_closed(cluster):
    with connect(cluster, "127.0.1.7") as connection:
        assert any(ask(connection, None, "GET /") == 200 and connection.sock is None for _ in range(2_000))


@pytest.mark.long
def test_the_connection_that_is_idle_longest_makes_room(cluster, tokens):
    token = tokens.create("many", "read")

    with ExitStack() as opened:
        # A heap of 64 MiB allows at most 256.
        connections = [opened.enter_context(connect(cluster, "127.0.1.8")) for _ in range(257)]
        assert {ask(connection, token, "GET /") for connection in connections} == {200}

        with pytest.raises((ConnectionError, ssl.SSLError)):
            ask(connections[0], token, "GET /")
        assert ask(connections[-100], token, "GET /") == 200


def test_the_recipe_for_ci_submits_and_reads_no_key(cluster, tokens, tmp_path, monkeypatch):
    token = tokens.create("pipeline", "submit", "count")
    joined = cluster.joined | {"RINGRIFT_CLUSTER_AUTH_TOKEN": token}
    monkeypatch.setenv("RINGRIFT_JOIN", "export " + " ".join(f"{name}={value}" for name, value in joined.items()))
    step = blocks("submitting.md", "sh")[-2].replace("ringrift work", f"{' '.join(RINGRIFT)} work")

    with ringrift.Client(cluster.urls, token=tokens.create("counter", "worker", "count")) as worker:
        worker.worker("count")(lambda work: work.config["to"])
        with working(worker):
            sh(f"CI_COMMIT_SHA=1a2b\n{step}{step}", tmp_path)

    results = [json.loads(line) for line in (tmp_path / "results.jsonl").read_text().splitlines()]
    assert [result["submitted_by"] for result in results] == ["pipeline"] * 4
    assert ask_anew(cluster, "127.0.1.20", token, "GET /kv") == 403
    assert ask_anew(cluster, "127.0.1.20", None, "GET /kv") == 401


def test_the_client_checks_the_ca_and_the_name(cluster, tokens, tmp_path, monkeypatch):
    token = tokens.create("client", "read")
    issue(tmp_path)

    def stats(**changed):
        for name, value in (cluster.joined | changed).items():
            monkeypatch.setenv(name, value)
        with ringrift.Client(token=token) as client:
            return client.request("GET", "/work/stats", timeout=1.5 if changed else 30)

    assert "total" in stats()
    for wrong in ({"RINGRIFT_TLS_SERVER_NAME": ""}, {"RINGRIFT_CA_FILE": str(tmp_path / "ca.crt")}):
        with pytest.raises(ringrift.AgentUnreachable):
            stats(**wrong)
    with pytest.raises(ringrift.ConfigurationError, match="RINGRIFT_CA_FILE=/dev/null"):
        stats(RINGRIFT_CA_FILE="/dev/null")


def test_rafts_port_takes_only_certificates_of_the_clusters_ca(cluster, tmp_path):
    issue(tmp_path)
    address = ("127.0.0.1", int(cluster.agents[0]._environment["RINGRIFT_RAFT_PORT"]))
    tls = ssl.create_default_context(cafile=cluster.directory / "ca.crt")

    def assert_refused():
        with tls.wrap_socket(socket.create_connection(address, 60), server_hostname=SERVER_NAME) as peer:
            assert peer.version() == "TLSv1.3"
            # In TLS 1.3 the refusal follows the handshake.
            with pytest.raises(ssl.SSLError, match=r"ALERT_.*(CERTIFICATE|UNKNOWN_CA)"):
                peer.recv(1)

    assert_refused()
    tls.load_cert_chain(tmp_path / "tls.crt", tmp_path / "tls.key")
    assert_refused()


@contextmanager
def behind_nat():
    """A machine whose router masquerades it, and lets in only answers. Yields the two namespaces."""
    machine, router = f"rr-machine-{os.getpid()}", f"rr-router-{os.getpid()}"
    try:
        sh(f"""
            ip netns add {machine}; ip netns add {router}
            ip link add rr{os.getpid()} type veth peer wan netns {router}
            ip addr add 198.18.7.1/24 dev rr{os.getpid()}; ip link set rr{os.getpid()} up
            ip -n {router} link add lan type veth peer eth0 netns {machine}
            ip -n {router} addr add 198.18.7.2/24 dev wan; ip -n {router} link set wan up
            ip -n {router} addr add 192.168.7.1/24 dev lan; ip -n {router} link set lan up
            ip -n {machine} addr add 192.168.7.2/24 dev eth0; ip -n {machine} link set eth0 up
            ip -n {machine} link set lo up; ip -n {machine} route add default via 192.168.7.1
            ip netns exec {router} sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
            ip netns exec {router} nft 'table ip router {{
                chain out {{ type nat hook postrouting priority 100; oifname wan masquerade; }}
                chain cut {{ type filter hook forward priority -1; }}
                chain in {{ type filter hook forward priority 0; iifname wan ct state != established drop; }}
            }}'
            """)
        yield machine, router
    finally:
        sh(f"ip netns del {machine} || true; ip netns del {router} || true")


@pytest.mark.agents
@pytest.mark.long
@pytest.mark.skipif(os.geteuid() != 0, reason="needs root for network namespaces")
def test_a_job_survives_an_outage_a_new_address_a_new_leader_and_a_new_certificate(tmp_path):
    (tmp_path / "train.py").write_text(
        "import pathlib, time\nprint('began', flush=True)\n"
        "while not pathlib.Path('finish').exists(): time.sleep(0.1)\nprint('ended')\n"
    )
    with behind_nat() as (machine, router), OutsideCluster(tmp_path, 3, "198.18.7.1").running() as cluster:
        cluster.await_ports()
        tokens = Tokens(cluster)
        variables = cluster.joined | {
            "RINGRIFT_CLUSTER_AUTH_TOKEN": tokens.create("rented", "worker", "train"),
            "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        }
        run = "exec " + blocks("rented-machine.md", "sh")[-1].splitlines()[-1].replace("ringrift", "python -m ringrift")
        client = ringrift.Client(cluster.urls, token=TOKEN)

        def heard():
            [worker] = client.request("GET", "/members/outside")["workers"]
            return worker["heard_seconds_ago"]

        def heartbeat_arrives(what):
            before = client.work.get(item.work_id).times_out_at
            until(f"a heartbeat after {what}", lambda: client.work.get(item.work_id).times_out_at != before)

        with client, Program(["ip", "netns", "exec", machine, "sh", "-c", run], tmp_path / "log", variables) as worker:
            try:
                item = client.work.submit("train")
                until("the job", lambda: client.work.get(item.work_id).status == "running")

                sh(f"ip netns exec {router} nft add rule router cut drop")
                time.sleep(180)
                assert heard() >= 180
                sh(f"""
                    ip -n {router} addr flush dev wan; ip -n {router} addr add 198.18.7.3/24 dev wan
                    ip netns exec {router} nft flush chain router cut
                    """)
                heartbeat_arrives("the outage")
                until("the report", lambda: heard() < 30)

                issue(tmp_path)
                until(
                    "the renewal",
                    lambda: all(a.log.read_text().count("Certificate in use") > 1 for a in cluster.agents),
                )
                leader = cluster.leader()
                leader.kill()
                sh(f"ip -n {router} addr flush dev wan; ip -n {router} addr add 198.18.7.4/24 dev wan")
                heartbeat_arrives("the new leader")
                heartbeat_arrives("the renewal")
                leader.start()

                (tmp_path / "finish").touch()
                done = client.work.wait(item.work_id, timeout=60)
                assert (done.status, done.attempts, done.interruptions) == ("completed", 1, 0)
                assert re.search("began.*ended", json.dumps(client.request("GET", f"/work/{item.work_id}/output")))

                (tmp_path / "finish").unlink()
                second = client.work.submit("train")
                until("the second job", lambda: client.work.get(second.work_id).status == "running")
                until("the former leader", lambda: leader.get("/health/ready"))
                tokens.revoke("rented")
                assert worker.wait(60) == 77
                back = until("its return", lambda: (now := client.work.get(second.work_id)).status == "pending" and now)
                assert back.attempts == 0
            finally:
                worker.kill()
                print(worker.output())
