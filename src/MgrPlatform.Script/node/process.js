'use strict';

const native = require('./native');
const EventEmitter = require('./events.js');

const { pid, execPath, folder, arch, env } = native.facts;
const ABORTED = 134;

/** @param {1 | 2} fd */
const output = (fd) => ({
  fd,
  isTTY: false,
  /** @param {string | ArrayBufferView} data */
  write(data) {
    native.print(fd, typeof data === 'string' ? data : native.decode(data, 'utf8'));
    return true;
  },
});

module.exports = Object.assign(new EventEmitter(), {
  pid, execPath, arch, env,
  argv: [execPath],
  platform: 'linux',
  versions: {},
  stdout: output(1),
  stderr: output(2),
  cwd: () => folder,
  uptime: () => native.now() / 1000,
  hrtime: { bigint: () => BigInt(Math.round(native.now() * 1e6)) },
  /** @param {(...args: unknown[]) => void} callback @param {unknown[]} args */
  nextTick: (callback, ...args) => queueMicrotask(() => callback(...args)),
  /** @param {string | Error} warning */
  emitWarning: (warning) => native.print(2, `Warning: ${warning}\n`),
  exit: (code = 0) => native.exit(code),
  reallyExit: native.exit,
  abort: () => native.exit(ABORTED),
});
