#!/bin/bash
# metrics-tls.sh MGRP ROOT: the bundled prometheus module serves HTTPS when the real cephadm module of a chroot expects it, with a
# certificate from the CA that cephadm gives to Prometheus. What is installed for this is gone afterwards.
root=$2 packages='ceph-mgr-cephadm python3-asyncssh curl'
. "$(dirname "$0")/overlay.sh"
. "$(dirname "$0")/common.sh"

NO_MGR=1 NO_MDS=1 cluster 31660 1
first_plugins=${mgrp%/*}/plugins manager y
active y
ceph mgr module enable cephadm --force
soon ceph orch set backend cephadm
ceph orch pause
ceph mgr module enable prometheus
url() { ceph mgr services -f json | /usr/bin/python3 -c 'import json, sys; print(json.load(sys.stdin)["prometheus"])'; }
serves() { says "^$1:" url && says 'ceph_health_status [0-2]' curl -fsS --noproxy '*' --cacert ca.pem "$(url)metrics"; }
has_certmgr() { says 'version 2[0-9]' ceph --version 2> /dev/null; }
touch ca.pem
soon serves http

step secure_monitoring_stack
soon ceph config set mgr mgr/cephadm/secure_monitoring_stack true
soon says ^https: url
if has_certmgr; then ceph orch certmgr cert get cephadm_root_ca_cert; else ceph config-key get mgr/prometheus/root/cert; fi > ca.pem
soon serves https
ceph config set mgr mgr/cephadm/secure_monitoring_stack false
soon serves http

if has_certmgr; then
  step "a management gateway, which is only an entry in cephadm's cache"
  ceph mgr module disable cephadm
  ceph config-key set mgr/cephadm/inventory '{"one": {"hostname": "one", "addr": "127.0.0.1", "labels": [], "status": ""}}'
  ceph config-key set mgr/cephadm/host.one \
    '{"daemons": {"mgmt-gateway.one": {"daemon_type": "mgmt-gateway", "daemon_id": "one", "hostname": "one"}}}'
  ceph mgr module enable cephadm --force
  soon serves https
fi

step "polling cephadm is not recorded as a change"
fails says get-security-config ceph module actions prometheus 2> /dev/null
