"""Tells the agent that the answer to a claim was not used, so that it takes the work back at no cost."""

import asyncio
import socket
import struct
from contextlib import suppress

import aiohttp

_NO_LINGER = struct.pack("ii", 1, 0)


class ClaimAwareResponse(aiohttp.ClientResponse):
    """After an orderly close, the agent must assume that its answer was read. After a reset, it knows better."""

    def close(self) -> None:
        """aiohttp calls this if a request is cancelled or times out, even if the answer is already in its buffer."""
        transport = self.connection and self.connection.transport
        if transport and not transport.is_closing() and self.url.path.endswith("/work/claim"):
            _reset(transport)
        super().close()


def _reset(transport: asyncio.Transport) -> None:
    with suppress(OSError):  # The agent may have ended the connection first.
        transport.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, _NO_LINGER)
    transport.abort()
