'use strict';

// A stream leaves a Buffer behind for each chunk. V8 counts only their small objects, and would let them reach 64 MiB and more.

const { collectGarbage } = require('./garbage.js');

const COLLECT_EVERY_BYTES = 4 * 1024 * 1024;
const MAX_SURVIVING_BYTES = 6 * 1024 * 1024;
const IS_V8 = process.versions.v8 !== undefined;

let noted = 0;
let lowest = Infinity;

/** Call this for the bytes that a stream has moved in new Buffers. @param {number} bytes */
function noteBuffers(bytes) {
  noted += bytes;
  if (noted < COLLECT_EVERY_BYTES || !IS_V8) {
    return;
  }
  noted = 0;
  collectGarbage({ type: 'minor' });
  const kept = bufferBytes();
  lowest = Math.min(lowest, kept);
  // A Buffer that has waited for a slow reader needs a full collection. The bound grows with what the module really keeps.
  if (kept - lowest > Math.max(MAX_SURVIVING_BYTES, lowest)) {
    collectGarbage();
    lowest = bufferBytes();
  }
}

function bufferBytes() {
  return require('node:v8').getHeapStatistics().external_memory;
}

module.exports = { noteBuffers };
