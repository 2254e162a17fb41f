'use strict';

const assert = require('node:assert/strict');
const { mkdtempSync, rmSync, writeFileSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join } = require('node:path');
const { after, test } = require('node:test');
const { Documents } = require('../lib/documents.js');
const { collectGarbage } = require('../lib/garbage.js');
const { readJson } = require('../lib/json-files.js');

const SCALARS = [0, -12.5e+30, 1e-7, true, false, null, '', 'a,b', '],[', '}', '{[', '"', '\\', '\\",', 'Köln 😀', 'x'.repeat(70)];
const folder = mkdtempSync(join(tmpdir(), 'mgrp-json-'));
after(() => rmSync(folder, { recursive: true }));

function write(text, name = 'value.json') {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

let seed = 1;
function below(limit) {
  seed = seed * 48271 % 2147483647;
  return seed % limit;
}

function randomValue(depth) {
  const kind = depth === 0 ? 0 : below(3);
  if (kind === 0) {
    return SCALARS[below(SCALARS.length)];
  }
  const members = Array.from({ length: below(6) }, () => randomValue(depth - 1));
  return kind === 1 ? members : Object.fromEntries(members.map((member, index) => [`${randomValue(0)}${index}`, member]));
}

/** A host whose only document claims to be large. */
function largeDocument() {
  const host = { version: 1, onCall() {} };
  const documents = new Documents(async (method, { have }) => {
    host.onCall();
    const { version } = host;
    return have === version ? { version, unchanged: true }
      : { version, path: write(`{"epoch": ${version}}`, `${version}.json`), size: 2 ** 30 };
  }, true);
  host.get = async () => (await documents.read('get', 'pg_stats', { name: 'pg_stats' })).value;
  host.getWeakly = async () => new WeakRef(await host.get());
  return host;
}

test('every shape of JSON is read with slices of any length', async () => {
  for (let round = 0; round < 100; round++) {
    const value = randomValue(4);
    const path = write(JSON.stringify(value, null, below(2)));
    for (const length of [1, 7, 40]) {
      assert.equal(JSON.stringify(await readJson(path, length)), JSON.stringify(value));
    }
  }
});

test('the key __proto__ and a repeated key are read as JSON.parse reads them', async () => {
  const text = `{"a": 1, "__proto__": {"polluted": true}, "b": 2, "a": 3}${' '.repeat(400)}`;
  for (const length of [1, 40]) {
    assert.deepEqual(await readJson(write(text), length), JSON.parse(text));
  }
});

test('text that is not JSON is refused', async () => {
  const texts = ['', '[1,2,]', '[1,,2]', '[,1,2]', '[1, ,2]', '[1,2', '[1,2}', '[1 2]', '[1,2] 3', '{"a":1,}', '{"a" 1}', '{1:2}', '["abc'];
  for (const text of texts) {
    for (const length of [1, 2, 3, 5, 10]) {
      await assert.rejects(readJson(write(' '.repeat(100) + text), length), SyntaxError, text);
    }
  }
});

test('concurrent readers of a large document share one object, and its old version is freed first', async () => {
  const host = largeDocument();
  const old = await host.getWeakly();
  await new Promise(setImmediate);
  host.version = 2;
  const values = await Promise.all([host.get(), host.get(), host.get()]);
  assert.deepEqual([...new Set(values)], [{ epoch: 2 }]);
  assert.equal(old.deref(), undefined);
  assert.equal(globalThis.gc, undefined);
});

test('a document is frozen at every depth, from a message, from a file and after changes, and a clone is not', async () => {
  const text = '{"flags": ["a"], "osds": [{"state": ["up"]}, {"state": ["up"]}]}';
  const replies = [
    { version: 1, value: JSON.parse(text) },
    { version: 2, path: write(text), size: text.length },
    { version: 3, changes: { set: { flags: ['b'] }, items: { osds: [[0, { state: [] }]] } } },
  ];
  const documents = new Documents(async () => replies.shift(), true);
  while (replies.length > 0) {
    const { value } = await documents.read('get', 'osd_map', { name: 'osd_map' });
    for (const change of [
      (map) => { map.epoch = 1; }, (map) => map.osds.reverse(), (map) => map.flags.pop(), (map) => map.osds[0].state.push('in'),
      (map) => { delete map.osds[1].state; },
    ]) {
      assert.throws(() => change(value), TypeError);
      change(structuredClone(value));
    }
  }
});

test('a large document is released 30 s after its last read', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const host = largeDocument();
  const value = await host.getWeakly();
  const isAliveAfter = async (ms) => {
    await new Promise(setImmediate);
    context.mock.timers.tick(ms);
    collectGarbage();
    return value.deref() !== undefined;
  };
  assert.equal(await isAliveAfter(20_000), true);
  await host.getWeakly();
  assert.equal(await isAliveAfter(20_000), true);
  assert.equal(await isAliveAfter(10_000), false);
});

test('a document that is released during a request is read again', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const host = largeDocument();
  const mine = await host.get();
  host.onCall = () => context.mock.timers.tick(30_000);
  assert.deepEqual([await host.get(), mine], [{ epoch: 1 }, { epoch: 1 }]);
});
