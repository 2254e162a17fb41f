'use strict';

const { lookup } = require('node:dns/promises');
const { once } = require('node:events');
const { Server, isIP } = require('node:net');
const { takeSocket } = require('./descriptors.js');
const { HostError, sentence } = require('./errors.js');

/** @typedef {{call(method: string, params: object): Promise<any>, notify(method: string, params: object): void}} Host */

// Node.js calls 'listen' again, and its default would shorten the queue in which clients wait for the next run.
const BACKLOG = 65535;

/** One call at a time, because a socket does not name the response that it belongs to. @type {Promise<unknown>} */
let previous = Promise.resolve();

/**
 * Makes a server listen on a socket that the host keeps.
 * @param {Host} host @param {Server} server @param {string} name @param {number} port
 * @returns {Promise<void>}
 */
async function listen(host, server, name, port) {
  if (!(server instanceof Server) || server.listening || typeof name !== 'string' || name === '') {
    throw new TypeError('listen takes a server of node:net or node:http that is not listening, an address and a port');
  }
  const address = isIP(name) ? name : (await lookup(name, { verbatim: false })).address;
  const listening = previous.then(() => request(host, server, address, port));
  previous = listening.catch(() => {});
  await listening;
}

/** @param {Host} host @param {Server} server @param {string} address @param {number} port */
async function request(host, server, address, port) {
  const { id, runner_binds: runnerBinds } = await host.call('listen', { address, port });
  const notifyClosed = () => host.notify('listener_closed', { id });
  try {
    server.listen(runnerBinds ? { host: address, port } : takeSocket(), BACKLOG);
    await once(server, 'listening');
  } catch (error) {
    notifyClosed();
    const { code = 'EOPNOTSUPP' } = /** @type {NodeJS.ErrnoException} */ (error);
    throw new HostError(code, `cannot listen on ${address} port ${port}: ${sentence(error)}`);
  }
  afterSocketCloses(server, notifyClosed);
}

/**
 * The server's own 'close' event waits for its last connection, which may never close. New clients would hang until then.
 * @param {Server} server @param {() => void} action
 */
function afterSocketCloses(server, action) {
  const handle = Reflect.get(server, '_handle');
  const close = handle.close.bind(handle);
  handle.close = (/** @type {unknown[]} */ ...args) => {
    close(...args);
    action();
  };
}

module.exports = { listen };
