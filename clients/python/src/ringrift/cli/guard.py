"""Commands that run only while a lock is held, or while this node leads."""

from __future__ import annotations

import asyncio
import logging
import signal
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any

from ..aio import AsyncClient
from ..errors import LockLost
from ..leadership import Watch
from ..process.tree import ProcessTree
from ..signals import on_signals

log = logging.getLogger("ringrift")


class EndedByCtrlC(Exception):
    """The command died of a SIGINT that the guard got too. A calling shell stops its loop only if the guard dies so."""


async def under_lock(
    client: AsyncClient, name: str, command: Sequence[str], *, ttl: int, wait: float | None, grace: float
) -> int:
    """Runs a command while it holds the lock, and returns its status.

    :param grace: seconds from SIGTERM to SIGKILL when the lock is being lost; both come before it expires
    :raises Locked: somebody else holds it
    :raises LockLost: the command was stopped
    """
    margin = grace + ttl / 10
    if margin > ttl / 2:
        raise ValueError(f"a lock of {ttl} s is too short for a grace of {grace:g} s: allowed is up to {ttl * 0.4:g} s")
    lock = client.lock(name, ttl=ttl, wait=wait, margin=margin)
    lost = asyncio.Event()
    lock.on_lost = lost.set
    await lock.acquire()
    try:
        status = await _guard(command, {"RINGRIFT_LOCK_TOKEN": str(lock.token)}, lost.wait, grace)
    finally:
        await lock.release()
    if status is None or lost.is_set():
        raise LockLost(f"The lock {name} (token {lock.token}) is lost; the command was stopped.")
    return status


async def as_leader(client: AsyncClient, command: Sequence[str], *, grace: float, fenced: bool = False) -> int:
    """Runs a command whenever this node leads, until it ends by itself, and returns its status."""
    while True:
        async with Watch(client.transport, grace, fenced) as watch:
            epoch = await watch.begin()
            if epoch is not None and (status := await _lead(watch, epoch, command, grace)) is not None:
                return status


async def _lead(watch: Watch, epoch: int, command: Sequence[str], grace: float) -> int | None:
    async def deposed() -> None:
        await watch.lost(epoch)
        log.warning("This node leads no more under epoch %s; the command is stopped.", epoch)

    log.info("This node leads under epoch %s.", epoch)
    try:
        status = await _guard(command, {"RINGRIFT_EPOCH": str(epoch)}, deposed, grace)
    except EndedByCtrlC:
        watch.ended()
        raise
    watch.ended()
    return status


async def _guard(
    command: Sequence[str], environment: Mapping[str, str], lost: Callable[[], Awaitable[Any]], grace: float
) -> int | None:
    """Returns the command's status as a shell has it, or None if it had to be stopped because `lost` returned."""
    loop = asyncio.get_running_loop()
    signals: list[int] = []
    tree = await ProcessTree.start(command, environment, inline=True)

    def forward(number: int) -> None:
        signals.append(number)
        loop.call_soon_threadsafe(tree.forward, number)

    losing = asyncio.ensure_future(lost())
    with on_signals(forward):
        await asyncio.wait([tree.exited, losing], return_when=asyncio.FIRST_COMPLETED)
        if signals and not losing.done():
            # A wrapper script ends at once, while the program below it may still be cleaning up.
            tree.terminate()
            await asyncio.wait([tree.gone, losing], return_when=asyncio.FIRST_COMPLETED)
        if not losing.cancel() and not tree.gone.done():
            await tree.stop(grace)
            if not signals:
                return None
        tree.detach()
        await tree.gone
    status = tree.exited.result()
    if status == -signal.SIGINT and signal.SIGINT in signals:
        raise EndedByCtrlC
    return status if status >= 0 else 128 - status
