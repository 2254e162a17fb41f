import gc
import json
import time

from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule


def _timed(work, count):
    times = []
    for _ in range(count):
        start = time.perf_counter()
        work()
        times.append((time.perf_counter() - start) * 1000)
    return HandleCommandResult(stdout=json.dumps(times))


class Module(MgrModule):
    @CLIReadCommand('bench py')
    def answer(self) -> HandleCommandResult:
        """Answer at once"""
        return HandleCommandResult(stdout='ok')

    @CLIReadCommand('bench py get')
    def read(self, count: int) -> HandleCommandResult:
        """Milliseconds that each read of the OSD map took"""
        return _timed(lambda: self.get('osd_map'), count)

    @CLIReadCommand('bench py load')
    def load(self, model: bool = False) -> HandleCommandResult:
        """Load the placement model or pg_stats"""
        from mgrp import placement_model
        if model:
            placement_model()
        else:
            self.get('pg_stats')
        return HandleCommandResult()

    @CLIReadCommand('bench py states')
    def states(self, model: bool = False) -> HandleCommandResult:
        """Count the PGs by state"""
        from collections import Counter
        from mgrp import pg_stats, placement_model
        states = (pg.state for pg in placement_model().pgs) if model else (pg['state'] for pg in pg_stats('pgid', 'state'))
        return HandleCommandResult(stdout=json.dumps(Counter(states)))

    @CLIReadCommand('bench py parse')
    def parse(self, file: str, count: int) -> HandleCommandResult:
        """Milliseconds that the JSON parser alone takes for a file"""
        with open(file, 'rb') as f:
            text = f.read().decode()
        gc.disable()  # As the SDK does for a large document.
        try:
            return _timed(lambda: json.loads(text), count)
        finally:
            gc.enable()
