"""The address `kube://NAMESPACE/NAME?context=CONTEXT`."""

import re
from dataclasses import dataclass
from urllib.parse import unquote

from ..errors import ConfigurationError

_NAME = r"[a-z0-9](?:[-.a-z0-9]*[a-z0-9])?"
_ADDRESS = re.compile(rf"kube://({_NAME})?/({_NAME})/?(?:\?context=([^&]+))?")


@dataclass(frozen=True)
class KubeAddress:
    """Names a RingRiftCluster.

    :ivar namespace: None: that of the context
    :ivar context: of the kubeconfig; None: the current one
    """

    namespace: str | None
    name: str
    context: str | None = None

    @staticmethod
    def parse(url: str) -> KubeAddress:
        found = _ADDRESS.fullmatch(url)
        if found is None:
            raise ConfigurationError(
                f"RINGRIFT_URL={url}: must be kube://NAMESPACE/NAME, optionally with ?context=CONTEXT. "
                "`kubectl get ringriftclusters -A` lists the names"
            )
        namespace, name, context = found.groups()
        return KubeAddress(namespace, name, context and unquote(context))

    def __str__(self) -> str:
        return f"kube://{self.namespace or ''}/{self.name}"
