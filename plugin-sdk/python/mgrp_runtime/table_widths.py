"""Speeds up `prettytable` for Ceph's modules, which print a row for each OSD, daemon or crash.

The library measures every cell four times, and looks up the width of each character. Printable ASCII is as wide as it is long.
"""

from __future__ import annotations

import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def skip_lookups_for_ascii() -> None:
    """Does nothing if the library is not imported, or if its version measures text with other functions."""
    library: Any = sys.modules.get("prettytable.prettytable")
    measure_line: Any = getattr(library, "_str_block_width", None)
    measure_cell: Any = getattr(library, "_get_size", None)
    if measure_line is None or measure_cell is None or measure_line.__module__ == __name__:
        return

    def width(text: str) -> Any:
        return len(text) if type(text) is str and text.isascii() and text.isprintable() else measure_line(text)

    def size(text: str) -> Any:
        return (len(text), 1) if type(text) is str and text.isascii() and text.isprintable() else measure_cell(text)

    library._str_block_width, library._get_size = width, size
