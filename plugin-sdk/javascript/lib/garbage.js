'use strict';

/** @type {(() => void) | undefined} */
let collect;

/**
 * Frees the objects that are no longer used. V8 would do so only near its heap limit, when the process may already be over its own.
 * On Jint, a built-in file replaces this one.
 */
function collectGarbage() {
  collect ??= findCollector();
  collect();
}

/** @returns {() => void} */
function findCollector() {
  if (globalThis.gc !== undefined) {
    return globalThis.gc;
  }
  // The flag affects only contexts that are created while it is set, so the module gets no global 'gc'.
  const { setFlagsFromString } = require('node:v8');
  setFlagsFromString('--expose-gc');
  try {
    return require('node:vm').runInNewContext('gc');
  } finally {
    setFlagsFromString('--no-expose-gc');
  }
}

module.exports = { collectGarbage };
