'use strict';

// The applications that a module mounts: their declarations, their start and their requests.

const { RpcError } = require('./errors.js');
const { unknownProperties } = require('./properties.js');
const { declareBodyLimit, responseOfError } = require('./routes.js');

const EAGAIN = -11;
const PROPERTIES = ['listener', 'fetch', 'desc', 'readPerm', 'writePerm', 'maxBodyBytes', 'bodyHeaders', 'openapi'];
const EXAMPLES = { listener: 'listener: (mgr) => app', fetch: 'fetch: (mgr) => app.fetch' };
const TAKES_REQUEST = /^(?:async\b)?\s*(?:[\w\s]*\(\s*)?_?(?:req|request)\s*(?:[,)]|=>)/;

/** @typedef {import('./routes.js').WireResponse} WireResponse */
/** @typedef {import('./route-call.js').Responder} Responder */
/** @typedef {import('./route-call.js').Surroundings['mgr']} Mgr */

/**
 * A listener has more parameters than a factory. A fetch handler may not, so only the name of its parameter shows what it is.
 * @param {unknown} value @returns {value is Function}
 */
function isFactory(value) {
  return typeof value === 'function' && value.length <= 1 && !TAKES_REQUEST.test(Function.prototype.toString.call(value));
}

class Mount {
  #name;
  #kind;
  #factory;
  /** @type {Responder | undefined} */
  #application;
  /** @type {string | undefined} Why the application will not start. */
  #obstacle;

  /** @param {string} path @param {any} declared @param {any} target The module, which a factory has as `this`. */
  constructor(path, declared, target) {
    this.#name = `mount "${path}"`;
    const kinds = /** @type {const} */ (['listener', 'fetch']).filter((kind) => declared?.[kind] !== undefined);
    if (kinds.length !== 1 || 'use' in Object(declared)) { // An application of Hono has `fetch` too.
      throw new TypeError(`${this.#name}: write either { ${EXAMPLES.listener} } for a node:http listener such as Express, `
        + `or { ${EXAMPLES.fetch} } for a fetch handler such as Hono`);
    }
    [this.#kind] = kinds;
    const value = declared[this.#kind];
    const factory = typeof value === 'string' ? target[value] : value;
    if (typeof value === 'string' && factory === undefined) {
      throw new TypeError(`${this.#name}: there is no method ${value}`);
    }
    if (!isFactory(factory)) {
      throw new TypeError(`${this.#name}: "${this.#kind}" must be a function that takes mgr and returns the application, `
        + `not the application itself; write ${EXAMPLES[this.#kind]}`);
    }
    this.#factory = factory.bind(target);
    const { desc, readPerm, writePerm, openapi } = declared;
    this.declaration = {
      path, desc, read_perm: readPerm, write_perm: writePerm, openapi,
      ...declareBodyLimit(declared, this.#name), ...unknownProperties(declared, PROPERTIES),
    };
  }

  /** @param {Mgr} mgr */
  async start(mgr) {
    try {
      const application = await this.#factory(mgr);
      if (typeof application !== 'function') {
        throw new TypeError(`${this.#name}: "${this.#kind}" has returned ${application === undefined ? 'nothing' : 'no function'}; `
          + `write ${EXAMPLES[this.#kind]}${this.#kind === 'listener' ? ', or return app.callback() for Koa' : ''}`);
      }
      const { adapt } = this.#kind === 'listener' ? require('./mounts/listener.js') : require('./mounts/fetch.js');
      this.#application = adapt(application, mgr);
    } catch (error) {
      this.refuse('it has failed to start');
      throw error;
    }
  }

  /** Fails all later requests. @param {string} reason */
  refuse(reason) {
    this.#obstacle ??= reason;
  }

  /** @type {Responder} */
  respond = async (sent, mgr, signal) => {
    if (this.#obstacle !== undefined || this.#application === undefined) {
      const reason = this.#obstacle ?? 'it has not started';
      throw new RpcError(-32000, `the application of ${this.#name} is not available: ${reason}`, { errno: EAGAIN });
    }
    try {
      return await this.#application(sent, mgr, signal);
    } catch (error) {
      return responseOfError(error);
    }
  };
}

/** @param {Record<string, unknown>} mounts @param {object} target @returns {Map<string, Mount>} By path. */
function declareMounts(mounts, target) {
  const entries = Object.entries(mounts);
  if (typeof mounts !== 'object' || Array.isArray(mounts)) {
    throw new TypeError(`mounts must be an object whose keys are paths, as in mounts: { '/app': { ${EXAMPLES.listener} } }`);
  }
  if (entries.length > 0 && process.versions.node === undefined) {
    throw new Error(`a mounted application needs Node.js, and this module runs on Jint${process.env.MGRP_JINT_REASON ?? ''}; `
      + 'install Node.js 26 or later, and set "engine": "node" and "isolation": "child" in plugin.json');
  }
  return new Map(entries.map(([path, declared]) => [path, new Mount(path, declared, target)]));
}

module.exports = { Mount, declareMounts };
