'use strict';

const native = require('./native');

/** @param {string} text */
const encode = (text) => encodeURIComponent(text).replaceAll('%20', '+');
const decode = (text = '') =>
  text.replaceAll('+', ' ').replace(/(%[\da-f]{2})+/gi, (run) => Buffer.from(run.replaceAll('%', ''), 'hex').toString());
/** @param {string} mark @param {string} text */
const marked = (mark, text) => (text === '' || text.startsWith(mark) ? text : mark + text);

/** A view of its owner's `search`. */
class Parameters {
  /** @type {{search: string}} */
  #owner;

  /** @param {any} given text, pairs or an object @param {{search: string}} [owner] */
  constructor(given = '', owner = undefined) {
    this.#owner = owner ?? { search: given };
    if (typeof given !== 'string') {
      this.#keep(given[Symbol.iterator] ? [...given] : Object.entries(given));
    }
  }

  /** @param {string} name @param {string} value */
  set(name, value) {
    const first = [...this].findIndex(([key]) => key === name);
    this.delete(name);
    this.#keep([...this].toSpliced(first === -1 ? Infinity : first, 0, [name, value]));
  }

  entries() {
    return this.toString().split('&').filter(Boolean).map((pair) => pair.split(/=(.*)/))
      .map(([name, value]) => [decode(name), decode(value)]).values();
  }

  [Symbol.iterator]() { return this.entries(); }
  /** @param {string} name */
  getAll(name) { return [...this].filter(([key]) => key === name).map(([, value]) => value); }
  /** @param {string} name */
  get(name) { return this.getAll(name)[0] ?? null; }
  /** @param {string} name */
  has(name) { return this.get(name) !== null; }
  /** @param {string} name @param {string} value */
  append(name, value) { this.#keep([...this, [name, value]]); }
  /** @param {string} name */
  delete(name) { this.#keep([...this].filter(([key]) => key !== name)); }
  toString() { return this.#owner.search.replace(/^\?/, ''); }
  /** @param {string[][]} pairs */
  #keep(pairs) { this.#owner.search = marked('?', pairs.map((pair) => pair.map(encode).join('=')).join('&')); }
}

class Url {
  /** @param {unknown} text @param {unknown} [base] */
  constructor(text, base) {
    const parts = native.parseUrl(String(text), base?.toString());
    if (parts === null) {
      throw Object.assign(new TypeError('Invalid URL'), { code: 'ERR_INVALID_URL' });
    }
    const [scheme, login, hostname, port, pathname, search, hash] = parts;
    const [username, password = ''] = login.split(/:(.*)/);
    this.protocol = `${scheme}:`;
    this.username = username;
    this.password = password;
    this.hostname = hostname;
    this.port = port;
    this.pathname = pathname;
    this.search = search;
    this.hash = hash;
  }

  get href() {
    const login = this.username + marked(':', this.password);
    const rest = marked('/', this.pathname) + marked('?', this.search) + marked('#', this.hash);
    return `${this.protocol}//${login && `${login}@`}${this.host}${rest}`;
  }

  get host() { return this.hostname + marked(':', String(this.port)); }
  get origin() { return `${this.protocol}//${this.host}`; }
  get searchParams() { return new Parameters('', this); }
  toString() { return this.href; }
  toJSON() { return this.href; }
}

module.exports = {
  URL: Url,
  URLSearchParams: Parameters,
  /** @param {string | Url} url */
  fileURLToPath: (url) => decodeURIComponent(new Url(url).pathname),
  /** @param {string} file */
  pathToFileURL: (file) => new Url(`file://${require('./path.js').resolve(file).split('/').map(encodeURIComponent).join('/')}`),
};
