#!/bin/bash
# mgrp-sidecar ID [OPTION...]: starts the sidecar of mgrp-sidecar@ID.service. It is installed in /usr/lib/mgrp/bin, where SELinux labels
# it bin_t, which lets the service leave systemd's domain. /usr/bin/mgrp is a link to a lib_t file, which does not.
id=${1:?usage: mgrp-sidecar ID [OPTION...]}
shift

# A credential whose file is missing has the placeholder of sidecar-credentials.conf.
has_credential() { [ -n "${CREDENTIALS_DIRECTORY:-}" ] && [ "$(head -c 16 "$CREDENTIALS_DIRECTORY/$1")" != absent ]; }

names_configuration() { [ -n "${CEPH_CONF:-}" ] || [[ " $* ${CEPH_ARGS:-}" =~ \ (-c|--conf) ]]; }

# Credentials are copies from the start of the service. Readable files are preferred, because the sidecar reads them again after a change.
if [ ! -r /etc/ceph/ceph.conf ] && has_credential ceph.conf && ! names_configuration "$@"; then
  export CEPH_CONF=$CREDENTIALS_DIRECTORY/ceph.conf
  # The keyring that such a configuration names is not readable either.
  keyrings=/etc/ceph/ceph.client.$id.keyring
  if has_credential keyring; then keyrings+=,$CREDENTIALS_DIRECTORY/keyring; fi
  export CEPH_KEYRING=${CEPH_KEYRING:-$keyrings}
fi

exec /usr/bin/mgrp sidecar --dir "/var/lib/mgrp-sidecar/$id" --id "$id" "$@"
