'use strict';

const native = require('./native');

/** @typedef {string | number | Uint8Array} Pattern */

/** @type {any} Buffer's `from`, `fill` and `indexOf` take more than those of its base. */
const Base = Uint8Array;

/** @type {any} */
const Bytes = class Buffer extends Base {
  /** @param {any} value text, bytes or the result of `toJSON` @param {string | number} [encodingOrOffset] @param {number} [length] */
  static from(value, encodingOrOffset, length) {
    return typeof value === 'string' ? new Bytes(native.encode(value, /** @type {string} */ (encodingOrOffset ?? 'utf8')))
      : value instanceof ArrayBuffer ? new Bytes(value, encodingOrOffset, length)
      : new Bytes(value.type === 'Buffer' ? value.data : value);
  }

  /** @param {Uint8Array[]} parts */
  static concat(parts, length = parts.reduce((sum, part) => sum + part.length, 0)) {
    const whole = new Bytes(length);
    parts.reduce((at, part) => at + Buffer.prototype.copy.call(part, whole, at), 0);
    return whole;
  }

  /** @param {string | ArrayBuffer | ArrayBufferView} value @param {string} [encoding] */
  static byteLength(value, encoding) {
    return typeof value !== 'string' ? value.byteLength : encoding ? Bytes.from(value, encoding).length : native.byteLength(value);
  }

  /** @param {number} size */
  static alloc(size, value = 0) { return new Bytes(size).fill(value); }
  /** @param {number} size */
  static allocUnsafe(size) { return new Bytes(size); }
  /** @param {unknown} value */
  static isBuffer(value) { return value instanceof Bytes; }

  toString(encoding = 'utf8', start = 0, end = undefined) {
    return native.decode(start === 0 && end === undefined ? this : this.subarray(start, end), encoding);
  }

  /** @param {Pattern} value @param {number} [start] @param {number} [end] */
  fill(value, start, end) {
    native.fill(this.subarray(start, end), Bytes.from(typeof value === 'number' ? [value] : value));
    return this;
  }

  /** @param {Pattern} value */
  indexOf(value, from = 0) {
    return typeof value === 'number' ? super.indexOf(value, from)
      : this.toString('latin1').indexOf(Bytes.from(value).toString('latin1'), from < 0 ? this.length + from : from);
  }

  /** @param {Uint8Array} target */
  copy(target, at = 0, start = 0, end = this.length) {
    const part = this.subarray(start, Math.min(end, start + target.length - at));
    target.set(part, at);
    return part.length;
  }

  /** @param {Pattern} value @param {number} [from] */
  includes(value, from) { return this.indexOf(value, from) !== -1; }
  /** @param {number} [start] @param {number} [end] */
  slice(start, end) { return this.subarray(start, end); }
  /** @param {Uint8Array} other */
  equals(other) { return native.sameBytes(this.subarray(), other); }
  toJSON() { return { type: 'Buffer', data: Array.from(this.subarray()) }; }
};

/** @param {any} value text, an ArrayBuffer or a view of one @param {string} [encoding] */
const bytesOf = (value, encoding) => (ArrayBuffer.isView(value) ? new Bytes(value.buffer, value.byteOffset, value.byteLength)
  : Bytes.from(value, encoding));

module.exports = {
  Buffer: Bytes,
  bytesOf,
  /** @param {ArrayBuffer | ArrayBufferView} value */
  isUtf8: (value) => native.isUtf8(bytesOf(value)),
  /** @param {string} text */
  atob: (text) => Bytes.from(text, 'base64').toString('latin1'),
  /** @param {string} text */
  btoa: (text) => Bytes.from(text, 'latin1').toString('base64'),
  TextEncoder: class {
    encode(text = '') { return new Uint8Array(native.encode(text, 'utf8')); }
  },
  TextDecoder: class {
    #rest = new Bytes(0);
    #hasBegun = false;

    constructor(encoding = 'utf-8', { fatal = false, ignoreBOM = false } = {}) {
      this.encoding = encoding;
      this.fatal = fatal;
      this.ignoreBOM = ignoreBOM;
    }

    /** With `stream` the beginning of a UTF-8 character waits for its end. */
    decode(value = new Bytes(0), { stream = false } = {}) {
      const bytes = Bytes.concat([this.#rest, bytesOf(value)]);
      const last = bytes.findLastIndex((/** @type {number} */ byte) => (byte & 0xc0) !== 0x80);
      const end = stream && last >= 0 && bytes.length - last < Math.clz32(~bytes[last] << 24) ? last : bytes.length;
      this.#rest = bytes.subarray(end);
      const text = bytes.toString(this.encoding, 0, end);
      const skipsMark = !this.#hasBegun && !this.ignoreBOM && text.startsWith('\uFEFF');
      this.#hasBegun = stream && (this.#hasBegun || text !== '');
      if (this.fatal && !Bytes.from(text, this.encoding).equals(bytes.subarray(0, end))) {
        throw new TypeError(`the data is not valid ${this.encoding}`);
      }
      return skipsMark ? text.slice(1) : text;
    }
  },
};
