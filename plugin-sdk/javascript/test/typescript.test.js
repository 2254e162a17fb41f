'use strict';

const assert = require('node:assert/strict');
const path = require('node:path');
const { test } = require('node:test');
const { compile } = require('../lib/typescript.js');
const { FakeHost } = require('./fake-host.js');

test('TypeScript runs without a build, and stack traces name the sources', async (t) => {
  const host = await FakeHost.running(t, {
    'index.ts': `\uFEFFimport { defineModule, Mgr } from 'mgrp';\r
      import { Level } from './level.js';\r
      import { fail } from './lib';\r
      import { fail as failCompiled } from './dist/built.js';\r
      class Box { constructor(readonly level: Level) {} }\r
      export default defineModule({ commands: {\r
        level: (args: object, mgr: Mgr) => Level[new Box(Level.High).level], fail, compiled: failCompiled,\r
      } });`,
    'level.ts': 'export enum Level { Low, High }',
    'level.js': 'throw new Error("this is a stale build");',
    'lib/index.ts': 'interface Unused {\n  a: 1;\n}\nexport function fail<T>(_: T): never { throw new Error("boom"); }\n',
    'dist/built.js': 'exports.fail = () => { throw new Error("boom"); };\n//# sourceMappingURL=built.js.map\n',
    'dist/built.js.map': JSON.stringify({ version: 3, sources: ['../src/built.ts'], names: [], mappings: 'AAMA' }),
  });

  assert.equal((await host.command('level')).stdout, 'High');
  assert.match((await host.command('fail')).stderr, /^Error: boom\n.*lib\/index\.ts:4:46/);
  assert.match((await host.command('compiled')).stderr, /^Error: boom\n.*src\/built\.ts:7:1/);
});

test('A syntax error in an imported TypeScript file is reported with its position', async (t) => {
  const host = await FakeHost.start(t, { 'index.ts': "import './b.ts';", 'b.ts': 'type A = 1;\n\nconst b: A = = 1;\n' });

  await assert.rejects(host.initialize(), ({ message, data }) => {
    assert.equal(message, 'SyntaxError: Unexpected token');
    assert.deepEqual([data.file, data.line, data.column], [path.join(host.folder, 'b.ts'), 3, 14]);
    assert.match(data.traceback, /^\S*b\.ts:3\nconst b: A = = 1;\n {13}\^\n/);
    return true;
  });
});

test('An error that only the engine finds has its line too', async (t) => {
  const host = await FakeHost.start(t, { 'index.ts': 'type A = 1;\nconst a: A = 1;\nconst a: A = 1;\n' });

  await assert.rejects(host.initialize(), ({ message, data }) => {
    assert.match(message, /already been declared/);
    assert.deepEqual([data.file, data.line], [path.join(host.folder, 'index.ts'), 3]);
    return true;
  });
});

test('A namespace is refused, because its code would be dropped', () => {
  assert.throws(() => compile('\nexport namespace A {\n  start();\n}', '/a.ts'), { stack: /^\/a\.ts:2\n[^]*namespaces are not supported/ });
  assert.equal(compile('declare namespace A {\n  type B = 1;\n}', '/a.ts').trim(), '');
  assert.match(compile('const text = `\nnamespace A {\n`;', '/a.ts'), /namespace A/);
});
