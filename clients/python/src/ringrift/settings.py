"""Where the agent is, who asks, and by which right: from arguments, else from the environment."""

import logging
import os
import re
import socket
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlsplit

from .decoding import decode
from .errors import ConfigurationError
from .kube.address import KubeAddress
from .switches import may_patch
from .tokens import node_prefix
from .trust import Trust

DEFAULT_URL = "http://127.0.0.1:8770"
NODE_ID = re.compile(r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")

log = logging.getLogger("ringrift")


class Credential:
    """The cluster's token. A file is read whenever the token is needed, because it may be replaced."""

    def __init__(self, token: str | None = None, file: Path | None = None) -> None:
        self.file = file
        self._token = _checked((token or "").strip(), "RINGRIFT_CLUSTER_AUTH_TOKEN, or the argument token,") or None
        self._is_stale = False

    @property
    def is_given(self) -> bool:
        return self.file is not None or self._token is not None

    def read(self) -> str | None:
        """Returns the last token while its file is missing or empty, as it is while somebody replaces it."""
        if self.file is None:
            return self._token
        source = f"RINGRIFT_CLUSTER_AUTH_TOKEN_FILE={self.file}"
        try:
            token = _checked(_read_token(self.file), "it")
        except (OSError, ConfigurationError) as error:
            problem = f"{source} cannot be read ({getattr(error, 'strerror', None) or error})"
            if self._token is None:
                raise ConfigurationError(f"{problem}; it must name a file that contains the cluster's token") from error
            return self._last(problem)
        if not token and self._token is not None:
            return self._last(f"{source} is empty")
        self._token, self._is_stale = token or None, False
        return self._token

    @property
    def node_prefix(self) -> str | None:
        """None unless the token is a limited one."""
        with suppress(ConfigurationError):  # The next request reports it.
            return node_prefix(self.read())
        return None

    def _last(self, problem: str) -> str | None:
        if not self._is_stale:
            log.warning("%s. Using the previous token until the file can be read.", problem)
        self._is_stale = True
        return self._token


def _read_token(file: Path) -> str:
    try:
        return decode(file.read_bytes()).strip()
    except ValueError as error:
        raise ConfigurationError(f"it {error}; save it as UTF-8") from None


def _checked(token: str, source: str) -> str:
    if not token.isprintable():
        raise ConfigurationError(f"{source} has a line break or a control character; expected one token on one line")
    return token


@dataclass(frozen=True)
class Settings:
    """How to reach a cluster.

    :ivar urls: of agents, at least one; the next is asked where one does not answer
    :ivar node_id: the member on whose behalf work is done; None: to be asked of the agent
    :ivar epoch: under which this process acts for the cluster, as `ringrift lead` tells its command; None: it does not
    :ivar kube: the cluster to reach through kubectl, if the address begins with kube://
    :ivar proxy: the HTTP proxy through which agents are reached; it may hold a password
    """

    urls: tuple[str, ...]
    credential: Credential
    node_id: str | None
    epoch: int | None = None
    kube: KubeAddress | None = None
    trust: Trust = field(default_factory=Trust)
    proxy: str | None = field(default=None, repr=False)

    @staticmethod
    def of(
        url: str | None = None,
        token: str | None = None,
        node_id: str | None = None,
        environment: Mapping[str, str] = os.environ,
    ) -> Settings:
        def variable(name: str) -> str | None:
            return environment.get(name, "").strip() or None

        may_patch()  # A bad value must fail at the start, and not in every job.
        # A file comes first: where it is replaced, the variable beside it is of the past.
        file = None if token else variable("RINGRIFT_CLUSTER_AUTH_TOKEN_FILE")
        token = token or variable("RINGRIFT_CLUSTER_AUTH_TOKEN")
        credential = Credential(file=Path(file)) if file else Credential(token=token)
        node = node_id or variable("RINGRIFT_NODE_ID")
        if node is not None and not NODE_ID.fullmatch(node):
            raise ConfigurationError(
                f"RINGRIFT_NODE_ID={node}: must be a node name: 1 to 63 characters of a-z, 0-9 and -, "
                "beginning and ending with a letter or digit"
            )
        epoch = variable("RINGRIFT_EPOCH")
        if epoch is not None and not epoch.isdecimal():
            raise ConfigurationError(f"RINGRIFT_EPOCH={epoch}: must be a leader's epoch number, or unset")
        address = (url or variable("RINGRIFT_URL") or DEFAULT_URL).strip()
        kube = KubeAddress.parse(address) if address.startswith("kube:") else None
        urls = (address,) if kube else _urls(address)
        # A port-forward is on this machine, and kubectl has its own settings for a proxy.
        proxy = None if kube else _proxy(variable("RINGRIFT_PROXY"))
        return Settings(urls, credential, node, int(epoch) if epoch else None, kube, Trust.of(variable), proxy)

    @property
    def beside_the_agent(self) -> bool:
        """Whether the agent runs where this process does: its node is ours."""
        return self.kube is None and all(
            urlsplit(url).hostname in ("127.0.0.1", "::1", "localhost") for url in self.urls
        )


def host_name() -> str:
    """This machine as a node id, in the way that an agent without one calls itself."""
    name = socket.gethostname().split(".")[0].lower()
    return name if NODE_ID.fullmatch(name) else "unnamed"


def _is_address(url: str, *schemes: str) -> bool:
    try:
        parts = urlsplit(url)
        return parts.scheme in schemes and bool(parts.hostname) and (parts.port or 1) > 0
    except ValueError:
        return False


def _proxy(url: str | None) -> str | None:
    if url is not None and not _is_address(url, "http"):
        raise ConfigurationError(
            f"RINGRIFT_PROXY={without_login(url)}: must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT"
        )
    return url


def without_login(url: str) -> str:
    return re.sub(r"^(\w+://)?.*@", r"\1", url)


def _urls(text: str) -> tuple[str, ...]:
    urls = tuple(url.strip().rstrip("/") for url in text.split(",") if url.strip())
    for url in urls:
        if not _is_address(url, "http", "https"):
            raise ConfigurationError(
                f"RINGRIFT_URL={text}: {url} is not a valid agent URL; expected a URL such as {DEFAULT_URL}, "
                "a comma-separated list, or kube://NAMESPACE/NAME"
            )
    if not urls:
        raise ConfigurationError(f"RINGRIFT_URL={text}: contains no URL; expected one such as {DEFAULT_URL}")
    return urls
