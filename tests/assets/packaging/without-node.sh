#!/bin/bash
# JavaScript on a machine that has no node, in the folder of a dev cluster with the plugin path 'plugins'. Part of clean-machine.sh.
. "$(dirname "$0")/steps.sh"

step "webhook delivers"
# Every Debian has this much of Perl.
perl -MIO::Socket::INET -e '
  $| = 1;
  $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 5);
  print $server->sockport, "\n";
  while ($peer = $server->accept) {
    while (($_ = <$peer>) =~ /\S/) { $length = $1 if /^content-length: (\d+)/i }
    read $peer, $body, $length;
    print "$body\n";
    print $peer "HTTP/1.0 200 OK\r\n\r\n";
    close $peer;
  }' > posts &
receiver=$!
soon test -s posts
mgrp ceph webhook add chat "http://127.0.0.1:$(head -n 1 posts)/" --kind slack
mgrp ceph osd set noout
soon says '"text": .*noout flag' cat posts
kill $receiver

step "a dependency from npm"
mgrp ceph module install -i /shared/with_npm-1.0.0.mgrp
says '^1m$' mgrp ceph with npm

step "300 reloads under a client's commands"
mgrp module new hello --lang javascript --dir plugins
mgrp ceph mgr module enable hello --force
soon mgrp ceph hello
says '^jint$' mgrp ceph module info hello -f 'scriban={{ engine }}'
while [ ! -e enough ]; do mgrp ceph hello; done > answers &
client=$!
for version in {1..300}; do
  sed -i "s/default: '[^']*'/default: 'v$version'/" plugins/hello/index.mjs
  mgrp ceph module reload hello > /dev/null
  says "^v$version, world" mgrp ceph hello
done
touch enough
wait $client
step "$(wc -l < answers) answers"

step "shared"
sed -i 's/"language"/"isolation": "shared", &/' plugins/hello/plugin.json
soon says 'hello +javascript \(shared\) +running' mgrp ceph module ls
says '^v300, world' mgrp ceph hello
