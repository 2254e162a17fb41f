#!/bin/bash
# Runs in the guest of arm64.sh, as an unprivileged user. The archive is in /opt/mgrp, and /etc/ceph describes the host's cluster.
# shellcheck source=steps.sh
. "$(dirname "$0")/steps.sh"
export PATH=/opt/mgrp:$PATH
cd
trap '[ $? = 0 ] || tail -n 25 ./*.log' EXIT
ceph() { mgrp ceph -c /etc/ceph/ceph.conf "$@"; }
run() { mgrp run -c /etc/ceph/ceph.conf "$@"; }

step "$(uname -rm), $(mgrp --version)"
says '^aarch64$' uname -m

step "a monitor's store survives SIGKILL"
fsid=$(cat /proc/sys/kernel/random/uuid)
printf '%s\n' '[global]' "fsid = $fsid" 'mon_host = v2:127.0.0.1:3300' "keyring = $PWD/keyring" "run_dir = $PWD" > own.conf
mgrp mon mkfs --id a --data mon.a --keyring keyring --fsid "$fsid" --mon a=127.0.0.1:3300
mgrp mon run --id a --data mon.a --no-v1 > mon.log 2>&1 &
soon mgrp ceph -c own.conf config-key set sample kept
says '/mgrp-native$' readlink "/proc/$!/exe"
kill -KILL $!
wait $! || true
mgrp mon run --id a --data mon.a --no-v1 >> mon.log 2>&1 &
soon says '^kept$' mgrp ceph -c own.conf config-key get sample
kill $!
wait $!

step "a manager becomes active in Ceph, and receives the OSDs' statistics"
mkdir greeter
echo '{"name": "greeter", "version": "1.0.0", "language": "javascript", "sandbox": {}}' > greeter/plugin.json
cat > greeter/index.mjs << 'END'
import { defineModule } from 'mgrp';

export default defineModule({ commands: { greet: { desc: 'Greet', perm: 'r', handler: () => 'Hello' } } });
END
ceph auth get-or-create mgr.y mon 'profile mgr' osd 'allow *' mds 'allow *' -o mgr.keyring
mgrp mgr run --id y -c /etc/ceph/ceph.conf -k mgr.keyring --state mgr.y --plugin-path greeter > mgr.log 2>&1 &
soon says 'mgr: y\(active, since.*pgs: +[0-9]+ active\+clean' ceph -s
says '/mgrp-native$' readlink "/proc/$!/exe"

step "the sandbox"
mkdir confined
echo '{"name": "confined", "version": "1.0.0", "language": "python", "sandbox": {}}' > confined/plugin.json
cat > confined/module.py << 'END'
import os
import socket

from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule


def attempt(action):
    try:
        action()
    except PermissionError:
        return 'denied'
    return 'allowed'


class Module(MgrModule):
    @CLIReadCommand('confined')
    def confined(self) -> HandleCommandResult:
        """Try operations that the manifest does not grant, and one that needs no grant"""
        own = os.path.join(os.environ['TMPDIR'], 'own')
        open(own, 'w').close()
        actions = {
            'file': lambda: open('/home/user/own.conf').close(),
            'socket': socket.socket,
            'program': lambda: os.posix_spawn('/bin/true', ['true'], {}),
            'chmod': lambda: os.chmod(own, 0o600),
        }
        return HandleCommandResult(stdout=' '.join(f'{name}={attempt(action)}' for name, action in actions.items()))
END
says '^file=denied socket=denied program=denied chmod=allowed$' run --module confined confined

step "mgrp run with a Python module"
says 'POOL_MIN_SIZE.*risky' run checkup

step "mgrp run with a .NET module"
says 'USABLE NOW' run rebalance plan

# This comes last, because the manager is briefly unavailable while it publishes the new command.
step "the manager runs a module in the built-in JavaScript engine"
soon ceph mgr module enable greeter
soon says '^Hello$' ceph greet
step passed
