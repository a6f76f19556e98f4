import asyncio
import itertools
import os
import random
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

import ringrift
from ringrift.leadership import LOST_AFTER, Tenure
from ringrift.model import Leader

from .agents import TOKEN, Cluster, until

GRACE = 2.0


def test_whoever_leads_acts_once_the_one_before_must_have_ended() -> None:
    tenure = Tenure(GRACE)
    tenure.heard(Leader("a", 4, is_self=True), asked=10.0, now=10.1)
    assert tenure.epoch(10.2) is None

    asked = 10.0
    while asked < 10.1 + tenure.settles:
        asked += 0.5
        tenure.heard(Leader("a", 4, is_self=True), asked, asked + 0.01)

    assert tenure.epoch(asked) == 4
    assert tenure.epoch(asked + LOST_AFTER) is None


def test_a_moment_without_a_lease_ends_nothing_and_another_leader_everything() -> None:
    tenure = Tenure(GRACE)
    for half_seconds in range(20):
        tenure.heard(Leader("a", 4, is_self=True), half_seconds / 2, half_seconds / 2)

    tenure.heard(Leader("a", 4, is_self=False), 10.0, 10.0)
    assert tenure.epoch(10.0) == 4

    tenure.heard(Leader("b", 6, is_self=False), 10.1, 10.1)
    assert tenure.epoch(10.1) is None


def test_the_wait_ends_early_on_the_agents_word_or_for_a_fenced_function() -> None:
    told, fenced = Tenure(GRACE), Tenure(GRACE, fenced=True)
    told.heard(Leader("a", 4, is_self=True), 10.0, 10.0, may_start=True)
    fenced.heard(Leader("a", 4, is_self=True), 10.0, 10.0)

    assert told.epoch(10.0) == fenced.epoch(10.0) == 4
    assert told.epoch(10.0 + LOST_AFTER) is None


@pytest.mark.parametrize("fenced", [True, False])
def test_a_late_answer_starts_nothing_that_its_expiry_would_stop(fenced: bool) -> None:
    tenure = Tenure(GRACE, fenced)
    tenure.heard(Leader("a", 4, is_self=True), 10.0, 11.7, may_start=not fenced)
    assert tenure.epoch(11.7) is None

    tenure.heard(Leader("a", 4, is_self=True), 12.2, 12.2, may_start=not fenced)
    assert tenure.epoch(12.2) == 4


def test_answers_that_are_all_late_still_start_and_keep_a_function() -> None:
    tenure = Tenure(GRACE)
    for second in range(1, 6):
        tenure.heard(Leader("a", 4, is_self=True), second - 1, second, may_start=True)
        assert tenure.epoch(second) == (4 if second > 1 else None)


def test_an_unbroken_leadership_raises_the_epoch_and_does_not_restart_the_wait() -> None:
    tenure = Tenure(GRACE)
    for second in range(8):
        tenure.heard(Leader("a", 4 + second, is_self=True), second, second, since_epoch=4)
        assert tenure.epoch(second) == (4 + second if second >= tenure.settles else None)
    assert not tenure.superseded


def test_a_lease_that_lapses_just_as_the_epoch_rises_stops_nothing() -> None:
    tenure = Tenure(GRACE, fenced=True)
    tenure.heard(Leader("a", 3, is_self=True), 0, 0, since_epoch=3)
    tenure.heard(Leader("a", 4, is_self=False), 1, 1, since_epoch=3)
    assert (tenure.superseded, tenure.epoch(1), tenure.epoch(2)) == (False, 4, None)


@pytest.mark.parametrize(("epoch", "is_self", "since"), [(6, True, None), (6, True, 5), (6, False, None), (2, True, 2)])
def test_any_other_change_of_epoch_stops_the_function(epoch: int, is_self: bool, since: int | None) -> None:
    tenure = Tenure(GRACE, fenced=True)
    tenure.heard(Leader("a", 4, is_self=True), 0, 0, since_epoch=4)
    tenure.heard(Leader("a", epoch, is_self=is_self), 1, 1, since_epoch=since)
    assert tenure.superseded


@pytest.mark.parametrize(("epoch", "is_self", "goes_on"), [(4, True, True), (4, False, False), (6, True, False)])
def test_after_a_stall_the_next_answer_decides(epoch: int, is_self: bool, goes_on: bool) -> None:
    tenure = Tenure(GRACE)
    tenure.heard(Leader("a", 4, is_self=True), 0, 0, may_start=True)
    tenure.stalled(0.5, 10)
    tenure.heard(Leader("a", epoch, is_self=is_self), 10.1, 10.1)
    assert (tenure.epoch(10.1) == 4) == (tenure.epoch(12) == 4) == goes_on


def test_a_stall_without_an_answer_borrows_one_second_of_the_grace() -> None:
    tenure = Tenure(GRACE, fenced=True)
    tenure.heard(Leader("a", 4, is_self=True), 0, 0)
    tenure.stalled(0.5, 10)
    tenure.stalled(10, 10.9)
    assert (tenure.epoch(10.9), tenure.epoch(11), tenure.borrowed(11)) == (4, None, 1)


@pytest.mark.parametrize("seed", range(100))
def test_no_two_act_at_once(seed: int) -> None:
    """Leases that never overlap, answers that take any time, agents that fall silent, and commands that use up their grace."""
    chance = random.Random(seed)
    leases: list[tuple[float, float, int]] = []
    end = 0.0
    for _ in range(12):
        begin = end + chance.choice([0.0, 0.06, 3.0])
        end = begin + chance.choice([0.3, 3.0, 20.0])
        leases.append((begin, end, chance.randrange(3)))

    acts: list[tuple[float, float]] = []
    for node in range(3):
        tenure, now, since = Tenure(GRACE), chance.random(), None
        while now < end + 10:
            asked = now
            answered = asked + chance.choice([0.001, 0.001, 0.3, 1.0])
            looked = chance.uniform(asked, answered)
            epoch = next((i for i, (a, b, who) in enumerate(leases) if a <= looked < b and who == node), None)
            # Looked at every tenth of a second, also while an answer is awaited.
            while now < answered + 0.5:
                if now >= answered and chance.random() > 0.1 and epoch is not None:
                    tenure.heard(Leader(str(node), epoch, is_self=True), asked, now)
                    epoch = None
                acting = tenure.epoch(now)
                if since is not None and acting != since[1]:
                    acts.append((since[0], now + GRACE))
                    since = None
                    now += GRACE
                elif since is None and acting is not None:
                    since = (now, acting)
                now += 0.1

    acts.sort()
    assert all(before[1] <= after[0] for before, after in itertools.pairwise(acts)), acts


def test_what_is_begun_as_the_leader_carries_the_epoch_and_ends_with_it(environment: dict[str, str]) -> None:
    told: list[object] = []
    begun = asyncio.Event()

    async def start(cluster: ringrift.AsyncClient) -> None:
        await cluster.kv.put("led", 1)
        told.append(cluster.epoch)
        begun.set()
        try:
            await asyncio.sleep(60)
        finally:
            told.append("ended")

    async def lead() -> None:
        async with ringrift.AsyncClient() as client:
            leading = asyncio.create_task(client.lead(start, lambda: told.append("stop"), grace=0.2))
            await begun.wait()
            assert told == [(await client.leader()).epoch]
            leading.cancel()
            await asyncio.wait([leading])

    asyncio.run(asyncio.wait_for(lead(), 60))
    assert told[1:] == ["stop", "ended"]


SCHEDULER = """
import pathlib, sys, time, ringrift

def start(cluster):
    cluster.kv.put("led", 2)
    try:
        pathlib.Path(sys.argv[1]).touch()
        while True:
            time.sleep(0.01)
    finally:
        cluster.kv.put("led", "ended")

ringrift.Client().lead(start, grace=1)
"""


def test_a_leader_without_asyncio_ends_by_a_signal(client: ringrift.Client, tmp_path: Path) -> None:
    process = subprocess.Popen([sys.executable, "-c", SCHEDULER, str(tmp_path / "begun")])
    until("the beginning", (tmp_path / "begun").exists)

    process.send_signal(signal.SIGTERM)

    assert process.wait(60) == 0
    assert client.kv.get("led") == "ended"


def test_a_command_runs_on_the_leader_and_may_send_its_epoch(client: ringrift.Client) -> None:
    put = f"{sys.executable} -m ringrift kv put by-command $RINGRIFT_EPOCH && exit 4"

    ended = subprocess.run(
        [sys.executable, "-m", "ringrift", "lead", "--grace", "0", "--", "sh", "-c", put], timeout=60, check=False
    )

    assert ended.returncode == 4
    assert client.kv.get("by-command") == client.leader().epoch


# With this grace, a successor starts only because it was told that its predecessor has ended.
HOUR = 3600
SLOW_TO_END = """
import sys, time, ringrift

def note(event):
    with open(sys.argv[1], "a") as events:
        print(event, sys.argv[2], file=events)

def start(cluster):
    try:
        note("start")
        while True:
            time.sleep(0.01)
    finally:
        time.sleep(0.3)
        note("end")

ringrift.Client().lead(start, grace=float(sys.argv[3]), release_on_return=True)
"""


@contextmanager
def leading(url: str, events: Path, name: str, grace: float = HOUR) -> Iterator[subprocess.Popen[bytes]]:
    environment = {**os.environ, "RINGRIFT_URL": url, "RINGRIFT_CLUSTER_AUTH_TOKEN": TOKEN}
    process = subprocess.Popen([sys.executable, "-c", SLOW_TO_END, str(events), name, str(grace)], env=environment)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def expect(events: Path, *lines: str) -> None:
    until(f"{lines}", lambda: events.exists() and events.read_text().count("\n") >= len(lines))
    assert tuple(events.read_text().splitlines()) == lines


def pretend_to_have_led_for_a_day(url: str) -> None:
    with ringrift.Client(url, token=TOKEN) as client:
        notice = {"cluster": "ringrift", "epoch": client.leader().epoch, "quiet_ms": 86_400_000}
        client.request("POST", "/cluster/handover", body=notice)


@pytest.mark.agents
def test_the_next_process_starts_when_the_one_before_it_has_ended(tmp_path: Path) -> None:
    events = tmp_path / "events"
    with Cluster(tmp_path, 1).running() as one:
        pretend_to_have_led_for_a_day(one.urls)
        with leading(one.urls, events, "old") as old:
            expect(events, "start old")
            with leading(one.urls, events, "new"):
                old.terminate()
                expect(events, "start old", "end old", "start new")


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.agents
@pytest.mark.parametrize("unregistered", [False, True])
def test_a_handover_is_quick_unless_an_unregistered_client_may_lead(tmp_path: Path, unregistered: bool) -> None:
    events = tmp_path / "events"
    grace = 2 if unregistered else HOUR
    with Cluster(tmp_path, 3).running() as three:
        first = three.leader()
        second = next(agent for agent in three.agents if agent is not first)
        pretend_to_have_led_for_a_day(first.url)
        with (
            leading(first.url, events, "first", grace),
            leading(second.url, events, "second", grace),
            ringrift.Client(first.url, token=TOKEN) as client,
        ):
            expect(events, "start first")
            if unregistered:
                client.request("GET", "/leader", query={"lead": "true"})
            moved = time.monotonic()
            client.request("POST", "/leader/transfer", body={"to": second.node})

            expect(events, "start first", "end first", "start second")
            assert not unregistered or time.monotonic() - moved > LOST_AFTER + grace
