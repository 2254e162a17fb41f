'use strict';

const native = require('./native');

/** @type {any} Buffer's `from`, `fill` and `indexOf` take more than those of its base. */
const Base = Uint8Array;

/** @type {any} */
const Bytes = class Buffer extends Base {
  static from(value, encodingOrOffset, length) {
    return typeof value === 'string' ? new Bytes(native.encode(value, encodingOrOffset ?? 'utf8'))
      : value instanceof ArrayBuffer ? new Bytes(value, encodingOrOffset, length)
      : new Bytes(value.type === 'Buffer' ? value.data : value);
  }

  static concat(parts, length = parts.reduce((sum, part) => sum + part.length, 0)) {
    const whole = new Bytes(length);
    parts.reduce((at, part) => at + Buffer.prototype.copy.call(part, whole, at), 0);
    return whole;
  }

  static byteLength(value, encoding) {
    return typeof value !== 'string' ? value.byteLength : encoding ? Bytes.from(value, encoding).length : native.byteLength(value);
  }

  static alloc(size, value = 0) { return new Bytes(size).fill(value); }
  static allocUnsafe(size) { return new Bytes(size); }
  static isBuffer(value) { return value instanceof Bytes; }

  toString(encoding = 'utf8', start = 0, end = undefined) {
    return native.decode(start === 0 && end === undefined ? this : this.subarray(start, end), encoding);
  }

  fill(value, start, end) {
    native.fill(this.subarray(start, end), Bytes.from(typeof value === 'number' ? [value] : value));
    return this;
  }

  indexOf(value, from = 0) {
    return typeof value === 'number' ? super.indexOf(value, from)
      : this.toString('latin1').indexOf(Bytes.from(value).toString('latin1'), from < 0 ? this.length + from : from);
  }

  copy(target, at = 0, start = 0, end = this.length) {
    const part = this.subarray(start, Math.min(end, start + target.length - at));
    target.set(part, at);
    return part.length;
  }

  includes(value, from) { return this.indexOf(value, from) !== -1; }
  slice(start, end) { return this.subarray(start, end); }
  equals(other) { return native.sameBytes(this.subarray(), other); }
  toJSON() { return { type: 'Buffer', data: Array.from(this.subarray()) }; }
};

/** @param {any} value text, an ArrayBuffer or a view of one @param {string} [encoding] */
const bytesOf = (value, encoding) => (ArrayBuffer.isView(value) ? new Bytes(value.buffer, value.byteOffset, value.byteLength)
  : Bytes.from(value, encoding));

module.exports = {
  Buffer: Bytes,
  bytesOf,
  isUtf8: (value) => native.isUtf8(bytesOf(value)),
  atob: (text) => Bytes.from(text, 'base64').toString('latin1'),
  btoa: (text) => Bytes.from(text, 'latin1').toString('base64'),
  TextEncoder: class {
    encode(text = '') { return new Uint8Array(native.encode(text, 'utf8')); }
  },
  TextDecoder: class {
    #rest = new Bytes(0);

    constructor(encoding = 'utf-8') { this.encoding = encoding; }

    /** With `stream` the beginning of a UTF-8 character waits for its end. */
    decode(value = new Bytes(0), { stream = false } = {}) {
      const bytes = Bytes.concat([this.#rest, bytesOf(value)]);
      const last = bytes.findLastIndex((byte) => (byte & 0xc0) !== 0x80);
      const end = stream && last >= 0 && bytes.length - last < Math.clz32(~bytes[last] << 24) ? last : bytes.length;
      this.#rest = bytes.subarray(end);
      return bytes.toString(this.encoding, 0, end);
    }
  },
};
