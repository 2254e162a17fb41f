"""The part of an SDK that a reference page shows, in the same form for every language."""

import re
from dataclasses import dataclass, field
from pathlib import Path

SDK = Path(__file__).resolve().parent.parent


@dataclass
class Declaration:
    name: str
    signature: str
    doc: str  # Markdown
    members: list["Declaration"] = field(default_factory=list)


# The declarations by module or namespace.
Api = dict[str, list[Declaration]]


def one_line(code: str) -> str:
    """Joins the lines of a signature."""
    joined = " ".join(code.split())
    return re.sub(r",? \)", ")", joined.replace("( ", "("))
