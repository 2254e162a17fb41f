'use strict';

const net = require('node:net');

/** @typedef {{close(): void}} Handle A socket in the form that `server.listen` takes. */

/** @type {Handle | undefined} */
let received;
let isSupported = false;

/**
 * Connects to the host so that sockets can be received. Node.js has no public interface for that outside `child_process`, so this uses
 * the same kind of pipe. Without it, as on Jint, only `mgr.listen` fails.
 * @param {string} path
 * @returns {net.Socket}
 */
function connect(path) {
  const handle = createPipe();
  if (handle === undefined) {
    return net.connect(path);
  }
  Object.defineProperty(handle, 'pendingHandle', {
    set(socket) {
      received?.close(); // Its call has timed out.
      received = socket;
    },
  });
  isSupported = true;
  return new net.Socket(/** @type {net.SocketConstructorOpts} */ ({ handle, manualStart: true })).connect(path);
}

/** @returns {object | undefined} */
function createPipe() {
  try {
    const { Pipe, constants } = Reflect.get(process, 'binding')('pipe_wrap');
    return new Pipe(constants.IPC);
  } catch {
    return undefined;
  }
}

/** @returns {Handle} The socket that arrived last. */
function takeSocket() {
  const socket = received;
  received = undefined;
  if (socket === undefined) {
    throw new Error(isSupported ? 'the socket did not arrive; too many files may be open' : 'this engine cannot receive a socket');
  }
  return socket;
}

module.exports = { connect, takeSocket };
