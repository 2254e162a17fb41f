'use strict';

const { readFileSync } = require('node:fs');
const { Worker } = require('node:worker_threads');

const BEAT_MS = 250;
const EXIT_MS = 5000;
const PROFILE_PIPES = process.env.MGRP_PROFILE;

/** Whether the host's end of the connection, the one that carries the socket's path, is in the kernel's table. */
function isHostThere(readFile, socket) {
  const connected = '03';
  return readFile('/proc/self/net/unix', 'utf8').split('\n')
    .some((line) => line.endsWith(` ${socket}`) && line.split(' ').filter(Boolean)[5] === connected);
}

// While the main thread beats, this one does nothing.
const WATCH = `
  const { readFileSync } = require('node:fs');
  const { workerData: { beats, graceMs, socket, beatMs } } = require('node:worker_threads');
  ${isHostThere}
  let last = 0;
  setInterval(() => {
    const now = Atomics.load(beats, 0);
    if (now === last && !isHostThere(readFileSync, socket)) {
      setTimeout(() => process.kill(process.pid, 'SIGKILL'), Atomics.load(graceMs, 0));
    }
    last = now;
  }, 2 * beatMs);
`;

// The profiler also needs a second thread. It shares the watchdog's, because each worker takes several MiB.
const PROFILE = `
  const { pipes, profiler } = require('node:worker_threads').workerData;
  new (require('node:net').Socket)({ fd: require('node:fs').openSync(pipes + '.requests', 'r+'), writable: false })
    .on('data', (bytes) => require(profiler).receive(String(bytes), pipes + '.responses'));
`;

function canWatch(socket) {
  try {
    return isHostThere(readFileSync, socket);
  } catch {
    return false; // No /proc here.
  }
}

/**
 * Ends this process when the host goes away while an endless loop in the module keeps the main thread from noticing:
 * a thread of its own looks. Linux only; elsewhere there is the host's kill. Call it while the host is connected.
 * Returns a function to call before an orderly exit: that has no beats and no connection either, and is given time.
 */
function startWatchdog(socket) {
  const watches = canWatch(socket);
  if (!watches && !PROFILE_PIPES) {
    return;
  }
  const beats = new Int32Array(new SharedArrayBuffer(4));
  const graceMs = new Int32Array(new SharedArrayBuffer(4));
  if (watches) {
    setInterval(() => Atomics.add(beats, 0, 1), BEAT_MS).unref();
  }
  new Worker((watches ? WATCH : '') + (PROFILE_PIPES ? PROFILE : ''), {
    eval: true,
    env: {},
    execArgv: [],
    workerData: { beats, graceMs, socket, beatMs: BEAT_MS, pipes: PROFILE_PIPES, profiler: `${__dirname}/profiler.js` },
    resourceLimits: { maxOldGenerationSizeMb: 128, maxYoungGenerationSizeMb: 1 },
  }).on('error', (error) => process.stderr.write(`the watchdog and profiler thread has failed: ${error.message}\n`)).unref();
  return () => Atomics.store(graceMs, 0, EXIT_MS);
}

module.exports = { startWatchdog };
