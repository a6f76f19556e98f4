"""The clients of bench/backups. They give the agents and etcd the same values, and wait until a member has them."""

import base64
import http.client
import os
import random
import ssl
import sys
from collections.abc import Callable, Iterator
from itertools import batched

from store import TYPE, Agent, JsonServer, await_condition

# What a finished item takes beside its result, about. The store forgets results above 512 MiB.
ROW_BYTES = 300
# Both systems take requests of 1 MiB, and etcd's JSON has the values in Base64.
REQUEST_BYTES = 600_000
MAX_REPORTS = 32


def log_lines(numbers: random.Random, count: int) -> str:
    return " ".join(
        f"step={step} loss={numbers.random():.4f} shard=part-{numbers.randrange(64)} status=ok;"
        for step in range(count)
    )


def item_count(mebibytes: str, size: str) -> int:
    return (int(mebibytes) << 20) // (int(size) + ROW_BYTES)


def values(mebibytes: str, kind: str, size: str) -> Iterator[str]:
    """Text compresses well. Random results are in Base64, because a result is JSON."""
    numbers, length = random.Random(1), int(size)
    text = log_lines(numbers, 100_000)

    def some_text() -> str:
        start = numbers.randrange(len(text) - length)
        return text[start : start + length]

    kinds = {"text": some_text, "random": lambda: base64.b64encode(numbers.randbytes(length * 3 // 4)).decode()}
    if kind not in kinds:
        raise SystemExit(f"KIND is '{kind}': it must be text or random")
    return (kinds[kind]() for _ in range(item_count(mebibytes, size)))


def requests(mebibytes: str, kind: str, size: str) -> Iterator[tuple[tuple[int, str], ...]]:
    return batched(enumerate(values(mebibytes, kind, size)), max(1, min(100, REQUEST_BYTES // int(size))), strict=False)


def etcd_at(address: str, timeout: float) -> JsonServer:
    trust = ssl.create_default_context(cafile=os.environ["RINGRIFT_TLS_DIR"] + "/ca.crt")
    trust.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return JsonServer(http.client.HTTPSConnection(address, timeout=timeout, context=trust), {})


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def fill_agents(address: str, mebibytes: str, kind: str, size: str) -> None:
    agent = Agent(address)
    for batch in requests(mebibytes, kind, size):
        agent.ask("POST", "/work?if_exists=skip", [{"work_id": f"{TYPE}-{n}", "work_type": TYPE} for n, _ in batch])
        results = [value for _, value in batch]
        while results:
            agent.work(len(results[:MAX_REPORTS]), results.pop)


def fill_etcd(address: str, mebibytes: str, kind: str, size: str) -> None:
    etcd = etcd_at(address, 30)
    for batch in requests(mebibytes, kind, size):
        puts = [{"requestPut": {"key": encoded(f"{TYPE}-{n}"), "value": encoded(value)}} for n, value in batch]
        etcd.ask("POST", "/v3/kv/txn", {"success": puts})


def await_voters(addresses: str) -> None:
    """Waits until all vote, and have applied what the first has committed by now."""
    agents = [Agent(address) for address in addresses.split(",")]
    committed = agents[0].ask("GET", "/raft/status")["commit_index"] or 0

    def has_caught_up(agent: Agent) -> bool:
        status = agent.ask("GET", "/raft/status")
        return status["role"] in ("leader", "follower") and (status["applied_index"] or 0) >= committed

    await_condition(lambda: all(map(has_caught_up, agents)))


def await_etcd(address: str) -> None:
    """A member answers a linearizable read once it has applied all that is committed."""
    # A read that comes too early would wait for etcd's own timeout of 7 s.
    if "kvs" not in etcd_at(address, 0.2).ask("POST", "/v3/kv/range", {"key": encoded(f"{TYPE}-0")}):
        raise SystemExit(f"etcd at {address} lacks the first value")


def check_agent(address: str, mebibytes: str, _kind: str, size: str) -> None:
    kept = Agent(address).ask("GET", f"/work/stats?type={TYPE}&consistency=stale")["completed"]
    if kept != item_count(mebibytes, size):
        raise SystemExit(f"{address} has {kept} of {item_count(mebibytes, size)} results: choose a smaller size")


if __name__ == "__main__":
    STEPS: list[Callable[..., None]] = [fill_agents, fill_etcd, await_voters, await_etcd, check_agent]
    {step.__name__: step for step in STEPS}[sys.argv[1]](*sys.argv[2:])
