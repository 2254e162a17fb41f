'use strict';

const { format } = require('./util.js');

/** @typedef {{write(text: string): unknown}} Output */

/** @param {Output} output @returns {(...values: unknown[]) => void} */
const printerOf = (output) => (...values) => void output.write(`${format(...values)}\n`);

class Console {
  /** @param {{stdout: Output, stderr?: Output}} streams */
  constructor({ stdout, stderr = stdout }) {
    this.log = this.info = this.debug = this.dir = this.table = printerOf(stdout);
    this.error = this.warn = this.trace = printerOf(stderr);
  }
}

module.exports = Object.assign(new Console(process), { Console });
