'use strict';

// The streams of one connection, with their flow control (see frames.md in the runner protocol).

const { StreamError } = require('./errors.js');
const { Kind } = require('./frames.js');
const { noteBuffers } = require('./stream-garbage.js');

const PART_BYTES = 256 * 1024;
const WINDOW_BYTES = 4 * PART_BYTES;
const MIN_COST = 16 * 1024;

/** @typedef {InstanceType<typeof import('./frames.js').FrameWriter>} FrameWriter */
/** @typedef {import('./frames.js').Frame} Frame */
/** @typedef {{bytes: number, offset?: number, length?: number}} Credit */

class Streams {
  /** @type {Map<number, IncomingStream>} */
  incoming = new Map();
  /** @type {Map<number, OutgoingStream>} */
  outgoing = new Map();
  #lastNumber = 0;
  #closed;

  /** @param {FrameWriter} writer @param {string | undefined} closed The reason, if it begins closed. */
  constructor(writer, closed) {
    this.#closed = closed;
    this.writer = writer;
  }

  /** @param {number} number */
  accept(number) {
    const stream = new IncomingStream(this, number);
    this.incoming.set(number, stream);
    return stream;
  }

  /** Sends the message `head`, whose body is a new stream. @param {string} head @param {(reason: Error) => void} onOver */
  open(head, onOver) {
    const number = ++this.#lastNumber;
    const stream = new OutgoingStream(this, number, onOver);
    this.outgoing.set(number, stream);
    this.writer.send(Kind.MESSAGE, number, head);
    if (this.#closed !== undefined) {
      stream.abort(this.#closed);
    }
    return stream;
  }

  /** @param {Frame} frame */
  receive(frame) {
    const streams = frame.kind === Kind.CREDIT || frame.kind === Kind.CANCEL ? this.outgoing : this.incoming;
    streams.get(frame.stream)?.receive(frame);
  }

  /** @param {string} reason */
  close(reason) {
    this.#closed = reason;
    [...this.outgoing.values()].forEach((stream) => stream.abort(reason));
    [...this.incoming.values()].forEach((stream) => stream.abort(reason));
  }
}

/** The body of a request. Only its end gives null, and everything else that stops it gives a StreamError. */
class IncomingStream {
  /** @type {(error: Error) => void} Called when the rest of the body will not arrive, unless `cancel` is the cause. */
  onAbort = () => {};
  /** @type {(error: Error) => void} Called when the rest of the body cannot be read for any reason. */
  onFail = () => {};
  #streams;
  #number;
  /** @type {{bytes: Buffer, cost: number}[]} The last piece of a part has the part's cost. */
  #pieces = [];
  #hasEnded = false;
  #hasGranted = false;
  #consumed = 0;
  /** @type {Error | undefined} */
  #error;
  /** @type {PromiseWithResolvers<void> | undefined} */
  #changed;

  /** @param {Streams} streams @param {number} number */
  constructor(streams, number) {
    this.#streams = streams;
    this.#number = number;
  }

  /** @returns {Promise<Buffer | null>} */
  async read() {
    if (!this.#hasGranted) {
      this.#hasGranted = true;
      this.#grant(WINDOW_BYTES);
    }
    while (this.#pieces.length === 0 && !this.#hasEnded && this.#error === undefined) {
      await (this.#changed ??= Promise.withResolvers()).promise;
    }
    if (this.#error !== undefined) {
      throw this.#error;
    }
    const piece = this.#pieces.shift();
    this.#consumed += piece?.cost ?? 0;
    if (this.#consumed >= PART_BYTES) {
      this.#grant(this.#consumed);
      this.#consumed = 0;
    }
    return piece?.bytes ?? null;
  }

  /** @param {Frame} frame */
  receive({ kind, head, data, dataBytes }) {
    if (kind === Kind.PART) {
      data.forEach((bytes, index) => this.#pieces.push({ bytes, cost: index === data.length - 1 ? Math.max(dataBytes, MIN_COST) : 0 }));
      noteBuffers(dataBytes);
    } else if (kind === Kind.END) {
      this.#hasEnded = true;
      this.#streams.incoming.delete(this.#number);
    } else if (kind === Kind.ABORT) {
      this.#streams.incoming.delete(this.#number);
      this.abort(JSON.parse(head || '{}').message ?? 'the manager has aborted it');
    }
    this.#wake();
  }

  /** @param {string} reason */
  abort(reason) {
    this.cancel(reason);
    if (this.#error !== undefined) {
      this.onAbort(this.#error);
    }
  }

  /** A stream that was read to its end stays complete. @param {string} reason */
  cancel(reason) {
    if (this.#streams.incoming.delete(this.#number)) {
      this.#streams.writer.send(Kind.CANCEL, this.#number, JSON.stringify({ message: reason }));
    }
    if (this.#error === undefined && (this.#pieces.length > 0 || !this.#hasEnded)) {
      this.#error = new StreamError(`the request's body is incomplete: ${reason}`);
      this.#pieces = [];
      this.#wake();
      this.onFail(this.#error);
    }
  }

  #wake() {
    this.#changed?.resolve();
    this.#changed = undefined;
  }

  /** @param {number} bytes */
  #grant(bytes) {
    if (this.#streams.incoming.has(this.#number)) {
      this.#streams.writer.send(Kind.CREDIT, this.#number, `{"bytes":${bytes}}`);
    }
  }
}

/** The body of a response. A write rejects with a StreamError when the stream is over. */
class OutgoingStream {
  #streams;
  #number;
  #onOver;
  #credit = 0;
  /** @type {Credit | undefined} */
  #firstCredit;
  /** @type {Error | undefined} */
  #over;
  /** @type {PromiseWithResolvers<void> | undefined} */
  #changed;

  /** @param {Streams} streams @param {number} number @param {(reason: Error) => void} onOver */
  constructor(streams, number, onOver) {
    this.#streams = streams;
    this.#number = number;
    this.#onOver = onOver;
  }

  /** @returns {Promise<Credit>} The first credit, which has the range of a file. */
  async waitForReader() {
    await this.#waitForCredit(1);
    this.#check();
    return /** @type {Credit} */ (this.#firstCredit);
  }

  /** @param {Uint8Array} data */
  async write(data) {
    this.#check();
    for (let start = 0; start < data.length; start += PART_BYTES) {
      const part = data.subarray(start, start + PART_BYTES);
      const cost = Math.max(part.length, MIN_COST);
      if (this.#credit < cost) {
        await this.#waitForCredit(cost);
      }
      this.#pay(cost);
      this.#streams.writer.send(Kind.PART, this.#number, '', part);
    }
    noteBuffers(data.length);
  }

  /**
   * Sends `length` bytes, which `fill` puts into each part in turn.
   * @param {number} length @param {(part: Buffer) => Promise<void>} fill
   */
  async writeFrom(length, fill) {
    for (let left = length; left > 0; left -= PART_BYTES) {
      const partBytes = Math.min(left, PART_BYTES);
      const cost = Math.max(partBytes, MIN_COST);
      await this.#waitForCredit(cost);
      this.#check();
      await this.#streams.writer.sendPart(this.#number, partBytes, async (part) => {
        await fill(part);
        this.#pay(cost);
      });
    }
  }

  end() {
    this.#finish('it has ended', () => this.#streams.writer.send(Kind.END, this.#number, ''));
  }

  /**
   * @param {string} message @param {string} [traceback]
   * @returns {boolean} False if the stream was over already, so that the host does not get the message.
   */
  abort(message, traceback) {
    const head = () => JSON.stringify({ message: message.toWellFormed(), traceback: traceback?.toWellFormed() });
    return this.#finish(message, () => this.#streams.writer.send(Kind.ABORT, this.#number, head()));
  }

  /** @param {Frame} frame */
  receive({ kind, head }) {
    const members = JSON.parse(head || '{}');
    if (kind === Kind.CANCEL) {
      this.#finish(members.message ?? 'the manager has cancelled it');
      return;
    }
    this.#firstCredit ??= members;
    this.#credit += members.bytes;
    this.#changed?.resolve();
  }

  /** @param {number} cost */
  async #waitForCredit(cost) {
    while (this.#credit < cost && this.#over === undefined) {
      await (this.#changed = Promise.withResolvers()).promise;
    }
  }

  /** @param {number} cost */
  #pay(cost) {
    this.#check();
    this.#credit -= cost;
  }

  #check() {
    if (this.#over !== undefined) {
      throw this.#over;
    }
  }

  /** @param {string} reason @param {() => void} [sendLast] */
  #finish(reason, sendLast) {
    if (this.#over !== undefined) {
      return false;
    }
    this.#over = new StreamError(`the response is over: ${reason}`);
    this.#streams.outgoing.delete(this.#number);
    sendLast?.();
    this.#changed?.resolve();
    this.#onOver(this.#over);
    return true;
  }
}

module.exports = { IncomingStream, OutgoingStream, Streams };
