'use strict';

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');
const { compile } = require('../lib/typescript.js');
const expected = require('./corpus/expected.json');
const { FakeHost, pluginFolder } = require('./fake-host.js');

const CORPUS = path.join(__dirname, 'corpus');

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

test('The corpus prints what it prints after tsc', async (t) => {
  const host = await FakeHost.running(t, CORPUS, { initialize: { data_dir: pluginFolder(t, {}) } });

  const outputs = {};
  for (const program of (await host.command('corpus write')).stdout.split(',')) {
    const { stdout, stderr } = await host.command({ prefix: 'corpus run', program });
    outputs[program] = stdout + stderr;
  }

  assert.deepEqual(outputs, expected);
});

const skip = process.env.MGRP_CHECK_TYPES !== '1' && 'set MGRP_CHECK_TYPES=1: it installs TypeScript from npm';
test('The expected output of the corpus is that of the latest tsc', { skip }, (t) => {
  const recorded = path.join(pluginFolder(t, {}), 'recorded.json');

  execFileSync(process.execPath, [path.join(CORPUS, 'record.mjs'), recorded], { encoding: 'utf8' });

  assert.deepEqual(require(recorded), expected);
});

test('Every line of the corpus stays where it is', async (t) => {
  const folder = pluginFolder(t, {});
  for (const name of (await import('./corpus/programs.mjs')).writePrograms(folder)) {
    const text = `${fs.readFileSync(path.join(folder, name, 'main.ts'), 'utf8')}\n;last()`;
    const lineOfLast = (code) => code.split(/\r\n|[\n\r\u2028\u2029]/).findIndex((line) => line.endsWith(';last()'));

    assert.equal(lineOfLast(compile(text, '/a.ts')), lineOfLast(text), name);
  }
});

test('What needs a build step is refused with its line', () => {
  for (const [code, message] of [
    ['export namespace A\n{ start(); }', /^namespaces with code/],
    ['namespace A.B { export declare const a: 1; }', /^namespaces with code/],
    ['@sealed export class A {}', /^decorators/],
    ['const A = class { @logged a() {} };', /^decorators/],
    ['class A { @observed declare a: 1; }', /^decorators/],
    ['class A { constructor(@inject private a = 1) {} }', /^Decorators/],
    ['const a = <b c="d" />;', /^Unexpected token/],
    ['export = 1;', /ES module/],
    ['type B = 1 start();', /^Missing semicolon/],
  ]) {
    assert.throws(() => compile(`type Z = 1;\n${code}`, '/a.ts'), { name: 'SyntaxError', message, stack: /^\/a\.ts:2\n/ }, code);
  }
});

test('Code that only the type checker rejects still runs', async (t) => {
  const host = await FakeHost.running(t, {
    'index.ts': `import { defineModule } from 'mgrp';
      interface Local {}
      export { Local };
      class A { abstract a(): void; override b([c]?: 1[], d: 2) { return d; } }
      export default defineModule({ commands: { run: () => String(new A().b([1], 'two')) } });`,
  });

  assert.equal((await host.command('run')).stdout, 'two');
});

test('Every name of a source file gives the same instance, unless it has a query', async (t) => {
  const folder = pluginFolder(t, {
    'index.ts': `import { defineModule } from 'mgrp';
      const same = async (name: string) => (await import(name)) === (await import('./a b.ts'));
      const names = ['./a b', './a%20b.js', './link.ts', import.meta.dirname + '/a b.ts', './a b.ts?again'];
      export default defineModule({ commands: { same: async () => String(await Promise.all(names.map(same))) } });`,
    'a b.ts': 'export const a: 1 = 1;',
  });
  fs.symlinkSync('a b.ts', path.join(folder, 'link.ts'));
  const host = await FakeHost.running(t, folder);

  assert.equal((await host.command('same')).stdout, 'true,true,true,true,false');
});

test('A CommonJS file can be imported with require', async (t) => {
  const host = await FakeHost.running(t, {
    'index.ts': `import { defineModule } from 'mgrp';
      import word = require('./word.cjs');
      export default defineModule({ commands: { word } });`,
    'word.cjs': "module.exports = () => 'one';",
  });

  assert.equal((await host.command('word')).stdout, 'one');
});
