"""writer.py NAME: a client of rolling.sh. It stores numbers until the file 'stop' exists, and prints each acknowledged one.

The client 'monitors' uses config-key, and any other the module 'ledger'. It fails if a write is refused, or is missing in the end.
"""
import json
import os
import sys
import time

import rados

name = sys.argv[1]
with rados.Rados(conffile='') as cluster:
    send, target = (cluster.mon_command, 'config-key') if name == 'monitors' else (cluster.mgr_command, 'ledger')

    def run(command: str, **arguments: str) -> bytes:
        code, output, message = send(json.dumps({'prefix': f'{target} {command}', **arguments}), b'')
        assert code == 0, (name, command, arguments, code, message)
        return output

    count = 0
    while not os.path.exists('stop'):
        run('set', key=f'{name}/{count}', val=str(count))
        print(count)
        count += 1
        time.sleep(0.02)
    kept = json.loads(run('dump', key=f'{name}/'))
    expected = {f'{name}/{number}': str(number) for number in range(count)}
    assert kept == expected, f'these keys are lost or changed: {sorted({key for key, _ in kept.items() ^ expected.items()})}'
