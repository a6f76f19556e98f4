"""The code in the manual, so that tests run what people copy."""

import re
import sys
from pathlib import Path

from .agents import ROOT


def blocks(page: str, language: str) -> list[str]:
    """The code blocks of one language on a page of docs/use."""
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", (ROOT / "docs/use" / page).read_text())


def server_files() -> dict[str, str]:
    """The examples of servers.md, by the file name in their first line."""
    return {block.split()[1]: block for block in blocks("servers.md", "python")}


def fencing_example() -> str:
    return next(block for block in blocks("locks-and-leaders.md", "python") if "psycopg" in block)


def shards_example(page: str, language: str) -> str:
    examples = blocks(page, language)
    with_locks = next(block for block in examples if '"shard-' in block)
    # In Python, it continues the imports and `owner` of the page's first example.
    return examples[0].partition("if __name__")[0] + with_locks if language == "python" else with_locks


def write_files(directory: Path, files: dict[str, str]) -> None:
    for name, content in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(content)


if __name__ == "__main__":  # hack/python checks the types of these.
    examples = {"fencing.py": fencing_example(), "shards.py": shards_example("peers.md", "python")}
    write_files(Path(sys.argv[1]), {**server_files(), **examples})
