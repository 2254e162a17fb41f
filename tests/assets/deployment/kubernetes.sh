#!/bin/bash
# kubernetes.sh: packaging/kubernetes/rook-sidecar.yaml and the image's manager under a real kubelet, next to Ceph's monitor and manager.
# There is no API server and no Rook operator. This script creates the secrets that Rook would, and static_pod.py resolves them.
# shellcheck source=inside.sh
. "$(dirname "$0")/inside.sh"
# shellcheck source=kubelet.sh
. "$(dirname "$0")/kubelet.sh"
image=localhost/mgrp:20 objects=/var/lib/objects cluster=/var/lib/cluster manifest=/manifests/rook-sidecar.yaml
mon_host="[v2:$address:3300,v1:$address:6789]"

tar -xf /packages/mgrp-*-linux-x64.tar.gz -C /opt
mgrp=$(echo /opt/mgrp-*/mgrp)
ceph() { timeout 60 "$mgrp" ceph -m "$mon_host" --keyring $cluster/keyring "$@"; }
sidecar() { in_pod mgrp-sidecar mgrp ceph --dir /var/lib/mgrp/sidecar "$@"; }
is_current() { local status; status=$(sidecar status 2>&1) && [[ $status != *MGR_SIDECAR_STALE* ]]; }
is_gone() { [ ! -e "/proc/$1" ]; }

# from_ceph ARGUMENT...: "podman run" for Ceph's own daemons, which are outside Kubernetes.
from_ceph() { podman run --network host -v $cluster:$cluster -v $cluster/ceph.conf:/etc/ceph/ceph.conf "$@"; }

# secret NAME KEY: stores standard input, without its last newline.
secret() { printf %s "$(cat)" | install -D -m 600 /dev/stdin "$objects/secrets/$1/$2"; }

# apply MANIFEST POD
apply() {
  sed "s|MGRP_IMAGE|$image|" "$1" | /assets/deployment/static_pod.py /dev/stdin $objects > pod.json
  mv pod.json "$pods/$2.json"
  soon is_ready "$2" || { log_of "$2" | tail -n 30; false; }
}

# is_confined POD UID
is_confined() {
  says "Uid:.$2.$2.*CapBnd:.0{16}.*NoNewPrivs:.1.Seccomp:.2" cat "/proc/$(pid_of "$1")/status"
  says 'Read-only file system' fails in_pod "$1" touch /var/tmp/file
}

build_images ceph

step "the kubelet"
start_containerd
import_image $image
start_kubelet
kubelet --version

step "Ceph's monitor and manager"
mkdir -p $cluster
cat > $cluster/ceph.conf << END
[global]
fsid = $(systemd-id128 new --uuid)
mon_host = $mon_host
public_addr = $address
mon_data = $cluster/mon
mgr_data = $cluster/mgr
mgr_initial_modules = iostat
admin_socket = $cluster/\$name.asok
END
from_ceph --rm localhost/ceph:20 sh -ec "
  ceph-authtool --create-keyring $cluster/keyring --gen-key --name mon. --cap mon 'allow *'
  ceph-authtool $cluster/keyring --gen-key --name client.admin --cap mon 'allow *' --cap mgr 'allow *' --cap osd 'allow *'
  ceph-mon --mkfs --id a --keyring $cluster/keyring"
from_ceph --detach --name mon localhost/ceph:20 ceph-mon -f --id a
soon ceph mon stat
manager_key() { ceph auth get-or-create "mgr.$1" mon 'allow profile mgr' mds 'allow *' osd 'allow *'; }
manager_key a | install -D /dev/stdin $cluster/mgr/keyring
from_ceph --detach --name mgr localhost/ceph:20 ceph-mgr -f --id a
soon is_active a
manager_runs a ceph
ceph osd pool create risky 1
ceph osd pool set risky min_size 1

step "what Rook's operator creates"
secret rook-ceph-config mon_host <<< "$mon_host"
manager_key b | install -D -m 600 /dev/stdin $objects/secrets/rook-ceph-mgr-b-keyring/keyring
python3 -c 'import json, sys, yaml; json.dump(list(yaml.safe_load_all(sys.stdin)), sys.stdout)' < $manifest |
  jq '.[] | select(.kind == "CephClient")' > client.json
client=$(jq -r .metadata.name client.json)
mapfile -t caps < <(jq -r '.spec.caps | to_entries[] | .key, .value' client.json)
create_client() { ceph auth get-or-create-key "client.$client" "${caps[@]}" | secret "rook-ceph-client-$client" "$client"; }
create_client

step "the sidecar runs without privileges"
apply $manifest mgrp-sidecar
is_confined mgrp-sidecar 2016
soon says 'console: https://127.0.0.1:8002/.*READY' log_of mgrp-sidecar
fails says 'mgrp: warning' log_of mgrp-sidecar 2> /dev/null
sidecar mgr module enable checkup
soon says POOL_MIN_SIZE sidecar checkup
says 'status: +enforced' sidecar module info checkup -f plain
says POOL_MIN_SIZE in_pod mgrp-sidecar mgrp run checkup
says 'denied' fails in_pod mgrp-sidecar mgrp ceph osd set noout

step "the image's manager runs without privileges, and the sidecar follows the failover"
apply /assets/deployment/manager.yaml mgr-b
is_confined mgr-b 64045
soon manager_runs b mgrp
podman stop --time 10 mgr
ceph mgr fail a
soon is_active b
soon says mode ceph balancer status
soon ceph mgr module enable checkup
soon says POOL_MIN_SIZE ceph checkup
says 'status: +enforced' ceph module info checkup -f plain
soon is_current
says POOL_MIN_SIZE sidecar checkup

step "the liveness probe succeeds while the monitor is down"
podman stop --time 30 mon
soon says MGR_SIDECAR_STALE sidecar status
mapfile -t probe < <(jq -r '.spec.containers[0].livenessProbe.exec.command[]' $pods/mgrp-sidecar.json)
in_pod mgrp-sidecar "${probe[@]}" > /dev/null
podman start mon
soon is_current

step "a new key in the secret needs no restart"
ceph auth rm "client.$client"
create_client
podman restart --time 30 mon
soon says 'MGR_SIDECAR_STALE.*key' sidecar status
apply $manifest mgrp-sidecar
soon is_current
says '^0$' container_status mgrp-sidecar .restartCount

step "the kubelet restarts a sidecar that hangs"
kill -STOP "$(pid_of mgrp-sidecar)"
soon container_status mgrp-sidecar '.restartCount == 1 and .ready'
soon says POOL_MIN_SIZE sidecar checkup

step "a new pod keeps the store"
old=$(pid_of mgrp-sidecar)
rm $pods/mgrp-sidecar.json
soon is_gone "$old"
soon fails container_of mgrp-sidecar
apply $manifest mgrp-sidecar
soon says POOL_MIN_SIZE sidecar checkup
