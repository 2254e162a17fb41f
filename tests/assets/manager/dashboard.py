"""dashboard.py PORT USER PASSWORD: sends the requests of dashboard.txt, and prints the keys and kinds of value of each answer."""
import http.client
import json
import pathlib
import re
import sys
import time
from typing import Any, Iterator

PATIENCE = 60
VERSIONS = {"GET /api/host": "1.1", "GET /api/block/image": "2.0", "GET /api/cluster": "0.1", "PUT /api/cluster": "0.1",
            "GET /api/osd/settings": "0.1"}

# Where keys are data: what the two managers have differently by design (docs/reference/module-differences.md), and what chance makes.
OPAQUE = re.compile(r"(\.module_options|\[\]\.options|\.blocklist|\.statuses|\.pg_status|\.pg_temp|\.checks|\.mgr\.\w|\.new_\w+_snaps"
                    r"|\.report\.services|\.rates)$")
IDS = re.compile(r"(?<=rgw\.)\d+|0x[0-9a-f]+")


def kinds(value: Any, path: str = "") -> Iterator[str]:
    yield f"  {path} {type(value).__name__}"
    if OPAQUE.search(path):
        return
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from kinds(inner, f"{path}.{IDS.sub('ID', key)}")
    elif isinstance(value, list):
        for inner in value:
            yield from kinds(inner, f"{path}[]")


class Dashboard:
    def __init__(self, port: int):
        self._port = port
        self._token = ""
        self.has_failed = False

    def send(self, method: str, path: str, body: str) -> tuple[int, str]:
        connection = http.client.HTTPConnection("127.0.0.1", self._port, timeout=PATIENCE)
        version = VERSIONS.get(f"{method} {path.partition('?')[0]}", "1.0")
        headers = {"Accept": f"application/vnd.ceph.api.v{version}+json", "Content-Type": "application/json"}
        if self._token:
            headers["Authorization"] = f"Bearer {self._token}"
        connection.request(method, path, body or ("{}" if method == "POST" else None), headers)
        answer = connection.getresponse()
        status, text = answer.status, answer.read().decode()
        if path == "/api/auth" and status == 201:
            self._token = json.loads(text)["token"]
        return status, text

    def expect(self, method: str, path: str, body: str, status: int, pattern: str) -> str:
        """What only looks is repeated until it holds. A change that has become a task is waited for."""
        end = time.monotonic() + PATIENCE
        while True:
            said, text = self.send(method, path, body)
            if said == 202 and status < 300 and method != "GET":
                self.expect("GET", "/api/task", "", 200, r'"executing_tasks": \[\]')
                return ""
            if said == status and re.search(pattern, text):
                return text
            if method != "GET" or time.monotonic() > end:
                print(f"{method} {path} is not {status} /{pattern}/ but {said} {text[:700].rstrip()}", file=sys.stderr)
                self.has_failed = True
                return ""
            time.sleep(0.5)


def main(port: str, user: str, password: str) -> None:
    dashboard = Dashboard(int(port))
    login = json.dumps({"username": user, "password": password})
    for line in pathlib.Path(__file__).with_suffix(".txt").read_text().splitlines():
        if not line or line.startswith("#"):
            continue
        request, _, pattern = line.partition(" ~ ")
        status, method, path, body = (request + " ").split(" ", 3)
        text = dashboard.expect(method, path, body.strip().replace("LOGIN", login), int(status), pattern)
        print(method, path)
        if method == "GET" and text:
            print(*sorted(set(kinds(json.loads(text)))), sep="\n")
    sys.exit(dashboard.has_failed)


if __name__ == "__main__":
    main(*sys.argv[1:])
