'use strict';

const { format } = require('./util.js');

class Console {
  /** @param {{stdout: {write(text: string): unknown}, stderr?: {write(text: string): unknown}}} streams */
  constructor({ stdout, stderr = stdout }) {
    this.log = this.info = this.debug = this.dir = this.table = (...values) => void stdout.write(`${format(...values)}\n`);
    this.error = this.warn = this.trace = (...values) => void stderr.write(`${format(...values)}\n`);
  }
}

module.exports = Object.assign(new Console(process), { Console });
