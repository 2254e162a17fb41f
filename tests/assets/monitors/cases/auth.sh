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
check test_auth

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
check test_auth_profiles

steps() {
  ceph-authtool -C blank.keyring -n client.blank --gen-key --cap mon ''
  ceph auth add client.blank -i blank.keyring
  as blank fails timeout 20 rados lspools
}
check test_mon_caps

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
check 'test_auth_caps_sh test_caps_py'

steps() {
  ceph-authtool -C odd.keyring -n client.odd --gen-key --cap mon 'no such words'
  ceph auth import -i odd.keyring
  soon shows AUTH_BAD_CAPS health detail
  ceph auth rm client.odd
}
check test_caps_sh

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
check 'test_mon_config_key test_config_key_caps_sh test_mon_stdin_stdout'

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
check 'TEST_rbd_permissions test_pool_access_sh'
