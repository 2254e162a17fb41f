"""Server-sent events, as the response of a route."""

from __future__ import annotations

import re
from typing import Any, AsyncIterable, Iterable

from .replies import encode_objects

_NO_DATA: Any = object()


class ServerEvent:
    """An item of an `EventStream`. `data` is text, or any other value as JSON.

    A browser that reconnects sends the last `id` in the header `last-event-id`, after `retry` milliseconds. `event` is the name
    that its listener uses. A line break in `id` or `event` raises a ValueError.
    """

    def __init__(self, data: Any = _NO_DATA, *, id: str | int | None = None, event: str | None = None, retry: int | None = None):
        self.data = data
        self.id = id
        self.event = event
        self.retry = retry
        self._fields()  # Fails here, where the traceback shows the module's line.

    def _fields(self) -> bytes:
        if self.retry is not None and (type(self.retry) is not int or self.retry < 0):
            raise ValueError("the retry of a ServerEvent must be a whole number of milliseconds, not %r" % (self.retry,))
        lines = ""
        for name, value in (("id", self.id), ("event", self.event), ("retry", self.retry)):
            if value is not None:
                text = str.__str__(value) if isinstance(value, str) else str(value)  # The value of a string enum, not its name.
                if re.search("[\r\n\0]", text):
                    raise ValueError("the %s of a ServerEvent must not contain a line break or NUL: %.60r" % (name, text))
                lines += "%s: %s\n" % (name, text)
        return lines.encode("utf-8", "replace")

    def to_wire(self) -> bytes:
        if self.data is _NO_DATA:
            return self._fields() + b"\n"
        data = self.data.encode("utf-8", "replace") if isinstance(self.data, str) else encode_objects(self.data)
        return b"%sdata: %s\n\n" % (self._fields(), re.sub(b"\r\n|\r|\n", b"\ndata: ", data))


class EventStream:
    """A response with server-sent events. Each item of `events` is a string or a `ServerEvent`, and is sent at once.

    A generator that waits for its next event must also watch `request.cancelled`, as in `while not request.cancelled.wait(5)`. An async
    generator is cancelled instead.
    """

    def __init__(self, events: Iterable[str | ServerEvent] | AsyncIterable[str | ServerEvent]):
        if isinstance(events, (str, bytes)) or not (hasattr(events, "__iter__") or hasattr(events, "__aiter__")):
            raise TypeError("an EventStream needs an iterable of events, such as a generator, not %s" % type(events).__name__)
        self.events = events
