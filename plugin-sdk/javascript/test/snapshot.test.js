'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');
const { gunzipSync, gzipSync } = require('node:zlib');
const { defineModule } = require('../index.js');
const { createTestHost } = require('../testing.js');
const { pluginFolder } = require('./fake-host.js');

const SAMPLE = path.join(__dirname, '../../../tests/assets/snapshots/format-1.snapshot');
const empty = defineModule({});

/** A tar entry with the two fields that the reader uses. */
function entry(name, text, size = text.length) {
  const bytes = Buffer.alloc(512 + Math.ceil(text.length / 512) * 512);
  bytes.write(name, 0);
  bytes.write(size.toString(8).padStart(11, '0'), 124);
  bytes.write(text, 512);
  return bytes;
}

function archive(header, ...entries) {
  const first = entry('snapshot.json', JSON.stringify({ kind: 'mgrp-snapshot', format: 1, entries: {}, ...header }));
  return gzipSync(Buffer.concat([first, ...entries, Buffer.alloc(1024)]));
}

test('A module reads the cluster of a snapshot, and a test can replace parts of it', async () => {
  const host = await createTestHost(empty, { snapshot: SAMPLE, documents: { df: { pools: [] } } });

  const map = await host.mgr.get('osd_map');
  assert.equal(map.fsid, host.mgr.fsid);
  assert.ok(map.osds.length > 0);
  assert.equal(typeof (await host.mgr.metadata('osd', '0')).hostname, 'string');
  assert.match(JSON.parse((await host.mgr.get('health')).json).status, /^HEALTH_/);
  assert.deepEqual(await host.mgr.get('df'), { pools: [] });
  host.setDocument('osd_map', { ...map, epoch: 1 });
  assert.equal((await host.mgr.get('osd_map')).epoch, 1);
});

test('A snapshot sets the clock and the release', async (t) => {
  const folder = pluginFolder(t, { a: archive({ created: '2026-05-04T03:02:01Z', ceph_version: '20.2.4' }, entry('new.bin', 'x')) });

  const { mgr } = await createTestHost(empty, { snapshot: path.join(folder, 'a') });

  assert.deepEqual([mgr.now(), mgr.release], [new Date('2026-05-04T03:02:01Z'), 'tentacle']);
});

test('A file that is not a whole snapshot is refused with the reason', async (t) => {
  const sample = fs.readFileSync(SAMPLE);
  const refusals = [
    ['', /it is not a snapshot/],
    ['{"osds": []}', /it is not a snapshot/],
    ['version https://git-lfs.github.com/spec/v1\n', /it is a Git LFS pointer/],
    [gunzipSync(sample), /it has been decompressed/],
    ['PK\x03\x04 and the rest', /it is a zip archive/],
    [gzipSync('text'), /it is not a snapshot/],
    [gzipSync(entry('plugin.json', '{}')), /it is not a snapshot/],
    [archive({ kind: 'other' }), /it is not a snapshot/],
    [archive({ format: 2 }), /has format 2, and this SDK reads format 1/],
    [sample.subarray(0, sample.length / 2), /truncated/],
    [sample.subarray(0, -4), /truncated/],
    [gzipSync(gunzipSync(sample).subarray(0, 20_000)), /truncated/],
    [archive({ entries: { 'documents/df.json': 2 } }), /truncated/],
    [archive({}, entry('documents/df.json', '{}', 2 ** 30)), /larger than the limit of 256 MiB/],
  ];

  for (const [content, reason] of refusals) {
    await assert.rejects(createTestHost(empty, { snapshot: path.join(pluginFolder(t, { a: content }), 'a') }), reason);
  }
  await assert.rejects(createTestHost(empty, { snapshot: path.join(__dirname, 'none') }), /cannot load the snapshot .*no such file/);
});
