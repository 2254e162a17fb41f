"""What the command-line programs have in common."""

import argparse
import os
import signal
import sys
import traceback
from pathlib import Path
from typing import Callable, NoReturn, Optional


def find_mgrp(parser: argparse.ArgumentParser, daemons: str) -> Optional[Path]:
    if daemons == "ceph":
        return None
    mgrp = Path(os.environ.get("MGRP", ""))
    if not mgrp.is_file():
        parser.error("set MGRP to the mgrp executable, or pass --daemons ceph")
    return mgrp


def run_and_exit(main: Callable[[], int]) -> NoReturn:
    """Skips Python's finalizers, because librados cannot shut down while a call is blocked."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        status = main()
    except (Exception, KeyboardInterrupt):
        traceback.print_exc()
        status = 1
    sys.stdout.flush()
    os._exit(status)
