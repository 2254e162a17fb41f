'use strict';

const { HostError, RpcError } = require('./errors.js');

const NEWLINE = 0x0a;
const FRAME_MARK = 0xff;
const MESSAGE_FRAME = 1;
const DEFAULT_MESSAGE_BYTES = 16 * 1024 * 1024;
const MAX_CALLS_WAITING = 65_536;
const HEAD_BYTES = 128; // More than a message needs around its parameters or result.
// Timers keep running while a debugger pauses the process.
const CALL_TIMEOUT_MS = process.env.MGRP_DEBUG ? 2 ** 31 - 1 : 120_000;
// The host applies the called module's own deadline to the first two, and Ceph's modules have none.
// A transaction waits for the earlier ones, each of which has a timeout.
const CALLS_WITHOUT_TIMEOUT = new Set(['remote', 'call_route', 'begin_transaction']);

/**
 * JSON-RPC 2.0 over a stream, one message a line or a frame. Calls go out with `call` and `notify`; what comes in goes to
 * `handler.request(method, params, id)`, whose promise is the answer, and `handler.notification(method, params)`.
 */
class Connection {
  #stream;
  #handler;
  #chunks = [];
  #chunkBytes = 0;
  #nextId = 1;
  #waiting = new Map();
  #closed = null;
  #held = null; // The lines and frames that arrive while the file of an earlier message is being read.
  // These are created on first use, because most modules have no routes.
  #frameReader;
  #frameWriter;
  #streams;
  #streamsClosed;

  /** The longest line that either side sends. `initialize` sets it. */
  messageBytes = DEFAULT_MESSAGE_BYTES;

  /** Where a value goes that is too large for a line. `initialize` sets it. */
  messageDir;

  constructor(stream, handler) {
    this.#stream = stream;
    this.#handler = handler;
    stream.on('data', (chunk) => this.#read(chunk));
    stream.on('error', () => { /* 'close' follows, and is the one place that ends things. */ });
    stream.on('close', () => this.#end());
  }

  /** Bytes that the host has not taken yet. */
  get backlog() {
    return this.#stream.writableLength;
  }

  /** @returns {import('./frames.js').FrameWriter} */
  get frames() {
    return this.#frameWriter ??= new (require('./frames.js').FrameWriter)((bytes, done) => {
      this.#corkForThisTick();
      this.#write(bytes, done);
    });
  }

  /** @returns {import('./streams.js').Streams} */
  get streams() {
    return this.#streams ??= new (require('./streams.js').Streams)(this.frames, this.#streamsClosed);
  }

  /** Aborts the open streams, and every later response that is a stream. */
  closeStreams(reason) {
    this.#streamsClosed = reason;
    this.#streams?.close(reason);
  }

  async call(method, params, options) {
    try {
      return await this.#send(method, params, options);
    } catch (error) {
      Error.captureStackTrace(error); // Here, and not where the answer was read, the stack shows who called.
      throw error;
    }
  }

  #send(method, params, { timeout = CALLS_WITHOUT_TIMEOUT.has(method) ? Infinity : CALL_TIMEOUT_MS } = {}) {
    if (this.#closed) {
      return Promise.reject(this.#closed);
    }
    if (this.#waiting.size >= MAX_CALLS_WAITING) {
      return Promise.reject(new HostError('EAGAIN', `${MAX_CALLS_WAITING} calls to the manager are already pending: await them before you make more`));
    }
    const id = this.#nextId++;
    let line;
    try {
      line = this.#encode({ jsonrpc: '2.0', id, method, params });
    } catch (error) {
      return Promise.reject(error);
    }
    return new Promise((resolve, reject) => {
      const timer = timeout === Infinity ? undefined : setTimeout(() => {
        this.#waiting.delete(id);
        reject(new HostError('ETIMEDOUT', `the manager did not respond to ${method} within ${timeout} ms`));
      }, timeout);
      timer?.unref();
      this.#waiting.set(id, { resolve, reject, timer });
      this.#stream.write(line);
    });
  }

  notify(method, params) {
    if (!this.#closed) {
      this.#stream.write(this.#encode({ jsonrpc: '2.0', method, params }));
    }
  }

  /** Sends what is queued and closes; resolves when the host has taken it, or the connection is gone. */
  close() {
    return new Promise((resolve) => {
      this.#stream.once('close', resolve);
      this.#stream.end(resolve);
    });
  }

  #encode({ params, result, ...head }) {
    const subject = head.method ?? 'the response';
    const [member, value] = head.method === undefined ? ['result', result] : ['params', params];
    let json;
    try {
      json = JSON.stringify(value);
    } catch (error) {
      throw new HostError('EINVAL', `${subject} cannot be serialized as JSON: ${error.message}`);
    }
    const start = JSON.stringify(head).slice(0, -1);
    if (json === undefined) {
      return this.#fits(start) ? `${start}}\n` : this.#refuse(subject);
    }
    if (this.#fits(json)) {
      return `${start},"${member}":${json}}\n`;
    }
    if (this.messageDir === undefined) {
      this.#refuse(subject);
    }
    return `${start},"${member}_file":${JSON.stringify(require('./message-files.js').writeMessageFile(this.messageDir, json))}}\n`;
  }

  // A UTF-16 unit is at most three bytes, so only a text that might be too long is measured.
  #fits(text) {
    const room = this.messageBytes - HEAD_BYTES;
    return text.length * 3 <= room || Buffer.byteLength(text) <= room;
  }

  #refuse(subject) {
    throw new HostError('E2BIG', `${subject} is larger than the ${this.messageBytes} bytes that a message may have`);
  }

  #read(chunk) {
    for (let start = 0; start < chunk.length;) {
      if (this.#frameReader?.isInFrame || (this.#chunks.length === 0 && chunk[start] === FRAME_MARK)) {
        this.#frameReader ??= new (require('./frames.js').FrameReader)((frame) => this.#receive(frame));
        start = this.#frameReader.read(chunk, start, this.messageBytes);
      } else {
        start = this.#readLine(chunk, start);
      }
      if (start === -1) {
        this.#stream.destroy(new Error('the host sent a line or a frame that is too long'));
        return;
      }
    }
  }

  /** Returns the position after the line or the chunk, or -1 if the line is too long. */
  #readLine(chunk, start) {
    const end = chunk.indexOf(NEWLINE, start);
    if (end === -1) {
      this.#chunks.push(chunk.subarray(start));
      this.#chunkBytes += chunk.length - start;
      return this.#chunkBytes > this.messageBytes ? -1 : chunk.length;
    }
    this.#chunks.push(chunk.subarray(start, end));
    const line = this.#chunks.length === 1 ? this.#chunks[0] : Buffer.concat(this.#chunks);
    this.#chunks = [];
    this.#chunkBytes = 0;
    this.#receive(line.toString('utf8'));
    return end + 1;
  }

  /** `item` is a line or a frame. */
  #receive(item) {
    if (this.#held !== null) {
      this.#held.push(item);
    } else if (typeof item === 'string') {
      this.#receiveMessage(item);
    } else if (item.kind === MESSAGE_FRAME) {
      this.#receiveMessage(item.head, item);
    } else {
      this.#streams?.receive(item);
    }
  }

  #receiveMessage(line, frame) {
    let message;
    try {
      message = JSON.parse(line);
    } catch (error) {
      this.#answer(null, new RpcError(-32700, `not JSON: ${error.message}`));
      return;
    }
    if (message === null || typeof message !== 'object' || Array.isArray(message)) {
      this.#answer(null, new RpcError(-32600, 'a message must be a JSON object'));
    } else if (message.params_file !== undefined || message.result_file !== undefined) {
      this.#receiveFile(message);
    } else {
      if (frame !== undefined && message.params) {
        message.params.body = Buffer.concat(frame.data, frame.dataBytes);
        message.params.stream = frame.stream === 0 ? undefined : this.streams.accept(frame.stream);
      }
      this.#dispatch(message);
    }
  }

  async #receiveFile(message) {
    const held = this.#held = [];
    this.notify('file_read', { path: await require('./message-files.js').loadMessageFile(message) });
    this.#held = null;
    if (message.error === undefined || message.method === undefined) {
      this.#dispatch(message);
    } else if (message.id === undefined) {
      process.stderr.write(`${message.error.message}\n`);
      this.#stream.destroy(); // Without this change, the module would keep stale data.
    } else {
      this.#write(this.#encode({ jsonrpc: '2.0', id: message.id, error: message.error }));
    }
    held.forEach((item) => this.#receive(item));
  }

  #dispatch(message) {
    if (typeof message.method !== 'string') {
      this.#settle(message);
    } else if (message.id === undefined) {
      this.#handler.notification(message.method, message.params ?? {});
    } else {
      this.#serve(message.id, message.method, message.params ?? {});
    }
  }

  async #serve(id, method, params) {
    let result;
    try {
      result = await this.#handler.request(method, params, id);
    } catch (error) {
      this.#answer(id, error);
      return;
    }
    if (result !== undefined) {
      try {
        this.#write(this.#encode({ jsonrpc: '2.0', id, result }));
      } catch (error) {
        this.#answer(id, this.#handler.unsendable?.(method, error) ?? error);
      }
    }
  }

  /** `outcome` is an error, or a result that stands in for one that could not be sent. */
  #answer(id, outcome) {
    if (!(outcome instanceof Error)) {
      this.#write(this.#encode({ jsonrpc: '2.0', id, result: outcome }));
      return;
    }
    const error = outcome instanceof RpcError
      ? { code: outcome.code, message: outcome.message, data: outcome.data }
      : { code: -32000, message: outcome.message, data: { errno: outcome.errno ?? -22 } };
    this.#write(this.#encode({ jsonrpc: '2.0', id, error }));
  }

  // The responses to the requests of one read then need one write, which wakes the host once. Jint's socket cannot do this.
  #corkForThisTick() {
    if (this.#stream.writableCorked === 0) {
      this.#stream.cork();
      process.nextTick(() => this.#stream.uncork());
    }
  }

  #write(data, done) {
    if (!this.#closed) {
      this.#stream.write(data, done);
    }
  }

  #settle({ id, result, error }) {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) {
      return; // Timed out here before the host answered.
    }
    this.#waiting.delete(id);
    clearTimeout(waiting.timer);
    if (error) {
      waiting.reject(new HostError(error.data?.errno ?? -22, error.message ?? 'the host gave no reason', error.data?.traceback));
    } else {
      waiting.resolve(result);
    }
  }

  #end() {
    this.#closed = new HostError('EPIPE', 'the connection to the host is closed');
    for (const { reject, timer } of this.#waiting.values()) {
      clearTimeout(timer);
      reject(this.#closed);
    }
    this.#waiting.clear();
    this.closeStreams(this.#closed.message);
    this.#handler.closed?.();
  }
}

module.exports = { Connection };
