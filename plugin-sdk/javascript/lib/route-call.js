'use strict';

const { Buffer } = require('node:buffer');
const { HostError, RpcError, StreamError, moduleFault, summary, traceback } = require('./errors.js');
const { HEADER_BYTES, Kind } = require('./frames.js');

const FRAMED_BODY_BYTES = 1024 * 1024;
const ERRORS_OF_A_CANCEL = ['ABORT_ERR', 'ERR_STREAM_PREMATURE_CLOSE'];

/** @typedef {InstanceType<typeof import('./connection.js').Connection>} Connection */
/** @typedef {InstanceType<typeof import('./streams.js').IncomingStream>} IncomingStream */
/** @typedef {InstanceType<typeof import('./streams.js').OutgoingStream>} OutgoingStream */
/** @typedef {import('./routes.js').WireResponse} WireResponse */
/** @typedef {import('./streamed-bodies.js').StreamedBody} StreamedBody */
/**
 * @typedef {object} Surroundings
 * @property {Connection} connection
 * @property {{log: Record<'error' | 'warning', (format: string, ...values: unknown[]) => void>}} mgr
 * @property {() => void} flushMetrics
 */
/** @typedef {(sent: Record<string, any>, mgr: Surroundings['mgr'], signal: AbortSignal) => Promise<WireResponse>} Responder */

/** One `route` request of the host, from its arrival until its response is complete. */
class RouteCall {
  #id;
  #sent;
  #surroundings;
  #controller = new AbortController();
  #isWanted = true;
  /** @type {IncomingStream | undefined} */
  #incoming;
  /** @type {OutgoingStream | undefined} */
  #outgoing;
  /** @type {unknown} The error that the host has got. A web stream rejects with it again when it is closed. */
  #failure;

  /** @param {number} id @param {Record<string, any>} sent The parameters of the request. @param {Surroundings} surroundings */
  constructor(id, sent, surroundings) {
    this.#id = id;
    this.#sent = sent;
    this.#surroundings = surroundings;
    this.#incoming = sent.stream;
    if (this.#incoming !== undefined) {
      this.#incoming.onAbort = (error) => this.#stop(error);
    }
  }

  /** The host no longer needs the response. */
  abort() {
    this.#isWanted = false;
    this.#stop();
  }

  /** @param {Responder} respond @returns {Promise<object | undefined>} A result that needs a line. */
  async run(respond) {
    try {
      // From a microtask, a stream that the handler returns gets its listeners before it can emit an error or data in the next tick.
      await undefined;
      if (!this.#isWanted) {
        return undefined;
      }
      const result = await this.#callHandler(respond);
      const { body, source } = result;
      if (source !== undefined) {
        await this.#sendStream(result, source);
      } else if (!this.#isWanted) {
        return undefined;
      } else if (body !== undefined) {
        this.#sendWhole(result, body, typeof body === 'string' ? 'text/plain; charset=utf-8' : undefined);
      } else if ('table' in result || 'tables' in result || 'findings' in result) {
        return result;
      } else {
        this.#sendJson(result);
      }
      return undefined;
    } finally {
      this.#incoming?.cancel('the response is over');
    }
  }

  /** @param {Responder} respond */
  async #callHandler(respond) {
    try {
      return await respond(this.#sent, this.#surroundings.mgr, this.#controller.signal);
    } catch (error) {
      throw error instanceof RpcError ? error : moduleFault(error);
    } finally {
      this.#surroundings.flushMetrics(); // A caller that has its response must also see the metrics that its request has changed.
    }
  }

  /** @param {Error} [reason] */
  #stop(reason) {
    // First, because a generator that returns when it sees the signal must not end the stream.
    this.#outgoing?.abort(reason?.message ?? 'the request was cancelled');
    this.#controller.abort(reason);
    this.#incoming?.cancel('the response is over');
  }

  /** @param {WireResponse} result @param {string | undefined} media The default type. @param {object} [more] */
  #head({ status, headers }, media, more) {
    const names = Object.keys(headers);
    const start = `{"jsonrpc":"2.0","id":${this.#id},"result":`;
    if (names.length === 0 && more === undefined && Number.isInteger(status)) { // The usual case, whose types need no escapes.
      return `${start}{"status":${status},"headers":{${media === undefined ? '' : `"content-type":"${media}"`}}}}`;
    }
    const hasType = media === undefined || names.some((name) => name.toLowerCase() === 'content-type');
    return `${start}${JSON.stringify({ status, headers: hasType ? headers : { ...headers, 'content-type': media }, ...more })}}`;
  }

  /** @param {WireResponse} result */
  #sendJson(result) {
    let json;
    try {
      json = JSON.stringify(result.json);
    } catch (error) {
      throw new HostError('EINVAL', `the response cannot be serialized as JSON: ${/** @type {Error} */ (error).message}`);
    }
    this.#sendWhole(result, json ?? '', json === undefined ? 'text/plain; charset=utf-8' : 'application/json');
  }

  /** @param {WireResponse} result @param {string | Uint8Array} body @param {string | undefined} media */
  #sendWhole(result, body, media) {
    const { frames, messageBytes, messageDir } = this.#surroundings.connection;
    const head = this.#head(result, media);
    const bodyBytes = Buffer.byteLength(body);
    const fits = HEADER_BYTES + Buffer.byteLength(head) + bodyBytes <= messageBytes;
    if (!fits || bodyBytes > FRAMED_BODY_BYTES) {
      try {
        if (messageDir === undefined) {
          throw new HostError('E2BIG', `the response is larger than the ${messageBytes} bytes that a message may have`);
        }
        const path = require('./message-files.js').writeMessageFile(messageDir, body, 'body');
        frames.send(Kind.MESSAGE, 0, this.#head(result, media, { body_file: path }));
        return;
      } catch (error) {
        if (!fits) {
          throw error;
        }
      }
    }
    frames.send(Kind.MESSAGE, 0, head, body, bodyBytes);
  }

  /** @param {WireResponse} result @param {unknown} source */
  async #sendStream(result, source) {
    const body = await require('./streamed-bodies.js').openBody(source).catch((error) => Promise.reject(moduleFault(error)));
    /** @type {Promise<unknown> | undefined} */
    let closing;
    const close = () => (closing ??= (async () => body.close())());
    /** @param {Error} [reason] */
    const onOver = (reason) => {
      this.#stop(reason);
      if (closing === undefined) {
        close().catch((error) => this.#logLateError(error));
      }
    };
    let stream;
    try {
      stream = this.#isWanted && this.#surroundings.connection.streams.open(this.#head(result, body.media, { file: body.file }), onOver);
    } finally {
      if (!stream) {
        onOver();
      }
    }
    if (stream) {
      await this.#write(stream, body, close);
    }
  }

  /** @param {OutgoingStream} stream @param {StreamedBody} body @param {() => Promise<unknown>} close */
  async #write(stream, body, close) {
    this.#outgoing = stream;
    if (this.#controller.signal.aborted) {
      this.#stop();
    }
    try {
      await body.writeTo(stream, await stream.waitForReader());
      await close();
      this.#surroundings.flushMetrics();
      stream.end();
    } catch (error) {
      if (error instanceof StreamError) {
        stream.abort(error.message);
      } else if (!stream.abort(summary(error), traceback(error))) {
        this.#logLateError(error);
      } else {
        this.#failure = error;
      }
    }
  }

  /** @param {any} error One that the host cannot get, because the stream is over. */
  #logLateError(error) {
    const isExpected = error instanceof StreamError || error?.name === 'AbortError' || ERRORS_OF_A_CANCEL.includes(error?.code);
    if (!isExpected && error !== this.#failure) {
      this.#surroundings.mgr.log.error("the body of a route's response failed after it was cancelled: %s", traceback(error));
    }
  }
}

module.exports = { RouteCall };
