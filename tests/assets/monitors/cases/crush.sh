# shellcheck shell=bash
crush() { ceph osd crush "$@"; }

steps() {
  version=$(ceph osd getcrushmap -o map 2>&1)
  crush add-bucket spare host
  refused 1 osd setcrushmap "$version" -i map
  ceph osd setcrushmap -i map
  lacks spare osd tree
  crushtool -d map | sed -E '/^root default/,/^}/ s/(item .* weight) .*/\1 5.000/' > text
  crushtool -c text -o heavy
  ceph osd setcrushmap -i heavy
  shows '5\.00000 +host' osd tree
  shows '5\.00000 +host' osd crush tree
  ceph osd setcrushmap -i map
  crushtool -c /dev/null -o empty
  refused 22 osd setcrushmap -i empty
}
check 'crush: setcrushmap'

steps() {
  crush rule create-simple flat default osd
  shows '<rule><rule_id>.*<step><op>take' osd crush rule dump flat -f xml
  crush rule rename flat even
  ceph osd pool create ruled 4 4 replicated even
  refused 16 osd crush rule rm even
  drop ruled
  crush rule rm even
  refused 2 osd crush rule dump even
}
check 'crush: rules'

steps() {
  crush add osd.0 2 root=second host=twin
  shows 'osd.0.*osd.0' osd crush tree
  crush add-bucket fresh host
  crush swap-bucket fresh twin
  shows '^fresh$' osd crush ls second
  refused 39 osd crush rm twin
  crush rm osd.0 twin
  shows osd.0 osd crush tree
  for bucket in twin fresh second; do crush rm "$bucket"; done

  crush weight-set create-compat
  crush weight-set reweight-compat osd.1 0.5
  shows '\(compat\).*0\.50000 +osd.1' osd crush tree
  crush weight-set rm-compat
  pools weighed
  ceph osd set-require-min-compat-client luminous
  crush weight-set create weighed positional
  refused 22 osd crush weight-set reweight weighed osd.1 0.5
  crush weight-set reweight weighed osd.1 0.5 0.25
  shows '0\.25' osd crush weight-set dump
  drop weighed
  shows '^$' osd crush weight-set ls
}
check 'crush: buckets and weight sets'

steps() {
  ceph osd getcrushmap -o map
  crush class create tape
  crush class rename tape fast
  crush rm-device-class 0
  crush set-device-class fast 0
  shows '^fast$' osd crush get-device-class 0
  crush reweight osd.0 0.25
  shows '0\.25000 +root default~fast' osd crush tree --show-shadow
  crush rule create-replicated quick default osd fast
  refused 16 osd crush class rm fast
  crush rule rm quick
  crush class rm fast
  lacks fast osd crush tree --show-shadow
  ceph osd setcrushmap -i map
}
check 'crush: device classes'

steps() {
  crush reweight-all
  crush set-tunable straw_calc_version 0
  soon shows OLD_CRUSH_STRAW_CALC_VERSION health detail
  refused 22 osd crush set-tunable straw_calc_version 2
  crush set-tunable straw_calc_version 1
  ceph osd blocklist add 192.0.2.7
  shows 192.0.2.7 osd blocklist ls
  ceph osd blocklist clear
  ceph osd down 0
  soon shows '3 up' osd stat
}
check 'crush: tunables, blocklist, osd down'

steps() {
  crush add osd.0 1 host=shared root=left
  crush add-bucket right root
  crush link shared root=right
  refused 39 osd crush rm shared left
  shows '^shared$' osd crush ls left
  crush unlink shared left
  shows 'does not appear in that position' osd crush unlink shared left
  shows '^shared$' osd crush ls right
  refused 22 osd tree-from osd.0
  crush rm osd.0 shared
  for bucket in shared left right; do crush rm "$bucket"; done
}
check 'crush: a host below two roots'
