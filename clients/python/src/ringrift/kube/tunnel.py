"""Keeps a port-forward to some ready member of a cluster, and the cluster's token."""

import asyncio
import base64
import logging
import random
import shlex
import time
from collections.abc import Callable
from typing import Any

from ..errors import AgentUnreachable, ConfigurationError, PermissionDenied, RingRiftError
from ..running import Running
from .address import KubeAddress
from .kubectl import Kubectl, PortForward

_CLUSTER_LABEL = "ringrift.io/cluster"
_AGENT = "ringrift-agent"
# An old token stays valid for as long as any client sends it, so waiting for a 401 would hold up a rotation.
_TOKEN_SECONDS = 60.0

log = logging.getLogger("ringrift")


class Tunnel:
    """Opens the port-forward when it is needed, and to another member after a failure."""

    def __init__(self, address: KubeAddress) -> None:
        self.address = address
        self._kubectl = Kubectl(address)
        self._forward: PortForward | None = None
        self._opening = _SharedCall(self._open)
        self._tried: dict[str, float] = {}
        self._closed = False
        self._token: str | None = None
        self._token_error: RingRiftError | None = None
        self._token_time: float | None = None
        self._reading = _SharedCall(self._read_token)

    async def port(self) -> int:
        """The local port that leads to an agent."""
        if self._forward is None or not self._forward.is_open:
            self._closed = False
            await self._opening.result()
        assert self._forward is not None
        return self._forward.port

    def failed(self, port: int | None) -> None:
        """Gives up the member behind a port. Requests that fail together thus cause one move."""
        if self._forward is not None and self._forward.port == port:
            self._forward.close()

    def close(self) -> None:
        self._closed = True
        if self._forward is not None:
            self._forward.close()

    async def token(self) -> str | None:
        """None if the Secret cannot be read: reads work without it."""
        if self._token_time is None:
            await self._reading.result()
        elif time.monotonic() - self._token_time > _TOKEN_SECONDS:
            self._reading.start()
        return self._token

    async def renewed_token(self) -> str | None:
        """Reads the token again after a 401, and raises the reason if it cannot."""
        await self._reading.result()
        if self._token_error is not None:
            raise self._token_error
        return self._token

    def _open(self) -> None:
        if self._forward is None:
            self._kubectl.pin_context()
        try:
            pod = self._choose()
            name = pod["metadata"]["name"]
            self._tried[name] = time.monotonic()
            self._forward = PortForward(self._kubectl, name, _http_port(pod))
        except ConfigurationError as error:
            raise self._temporary_if_connected(error) from None
        log.debug("Connected to %s through the pod %s.", self.address, name)
        if self._closed:
            self._forward.close()

    def _temporary_if_connected(self, error: RingRiftError) -> RingRiftError:
        """What has worked may work again: all pods may be gone for a moment, or a login may be renewed."""
        return error if self._forward is None or isinstance(error, PermissionDenied) else AgentUnreachable(str(error))

    def _choose(self) -> dict[str, Any]:
        """The pod that was tried longest ago. Among untried ones the leader is first, which saves a hop."""
        pods = self._pods(f"{_CLUSTER_LABEL}={self.address.name}")
        if not pods:
            others = sorted({pod["metadata"]["labels"][_CLUSTER_LABEL] for pod in self._pods(_CLUSTER_LABEL)})
            hint = f"This namespace has: {', '.join(others)}" if others else "See `kubectl get ringriftclusters -A`"
            raise ConfigurationError(f"RINGRIFT_URL={self.address}: no pod belongs to such a cluster. {hint}")
        ready = [pod for pod in pods if _is_ready(pod)]
        if not ready:
            status = shlex.join(["kubectl", *self._kubectl.command("ringrift", "status", self.address.name)[1:]])
            raise AgentUnreachable(f"No agent of {self.address} is ready; `{status}` says why.")
        random.shuffle(ready)
        return min(ready, key=lambda pod: (self._tried.get(pod["metadata"]["name"], 0), not _leads(pod)))

    def _pods(self, selector: str) -> list[dict[str, Any]]:
        return list((self._kubectl.get("pods", f"--selector={selector}") or {}).get("items", ()))

    def _read_token(self) -> None:
        try:
            found = self._kubectl.get("secret", f"{self.address.name}-token-ring") or {}
            self._token = base64.b64decode(found.get("data", {}).get("token", "")).decode().strip() or None
            self._token_error = None
        except RingRiftError as error:
            self._token_error = self._temporary_if_connected(error)
        self._token_time = time.monotonic()


class _SharedCall:
    """Runs a blocking function in a thread, once for all who need it at the same time."""

    def __init__(self, function: Callable[[], None]) -> None:
        self._function = function
        self._running: asyncio.Future[None] | None = None

    def start(self) -> asyncio.Future[None]:
        if self._running is None or self._running.done() or self._running.get_loop() is not asyncio.get_running_loop():
            self._running = Running(self._function, name="ringrift-kubectl").result
            # Whoever asked may have been cancelled, and asyncio would then log the exception.
            self._running.add_done_callback(lambda done: done.cancelled() or done.exception())
        return self._running

    async def result(self) -> None:
        await asyncio.shield(self.start())


def _is_ready(pod: dict[str, Any]) -> bool:
    """Only the agent counts; the workload beside it may not be ready."""
    status = pod.get("status", {})
    containers = [*status.get("initContainerStatuses", ()), *status.get("containerStatuses", ())]
    is_ending = "deletionTimestamp" in pod["metadata"]
    return not is_ending and any(one["name"] == _AGENT and one.get("ready") for one in containers)


def _leads(pod: dict[str, Any]) -> bool:
    return bool(pod["metadata"]["labels"].get("ringrift.io/role") == "leader")


def _http_port(pod: dict[str, Any]) -> int:
    containers = [*pod["spec"].get("initContainers", ()), *pod["spec"]["containers"]]
    ports = [port for one in containers if one["name"] == _AGENT for port in one.get("ports", ())]
    return next((int(port["containerPort"]) for port in ports if port.get("name") == "ringrift-http"), 8770)
