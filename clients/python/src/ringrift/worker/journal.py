"""Lets a restarted worker end the claims of its dead predecessor, which would otherwise last for a whole lease.

Several workers may share a node id, so the id alone proves nothing. Each worker lists what it holds in a file that it
keeps locked, and the kernel unlocks it when the worker dies. In a pod, /dev/shm outlives the restart of a container.
"""

import json
import logging
import os
import secrets
import sys
import time
import zlib
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import BinaryIO

from ..errors import Forbidden, NotFound, RingRiftError
from ..model import WorkItem, read
from ..settings import Settings
from ..transport import Request, segment
from .claim import Claim
from .mailbox import scratch_directory

if sys.platform != "win32":
    import fcntl

log = logging.getLogger("ringrift")

WORKER_DIED = "its worker died, for example of SIGKILL or for lack of memory, and was started again"
_PREFIX = "ringrift-claims."
_FORGET_SECONDS = 24 * 3600


class Journal:
    """The file of one worker. If it cannot be written, claims still end with their leases."""

    def __init__(self, settings: Settings, node_id: str) -> None:
        self._path = _directory() / f"{_prefix(settings, node_id)}{secrets.token_hex(8)}"
        self._file: BinaryIO | None = None
        self._content = b"[]"

    def record(self, items: Iterable[WorkItem]) -> None:
        content = json.dumps([(item.work_id, item.attempt, item.created_at) for item in items]).encode()
        if content == self._content or sys.platform == "win32":
            return
        self._content = content
        with suppress(OSError):
            self._file = self._file or self._create()
            os.pwrite(self._file.fileno(), content, 0)
            self._file.truncate(len(content))

    def close(self) -> None:
        if self._file is not None:
            with suppress(OSError), self._file:
                self._path.unlink()

    def _create(self) -> BinaryIO:
        """The file gets its name only once it is locked."""
        new = self._path.with_name(f".{self._path.name}")
        new.touch(mode=0o600, exist_ok=False)
        file = new.open("r+b", buffering=0)
        fcntl.flock(file, fcntl.LOCK_EX)
        new.replace(self._path)
        return file


async def fail_abandoned(request: Request, settings: Settings, node_id: str) -> None:
    """Fails the attempts that dead workers of this node and machine still hold."""
    for path, entries in _abandoned(_prefix(settings, node_id)):
        with suppress(RingRiftError, OSError):
            for work_id, attempt, created_at in entries:
                with suppress(Forbidden, NotFound):
                    item = read(WorkItem, await request("GET", f"/work/{segment(work_id)}", timeout=None))
                    same = (item.attempt, item.created_at, item.claimed_by) == (attempt, created_at, node_id)
                    if same and item.status in ("claimed", "running"):
                        log.warning(
                            "Work %s was claimed by a worker that crashed on this node. The attempt counts as failed.",
                            work_id,
                        )
                        await Claim(request, node_id, item).fail(WORKER_DIED)
            path.unlink()


def _abandoned(prefix: str) -> Iterator[tuple[Path, list[tuple[str, int | None, str]]]]:
    if sys.platform == "win32":
        return
    for path in list(_directory().glob(f"{_PREFIX}*")):
        entries = None
        with suppress(OSError, ValueError, TypeError):
            if (status := path.lstat()).st_uid == os.getuid():
                with path.open("rb") as file:
                    fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    if path.name.startswith(prefix):
                        entries = [(str(name), attempt, created) for name, attempt, created in json.load(file)]
                    elif time.time() > status.st_mtime + _FORGET_SECONDS:  # No successor has come.
                        path.unlink()
        if entries is not None:
            yield path, entries


def _prefix(settings: Settings, node_id: str) -> str:
    """One machine may work for several clusters under the same node id."""
    return f"{_PREFIX}{node_id}.{zlib.crc32(ascii(settings.urls).encode()):08x}."


def _directory() -> Path:
    return Path("/dev/shm" if os.access("/dev/shm", os.W_OK) else scratch_directory())
