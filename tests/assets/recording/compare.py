"""Usage: MGRP=PATH compare.py CONF SECRET DOCUMENT...

Records a module that reads the documents and sends every read command without arguments, and compares each replay with the live run.
The cluster must have mon.a, osd.0, an MDS and an OSD that is down. The files are written to the current directory.
"""

import base64
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path
from typing import Any, Dict, Iterator, List, Set

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
sys.path.append(str(ROOT / "plugin-sdk/python"))

from mgrp_cluster import Cluster  # noqa: E402

FILE = "probe.snapshot"
DEADLINE_S = 300  # One command performs hundreds of reads.
PROBE = ("--module", "probe", "--option", f"command_deadline_s={DEADLINE_S}", "probe", "all")
DAEMONS = {"mon": "mon.a", "osd": "osd.0", "mds": "mds.0"}
HOST_DOCUMENTS = {"module_features", "module_metrics"}

Results = Dict[str, List[Any]]


def mgrp(*arguments: str) -> str:
    run = subprocess.run([os.environ["MGRP"], *arguments], capture_output=True, text=True)
    assert run.returncode == 0, run.stdout + run.stderr
    return run.stdout


def read_commands() -> Iterator[str]:
    for line in (ROOT / "src/MgrPlatform.Commands/Tables/ceph.tsv").read_text().splitlines():
        targets, prefix, effect, _, _, arguments = line.split("\t")
        is_read = re.fullmatch(r"read( if( !\w+)+)?", effect)
        if is_read and all(argument == "-" or "req=false" in argument for argument in arguments.split()):
            for target in targets.split(","):
                yield from (f"{DAEMONS.get(target, target)}:{prefix}:{output_format}" for output_format in ("json", "plain"))


def expect(results: Dict[str, Any]) -> None:
    Path("probe/reads.json").write_text(json.dumps(results))


def check_file(secrets: Set[str]) -> Set[str]:
    """Returns the commands and documents that the file lists as left out or shortened."""
    with tarfile.open(FILE) as archive:
        entries = {member.name: archive.extractfile(member).read() for member in archive}
    maps = [base64.b64decode(reply["binary"] or "") for reply in json.loads(entries["replies.json"])["replies"]]
    content = b"".join([*entries.values(), *maps]).replace(b"\\", b"")
    assert not [secret for secret in secrets if secret.encode() in content]
    lines = [line for line in json.loads(entries["snapshot.json"])["omissions"] if line.startswith(("Replies that", "Parts that"))]
    print(*lines, sep="\n")
    return {name for line in lines for name in line.split(": ")[1].rstrip(".").split(", ")}


def compare(live: Results, replayed: Results, listed: Set[str]) -> Results:
    """Returns the successful reads that are identical."""
    succeeded = [read for read in live if live[read][0]]
    different = [read for read in succeeded if live[read] != replayed[read]]
    unlisted = [read for read in different if read.split(":")[1] not in listed | {"data_source"}]
    invented = [read for read in live if replayed[read][0] and not live[read][0]]
    print(f"{len(live)} reads, {len(succeeded)} succeeded, {len(succeeded) - len(different)} are identical")
    assert not unlisted and not invented, f"{unlisted=} {invented=}"
    return {read: live[read] for read in succeeded if read not in different}


def successes(results: Results) -> Set[Any]:
    return {(read, text) for read, (succeeded, text) in results.items() if succeeded}


def replay_in_test(from_run: Results) -> None:
    with Cluster("probe", snapshot=FILE) as cluster:
        cluster.ceph(f"config set mgr mgr/probe/command_deadline_s {DEADLINE_S}")
        different = {read for read, _ in successes(json.loads(cluster.ceph("probe all"))) ^ successes(from_run)}
        assert not different, different

        cluster.ceph("osd set nosnaptrim")
        changed = json.loads(cluster.ceph("probe all"))
        assert all("nosnaptrim" in changed[read][1] for read in ("get:osd_map", "cluster:osd dump:json"))
        assert changed["osd.0:perf dump:json"] == from_run["osd.0:perf dump:json"]
        assert not changed["call:counter"][0]


def main(conf: str, secret: str, *documents: str) -> None:
    shutil.copytree(HERE / "probe", "probe", dirs_exist_ok=True)
    gets = [f"get:{name}" for name in documents if name not in HOST_DOCUMENTS]
    expect(dict.fromkeys([*gets, "call:servers", "call:version", "call:placement", "call:counter", *read_commands()]))

    output = mgrp("run", "-c", conf, "--record", FILE, *PROBE)
    Path("live.json").write_text(output)
    keys = set(re.findall(r"key = ([A-Za-z0-9+/]+=*)", output))
    assert keys and secret in output
    listed = check_file({secret, *keys})

    from_run = json.loads(mgrp("run", "--from", FILE, *PROBE))
    identical = compare(json.loads(output), from_run, listed)
    assert all("OSD_DOWN" in from_run[read][1] for read in ("get:health", "cluster:health:json"))
    assert {"get:mon_status", "get:io_rate", "get:osd_pool_stats", "get:service_map", "call:placement"} <= identical.keys()
    assert {"cluster:osd blocklist ls:json", "cluster:pg ls:plain", "cluster:osd getcrushmap:plain"} <= identical.keys()
    replay_in_test(from_run)

    expect(identical)
    assert re.search("ran +command probe all", mgrp("module", "check", "probe", "--from", FILE))


if __name__ == "__main__":
    main(*sys.argv[1:])
