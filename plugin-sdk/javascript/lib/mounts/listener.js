'use strict';

// Calls a request listener of node:http, such as an application of Express. A real http.Server that listens nowhere gets each request
// on a connection in memory, so the listener's objects and events are those of Node.js itself.

const { createServer } = require('node:http');
const { StreamError, traceback } = require('../errors.js');
const { currentFlow, runInFlow } = require('../flow.js');
const { RouteError } = require('../routes.js');
const { MemorySocket } = require('./memory-socket.js');
const { respondWith, targetOf, userOf } = require('./messages.js');

const MAX_HEAD_BYTES = 1024 * 1024; // The limits of `rest` and of the host apply instead.
const HEADERS_OF_THE_CONNECTION = new Set(['content-length', 'transfer-encoding', 'connection', 'expect']);
const ERRORS_OF_A_DISCONNECT = new Set([
  'ABORT_ERR', 'ECONNRESET', 'EPIPE', 'ERR_STREAM_DESTROYED', 'ERR_STREAM_PREMATURE_CLOSE', 'ERR_STREAM_UNABLE_TO_PIPE',
]);
const INVALID = 'the request has an invalid URL or header';

/** @typedef {import('node:http').IncomingMessage} IncomingMessage */
/** @typedef {import('node:http').ServerResponse} ServerResponse */
/** @typedef {import('../route-call.js').Surroundings['mgr']} Mgr */

const EXCHANGE = Symbol('exchange');

/** @param {Record<string, any>} sent @returns {number | string | undefined} Undefined if the request has no body. */
function lengthOf({ stream, body, headers }) {
  if (stream !== undefined) {
    return headers['content-length'] ?? 'chunked';
  }
  return body?.length > 0 || 'content-length' in headers || 'transfer-encoding' in headers ? body?.length ?? 0 : undefined;
}

/** @param {Record<string, any>} sent @param {ReturnType<typeof lengthOf>} length */
function headOf({ method, mount, headers }, length) {
  const lines = [`${method} ${targetOf(mount)} HTTP/1.1`];
  for (const [name, value] of Object.entries(headers)) {
    if (!HEADERS_OF_THE_CONNECTION.has(name)) {
      lines.push(`${name}: ${value}`);
    }
  }
  if (length !== undefined) {
    lines.push(length === 'chunked' ? 'transfer-encoding: chunked' : `content-length: ${length}`);
  }
  // The server checks everything else. A line break would add a header that the host has not seen.
  if (lines.some((line) => /[\r\n]/.test(line))) {
    throw new RouteError(400, INVALID);
  }
  return `${lines.join('\r\n')}\r\n\r\n`;
}

/** One request and its response. */
class Exchange {
  #sent;
  #mgr;
  #socket;
  /** @type {ServerResponse | undefined} */
  #response;
  #flow = { ...currentFlow(), handleUncaught: (/** @type {unknown} */ error) => this.#handleUncaught(error) };

  /** @param {Record<string, any>} sent @param {Mgr} mgr */
  constructor(sent, mgr) {
    this.#sent = sent;
    this.#mgr = mgr;
    const socket = Object.assign(new MemorySocket(sent.mount.scheme === 'https'), { [EXCHANGE]: /** @type {unknown} */ (this) });
    // The server's parser keeps the socket until a full garbage collection, which must not keep the rest of the request too.
    // The listeners of this event that follow are still called.
    this.#socket = socket.once('close', () => {
      socket[EXCHANGE] = undefined;
      socket.removeAllListeners();
    });
  }

  /** @param {import('node:http').Server} server @param {AbortSignal} signal */
  run(server, signal) {
    signal.addEventListener('abort', () => this.#disconnect(signal.reason));
    return runInFlow(this.#flow, async () => {
      const socket = this.#socket;
      const length = lengthOf(this.#sent);
      socket.push(headOf(this.#sent, length));
      server.emit('connection', socket);
      if (length !== undefined) {
        this.#sendBody(length === 'chunked').catch((error) => this.#fail(error));
      }
      const { status, headers } = await socket.readHead();
      return respondWith(status, headers, { next: () => runInFlow(this.#flow, () => socket.readChunk()), close: () => this.#disconnect() });
    });
  }

  /** @param {Function} listener @param {IncomingMessage} request @param {ServerResponse} response */
  serve(listener, request, response) {
    const socket = this.#socket;
    if (this.#response !== undefined) { // The host has checked the permission for only one request.
      socket.fail(new RouteError(400, "the request's body is longer than its content-length"));
      return;
    }
    this.#response = response;
    const { base } = this.#sent.mount;
    Object.assign(request, { baseUrl: base, originalUrl: `${base}${request.url}`, user: userOf(this.#sent) });
    response.sendDate = false;
    response.on('error', (error) => this.#fail(error));
    response.on('finish', () => socket.complete());
    response.on('close', () => {
      socket.destroy();
      if (!request.complete) { // After a complete response, the server would leave a reader waiting.
        request.destroy(new StreamError("the request's body is incomplete: the response is over"));
      }
    });
    try {
      const result = listener(request, response);
      if (typeof result?.then === 'function') {
        result.then((/** @type {unknown} */ value) => this.#checkResult(value), (/** @type {unknown} */ error) => this.#fail(error));
      } else {
        this.#checkResult(result);
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  /** @param {boolean} isChunked */
  async #sendBody(isChunked) {
    const { stream, body } = this.#sent;
    const socket = this.#socket;
    if (stream === undefined) {
      socket.push(body);
      return;
    }
    for (let chunk = await stream.read(); chunk !== null && !socket.destroyed; chunk = await stream.read()) {
      if (isChunked) {
        socket.push(`${chunk.length.toString(16)}\r\n`);
      }
      await socket.send(chunk);
      if (isChunked) {
        socket.push('\r\n');
      }
    }
    if (isChunked) {
      socket.push('0\r\n\r\n');
    }
  }

  /** The request would otherwise wait until its timeout. @param {any} result */
  #checkResult(result) {
    if (result?.[Symbol.toStringTag] === 'Response' && !this.#response?.headersSent) {
      this.#fail(new TypeError('the listener has returned a Response; mount a fetch handler with "fetch" instead of "listener"'));
    }
  }

  /** @param {unknown} [reason] */
  #disconnect(reason) {
    if (!this.#socket.destroyed && !this.#response?.writableFinished) {
      runInFlow(this.#flow, () => this.#socket.fail(reason instanceof StreamError ? reason : new StreamError('the request was cancelled')));
    }
  }

  /** An error in a callback or timer of the request fails only the request. Once that has succeeded, it is the module's error. */
  #handleUncaught(/** @type {unknown} */ error) {
    if (this.#response?.writableFinished) {
      return false;
    }
    this.#fail(error);
    return true;
  }

  /** @param {any} error */
  #fail(error) {
    if (!this.#socket.destroyed && !this.#response?.writableEnded) {
      this.#socket.fail(error);
    } else if (!(error instanceof StreamError) && (this.#response?.writableEnded || !ERRORS_OF_A_DISCONNECT.has(error?.code))) {
      this.#mgr.log.error('the application at %s failed after its response was over: %s', this.#sent.route, traceback(error));
    }
  }
}

/** @param {Function} listener @returns {import('../route-call.js').Responder} */
function adapt(listener) {
  const server = createServer({ keepAliveTimeout: 0, maxHeaderSize: MAX_HEAD_BYTES, requireHostHeader: false });
  server.on('request', (request, response) => /** @type {any} */ (request.socket)[EXCHANGE]?.serve(listener, request, response));
  server.on('clientError', (_error, /** @type {any} */ socket) => socket.fail(new RouteError(400, INVALID)));
  return (sent, mgr, signal) => new Exchange(sent, mgr).run(server, signal);
}

module.exports = { adapt };
