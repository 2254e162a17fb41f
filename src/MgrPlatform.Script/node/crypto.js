'use strict';

const native = require('./native');
const { bytesOf } = require('./buffer.js');

/** @param {string} algorithm @param {Uint8Array} [key] */
function hasher(algorithm, key) {
  /** @type {Uint8Array[]} */
  const parts = [];
  return {
    /** @param {string | ArrayBufferView} data @param {string} [encoding] */
    update(data, encoding) {
      parts.push(Buffer.from(bytesOf(data, encoding)));
      return this;
    },
    /** @param {string} [encoding] */
    digest(encoding) {
      const digest = bytesOf(native.hash(algorithm, Buffer.concat(parts), key));
      return encoding ? digest.toString(encoding) : digest;
    },
  };
}

/** @template {ArrayBufferView} T @param {T} bytes */
function getRandomValues(bytes) {
  native.random(bytes);
  return bytes;
}

module.exports = {
  /** @param {string} algorithm */
  createHash: (algorithm) => hasher(algorithm),
  /** @param {string} algorithm @param {string | ArrayBufferView} key */
  createHmac: (algorithm, key) => hasher(algorithm, bytesOf(key)),
  getRandomValues,
  /** @param {number} size */
  randomBytes: (size) => getRandomValues(Buffer.alloc(size)),
  randomUUID() {
    const bytes = getRandomValues(Buffer.alloc(16));
    [bytes[6], bytes[8]] = [0x40 | (bytes[6] & 0x0f), 0x80 | (bytes[8] & 0x3f)];
    return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  },
  timingSafeEqual: native.sameBytes,
};
