#!/bin/bash
# cephadm.sh ceph|mgrp: cephadm bootstraps a cluster from the image, and switches managers as docs/operators/cephadm.md describes.
# The argument chooses the monitor.
# shellcheck source=inside.sh
. "$(dirname "$0")/inside.sh"
build_images "$1"
podman run --rm --network none localhost/mgrp:20 /bin/cat /usr/lib/mgrp/NOTICE > NOTICE
has_notices NOTICE
says 'already contains mgrp' fails build_image --build-arg BASE=localhost/mgrp:20

# The host's own CLI is 16.2, which cannot use the keys of 20.2.4.
tar -xf /packages/mgrp-*-linux-x64.tar.gz -C /opt
mgrp=$(echo /opt/mgrp-*/mgrp)
ceph() { timeout 120 "$mgrp" ceph "$@"; }
image_of() { ceph orch ps --refresh -f json | jq -r --arg name "$1" '.[] | select(.daemon_name == $name) | .container_image_name'; }
running_managers() { ceph orch ps --refresh -f json | jq 'map(select(.daemon_type == "mgr" and .status_desc == "running")) | length'; }
standby() { ceph mgr dump -f json | jq -er '.standbys[0].name'; }

# switch NAME ceph|mgrp
switch() {
  soon ceph orch daemon redeploy "mgr.$1" --image "localhost/$2:20"
  soon manager_runs "$1" "$2"
}

fail_over_to() {
  ceph mgr fail
  soon is_active "$1"
  soon says 'Available: Yes' ceph orch status
}

# Its certificate is self-signed.
dashboard_login() {
  python3 - "https://$address:8443/api/auth" << 'END'
import ssl, sys, urllib.request
headers = {'Content-Type': 'application/json', 'Accept': 'application/vnd.ceph.api.v1.0+json'}
request = urllib.request.Request(sys.argv[1], b'{"username": "admin", "password": "bootstrap-test"}', headers)
print(urllib.request.urlopen(request, timeout=60, context=ssl._create_unverified_context()).status)
END
}

step "bootstrap"
mkdir -p /run/udev
systemctl start chrony ssh
python3 /images/cephadm --image localhost/mgrp:20 --no-cgroups-split bootstrap --mon-ip "$address" --single-host-defaults \
  --skip-pull --skip-monitoring-stack --skip-firewalld --initial-dashboard-password bootstrap-test --dashboard-password-noupdate
ceph config set mgr mgr/cephadm/use_repo_digest false # Only an image from a registry has a digest.
first=$(ceph mgr stat -f json | jq -r .active_name)
manager_runs "$first" mgrp
says '"container_image": "localhost/mgrp' ceph mgr metadata "$first"
says '"ceph version 20\.2\.' ceph mon versions
soon says '^201$' dashboard_login

step "a second manager"
soon standby
second=$(standby)
soon manager_runs "$second" mgrp

step "a module"
"$mgrp" module pack /assets/deployment/witness --out .
says 'installed and runs' ceph module install -i witness-0.1.0.mgrp --grant
soon ceph witness pid

step "go back to Ceph's image"
ceph mgr module disable witness
ceph config set mgr container_image localhost/ceph:20
switch "$second" ceph
fail_over_to "$second"
switch "$first" ceph

step "switch one standby, fail over, switch the rest"
switch "$first" mgrp
fail_over_to "$first"
ceph mgr module enable witness --force # The standby is still Ceph's, and does not have it.
soon ceph witness pid
ceph config set mgr container_image localhost/mgrp:20
switch "$second" mgrp
soon says '^localhost/mgrp:20$' image_of "mgr.$second"

step "a manager is switched without the orchestrator"
fsid=$(ceph fsid)
sed -i s,localhost/mgrp:20,localhost/ceph:20,g "/var/lib/ceph/$fsid/mgr.$second/unit.run"
systemctl reset-failed "ceph-$fsid@mgr.$second"
systemctl restart "ceph-$fsid@mgr.$second"
soon manager_runs "$second" ceph
soon says '^localhost/ceph:20$' image_of "mgr.$second"

if [ "$1" = mgrp ]; then
  step "a second mgrp monitor"
  ip address add 192.0.2.2/24 dev eth0
  ceph orch apply mon --unmanaged
  ceph orch daemon add mon node1:192.0.2.2=b
  soon says '"quorum_names":\["node1","b"\]' ceph quorum_status -f json
  says 'v2:192.0.2.2:3300/0,v1:192.0.2.2:6789/0' ceph mon dump
  says mgrp_version ceph mon metadata b
fi

step "an upgrade, in which cephadm also rotates the keys of managers and monitors"
soon says '^2$' running_managers # cephadm decides from its cache, which it may have filled during the restart.
ceph orch upgrade start --image localhost/mgrp:20
patience=600 soon says '"in_progress": false|no upgrades in progress|UPGRADE_' ceph orch upgrade status
says '"in_progress": false|no upgrades in progress' ceph orch upgrade status
for name in "$first" "$second"; do soon manager_runs "$name" mgrp; done
soon ceph witness pid
