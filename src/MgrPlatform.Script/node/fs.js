'use strict';

const native = require('./native');
const { bytesOf } = require('./buffer.js');
const path = require('./path.js');

/** @typedef {string | URL} Path */
/** @typedef {{encoding?: string, flag?: string, mode?: number}} FileOptions */

/** From the plugin's folder: the process's working directory may be shared. @param {Path} file */
const full = (file) => path.resolve(typeof file === 'string' ? file : decodeURIComponent(file.pathname));
/** @param {string | FileOptions} [options] @returns {FileOptions} */
const settings = (options) => (typeof options === 'string' ? { encoding: options } : options ?? {});
/** @param {Path} file */
const exists = (file) => native.stat(full(file)) !== null;

/** @param {string} code @param {string} text @param {Path} file @returns {never} */
function refuse(code, text, file) {
  throw Object.assign(new Error(`${code}: ${text}, '${file}'`), { code });
}

/** @param {Path} file */
function stat(file) {
  const [isFile, size, mtimeMs] = native.stat(full(file)) ?? refuse('ENOENT', 'no such file or directory', file);
  return { size, mtimeMs, mtime: new Date(mtimeMs), isFile: () => isFile, isDirectory: () => !isFile };
}

const calls = {
  stat,
  /** @param {Path} file @param {string | FileOptions} [options] */
  readFile(file, options) {
    const [bytes, { encoding }] = [bytesOf(native.read(full(file))), settings(options)];
    return encoding ? bytes.toString(encoding) : bytes;
  },
  /** @param {Path} file @param {string | ArrayBufferView} data @param {string | FileOptions} [options] */
  writeFile(file, data, options) {
    const { encoding, flag = 'w', mode = 0o666 } = settings(options);
    native.write(full(file), bytesOf(data, encoding), flag, mode);
  },
  /** @param {Path} file @param {string | ArrayBufferView} data @param {string | FileOptions} [options] */
  appendFile: (file, data, options) => calls.writeFile(file, data, { flag: 'a', ...settings(options) }),
  /** @param {Path} folder */
  readdir: (folder, { recursive = false, withFileTypes = false } = {}) => native.list(full(folder), recursive).map((file) =>
    (withFileTypes ? { ...stat(file), name: path.basename(file), parentPath: path.dirname(file) } : path.relative(full(folder), file))),
  /** @param {Path} folder */
  mkdir: (folder, { recursive = false, mode = 0o777 } = {}) =>
    (!recursive && exists(folder) ? refuse('EEXIST', 'file already exists', folder) : native.mkdir(full(folder), mode)),
  /** @param {Path} file */
  rm(file, { recursive = false, force = false } = {}) {
    if (force ? exists(file) : stat(file)) {
      native.remove(full(file), recursive);
    }
  },
  /** @param {Path} file */
  unlink: (file) => calls.rm(file),
  /** @param {Path} from @param {Path} to */
  rename: (from, to) => native.rename(full(from), full(to)),
};

exports.existsSync = exists;
exports.promises = /** @type {Record<string, (...args: unknown[]) => Promise<unknown>>} */ ({});
/** @type {Record<string, unknown>} */
const exported = exports;
for (const [name, call] of Object.entries(calls)) {
  /** @param {unknown[]} args */
  const promised = async (...args) => Reflect.apply(call, undefined, args);
  exported[`${name}Sync`] = call;
  exports.promises[name] = promised;
  /** @param {any[]} args The last one is the callback. */
  exported[name] = (...args) => void promised(...args.slice(0, -1)).then((value) => args.at(-1)(null, value), args.at(-1));
}
