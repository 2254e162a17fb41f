# shellcheck shell=bash
steps() {
  user ada mon 'allow r' osd 'allow rw'
  ceph auth get client.ada -o saved
  refused 22 auth get-or-create client.ada mon 'allow *'
  refused 22 auth caps client.ada mon 'allow nonsense'
  ceph auth rm client.ada
  refused 2 auth get client.ada
  ceph auth import -i saved
  ceph auth get client.ada | diff - saved
}
check 'auth: export, remove and import'

steps() {
  for profile in read-only read-write; do user "$profile" mon "profile $profile" mgr "profile $profile"; done
  user definer mon 'profile role-definer'
  as read-only ceph pg stat
  as read-only refused 13 osd set noout
  as read-write ceph osd unset noout
  as read-write refused 13 auth ls
  as definer ceph auth ls
  as definer refused 13 osd dump
}
check 'auth: profiles'

steps() {
  ceph-authtool -C blank.keyring -n client.blank --gen-key --cap mon ''
  ceph auth add client.blank -i blank.keyring
  as blank fails timeout 20 rados lspools
}
check 'auth: empty mon caps'

steps() {
  for rights in r rw rx rwx; do user "$rights" mon "allow $rights"; done
  as r refused 13 auth get client.admin
  as rw refused 13 auth get client.admin
  as rx ceph auth get client.admin
  as rx refused 13 auth add client.more
  as rwx ceph auth add client.more
  user narrow mon 'allow command "osd unset" with key=noout, allow service mon r'
  as narrow ceph quorum_status
  as narrow ceph osd unset noout
  as narrow refused 13 osd unset noup
  as narrow refused 13 fs ls
}
check 'auth: permissions and command caps'

steps() {
  ceph-authtool -C odd.keyring -n client.odd --gen-key --cap mon 'no such words'
  ceph auth import -i odd.keyring
  soon shows AUTH_BAD_CAPS health detail
  ceph auth rm client.odd
}
check 'auth: AUTH_BAD_CAPS'

steps() {
  echo -n piped | ceph config-key set team/a -i -
  shows '^piped$' config-key get team/a -o -
  user team mon 'allow r, allow command "config-key get" with key prefix team/'
  as team ceph config-key get team/a
  as team refused 13 config-key get other
  as team refused 13 config-key dump
  ceph config-key rm team/a
  refused 2 config-key exists team/a
}
check 'auth: config-key caps'

steps() {
  pools images volumes
  for pool in images volumes; do rbd pool init "$pool"; done
  rbd create -s 8 images/base
  rbd snap create images/base@one
  rbd snap protect images/base@one
  user cloud mon 'profile rbd' osd 'profile rbd pool=volumes, profile rbd-read-only pool=images'
  as cloud rbd clone images/base@one volumes/copy
  as cloud rbd flatten volumes/copy
  as cloud fails rbd create -s 8 images/mine
  as cloud fails rados -p fsdata put object ceph.conf
  refused 22 osd pool mksnap images whole
}
check 'auth: rbd profiles'

steps() {
  shows 'key = ' -n mon. -k mon.a/keyring auth get client.admin
  for id in a b c; do shows '"entity_name": "mon\."' -n mon. -k mon.a/keyring tell "mon.$id" sessions; done
  ceph -n mon. -k mon.a/keyring auth get-or-create client.deployed mon 'allow r'
  for daemon in mgr.x osd.0 mds.m; do shows 'max_osd 3' -n "$daemon" -k "$daemon/keyring" osd dump; done
  refused 13 -n osd.0 -k osd.0/keyring auth get client.admin
  shows 'quorum a,b,c.*x\(active.*3 up' -s
}
check 'auth: a CLI with the key of a daemon'
