"""Says in words how a process ended."""

import signal
from contextlib import suppress
from pathlib import Path

_CGROUPS = Path("/sys/fs/cgroup")
_SHELL_SIGNAL = 128


def oom_kills(membership: Path = Path("/proc/self/cgroup"), mount: Path = _CGROUPS) -> int | None:
    """How many processes of this cgroup the kernel has killed for lack of memory. None if it does not say."""
    files = []
    with suppress(OSError):
        for line in membership.read_text().splitlines():
            _, controllers, group = line.split(":", 2)
            # In a container, the mount may be the cgroup itself.
            for directory in (group.lstrip("/"), ""):
                if "memory" in controllers.split(","):
                    files.append(mount / "memory" / directory / "memory.oom_control")
                elif not controllers:
                    files.append(mount / directory / "memory.events")
    for file in files:
        with suppress(OSError, KeyError, ValueError):
            return int(dict(line.split() for line in file.read_text().splitlines())["oom_kill"])
    return None


def describe_exit(status: int, oom_before: int | None, oom_after: int | None) -> str:
    """Continues a sentence that begins with the process.

    :param status: a negative one is the signal that ended it
    :param oom_before: `oom_kills` at its start
    :param oom_after: `oom_kills` at its end
    """
    out_of_memory = oom_before is not None and oom_after is not None and oom_after > oom_before
    if status == -signal.SIGKILL:
        if out_of_memory:
            return "ran out of memory: the kernel killed it with SIGKILL"
        return "was killed by SIGKILL" + (", possibly for running out of memory" if oom_after is None else "")
    ending = f"was killed by {_signal_name(-status)}" if status < 0 else f"exited with status {status}"
    if status - _SHELL_SIGNAL in signal.valid_signals():
        ending += f", which a shell reports for {_signal_name(status - _SHELL_SIGNAL)}"
    return ending + ("; a process in its container ran out of memory meanwhile" if out_of_memory else "")


def _signal_name(number: int) -> str:
    try:
        return f"{signal.Signals(number).name} ({signal.strsignal(number)})"
    except ValueError:
        return f"signal {number}"
