"""An unknown route or field is an ordinary error: the request is not sent again in a weaker form."""

import asyncio

import pytest

import ringrift
from ringrift.transport import Transport
from ringrift.worker.claim import Claim

FIELD = ringrift.InvalidRequest("No.", status=400, details={"unknown": ["retry"]})
ROUTE = ringrift.NotFound("No.", status=404, details={"reason": "unknown_path"})
PENDING = ringrift.UpgradePending("No.", status=503)


def claim(client):
    return Claim(client.transport.request, "n-0", ringrift.WorkItem("w", "t", {}, "running", attempt=2))


CALLS = {
    "submit": (FIELD, lambda client: client.work.submit("t")),
    "submit during an upgrade": (PENDING, lambda client: client.work.submit("t")),
    "fail for good": (FIELD, lambda client: claim(client).fail("no", retry=False)),
    "heartbeat": (PENDING, lambda client: claim(client).heartbeat(None)),
    "postpone": (PENDING, lambda client: claim(client).postpone("later", 60)),
    "release": (PENDING, lambda client: claim(client).release()),
    "lock": (FIELD, lambda client: client.lock("a", wait=0.5).acquire()),
    "keys": (ROUTE, lambda client: anext(client.kv.changes())),
    "peers": (ROUTE, lambda client: client.current_peers()),
}


@pytest.mark.parametrize(("refusal", "call"), CALLS.values(), ids=CALLS)
def test_a_refusal_reaches_the_caller_after_one_request(monkeypatch, refusal, call):
    sent = []

    async def refuse(self, method, path, **options):
        sent.append(path)
        raise refusal

    async def run():
        async with ringrift.AsyncClient("http://127.0.0.1:1", token="secret") as client:
            await asyncio.wait_for(call(client), 5)

    monkeypatch.setattr(Transport, "request", refuse)
    with pytest.raises(ringrift.ApiError) as raised:
        asyncio.run(run())
    assert raised.value is refusal
    assert len(sent) == 1
