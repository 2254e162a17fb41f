'use strict';

const native = require('./native');

// Replaces the SDK's file. An interpreted walk over a document would take several times as long as parsing it.
/** @template T @param {T} value @returns {T} */
exports.freezeDeeply = (value) => {
  native.freezeDeeply(value);
  return value;
};
