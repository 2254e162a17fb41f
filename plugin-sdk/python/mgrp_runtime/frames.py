"""The format of a frame, which carries the body of a route as raw bytes (see frames.md in the runner protocol)."""

import struct

MARK = 0xFF
HEADER = struct.Struct("<BBIII")
"""The mark, the kind, the stream's number, and the lengths of the head and the data."""

MESSAGE, PART, END, ABORT, CREDIT, CANCEL = range(1, 7)
