'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { test } = require('node:test');
const { promisify } = require('node:util');

// The worker asks for the profile once the callback has run often enough to be optimized. The response goes to a FIFO, as in a manager.
const PROGRAM = `
  const [profiler, fifo] = process.argv.slice(2);
  const { Worker } = require('node:worker_threads');
  const params = { kind: 'cpu', duration_ms: 1500, max_bytes: 2 ** 28, max_depth: 64, max_samples: 1000 };
  const request = JSON.stringify({ id: 1, method: 'profile', params }) + '\\n';
  let calls = 0;
  setInterval(function busyCallback() {
    let sum = 0;
    for (let i = 0; i < 1e7; i++) sum += Math.sqrt(i);
    globalThis.sum = sum;
    if (++calls === 10) {
      new Worker(\`const { workerData: [profiler, ...rest] } = require('node:worker_threads');
        setInterval(() => {}, 1000);
        require(profiler).receive(...rest);\`, { eval: true, workerData: [profiler, request, fifo] });
    }
  }, 1);
  let response = '';
  new (require('node:net').Socket)({ fd: require('node:fs').openSync(fifo, 'r+'), writable: false }).on('data', (part) => {
    response += part;
    if (response.endsWith('\\n')) process.stdout.write(response, () => process.exit());
  });
`;

test('A CPU profile names a timer callback that was optimized before it began', async (t) => {
  const run = promisify(execFile);
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mgrp-'));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  fs.writeFileSync(`${folder}/main.js`, PROGRAM);
  await run('mkfifo', [`${folder}/responses`]);

  const { stdout } = await run(
    process.execPath, [`${folder}/main.js`, require.resolve('../lib/profiler.js'), `${folder}/responses`], { timeout: 60_000 });

  const { samples: [largest], frames } = JSON.parse(stdout).result;
  assert.equal(frames[largest.stack[0]].name, 'busyCallback');
});
