"""The code in the manual, so that tests run what people copy."""

from __future__ import annotations

import re

from .agents import ROOT


def blocks(page: str, language: str) -> list[str]:
    """The code blocks of one language on a page of docs/use."""
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", (ROOT / "docs/use" / page).read_text())
