'use strict';

const native = require('./native');
const { bytesOf } = require('./buffer.js');
const path = require('./path.js');

/** From the plugin's folder: the process's working directory may be shared. @param {string | URL} file */
const full = (file) => path.resolve(typeof file === 'string' ? file : decodeURIComponent(file.pathname));
const settings = (options) => (typeof options === 'string' ? { encoding: options } : options ?? {});
const exists = (file) => native.stat(full(file)) !== null;

/** @returns {never} */
function refuse(code, text, file) {
  throw Object.assign(new Error(`${code}: ${text}, '${file}'`), { code });
}

function stat(file) {
  const [isFile, size, mtimeMs] = native.stat(full(file)) ?? refuse('ENOENT', 'no such file or directory', file);
  return { size, mtimeMs, mtime: new Date(mtimeMs), isFile: () => isFile, isDirectory: () => !isFile };
}

const calls = {
  stat,
  readFile(file, options) {
    const [bytes, { encoding }] = [bytesOf(native.read(full(file))), settings(options)];
    return encoding ? bytes.toString(encoding) : bytes;
  },
  writeFile(file, data, options) {
    const { encoding, flag = 'w', mode = 0o666 } = settings(options);
    native.write(full(file), bytesOf(data, encoding), flag, mode);
  },
  appendFile: (file, data, options) => calls.writeFile(file, data, { flag: 'a', ...settings(options) }),
  readdir: (folder, { recursive = false, withFileTypes = false } = {}) => native.list(full(folder), recursive).map((file) =>
    (withFileTypes ? { ...stat(file), name: path.basename(file), parentPath: path.dirname(file) } : path.relative(full(folder), file))),
  mkdir: (folder, { recursive = false, mode = 0o777 } = {}) =>
    (!recursive && exists(folder) ? refuse('EEXIST', 'file already exists', folder) : native.mkdir(full(folder), mode)),
  rm(file, { recursive = false, force = false } = {}) {
    if (force ? exists(file) : stat(file)) {
      native.remove(full(file), recursive);
    }
  },
  unlink: (file) => calls.rm(file),
  rename: (from, to) => native.rename(full(from), full(to)),
};

exports.existsSync = exists;
exports.promises = {};
for (const [name, call] of Object.entries(calls)) {
  const promised = async (...args) => Reflect.apply(call, undefined, args);
  exports[`${name}Sync`] = call;
  exports.promises[name] = promised;
  exports[name] = (...args) => void promised(...args.slice(0, -1)).then((value) => args.at(-1)(null, value), args.at(-1));
}
