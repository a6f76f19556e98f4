"""A program that leads by RingRift, and notes when its function starts and ends. Its argument is `default` or `fenced`."""

import os
import sys
import time

import ringrift


def note(event: str) -> None:
    print(event, os.getpid(), time.time_ns() // 1_000_000, flush=True)


def start(cluster: ringrift.Client) -> None:
    try:
        note("start")
        while True:
            time.sleep(0.05)
    finally:
        note("end")


ringrift.Client().lead(start, fenced=sys.argv[1] == "fenced", release_on_return=True)
