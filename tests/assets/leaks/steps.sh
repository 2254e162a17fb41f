# shellcheck shell=bash disable=SC2154
# The steps that look for leaks in the cluster of a script that uses manager/common.sh.

# Starts the managers y and z with the bundled modules only. Every process prints its live heap to the manager's log.
probed_managers() {
  local installation name
  installation=$(dirname "$mgrp")
  /usr/bin/python3 "$assets/leaks/instrument.py" "$installation/plugins" probed
  for name in y z; do
    # mgrp-host is the same program as the NativeAOT manager, which cannot load a probe.
    # When memory seems scarce, .NET empties its pools of arrays, which would otherwise vary by several MiB.
    DOTNET_STARTUP_HOOKS=$work/probed/HeapProbe.dll DOTNET_GCHighMemPercent=1 mgrp=$installation/mgrp-host \
      manager "$name" "$work/probed"
  done
}

# look_for_leaks SECONDS FAILOVERS: at least 150 s. A leak in a module shows only without failovers, because they restart it.
look_for_leaks() {
  /usr/bin/python3 "$assets/leaks/load.py" "$@"
  /usr/bin/python3 "$assets/leaks/growth.py" load.json mgr.y.out mgr.z.out
}
