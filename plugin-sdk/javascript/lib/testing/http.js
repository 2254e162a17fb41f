'use strict';

const { Buffer, isUtf8 } = require('node:buffer');

/** @typedef {import('../routes.js').RouteDeclaration} RouteDeclaration */
/** @typedef {import('../routes.js').WireResponse} WireResponse */
/** @typedef {import('../../testing.js').TestRequest} TestRequest */
/** @typedef {import('../../testing.js').TestResponse} TestResponse */

/**
 * Matches a request to a route as the manager does, and sends it to the module.
 * @param {RouteDeclaration[]} routes
 * @param {{method: string, url: string} & TestRequest} request
 * @param {(params: object) => Promise<WireResponse>} send
 * @returns {Promise<TestResponse>}
 */
async function serveRequest(routes, { method, url, headers = {}, body = '', json, caller = 'test', mayWrite = true }, send) {
  const [path, search = ''] = url.split(/\?(.*)/s);
  const segments = segmentsOf(path).map(decodeURIComponent);
  const candidates = routes.filter((route) => paramsOf(route, segments) !== undefined).sort(literalsFirst);
  const route = candidates.find((candidate) => candidate.method === (method === 'HEAD' ? 'GET' : method));
  if (route === undefined) {
    return candidates.length === 0 ? refusal(404, `no route matches ${path}`) : refusal(405, `${path} does not accept ${method}`);
  }
  if (route.perm === 'rw' && !mayWrite) {
    return refusal(403, `${route.method} ${route.path} needs write permission`);
  }
  const query = new URLSearchParams(search);
  const bytes = Buffer.from(json === undefined ? body : JSON.stringify(json));
  const allHeaders = { ...(json !== undefined && { 'content-type': 'application/json' }), ...headers };
  return responseOf(await send({
    method: route.method,
    route: route.path,
    path: `/${segments.join('/')}`,
    params: paramsOf(route, segments),
    query: Object.fromEntries([...query.keys()].map((name) => [name, query.getAll(name)])),
    headers: Object.fromEntries(Object.entries(allHeaders).map(([name, value]) => [name.toLowerCase(), value])),
    ...(isUtf8(bytes) ? { body: bytes.toString('utf8') } : { body_base64: bytes.toString('base64') }),
    caller,
    deadline_ms: 30_000,
  }));
}

/** @param {string} path */
function segmentsOf(path) {
  return path.replace(/\/$/, '').split('/').slice(1);
}

/** The path parameters, or undefined if the route does not match. @param {RouteDeclaration} route @param {string[]} segments */
function paramsOf(route, segments) {
  const pattern = segmentsOf(route.path);
  const fits = (/** @type {string} */ part, /** @type {number} */ index) =>
    (part.startsWith('{') ? segments[index] !== '' : part === segments[index]);
  if (pattern.length !== segments.length || !pattern.every(fits)) {
    return undefined;
  }
  return Object.fromEntries(pattern.flatMap((part, index) => (part.startsWith('{') ? [[part.slice(1, -1), segments[index]]] : [])));
}

/** @param {RouteDeclaration} one @param {RouteDeclaration} other */
function literalsFirst(one, other) {
  const shapeOf = (/** @type {RouteDeclaration} */ route) => segmentsOf(route.path).map((part) => Number(part.startsWith('{'))).join('');
  return shapeOf(one).localeCompare(shapeOf(other));
}

/** @param {number} status @param {string} error */
function refusal(status, error) {
  return responseOf({ status, headers: {}, json: { error } });
}

/** @param {WireResponse} response @returns {TestResponse} */
function responseOf({ status, headers, json, body = '', body_base64: base64 }) {
  const bytes = base64 === undefined ? Buffer.from(json === undefined ? body : JSON.stringify(json)) : Buffer.from(base64, 'base64');
  return { status, headers, json, body: bytes, text: bytes.toString('utf8') };
}

module.exports = { serveRequest };
