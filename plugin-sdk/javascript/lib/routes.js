'use strict';

const { Buffer } = require('node:buffer');
const { answerOf, isCommandResult } = require('./commands.js');
const { CommandError, StreamError, errnoOf } = require('./errors.js');
const { Findings, findingsReply } = require('./findings.js');
const { unknownProperties } = require('./properties.js');
const { EventStream } = require('./server-events.js');
const { Table, Tables, needsRendering, tableMembers } = require('./table.js');

const SIGNATURE = /^(GET|POST|PUT|PATCH|DELETE) +(\/\S*)$/;
const STATUS_BY_ERRNO = {
  EINVAL: 400, EPERM: 403, EACCES: 403, ENOENT: 404, EEXIST: 409, EBUSY: 409, EOPNOTSUPP: 501, EAGAIN: 503, ETIMEDOUT: 504,
};

/** @typedef {{status: number, headers: Record<string, string>, json?: unknown, body?: string | Uint8Array, source?: {}}} WireResponse */
/** @typedef {{method: string, path: string, desc: string, perm: string, max_body_bytes?: number}} RouteDeclaration */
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
  return { routes: Object.fromEntries([...routes].map(([key, route]) => [key, describeRoute(route.declaration, route.schema)])) };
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
    const unknown = unknownProperties(route, ['desc', 'perm', 'schema', 'maxBodyBytes', 'bodyHeaders', 'handler']);
    const declaration = { method, path, desc: route.desc ?? '', perm, ...declareBodyLimit(route, `route "${key}"`), ...unknown };
    declared.set(key, { handler: withSchema(handler, route.schema, key), declaration, schema: route.schema ?? {} });
  }
  return declared;
}

/** @param {{maxBodyBytes?: any, bodyHeaders?: unknown, schema?: {body?: unknown}}} route @param {string} what */
function declareBodyLimit({ maxBodyBytes, bodyHeaders, schema }, what) {
  const headers = bodyHeaders === undefined ? {} : { body_headers: bodyHeaders };
  if (maxBodyBytes === undefined) {
    return headers;
  }
  if (!Number.isSafeInteger(maxBodyBytes) || maxBodyBytes < 1) {
    throw new TypeError(`${what}: maxBodyBytes is ${String(maxBodyBytes)}; it must be a positive whole number`);
  }
  if (schema?.body !== undefined) {
    throw new TypeError(`${what} has maxBodyBytes, so its schema cannot have a body; read request.stream instead`);
  }
  return { max_body_bytes: maxBodyBytes, ...headers };
}

// All requests share this getter. With one for each, V8 would keep them until a full garbage collection.
const OPEN_STREAM = Symbol('openStream');
const LAZY_STREAM = {
  enumerable: true,
  /** @this {{[OPEN_STREAM](): object}} */
  get() {
    return this[OPEN_STREAM]();
  },
};

/** @returns {never} */
function refuseWholeBody() {
  throw new TypeError('this route has maxBodyBytes, so it must read its body from request.stream');
}

/** @param {Record<string, any>} sent The parameters of the host's request. @param {boolean} isStreaming @param {AbortSignal} signal */
function requestOf(sent, isStreaming, signal) {
  const { body = Buffer.alloc(0), headers = {} } = sent;
  const text = isStreaming ? refuseWholeBody : () => decodeBody(body, headers);
  /** @type {object | undefined} */
  let stream;
  const query = Object.entries(sent.query ?? {}).flatMap(([name, values]) => values.map((/** @type {string} */ value) => [name, value]));
  const request = {
    method: sent.method,
    path: sent.path,
    params: sent.params ?? {},
    query: new URLSearchParams(query),
    headers,
    caller: sent.caller,
    keyKind: sent.key_kind ?? 'unknown',
    deadlineMs: sent.deadline_ms,
    signal,
    body,
    text,
    json: () => parseBody(text()),
    [OPEN_STREAM]: () => stream ??= require('./request-stream.js').createRequestStream(sent.stream, body),
  };
  Object.defineProperty(request, 'stream', LAZY_STREAM);
  // It is not enumerable, so that the request can be copied.
  return isStreaming ? Object.defineProperty(request, 'body', { get: refuseWholeBody, enumerable: false }) : request;
}

/** @type {InstanceType<typeof TextDecoder> | undefined} */
let decoder;

/** @param {Uint8Array} body @param {Record<string, string | undefined>} headers */
function decodeBody(body, headers) {
  const encoding = headers['content-encoding'] ?? '';
  if (!['', 'identity'].includes(encoding.trim().toLowerCase())) {
    throw new RouteError(415, `this route does not accept a body with the content-encoding '${encoding.slice(0, 60)}'`);
  }
  if (headers['content-range'] !== undefined) {
    throw new RouteError(400, 'this route does not accept a body with a content-range');
  }
  try {
    return (decoder ??= new TextDecoder('utf-8', { fatal: true })).decode(body);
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

/** An object that defines its own JSON is sent as that, even if it is iterable. @param {any} body */
function isStream(body) {
  const tag = body[Symbol.toStringTag];
  const isIterator = typeof body.next === 'function' && Symbol.iterator in body;
  const isFileHandle = typeof body.createReadStream === 'function' && typeof body.fd === 'number';
  return (Symbol.asyncIterator in body || isIterator || isFileHandle || tag === 'Blob' || tag === 'File' || body instanceof EventStream)
    && typeof body.toJSON !== 'function';
}

/** @param {unknown} result What a handler returned. @returns {WireResponse} */
function responseOf(result) {
  const { status, headers, body } = result instanceof RouteResponse ? result : new RouteResponse(result);
  if (body === undefined || typeof body === 'string' || body instanceof Uint8Array) {
    return { status, headers, body: body ?? '' };
  }
  if (typeof body === 'object' && body !== null && isStream(body)) {
    return { status, headers, source: body };
  }
  // A Response of the Fetch API would be serialized as {} without any error.
  const tag = /** @type {{[Symbol.toStringTag]?: string} | null} */ (body)?.[Symbol.toStringTag];
  if (typeof body === 'function' || typeof body === 'symbol' || tag === 'Response') {
    throw new TypeError('a route must return a JSON value, a string, a Buffer, a stream or a RouteResponse');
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

/** @param {any} error @returns {number | undefined} The status if the error is not a failure of the module. */
function statusOfError(error) {
  if (error instanceof RouteError) {
    return error.status;
  }
  if (error instanceof CommandError) {
    return statusOf(error.errno);
  }
  // Node.js wraps the reason of a signal in an AbortError.
  return error instanceof StreamError || (error?.name === 'AbortError' && error.cause instanceof StreamError) ? 400 : undefined;
}

/** @param {any} error It is thrown again if it is a failure of the module. */
function responseOfError(error) {
  const status = statusOfError(error);
  if (status === undefined) {
    throw error;
  }
  // The header makes the host send it as problem details.
  return responseOf(new RouteResponse({ error: error.message }, { status, headers: { 'x-mgrp-error': '1' } }));
}

/** @param {DeclaredRoute} route @param {Record<string, any>} sent @param {object} mgr @param {AbortSignal} signal */
async function callRoute({ handler, declaration }, sent, mgr, signal) {
  try {
    const result = await handler(requestOf(sent, declaration.max_body_bytes !== undefined, signal), mgr);
    return responseOf(isCommandResult(result) ? outputOf(result) : result);
  } catch (error) {
    return responseOfError(error);
  }
}

module.exports = { RouteResponse, RouteError, declareBodyLimit, declareRoutes, describeRoutes, callRoute, responseOfError };
