#!/bin/bash
# one-address.sh MGRP [OLD]: on ceph-mon, behind HAProxy with the configuration from the README of rest, a client with one URL and one
# trusted file calls through failovers, a new manager, a renewal and a key rotation. If OLD is the newest release, it calls through a
# rolling upgrade instead. If OLD is 0.10.0, it calls through the switch from that release's self-signed certificate to the CA.
# Prints the client's longest pause. Needs curl, haproxy, jq and openssl.
new=$(realpath "$1")
old=${2:+$(realpath "$2")}
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

ceph() { timeout 90 ceph -c "$CEPH_CONF" "$@"; }
name=ceph-api.example.com port=31772 public_port=31773
declare -A address=([x]=127.0.0.11 [y]=127.0.0.12 [z]=127.0.0.13)

# start NAME MGRP
start() {
  mgrp=$2 manager "$1" "$work/plugins"
  soon says "$("$2" --version | cut -d ' ' -f 2)" ceph mgr metadata "$1"
}

start_haproxy() {
  # shellcheck disable=SC2016
  sed -n '/^```haproxy$/,/^```$/{/```/!p}' "$assets/../../plugins/rest/README.md" |
    sed "s/192\.0\.2\./127.0.0./; s/:8002/:$port/; s/bind :443/bind 127.0.0.1:$public_port/; s|/etc/haproxy/rest.crt|$work/trusted.crt|" \
    > haproxy.cfg
  says "bind 127.0.0.1:$public_port" cat haproxy.cfg
  fails grep -Pq '^ +server \S+ (?!127\.0\.0\.1[123]:)' haproxy.cfg
  /usr/sbin/haproxy -db -f haproxy.cfg > haproxy.out 2>&1 &
  soon says 200 curl -s --noproxy '*' -m 20 --cacert trusted.crt -w '%{http_code}' "https://localhost:$public_port/console/" -o /dev/null
}

progress() { cut -d ' ' -f "$1" progress; }
has_reached() { [ "$(progress 1)" -ge "$1" ]; }
keeps_calling() { patience=60 soon has_reached $(($(progress 1) + 20)); }

# start_client NAME
start_client() {
  echo 0 > progress
  /usr/bin/python3 "$assets/manager/steady_client.py" "$1" $public_port > client.out 2>&1 &
  client=$!
  keeps_calling
}

# stop_client FAILOVERS: a manager that stops can cut the one call that is in progress.
stop_client() {
  kill "$client"
  wait "$client"
  cat client.out
  says true jq ".cut | length <= $1" client.out
}

# health MANAGER
health() { curl -s --noproxy '*' -m 20 --cacert trusted.crt -w '%{http_code}' "https://${address[$1]}:$port/healthz"; }

# fail_over FROM TO [SIGNAL]
fail_over() {
  step "from mgr.$1 to mgr.$2"
  soon says "standbys: $2" ceph -s
  [ -z "${3:-}" ] || stop "mgr.$1" "$3"
  ceph mgr fail "$1"
  active "$2"
  keeps_calling
}

# Stores a certificate from the CA that expires tomorrow, as if two years had passed.
age_certificate() {
  ceph config-key dump mgr/rest/ca/ | jq -r '.[] | fromjson | .certificate, .key' > ca.pem
  ceph config-key get mgr/rest/key > server.key
  ceph config-key get mgr/rest/crt | openssl x509 -x509toreq -key server.key -copy_extensions copy |
    openssl x509 -req -copy_extensions copy -CA ca.pem -days 1 -set_serial 1 -out aged.crt
  cat trusted.crt >> aged.crt
  ceph config-key set mgr/rest/crt -i aged.crt
}

is_renewed() { [[ $(progress 3) != "$1" && $(progress 3) != 01 ]]; }

renew() {
  local serial
  step "a renewal"
  serial=$(progress 3)
  age_certificate
  soon is_renewed "$serial"
  ceph config-key get mgr/rest/crt | openssl x509 -noout -checkend $((800 * 86400))
  ceph config-key get mgr/rest/key | cmp - server.key
}

# rotate_key FROM TO
rotate_key() {
  step "a key rotation"
  echo "$2:$(ceph auth_key_create "$2" --identity team)" > token.new
  mv token.new token
  soon says "$2" progress 2
  ceph auth_key_delete "$1"
  keeps_calling
}

# serve MGRP: two managers of that version serve the client.
serve() {
  for id in x y z; do ceph config set "mgr.$id" mgr/rest/server_addr "${address[$id]}" --force; done
  ceph config set mgr mgr/rest/public_url "https://$name:$public_port" --force
  start x "$1"
  active x
  start y "$1"
  soon ceph mgr module enable rest
  soon ceph rest cert show
  ceph rest cert show > trusted.crt
  echo "first:$(ceph auth_key_create first --identity team)" > token
  soon says "https://$name:$public_port/" ceph mgr services
  start_haproxy
  start_client $name
}

one_address() {
  serve "$new"
  says '^200$' health x
  fails health y > /dev/null

  fail_over x y
  says '^200$' health y
  soon fails health x
  fail_over y x KILL

  step "a new manager"
  start z "$new"
  fail_over x z
  says '^200$' health z

  step "DNS has the addresses of all managers"
  says first curl -sS --noproxy '*' -m 20 --cacert trusted.crt --resolve "$name:$port:${address[x]},${address[y]},${address[z]}" \
    -H "Authorization: Bearer $(cat token)" "https://$name:$port/api/v2/session"

  renew
  rotate_key first second
  stop_client 3
  ceph rest cert show | cmp - trusted.crt
}

# Each version serves the certificate and accepts the key that the other one has stored.
rolling_upgrade() {
  serve "$old"

  step "the standby is upgraded"
  stop mgr.y
  start y "$new"
  fail_over x y
  renew
  rotate_key first second
  fail_over y x
  renew
  rotate_key second third
  fail_over x y

  step "the other manager is upgraded"
  stop mgr.x
  start x "$new"
  fail_over y x
  stop_client 4
  ceph rest cert show | cmp - trusted.crt
}

switch_to_ca() {
  for id in x y; do ceph config set mgr "mgr/rest/$id/server_addr" "${address[$id]}" --force; done
  start x "$old"
  active x
  # The self-signed certificate names only the managers that run when it is made.
  start y "$old"
  soon ceph mgr module enable rest
  soon ceph config-key get mgr/rest/crt
  ceph config-key get mgr/rest/crt > trusted.crt
  ceph config-key get mgr/rest/key > server.key
  echo "first:$(ceph auth_key_create first)" > token

  step "all managers are stopped, and the new version keeps the certificate"
  stop mgr.y
  stop mgr.x
  start x "$new"
  active x
  start y "$new"
  start_haproxy
  start_client localhost
  fail_over x y
  stop_client 1
  ceph config-key get mgr/rest/crt | cmp - trusted.crt

  step "the switch to the CA"
  ceph rest cert show > trusted.crt
  start_client localhost
  serial=$(progress 3)
  ceph rest cert use-ca
  soon is_renewed "$serial"

  step "a manager adds its new address to the certificate"
  ceph config set mgr mgr/rest/x/server_addr "${address[z]}" --force
  fail_over y x
  says '^200$' health z
  stop_client 1
  ceph config-key get mgr/rest/key | cmp - server.key
}

NO_MGR=1 NO_MDS=1 cluster 31770 0
mkdir plugins
ceph config set mgr mgr/rest/server_port $port --force
if [ -z "$old" ]; then
  one_address
elif [[ $("$old" --version) == *' '0.10.* ]]; then
  switch_to_ca
else
  rolling_upgrade
fi
step passed
