'use strict';

const { Buffer } = require('node:buffer');
const { rmSync, writeFileSync } = require('node:fs');
const { HostError } = require('./errors.js');
const { readJson } = require('./json-files.js');

let lastNumber = 0;

/**
 * Writes a value that is too large for a message's line. The host deletes the file. The write is synchronous, so that messages keep
 * their order.
 * @param {string} folder
 * @param {string | Uint8Array} content
 * @returns {string} its path
 */
function writeMessageFile(folder, content, extension = 'json') {
  const path = `${folder}/${++lastNumber}.${extension}`;
  try {
    writeFileSync(path, content, { flag: 'wx' });
    return path;
  } catch (error) {
    rmSync(path, { force: true });
    throw new HostError('EIO', `a message of ${Buffer.byteLength(content)} bytes needs a file, which cannot be written: ${error}`);
  }
}

/**
 * Replaces the file that a message names with its value. If that fails, the message gets an `error` instead.
 * @param {Record<string, any>} message
 * @returns {Promise<string>} the path, which the host may now delete
 */
async function loadMessageFile(message) {
  const member = message.params_file === undefined ? 'result' : 'params';
  const path = message[`${member}_file`];
  try {
    message[member] = await readJson(path);
  } catch (error) {
    message.error = { code: -32000, message: `the module cannot read a large message: ${error}`, data: { errno: -5 } };
  }
  return path;
}

module.exports = { loadMessageFile, writeMessageFile };
