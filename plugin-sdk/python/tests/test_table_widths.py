"""The tables of Ceph's modules are the same with and without the shortcut for ASCII."""

import os
import sys
import types
import unittest
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import fake_host  # noqa: E402, F401 (finds the SDK)
from mgrp_runtime import table_widths  # noqa: E402

try:
    from prettytable import prettytable
except ImportError:
    prettytable = None

PLAIN = ["", " ", "exists,up", "".join(map(chr, range(32, 127)))]
OTHERS = ["two\nlines", "a\tb", "\0", "\x7f", "\033[1;33mred\033[0m", "K\u00f6ln", "e\u0301", "\u6771\u4eac"]


class TableWidthsTest(unittest.TestCase):

    def test_only_printable_ascii_skips_the_library(self):
        library = types.SimpleNamespace(_str_block_width=lambda text: "line", _get_size=lambda text: "cell")
        with mock.patch.dict(sys.modules, {"prettytable.prettytable": library}):
            table_widths.skip_lookups_for_ascii()
        for text in PLAIN:
            self.assertEqual((library._str_block_width(text), library._get_size(text)), (len(text), (len(text), 1)))
        for text in [*OTHERS, None]:
            self.assertEqual((library._str_block_width(text), library._get_size(text)), ("line", "cell"))

    def test_an_unknown_version_is_left_alone(self):
        library = types.SimpleNamespace(_get_size=len)
        with mock.patch.dict(sys.modules, {"prettytable.prettytable": library}):
            table_widths.skip_lookups_for_ascii()
        self.assertEqual(vars(library), {"_get_size": len})

    @unittest.skipIf(prettytable is None, "prettytable is not installed")
    def test_the_installed_library_prints_the_same_table(self):
        table = prettytable.PrettyTable(["left", "center", "wrapped"])
        table.align["left"] = "l"
        table.max_width["wrapped"] = 8
        for text in PLAIN + OTHERS:
            table.add_row([text, text, text])
        expected = table.get_string()
        with mock.patch.dict(vars(prettytable)):
            table_widths.skip_lookups_for_ascii()
            self.assertEqual(prettytable._get_size.__module__, table_widths.__name__)
            self.assertEqual(table.get_string(), expected)


if __name__ == "__main__":
    unittest.main()
