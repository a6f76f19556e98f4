"""What each role can do, against a real agent."""

import asyncio
import re
from concurrent import futures

import pytest

import ringrift

from .agents import ROOT, TOKEN, Cluster, until
from .limited_tokens import Tokens, send
from .programs import MARK, RINGRIFT, SLEEPS, Program, working


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Its member is pod--0, which looks like a node of a token."""
    with Cluster(tmp_path_factory.mktemp("tokens"), 1, name="pod-").running() as running:
        yield running


@pytest.fixture(scope="module")
def tokens(cluster):
    return Tokens(cluster)


def documented_routes(column: str) -> set[str]:
    """The routes for which this column of SECURITY.md's table of roles says yes."""
    section = (ROOT / "SECURITY.md").read_text().partition("## Roles")[2]
    head, _, *rows = [line.strip("|").split("|") for line in section.splitlines() if line.startswith("|")]
    at = [title.replace("`", "").strip() for title in head].index(column)
    return {route for row in rows if row[at].strip() == "yes" for route in re.findall(r"`(\w+ /[^`]*)`", row[0])}


def all_routes(cluster) -> list[str]:
    paths = cluster.agents[0].get("/openapi.json")["paths"]
    return [f"{method.upper()} {path}" for path, methods in paths.items() for method in methods]


def statuses(cluster, url, token, tls=None) -> dict[str, int]:
    """Bodies are empty, so that no request changes anything. The one work item is the token's own."""
    name = token.split("_")[1] if token and token.startswith("rrt_") else "none"
    return {route: send(url, token, re.sub(r"{\w+}", name, route), tls=tls)[0] for route in all_routes(cluster)}


def own_item(cluster, token: str, role: str) -> None:
    name = token.split("_")[1]
    item = {"work_id": name, "work_type": name}
    assert send(cluster.urls, token if role == "submit" else TOKEN, "POST /work", item)[0] == 201
    if role == "worker":
        send(cluster.urls, token, "POST /work/claim", {"node_id": f"{name}--1", "work_types": [name]})


@pytest.mark.parametrize("role", ["worker", "submit", "read"])
@pytest.mark.parametrize("typed", [False, True])
def test_every_route_is_refused_unless_the_table_allows_it(cluster, tokens, role, typed):
    name = f"walk-{role}-{typed:d}"
    token = tokens.create(name, role, *[name] * typed)
    own_item(cluster, token, role)

    answers = statuses(cluster, cluster.urls, token)

    column = "read with types" if typed and role == "read" else role
    assert {route for route, status in answers.items() if status != 403} == documented_routes(column)
    assert not {401, 500} & set(answers.values())


def test_a_revoked_or_expired_token_is_refused_everywhere_and_is_in_no_log(cluster, tokens):
    revoked = tokens.create("revoked", "read")
    tokens.revoke("revoked")
    expired = tokens.create("expired", "read", expires="2020-01-01T00:00:00Z")

    for token in (revoked, expired):
        assert set(statuses(cluster, cluster.urls, token).values()) == {401}
        assert token[-64:] not in cluster.agents[0].log.read_text()
    assert "expired at 2020" in send(cluster.urls, expired, "GET /work")[1]["error"]


def test_a_worker_claims_only_its_types_as_its_own_nodes(cluster, client, tokens, work_type):
    token = tokens.create("gpu", "worker", work_type)
    other = client.work.submit(f"{work_type}-other", priority=1000)
    own = client.work.submit(work_type)

    def post(path, body):
        return send(cluster.urls, token, f"POST {path}", body)

    for node in ("n-0", "gpu", "gpu-1", "gpu2--1"):
        assert post("/work/claim", {"node_id": node})[0] == 403
    assert post("/work/claim", {"node_id": "gpu--1", "work_types": [work_type, other.work_type]})[0] == 403
    [claimed] = post("/work/claim", {"node_id": "gpu--1", "max": 9})[1]["items"]
    assert (claimed["work_id"], claimed["heartbeat_seconds"]) == (own.work_id, 600)

    report = {"node_id": "gpu--1", "attempt": 1}
    named = {**report, "work_id": own.work_id}
    assert post(f"/work/{own.work_id}/complete", {**report, "next_types": [other.work_type]})[0] == 403
    assert post("/work-bulk/complete", [named, {**named, "next_types": [other.work_type]}])[0] == 403
    assert post("/work-bulk/complete", [named, {**named, "node_id": "n-0"}])[0] == 403
    assert client.work.get(own.work_id).status == "claimed"

    client.work.submit(work_type)
    [following] = post("/work-bulk/complete", [{**named, "next_types": [work_type]}])[1]["next"]
    assert following["heartbeat_seconds"] == 600
    assert list(send(cluster.urls, token, "GET /work/stats?by=type")[1]["types"]) == [work_type]


def test_a_worker_never_acts_as_a_member(cluster, tokens, work_type):
    token = tokens.create("pod", "worker", work_type)

    answers = [send(cluster.urls, token, "POST /work/claim", {"node_id": node})[0] for node in ("pod--0", "pod--1")]

    assert answers == [403, 200]


def test_a_worker_reads_inputs_only_while_it_holds_their_dependant(client, tokens, work_type):
    first = client.work.submit(f"{work_type}-first")
    unrelated = client.work.submit(f"{work_type}-first")
    second = client.work.submit(work_type, depends_on=[first.work_id])
    client.worker(first.work_type)(lambda work: 21)
    client.run(max_items=2)

    with ringrift.Client(token=tokens.create("reader", "worker", work_type), node_id="box") as worker:

        @worker.worker(work_type)
        def double(work):
            for work_id in (unrelated.work_id, "no-such-item"):
                with pytest.raises(ringrift.Forbidden):
                    worker.work.get(work_id)
            return 2 * worker.work.get(work.inputs[0]).result

        worker.run(max_items=1)
        with pytest.raises(ringrift.Forbidden):
            worker.work.get(first.work_id)
    done = client.work.get(second.work_id)
    assert (done.result, done.claimed_by) == (42, "reader--box"), done.error


def test_a_submitter_sees_its_types_and_changes_only_its_own_items(cluster, client, tokens, command, work_type):
    token = tokens.create("ci", "submit", work_type)
    foreign = client.work.submit(work_type)
    hidden = client.work.submit(f"{work_type}-other")
    client.work.cancel(hidden.work_id)

    with ringrift.Client(token=token) as ci:
        own = ci.work.submit(work_type)
        assert {item.work_id for item in ci.work.list()} == {own.work_id, foreign.work_id}
        assert ci.work.stats()["total"] == 2
    for route in (
        f"GET /work/{hidden.work_id}",
        f"GET /work/{hidden.work_id}?consistency=stale",
        f"GET /work/{hidden.work_id}/output",
        f"DELETE /work/{foreign.work_id}",
        f"POST /work/{foreign.work_id}/cancel",
        f"POST /work/{hidden.work_id}/retry",
    ):
        assert send(cluster.urls, token, route)[0] == 403, route
    for route in ("GET /work-ended", f"GET /work?type={hidden.work_type}", "GET /work?status=cancelled&order=newest"):
        assert send(cluster.urls, token, route)[1]["items"] == [], route
    assert send(cluster.urls, token, f"GET /work/stats?type={hidden.work_type}")[1]["total"] == 0
    assert send(cluster.urls, token, "POST /work", [{"work_type": work_type}, {"work_type": "other"}])[0] == 403
    assert send(cluster.urls, token, "POST /work-bulk/delete", {"work_ids": [foreign.work_id]})[1]["refused_count"] == 1
    assert send(cluster.urls, token, "POST /work-bulk/cancel", {"all": True})[1]["changed"] == 1

    assert (client.work.get(foreign.work_id).status, foreign.submitted_by) == ("pending", None)
    assert re.search(r"submitted.by\W+ci\b", command("work", "get", own.work_id))


def test_idempotency_keys_are_kept_apart(cluster, tokens, work_type):
    senders = [TOKEN, tokens.create("one", "submit"), tokens.create("two", "submit")]

    answers = [
        send(cluster.urls, token, "POST /work", {"work_type": work_type}, Idempotency_Key="k") for token in senders * 2
    ]

    ids = [answer["items"][0]["work_id"] for _, answer in answers]
    assert len(set(ids)) == 3
    assert ids[:3] == ids[3:]


def test_a_repeated_delete_gets_its_first_answer(cluster, client, tokens, work_type):
    token = tokens.create("tidy", "submit")
    send(cluster.urls, token, "POST /work", {"work_id": work_type, "work_type": work_type})

    def delete(key):
        return send(cluster.urls, token, f"DELETE /work/{work_type}", Idempotency_Key=key)[0]

    assert [delete("first"), delete("first"), delete("second"), delete("second")] == [200, 200, 404, 404]
    client.work.submit(work_type, work_id=work_type)
    assert delete("second") == 403


def test_only_its_own_worker_frees_the_place_of_a_job_that_timed_out(cluster, client, tokens, work_type):
    secrets = {name: tokens.create(name, "worker") for name in ("slow", "other")}

    def post(name, path, **body):
        return send(cluster.urls, secrets[name], f"POST {path}", {"node_id": f"{name}--1", **body})

    def claim():
        return post("slow", "/work/claim", work_types=[work_type])[1]["items"]

    client.work.limit(work_type, 1)
    late = {"work_id": work_type, "work_type": work_type, "timeout_seconds": 2, "max_attempts": 1}
    send(cluster.urls, TOKEN, "POST /work", [late, {"work_type": work_type}])
    assert claim()
    post("slow", f"/work/{work_type}/start", attempt=1)
    assert client.work.wait(work_type, 60).status == "failed"

    reports = {"complete": {}, "fail": {}, "release": {"progress": 1}, "postpone": {"after_seconds": 1}}
    for report, fields in reports.items():
        assert post("other", f"/work/{work_type}/{report}", attempt=1, **fields)[0] == 409
        assert not claim(), report
    assert post("slow", f"/work/{work_type}/fail", attempt=1)[0] == 409
    assert claim()


def test_a_revocation_ends_a_waiting_claim(cluster, tokens, work_type):
    token = tokens.create("waiting", "worker", work_type)
    with futures.ThreadPoolExecutor() as threads:
        claim = {"node_id": "waiting--1", "wait_seconds": 30}
        waiting = threads.submit(send, cluster.urls, token, "POST /work/claim", claim)
        with pytest.raises(futures.TimeoutError):
            waiting.result(timeout=1)
        tokens.revoke("waiting")
        assert waiting.result(timeout=10)[0] == 401


@pytest.mark.long
def test_the_items_of_a_revoked_token_return_at_no_cost(client, cluster, tokens, work_type):
    token = tokens.create("gone", "worker", work_type)
    item = client.work.submit(work_type, heartbeat_seconds=600)
    send(cluster.urls, token, "POST /work/claim", {"node_id": "gone--1"})
    assert send(cluster.urls, token, f"POST /work/{item.work_id}/start", {"node_id": "gone--1", "attempt": 1})[0] == 200

    tokens.revoke("gone")

    assert until("its return", lambda: client.work.get(item.work_id).status == "pending", 45)
    assert client.work.get(item.work_id).attempts == 0


def test_a_revocation_stops_the_job_and_the_worker(client, tokens, work_type, tmp_path):
    (tmp_path / "token").write_text(tokens.create("doomed", "worker", work_type))
    item = client.work.submit(work_type)
    run = [
        *RINGRIFT,
        "run",
        work_type,
        "--",
        "sh",
        "-c",
        f"{MARK} trap 'mark stopped; exit 1' TERM; {SLEEPS}",
    ]
    with Program(run, tmp_path / "log", {"RINGRIFT_CLUSTER_AUTH_TOKEN_FILE": "token"}) as worker:
        try:
            until("the job", (tmp_path / "began").exists)
            tokens.revoke("doomed")
            assert worker.wait(60) == 77, worker.output()
        finally:
            worker.kill()
    assert (tmp_path / "stopped").exists()
    assert "was revoked" in worker.output()
    assert "Traceback" not in worker.output()
    assert client.work.get(item.work_id).claimed_by.startswith("doomed--")


def test_sweeps_need_only_limited_tokens(tokens, environment):
    token = tokens.create("pipeline", "submit", "count")
    with ringrift.Client(token=tokens.create("counter", "worker", "count")) as worker:
        worker.worker("count")(lambda work: work.config["to"])
        with working(worker), ringrift.Client(token=token) as submitter:
            assert list(submitter.work.map("count", ({"to": n} for n in range(60)))) == list(range(60))


@pytest.mark.parametrize("role", ["submit", "worker", "read", "revoked"])
def test_changes_are_open_to_every_token(cluster: Cluster, tokens: Tokens, role: str) -> None:
    token = f"rrt_gone_{'0' * 64}" if role == "revoked" else tokens.create(f"follows-{role}", role)

    async def first_two() -> list[object]:
        async with ringrift.AsyncClient(cluster.urls, token=token) as client:
            changes = client.changes()
            return [await anext(changes), await anext(changes)]

    member, leader = asyncio.run(asyncio.wait_for(first_two(), 30))
    assert isinstance(member, ringrift.Member) and member.address
    assert isinstance(leader, ringrift.Leader) and leader.is_self
