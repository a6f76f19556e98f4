"""Lets one of a pod's processes lead while the agent cannot choose one, because it refuses their token."""

import errno
import os
import socket
import sys

_held: dict[object, socket.socket] = {}


def try_lock(name: str, owner: object) -> bool:
    """Returns False if another owner has the name. Only Linux has such locks, so elsewhere it returns True.

    The lock is an abstract socket address. A pod's containers share these, and Linux frees one when its process dies.
    """
    if sys.platform == "linux" and owner not in _held:
        try:
            _held[owner] = socket.socket(socket.AF_UNIX)
            _held[owner].bind(f"\0ringrift-{name}")
        except OSError as error:
            unlock(owner)
            return error.errno != errno.EADDRINUSE
    return True


def unlock(owner: object) -> None:
    if (held := _held.pop(owner, None)) is not None:
        held.close()


def _unlock_all() -> None:
    """A forked child's copy of a socket would keep the lock after its parent's death."""
    for owner in list(_held):
        unlock(owner)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_unlock_all)
