"""Reads rows from compare.py, and answers each with its grants: the begin and end in milliseconds, and the caller."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import ringrift


def play(url: str, name: str, callers: int, wait: int, hold: int, millis: int) -> list[str]:
    grants: list[str] = []
    start = time.monotonic()

    def now() -> int:
        return int((time.monotonic() - start) * 1000)

    def compete(caller: int) -> None:
        while now() < millis:
            with suppress(ringrift.Locked), client.lock(name, wait=wait / 1000):
                if (began := now()) < millis:
                    time.sleep(hold / 1000)
                    grants.append(f"{began},{now()},{caller}")

    with ringrift.Client(url) as client, ThreadPoolExecutor(callers) as threads:
        list(threads.map(compete, range(callers)))
    return grants


if __name__ == "__main__":
    for row in sys.stdin:
        agent, lock, *numbers = row.split()
        print(*play(agent, lock, *map(int, numbers)), flush=True)
