'use strict';

const { Buffer } = require('node:buffer');
const { answerOf, isCommandResult } = require('./commands.js');
const { CommandError, errnoOf } = require('./errors.js');
const { Findings, findingsReply } = require('./findings.js');
const { unknownProperties } = require('./properties.js');
const { Table, Tables, needsRendering, tableMembers } = require('./table.js');

const SIGNATURE = /^(GET|POST|PUT|PATCH|DELETE) +(\/\S*)$/;
const STATUS_BY_ERRNO = {
  EINVAL: 400, EPERM: 403, EACCES: 403, ENOENT: 404, EEXIST: 409, EBUSY: 409, EOPNOTSUPP: 501, EAGAIN: 503, ETIMEDOUT: 504,
};

/** @typedef {{status: number, headers: Record<string, string>, json?: unknown, body?: string, body_base64?: string}} WireResponse */
/** @typedef {{method: string, path: string, desc: string, perm: string}} RouteDeclaration */
/** @typedef {{handler: Function, declaration: RouteDeclaration, schema: import('./route-schema.js').RouteSchema}} DeclaredRoute */

/** A route's result with a status or headers of its own. */
class RouteResponse {
  /** @param {unknown} body @param {{status?: number, headers?: Record<string, string>}} settings */
  constructor(body, { status = body === undefined ? 204 : 200, headers = {} } = {}) {
    this.body = body;
    this.status = checkStatus(status, 200);
    this.headers = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), String(value)]));
  }
}

/** Thrown by a route's handler: the client gets the status and the message. */
class RouteError extends Error {
  /** @param {number} status @param {string} message */
  constructor(status, message) {
    super(message);
    this.name = 'RouteError';
    this.status = checkStatus(status, 400);
  }
}

/** @param {number} status @param {number} lowest */
function checkStatus(status, lowest) {
  if (!Number.isInteger(status) || status < lowest || status > 599) {
    throw new RangeError(`the HTTP status is ${String(status)}; it must be between ${lowest} and 599`);
  }
  return status;
}

/** A route must not open a command to a weaker key. @param {string} method @param {string[]} ofCommands */
function defaultPermission(method, ofCommands) {
  if (ofCommands.includes('*')) {
    return 'admin';
  }
  return method === 'GET' && ofCommands.every((perm) => perm === 'r') ? 'r' : 'rw';
}

/** Refuses the requests that do not match the schema. @param {Function} handler @param {any} schema @param {string} key */
function withSchema(handler, schema, key) {
  if (schema === undefined) {
    return handler;
  }
  let check;
  try {
    check = require('./route-schema.js').compileRequest(schema, key);
  } catch (error) {
    throw new TypeError(`route "${key}": its schema is invalid: ${/** @type {Error} */ (error).message}`, { cause: error });
  }
  return (/** @type {any} */ request, /** @type {object} */ mgr) => {
    const problem = check(request);
    if (problem !== undefined) {
      throw new RouteError(400, problem);
    }
    return handler(request, mgr);
  };
}

/** The result of the host's `describe_routes`. @param {Map<string, DeclaredRoute>} routes */
function describeRoutes(routes) {
  const { describeRoute } = require('./route-schema.js');
  return { routes: Object.fromEntries([...routes].map(([key, route]) => [key, describeRoute(route.declaration.method, route.schema)])) };
}

/**
 * Checks a module's route table.
 * @param {Record<string, any> | undefined} routes
 * @param {(route: unknown, what: string) => Function} handlerOf
 * @param {(route: unknown) => string[]} commandPermissions Those of the commands that have the route's handler.
 * @returns {Map<string, DeclaredRoute>} The routes by method and path.
 */
function declareRoutes(routes, handlerOf, commandPermissions) {
  const declared = new Map();
  for (const [signature, route] of Object.entries(routes ?? {})) {
    const [, method, path] = SIGNATURE.exec(signature.trim()) ?? [];
    if (method === undefined) {
      throw new TypeError(`route "${signature}": write GET, POST, PUT, PATCH or DELETE and a path, as in "GET /osds/{id}"`);
    }
    const key = `${method} ${path}`;
    if (declared.has(key)) {
      throw new TypeError(`route "${key}" is declared twice`);
    }
    const handler = handlerOf(route, `route "${key}"`);
    const perm = route.perm ?? defaultPermission(method, commandPermissions(route));
    if (!['r', 'rw', 'admin'].includes(perm)) {
      throw new TypeError(`route "${key}": perm is "${perm}"; it must be "r", "rw" or "admin"`);
    }
    const unknown = unknownProperties(route, ['desc', 'perm', 'schema', 'handler']);
    const declaration = { method, path, desc: route.desc ?? '', perm, ...unknown };
    declared.set(key, { handler: withSchema(handler, route.schema, key), declaration, schema: route.schema ?? {} });
  }
  return declared;
}

/** @param {Record<string, any>} sent The parameters of the host's request. @param {AbortSignal} signal */
function requestOf(sent, signal) {
  const body = typeof sent.body_base64 === 'string' ? Buffer.from(sent.body_base64, 'base64') : Buffer.from(sent.body ?? '', 'utf8');
  const query = Object.entries(sent.query ?? {}).flatMap(([name, values]) => values.map((/** @type {string} */ value) => [name, value]));
  return {
    method: sent.method,
    path: sent.path,
    params: sent.params ?? {},
    query: new URLSearchParams(query),
    headers: sent.headers ?? {},
    caller: sent.caller,
    keyKind: sent.key_kind ?? 'unknown',
    deadlineMs: sent.deadline_ms,
    signal,
    body,
    text: () => decodeBody(body),
    json: () => parseBody(decodeBody(body)),
  };
}

/** @param {Uint8Array} body */
function decodeBody(body) {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(body);
  } catch {
    throw new RouteError(400, "the request's body is not UTF-8");
  }
}

/** @param {string} text */
function parseBody(text) {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new RouteError(400, `the request body is not valid JSON: ${/** @type {Error} */ (error).message}`);
  }
}

/** @param {unknown} result What a handler returned. @returns {WireResponse} */
function responseOf(result) {
  const { status, headers, body } = result instanceof RouteResponse ? result : new RouteResponse(result);
  if (body === undefined || typeof body === 'string') {
    return { status, headers, body: body?.toString() ?? '' };
  }
  if (body instanceof Uint8Array) {
    return { status, headers, body_base64: Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString('base64') };
  }
  // A Response of the Fetch API would be serialized as {} without any error.
  const tag = /** @type {{[Symbol.toStringTag]?: string} | null} */ (body)?.[Symbol.toStringTag];
  if (typeof body === 'function' || typeof body === 'symbol' || tag === 'Response') {
    throw new TypeError('a route must return a JSON value, a string, a Buffer or a RouteResponse');
  }
  if ((body instanceof Table || body instanceof Tables) && needsRendering(body)) {
    return { status, headers, json: body, ...tableMembers(body) };
  }
  return { status, headers, json: body, ...(body instanceof Findings && { findings: findingsReply(body).findings }) };
}

/** @param {any} result A command's `{retval, stdout, stderr}`. @returns {unknown} The body of the response. */
function outputOf(result) {
  const { retval, stderr, failure } = /** @type {{retval: number, stderr: string, failure?: string}} */ (answerOf(result));
  if (failure !== undefined) {
    throw new TypeError(failure);
  }
  if (retval !== 0) {
    throw new CommandError(retval, stderr);
  }
  return result.stdout?.length > 0 ? result.stdout : undefined;
}

/** @param {number} errno */
function statusOf(errno) {
  return Object.entries(STATUS_BY_ERRNO).find(([name]) => errnoOf(name) === errno)?.[1] ?? 500;
}

/** @param {Function} handler @param {Record<string, any>} sent @param {object} mgr @param {AbortSignal} signal */
async function callRoute(handler, sent, mgr, signal) {
  try {
    const result = await handler(requestOf(sent, signal), mgr);
    return responseOf(isCommandResult(result) ? outputOf(result) : result);
  } catch (error) {
    if (error instanceof RouteError || error instanceof CommandError) {
      const status = error instanceof RouteError ? error.status : statusOf(error.errno);
      // The header makes the host send it as problem details.
      return responseOf(new RouteResponse({ error: error.message }, { status, headers: { 'x-mgrp-error': '1' } }));
    }
    throw error;
  }
}

module.exports = { RouteResponse, RouteError, declareRoutes, describeRoutes, callRoute };
