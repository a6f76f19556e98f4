"""A leader, and the steps with which a test stores 200 MB of results and reads them back."""

import base64
import random
import sys

import ringrift

JOBS = 2_000
client = ringrift.Client()


def result(number):
    return base64.b64encode(random.Random(number).randbytes(75_000)).decode()


@client.worker("large")
def compute(work):
    return result(work.config["n"])


def lead(cluster):
    while True:
        print("leading in epoch", cluster.epoch, flush=True)
        cluster.sleep(1)


def fill():
    client.kv.put("kept", "a key")
    client.work.submit_many(ringrift.new_work("large", {"n": n}, work_id=f"job-{n}") for n in range(JOBS))
    with client.start_worker(at_once=4):
        for number in range(JOBS - 8, JOBS):
            client.work.wait(f"job-{number}")


def count_unreadable():
    assert client.kv.get("kept") == "a key"
    unreadable = 0
    for number in range(JOBS):
        try:
            assert client.work.get(f"job-{number}").result == result(number)
        except ringrift.RingRiftError as error:
            assert "is damaged" in str(error), error
            unreadable += 1
    print(unreadable)


{"lead": lambda: client.lead(lead), "fill": fill, "read": count_unreadable}[sys.argv[1]]()
