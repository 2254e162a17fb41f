'use strict';

// Calls a fetch handler, as Hono and similar frameworks provide it.

const { Buffer } = require('node:buffer');
const { RouteError } = require('../routes.js');
const { addHeader, respondWith, targetOf, userOf } = require('./messages.js');

const NOT_ASCII = /[^\0-\x7f]/;

/** @param {Record<string, any>} sent @returns {ReadableStream | Uint8Array<ArrayBuffer> | undefined} */
function bodyOf({ stream, body }) {
  if (stream === undefined) {
    return body?.length > 0 ? body : undefined;
  }
  return new ReadableStream({
    async pull(controller) {
      const chunk = await stream.read();
      return chunk === null ? controller.close() : controller.enqueue(chunk);
    },
    cancel: () => stream.cancel('the application has closed it'),
  }, { highWaterMark: 0 });
}

/** @param {Record<string, any>} sent @param {AbortSignal} signal */
function requestOf(sent, signal) {
  const { method, mount } = sent;
  try {
    const url = `${mount.scheme}://${sent.headers.host}${targetOf(mount)}`;
    const request = new Request(url, /** @type {RequestInit} */ ({ method, body: bodyOf(sent), duplex: 'half', signal }));
    for (const [name, value] of Object.entries(sent.headers)) {
      // As on any server, each character of a value is one of its bytes.
      request.headers.append(name, NOT_ASCII.test(value) ? Buffer.from(value).toString('latin1') : value);
    }
    return request;
  } catch {
    throw new RouteError(400, 'the request has an invalid URL or header'); // The error's own message would repeat the value.
  }
}

/** @param {Function} handler @param {object} mgr @returns {import('../route-call.js').Responder} */
function adapt(handler, mgr) {
  return async (sent, _mgr, signal) => {
    // A route's signal is also aborted after a complete stream. That must not cancel the work that goes on after the response.
    const disconnected = new AbortController();
    let isComplete = false;
    signal.addEventListener('abort', () => isComplete || disconnected.abort(signal.reason));
    const request = requestOf(sent, disconnected.signal);
    const response = await handler(request, { ...userOf(sent), basePath: sent.mount.base, mgr });
    if (response?.[Symbol.toStringTag] !== 'Response' && !(response instanceof Response)) {
      throw new TypeError('a fetch handler must return a Response; mount a node:http listener with "listener" instead of "fetch"');
    }
    /** @type {Record<string, string>} */
    const headers = {};
    for (const [name, value] of response.headers) {
      addHeader(headers, name, value);
    }
    const reader = response.body?.getReader();
    if (reader === undefined) {
      isComplete = true;
      return { status: response.status, headers, body: Buffer.alloc(0) };
    }
    return respondWith(response.status, headers, {
      async next() {
        const item = await reader.read();
        isComplete = item.done;
        return item;
      },
      // A Request follows a signal only while it is referenced, and the application may have kept only `request.signal`.
      close: () => reader.cancel(request.signal.reason),
    });
  };
}

module.exports = { adapt };
