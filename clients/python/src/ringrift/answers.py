"""Tells an agent's answer from a proxy's, which may be JSON with status 200 too."""

import re
from typing import Any

from .errors import ApiError
from .values import cut

# A field that the answers at these paths have in every release, or one of two. The first match counts.
_FIELDS = [
    (re.compile(path), field)
    for path, field in (
        (r"/work|/work/claim|/work-ended|/kv|/kv-changes", "items"),
        (r"/work/stats", "pending"),
        (r"/work/[^/]+/output", "enabled"),
        (r"/work/[^/]+(/(start|heartbeat|complete|fail|release|postpone|cancel|retry))?", "work_id"),
        (r"/work-bulk/.+", "refused"),
        (r"/work-sweeps", "sweeps"),
        (r"/work-sweeps/.+", "sweep|submitted"),
        (r"/work-types/.+", "work_type"),
        (r"/kv/.+", "key"),
        (r"/locks/.+", "owner"),
        (r"/status|/swim/instance|/members/[^/]+/cordon", "node_id"),
        (r"/members", "members"),
        (r"/peers", "peers"),
        (r"/leader|/leader/tasks/[^/]+/renew", "epoch"),
    )
]
_MARKUP = re.compile(r"<(style|script)\b.*?</\1>|<[^>]*>", re.DOTALL)
_READ_BYTES = 4096
_SHOWN_CHARACTERS = 100


def is_agents(target: str, document: Any) -> bool:
    """Whether the document of a successful answer is what an agent sends for this path and query."""
    path = target.partition("?")[0]
    field = next((field for pattern, field in _FIELDS if pattern.fullmatch(path)), None)
    if field is None:
        return isinstance(document, (dict, list))
    return isinstance(document, dict) and any(name in document for name in field.split("|"))


def has_no_code(error: ApiError) -> bool:
    return error.code == ApiError.code


def quoted(content: bytes, location: str | None) -> str:
    """What somebody else has answered, as the end of a sentence. A redirect's query may hold a secret."""
    if location:
        return f"a redirect to {cut(location.partition('?')[0], _SHOWN_CHARACTERS)!r}, which is not followed"
    text = " ".join(_MARKUP.sub(" ", content[:_READ_BYTES].decode(errors="replace")).split())
    return repr(cut(text, _SHOWN_CHARACTERS)) if text else "no text"
