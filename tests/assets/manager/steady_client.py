"""steady_client.py NAME PORT: calls the REST API on 127.0.0.1 until SIGTERM, and then prints a summary.

Each call has its own TLS handshake, which is verified for NAME against ./trusted.crt as it was at the start. The API key is read from
./token before each call. ./progress has the number of successful calls, and the key's name and the certificate's serial of the last.
"""
import http.client
import json
import signal
import socket
import ssl
import sys
import threading
import time
from pathlib import Path

TIMEOUT_S = 60
INTERVAL_S = 0.02


def call(context: ssl.SSLContext, name: str, port: int, token: str) -> tuple[int, str]:
    """Returns the status and the serial number of the server's certificate."""
    with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as plain, context.wrap_socket(plain, server_hostname=name) as tls:
        serial = str((tls.getpeercert() or {})["serialNumber"])
        connection = http.client.HTTPConnection(name, port)
        connection.sock = tls
        connection.request("GET", "/api/v2/session", headers={"Authorization": f"Bearer {token}"})
        response = connection.getresponse()
        response.read()
        return response.status, serial


def main(name: str, port: int) -> int:
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    context = ssl.create_default_context(cafile="trusted.crt")
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    errors: list[str] = []
    cut: list[str] = []
    calls, longest_pause, last_success = 0, 0.0, time.monotonic()
    while not stopping.wait(INTERVAL_S):
        token = Path("token").read_text().strip()
        try:
            status, serial = call(context, name, port, token)
        except (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError, http.client.IncompleteRead) as error:
            cut.append(type(error).__name__)  # The manager has stopped during the call.
            continue
        except OSError as error:
            errors.append(repr(error))
            continue
        if status != http.HTTPStatus.OK:
            errors.append(f"status {status}")
            continue
        calls, now = calls + 1, time.monotonic()
        longest_pause, last_success = max(longest_pause, now - last_success), now
        Path("progress.new").write_text(f"{calls} {token.split(':')[0]} {serial}\n")
        Path("progress.new").replace("progress")
    print(json.dumps({"calls": calls, "longest_pause_s": round(longest_pause, 2), "cut": cut, "errors": sorted(set(errors))}))
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], int(sys.argv[2])))
