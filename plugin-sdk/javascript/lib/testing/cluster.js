'use strict';

// The client of `mgrp module test-cluster`. testing.d.ts documents it.
const { spawn } = require('node:child_process');
const { resolve } = require('node:path');
const { createInterface } = require('node:readline');
const { fileURLToPath } = require('node:url');

/** @typedef {{ headers?: Record<string, string> | Headers, caller?: string, keyKind?: string }} RequestOptions */

const ENOENT = 2;
const EIO = 5;
const STOP_TIMEOUT_MS = 60_000;

/**
 * Whether `fetch` has an encoding for this body. As JSON, its content would be lost.
 * @param {unknown} body
 * @returns {body is ConstructorParameters<typeof Response>[0]}
 */
function isFetchBody(body) {
  return [ArrayBuffer, Blob, FormData, URLSearchParams].some((type) => body instanceof type)
    || ArrayBuffer.isView(body) || Symbol.asyncIterator in Object(body);
}

/** @param {string | URL} location */
function pathOf(location) {
  return resolve(location instanceof URL ? fileURLToPath(location) : location);
}

class ClusterError extends Error {
  /** @param {string} message @param {number} errno */
  constructor(message, errno) {
    super(message);
    this.name = 'ClusterError';
    this.errno = errno;
  }
}

class Cluster {
  #child;
  #lines;
  #exited;

  /** @param {string[]} args */
  constructor(args) {
    const child = spawn(process.env.MGRP || 'mgrp', ['module', 'test-cluster', ...args], { stdio: ['pipe', 'pipe', 'inherit'] });
    child.stdin.on('error', () => {}); // The next read reports it.
    this.#child = child;
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    this.#exited = new Promise((done) => { child.on('exit', done).on('error', done); });
  }

  /**
   * @param {string | URL} plugin
   * @param {{ osds?: number, pgs?: number, snapshot?: string | URL, dbSize?: string, store?: string | URL, options?: object,
   *   observe?: boolean, modules?: (string | URL)[] }} [settings]
   */
  static async start(plugin, { osds, pgs, snapshot, dbSize, store, options = {}, observe = false, modules = [], ...others } = {}) {
    const [unknown] = Object.keys(others);
    if (unknown) {
      throw new TypeError(`unknown option '${unknown}'; the options are osds, pgs, snapshot, dbSize, store, options, observe and modules`);
    }
    const flags = Object.entries({ '--osds': osds, '--pgs': pgs, '--from': snapshot && pathOf(snapshot), '--db-size': dbSize });
    flags.push(['--store', store && pathOf(store)]);
    modules.forEach((module) => flags.push(['--with', module instanceof URL ? pathOf(module) : module]));
    for (const [name, value] of Object.entries(options)) {
      flags.push(['--option', `${name}=${value}`]);
    }
    const given = flags.filter(([, value]) => value !== undefined).flat().map(String);
    const cluster = new Cluster([pathOf(plugin), ...given, ...(observe ? ['--observe'] : [])]);
    if (cluster.#child.pid === undefined) {
      throw new ClusterError(`cannot start ${cluster.#child.spawnfile}; add mgrp to PATH, or set MGRP to its path`, ENOENT);
    }
    try {
      await cluster.#read();
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  /** @param {string} command @param {string} [input] */
  ceph(command, input = '') {
    return this.#call({ call: 'ceph', command, input });
  }

  /** @param {string} command */
  json(command) {
    return this.#call({ call: 'json', command });
  }

  /** @param {string} command */
  prompt(command) {
    return this.#call({ call: 'prompt', command });
  }

  /** @param {string} name */
  get(name) {
    return this.#call({ call: 'get', name });
  }

  /** @param {string} name @param {unknown} value */
  setDocument(name, value) {
    return this.#call({ call: 'set_document', name, value });
  }

  /**
   * @param {string | Record<string, unknown>} command
   * @param {unknown} [output]
   * @param {{ daemon?: string, errno?: number, message?: string }} [options]
   */
  setReply(command, output, { daemon, errno = 0, message = '' } = {}) {
    return this.#call({ call: 'set_reply', command, output, daemon, errno, message });
  }

  /** @param {string} method @param {string} path @param {unknown} [body] @param {RequestOptions} [options] */
  async request(method, path, body, options) {
    const { status, headers, body_base64: encoded } = await this.#request('bytes', method, path, body, options);
    const bytes = Buffer.from(encoded, 'base64');
    // They are not enumerable, so that a test can compare the response with { status, text }.
    return Object.defineProperties({ status, text: new TextDecoder().decode(bytes) }, {
      headers: { value: headers },
      body: { value: bytes },
    });
  }

  /** @param {string} method @param {string} path @param {unknown} [body] @param {RequestOptions} [options] */
  async stream(method, path, body, options) {
    const { status, headers, stream } = await this.#request('stream', method, path, body, options);
    const send = (/** @type {string} */ call) => this.#call({ call, stream });
    return {
      status,
      headers,
      nextEvent: () => send('next_event'),
      close: () => send('close'),
      [Symbol.asyncDispose]: () => send('close'),
      async *[Symbol.asyncIterator]() {
        for (let chunk = await send('read'); chunk !== null; chunk = await send('read')) {
          yield Buffer.from(chunk, 'base64');
        }
      },
    };
  }

  /** @param {string} name @param {Record<string, string | number>} [labels] */
  metric(name, labels) {
    return this.#call({ call: 'metric', name, labels });
  }

  /** @param {string} duration */
  advance(duration) {
    return this.#call({ call: 'advance', duration });
  }

  /** @param {number} osd */
  failOsd(osd) {
    return this.#call({ call: 'fail_osd', osd });
  }

  /** @param {number} osd */
  startOsd(osd) {
    return this.#call({ call: 'start_osd', osd });
  }

  finishBackfill() {
    return this.#call({ call: 'finish_backfill' });
  }

  failover() {
    return this.#call({ call: 'failover' });
  }

  async close() {
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    this.#child.stdin.end();
    await this.#exited;
    clearTimeout(timer);
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  /** @param {string} form @param {string} method @param {string} path @param {unknown} body @param {RequestOptions} [options] */
  async #request(form, method, path, body, { headers: given, caller, keyKind } = {}) {
    const encoded = isFetchBody(body) ? new Response(body) : undefined;
    const content = encoded ? { body_base64: Buffer.from(await encoded.arrayBuffer()).toString('base64') } : { body };
    const headers = { ...Object.fromEntries(encoded?.headers ?? []), ...(given instanceof Headers ? Object.fromEntries(given) : given) };
    return this.#call({ call: 'request', form, method, path, headers, caller, key_kind: keyKind, ...content });
  }

  /** @param {object} call */
  #call(call) {
    this.#child.stdin.write(`${JSON.stringify(call)}\n`);
    return this.#read();
  }

  async #read() {
    const line = await this.#lines.next();
    if (line.done) {
      throw new ClusterError('the test cluster has exited; see its messages on stderr', EIO);
    }
    const reply = JSON.parse(line.value);
    if ('error' in reply) {
      throw new ClusterError(reply.error, reply.errno);
    }
    return reply.result;
  }
}

module.exports = { Cluster, ClusterError };
