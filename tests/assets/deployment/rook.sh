#!/bin/bash
# rook.sh ceph|mgrp: two monitors and two managers start twice with the init containers, arguments, environment, mounts and probes of
# Rook 1.20. The argument chooses the monitor. There is no Kubernetes: a pod is a network namespace with podman containers, and a service
# is a DNAT rule.
# shellcheck source=inside.sh
. "$(dirname "$0")/inside.sh"
build_images "$1"
image=localhost/mgrp:20 state=/var/lib/rook node=worker-1.example.org
fsid=$(systemd-id128 new --uuid)
declare -A service=([a]=198.51.100.1 [b]=198.51.100.2) pod=()
members=a mon_host="[v2:${service[a]}:3300,v1:${service[a]}:6789]"
pods=0

tar -xf /packages/mgrp-*-linux-x64.tar.gz -C /opt
mgrp=$(echo /opt/mgrp-*/mgrp)
ceph() { timeout 60 "$mgrp" ceph -m "$mon_host" --keyring "$state/mon-keyring/keyring" "$@"; }

# new_pod TYPE ID: replaces the daemon's pod. As in Kubernetes, the new one has another name and another address.
new_pod() {
  local old=${pod[$1.$2]:-}
  if [ -n "$old" ]; then
    podman stop --time 30 "$old"
    says '^0$' podman inspect --format '{{.State.ExitCode}}' "$old"
    podman rm "$old"
    ip netns delete "$old"
  fi
  pods=$((pods + 1))
  name=rook-ceph-$1-$2-$pods pod_ip=203.0.113.$pods
  pod[$1.$2]=$name
  ip netns add "$name"
  ip link add "pod$pods" type veth peer name eth0 netns "$name"
  ip link set "pod$pods" up
  ip route add "$pod_ip" dev "pod$pods"
  printf 'link set lo up\nlink set eth0 up\naddress add %s/32 dev eth0\nroute add default via %s dev eth0 onlink\n' "$pod_ip" "$address" |
    ip -netns "$name" -batch -

  options=(--network "ns:/run/netns/$name" --hostname "$name" --cap-drop NET_RAW --workdir /var/log/ceph
    -v "$state/config:/etc/ceph:ro" -v "$state/log:/var/log/ceph" -v "$state/crash:/var/lib/ceph/crash" -v "$state/exporter:/run/ceph"
    -e "CONTAINER_IMAGE=$image" -e "POD_NAME=$name" -e POD_NAMESPACE=rook-ceph -e "NODE_NAME=$node" -e "ROOK_POD_IP=$pod_ip"
    -e POD_MEMORY_LIMIT=1073741824 -e POD_MEMORY_REQUEST=536870912 -e POD_CPU_LIMIT=2 -e POD_CPU_REQUEST=1 -e CEPH_USE_RANDOM_NONCE=true
    -e "ROOK_CEPH_MON_HOST=$mon_host" -e "ROOK_CEPH_MON_INITIAL_MEMBERS=$members")
  flags=("--fsid=$fsid" --keyring=/etc/ceph/keyring-store/keyring --default-log-to-stderr=true --default-err-to-stderr=true
    --default-mon-cluster-log-to-stderr=true '--default-log-stderr-prefix=debug ' --default-log-to-file=false
    --default-mon-cluster-log-to-file=false "--mon-host=$mon_host" "--mon-initial-members=$members" "--id=$2"
    --setuser=ceph --setgroup=ceph)
}

# mount_data DIRECTORY PATH_IN_POD KEYRING_DIRECTORY: also runs the init container that changes owners.
mount_data() {
  mkdir -p "$1"
  options+=(-v "$1:$2" -v "$3:/etc/ceph/keyring-store:ro")
  init_container chown --recursive ceph:ceph /var/log/ceph /var/lib/ceph/crash /run/ceph "$2"
}

init_container() { podman run --rm "${options[@]}" --entrypoint "$1" "$image" "${@:2}"; }
container() { podman run --detach --name "$name" "${options[@]}" --entrypoint "$1" "$image" "${@:2}"; }

# probe TYPE ID COMMAND: the startup and liveness probe, with Ceph's own CLI.
probe() { podman exec "${pod[$1.$2]}" env -i sh -c "ceph --admin-daemon /run/ceph/ceph-$1.$2.asok $3"; }

start_monitor() {
  local data=/var/lib/ceph/mon/ceph-$1
  new_pod mon "$1"
  nft "flush chain ip services mon-$1; add rule ip services mon-$1 dnat to $pod_ip"
  nft "add rule ip services hairpin ip saddr $pod_ip ip daddr $pod_ip masquerade"
  mount_data "$state/mon-$1/data" "$data" "$state/mon-keyring"
  init_container ceph-mon "${flags[@]}" "--public-addr=${service[$1]}" --mkfs
  container ceph-mon "${flags[@]}" --foreground "--public-addr=${service[$1]}" "--setuser-match-path=$data/store.db" \
    "--public-bind-addr=$pod_ip"
  soon says '"state": "(leader|peon)"' probe mon "$1" mon_status
}

start_manager() {
  new_pod mgr "$1"
  mkdir -p "$state/mgr-$1-keyring"
  ceph auth get-or-create "mgr.$1" mon 'allow profile mgr' mds 'allow *' osd 'allow *' > "$state/mgr-$1-keyring/keyring"
  # The data directory is an emptyDir.
  mount_data "$state/$name" "/var/lib/ceph/mgr/ceph-$1" "$state/mgr-$1-keyring"
  options+=(-e ROOK_OPERATOR_NAMESPACE=rook-ceph -e ROOK_CEPH_CLUSTER_CRD_VERSION=v1 -e ROOK_CEPH_CLUSTER_CRD_NAME=rook-ceph
    -e "CEPH_ARGS=--mon-host $mon_host --keyring /etc/ceph/keyring-store/keyring")
  container ceph-mgr "${flags[@]}" --client-mount-uid=0 --client-mount-gid=0 --foreground "--public-addr=$pod_ip"
  soon probe mgr "$1" status
  soon says "\"pod_name\": \"$name\"" ceph mgr metadata "$1"
  manager_runs "$1" mgrp
}

check_cluster() {
  local active
  says '"quorum_names":\["a","b"\]' ceph quorum_status -f json
  says "v2:${service[a]}:3300/0,v1:${service[a]}:6789/0.*v2:${service[b]}:3300/0,v1:${service[b]}:6789/0" ceph mon dump
  soon ceph witness pid
  active=$(ceph mgr stat -f json | jq -r .active_name)
  says "^${pod[mgr.$active]}$" ceph witness getenv POD_NAME
  says "^$node$" ceph witness getenv NODE_NAME
  says kept ceph witness pools
  says "^$node a b $node a b$" jq -r '[.mon, .mgr | to_entries[] | .key, .value[]] | join(" ")' <(ceph node ls)
  # The operator starts an upgrade if the daemons report more than one version.
  says '^1$' jq '.overall | length' <(ceph versions)
  for id in a b; do
    probe mon $id mon_status > /dev/null
    probe mgr $id status > /dev/null
  done
}

step "what the operator creates"
mkdir -p $state/{config,log,crash,exporter,mon-keyring}
: > $state/config/ceph.conf
podman run --rm --network none -v "$state/mon-keyring:/out" "$image" sh -ec "
  ceph-authtool --create-keyring /out/keyring --gen-key --name mon. --cap mon 'allow *'
  ceph-authtool /out/keyring --gen-key --name client.admin --cap mon 'allow *' --cap mgr 'allow *' --cap osd 'allow *' --cap mds 'allow *'
  chmod 644 /out/keyring"
echo 1 > /proc/sys/net/ipv4/ip_forward
ip route add 198.51.100.0/24 dev eth0
nft -f - << END
table ip services {
  chain mon-a { }
  chain mon-b { }
  chain choose { ip daddr vmap { ${service[a]} : jump mon-a, ${service[b]} : jump mon-b }; }
  chain from-pods { type nat hook prerouting priority -100; jump choose; }
  chain from-node { type nat hook output priority -100; jump choose; }
  chain hairpin { type nat hook postrouting priority 100; }
}
END

step "the first start"
start_monitor a
members=a,b mon_host="$mon_host,[v2:${service[b]}:3300,v1:${service[b]}:6789]"
start_monitor b
for id in a b; do start_manager $id; done
soon is_active a
ceph osd pool create kept 1
"$mgrp" module pack /assets/deployment/witness --out .
says 'installed and runs' ceph module install -i witness-0.1.0.mgrp --grant
check_cluster

step "the second start"
for id in a b; do start_monitor $id; done
soon ceph witness pid
for id in a b; do start_manager $id; done
compgen -G "$state/log/witness-shutdown.*"
check_cluster
