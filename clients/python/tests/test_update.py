"""`kv.update` beside other writers, and when answers are lost."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

import pytest

import ringrift
from ringrift import transport
from ringrift.testing import run
from ringrift.transport import Transport


def add_one(number):
    return number + 1


def test_threads_and_tasks_draw_each_number_once(client, work_type):
    async def add_later(number):
        await asyncio.sleep(0)
        return number + 1

    async def draw():
        async with ringrift.AsyncClient() as other:
            return await asyncio.gather(*(other.kv.update(work_type, each, 0) for each in [add_one, add_later] * 10))

    with ThreadPoolExecutor(4) as pool:
        drawn = pool.map(lambda _: client.kv.update(work_type, add_one, default=0), range(20))
        assert sorted([*asyncio.run(draw()), *drawn]) == list(range(1, 41))


def test_a_stalled_caller_starts_again_from_the_present_value(client, work_type):
    meanwhile = [lambda: client.kv.put(work_type, ["other"]), lambda: client.kv.delete(work_type), lambda: None]
    seen = []

    def append(names):
        seen.append([*names])
        meanwhile.pop(0)()
        names.append("own")
        return names

    assert client.kv.update(work_type, append, default=[]) == client.kv.get(work_type) == ["own"]
    assert seen == [[], ["other"], []]


@pytest.mark.parametrize("is_forgotten", [False, True])
def test_a_lost_answer_does_not_apply_the_function_twice(client, work_type, monkeypatch, is_forgotten):
    attempt, lost = Transport._attempt, []

    async def lose_the_first_write(self, method, target, headers, *rest):
        answer = await attempt(self, method, target, headers, *rest)
        if method == "PUT" and not lost:
            lost.append(answer)
            if is_forgotten:
                headers["Idempotency-Key"] += "-unknown"
            raise ringrift.AgentUnreachable("The connection broke.")
        return answer

    monkeypatch.setattr(Transport, "_attempt", lose_the_first_write)
    if is_forgotten:
        monkeypatch.setattr(transport, "_REMEMBERED_SECONDS", 0)
        with pytest.raises(ringrift.OutcomeUnknown):
            client.kv.update(work_type, add_one, default=0)
    else:
        assert client.kv.update(work_type, add_one, default=0) == 1
    assert client.kv.get(work_type) == 1


def test_a_function_that_returns_nothing_erases_nothing():
    def job(work):
        keys = ringrift.Client().kv
        with pytest.raises(TypeError, match="must return the new value"):
            keys.update("names", lambda names: names.append("b"))
        return keys.update("names", lambda names: [*names, "c"])

    assert run(job, keys={"names": ["a"]}).result == ["a", "c"]
