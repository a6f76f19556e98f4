"""Runs kubectl, and turns its complaints into errors. Everything here blocks."""

import json
import logging
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections import deque
from contextlib import suppress
from typing import Any

from ..errors import AgentUnreachable, ConfigurationError, PermissionDenied, RingRiftError
from ..process.supervisor import descendants, send
from ..values import cut
from .address import KubeAddress

# A login plugin may have to ask its identity provider first.
_SECONDS = 30.0
# A plugin that has said something may be waiting for its user to enter a code in a browser.
_PROMPT_SECONDS = 120.0
_RELAY_SECONDS = 2.0
_MAX_LOGIN_CHARACTERS = 2000
_FORWARD_SECONDS = 15.0
_FORBIDDEN = re.compile(r'User "(.*?)" cannot (\w+) resource "(.*?)"(?:.*? in the namespace "(.*?)")?')
_MISCONFIGURED = re.compile(r"context .*does not exist|context was not found|error loading config|must be logged in")
# kubectl logs this for each of its attempts to list the APIs, and runs the plugin for each.
_DISCOVERY_ERROR = re.compile(r"^E\d{4} .* memcache\.go:.*(?:\n\t.*)*(?:\n >)?", re.MULTILINE)
_LOG_HEADER = re.compile(r"^[IWEF]\d{4} [\d:.]+ +\d+ \S+\] ", re.MULTILINE)
_FORWARDING = re.compile(r"Forwarding from 127\.0\.0\.1:(\d+)")
# The shell ends kubectl when our end of its input closes, which also happens if this process is killed.
_UNTIL_INPUT_ENDS = 'exec 3<&0; (read -r _ <&3; kill 0) >/dev/null 2>&1 & exec "$@" </dev/null 3<&-'

log = logging.getLogger("ringrift")


class Kubectl:
    """kubectl, with the namespace and context of an address."""

    def __init__(self, address: KubeAddress) -> None:
        self._address = address
        self._context = address.context

    def get(self, *arguments: str) -> Any:
        """What `kubectl get` prints, or None if the object does not exist."""
        output = self._run("get", *arguments, "--output=json", "--ignore-not-found")
        try:
            return json.loads(output) if output.strip() else None
        except ValueError:
            raise self.error("its output is not JSON") from None

    def pin_context(self) -> None:
        """Stays with the current context, so that `kubectl config use-context` cannot move a wait to another cluster."""
        if self._context is None:
            # In a pod there is no context, and kubectl uses the service account.
            with suppress(AgentUnreachable):
                self._context = self._run("config", "current-context").strip() or None

    def command(self, *arguments: str) -> list[str]:
        if sys.platform == "win32":
            raise ConfigurationError(
                f"RINGRIFT_URL={self._address} does not work on Windows. Run this in WSL, or use an https:// address"
            )
        program = shutil.which("kubectl")
        if program is None:
            raise ConfigurationError(
                f"RINGRIFT_URL={self._address} needs kubectl, which is not on the PATH. Install it, or use an https:// address"
            )
        options = {"namespace": self._address.namespace, "context": self._context}
        return [program, *arguments, *(f"--{name}={value}" for name, value in options.items() if value)]

    def error(self, complaint: str) -> RingRiftError:
        if denied := _FORBIDDEN.search(complaint.replace('\\"', '"')):
            user, verb, resource, namespace = denied.groups()
            # kubectl tries a WebSocket with `get` and then SPDY with `create`, which every version accepts.
            verb = "create" if resource == "pods/portforward" else verb
            return PermissionDenied(
                f"{user} lacks the permission to {verb} {resource} in the namespace {namespace or self._address.namespace}. "
                f"{self._address} needs: get and list pods, create pods/portforward, "
                f"and get the Secret {self._address.name}-token-ring."
            )
        if "getting credentials" in complaint:
            said = cut("\n".join(_distinct_lines(complaint)), _MAX_LOGIN_CHARACTERS)
            return ConfigurationError(f"kubectl cannot log in for {self._address}:\n{said}")
        last_line = complaint.strip().rpartition("\n")[2]
        kind = ConfigurationError if _MISCONFIGURED.search(complaint) else AgentUnreachable
        return kind(f"kubectl cannot reach {self._address}: {last_line or 'timed out'}")

    def _run(self, *arguments: str) -> str:
        # It stays in our session, because a login plugin may ask for a password on the terminal.
        with subprocess.Popen(
            self.command(*arguments), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE
        ) as process:
            try:
                output, complaint = self._communicate(process)
            finally:
                if process.returncode is None:
                    for pid in (process.pid, *(pid for pid, _, _ in descendants(process.pid))):
                        send(pid, signal.SIGKILL)
        if process.returncode != 0:
            raise self.error(complaint.decode(errors="replace"))
        return output.decode(errors="replace")

    def _communicate(self, process: subprocess.Popen[bytes]) -> tuple[bytes, bytes]:
        """Waits for kubectl, and meanwhile logs what it or its login plugin says."""
        began = time.monotonic()
        shown: list[str] = []
        while True:
            try:
                return process.communicate(timeout=_RELAY_SECONDS)
            except subprocess.TimeoutExpired as late:
                complaint = (late.stderr or b"").decode(errors="replace")
            for line in _distinct_lines(complaint):
                if line not in shown:
                    shown.append(line)
                    log.warning("kubectl: %s", line)
            if time.monotonic() - began > (_PROMPT_SECONDS if shown else _SECONDS):
                raise self.error(complaint)


def _distinct_lines(complaint: str) -> list[str]:
    lines = _LOG_HEADER.sub("", _DISCOVERY_ERROR.sub("", complaint)).splitlines()
    return list(dict.fromkeys(line.strip() for line in lines if line.strip()))


class PortForward:
    """A running `kubectl port-forward` from a free port of the loopback address to a pod."""

    def __init__(self, kubectl: Kubectl, pod: str, port: int) -> None:
        self.pod = pod
        self.port = 0
        self._output: deque[str] = deque(maxlen=10)
        self._settled = threading.Event()
        self._lock = threading.Lock()
        command = kubectl.command("port-forward", "--address=127.0.0.1", f"pod/{pod}", f":{port}")
        # In a session of its own it survives Ctrl-C, after which a worker still has to report.
        self._process = subprocess.Popen(
            ["/bin/sh", "-c", _UNTIL_INPUT_ENDS, "sh", *command],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        self.is_open = True
        threading.Thread(target=self._read, name="ringrift-kubectl", daemon=True).start()
        self._settled.wait(_FORWARD_SECONDS)
        if not self.port:
            self.close()
            raise kubectl.error("".join(self._output.copy()))

    def close(self) -> None:
        with self._lock:
            if self.is_open:
                self.is_open = False
                with suppress(ProcessLookupError, PermissionError):  # macOS refuses a signal to a zombie.
                    os.killpg(self._process.pid, signal.SIGKILL)

    def _read(self) -> None:
        """kubectl prints a line for each connection, and would block if nobody read them."""
        with self._process as process:
            for line in process.stdout or ():
                self._output.append(text := line.decode(errors="replace"))
                if forwarding := _FORWARDING.match(text):
                    self.port = int(forwarding[1])
                    self._settled.set()
            self.close()
        self._settled.set()
