"""The stream of the leader and the members, at agents that start and restart."""

import asyncio
from pathlib import Path

import pytest

from ringrift import AsyncClient, Forbidden, Leader, Member

from .agents import TOKEN, Cluster, until
from .test_transport import answering


@pytest.mark.agents
@pytest.mark.long
def test_changes_wait_for_the_join_and_notice_who_went_during_a_restart(tmp_path: Path) -> None:
    other, own = Cluster(tmp_path, 2, stage=0).agents

    async def follow() -> None:
        own.start()
        until("the agent answers", lambda: own.get("/health/live"))
        other.start()
        changes = AsyncClient(own.url, token=TOKEN).changes()
        for agent in (other, own):
            member = await anext(changes)
            assert isinstance(member, Member)
            assert (member.node_id, member.state, f"http://{member.address}") == (agent.node, "ALIVE", agent.url)
        leader = await anext(it async for it in changes if isinstance(it, Leader) and it.leader)
        assert leader.address and leader.is_self == (leader.leader == own.node)

        own.kill()
        other.kill()
        del own._environment["RINGRIFT_PEERS"], own._environment["RAFT_VOTERS"]
        own.start()
        gone = await anext(it async for it in changes if isinstance(it, Member))
        assert (gone.node_id, gone.state) == (other.node, "LEFT")

    try:
        asyncio.run(asyncio.wait_for(follow(), 90))
    finally:
        own.kill()
        other.kill()


def test_the_refusal_of_the_token_is_raised_where_one_is_needed() -> None:
    refusals = (403, {"code": "FORBIDDEN", "error": "Wrong role."}), (401, {"code": "UNAUTHORIZED", "error": "None."})
    with answering(*refusals) as (url, _), pytest.raises(Forbidden, match="Wrong role"):
        asyncio.run(asyncio.wait_for(anext(AsyncClient(url, token="limited").changes()), 30))
