'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { CommandError, defineModule } = require('../index.js');
const { createTestHost } = require('../testing.js');
const { pluginFolder } = require('./fake-host.js');

const empty = defineModule({});

const CALLS = [
  [(mgr) => mgr.get('osd_map'), { documents: ['osd_map'] }, { documents: ['osdmap'] }],
  [(mgr) => mgr.get('daemon_options osd:a'), { documents: ['daemon_options'] }, { documents: ['config'] }],
  [(mgr) => mgr.get('pg_stats state'), { documents: ['pg_stats'] }, { documents: ['pg_dump'] }],
  [(mgr) => mgr.get('device a'), { documents: ['device'] }, { documents: ['devices'] }],
  [(mgr) => mgr.counters(), { documents: ['*'] }, { documents: ['osd_map'] }],
  [(mgr) => mgr.metadata('osd', '0'), { documents: ['metadata'] }, {}],
  [(mgr) => mgr.sendCommand('osd pool create'), { commands: ['osd pool'] }, { commands: ['osd po'] }],
  [(mgr) => mgr.store.set('x/state/1', ''), { store: ['state/'] }, { store: ['other'] }],
  [(mgr) => mgr.remote('other', 'add'), { remote: ['other.*'] }, { remote: ['other.a'] }],
  [(mgr) => mgr.setModuleOption('other', 'a', 1), { options: ['other'] }, {}],
  [(mgr) => mgr.setHealthChecks({}), { health: true }, { progress: true }],
  [(mgr) => mgr.progress.clear(), { progress: true }, { progress: false }],
  [(mgr) => mgr.clusterLog('info', 'a'), { cluster_log: true }, {}],
];

test('A strict host allows exactly the calls that the manifest allows', async () => {
  for (const [call, allowing, denying] of CALLS) {
    const allowed = await createTestHost(empty, { manifest: { capabilities: allowing }, onRemote: () => 1 });
    await call(allowed.mgr);
    const denied = await createTestHost(empty, { manifest: { capabilities: denying } });
    await assert.rejects(call(denied.mgr), { errno: -13, message: /may not .*; add .* to "capabilities"/ }, String(call));
    assert.deepEqual([allowed.denied.length, denied.denied.length], [0, 1]);
  }
});

test('A manifest is read as the manager reads it, and only by a strict host', async (t) => {
  require('../lib/resolve.js');
  const folder = pluginFolder(t, {
    'plugin.json': '\uFEFF{ // A comment\r\n"name": "a", "entry": "main.mjs", /* , */ "capabilities": { "store": ["//,]"], },\r\n}\r\n',
    'main.mjs': "import { defineModule } from 'mgrp'; export default defineModule({});",
  });

  const strict = await createTestHost(folder, { strict: true });
  await strict.mgr.store.set('//,]', '');
  await assert.rejects(strict.mgr.get('df'), { message: /^module 'a' may not read 'df'; add "documents": \["df"\]/ });
  assert.equal(await (await createTestHost(folder, { entry: 'main.mjs' })).mgr.get('df'), null);
  await assert.rejects(createTestHost(empty, { manifest: `${folder}/none.json` }), /cannot read the manifest .*none\.json/);
  const quoted = pluginFolder(t, { 'plugin.json': '{ "limits": { "metric_series": "5" } }' });
  await assert.rejects(createTestHost(empty, { manifest: quoted }), /limits\.metric_series must be a number, without quotes/);
});

test('A strict host checks and converts arguments', async () => {
  const signature = 'set name=n,type=CephInt,range=1|5 name=mode,type=CephChoices,strings=on|off,req=false '
    + 'name=osds,type=CephOsdName,n=N,req=false name=tag,type=CephString,goodchars=[a-z],req=false name=yes,type=CephBool,req=false';
  const definition = defineModule({ commands: { [signature]: { handler: (args) => args } } });
  const host = await createTestHost(definition, { manifest: {} });
  const refusals = [
    [{}, /'n' \(CephInt\) is missing/],
    [{ n: 99 }, /allowed range is 1 to 5/],
    [{ n: 1.5 }, /not a whole number/],
    [{ n: 1, mode: 'auto' }, /not one of on, off/],
    [{ n: 1, osds: ['mon.a'] }, /does not name an OSD/],
    [{ n: 1, tag: 'A' }, /character other than/],
    [{ n: 1, tag: 5 }, /is not text/],
    [{ n: 1, yes: 'maybe' }, /neither true nor false/],
    [{ n: 1, mdoe: 'on' }, /no argument 'mdoe'/],
  ];

  for (const [args, reason] of refusals) {
    const { retval, stderr } = await host.command({ prefix: 'set', ...args });
    assert.equal(retval, -22);
    assert.match(stderr, reason);
  }
  const reply = await host.command({ prefix: 'set', n: '5', osds: 'osd.3', yes: 'true', tag: null, format: 'json' });
  assert.equal(reply.stdout, '{"n":5,"osds":[3],"yes":true}');
  assert.equal((await (await createTestHost(definition)).command({ prefix: 'set', n: 99 })).retval, 0);
});

test('A command with NaN or Infinity is not sent, because JSON would make it null', async () => {
  const host = await createTestHost(empty);
  for (const expire of [0 / 0, Infinity, [1, NaN]]) {
    const { retval, stderr } = await host.mgr.sendCommand({ prefix: 'osd blocklist', expire });
    assert.deepEqual([retval, stderr], [-22, "the argument 'expire' of 'osd blocklist' must be a finite number"]);
  }
  assert.deepEqual(host.sentCommands, []);
});

test("A command's error in a route is a response only from level 0.9, also if the host is not strict", async (t) => {
  const refusing = defineModule({ routes: { 'GET /x': { handler() { throw new CommandError('EBUSY', 'the job is running'); } } } });
  const request = async (settings) => (await createTestHost(refusing, settings)).request('GET', '/x');
  for (const settings of [{}, { manifest: {} }, { manifest: { level: '0.8' } }]) {
    await assert.rejects(request(settings), /the job is running/);
  }
  const folder = pluginFolder(t, { 'plugin.json': '{"level": "0.9"}' });
  for (const strict of [true, false]) {
    const { status, json } = await request({ manifest: folder, strict });
    assert.deepEqual([status, json], [409, { error: 'the job is running' }]);
  }
});
