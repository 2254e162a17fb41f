'use strict';

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');
const { pluginFolder } = require('./fake-host.js');

const CACHE = require.resolve('../lib/typescript/cache.js');

function setUp(t) {
  const folder = pluginFolder(t, {});
  const entries = path.join(folder, 'cache/typescript');
  const compiled = [];
  process.env.MGRP_CACHE_DIR = path.dirname(entries);
  return {
    folder,
    compiled,
    entries: () => fs.readdirSync(entries).map((name) => path.join(entries, name)),
    /** Saves a file, and loads it as a new process would. */
    load(name, text) {
      fs.writeFileSync(path.join(folder, name), text);
      fs.utimesSync(path.join(folder, name), 1, 1);
      delete require.cache[CACHE];
      return require(CACHE).cached(text, path.join(folder, name), () => {
        compiled.push(text);
        return text.toUpperCase();
      });
    },
  };
}

test('A file is compiled again only if its text has changed, even with the same size and time', (t) => {
  const { load, compiled } = setUp(t);

  assert.deepEqual([load('a.ts', 'a'), load('b.ts', 'b'), load('a.ts', 'a'), load('a.ts', 'c'), load('b.ts', 'b')], [...'ABACB']);
  assert.deepEqual(compiled, ['a', 'b', 'c']);
});

test('An entry that is damaged or from another build is replaced', (t) => {
  const { load, compiled, entries } = setUp(t);
  load('a.ts', 'a');
  const [entry] = entries();
  const whole = fs.readFileSync(entry, 'utf8');

  for (const text of ['', 'null', whole.slice(0, -2), JSON.stringify({ ...JSON.parse(whole), compiler: 'other', code: 'old' })]) {
    fs.writeFileSync(entry, text);
    assert.deepEqual([load('a.ts', 'a'), load('a.ts', 'a')], ['A', 'A']);
  }
  assert.equal(compiled.length, 5);
});

test('Saves, renames and interrupted writes do not make the cache grow', (t) => {
  const { load, entries, folder } = setUp(t);
  load('kept.ts', 'kept');
  fs.copyFileSync(entries()[0], `${entries()[0]}.partial`);

  for (let round = 0; round < 20; round++) {
    load(`${round}.ts`, 'first');
    load(`${round}.ts`, 'second');
    fs.rmSync(path.join(folder, `${round}.ts`));
  }

  assert.deepEqual(entries().map((entry) => JSON.parse(fs.readFileSync(entry, 'utf8')).text).sort(), ['kept', 'second']);
});

test('A cache that cannot be written is not an error', (t) => {
  const { load, folder } = setUp(t);
  fs.writeFileSync(path.join(folder, 'cache'), 'not a directory');

  assert.equal(load('a.ts', 'a'), 'A');
});

test('Cached bytecode is not used if it is truncated or its file has changed', (t) => {
  const folder = pluginFolder(t, {});
  const run = (word) => {
    fs.writeFileSync(path.join(folder, 'a.ts'), `process.stdout.write('${word}' as string);`);
    const options = { cwd: folder, env: { MGRP_CACHE_DIR: folder }, encoding: 'utf8' };
    return execFileSync(process.execPath, ['--import', require.resolve('../register.mjs'), 'a.ts'], options);
  };

  assert.deepEqual([run('one'), run('two')], ['one', 'two']);
  const entries = fs.globSync(`${folder}/typescript-bytecode/*/*`);
  assert.notEqual(entries.length, 0);
  entries.forEach((entry) => fs.truncateSync(entry, 100));
  assert.equal(run('two'), 'two');
});
