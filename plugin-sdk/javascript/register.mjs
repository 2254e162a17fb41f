// Makes `mgrp` importable from any folder of this process, and loads TypeScript. The runner loads it first; for your own tests:
//   node --import mgrp/register --test test/*.test.ts
import Module from 'node:module';
import { load, resolve } from './lib/hooks.js';

const OLDEST = 26;

// The host checks the version too, but not for tests, attached runners, or the interpreter of a sandboxed module.
if (parseInt(process.versions.node) < OLDEST) {
  process.stderr.write(`${process.execPath} is Node.js ${process.versions.node}; ${OLDEST}.0 or later is needed\n`);
  process.exit(1);
}

Module.setSourceMapsSupport(true, { nodeModules: true, generatedCode: true });
Module.registerHooks({ resolve, load });
