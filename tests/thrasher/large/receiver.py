"""Takes the place of Ceph's telemetry server, and of the monitoring services that the dashboard uses."""

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from ..waiting import in_background


class Receiver(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        # The latest report, by path.
        self.reports: dict[str, Any] = {}
        in_background(self.serve_forever)

    def close(self) -> None:
        self.shutdown()
        self.server_close()


class _Handler(BaseHTTPRequestHandler):
    server: Receiver

    def do_PUT(self) -> None:  # noqa: N802
        self.server.reports[self.path] = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(200)
        self.end_headers()

    def do_GET(self) -> None:  # noqa: N802
        """Replies as a Prometheus server without rules."""
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"status": "success", "data": {"groups": []}}')

    def log_message(self, *_: Any) -> None:
        pass
