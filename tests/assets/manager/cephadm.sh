#!/bin/bash
# cephadm.sh MGRP ROOT: cephadm of a chroot manages two hosts over SSH, and a standby's dashboard redirects. The hosts are network namespaces, in
# which the container engine and systemd are scripts that have nothing to list. What is installed for this is gone afterwards.
root=$2 packages='ceph-mgr-cephadm ceph-mgr-dashboard python3-asyncssh curl openssh-server'
. "$(dirname "$0")/overlay.sh"
. "$(dirname "$0")/common.sh"
mount -t tmpfs none /run
mkdir /run/sshd
stub() { printf '#!/bin/sh\n%s\n' "$2" | install /dev/stdin "/usr/local/sbin/$1"; }
stub podman 'case "$*" in version*) echo 4.3.1 ;; inspect*) exit 1 ;; *"%u %g"*) echo 0 0 ;; *inventory*) echo "[]" ;; esac'
stub systemctl 'case $1 in is-enabled) echo enabled ;; is-active) echo active ;; esac'
stub lvcreate :

NO_MGR=1 NO_MDS=1 cluster 31660 2
manager y
active y
ceph mgr module enable cephadm --force
soon ceph orch set backend cephadm
soon ceph cephadm generate-key
ceph cephadm get-pub-key > allowed

step "hosts"
for n in 1 2; do
  ip netns add "host$n"
  ip link add "to$n" type veth peer name eth0 netns "host$n"
  ip address add "10.99.$n.1/24" dev "to$n"
  ip link set "to$n" up
  ip netns exec "host$n" unshare --uts --mount bash -ec "
    hostname host$n; ip link set lo up; ip address add 10.99.$n.2/24 dev eth0; ip link set eth0 up
    mount -t tmpfs none /var/lib/ceph
    mkdir -p /var/lib/ceph/$(ceph fsid)/crash.host$n
    /usr/sbin/sshd -f /dev/null -o AuthorizedKeysFile=$work/allowed -o StrictModes=no -o UsePAM=yes -o PidFile=none \
      -o 'Subsystem=sftp internal-sftp'"
done
ceph orch pause # Else it removes the daemons that no spec has.
for n in 1 2; do ceph orch host add "host$n" "10.99.$n.2"; done
ceph orch apply crash --unmanaged
ceph orch resume
ceph orch host label add host2 metrics
says 'host1 +10.99.1.2.*host2 +10.99.2.2 +metrics' ceph orch host ls
ceph cephadm check-host host1

step "specs and daemons"
spec() { printf 'service_type: mds\nservice_id: home\nunmanaged: true\nplacement: {label: metrics}\nconfig: {%s: 9}\n' "$1" | ceph orch apply -i -; }
fails spec mds_max_snaps_per_dirr
spec mds_max_snaps_per_dir
soon says 'crash.host1 +host1 .*crash.host2 +host2' ceph orch ps
soon says 'Added host host1.*Added label metrics' ceph log last 100 info cephadm

step "the dashboard of a standby redirects"
manager z
for option in ssl=false server_addr=127.0.0.1 y/server_port=8081 z/server_port=8082; do
  ceph config set mgr "mgr/dashboard/${option%=*}" "${option#*=}" --force
done
ceph mgr module enable dashboard --force
soon says '303.*Location: http://127.0.0.1:8081' curl -si --noproxy '*' http://127.0.0.1:8082/

step "the next manager goes on"
ceph mgr fail y
active z
soon says 'label: metrics' ceph orch ls --export
soon says '303.*Location: http://127.0.0.1:8082' curl -si --noproxy '*' http://127.0.0.1:8081/
soon says '200 OK' curl -si --noproxy '*' http://127.0.0.1:8082/docs/openapi.json
ceph cephadm check-host host2
ceph orch host rm host2 --force
says '1 hosts' ceph orch host ls
says '"restarts": 0' ceph module info cephadm
