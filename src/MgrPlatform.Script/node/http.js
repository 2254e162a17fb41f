'use strict';

const { currentFlow, workOf } = require('./flow.js');
const native = require('./native');
const { abortError } = require('./abort.js');
const { bytesOf } = require('./buffer.js');
const Incoming = require('./incoming.js');

/** It is sent when it is whole. */
class ClientRequest extends Incoming {
  #url;
  #options;
  #headers = new Map();
  /** @type {Uint8Array[]} */
  #body = [];

  /** @param {URL} url @param {import('node:https').RequestOptions & {follows?: boolean, proxy?: string}} options */
  constructor(url, options) {
    super();
    this.#url = url;
    this.#options = options;
    const { signal, timeout, auth = (url.username || url.password) && decodeURIComponent(`${url.username}:${url.password}`) } = options;
    if (auth) {
      this.setHeader('authorization', `Basic ${Buffer.from(auth).toString('base64')}`);
    }
    Object.entries(options.headers ?? {}).forEach(([name, value]) => this.setHeader(name, value));
    const abort = () => this.destroy(abortError(/** @type {AbortSignal} */ (signal)));
    const timer = timeout && setTimeout(() => this.emit('timeout'), timeout);
    signal?.addEventListener('abort', abort);
    this.once('close', () => {
      signal?.removeEventListener('abort', abort);
      clearTimeout(timer);
    });
    if (signal?.aborted) {
      abort();
    }
  }

  /** @param {string} name @param {unknown} value */
  setHeader(name, value) { this.#headers.set(name.toLowerCase(), String(value)); }
  /** @param {string | ArrayBufferView} data */
  write(data) { return this.#body.push(bytesOf(data)) > 0; }

  end(data = '') {
    this.write(data);
    if (!this.destroyed) {
      this.#send();
    }
    return this;
  }

  #send() {
    /** @type {Incoming | undefined} */
    let response;
    /** @param {number} statusCode @param {string} statusMessage @param {string[]} list */
    const head = (statusCode, statusMessage, list) => {
      const headers = Object.fromEntries(list.flatMap((name, at) => (at % 2 === 0 ? [[name.toLowerCase(), list[at + 1]]] : [])));
      response = Object.assign(new Incoming(), { statusCode, statusMessage, headers }).once('close', () => this.destroy());
      this.emit('response', response.on('error', () => {}));
    };
    const { method = 'GET', follows = false, proxy = '', ca = [] } = this.#options;
    const route = { follows, proxy: String(proxy), ca: [ca].flat().map(String).join('\n') };
    const work = workOf(currentFlow());
    const abort = native.request(
      method, this.#url.href, [...this.#headers].flat(), Buffer.concat(this.#body), route, head,
      (error, bytes) => {
        if (!bytes) {
          work?.delete(this);
        }
        (response ?? this).take(error, bytes);
      });
    work?.add(this);
    this.once('close', () => {
      work?.delete(this);
      abort();
      response?.destroy(new Error('aborted'));
    });
  }
}

/** @param {string} usual the protocol unless the options name one */
function clientOf(usual) {
  /** @param {any[]} args A URL, options or both, and then an optional callback. */
  function request(...args) {
    const answered = typeof args.at(-1) === 'function' ? args.pop() : () => {};
    const hasUrl = typeof args[0] === 'string' || args[0] instanceof URL;
    const options = args[hasUrl ? 1 : 0] ?? {};
    const lacking = ['cert', 'pfx', 'socketPath', 'checkServerIdentity'].find((name) => options[name] !== undefined);
    if (lacking) {
      throw new Error(`the option ${lacking} needs Node.js, and this module runs on Jint${process.env.MGRP_JINT_REASON ?? ''}`);
    }
    const { protocol = usual, host = 'localhost', hostname = host, port = '', path = '/' } = options;
    const url = new URL(hasUrl ? args[0] : `${protocol}//${hostname}${port && `:${port}`}${path}`);
    return new ClientRequest(url, options).once('response', answered);
  }
  return { request, get: (/** @type {unknown[]} */ ...args) => request(...args).end(), createServer: require('./net.js').createServer };
}

module.exports = { ...clientOf('http:'), clientOf };
