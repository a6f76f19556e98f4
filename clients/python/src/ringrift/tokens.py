"""What the client has to know of tokens with limited rights."""

import re

from .errors import Unauthorized

_LIMITED = re.compile(r"rrt_([a-z0-9-]+)_[0-9a-f]{64}")
_MAX_NODE_ID = 63


def node_prefix(token: str | None) -> str | None:
    """The start of every node id that a limited token may use. None for the cluster's credential."""
    limited = _LIMITED.fullmatch(token or "")
    return f"{limited[1]}--" if limited else None


def own_node(prefix: str, node_id: str) -> str:
    return node_id if node_id.startswith(prefix) else f"{prefix}{node_id}"[:_MAX_NODE_ID].rstrip("-")


def is_revoked(error: BaseException) -> bool:
    """Whether a limited token was revoked or has expired. Waiting does not help then."""
    return isinstance(error, Unauthorized) and error.details.get("reason") in ("token_unknown", "token_expired")
