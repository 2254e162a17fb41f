"""An HTTP server that fails no request during a reload. It responds with an ID of its run."""

import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from mgr_module import MgrModule, Option
from mgrp import listen

RUN = uuid.uuid4().hex.encode()
stopping = threading.Event()
serving = threading.Lock()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(RUN)))
        if stopping.is_set():
            self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(RUN)


class Module(MgrModule):
    MODULE_OPTIONS = [Option("server_port", type="int", default=0, desc="Port to listen on")]

    def serve(self) -> None:
        port = int(str(self.get_module_option("server_port")))
        with serving:
            kept = listen("127.0.0.1", port)
            with ThreadingHTTPServer(kept.getsockname(), Handler, bind_and_activate=False) as server:
                server.socket.close()
                server.socket = kept
                threading.Thread(target=server.serve_forever).start()
                self.set_uri(f"http://127.0.0.1:{server.socket.getsockname()[1]}/")
                stopping.wait()
                server.shutdown()
            time.sleep(1)  # Open connections get their last response.

    def shutdown(self) -> None:
        stopping.set()
        with serving:  # The process exits when this method returns.
            pass
