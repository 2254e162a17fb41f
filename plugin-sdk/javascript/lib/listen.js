'use strict';

const { lookup } = require('node:dns/promises');
const { once } = require('node:events');
const { Server, isIP } = require('node:net');
const { takeSocket } = require('./descriptors.js');
const { HostError, sentence } = require('./errors.js');

/** @typedef {{call(method: string, params: object): Promise<any>}} Host */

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
  const address = isIP(name) ? name : (await lookup(name, { order: 'ipv4first' })).address;
  const listening = previous.then(() => request(host, server, address, port));
  previous = listening.catch(() => {});
  await listening;
}

/** @param {Host} host @param {Server} server @param {string} address @param {number} port */
async function request(host, server, address, port) {
  const { runner_binds: runnerBinds } = await host.call('listen', { address, port });
  try {
    server.listen(runnerBinds ? { host: address, port } : takeSocket());
    await once(server, 'listening');
  } catch (error) {
    const { code = 'EOPNOTSUPP' } = /** @type {NodeJS.ErrnoException} */ (error);
    throw new HostError(code, `cannot listen on ${address} port ${port}: ${sentence(error)}`);
  }
}

module.exports = { listen };
