"""The files through which a job's child processes report progress, and learn that the job has to stop."""

import functools
import json
import os
import secrets
import tempfile
import threading
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..values import encode


@functools.cache
def scratch_directory() -> str:
    """Where a worker keeps temporary files."""
    try:
        return tempfile.gettempdir()
    except FileNotFoundError:
        return "/dev/shm"  # It is writable even in a container with a read-only root file system.


class Mailbox:
    """The files of one attempt. They exist only if somebody has something to say.

    :ivar path: what their names begin with
    """

    def __init__(self, path: str | None = None) -> None:
        self.path = path or f"{scratch_directory()}/ringrift-{secrets.token_hex(12)}"
        self._has_state = False

    def put_progress(self, value: Any) -> None:
        self._write("progress", value)

    def take_progress(self) -> Any:
        """The progress that was put since the last call, or None."""
        taken = self._private_name()
        try:
            os.replace(f"{self.path}.progress", taken)  # noqa: PTH105 (pathlib is slow, and this runs for every item)
            return json.loads(Path(taken).read_bytes())
        except OSError, ValueError:
            return None
        finally:
            _remove(taken)

    def discard_progress(self) -> None:
        _remove(f"{self.path}.progress")

    def put_state(self, stopping: bool, over: str | None) -> None:
        self._has_state = True
        with suppress(OSError):  # Child processes are still stopped by signals.
            self._write("state", {"stopping": stopping, "over": over})

    def state(self) -> dict[str, Any]:
        try:
            state: dict[str, Any] = json.loads(Path(f"{self.path}.state").read_bytes())
        except OSError, ValueError:
            return {}
        return state

    def put_saw_stopping(self) -> None:
        self._write("saw-stopping", True)

    def saw_stopping(self) -> bool:
        return os.access(f"{self.path}.saw-stopping", os.F_OK)

    def close(self) -> None:
        if self._has_state:
            _remove(f"{self.path}.state")
            _remove(f"{self.path}.saw-stopping")

    def _write(self, name: str, value: Any) -> None:
        new = Path(self._private_name())
        new.touch(mode=0o600)
        new.write_bytes(encode(value))
        new.replace(f"{self.path}.{name}")

    def _private_name(self) -> str:
        return f"{self.path}.{os.getpid()}-{threading.get_ident()}"


def _remove(path: str) -> None:
    with suppress(OSError):
        os.unlink(path)  # noqa: PTH108
