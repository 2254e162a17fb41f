'use strict';

/** @typedef {(options?: {type: 'minor'}) => void} Collector */

/** @type {Collector | undefined} */
let collect;

/**
 * Frees the objects that are no longer used. V8 would do so only near its heap limit, when the process may already be over its own.
 * On Jint, a built-in file replaces this one.
 * @param {[options?: {type: 'minor'}]} options A minor collection is fast, and frees only young objects.
 */
function collectGarbage(...options) {
  collect ??= findCollector();
  collect(...options);
}

/** @returns {Collector} */
function findCollector() {
  if (globalThis.gc !== undefined) {
    return /** @type {Collector} */ (globalThis.gc);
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
