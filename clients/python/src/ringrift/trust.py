"""Which certificates are trusted for an https address."""

import base64
import ssl
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from .errors import ConfigurationError


@dataclass(frozen=True)
class Trust:
    """
    :ivar authority: the only CA to trust, as PEM; None: the system's authorities
    :ivar server_name: the name that the certificate must have; None: the host of the address
    """

    authority: str | None = None
    server_name: str | None = None

    @staticmethod
    def of(variable: Callable[[str], str | None]) -> Trust:
        file, data = variable("RINGRIFT_CA_FILE"), variable("RINGRIFT_CA_DATA")
        try:
            pem = Path(file).read_bytes() if file else base64.b64decode(data) if data else None
            trust = Trust(None if pem is None else pem.decode("ascii", "ignore"), variable("RINGRIFT_TLS_SERVER_NAME"))
            trust.context()
        except (OSError, ValueError) as error:
            source = f"RINGRIFT_CA_FILE={file}" if file else "RINGRIFT_CA_DATA"
            allowed = "a PEM file with the certificate of a CA" + ("" if file else ", in base64")
            raise ConfigurationError(f"{source} cannot be used ({error}); expected {allowed}") from error
        return trust

    def context(self) -> ssl.SSLContext | None:
        if self.authority is None:
            return None
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(cadata=self.authority)
        # A cluster's CA may be an intermediate, whose issuer is not trusted.
        context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
        return context
