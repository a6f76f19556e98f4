"""A service that never reads, a sweep that is read late, and a lock. The test's keys tell it how far the faults are."""

import base64
import logging
import os
import random
import threading
import time
import traceback
from pathlib import Path

import ringrift

JOBS, SWEEP = 50_000, 2_000
logging.basicConfig(level=logging.WARNING)
client = ringrift.Client()
ran = set()
lock_gaps = [0.0]


def result(number, size):
    return base64.b64encode(random.Random(number).randbytes(size * 3 // 4)).decode()


@client.worker("service")
def serve(work):
    ran.add(work.config["n"])
    return result(work.config["n"], 5_000)


@client.worker("large")
def compute(work):
    return result(work.config["n"], 100_000)


def take_lock():
    while True:
        began = time.monotonic()
        with client.lock("probe"):
            lock_gaps.append(time.monotonic() - began)
        time.sleep(0.1)


def submit(until, phase=None):
    """Adds jobs up to that number. With a phase, it adds them slowly, and ends when the test has reached it."""
    while not (client.kv.get(phase) if phase else submit.count == until):
        numbers = range(submit.count, min(until, submit.count + (20 if phase else 500)))
        client.work.submit_many(ringrift.new_work("service", {"n": n}) for n in numbers)
        submit.count = numbers.stop
        time.sleep(0.2 if phase else 0)


def await_end(work_type):
    while any(client.work.stats(work_type=work_type)[status] for status in ("pending", "claimed", "running")):
        time.sleep(0.5)


def scenario():
    submit.count = 0
    submit(100)
    print("started", flush=True)
    submit(20_000, "upgraded")
    Path("/tmp/configs.jsonl").write_text("".join(f'{{"n": {n}}}\n' for n in range(SWEEP)))
    assert os.system("ringrift work add large @/tmp/configs.jsonl --id late >/dev/null") == 0
    submit(30_000)
    await_end("large")
    print("filled", flush=True)
    submit(45_000, "recovered")
    submit(JOBS)
    await_end("service")
    assert len(ran) == JOBS, len(ran)
    for _ in range(2):
        read = [item.result == result(item.config["n"], 100_000) for item in client.work.results("late")]
        assert read == [True] * SWEEP, len(read)
    print(f"passed; the longest waits for the lock in seconds: {sorted(round(gap, 1) for gap in lock_gaps)[-5:]}")
    assert max(lock_gaps) < 15


def or_exit(function):
    try:
        function()
    except BaseException:
        traceback.print_exc()
        os._exit(1)
    print(flush=True)
    os._exit(0)


for part in (take_lock, scenario):
    threading.Thread(target=or_exit, args=(part,), daemon=True).start()
client.run(at_once=8)
