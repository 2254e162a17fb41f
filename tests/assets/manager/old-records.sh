#!/bin/bash
# old-records.sh OLD NEW [SAMPLE]: the NEW mgrp opens a stopped dev cluster that the OLD one (0.3 or later) made, and upgrades its module.
# The records that OLD stored are written to the file SAMPLE. Needs jq.
new=$(realpath "$2")
sample=$(realpath "${3:-/dev/null}")
# shellcheck source=keeper.sh
. "$(dirname "$0")/keeper.sh"

make_old_cluster
ceph config-key dump mgr/. | jq 'with_entries(select(.key | test("/keeper|/managers/")))' > "$sample"
dev_down

step "the new version opens the cluster"
client=$new
if [[ $(tar -xzOf keeper-2.0.0.mgrp keeper/plugin.json) != *urn:mgrp:level:0.[678]* ]]; then
  dev_up "$new" --mgrs 1
  check_state 2.0.0
  write_state

  step "the previous package is still stored"
  ceph module rollback keeper --from 2.0.0
  says "1.0.0 $round-sample kept" ceph keeper work pool0
else
  step "the module is refused, because the old version's pack has recorded an old level"
  dev_health=HEALTH_ dev_up "$new" --mgrs 1
  soon says 'mgrp module pack' ceph module info keeper
  says '"note": *"kept"' ceph module export keeper
fi

step "a package of the new version finds the records"
pack "$new" 3.0.0
ceph module upgrade keeper --watch-seconds 0 -i keeper-3.0.0.mgrp
says "3.0.0 $round-sample kept" ceph keeper work pool0
says 'daily.*paused' ceph module schedule ls keeper
says pool1 ceph module actions keeper
pools=$(ceph osd pool ls)
fails grep -E 'pool[0-9]' <<< "$pools"
dev_down
step passed
