"""A worker that reaches the outside port through a real nginx."""

import time
from collections import Counter
from contextlib import contextmanager

import pytest

import ringrift

from .agents import TOKEN, free_ports, until
from .limited_tokens import Tokens
from .programs import Program
from .test_outside import OutsideCluster

JOBS = 30
ERRORS = ("404", "500", "521")

pytestmark = [pytest.mark.agents, pytest.mark.long]


@contextmanager
def nginx(directory, port: int, upstream: int, keepalive: bool):
    """While a file is named like one of ERRORS, nginx answers with that status. It logs each status in `statuses`."""
    temporary = " ".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    outages = " ".join(f"if (-f {directory}/{status}) {{ return {status}; }}" for status in ERRORS)
    (directory / "nginx.conf").write_text(f"""
        daemon off; master_process off; pid nginx.pid; error_log stderr notice;
        events {{}}
        http {{
            {temporary}
            log_format status $status; access_log statuses status;
            upstream agent {{ server 127.0.0.1:{upstream}; {"keepalive 64;" * keepalive} }}
            server {{
                listen 127.0.0.1:{port} ssl; ssl_certificate tls.crt; ssl_certificate_key tls.key;
                location / {{
                    {outages}
                    proxy_pass https://agent; {'proxy_http_version 1.1; proxy_set_header Connection "";' * keepalive}
                }}
            }}
        }}
        """)
    with Program(["nginx", "-p", str(directory), "-c", "nginx.conf"], directory / "nginx.log", {}) as process:
        try:
            until("nginx", (directory / "nginx.pid").exists)
            yield
        finally:
            process.kill()


@pytest.mark.parametrize("keepalive", [False, True])
def test_printing_jobs_lose_nothing_in_outages(programs, work_type, tmp_path, keepalive):
    source = """
        def job(work):
            while not os.path.exists(work.config["until"]):
                print("training")
                time.sleep(0.5)
            print("the last line")
            return work.config["until"]
    """
    [port] = free_ports(1)
    with (
        OutsideCluster(tmp_path, 1).running() as cluster,
        nginx(tmp_path, port, cluster.ports[0], keepalive),
        ringrift.Client(cluster.urls, token=TOKEN) as client,
    ):
        cluster.await_ports()
        variables = cluster.joined | {
            "RINGRIFT_URL": f"https://127.0.0.1:{port}",
            "RINGRIFT_CLUSTER_AUTH_TOKEN": Tokens(cluster).create("rented", "worker", lease=25),
        }
        # Some jobs end in each outage, and the others outlive their first lease.
        ends = [*ERRORS * 4, *["finish"] * (JOBS - 4 * len(ERRORS))]
        items = [client.work.submit(work_type, {"until": end}, max_attempts=1) for end in ends]
        worker = programs.worker(source, options=f"at_once={JOBS}", **variables)
        until("all jobs", lambda: client.work.stats()["running"] == JOBS)

        for status in ERRORS:
            time.sleep(6)
            (tmp_path / status).touch()
            time.sleep(5)
            (tmp_path / status).unlink()
        (tmp_path / "finish").touch()

        done = [client.work.wait(item.work_id, 60) for item in items]
        assert [(item.result, item.attempts, item.interruptions) for item in done] == [(end, 1, 0) for end in ends]
        until("the output", lambda: all("the last line" in client.work.logs(item.work_id) for item in items))
        assert worker.poll() is None
    statuses = Counter((tmp_path / "statuses").read_text().split())
    assert set(ERRORS) <= set(statuses)
    assert "502" not in statuses
