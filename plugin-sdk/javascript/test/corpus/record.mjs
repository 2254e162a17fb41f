// record.mjs [FILE]: compiles the corpus with the latest tsc, which it installs with npm, and writes the programs' output to FILE or to
// expected.json. It fails if a program has a type error.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { runProgram, writePrograms } from './programs.mjs';

// As in a generated module.
const compilerOptions = { strict: true, target: 'es2025', module: 'nodenext', isolatedModules: true, lib: ['esnext', 'dom'], types: [] };

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mgrp-corpus-'));
try {
  const names = writePrograms(folder);
  fs.writeFileSync(path.join(folder, 'package.json'), '{"type": "module"}');
  fs.writeFileSync(path.join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  fs.writeFileSync(path.join(folder, 'show.d.ts'), 'declare global { function show(...values: unknown[]): void }\nexport {};');
  execFileSync('npm', ['install', '--no-save', '--no-audit', '--quiet', 'typescript@7'], { cwd: folder, stdio: 'inherit' });
  execFileSync(path.join(folder, 'node_modules/.bin/tsc'), { cwd: folder, stdio: 'inherit' });
  /** @type {Record<string, string>} */
  const outputs = {};
  for (const name of names) {
    outputs[name] = await runProgram(path.join(folder, name, 'main.js'));
  }
  fs.writeFileSync(process.argv[2] ?? path.join(import.meta.dirname, 'expected.json'), `${JSON.stringify(outputs, null, 1)}\n`);
} finally {
  fs.rmSync(folder, { recursive: true, force: true });
}
