"""Prints the table of bench/locks. The client runs in a process of its own, which is told one row after the other."""

import http.client
import itertools
import os
import subprocess
import sys
import tempfile
import time
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).parent
CLIENTS = HERE.parents[2] / "clients"
CALLERS = (2, 12)
WAITS = (0, 0.1, 1, 30)
HOLD_MILLIS = 30


def start(language: str, scratch: Path) -> subprocess.Popen[str]:
    if language == "python":
        command = [sys.executable, str(HERE / "callers.py")]
    else:
        libraries = (CLIENTS / "java/target/classpath").read_text().strip()
        client = CLIENTS / "java/src/main/java"
        options = ["-proc:none", "-nowarn", "-cp", libraries, "-sourcepath", str(client), "-d", str(scratch)]
        subprocess.run(["javac", *options, str(HERE / "Callers.java")], check=True)
        command = ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{scratch}:{libraries}", "Callers"]
    environment = {**os.environ, "PYTHONPATH": str(CLIENTS / "python/src")}
    return subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def slowest_write(url: str, seconds: float) -> float:
    connection = http.client.HTTPConnection(url.removeprefix("http://"))
    headers = {
        "Authorization": f"Bearer {os.environ['RINGRIFT_CLUSTER_AUTH_TOKEN']}",
        "Content-Type": "application/json",
    }
    slowest, end = 0.0, time.monotonic() + seconds
    while (began := time.monotonic()) < end:
        connection.request("PUT", "/kv/bench", '{"value": 1}', headers)
        with connection.getresponse() as response:
            if not response.read() or response.status >= 300:
                sys.exit(f"A write failed with status {response.status}.")
        slowest = max(slowest, time.monotonic() - began)
        time.sleep(0.02)
    return slowest


def measure(client: subprocess.Popen[str], url: str, callers: int, wait: float, seconds: float) -> str:
    assert client.stdin is not None and client.stdout is not None
    print(url, uuid.uuid4(), callers, int(wait * 1000), HOLD_MILLIS, int(seconds * 1000), file=client.stdin, flush=True)
    with ThreadPoolExecutor() as background:
        write = background.submit(slowest_write, url, seconds)
        grants = sorted(tuple(map(int, grant.split(","))) for grant in client.stdout.readline().split())
    shares = Counter(caller for _, _, caller in grants)
    # The first grant includes the start of the threads, and the end of the row counts as a further one.
    begins = [begin for begin, _, _ in grants[1:]] + [int(seconds * 1000)]
    idle = max(begin - end for (_, end, _), begin in zip(grants, begins, strict=True))
    fairness = min(shares[caller] for caller in range(callers)) / max(shares.values())
    return f"{len(grants)} / {fairness:.2f} / {idle} / {write.result() * 1000:.0f}"


def main(language: str, seconds: str, leader: str, follower: str) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        client = start(language, Path(scratch))
        for url in (leader, follower):
            measure(client, url, max(CALLERS), 0, 2)  # This warms up the client and the agents.
        print(f"\nThe lock is held for {HOLD_MILLIS} ms. A result has: grants / fewest to most grants of a caller /")
        print("the longest idle time in ms / the slowest write of a key at that agent in ms.\n")
        print(f"| {language}: callers | wait, s | at the | result |\n|---|---|---|---|")
        for callers, wait, url in itertools.product(CALLERS, WAITS, (leader, follower)):
            result = measure(client, url, callers, wait, float(seconds))
            role = "leader" if url == leader else "follower"
            print(f"| {callers} | {wait} | {role} | {result} |", flush=True)
        client.communicate()


if __name__ == "__main__":
    main(*sys.argv[1:])
