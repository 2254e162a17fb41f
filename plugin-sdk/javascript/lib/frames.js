'use strict';

// The format of a frame, which carries the body of a route as raw bytes (see frames.md in the runner protocol).

const { Buffer } = require('node:buffer');

const MARK = 0xff;
const HEADER_BYTES = 14;
const Kind = Object.freeze({ MESSAGE: 1, PART: 2, END: 3, ABORT: 4, CREDIT: 5, CANCEL: 6 });

const POOLED_FROM_BYTES = 4096;
const POOLED_UP_TO_BYTES = 1024 * 1024;
const HEAD_ROOM_BYTES = 4096;
const MAX_IDLE_BYTES = 16 * 1024 * 1024;
const IDLE_MS = 1000;

/** @typedef {{kind: number, stream: number, head: string, data: Buffer[], dataBytes: number}} Frame */

// Jint's Buffer has no methods for numbers.
/** @param {Uint8Array} bytes @param {number} at */
const readNumber = (bytes, at) => (bytes[at] | bytes[at + 1] << 8 | bytes[at + 2] << 16 | bytes[at + 3] << 24) >>> 0;

/** @param {Uint8Array} bytes @param {number} at @param {number} value */
function writeNumber(bytes, at, value) {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
}

/** @param {Uint8Array} frame @param {number} kind @param {number} stream @param {number} headBytes @param {number} dataBytes */
function writeHeader(frame, kind, stream, headBytes, dataBytes) {
  frame[0] = MARK;
  frame[1] = kind;
  writeNumber(frame, 2, stream);
  writeNumber(frame, 6, headBytes);
  writeNumber(frame, 10, dataBytes);
}

/** @param {Buffer} frame @param {number} at @param {string | Uint8Array} content */
function writeContent(frame, at, content) {
  if (typeof content !== 'string') {
    frame.set(content, at);
  } else if (typeof frame.write === 'function') {
    frame.write(content, at);
  } else {
    frame.set(Buffer.from(content), at);
  }
}

/** Puts frames together from the chunks of a socket. Their data is not copied. */
class FrameReader {
  #onFrame;
  #header = new Uint8Array(HEADER_BYTES);
  #received = 0;
  /** @type {Buffer[]} */
  #head = [];
  /** @type {Buffer[]} */
  #data = [];

  /** @param {(frame: Frame) => void} onFrame */
  constructor(onFrame) {
    this.#onFrame = onFrame;
  }

  get isInFrame() {
    return this.#received > 0;
  }

  /**
   * Reads up to the end of the frame or the chunk.
   * @param {Buffer} chunk @param {number} start @param {number} maxBytes
   * @returns {number} The position after that, or -1 if the frame is too long.
   */
  read(chunk, start, maxBytes) {
    const header = this.#header;
    let at = start;
    while (this.#received < HEADER_BYTES) {
      if (at === chunk.length) {
        return at;
      }
      header[this.#received++] = chunk[at++];
    }
    const headEnd = HEADER_BYTES + readNumber(header, 6);
    const end = headEnd + readNumber(header, 10);
    if (end > maxBytes) {
      return -1;
    }
    at = this.#collect(this.#data, chunk, this.#collect(this.#head, chunk, at, headEnd), end);
    if (this.#received === end) {
      const head = (this.#head.length === 1 ? this.#head[0] : Buffer.concat(this.#head)).toString();
      const frame = { kind: header[1], stream: readNumber(header, 2), head, data: this.#data, dataBytes: end - headEnd };
      this.#received = 0;
      this.#head = [];
      this.#data = [];
      this.#onFrame(frame);
    }
    return at;
  }

  /** @param {Buffer[]} pieces @param {Buffer} chunk @param {number} at @param {number} end A position in the frame. */
  #collect(pieces, chunk, at, end) {
    const count = Math.min(end - this.#received, chunk.length - at);
    if (count <= 0) {
      return at;
    }
    pieces.push(chunk.subarray(at, at + count));
    this.#received += count;
    return at + count;
  }
}

/**
 * Writes each frame from one buffer. The data is copied, because a module can change its own buffer before the socket has taken it.
 * Large buffers are used again, because V8 would keep dozens of MiB of them as garbage.
 */
class FrameWriter {
  #write;
  /** @type {Map<number, Buffer[]>} By length. */
  #idle = new Map();
  #idleBytes = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** @param {(bytes: Buffer, done?: () => void) => void} write */
  constructor(write) {
    this.#write = write;
  }

  /** @param {number} kind @param {number} stream @param {string} head @param {string | Uint8Array} data */
  send(kind, stream, head, data = '', dataBytes = Buffer.byteLength(data)) {
    const headBytes = Buffer.byteLength(head);
    const length = HEADER_BYTES + headBytes + dataBytes;
    const frame = this.#rent(length);
    writeHeader(frame, kind, stream, headBytes, dataBytes);
    writeContent(frame, HEADER_BYTES, head);
    writeContent(frame, HEADER_BYTES + headBytes, data);
    this.#sendRented(frame, length);
  }

  /**
   * Sends a part that is read straight into its frame.
   * @param {number} stream @param {number} dataBytes @param {(data: Buffer) => Promise<void>} fill
   */
  async sendPart(stream, dataBytes, fill) {
    const length = HEADER_BYTES + dataBytes;
    const frame = this.#rent(length);
    await fill(frame.subarray(HEADER_BYTES, length));
    writeHeader(frame, Kind.PART, stream, 0, dataBytes);
    this.#sendRented(frame, length);
  }

  /** @param {number} length @returns {Buffer} It is longer than `length` if, and only if, it belongs to the pool. */
  #rent(length) {
    const dataBytes = length - HEAD_ROOM_BYTES;
    if (dataBytes < POOLED_FROM_BYTES || dataBytes >= POOLED_UP_TO_BYTES) {
      return Buffer.allocUnsafe(length);
    }
    const size = HEAD_ROOM_BYTES + 2 ** (32 - Math.clz32(dataBytes));
    const idle = this.#idle.get(size)?.pop();
    this.#idleBytes -= idle?.length ?? 0;
    return idle ?? Buffer.allocUnsafe(size);
  }

  /** @param {Buffer} frame @param {number} length */
  #sendRented(frame, length) {
    if (frame.length === length) {
      this.#write(frame);
    } else {
      this.#write(frame.subarray(0, length), () => this.#giveBack(frame));
    }
  }

  /** @param {Buffer} frame */
  #giveBack(frame) {
    if (this.#idleBytes + frame.length > MAX_IDLE_BYTES) {
      return;
    }
    this.#idleBytes += frame.length;
    const idle = this.#idle.get(frame.length) ?? [];
    idle.push(frame);
    this.#idle.set(frame.length, idle);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#idle.clear();
      this.#idleBytes = 0;
    }, IDLE_MS).unref();
  }
}

module.exports = { FrameReader, FrameWriter, HEADER_BYTES, Kind };
