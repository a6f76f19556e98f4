"""Sockets that a forked child does not keep. Its copies would hide the end of its parent from the agent."""

import os
import socket
import threading
import weakref
from collections.abc import Callable

_sockets: weakref.WeakSet[socket.socket] = weakref.WeakSet()
# A fork waits for this, so that its child knows every socket that it has inherited.
_opening = threading.Lock()


def open_own(make: Callable[[], socket.socket]) -> socket.socket:
    with _opening:
        _sockets.add(opened := make())
    return opened


def _close_inherited() -> None:
    _opening.release()
    for inherited in list(_sockets):
        if (descriptor := inherited.detach()) >= 0:
            os.close(descriptor)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_opening.acquire, after_in_parent=_opening.release, after_in_child=_close_inherited)
