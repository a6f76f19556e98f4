"""Code is asked to stop before it is interrupted, and a stop that fails is reported."""

import asyncio
import subprocess
import time

import pytest

from ringrift import Interrupted
from ringrift.lead_call import CallState, LeadCall

from .programs import all_end
from .test_lead_programs import lead


def finishes_its_step(state):
    while not state.stopping:
        time.sleep(0.01)
    time.sleep(0.2)
    return "whole"


def cleans_up_with_a_command(state):
    try:
        return finishes_its_step(state)
    finally:
        subprocess.run(["sleep", "1"], check=True)


def cleans_up_after_a_sleep(state):
    try:
        for nap in state.naps(60, Interrupted):
            time.sleep(nap)
    except Interrupted:
        time.sleep(1.2)
    return "whole"


def sleeps_in_its_clean_up(state):
    try:
        return finishes_its_step(state)
    finally:
        for nap in state.naps(0.1, Interrupted):
            time.sleep(nap)


async def cleans_up_in_a_task(state):
    try:
        return await asyncio.to_thread(finishes_its_step, state)
    finally:
        await asyncio.sleep(1)


async def pauses_in_finally(state):
    while True:
        try:
            pass
        finally:
            await asyncio.sleep(60)


def stopped(function, grace):
    async def main():
        call = LeadCall(function, state := CallState(), state)
        assert await call.stop(None, grace, fenced=True) and not call.cut_short
        return call.result

    return asyncio.run(main())


@pytest.mark.parametrize(
    "function",
    [finishes_its_step, cleans_up_with_a_command, cleans_up_after_a_sleep, sleeps_in_its_clean_up, cleans_up_in_a_task],
)
def test_code_that_ends_by_itself_is_left_alone(function):
    assert stopped(function, 30).result() == "whole"


def test_a_finally_in_a_loop_does_not_use_up_the_grace():
    assert stopped(pauses_in_finally, 1).cancelled()


SLOW = """
def start(c):
    try:
        mark("began")
        while True:
            time.sleep(0.01)
    finally:
        for row in range(600):
            time.sleep(0.1)
"""
HOSTS = {
    "lead": "client.lead(start, grace=0.5, fenced=True)",
    "handler": "signal.signal(15, lambda *_: sys.exit()); client.lead(start, grace=0.5, fenced=True)",
    "with": "signal.signal(15, lambda *_: sys.exit())\nwith client.start_leader(start, grace=0.5, fenced=True) as h: h.wait()",
    "run": "client.work.submit(TYPE); client.worker(TYPE)(start); client.run(grace=0.5)",
}


@pytest.mark.parametrize("host", HOSTS)
def test_a_clean_up_that_is_cut_short_is_an_error(environment, programs, work_type, host):
    program = programs.python(f"TYPE = {work_type!r}{SLOW}{HOSTS[host]}")
    programs.marked("began")

    program.terminate()

    assert program.wait(20) == 1
    assert "CleanupCutShort" in program.output() and "grace=0.5" in program.output()


WEDGED = {
    "holds a lock": "import logging" + SLOW.replace("mark(", "logging.lastResort.acquire(); mark("),
    "blocks its event loop": SLOW.replace("def", "async def"),
}


@pytest.mark.parametrize("reason", WEDGED)
def test_a_wedged_process_exits(environment, programs, reason):
    program = lead(programs, WEDGED[reason])
    programs.marked("began")

    program.terminate()

    assert program.wait(20) == 1
    assert reason in program.output()


def test_a_job_that_blocks_its_event_loop_loses_its_processes(environment, client, programs, work_type):
    client.work.submit(work_type)
    program = programs.python(f"""
@client.worker({work_type!r})
async def job(work):
    subprocess.run("echo $$ > pid; mv pid child; exec sleep 600", shell=True)
client.run(grace=0)""")
    child = programs.marked("child")

    program.terminate()

    assert program.wait(20) == 1
    all_end(child)
