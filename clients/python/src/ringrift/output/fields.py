"""Gives the worker's log lines the id, type and attempt of their work item, so that a log store can find a job."""

import json
import logging
import re

_FIELDS = ("work_id", "work_type", "attempt")
_PLAIN = re.compile(r"[\w./:@+-]+")


def work_log(work_id: str, work_type: str, attempt: int) -> logging.LoggerAdapter[logging.Logger]:
    """Its records have the fields as attributes, which JSON formatters include."""
    fields = dict(zip(_FIELDS, (work_id, work_type, attempt), strict=True))
    return logging.LoggerAdapter(logging.getLogger("ringrift"), fields)


class FieldFormatter(logging.Formatter):
    """Appends the fields to the first line of a record, as `key=value`."""

    def formatMessage(self, record: logging.LogRecord) -> str:  # noqa: N802
        fields = "".join(f" {name}={_quoted(str(vars(record)[name]))}" for name in _FIELDS if name in vars(record))
        first, newline, rest = super().formatMessage(record).partition("\n")
        return first + fields + newline + rest


def _quoted(value: str) -> str:
    return value if _PLAIN.fullmatch(value) else json.dumps(value, ensure_ascii=False)
