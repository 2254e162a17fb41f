#!/bin/bash
# unwritable-state.sh MGRP read-only|full: modules run and reload while the state directory of a manager or a sidecar cannot be
# written. Needs root, Node.js and the .NET SDK.
. "$(dirname "$0")/disk.sh"
fault=$2
. "$(dirname "$0")/common.sh"
greeters=(greeter_py greeter_js greeter_net greeter_inhost)
target=(-c "$CEPH_CONF")

host() { timeout 60 "$mgrp" ceph "${target[@]}" "$@"; }
troubled_modules() { host module ls -f json | python3 "$assets/manager/troubled_modules.py"; }
enable_modules() { for module; do host mgr module enable "$module" --force; done; }
set_sandbox() { for module in greeter_{py,js,net}; do host config set mgr "mgr/$module/sandbox" "$1"; done; }

# check_modules MODULE...: all modules run, and the greeters and the given ones can be reloaded.
check_modules() {
  soon says '^$' troubled_modules
  for module in "${greeters[@]}" "$@"; do says reloaded host module reload "$module"; done
  for module in "${greeters[@]}"; do says '^[0-9]+$' host greet "${module#greeter_}" epoch; done
  host health detail > checks
  fails grep MGR_MODULE checks
}

# add_writer NAME METHOD: a sandboxed module that writes a file when its command runs, and in that method.
add_writer() {
  mkdir "plugins/$1"
  echo "{\"name\": \"$1\", \"language\": \"python\", \"sandbox\": {}}" > "plugins/$1/plugin.json"
  cat > "plugins/$1/module.py" << END
from pathlib import Path
from mgr_module import CLIReadCommand, MgrModule

class Module(MgrModule):
    def $2(self, *args, **kwargs):
        super().$2(*args, **kwargs)
        self.write()

    @CLIReadCommand('$1')
    def write(self):
        Path(self.data_dir, 'file').write_text('text')
        return 0, 'written', ''
END
}

NO_MGR=1 cluster 31830 2
first_plugins=$work/plugins
mkdir plugins
cp -r "$assets"/modules/greeter_{py,js} plugins
for module in greeter_{net,inhost}; do
  cp -r "$assets/modules/$module" .
  MGRP_SDK=$(dirname "$mgrp")/sdk/dotnet dotnet publish "$module" -o "plugins/$module" -v quiet
  cp "$module/plugin.json" "plugins/$module"
done
add_writer early_writer __init__
add_writer late_writer shutdown

step "a manager starts on an empty state directory that is $fault"
new_disk mgr.y
manager_key y
break_disk mgr.y "$fault"
host config set mgr mgr/rest/server_port 31838 --force
enable_modules "${greeters[@]}" checkup diagnose fsstatus preview rebalance rest webhook late_writer
manager y
active y
check_modules volumes checkup rest
host fs subvolume create cephfs first
set_sandbox on
check_modules

step "modules that write files work once the disk is repaired"
enable_modules early_writer
soon says "Module 'early_writer'" host health detail
fails host late_writer
repair_disk mgr.y
for module in early_writer late_writer; do patience=60 soon says written host "$module"; done
for module in early_writer late_writer; do host mgr module disable "$module"; done

step "the disk becomes $fault under a running manager"
check_modules
break_disk mgr.y "$fault"
check_modules volumes checkup rest
host mgr fail y
active y
check_modules
host fs subvolume create cephfs second

step "the disk becomes $fault under a sidecar"
new_disk sidecar
"$mgrp" sidecar -c "$CEPH_CONF" --dir /mnt/sidecar --plugin-path plugins > sidecar.out 2>&1 &
soon says READY cat sidecar.out
target=(--dir /mnt/sidecar)
enable_modules "${greeters[@]}"
for sandbox in off on; do
  set_sandbox "$sandbox"
  check_modules
  rm -r sidecar/state/data
  break_disk sidecar "$fault"
  check_modules fsstatus rest webhook
  repair_disk sidecar
done
