'use strict';

const { facts } = require('./native');

/** @param {string} path */
const isAbsolute = (path) => path.startsWith('/');
/** @param {string} path */
const partsOf = (path) => path.split('/').filter(Boolean);

/** @param {string} path */
function normalize(path) {
  const kept = [];
  for (const part of partsOf(path)) {
    if (part === '..' && (isAbsolute(path) || (kept.length > 0 && kept.at(-1) !== '..'))) {
      kept.pop();
    } else if (part !== '.') {
      kept.push(part);
    }
  }
  const text = (isAbsolute(path) ? '/' : '') + kept.join('/') || '.';
  return path.endsWith('/') && text !== '/' ? `${text}/` : text;
}

/** @param {string[]} paths */
const resolve = (...paths) => normalize(`${paths.reduce((base, path) => (isAbsolute(path) ? path : `${base}/${path}`), facts.folder)}/.`);

/** @param {string} from @param {string} to */
function relative(from, to) {
  const [up, down] = [partsOf(resolve(from)), partsOf(resolve(to))];
  while (up.length > 0 && up[0] === down[0]) {
    up.shift();
    down.shift();
  }
  return [...up.fill('..'), ...down].join('/');
}

/** @param {string} path */
function basename(path, suffix = '') {
  const name = partsOf(path).at(-1) ?? '';
  return name !== suffix && name.endsWith(suffix) ? name.slice(0, name.length - suffix.length) : name;
}

module.exports = {
  sep: '/', delimiter: ':', isAbsolute, normalize, resolve, relative, basename,
  /** @param {string[]} paths */
  join: (...paths) => normalize(paths.filter(Boolean).join('/')),
  /** @param {string} path */
  dirname: (path) => (isAbsolute(path) ? '/' : '') + partsOf(path).slice(0, -1).join('/') || '.',
  /** @param {string} path */
  extname: (path) => /(?<=.)\.[^.]*$/.exec(basename(path))?.[0] ?? '',
};
